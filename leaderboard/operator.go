// SPDX-License-Identifier: MIT

package leaderboard

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

// operatorKind lacks the prefix of troupe's internal kinds, whose handlers the console refuses to call.
const operatorKind = "leaderboard_admin"

// operator is the actor that operators call for a board, from the console or with "troupe call".
type operator struct{ troupe.Actor }

// TroupeMethods implements troupe.Dispatcher.
func (*operator) TroupeMethods() []troupe.AnyMethod { return operatorMethods }

type removeArgs struct {
	Season int64
	Player string // such as "player/42"
}

var operatorMethods = []troupe.AnyMethod{&troupe.Method[removeArgs, removeReply]{
	MethodInfo: troupe.MethodInfo{Name: "Remove", Number: 1, ArgNames: []string{"season", "player"}},
	Invoke: func(ctx context.Context, self any, args *removeArgs, reply *removeReply) error {
		player, err := admin.ParseRef(args.Player)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrInvalid, err)
		}
		o := self.(*operator)
		reply.Removed, err = Board(o.Key()).Season(args.Season).Remove(ctx, o, player)
		return err
	},
}}
