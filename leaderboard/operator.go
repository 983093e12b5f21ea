// SPDX-License-Identifier: MIT

// The audited actions of the admin page and of the commands.

package leaderboard

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/commands"
)

const maxRequestBytes = 4 << 10

// action is what an operator can do to a board.
type action struct {
	verb string
	// These fields name the arguments. All actions need Operate, but the support role may do those on a player.
	onBoard, onSeason, onPlayer bool
	run                         func(ctx context.Context, from troupe.Caller, t target) (outcome string, err error)
}

var removeAction = action{verb: "remove", onBoard: true, onSeason: true, onPlayer: true, run: removeEntry}

var actions = []action{
	removeAction,
	{verb: "remove-all", onPlayer: true, run: removeAllEntries},
	{verb: "label", onBoard: true, onSeason: true, onPlayer: true, run: relabelEntry},
	{verb: "end", onBoard: true, onSeason: true, run: endSeasonNow},
	{verb: "delete", onBoard: true, run: deleteWholeBoard},
}

// target has the parsed arguments of an action.
type target struct {
	Season
	player troupe.Ref
	label  string
}

func (a action) parse(r commands.BoardRequest) (t target, err error) {
	t.Board, t.label = Board(r.Board), cleanLabel(r.Label)
	if a.onBoard && r.Board == "" {
		return t, fmt.Errorf("%w: the name of the board is missing", troupe.ErrBadArguments)
	}
	if a.onSeason {
		t.Number, err = parseSeason(r.Season)
	}
	if err == nil && a.onPlayer {
		t.player, err = admin.ParseRef(r.Player)
	}
	return t, err
}

func parseSeason(text string) (int64, error) {
	number, err := strconv.ParseInt(text, 10, 64)
	if err != nil || number < 0 {
		return 0, fmt.Errorf("%w: the season must be a number, or 0 for the current season", ErrInvalid)
	}
	return number, nil
}

// act describes the action for the permission check and the audit log. It omits the label, which is
// personal data.
func (a action) act(t target, why string) admin.Act {
	act := admin.Act{Right: admin.Operate, Do: "leaderboard " + a.verb, Ref: t.Board.ref(), Detail: string(t.Board), Why: why}
	if a.onSeason {
		act.Detail += fmt.Sprint(" ", t.Number)
	}
	if a.onPlayer {
		act.Support, act.Ref = true, t.player
	}
	return act
}

func (a action) serve(desk *admin.Desk, r *http.Request) (any, error) {
	var request commands.BoardRequest
	err := admin.ReadJSON(r, maxRequestBytes, &request)
	if err != nil {
		return nil, err
	}
	t, err := a.parse(request)
	if err != nil {
		return nil, err
	}
	var done commands.Outcome
	err = desk.Do(r, a.act(t, request.Why), func(ctx context.Context) (_ string, err error) {
		done.Text, err = a.run(ctx, desk.Node(), t)
		return done.Text, err
	})
	return done, err
}

func removeEntry(ctx context.Context, from troupe.Caller, t target) (string, error) {
	removed, err := t.Remove(ctx, from, t.player)
	if err != nil {
		return "", err
	}
	if !removed {
		return "", fmt.Errorf("nothing was removed: %v has no entry in this season of %s", t.player, t.Board)
	}
	return fmt.Sprintf("Removed the entry of %v from %s.", t.player, t.Board), nil
}

func removeAllEntries(ctx context.Context, from troupe.Caller, t target) (string, error) {
	var count atomic.Int64
	err := eachSeason(ctx, from, t.player, func(ctx context.Context, from troupe.Caller, s Season) error {
		removed, err := s.Remove(ctx, from, t.player)
		if removed {
			count.Add(1)
		}
		return err
	})
	if err != nil {
		return "", fmt.Errorf("some entries may remain, so repeat the action (%d removed): %w", count.Load(), err)
	}
	if count.Load() == 0 {
		return "", fmt.Errorf("nothing was removed: %v has no entry", t.player)
	}
	return fmt.Sprintf("Removed all entries of %v: %d.", t.player, count.Load()), nil
}

func relabelEntry(ctx context.Context, from troupe.Caller, t target) (string, error) {
	found, err := t.SetLabel(ctx, from, t.player, t.label)
	if err != nil {
		return "", err
	}
	if !found {
		return "", fmt.Errorf("nothing was changed: %v has no entry in this season of %s", t.player, t.Board)
	}
	return fmt.Sprintf("Changed the label of %v on %s.", t.player, t.Board), nil
}

// isUnused reports whether a board of a family reads like one that does not exist, as after a typo in its key.
func isUnused(current Ranking) bool {
	return current.Total == 0 && current.Season.Number == 1 && strings.Contains(string(current.Season.Board), familyMark)
}

func endSeasonNow(ctx context.Context, from troupe.Caller, t target) (string, error) {
	current, err := t.Board.Top(ctx, from, 0)
	if err != nil {
		return "", err
	}
	if isUnused(current) {
		return "", fmt.Errorf("nothing was changed: %s has no entries; check its name", t.Board)
	}
	if t.Number == 0 {
		t.Number = current.Season.Number
	}
	if t.Number < current.Season.Number {
		return fmt.Sprintf("Nothing was changed: season %d of %s has already ended.", t.Number, t.Board), nil
	}
	err = t.Board.EndSeason(ctx, from, t.Number)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("Ended season %d of %s.", t.Number, t.Board), nil
}

func deleteWholeBoard(ctx context.Context, from troupe.Caller, t target) (string, error) {
	current, readErr := t.Board.Top(ctx, from, 0) // a board that cannot be read can still be deleted
	err := t.Board.Delete(ctx, from)
	if err != nil {
		return "", err
	}
	if readErr == nil && isUnused(current) {
		return fmt.Sprintf("No entry was deleted: %s had none.", t.Board), nil
	}
	return fmt.Sprintf("Deleted all seasons of %s.", t.Board), nil
}
