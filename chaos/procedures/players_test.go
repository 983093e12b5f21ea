// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/chaos/procedures/bots"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest"
)

// crowd is a group of connected players who earn gold without a pause. The test fails as soon as
// a player's gold falls below what the server has confirmed.
type crowd struct {
	f       *fleet
	players []*player
	stop    func()

	mu       sync.Mutex
	failures []error
}

type player struct {
	bots.PlayerClient
	gold atomic.Int64
}

func (f *fleet) dial(name string) bots.PlayerClient {
	ctx, cancel := context.WithTimeout(f.t.Context(), patience)
	defer cancel()
	c, err := client.Dial(ctx, client.Config{BackoffMax: time.Second, CallTimeout: 30 * time.Second, Login: func(ctx context.Context) (ticket client.Ticket, err error) {
		for _, node := range f.Names {
			if ticket, err = login(ctx, "http://"+f.Addr(node, proctest.PlayerPort)+"/login?player="+name); err == nil {
				break
			}
		}
		return ticket, err
	}})
	require.NoError(f.t, err)
	f.t.Cleanup(func() { c.Close() })
	return bots.NewPlayerClient(c)
}

func login(ctx context.Context, url string) (client.Ticket, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // a starting node accepts, but does not answer yet
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
	if err != nil {
		return client.Ticket{}, err
	}
	r, err := http.DefaultClient.Do(request)
	if err != nil {
		return client.Ticket{}, err
	}
	defer r.Body.Close()
	var reply gate.LoginReply
	if err = client.CheckLogin(r); err == nil {
		err = json.NewDecoder(r.Body).Decode(&reply)
	}
	return client.Ticket{Addr: reply.Gate.WebSocket, Token: reply.Token}, err
}

func (f *fleet) connect(players int) *crowd {
	ctx, cancel := context.WithCancel(f.t.Context())
	var playing sync.WaitGroup
	c := &crowd{f: f, stop: func() { cancel(); playing.Wait() }}
	for i := range players {
		p := &player{PlayerClient: f.dial(fmt.Sprint("p", i))}
		c.players = append(c.players, p)
		playing.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				gold, err := p.Earn(ctx)
				if err == nil {
					assert.Greater(f.t, gold, p.gold.Swap(gold), "p%d has lost a confirmed save", i)
					continue
				}
				c.mu.Lock()
				c.failures = append(c.failures, fmt.Errorf("%s p%d: %w", time.Now().Format(time.TimeOnly), i, err))
				c.mu.Unlock()
			}
		})
	}
	f.t.Cleanup(c.stop)
	require.NoError(f.t, c.settle())
	return c
}

// settle waits until every player has made further calls, and returns the failures since the last time.
func (c *crowd) settle() error {
	c.f.t.Helper()
	for i, p := range c.players {
		want := p.gold.Load() + 3
		require.Eventually(c.f.t, func() bool { return p.gold.Load() >= want }, patience, 50*time.Millisecond, "p%d cannot play", i)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	err := errors.Join(c.failures...)
	c.failures = nil
	return err
}

// awaitQueue waits until a new durable message arrives.
func (f *fleet) awaitQueue() {
	f.t.Helper()
	number := time.Now().UnixNano()
	p := f.dial(fmt.Sprint("queue", number))
	require.Eventually(f.t, func() bool {
		echoed, err := p.Ping(f.t.Context(), number)
		return err == nil && echoed == number
	}, patience, time.Second, "the queue does not deliver")
	f.t.Log("the queue delivered after", time.Since(time.Unix(0, number)))
}
