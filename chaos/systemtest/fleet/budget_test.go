// SPDX-License-Identifier: MIT

package fleet

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/chaos/internal/roomgame/bots"
	"github.com/troupe-go/troupe/troupetest"
)

var largeSize = flag.Int("nodes", 0, "the cluster size of TestBudgets and TestLargeCluster")

// cost has frames between nodes, database requests, and written rows.
type cost struct{ frames, requests, rows float64 }

func (c cost) minus(other cost, times float64) cost {
	return cost{c.frames - times*other.frames, c.requests - times*other.requests, c.rows - times*other.rows}
}

func (c cost) per(n int) cost {
	return cost{c.frames / float64(n), c.requests / float64(n), c.rows / float64(n)}
}

func (c cost) String() string {
	return fmt.Sprintf("%.1f frames, %.2f requests, %.2f rows", c.frames, c.requests, c.rows)
}

func (w *world) total() cost {
	return cost{float64(w.frames.Load()), float64(w.requests.Load()), float64(w.rows.Load())}
}

// window is a multiple of the periods of the busiest periodic tasks.
const window = 3 * time.Second

// measure returns the cost of an action and of the saves that follow it, less the background of each window.
func (w *world) measure(background cost, action func()) cost {
	before, began := w.total(), time.Now()
	action()
	windows := (time.Since(began)+1500*time.Millisecond)/window + 1
	time.Sleep(windows*window - time.Since(began))
	return w.total().minus(before, 1).minus(background, float64(windows))
}

func (w *world) background() cost { return w.measure(cost{}, func() {}) }

func (w *world) bound(action string, got, limit cost) {
	w.t.Helper()
	w.t.Logf("%s: %v (at most %.1f frames)", action, got, limit.frames)
	assert.LessOrEqual(w.t, got.frames, limit.frames, "frames of: %s", action)
	assert.LessOrEqual(w.t, got.requests, limit.requests, "database requests of: %s", action)
	assert.LessOrEqual(w.t, got.rows, limit.rows, "written rows of: %s", action)
}

// No bound of TestBudgets grows with the nodes that an action does not use, so an action that asks every node fails it.
func TestBudgets(t *testing.T) {
	sizes := []int{4, 24}
	if *largeSize > 0 {
		sizes = []int{*largeSize}
	}
	for _, nodes := range sizes {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			inWorld(t, troupetest.Config{Nodes: nodes}, func(t *testing.T, w *world) {
				idle := w.background()
				t.Logf("second of the empty cluster: %.0f frames", idle.frames/window.Seconds())
				w.boundGame(idle)
				w.boundMove()
			})
		})
	}
}

func (w *world) boundGame(idle cost) {
	const players, rooms, commands = 96, 96 / roomgame.Seats, 5
	all := w.signUp(players)
	w.measure(idle, func() { w.each(all, (*guest).login) }) // creates the documents
	w.bound("logout", w.measure(idle, func() { w.logout(all) }).per(players), cost{5, 1, 0.5})
	w.bound("login", w.measure(idle, func() { w.each(all, (*guest).login) }).per(players), cost{12, 4.5, 0.5})

	var hosts []*guest
	w.bound("match, with its room", w.measure(idle, func() { hosts = w.match(all) }).per(rooms), cost{145, 36, 36})
	w.each(hosts, (*guest).kickoff)
	// Each window then has one timeout of each room, and the rooms end between two timeouts.
	time.Sleep(roomgame.TurnTime / 2)
	ticking := w.background()
	w.bound("second of a room", ticking.minus(idle, 1).per(rooms*int(window.Seconds())), cost{w.roomFrames(all), 2, 2.5})
	steering := w.measure(ticking, func() { w.each(slices.Repeat(all, commands), (*guest).steer) })
	w.bound("command", steering.per(players*commands), cost{3, 0.2, 0.2})
	w.bound("results and scores", w.measure(idle, func() { w.each(hosts, (*guest).quit) }).per(rooms), cost{80, 10, 14})
	w.awaitPrizes(all)
	w.logout(all)
}

// roomFrames returns the bound on the frames per second of a room of these players, on average. It depends on the
// number of other nodes that the room's players use. A larger cluster spreads them further, until each gate and each
// player has its own node. The bound is then 104.3, for any size.
func (w *world) roomFrames(players []*guest) float64 {
	const (
		call     = 2 // a request and its reply
		ticks    = float64(time.Second / roomgame.TickEvery)
		timeouts = float64(time.Second) / float64(roomgame.TurnTime)
		beats    = 1.0 / 3 // of a player to its room; the Alive events of its gate are no more frequent

		perRoom   = call + 1                  // the query to the watchdog, and other periodic work that falls into the window
		perGate   = ticks + call              // one packet per tick, and the query for lost packets
		perNode   = timeouts * call           // a timeout waits until the node responds
		perPlayer = timeouts*2*call + 2*beats // a timeout also asks the player to check its gate
	)
	type link struct {
		room troupe.Ref
		node int
	}
	rooms, gates, nodes := map[troupe.Ref]bool{}, map[link]bool{}, map[link]bool{}
	for _, g := range players {
		room := g.room()
		rooms[room] = true
		if gate := indexOf(g.gate()); gate != w.homeOf(room) {
			gates[link{room, gate}], nodes[link{room, gate}] = true, true
		}
		if home := w.homeOf(g.ref); home != w.homeOf(room) {
			nodes[link{room, home}] = true
		}
	}
	total := perGate*float64(len(gates)) + perNode*float64(len(nodes)) + perPlayer*float64(len(players))
	return perRoom + total/float64(len(rooms))
}

// boundMove compares the stop of a node with online players to the stop of an empty node.
func (w *world) boundMove() {
	const players = 32
	node := w.Size() - 1
	var moving []*guest
	for len(moving) < players {
		_, found := split(w.signUp(4*w.Size()), node)
		moving = append(moving, found...)
	}
	moving = moving[:players]
	empty := w.measure(cost{}, func() { w.stop(node) })
	w.start(node)
	time.Sleep(time.Second)
	w.measure(cost{}, func() { w.each(moving, (*guest).login) })
	moved := w.measure(empty, func() {
		w.stop(node)
		for _, g := range moving { // activates the player, which then finds its session
			assert.NoError(w.t, bots.NewPlayerClient(g.session).Leave(w.t.Context()))
		}
	})
	w.bound("moved player", moved.per(players), cost{25, 3, 2})
}
