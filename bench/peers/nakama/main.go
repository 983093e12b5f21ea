// SPDX-License-Identifier: MIT

// Nakama is the game of the cases game/*, as a Go plugin for a Nakama server. ../game builds it.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"

	"github.com/heroiclabs/nakama-common/runtime"
)

// main is never called. It lets the package build without -buildmode=plugin.
func main() {}

// InitModule is called by the server.
func InitModule(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule, in runtime.Initializer) error {
	return errors.Join(
		in.RegisterAfterAuthenticateDevice(giveStartingGoods),
		register(in, "load", load),
		register(in, "echo", echo),
		register(in, "buy", buy),
		register(in, "trade", trade),

		nk.LeaderboardCreate(ctx, board, true, "desc", "best", "", nil, true),
		register(in, "submit", submit),
		register(in, "top", top),
		register(in, "rank", rank),

		in.RegisterMatch("room", newRoom),
		register(in, "room", (&rooms{handler: "room"}).find),
		in.RegisterMatch("arena", newArena),
		register(in, "arena", (&rooms{handler: "arena"}).find),
	)
}

// none is the argument of an RPC without a payload.
type none struct{}

// register adds an RPC with a JSON argument and result.
func register[A, R any](in runtime.Initializer, name string, handle func(context.Context, runtime.NakamaModule, A) (R, error)) error {
	return in.RegisterRpc(name, func(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule, payload string) (string, error) {
		var arg A
		if payload != "" {
			if err := json.Unmarshal([]byte(payload), &arg); err != nil {
				return "", err
			}
		}
		result, err := handle(ctx, nk, arg)
		if err != nil {
			return "", err
		}
		text, err := json.Marshal(result)
		return string(text), err
	})
}

func userID(ctx context.Context) string {
	id, _ := ctx.Value(runtime.RUNTIME_CTX_USER_ID).(string)
	return id
}
