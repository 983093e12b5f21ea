// SPDX-License-Identifier: MIT

// The operations on whole boards.

package leaderboard

import (
	"context"
	"errors"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Boards returns up to count boards, at most 1,000, whose names follow after in the order of their bytes. It lists
// the boards of Config.Boards and all stored boards, and activates none. Pass "" for the first page, and then the
// last name of the previous one. A page with fewer than count boards is the last one.
func Boards(ctx context.Context, from troupe.Caller, after Board, count int) ([]Board, error) {
	v, err := serviceOf(from)
	if err != nil {
		return nil, err
	}
	if err := checkRange("the number of boards", count, maxEntries); err != nil || count == 0 {
		return nil, err
	}
	query := []orm.FindOption{orm.Limit(count)}
	if after != "" {
		key, err := orm.Key(after.ref())
		if err != nil {
			return nil, errors.Join(ErrInvalid, err)
		}
		query = append(query, orm.After(&orm.Position{Key: key}))
	}
	var boards []Board
	err = findEach(ctx, v.db, query, func(found *orm.Found[head]) bool {
		if !found.Data.Deleted {
			boards = append(boards, found.Data.Season.Board)
		}
		return len(boards) < count
	})
	if err != nil {
		return nil, err
	}
	for board := range v.boards {
		if board > after {
			boards = append(boards, board)
		}
	}
	slices.Sort(boards)
	boards = slices.Compact(boards)
	return boards[:min(count, len(boards))], nil
}

// EndSeason ends a season now, and starts its payment. The next season lasts until the next Rules.Reset. If the
// season has ended already, EndSeason does nothing, so it can be repeated after an error. The number 0 selects the
// current season; a repetition then ends another season.
func (b Board) EndSeason(ctx context.Context, from troupe.Caller, number int64) error {
	_, err := call(ctx, from, b, endMethod, endArgs{number})
	return err
}

// Delete deletes all seasons of a board, with the rewards that are not paid yet, and forgets the IDs of its scores.
// It returns when their rows are gone. After a timeout, the deletion continues if it has begun.
//
// A board of Config.Boards continues with the next season. A later score creates a board of a family again, with season 1.
func (b Board) Delete(ctx context.Context, from troupe.Caller) error {
	if _, err := call(ctx, from, b, deleteBoardMethod, struct{}{}); err != nil {
		return err
	}
	_, err := callKnown(ctx, from, b, deletedMethod, struct{}{})
	if errors.Is(err, ErrNotFound) { // the board is not in the Config, and is gone
		return nil
	}
	return err
}
