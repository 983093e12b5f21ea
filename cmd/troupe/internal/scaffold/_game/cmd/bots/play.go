// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_game/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// play is one bot. It digs about five times a second, and hires a miner when it has the gold.
func play(ctx context.Context, url string, duration time.Duration, r *results) {
	var mirror live.Mirror[bots.PlayerDataState]
	var canHire, leaving atomic.Bool
	var session *client.Client
	cfg := client.Config{
		Login: (&client.Account{URL: url}).Login,
		OnPush: func(push client.Push) {
			_, err := mirror.Take(push.Event, push.Data)
			r.fail("push", err)
			canHire.Store(mirror.Shown() && mirror.State.Gold >= mirror.State.Price)
		},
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
	player := bots.NewPlayerClient(session)
	for end := time.Now().Add(duration); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(100*time.Millisecond + rand.N(200*time.Millisecond)) {
		if canHire.Swap(false) {
			r.measure(ctx, "hire", player.Hire)
		} else {
			r.measure(ctx, "dig", player.Dig)
		}
	}
}
