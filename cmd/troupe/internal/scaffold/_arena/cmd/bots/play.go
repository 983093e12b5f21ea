// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"flag"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_arena/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/room"
)

var party = flag.String("party", "", "join the party with this `code` and play its matches, instead of searching")

// play is one bot. It plays matches for the duration, and then finishes its last match.
// It steers about five times a second.
func play(ctx context.Context, url string, duration time.Duration, r *results) {
	var bot bots.Bot
	var leaving atomic.Bool
	var session *client.Client
	cfg := client.Config{
		Login:  (&client.Account{URL: url}).Login,
		OnPush: func(push client.Push) { r.fail("push", bot.Take(push)) },
		OnState: func(e client.Event) {
			if e.State == client.Disconnected && !leaving.Load() && !errors.As(e.Err, new(*client.GoodbyeError)) { // a goodbye is a move or a wait
				r.fail("connection", e.Err)
			}
		},
	}
	if !r.measure(ctx, "login", func(ctx context.Context) (err error) {
		session, err = client.Dial(ctx, cfg)
		return err
	}) {
		return
	}
	defer session.Close()
	defer leaving.Store(true)
	player, arena := bots.NewPlayerClient(session), bots.NewArenaClient(session)
	if *party != "" && !r.measure(ctx, "join", func(ctx context.Context) error { return player.JoinParty(ctx, *party) }) {
		return
	}
	defer r.measure(context.WithoutCancel(ctx), "leave", func(ctx context.Context) error { // also after Ctrl-C
		return errors.Join(player.LeaveParty(ctx), player.Leave(ctx))
	})
	steer := func(ctx context.Context) error {
		x, y := bot.Aim()
		return ignore(arena.Steer(ctx, x, y), room.ErrNoSeat.Code) // the match has just ended
	}
	search := func(ctx context.Context) error {
		return ignore(player.PlayRanked(ctx), room.ErrNotFree.Code) // a match has just begun
	}
	for end := time.Now().Add(duration); ctx.Err() == nil; time.Sleep(100*time.Millisecond + rand.N(200*time.Millisecond)) {
		switch at := bot.Player().At; {
		case at.Playing:
			if !r.measure(ctx, "steer", steer) && time.Now().After(end) {
				return // the server may be gone
			}
		case time.Now().After(end):
			return
		case !at.Searching && *party == "":
			r.measure(ctx, "search", search)
		}
	}
}

// ignore returns err, or nil if err is the refusal with that code.
func ignore(err error, code int32) error {
	if refusal, ok := errors.AsType[*client.StatusError](err); ok && refusal.User == code {
		return nil
	}
	return err
}
