// SPDX-License-Identifier: MIT

package gate

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	nodetransport "github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// gateFrames counts the messages to the receiverActors of other nodes, by method. It omits replies.
type gateFrames struct {
	mu     sync.Mutex
	counts map[int32]int
}

func (f *gateFrames) install(cfg *troupetest.Config) {
	f.take()
	earlier := cfg.Node
	cfg.Node = func(i int, node *troupe.Config) {
		inMemory := node.Cluster.Transport
		node.Cluster.Transport = func(c nodetransport.Config) nodetransport.Config {
			c = inMemory(c)
			c.Intercept = countingInterceptor{f, c.Intercept}
			return c
		}
		if earlier != nil {
			earlier(i, node)
		}
	}
}

type countingInterceptor struct {
	*gateFrames
	next nodetransport.Interceptor
}

// Intercept reads the head of a message: type, flags, the kind's hash, the ID 0, and the method.
func (f countingInterceptor) Intercept(from, to string, lane nodetransport.Lane, b []byte, deliver func([]byte)) {
	kind := fnv.New32a()
	kind.Write([]byte(kindReceiver))
	if lane == nodetransport.LaneMessages && len(b) > 7 && b[0] == 1 && binary.LittleEndian.Uint32(b[2:]) == kind.Sum32() {
		method, _ := binary.Varint(b[7:])
		f.mu.Lock()
		f.counts[int32(method)]++
		f.mu.Unlock()
	}
	f.next.Intercept(from, to, lane, b, deliver)
}

func (f *gateFrames) take() map[int32]int {
	f.mu.Lock()
	defer f.mu.Unlock()
	counts := f.counts
	f.counts = make(map[int32]int)
	return counts
}

// inDirectory runs a test on eight nodes. n0 is the voter, and n1 has only the role gate.
func inDirectory(t *testing.T, test func(t *testing.T, w *clusterWorld)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, startClusterOf(t, troupetest.Config{Nodes: 8, Voters: 1, Roles: func(i int) []string {
			if i == 1 {
				return []string{"gate"}
			}
			return nil
		}}))
	})
}

// homes returns the names of a player's homes.
func (w *clusterWorld) homes(player troupe.Ref) (names []string) {
	r := w.joins["n0"].roster.routes.Load()
	for _, home := range r.current.homesOf(player) {
		names = append(names, r.names[home])
	}
	return names
}

// playerWithRemoteHomes returns a player whose actor is on n0, and whose homes are not n0, n1 or n2.
func (w *clusterWorld) playerWithRemoteHomes() troupe.Ref {
	player := w.playerOn("n0")
	for slices.Min(w.homes(player)) <= "n2" {
		player = w.playerFrom(player.ID+1, "n0")
	}
	return player
}

func (w *clusterWorld) homeEntries() (n int) {
	for _, c := range w.joins {
		c.home.mu.Lock()
		n += len(c.home.players)
		c.home.mu.Unlock()
	}
	return n
}

func TestHomesAreStableAndEven(t *testing.T) {
	r := newRing([]uint64{3, 4, 5, 6, 9, 100})
	require.Equal(t, []uint64{3, 5, 100}, r.homesOf(troupe.ID("player", 7)), "all releases must agree")
	require.Equal(t, []uint64{3, 9, 4}, r.homesOf(troupe.Name("player", "ann")))
	grown, load := newRing(append([]uint64{101}, r.homes...)), map[uint64]int{}
	for id := range int64(2000) {
		homes := r.homesOf(troupe.ID("player", id))
		require.GreaterOrEqual(t, countShared(homes, grown.homesOf(troupe.ID("player", id))), homeQuorum)
		for _, home := range homes {
			load[home]++
		}
	}
	for _, home := range r.homes {
		require.InDelta(t, 1000, load[home], 100)
	}
}

func TestHomeIgnoresDelayedRequests(t *testing.T) {
	var home homeTable
	home.setLease(5)
	home.apply(&homeArgs{Home: 5, Gate: 6, Add: []listedPlayer{{player7, 2}}})
	reply, err := home.apply(&homeArgs{Home: 5, Gate: 6, Remove: []listedPlayer{{player7, 1}}, Query: player7})
	require.NoError(t, err)
	require.Equal(t, []uint64{6}, reply.Gates)
	home.dropDeparted(4, map[uint64]string{5: "home"})
	require.Len(t, home.players, 1, "a member that is not known yet")
	home.dropDeparted(6, map[uint64]string{5: "home"})
	require.Empty(t, home.players)
	home.setLease(7)
	_, err = home.apply(&homeArgs{Home: 5, Query: player7})
	require.ErrorIs(t, err, errOtherHome)
}

