// SPDX-License-Identifier: MIT

// The handlers of a board's actor. Generated code would export them.

package leaderboard

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
)

var (
	errLoading = &troupe.UserError{Code: 1_820_003, Text: "leaderboard: the season is being loaded; try again"}
	errPaid    = &troupe.UserError{Code: 1_820_004, Text: "leaderboard: the season is already paid"}
)

// loadPoll is the pause between requests for a past season that is being loaded.
const loadPoll = 10 * time.Millisecond

type (
	submitArgs struct {
		Score Score
		Save  bool
	}
	pageArgs struct {
		Season, First int64
		Count         int
	}
	rankArgs struct {
		Season    int64
		Player    troupe.Ref
		Neighbors int
	}
	ranksArgs struct {
		Season  int64
		Players []troupe.Ref
	}
	deleteArgs struct {
		Season int64
		Player troupe.Ref
	}
	paidArgs     struct{ Season int64 }
	removeReply  struct{ Removed bool }
	seasonsReply struct{ Seasons []Season }
)

var (
	submitMethod  = method(1, "Submit", (*keeper).submit, "score", "save")
	pageMethod    = method(2, "Page", (*keeper).readPage, "season", "first", "count")
	rankMethod    = method(3, "Rank", (*keeper).readRank, "season", "player", "neighbors")
	ranksMethod   = method(4, "Ranks", (*keeper).readRanks, "season", "players")
	seasonsMethod = method(5, "Seasons", (*keeper).listSeasons)
	deleteMethod  = method(6, "Delete", (*keeper).deleteEntry, "season", "player")
	wakeMethod    = method(7, "Wake", (*keeper).wake)
	paidMethod    = &troupe.Method[paidArgs, struct{}]{
		MethodInfo: troupe.MethodInfo{Name: "Paid", Number: 8, Step: true, ArgNames: []string{"season"}},
		Invoke: func(_ context.Context, self any, args *paidArgs, _ *struct{}) error {
			return self.(*keeper).markPaid(args.Season)
		},
	}

	methods = []troupe.AnyMethod{
		submitMethod, pageMethod, rankMethod, ranksMethod, seasonsMethod, deleteMethod, wakeMethod, paidMethod,
	}
)

// TroupeMethods implements troupe.Dispatcher.
func (*keeper) TroupeMethods() []troupe.AnyMethod { return methods }

// method declares a handler, which never sees a current season that is over.
func method[A, R any](number int32, name string, handler func(*keeper, context.Context, A) (R, error), argNames ...string) *troupe.Method[A, R] {
	return &troupe.Method[A, R]{
		MethodInfo: troupe.MethodInfo{Name: name, Number: number, ArgNames: argNames},
		Invoke: func(ctx context.Context, self any, args *A, reply *R) (err error) {
			k := self.(*keeper)
			if err := k.resetIfDue(ctx); err != nil {
				return err
			}
			*reply, err = handler(k, ctx, *args)
			return err
		},
	}
}

func (b Board) handle(from troupe.Caller) troupe.Handle {
	return troupe.HandleNamed(from, kindName, string(b))
}

// call calls a board, and waits while the board loads a past season.
func call[A, R any](ctx context.Context, from troupe.Caller, b Board, m *troupe.Method[A, R], args A) (reply R, err error) {
	v, err := serviceOf(from)
	if err != nil {
		return reply, err
	}
	if err := v.checkExists(ctx, b); err != nil {
		return reply, err
	}
	for start := time.Now(); ; {
		reply, err = troupe.Invoke(ctx, b.handle(from), m, args)
		if !errors.Is(err, errLoading) || time.Since(start) > loadTimeout {
			return reply, err
		}
		select {
		case <-ctx.Done():
			return reply, fmt.Errorf("%w: %w", err, ctx.Err())
		case <-time.After(loadPoll):
		}
	}
}

// checkExists accepts the boards of the Config, and stored boards that an earlier Config had. Any other name
// would activate an actor, and could leave an empty row.
func (v *service) checkExists(ctx context.Context, b Board) error {
	if v.boards[b] != nil {
		return nil
	}
	if !boardName.MatchString(string(b)) {
		return unknownBoard(b)
	}
	stored, err := v.db.Read(ctx, troupe.Name(kindName, string(b)), new(head))
	if err != nil || stored {
		return err
	}
	return unknownBoard(b)
}

func unknownBoard(b Board) error {
	return fmt.Errorf("%w: the board %.80q is not in Config.Boards", ErrNotFound, b)
}
