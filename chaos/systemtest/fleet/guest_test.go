// SPDX-License-Identifier: MIT

package fleet

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/roomgame/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/sleep"
)

// A guest is an account with its client.
type guest struct {
	w       *world
	ref     troupe.Ref
	account *client.Account
	session *client.Client

	mu                 sync.Mutex
	player             live.Mirror[bots.PlayerDataState]
	arena              live.Mirror[bots.ArenaDataState]
	gates              []string // that it has dialed since its last call of login
	lastTick, lastTurn time.Time
	worst              experience
}

// experience is what a player notices.
type experience struct {
	Tick, Turn, Command    time.Duration // the longest of each
	Failed, Lossy, Reloads int
}

func (w *world) signUp(count int) (all []*guest) {
	var requests sync.WaitGroup
	for range count {
		g := &guest{w: w, account: &client.Account{HTTP: &http.Client{Transport: w}}}
		all = append(all, g)
		requests.Go(func() {
			var reply client.AccountReply
			if assert.NoError(w.t, g.account.Do(w.t.Context(), "guest", client.AccountRequest{}, &reply)) {
				g.ref = troupe.ID("player", reply.Account.Characters[0].Player)
			}
		})
	}
	requests.Wait()
	return all
}

// each runs an action for one guest after the other.
func (w *world) each(all []*guest, action func(*guest) error) {
	w.t.Helper()
	for _, g := range all {
		require.NoError(w.t, action(g))
	}
}

// login returns when the client shows its player.
func (g *guest) login() error {
	g.mu.Lock()
	g.gates, g.player = nil, live.Mirror[bots.PlayerDataState]{}
	g.mu.Unlock()
	ctx, cancel := context.WithTimeout(g.w.t.Context(), 30*time.Second)
	defer cancel()
	session, err := client.Dial(ctx, client.Config{Login: g.account.Login, Dial: g.dial, OnPush: g.onPush, OnState: g.onState})
	if err != nil {
		return err
	}
	g.session = session
	g.w.t.Cleanup(func() { _ = session.Close() })
	for g.state().Level == 0 && ctx.Err() == nil {
		time.Sleep(time.Millisecond)
	}
	return ctx.Err()
}

// logout also removes the players from memory.
func (w *world) logout(all []*guest) {
	w.each(all, func(g *guest) error { return g.session.Close() })
	time.Sleep(200 * time.Millisecond)
	w.each(all, func(g *guest) error { return w.Node(w.homeOf(g.ref)).Inspect().Passivate(w.t.Context(), g.ref) })
}

func (g *guest) dial(ctx context.Context, gate string) (net.Conn, error) {
	g.mu.Lock()
	g.gates = append(g.gates, gate)
	g.mu.Unlock()
	return g.w.Connect(ctx, gate)
}

func (g *guest) onPush(push client.Push) {
	g.mu.Lock()
	defer g.mu.Unlock()
	before := g.arena.State
	_, playerErr := g.player.Take(push.Event, push.Data)
	_, arenaErr := g.arena.Take(push.Event, push.Data)
	if g.worst.Lossy+g.worst.Reloads == 0 {
		assert.NoError(g.w.t, errors.Join(playerErr, arenaErr))
	}
	if g.arena.State.Ticks != before.Ticks {
		g.worst.Tick, g.lastTick = max(g.worst.Tick, time.Since(g.lastTick)), time.Now()
	}
	if g.arena.State.Turn != before.Turn {
		g.worst.Turn, g.lastTurn = max(g.worst.Turn, time.Since(g.lastTurn)), time.Now()
	}
}

func (g *guest) onState(e client.Event) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch e.State {
	case client.Lossy:
		g.worst.Lossy++
	case client.Reload:
		g.worst.Reloads++
	}
}

// noticed returns the worst experience of some players since the last call for them.
func noticed(players ...*guest) (all experience) {
	for _, g := range players {
		g.mu.Lock()
		all.Tick = max(all.Tick, g.worst.Tick, time.Since(g.lastTick))
		all.Turn = max(all.Turn, g.worst.Turn, time.Since(g.lastTurn))
		all.Command = max(all.Command, g.worst.Command)
		all.Failed += g.worst.Failed
		all.Lossy += g.worst.Lossy
		all.Reloads += g.worst.Reloads
		g.worst = experience{}
		g.mu.Unlock()
	}
	return all
}

func (g *guest) state() bots.PlayerDataState {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.player.State
}

func (g *guest) room() troupe.Ref { return troupe.Name("arena", g.state().At.Room) }

// gate returns the gate of the player's session.
func (g *guest) gate() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.gates[len(g.gates)-1]
}

// uses reports whether the player's gate, actor or room is on a node.
func (g *guest) uses(node int) bool {
	hasRoom := g.state().At.Playing && g.w.homeOf(g.room()) == node
	g.mu.Lock()
	defer g.mu.Unlock()
	return hasRoom || g.w.homeOf(g.ref) == node || slices.Contains(g.gates, g.w.Name(node))
}

func (g *guest) search() error {
	return bots.NewPlayerClient(g.session).Play(g.w.t.Context(), queueName)
}
func (g *guest) kickoff() error { return bots.NewArenaClient(g.session).Kickoff(g.w.t.Context()) }
func (g *guest) steer() error   { return bots.NewArenaClient(g.session).Steer(g.w.t.Context()) }
func (g *guest) quit() error    { return bots.NewArenaClient(g.session).Quit(g.w.t.Context()) }

// match seats all players, and returns the first player of each room.
func (w *world) match(all []*guest) (hosts []*guest) {
	w.each(all, (*guest).search)
	for _, g := range all {
		w.await("a seat", func() bool { return g.state().At.Playing })
		if g.state().At.Seat == 0 {
			hosts = append(hosts, g)
		}
	}
	time.Sleep(100 * time.Millisecond)
	return hosts
}

// play starts the matches of new players, who then send a command at each interval. finish ends the matches,
// and checks that each player gets one prize.
func (w *world) play(count int, interval time.Duration) (all []*guest, finish func()) {
	all = w.signUp(count)
	w.each(all, (*guest).login)
	hosts := w.match(all)
	w.each(hosts, (*guest).kickoff)
	ctx, cancel := context.WithCancel(w.t.Context())
	var steering sync.WaitGroup
	w.t.Cleanup(steering.Wait)
	for _, g := range all {
		steering.Go(func() { g.keepSteering(ctx, interval) })
	}
	time.Sleep(time.Second)
	noticed(all...)
	return all, func() {
		cancel()
		steering.Wait()
		w.each(hosts, (*guest).quit)
		w.awaitPrizes(all)
	}
}

func (w *world) awaitPrizes(all []*guest) {
	for _, g := range all {
		w.await("one prize", func() bool { return g.state().Gold == 1 })
	}
}

func (g *guest) keepSteering(ctx context.Context, interval time.Duration) {
	for pause := rand.N(interval).Truncate(10 * time.Millisecond); sleep.For(ctx, pause); pause = interval {
		began := time.Now()
		err := g.steer()
		g.mu.Lock()
		g.worst.Command = max(g.worst.Command, time.Since(began))
		if err != nil {
			g.worst.Failed++
		}
		g.mu.Unlock()
	}
}
