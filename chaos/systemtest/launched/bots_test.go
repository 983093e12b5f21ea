// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// digMethod is the number of Player.Dig in the starter's lock file.
const digMethod = 2

// view is the state that a client of the starter receives.
type view struct {
	Gold   int64 `troupe:"1" live:"all"`
	Miners int64 `troupe:"2" live:"all"`
	Price  int64 `troupe:"3" live:"all"`
}

func (*view) LiveView() int32 { return 1 }

// A bot is a player who digs. Each acknowledged call is worth 1 gold.
type bot struct {
	id     int             // of a bot that uses HTTP
	device *client.Account // of a bot that uses the gateway
	digs   atomic.Int64
	shown  atomic.Int64 // the gold in the client's view
}

// connect returns the bot's call, and a function that ends its session.
func (s *site) connect(b *bot) (dig func() error, leave func()) {
	if b.device == nil {
		return func() error { return s.try(b.id, "Dig", 0, new(any)) }, func() {}
	}
	var login sync.Mutex
	var mirror live.Mirror[view]
	session, err := client.Dial(s.t.Context(), client.Config{
		CallTimeout: patience,
		Login: func(ctx context.Context) (ticket client.Ticket, err error) {
			login.Lock()
			defer login.Unlock()
			err = s.balance(func(addr string) (err error) {
				b.device.URL = "http://" + addr
				ticket, err = b.device.Login(ctx)
				return err
			})
			return ticket, err
		},
		OnPush: func(push client.Push) {
			_, err := mirror.Take(push.Event, push.Data)
			assert.NoError(s.t, err)
			b.shown.Store(mirror.State.Gold)
		},
	})
	require.NoError(s.t, err)
	return func() error {
		_, err := session.Call(context.Background(), digMethod, nil)
		return err
	}, func() { assert.NoError(s.t, session.Close()) }
}

// whilePlaying runs work while the bots dig. Any failed call fails the test.
func (s *site) whilePlaying(bots []*bot, work func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var playing sync.WaitGroup
	var sessions []func()
	defer func() {
		cancel()
		playing.Wait()
		for _, leave := range sessions {
			leave()
		}
	}()
	for _, b := range bots {
		dig, leave := s.connect(b)
		sessions = append(sessions, leave)
		playing.Go(func() {
			pace := time.Tick(50 * time.Millisecond)
			for ctx.Err() == nil && assert.NoError(s.t, dig(), "a call of an existing feature") {
				b.digs.Add(1)
				<-pace
			}
		})
	}
	work()
	s.awaitDigs(bots)
	cancel()
	playing.Wait()
	for _, b := range bots {
		if b.device == nil {
			continue
		}
		s.await(func() error {
			if shown, digs := b.shown.Load(), b.digs.Load(); shown != digs {
				return fmt.Errorf("a client sees %d gold after %d digs", shown, digs)
			}
			return nil
		})
	}
}

// awaitDigs waits until each bot has made further calls.
func (s *site) awaitDigs(bots []*bot) {
	want := map[*bot]int64{}
	for _, b := range bots {
		want[b] = b.digs.Load() + 3
	}
	s.await(func() error {
		for b, digs := range want {
			if b.digs.Load() < digs && !s.t.Failed() {
				return fmt.Errorf("a bot is stuck after %d digs", b.digs.Load())
			}
		}
		return nil
	})
	if s.t.Failed() {
		s.t.FailNow()
	}
}
