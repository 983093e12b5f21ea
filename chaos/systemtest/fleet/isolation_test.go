// SPDX-License-Identifier: MIT

package fleet

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// instant bounds an action that waits for no failing node. Such a wait takes at least 200 ms.
const instant = 50 * time.Millisecond

var faults = map[string]func(w *world, node int){
	"killed":  (*world).kill,
	"frozen":  (*world).Pause,
	"cut off": (*world).Isolate,
	"slow": func(w *world, node int) {
		for other := range w.Size() {
			w.Network().Set(w.Name(node), w.Name(other), memory.Faults{Delay: 200 * time.Millisecond})
			w.Network().Set(w.Name(other), w.Name(node), memory.Faults{Delay: 200 * time.Millisecond})
		}
	},
}

// TestIsolation fails one of 12 nodes. Players whose gate, actor, room, queue and Raft leader are elsewhere notice nothing.
func TestIsolation(t *testing.T) {
	for _, role := range []string{"member", "voter", "watchdog"} {
		if !testlevel.IsLong() && role != "member" {
			continue
		}
		for name, fail := range faults {
			t.Run(role+" "+name, func(t *testing.T) {
				inWorld(t, troupetest.Config{Nodes: 12, Disk: role == "watchdog"}, func(_ *testing.T, w *world) { w.checkIsolation(w.victim(role), fail) })
			})
		}
	}
}

// victim returns a node with a role that has neither the queue nor the Raft leader.
func (w *world) victim(role string) int {
	const voters = 3
	queue := w.homeOf(troupe.Name("troupe.matchmaking.queue", queueName))
	if role == "voter" {
		time.Sleep(35 * time.Second) // the other nodes spread over the voters' log feeds
	}
	for range 10 {
		watchdog, _ := w.Node(0).Inspect().Where(troupe.ID("troupe.room.watchdog", 0))
		for i := range w.Size() {
			roles := map[string]bool{"member": i >= voters, "voter": i < voters, "watchdog": w.Name(i) == watchdog}
			if roles[role] && i != queue && w.Name(i) != w.Node(0).Health().Leader {
				return i
			}
		}
		w.t.Logf("restarting %s, which has the rooms' watchdog; the queue is on %s", watchdog, w.Name(queue))
		w.stop(indexOf(watchdog))
		w.start(indexOf(watchdog))
		time.Sleep(4 * time.Second)
	}
	w.t.Fatalf("the %s stays on the node of the queue or the leader", role)
	return 0
}

func (w *world) checkIsolation(victim int, fail func(*world, int)) {
	t := w.t
	arriving := slices.DeleteFunc(w.signUp(24), func(g *guest) bool { return g.uses(victim) })
	searching := w.signUp(32)
	w.each(slices.Concat(arriving, searching), (*guest).login)
	w.logout(arriving)
	searching, _ = split(searching, victim)
	playing, _ := w.play(64, time.Second)
	others, affected := split(playing, victim)
	require.NotEmpty(t, others)
	interrupted := make(map[troupe.Ref]bool)
	for _, g := range affected {
		interrupted[g.room()] = true
	}

	w.avoided.Store(int64(victim))
	fail(w, victim)
	var actions sync.WaitGroup
	for i, g := range arriving { // until after the end of the victim's lease
		actions.Go(func() {
			time.Sleep(time.Duration(i) * 300 * time.Millisecond)
			began := time.Now()
			err := g.login()
			if !g.uses(victim) {
				assert.NoError(t, err)
				assert.Less(t, time.Since(began), instant, "login %d", i)
			}
		})
	}
	actions.Go(func() { w.checkMatches(searching, victim) })
	time.Sleep(troupe.DefaultTTL + roomgame.TurnTime + time.Second)
	actions.Wait()

	for _, g := range others {
		e := noticed(g)
		assert.Less(t, e.Tick, roomgame.TickEvery+instant, "tick")
		assert.Less(t, e.Command, instant, "command")
		assert.Zero(t, e.Failed+e.Lossy+e.Reloads, "%+v", e)
		if !interrupted[g.room()] { // a room's clock waits for each of its players
			assert.Less(t, e.Turn, roomgame.TurnTime+roomgame.TickEvery+instant, "turn")
		}
	}
	t.Logf("%d affected players in %d rooms: %+v", len(affected), len(interrupted), noticed(affected...))
	w.kill(victim)
}

// checkMatches lets one group search after the other. A group whose room is placed on a silent victim has no seat
// until the end of the victim's lease, and the check ends before that.
func (w *world) checkMatches(players []*guest, victim int) {
	const groups, limit = 5, 600 * time.Millisecond // a queue matches every 500 ms
	var late []*guest
	players = players[:min(groups, len(players)/roomgame.Seats)*roomgame.Seats]
	for group := range slices.Chunk(players, roomgame.Seats) {
		for _, g := range group {
			assert.NoError(w.t, g.search())
		}
		time.Sleep(limit)
		for _, g := range group {
			if !g.state().At.Playing {
				late = append(late, g)
			}
		}
	}
	assert.Less(w.t, len(late), len(players), "all matches are late")
	for _, g := range late {
		assert.False(w.t, g.state().At.Playing && !g.uses(victim), "a match without the victim is late")
	}
}

// split separates the players who use a node from the others.
func split(all []*guest, node int) (others, affected []*guest) {
	for _, g := range all {
		if g.uses(node) {
			affected = append(affected, g)
		} else {
			others = append(others, g)
		}
	}
	return others, affected
}
