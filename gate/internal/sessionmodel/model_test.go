// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
	"github.com/troupe-go/troupe/internal/testlevel"
)

var (
	seeds    = flag.Int("seeds", 0, "number of seeds of each model (default: a few, and more in the long tests)")
	onlySeed = flag.Uint64("seed", 0, "run only this seed of each model")
)

const (
	players  = 6
	episodes = 6
	steps    = 60 // of an episode
)

func TestModel(t *testing.T) {
	first, count := uint64(1), *seeds
	switch {
	case *onlySeed != 0:
		first, count = *onlySeed, 1
	case count == 0 && !testlevel.IsLong():
		count = 3
	case count == 0:
		count = 20
	}
	for _, nodes := range []int{1, 3, 6} {
		if nodes == 6 && *seeds == 0 && !testlevel.IsLong() {
			count = 1
		}
		for seed := first; seed < first+uint64(count); seed++ {
			t.Run(fmt.Sprintf("nodes=%d/seed=%d", nodes, seed), func(t *testing.T) {
				if flag.Lookup("test.failfast").Value.String() != "true" { // it does not stop parallel tests
					t.Parallel()
				}
				synctest.Test(t, func(t *testing.T) {
					m := &model{world: startWorld(t, nodes, seed), random: rand.New(rand.NewPCG(seed, 0)), hasHerald: seed%3 != 0}
					m.run()
				})
			})
		}
	}
}

// A model applies random steps to a world. A crash makes clients report Lossy, which would hide other
// losses, so each episode is checked by itself, and most have no crash.
type model struct {
	*world
	random  *rand.Rand
	devices [players]*device // the last login of each player; nil after a departure
	logins  int
	// hasHerald is false for some seeds, because the crash of a herald's node is reported to all clients.
	hasHerald bool
}

func playerRef(i int) troupe.Ref { return troupe.ID("player", int64(i+1)) }

func (m *model) run() {
	for range episodes {
		for i, d := range m.devices {
			if d == nil {
				m.loginPlayer(i)
			}
		}
		heal := m.slowDown()
		restartAt := m.random.IntN(steps * 3 / 2)
		for step := range steps {
			if step == restartAt {
				m.restart()
			}
			m.step(m.random.IntN(players))
			time.Sleep(m.pause())
		}
		heal()
		m.settle()
	}
	for i, d := range m.devices[:players/2] {
		if d != nil {
			m.depart(i)
		}
	}
	m.deploy(m.node(), m.pause())
	time.Sleep(endsWithin)
	m.settle()
}

func (m *model) node() int { return m.random.IntN(m.Size()) }

func (m *model) pause() time.Duration {
	pauses := []time.Duration{0, 0, time.Millisecond, 3 * time.Millisecond, 20 * time.Millisecond, 300 * time.Millisecond, time.Second}
	return pauses[m.random.IntN(len(pauses))]
}

// step does something to one player. Calls may fail, as in a game: the ledger has only what has really happened.
func (m *model) step(i int) {
	ref, d, via := playerRef(i), m.devices[i], m.node()
	switch n := m.random.IntN(100); {
	case n < 25:
		m.pushLater(i, 0)
	case n < 35:
		m.fail(i, "Fail")
	case n < 40:
		m.fail(i, "TellAndFail")
	case n < 52:
		_ = m.move(ref, via)
		m.pushLater(i, m.pause())
	case n < 55:
		_ = m.move(troupe.ID("herald", 1), via)
	case d == nil || n < 63:
		m.loginPlayer(i)
		m.pushLater(i, 0)
	case n < 73: // a login between two restarts of the actor
		m.fail(i, "Fail")
		m.loginPlayer(i)
		m.pushLater(i, 0)
		time.Sleep(m.pause())
		m.fail(i, "Fail")
		m.pushLater(i, m.pause())
	case n < 80:
		d.Break()
	case n < 92:
		m.tunnel(i)
	case n < 95:
		m.ledger.record(ref, "the next login fails", func(h *history, _ tick) { h.failedLogins = 1 })
	default:
		m.depart(i)
	}
}