func TestDirectoryBoundsTheMessages(t *testing.T) {
	inDirectory(t, func(t *testing.T, w *clusterWorld) {
		player := w.playerWithRemoteHomes()
		cost := func(run func()) map[int32]int {
			w.frames.take()
			run()
			time.Sleep(3 * time.Second)
			counts := w.frames.take()
			delete(counts, missingMethod.Number)
			return counts
		}
		home, packet := homeMethod.Number, packetMethod.Number
		var logout func() error
		require.Equal(t, map[int32]int{home: 3}, cost(func() {
			c, _ := w.client(player, "n1")
			logout = c.Close
		}), "login")
		require.Equal(t, map[int32]int{home: 2, probeMethod.Number: 2}, cost(func() {
			require.False(t, (*prober)(w.joins["n2"]).Silent(t.Context(), player))
		}), "probe")
		require.Equal(t, map[int32]int{home: 6, hasMethod.Number: 1, packet: 2}, cost(func() {
			require.NoError(t, w.c.Node(0).Inspect().Passivate(t.Context(), player))
			synctest.Wait() // Passivate only requests the passivation
			require.NoError(t, w.c.Node(0).Call(t.Context(), player, "Tell", nil, "found"))
		}), "new activation")
		session := w.gates["n1"].List()[0].Session
		require.Equal(t, map[int32]int{home: 3, packet: 1}, cost(func() {
			require.NoError(t, logout())
			time.Sleep(time.Millisecond)
			require.NoError(t, session.Push(w.c.Node(2), liveEvent, nil))
		}), "logout, and a late push")
		require.Zero(t, w.homeEntries())
	})
}

// Each home misses the write in turn, and another is slow for the read.
func TestDirectoryToleratesOneHome(t *testing.T) {
	for i := range homesPerPlayer {
		inDirectory(t, func(t *testing.T, w *clusterWorld) {
			player := w.playerWithRemoteHomes()
			homes, network := w.homes(player), w.c.Network()
			network.Set("n1", homes[i], memory.Faults{Delay: 400 * time.Millisecond})
			network.Set("n2", homes[(i+1)%3], memory.Faults{Delay: 400 * time.Millisecond})
			network.Set("n2", homes[(i+2)%3], memory.Faults{Delay: time.Millisecond})
			require.Less(t, took(func() {
				w.client(player, "n1")
				require.Equal(t, []string{"n1"}, w.joins["n2"].gatesOf(player))
			}), 20*time.Millisecond)
		})
	}
}

func TestDirectorySurvivesAllHomes(t *testing.T) {
	inDirectory(t, func(t *testing.T, w *clusterWorld) {
		player := w.playerWithRemoteHomes()
		w.client(player, "n1")
		for _, home := range w.homes(player) {
			w.c.Crash(int(home[1] - '0'))
		}
		for begun := time.Now(); time.Since(begun) < 8*time.Second; time.Sleep(100 * time.Millisecond) {
			require.Contains(t, w.joins["n2"].gatesOf(player), "n1")
		}
		require.Equal(t, []string{"n1"}, w.joins["n2"].gatesOf(player), "the fallback has ended")
	})
}

func TestDirectoryFollowsTheMembers(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inDirectory(t, func(t *testing.T, w *clusterWorld) {
		const players = 12
		for id := range int64(players) {
			w.client(troupe.ID("player", id), "n1")
		}
		check := func(most int) {
			for range 6 {
				for id := range int64(players) {
					gates := w.joins["n0"].gatesOf(troupe.ID("player", id))
					require.Contains(t, gates, "n1")
					require.LessOrEqual(t, len(gates), most)
				}
				time.Sleep(500 * time.Millisecond)
			}
		}
		for i := 2; i < 8; i++ {
			w.c.Add()
			w.c.WaitMembers(9)
			check(2) // the new gate is queried directly
			require.NoError(t, w.gates[fmt.Sprint("n", i)].Stop(t.Context()))
			w.c.Stop(i)
			check(1)
		}
		w.c.Isolate(1) // the homes drop the entries of its lease
		time.Sleep(5 * time.Second)
		w.c.Heal()
		w.c.WaitMembers(8)
		check(7)
		check(1)
	})
}
