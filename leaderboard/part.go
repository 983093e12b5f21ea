// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	kindName    = "troupe_leaderboard"
	defaultKeep = 30 * 24 * time.Hour
	maxSeasons  = 1000 // within Rules.Keep; one document lists them
	wakeEvery   = 5 * time.Second
)

// Config configures Part. Give all nodes the same Config.
type Config struct {
	// Boards has the rules by name. A name has up to 64 lower-case letters, digits, '_', '-' and '.', and
	// begins with a letter. The stored entries are found by that name.
	Boards map[Board]Rules
}

// Scoring is how a submitted score changes a player's entry.
type Scoring uint8

// The values of Rules.Scoring.
const (
	Best   Scoring = iota // the entry keeps the better score
	Latest                // the entry takes the submitted score
	Sum                   // the submitted score, which may be negative, is added
)

// Rules describe a board. The zero value keeps each player's highest score for ever.
type Rules struct {
	Scoring Scoring
	// LowerWins ranks lower scores first, as for lap times.
	LowerWins bool
	// Reset is the schedule on which seasons end, in the syntax of troupe.ParseCron. The time zone is UTC
	// unless the schedule names one. Without Reset, the first season never ends.
	Reset string
	// Keep is how long a season stays readable after its end. It may span at most 1,000 seasons. Defaults to 30 days.
	Keep time.Duration
	// SeasonEnded returns the steps that pay the rewards of a season, on up to 15 actors, or none. The board
	// commits them in one transaction with its record that the season is paid, so they take effect exactly once.
	//
	// It runs on one node, outside of any turn, within about 5 s of the end, and has a minute. It runs again
	// after an error or a crash before that commit, so its other effects must be idempotent. The season does
	// not expire until then, and later seasons wait.
	SeasonEnded func(ctx context.Context, from troupe.Caller, season Season) ([]troupe.Step, error)
}

// Part returns the server part "leaderboard". It needs a store with transactions. Package account finds
// the part, and includes the entries in its erasures and exports.
func Part(cfg Config) server.Part {
	return server.Part{
		Name: "leaderboard",
		// Gateway-only nodes serve the exports of accounts. Players call a board from their handlers, so a
		// transaction must not hold the board while it waits for a player.
		Kinds: []troupe.Kind{troupe.Virtual[keeper](kindName, troupe.Callers("gate"), troupe.StepsLast())},
		Documents: []*orm.Type{
			orm.Document[head](kindName), orm.Document[archive](kindName + "_seasons"),
			orm.Document[page](kindName + "_page"), orm.Document[receiptBatch](kindName + "_receipts"),
		},
		Setup: func(_ context.Context, s *server.Server) error {
			if strings.HasPrefix(s.Config().Database, "mongodb") {
				return fmt.Errorf("%w: leaderboards need transactions; use the embedded store, SQLite, PostgreSQL or MySQL", server.ErrConfig)
			}
			v := &service{node: s.Node(), db: s.DB(), boards: make(map[Board]*definition)}
			for board, rules := range cfg.Boards {
				d, err := define(board, rules)
				if err != nil {
					return fmt.Errorf("%w: leaderboard %q: %w", server.ErrConfig, board, err)
				}
				v.boards[board] = d
			}
			troupe.Provide(s.Node(), v)
			s.Share(v)
			addCommand(s)
			return nil
		},
		Start: func(_ context.Context, s *server.Server) error {
			v, _ := server.Shared[*service](s)
			s.Go(v.wakeUntilStop)
			return nil
		},
	}
}

// definition is a board's Rules, checked and with defaults.
type definition struct {
	Rules
	schedule troupe.CronSchedule // never fires without Reset
}

var boardName = regexp.MustCompile(`^[a-z][a-z0-9_.-]{0,63}$`)

func define(board Board, rules Rules) (*definition, error) {
	switch {
	case !boardName.MatchString(string(board)):
		return nil, fmt.Errorf("the name must match %v", boardName)
	case rules.Scoring > Sum:
		return nil, fmt.Errorf("unknown Scoring %d", rules.Scoring)
	case rules.Keep < 0:
		return nil, errors.New("the duration Keep is negative")
	case rules.Reset == "" && rules.SeasonEnded != nil:
		return nil, errors.New("SeasonEnded needs a schedule in Reset")
	}
	rules.Keep = cmp.Or(rules.Keep, defaultKeep)
	if rules.Reset == "" {
		return &definition{Rules: rules}, nil
	}
	schedule, err := troupe.ParseCron(rules.Reset, time.UTC)
	if err != nil {
		return nil, err
	}
	d := &definition{rules, schedule}
	first := d.endAfter(time.Now())
	if first.IsZero() {
		return nil, fmt.Errorf("the schedule %q never fires", rules.Reset)
	}
	end := first
	for range maxSeasons {
		end = d.endAfter(end)
	}
	if !end.IsZero() && end.Sub(first) < rules.Keep {
		return nil, fmt.Errorf("more than %d seasons end within Keep, %v; shorten Keep", maxSeasons, rules.Keep)
	}
	return d, nil
}

// endAfter returns the first reset after a time, or zero if there is none.
func (d *definition) endAfter(t time.Time) time.Time {
	if end, ok := d.schedule.Next(t); ok {
		return end.UTC()
	}
	return time.Time{}
}

// service is the part on one node.
type service struct {
	node   *troupe.Node
	db     *orm.DB
	boards map[Board]*definition // constant
}

func serviceOf(from troupe.Caller) (*service, error) {
	if v, ok := troupe.Service[*service](from); ok {
		return v, nil
	}
	return nil, fmt.Errorf("%w: the node has no leaderboards: add leaderboard.Part to server.Config.Parts", troupe.ErrBadConfig)
}

// wakeUntilStop keeps the boards in memory, and makes their seasons end without requests. Every node
// does so, because any node may fail.
func (v *service) wakeUntilStop(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wakeEvery):
		}
		for board := range v.boards {
			_ = troupe.Post(board.handle(v.node), wakeMethod, struct{}{}) // the next round repeats it
		}
	}
}
