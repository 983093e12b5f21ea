// SPDX-License-Identifier: MIT

// The handlers of a board's actor. Generated code would export them.
//
// Arguments and replies cross nodes. Add fields only at the end.

package leaderboard

import (
	"context"

	"github.com/troupe-go/troupe"
)

var (
	errLoading = &troupe.UserError{Code: 1_820_003, Text: "leaderboard: the board is still loading or deleting; try again"}
	errPaid    = &troupe.UserError{Code: 1_820_004, Text: "leaderboard: the season is already paid"}
)

// purpose is why a season is read.
type purpose uint8

const (
	forGame purpose = iota
	// forVisit is a single request, such as an erasure, after which neither the season nor the board must stay in memory.
	forVisit
	// forPayment is a request of Rules.SeasonEnded, which also sees the withdrawn entries.
	forPayment
)

// These keys of context values select the purpose. The value of paymentKey is the Season.
type (
	visitKey   struct{}
	paymentKey struct{}
)

func (s Season) purposeOf(ctx context.Context) purpose {
	if ctx.Value(visitKey{}) != nil {
		return forVisit
	}
	if paid, ok := ctx.Value(paymentKey{}).(Season); ok && paid.Board == s.Board && paid.Number == s.Number {
		return forPayment
	}
	return forGame
}

type (
	submitArgs struct {
		Score Score
		Save  bool
	}
	// submitReply begins with the fields of Entry.
	submitReply struct {
		Rank   int64
		Player troupe.Ref
		Score  int64
		Label  string
		Ticket ticket
	}
	pageArgs struct {
		Season, First int64
		Count         int
		Purpose       purpose
	}
	rankArgs struct {
		Season    int64
		Player    troupe.Ref
		Neighbors int
		Purpose   purpose
	}
	ranksArgs struct {
		Season  int64
		Players []troupe.Ref
		Purpose purpose
	}
	deleteArgs struct {
		Season  int64
		Player  troupe.Ref
		Later   bool
		Purpose purpose
	}
	removeReply struct {
		Removed bool
		Season  int64
		Ticket  ticket
	}
	scrubbedArgs struct {
		Season  int64
		Purpose purpose
	}
	labelArgs struct {
		Season  int64
		Player  troupe.Ref
		Label   string
		Save    bool
		Purpose purpose
	}
	labelReply struct {
		Found  bool
		Ticket ticket
	}
	paidArgs struct {
		Season  int64
		Version int // see payment.version
	}
	rewardedArgs struct {
		Season       int64
		Version      int
		First, Count int64 // ranks
		Failed       bool
	}
	wakeArgs     struct{ Await bool }
	endArgs      struct{ Season int64 }
	seasonsReply struct{ Seasons []Season }
)

var (
	submitMethod      = method(1, "Submit", (*keeper).submit, "score", "save")
	pageMethod        = method(2, "Page", (*keeper).readPage, "season", "first", "count", "purpose")
	rankMethod        = method(3, "Rank", (*keeper).readRank, "season", "player", "neighbors", "purpose")
	ranksMethod       = method(4, "Ranks", (*keeper).readRanks, "season", "players", "purpose")
	seasonsMethod     = method(5, "Seasons", (*keeper).listSeasons)
	deleteMethod      = method(6, "Delete", (*keeper).deleteEntry, "season", "player", "later", "purpose")
	wakeMethod        = method(7, "Wake", (*keeper).wake, "await")
	paidMethod        = step(8, "Paid", (*keeper).markPaid, "season", "version")
	rewardedMethod    = step(9, "Rewarded", (*keeper).markRewarded, "season", "version", "first", "count", "failed")
	scrubbedMethod    = method(10, "Scrubbed", (*keeper).checkScrubbed, "season", "purpose")
	labelMethod       = method(11, "SetLabel", (*keeper).setLabel, "season", "player", "label", "save", "purpose")
	endMethod         = method(12, "EndSeason", (*keeper).endSeason, "season")
	deleteBoardMethod = method(13, "DeleteBoard", (*keeper).deleteBoard)
	deletedMethod     = method(14, "Deleted", (*keeper).checkDeleted)
	stoppedMethod     = method(15, "PaymentStopped", (*keeper).checkPaymentStopped)
)

var methods = []troupe.AnyMethod{
	submitMethod, pageMethod, rankMethod, ranksMethod, seasonsMethod, deleteMethod, wakeMethod, paidMethod,
	rewardedMethod, scrubbedMethod, labelMethod, endMethod, deleteBoardMethod, deletedMethod, stoppedMethod,
}

// TroupeMethods implements troupe.Dispatcher.
func (*keeper) TroupeMethods() []troupe.AnyMethod { return methods }

func method[A, R any](number int32, name string, handler func(*keeper, context.Context, A) (R, error), argNames ...string) *troupe.Method[A, R] {
	return &troupe.Method[A, R]{
		Name: name, Number: number, ArgNames: argNames,
		Invoke: func(ctx context.Context, self any, args *A, reply *R) (err error) {
			k := self.(*keeper)
			if err := k.prepare(ctx); err != nil {
				return err
			}
			*reply, err = handler(k, ctx, *args)
			return err
		},
	}
}

func step[A any](number int32, name string, handler func(*keeper, *A) error, argNames ...string) *troupe.Method[A, struct{}] {
	return &troupe.Method[A, struct{}]{
		Name: name, Number: number, Step: true, ArgNames: argNames,
		Invoke: func(_ context.Context, self any, args *A, _ *struct{}) error { return handler(self.(*keeper), args) },
	}
}
