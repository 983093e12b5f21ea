// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/client"
)

const (
	methodDig = 2 // from the starter's lock file
	// interval is the time between a player's reply and its next call.
	interval   = time.Second
	retryAfter = 50 * time.Millisecond
)

// player digs with the default settings of the client. It also digs as soon as it loses its connection.
// A pause is the time from a call to the next successful reply, including the calls that fail in between.
type player struct {
	session      *client.Client
	disconnected chan struct{}

	mu                sync.Mutex
	sessions          int       // that it has opened
	connected         time.Time // when the last one opened
	moved             bool
	longestPause      time.Duration
	digs, failedCalls int64
}

// login connects a new guest.
func (d *deploy) login(ctx context.Context) (*player, error) {
	ctx, cancel := context.WithTimeout(ctx, waitLimit)
	defer cancel()
	p := &player{disconnected: make(chan struct{}, 1)}
	session, err := client.Dial(ctx, client.Config{
		Login:   (&client.Account{URL: d.platform.URL(), HTTP: d.web}).Login,
		Dial:    func(ctx context.Context, _ string) (net.Conn, error) { return d.dial(ctx) },
		OnState: p.onState,
	})
	if err != nil {
		return nil, fmt.Errorf("login: %w", err)
	}
	p.session = session
	return p, nil
}

func (p *player) onState(e client.Event) {
	switch e.State {
	case client.Connected:
		p.mu.Lock()
		defer p.mu.Unlock()
		p.sessions++
		p.connected = time.Now()
	case client.Disconnected:
		select {
		case p.disconnected <- struct{}{}:
		default:
		}
	}
}

// play digs until ctx ends, and then logs out.
func (p *player) play(ctx context.Context) {
	defer p.session.Close()
	for wait := rand.N(interval); ; wait = interval {
		select {
		case <-ctx.Done():
			return
		case <-p.disconnected:
		case <-time.After(wait):
		}
		p.dig(ctx)
	}
}

// dig repeats the call until it succeeds or ctx ends.
func (p *player) dig(ctx context.Context) {
	for began := time.Now(); ctx.Err() == nil; time.Sleep(retryAfter) {
		_, err := p.session.Call(context.WithoutCancel(ctx), methodDig, nil)
		p.record(time.Since(began), err)
		if err == nil {
			return
		}
	}
}

func (p *player) record(pause time.Duration, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.longestPause = max(p.longestPause, pause)
	if err != nil {
		p.failedCalls++
		return
	}
	p.digs++
	p.moved = p.sessions > 1
}

// beginMeasuring discards the pauses and the sessions of the warm-up.
func (p *player) beginMeasuring() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.longestPause, p.sessions, p.moved = 0, 1, false
}

// hasMoved reports whether the player has had a reply in a new session.
func (p *player) hasMoved() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.moved
}

func (p *player) returnedAt() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.connected
}
