// SPDX-License-Identifier: MIT

package leaderboard

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
)

// Erase removes a player from all seasons of all stored boards, including boards that are no longer in the
// Config. It loads each past season. Package account calls it; after an error, call it again.
func Erase(ctx context.Context, from troupe.Caller, player troupe.Ref) error {
	return eachSeason(ctx, from, func(s Season) error {
		_, err := s.Remove(ctx, from, player)
		return err
	})
}

// Export returns a Ranking with Season, Total and Own for each season in which a player has an entry. It
// covers the same seasons as Erase. Package account calls it.
func Export(ctx context.Context, from troupe.Caller, player troupe.Ref) ([]Ranking, error) {
	var all []Ranking
	err := eachSeason(ctx, from, func(s Season) error {
		r, err := s.Rank(ctx, from, player, 0)
		if r.Own.Rank != 0 {
			r.Entries = nil
			all = append(all, r)
		}
		return err
	})
	return all, err
}

func eachSeason(ctx context.Context, from troupe.Caller, visit func(Season) error) error {
	v, err := serviceOf(from)
	if err != nil {
		return err
	}
	heads, err := findAll[head](ctx, v.db)
	if err != nil {
		return err
	}
	for _, h := range heads {
		seasons, err := h.Season.Board.Seasons(ctx, from)
		if err != nil {
			return err
		}
		for _, s := range seasons {
			if err := visit(s); err != nil && !errors.Is(err, ErrNotFound) { // the season may have expired meanwhile
				return fmt.Errorf("season %d of the leaderboard %s: %w", s.Number, s.Board, err)
			}
		}
	}
	return nil
}

// EraseEntries is Erase for package account, which finds the service with server.Shared.
func (v *service) EraseEntries(ctx context.Context, player troupe.Ref) error {
	return Erase(ctx, v.node, player)
}

// ExportEntries is Export for package account.
func (v *service) ExportEntries(ctx context.Context, player troupe.Ref) (any, error) {
	return Export(ctx, v.node, player)
}
