// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/chaos/internal/roomgame/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// A duelist is a device that plays one match of the command matches after the other.
type duelist struct {
	account  *client.Account
	retiring atomic.Bool // it begins no further search
	stop     func()

	mu     sync.Mutex
	player live.Mirror[bots.PlayerDataState]
	match  live.Mirror[bots.MatchDataState]
	moves  []move // the acknowledged ones
}

// A move is a command that a process has acknowledged.
type move struct {
	number, pid int64
	saved       bool
}

// A screen is what a duelist's client shows.
type screen struct {
	shown, searching, playing bool
	ticks                     int32 // 0 unless the client has the state of its current room
}

func startDuelists(t *testing.T, url string, count int) (all []*duelist) {
	for range count {
		d := &duelist{account: &client.Account{URL: url}}
		session := d.dial(t)
		ctx, cancel := context.WithCancel(t.Context())
		var playing sync.WaitGroup
		playing.Go(func() { d.play(ctx, session) })
		d.stop = sync.OnceFunc(func() {
			cancel()
			playing.Wait()
			assert.NoError(t, session.Err(), "the server has ended the client")
			_ = session.Close() // it fails between two processes
		})
		t.Cleanup(d.stop)
		all = append(all, d)
	}
	return all
}

func (d *duelist) dial(t *testing.T) *client.Client {
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	session, err := client.Dial(ctx, client.Config{Login: d.account.Login, OnPush: func(push client.Push) {
		d.mu.Lock()
		defer d.mu.Unlock()
		_, playerErr := d.player.Take(push.Event, push.Data)
		_, matchErr := d.match.Take(push.Event, push.Data)
		assert.NoError(t, errors.Join(playerErr, matchErr))
	}})
	require.NoError(t, err)
	return session
}

// play does not repeat a move, so each may take effect at most once. Every fourth one is atomic.
func (d *duelist) play(ctx context.Context, session *client.Client) {
	player, match := bots.NewPlayerClient(session), bots.NewMatchClient(session)
	for number := int64(1); sleep(ctx, 50*time.Millisecond); number++ {
		switch s := d.screen(); {
		case s.playing:
			d.move(ctx, match, move{number: number, saved: number%4 == 0})
		case !s.searching && !d.retiring.Load():
			_ = player.Play(ctx, "duel") // the next round repeats it
		}
	}
}

func (d *duelist) move(ctx context.Context, match bots.MatchClient, m move) {
	command := match.Move
	if m.saved {
		command = match.SaveMove
	}
	var err error
	m.pid, err = command(ctx, m.number)
	if err != nil { // the match has ended, or the outcome is unknown
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.moves = append(d.moves, m)
}

func (d *duelist) screen() screen {
	d.mu.Lock()
	defer d.mu.Unlock()
	at := &d.player.State.At
	s := screen{shown: d.player.Shown(), searching: at.Searching, playing: at.Playing}
	if d.match.State.Room.Key == at.Room {
		s.ticks = d.match.State.Ticks
	}
	return s
}

// inMidMatch reports whether the player sees a match that will last for several seconds.
func (d *duelist) inMidMatch(int64) bool {
	s := d.screen()
	return s.playing && s.ticks > 0 && s.ticks < matchTicks/2
}

func (d *duelist) hasMoved(pid int64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(d.moves, func(m move) bool { return m.pid == pid })
}

// audit logs in again, and compares the player's results with its moves. It counts the results by their rooms.
func (d *duelist) audit(t *testing.T, killed []int64, results map[string]int) {
	d.stop()
	d.player = live.Mirror[bots.PlayerDataState]{}
	session := d.dial(t)
	require.Eventually(t, func() bool { return d.screen().shown }, waitLimit, 10*time.Millisecond)
	require.NoError(t, session.Close())

	d.mu.Lock()
	defer d.mu.Unlock()
	rooms, received := map[string]bool{}, map[int64]bool{}
	for _, r := range d.player.State.Receipts {
		assert.False(t, r.Gone || r.Aborted, "the player has not finished the match: %+v", r)
		assert.False(t, rooms[r.Room], "a second result of the room %s", r.Room)
		rooms[r.Room] = true
		results[r.Room]++
		for _, number := range r.Moves {
			assert.False(t, received[number], "the move %d has taken effect twice", number)
			received[number] = true
		}
	}
	for _, m := range d.moves {
		mayBeLost := !m.saved && slices.Contains(killed, m.pid)
		assert.True(t, received[m.number] || mayBeLost, "the move %+v is lost", m)
	}
}
