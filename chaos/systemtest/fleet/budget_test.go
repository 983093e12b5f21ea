// SPDX-License-Identifier: MIT

package fleet

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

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
	w.t.Logf("%s: %v", action, got)
	assert.LessOrEqual(w.t, got.frames, limit.frames, "frames of: %s", action)
	assert.LessOrEqual(w.t, got.requests, limit.requests, "database requests of: %s", action)
	assert.LessOrEqual(w.t, got.rows, limit.rows, "written rows of: %s", action)
}

// TestBudgets has the same bounds for each size, so an action that asks every node fails it.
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
	ticking := w.background()
	w.bound("second of a room", ticking.minus(idle, 1).per(rooms*int(window.Seconds())), cost{95, 2, 2.5})
	steering := w.measure(ticking, func() { w.each(slices.Repeat(all, commands), (*guest).steer) })
	w.bound("command", steering.per(players*commands), cost{3, 0.2, 0.2})
	w.bound("results and scores", w.measure(idle, func() { w.each(hosts, (*guest).quit) }).per(rooms), cost{80, 10, 14})
	w.awaitPrizes(all)
	w.logout(all)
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
