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
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	kindName    = "troupe_leaderboard"
	defaultKeep = 30 * 24 * time.Hour
	maxSeasons  = 1000 // within Rules.Keep; one document lists them
	// familyMark separates a family from a key. No declared name contains it.
	familyMark = ":"
)

// Config configures Part. Give all nodes the same Config.
type Config struct {
	// Boards has the rules by name. A name has up to 64 lower-case letters, digits, '_', '-' and '.', and
	// begins with a letter. The stored entries are found by that name.
	Boards map[Board]Rules
	// Families has the rules of the boards that a game creates at run time. The names are like those of Boards.
	Families map[Family]Rules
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
	// unless the schedule names one. Without Reset, only Board.EndSeason ends a season.
	Reset string
	// Keep is how long a season stays readable after its end. It may span at most 1,000 seasons. Defaults to 30 days.
	Keep time.Duration
	// Reward returns the step that pays one winner of a season, or the zero Step for no reward. Each step takes
	// effect exactly once. The ranks are those at the end of the season: a winner who is removed later is
	// skipped, and no other winner moves up.
	//
	// Reward runs outside of any turn, may run several times for a winner, and must not block. A failed step or a
	// panic is retried every minute, while the other winners are paid. The season does not expire until all are paid.
	Reward func(from troupe.Caller, season Season, winner Entry) troupe.Step
	// Winners is the number of ranks that Reward pays. Defaults to all.
	Winners int64
	// SeasonEnded returns steps on up to 15 actors, or none. The board commits them in one transaction with its
	// record that the season is paid, so they take effect exactly once.
	//
	// It runs on one node, outside of any turn, within about 5 s of the end, and has a minute. It runs again
	// after an error or a crash before that commit, so its other effects must be idempotent. The season does
	// not expire until then, and later seasons wait.
	//
	// Reads with its ctx show the season as it was at its end, in every run. They include players who were
	// removed since, without labels. The board drops the steps of those players.
	SeasonEnded func(ctx context.Context, from troupe.Caller, season Season) ([]troupe.Step, error)
}

// Part returns the server part "leaderboard". Package account finds
// the part, and includes the entries in its erasures and exports. The part mounts the admin page "leaderboards".
func Part(cfg Config) server.Part {
	types := documents()
	return server.Part{
		Name:   "leaderboard",
		Before: []string{"metrics"},
		// Gateway-only nodes serve the exports of accounts. Players call a board from their handlers, so a
		// transaction must not hold the board while it waits for a player.
		Kinds: []troupe.Kind{
			troupe.Virtual[keeper](kindName, troupe.Callers("gate"), troupe.StepsLast()),
			troupe.Local[waiter](waiterKind, troupe.Callers("gate")),
			troupe.Singleton[scheduler](schedulerKind),
		},
		Documents: types,
		Setup: func(_ context.Context, s *server.Server) error {
			v := &service{node: s.Node(), db: s.DB(), clock: clustertime.Require(s.Node())}
			v.clustered = s.Config().Node.Cluster != nil
			var err error
			v.boards, err = defineAll(cfg.Boards, true)
			if err != nil {
				return err
			}
			v.families, err = defineAll(cfg.Families, false)
			if err != nil {
				return err
			}
			troupe.Provide(s.Node(), v)
			s.Share(v)
			return nil
		},
		Start: func(ctx context.Context, s *server.Server) error {
			if err := checkMayRemove(ctx, s.DB(), types); err != nil {
				return err
			}
			v, _ := server.Shared[*service](s)
			mountPage(s.Admin())
			s.Go(v.wakeDeclared)
			return nil
		},
	}
}

