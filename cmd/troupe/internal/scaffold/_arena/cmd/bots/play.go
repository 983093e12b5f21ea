// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"flag"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_arena/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/room"
)

var (
	ranked = flag.Bool("ranked", false, "search for ranked matches, instead of joining open arenas")
	party  = flag.String("party", "", "join the party with this `code`, and play where it plays")
)

// play is one bot. It plays for the duration, and then finishes its timed match.
// Like the page, it sends one step for each tick. It measures every tenth step.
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
	var steps int32
	walk := func(ctx context.Context) error {
		x, y := bot.Aim()
		return ignore(arena.Walk(ctx, steps, x, y), room.ErrNoSeat.Code) // the match has just ended
	}
	begin := func(ctx context.Context) error {
		if *ranked {
			return ignore(player.PlayRanked(ctx), room.ErrNotFree.Code) // a match has just begun
		}
		return player.Play(ctx)
	}
	ticks := time.Tick(time.Second / 20)
	for end := time.Now().Add(duration); ctx.Err() == nil; <-ticks {
		steps++
		at, arenaState, late := bot.Player().At, bot.Arena(), time.Now().After(end)
		mayWalk := arenaState.Countdown == 0 && bot.Runner().Backlog < 2
		switch {
		case late && (!at.Playing || arenaState.Endless):
			return
		case at.Playing && steps%10 == 0:
			if !r.measure(ctx, "walk", walk) && late {
				return // the server may be gone
			}
		case at.Playing && mayWalk:
			x, y := bot.Aim()
			r.fail("walk", arena.SendWalk(steps, x, y))
		case !at.Playing && !at.Searching && *party == "":
			r.measure(ctx, "play", begin)
			time.Sleep(200 * time.Millisecond) // for the player's new state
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
