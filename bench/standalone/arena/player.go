// SPDX-License-Identifier: MIT

package main

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

const (
	seats            = 4
	methodPlayRanked = 2 // from the arena's lock file
)

// matchState is a part of the arena's bots.ArenaDataState, which other modules cannot import.
type matchState struct {
	Scores []int32 `troupe:"2" live:"all"`
}

func (*matchState) LiveView() int32 { return 2 }

// player watches its match, with the default settings of the client.
type player struct {
	session *client.Client

	mu            sync.Mutex
	match         live.Mirror[matchState]
	lost, resumed time.Time
	badPush       error
}

// login connects a new guest.
func (p *player) login(ctx context.Context, platform *hosting.Platform, web *http.Client) (err error) {
	p.session, err = client.Dial(ctx, client.Config{
		Login:   (&client.Account{URL: platform.URL(), HTTP: web}).Login,
		Dial:    func(ctx context.Context, _ string) (net.Conn, error) { return platform.Dial(ctx) },
		OnState: p.onState, OnPush: p.onPush,
	})
	return err
}

func (p *player) search(ctx context.Context) error {
	_, err := p.session.Call(ctx, methodPlayRanked, nil)
	return err
}

func (p *player) close() error {
	if p.session == nil {
		return nil
	}
	return p.session.Close()
}

func (p *player) onState(e client.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.State == client.Disconnected && p.lost.IsZero() {
		p.lost = time.Now()
		p.match = live.Mirror[matchState]{} // only a new snapshot shows the match again
	}
}

func (p *player) onPush(push client.Push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, err := p.match.Take(push.Event, push.Data)
	p.badPush = cmp.Or(p.badPush, err)
	isPaused := !p.lost.IsZero() && p.resumed.IsZero()
	if isPaused && p.seesMatch() {
		p.resumed = time.Now()
	}
}

func (p *player) seesMatch() bool { return len(p.match.State.Scores) > 0 }

func (p *player) checkPlaying() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.seesMatch() || !p.lost.IsZero() {
		return errors.Join(errors.New("a player has no match, or has lost the connection before the deploy"), p.badPush)
	}
	return p.badPush
}

// pause fails until the player sees the match again.
func (p *player) pause() (time.Duration, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.resumed.IsZero() {
		return 0, errors.Join(errors.New("a player has not seen the match again"), p.badPush)
	}
	return p.resumed.Sub(p.lost), p.badPush
}
