// SPDX-License-Identifier: MIT

// The operations on all entries of a player.

package leaderboard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
)

// visitAtOnce is the number of boards that one call visits concurrently. Each may load one past season.
const visitAtOnce = 8

// Erase removes a player from all seasons of all stored boards, including boards that are no longer in the
// Config. It loads only the seasons in which the player has an entry. Package account calls it; after an error,
// call it again.
func Erase(ctx context.Context, from troupe.Caller, player troupe.Ref) error {
	return eachSeason(ctx, from, player, func(ctx context.Context, from troupe.Caller, s Season) error {
		_, err := s.Remove(ctx, from, player)
		return err
	})
}

// SetLabel is Board.SetLabel for all entries of a player. It covers the same seasons as Erase. After an error, call it again.
func SetLabel(ctx context.Context, from troupe.Caller, player troupe.Ref, label string) error {
	return eachSeason(ctx, from, player, func(ctx context.Context, from troupe.Caller, s Season) error {
		_, err := s.SetLabel(ctx, from, player, label)
		return err
	})
}

// Export returns a Ranking with Season, Total and Own for each season in which a player has an entry, by board and
// then newest first. It covers the same seasons as Erase. Package account calls it.
func Export(ctx context.Context, from troupe.Caller, player troupe.Ref) ([]Ranking, error) {
	var mu sync.Mutex
	var all []Ranking
	err := eachSeason(ctx, from, player, func(ctx context.Context, from troupe.Caller, s Season) error {
		r, err := s.Rank(ctx, from, player, 0)
		if r.Own.Rank != 0 {
			r.Entries = nil
			mu.Lock()
			defer mu.Unlock()
			all = append(all, r)
		}
		return err
	})
	slices.SortFunc(all, func(a, b Ranking) int {
		return cmp.Or(cmp.Compare(a.Season.Board, b.Season.Board), cmp.Compare(b.Season.Number, a.Season.Number))
	})
	return all, err
}

type visitor func(context.Context, troupe.Caller, Season) error

// eachSeason visits the seasons that may have an entry of a player. The visits come from the node, because they are concurrent.
func eachSeason(ctx context.Context, from troupe.Caller, player troupe.Ref, visit visitor) error {
	v, err := serviceOf(from)
	if err != nil {
		return err
	}
	if err := checkPlayer(player); err != nil {
		return err
	}
	boards, err := v.seasonsOf(ctx, player)
	if err != nil {
		return err
	}
	ctx = context.WithValue(ctx, visitKey{}, true)
	var mu sync.Mutex
	var first error
	workers := newWorkers(visitAtOnce)
	for board, seasons := range boards {
		workers.run(func() {
			err := v.visitBoard(ctx, board, seasons, visit)
			mu.Lock()
			defer mu.Unlock()
			first = cmp.Or(first, err)
		})
	}
	workers.wait()
	return first
}

// seasonsOf returns a player's seasons by board. They are nil for a board whose index is incomplete.
func (v *service) seasonsOf(ctx context.Context, player troupe.Ref) (map[Board][]Season, error) {
	// This query comes first, because the index of a board may become complete in between.
	unindexed, err := v.unindexedBoards(ctx)
	if err != nil {
		return nil, err
	}
	seasons, err := indexedSeasons(ctx, v.db, player)
	if err != nil {
		return nil, err
	}
	boards := make(map[Board][]Season)
	for _, s := range seasons {
		boards[s.Board] = append(boards[s.Board], s)
	}
	for _, found := range unindexed {
		boards[found.Data.Season.Board] = nil
	}
	return boards, nil
}

// visitBoard skips what has expired or was deleted meanwhile.
func (v *service) visitBoard(ctx context.Context, board Board, seasons []Season, visit visitor) (err error) {
	if seasons == nil {
		seasons, err = board.Seasons(ctx, v.node)
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return fmt.Errorf("the leaderboard %s: %w", board, err)
	}
	for _, s := range seasons {
		if err := visit(ctx, v.node, s); err != nil && !errors.Is(err, ErrNotFound) {
			return fmt.Errorf("season %d of the leaderboard %s: %w", s.Number, s.Board, err)
		}
	}
	return nil
}

// EraseEntries is Erase for package account, which finds the service with server.Shared. It also waits
// for the payments that may activate the player. Erase cannot, because its caller may be that player.
func (v *service) EraseEntries(ctx context.Context, player troupe.Ref) error {
	return eachSeason(ctx, v.node, player, func(ctx context.Context, from troupe.Caller, s Season) error {
		if _, err := s.Remove(ctx, from, player); err != nil {
			return err
		}
		_, err := call(ctx, from, s.Board, stoppedMethod, struct{}{})
		return err
	})
}

// ExportEntries is Export for package account.
func (v *service) ExportEntries(ctx context.Context, player troupe.Ref) (any, error) {
	return Export(ctx, v.node, player)
}