// checkMayRemove refuses a database user without the privilege DELETE. A board would otherwise work until its
// first merge of pages. The node's own checks report other failures of the database.
func checkMayRemove(ctx context.Context, db *orm.DB, types []*orm.Type) error {
	const absentKey = "troupe:absent" // the keys of a board's rows have a slash
	var removals orm.Group
	for _, typ := range types {
		removals = append(removals, orm.Write{Table: typ.Table(), Key: absentKey, Mode: orm.Remove})
	}
	ctx, cancel := context.WithTimeout(ctx, identity.RequestTimeout)
	defer cancel()
	_, err := private.Of(db).Store().Save(ctx, []orm.Group{removals})
	if errors.Is(err, identity.ErrForbidden) {
		return fmt.Errorf("%w: leaderboards need the database privilege DELETE: %w", server.ErrConfig, err)
	}
	return nil
}

// definition is a board's Rules, checked and with defaults.
type definition struct {
	Rules
	schedule troupe.CronSchedule // never fires without Reset
	declared bool                // in Config.Boards
}

var boardName = regexp.MustCompile(`^[a-z][a-z0-9_.-]{0,63}$`)

func defineAll[Name ~string](all map[Name]Rules, declared bool) (map[Name]*definition, error) {
	definitions := make(map[Name]*definition)
	for name, rules := range all {
		d, err := define(string(name), rules)
		if err != nil {
			return nil, fmt.Errorf("%w: leaderboard %q: %w", server.ErrConfig, name, err)
		}
		d.declared = declared
		definitions[name] = d
	}
	return definitions, nil
}

func define(name string, rules Rules) (*definition, error) {
	switch {
	case !boardName.MatchString(name):
		return nil, fmt.Errorf("the name must match %v", boardName)
	case rules.Scoring > Sum:
		return nil, fmt.Errorf("unknown Scoring %d", rules.Scoring)
	case rules.Keep < 0:
		return nil, errors.New("the duration Keep is negative")
	case rules.Winners < 0:
		return nil, errors.New("the number of Winners is negative")
	case rules.Winners > 0 && rules.Reward == nil:
		return nil, errors.New("the field Winners needs a function in Reward")
	}
	rules.Keep = cmp.Or(rules.Keep, defaultKeep)
	if rules.Reset == "" {
		return &definition{Rules: rules}, nil
	}
	schedule, err := troupe.ParseCron(rules.Reset, time.UTC)
	if err != nil {
		return nil, err
	}
	d := &definition{Rules: rules, schedule: schedule}
	first := d.endAfter(time.Now())
	if first.IsZero() {
		return nil, fmt.Errorf("the schedule %q never fires", rules.Reset)
	}
	end := first
	for range maxSeasons {
		end = d.endAfter(end)
		if end.IsZero() || end.Sub(first) >= rules.Keep {
			return d, nil
		}
	}
	return nil, fmt.Errorf("more than %d seasons end within Keep, %v; shorten Keep", maxSeasons, rules.Keep)
}

// endAfter returns the first reset after a time, or zero if there is none.
func (d *definition) endAfter(t time.Time) time.Time {
	if end, ok := d.schedule.Next(t); ok {
		return end.UTC()
	}
	return time.Time{}
}

// skipsReset reports whether a reset lies between two times.
func (d *definition) skipsReset(from, to time.Time) bool {
	next := d.endAfter(from)
	return !next.IsZero() && next.Before(to)
}

// service is the part on one node.
type service struct {
	node     *troupe.Node
	db       *orm.DB
	clock    *clustertime.Clock
	boards   map[Board]*definition  // constant
	families map[Family]*definition // constant
	stats    stats
	repeats  loglimit.Limiter

	clustered bool
}

// rulesOf returns nil for a board that is not in the Config.
func (v *service) rulesOf(b Board) *definition {
	if family, _, ok := strings.Cut(string(b), familyMark); ok {
		return v.families[Family(family)]
	}
	return v.boards[b]
}

func serviceOf(from troupe.Caller) (*service, error) {
	if v, ok := troupe.Service[*service](from); ok {
		return v, nil
	}
	return nil, fmt.Errorf("%w: the node has no leaderboards: add leaderboard.Part to server.Config.Parts", troupe.ErrBadConfig)
}