func (m *model) fail(i int, method string) {
	m.ledger.record(playerRef(i), method, nil)
	_ = m.call(m.node(), playerRef(i), method, nil)
}

func (m *model) loginPlayer(i int) {
	m.logins++
	name := fmt.Sprint([]string{"phone", "tablet"}[m.random.IntN(2)], m.logins)
	m.devices[i] = m.login(playerRef(i), name, m.node())
}

func (m *model) depart(i int) {
	if m.random.IntN(2) == 0 {
		m.devices[i].logout()
	} else {
		m.devices[i].vanish()
	}
	m.devices[i] = nil
}

// pushLater makes the player's actor or a herald push, while the model goes on.
func (m *model) pushLater(i int, delay time.Duration) {
	ref, d, via, count := playerRef(i), m.devices[i], m.node(), 1+m.random.IntN(3)
	byHerald := m.hasHerald && d != nil && m.random.IntN(4) == 0
	m.background.Go(func() {
		time.Sleep(delay)
		if byHerald {
			_ = m.call(via, troupe.ID("herald", 1), "Announce", nil, ref, d.session())
		} else {
			_ = m.call(via, ref, "Tell", nil, count)
		}
	})
}

// tunnel takes a device's network away for up to 12 s, in which the game pushes.
func (m *model) tunnel(i int) {
	d, length := m.devices[i], time.Duration(m.random.Int64N(int64(12*time.Second)))
	if d.offline.Load() {
		return
	}
	d.disconnect()
	m.pushLater(i, length/4)
	m.pushLater(i, length*3/4)
	m.background.Go(func() {
		time.Sleep(length)
		if d.Err() == nil {
			d.reconnect()
		}
	})
}

// restart deploys, crashes or disconnects nodes, while the game pushes.
func (m *model) restart() {
	for i := range 3 * players {
		m.pushLater(i%players, m.pause()*time.Duration(1+m.random.IntN(6)))
	}
	time.Sleep(m.pause())
	switch downtime := 3 * m.pause(); m.random.IntN(5) {
	case 0:
		node := m.node()
		for i := range players {
			m.pushLater(i, 0)
		}
		time.Sleep(time.Duration(m.random.IntN(8)) * time.Millisecond) // some of the pushes are in transit
		m.crash(node, downtime)
	case 2:
		m.breakConnections(downtime)
	case 1:
		for node := range m.Size() {
			m.deploy(node, downtime)
		}
	default:
		m.deploy(m.node(), downtime)
	}
}

// breakConnections resets the connections between the nodes, or isolates a node for up to twice its lease.
func (m *model) breakConnections(downtime time.Duration) {
	c, isCluster := m.Servers.(modelservers.Cluster)
	if !isCluster {
		return
	}
	node := m.node()
	if m.random.IntN(2) == 0 {
		m.ledger.noteCrash(node) // a node that loses its lease drops its actors
		c.Isolate(node + 1)
		time.Sleep(2 * downtime)
		c.Heal()
		time.Sleep(5 * time.Second)
		return
	}
	for range 5 {
		other := (node + 1 + m.random.IntN(m.Size()-1)) % m.Size()
		m.ledger.noteCrash(node) // a reset can lose a Closed event
		c.Network().Reset(nameOf(node), nameOf(other))
		time.Sleep(m.pause())
	}
	time.Sleep(5 * time.Second)
}

// slowDown delays the messages of one link for each node, in some episodes. The homes of a player in the session
// directory then learn of a login at different times.
func (m *model) slowDown() (heal func()) {
	if m.Size() == 1 || m.random.IntN(3) > 0 {
		return func() {}
	}
	offset := 1 + m.random.IntN(m.Size()-1)
	set := func(d time.Duration) {
		m.ledger.record(troupe.Ref{}, fmt.Sprintf("links from node i to i+%d take %v", offset, d), nil)
		for node := range m.Size() {
			m.delay(node, (node+offset)%m.Size(), d)
		}
	}
	set(60 * time.Millisecond)
	return func() { set(time.Millisecond) }
}
