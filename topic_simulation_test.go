// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

var topicSeeds = flag.Int("topic.seeds", 0, "number of seeds of the simulations of actor topics")

// overtakenBytes is the size of a message that the transport lets the frames of other actors overtake.
const overtakenBytes = 40 << 10

// topicSimulation publishes, sends, subscribes and unsubscribes while it disturbs the cluster.
type topicSimulation struct {
	topicWorld
	rand          *rand.Rand
	owners, users []troupe.Ref
}

func simulateTopics(t *testing.T, test func(t *testing.T, s *topicSimulation)) {
	t.Helper()
	t.Parallel()
	for i := range uint64(max(*topicSeeds, clustertest.Size(1, 6))) {
		seed := *clustertest.Seed + i
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			inTopicWorld(t, troupetest.Config{Nodes: 5, Voters: 3, Disk: true, Seed: seed}, func(t *testing.T, w topicWorld) {
				s := &topicSimulation{topicWorld: w, rand: rand.New(rand.NewPCG(seed, 0))}
				s.owners = []troupe.Ref{roomRef(0), roomRef(1), roomRef(2), roomRef(3), troupe.ID("hall", 0)}
				s.users = []troupe.Ref{userRef(0), userRef(1), userRef(2), userRef(3), userRef(4), userRef(5), troupe.ID("hall", 1)}
				for from := range w.Size() {
					for to := range w.Size() {
						delay := time.Duration(s.rand.IntN(8000)) * time.Microsecond
						w.Network().Set(w.Name(from), w.Name(to), memory.Faults{Delay: delay, Jitter: time.Millisecond})
					}
				}
				for _, user := range s.users {
					w.call(user, "Join", pick(s.rand, s.owners))
					w.call(user, "Join", pick(s.rand, s.owners))
				}
				test(t, s)
				s.leaveAll()
			})
		})
	}
}

func pick[T any](r *rand.Rand, list []T) T { return list[r.IntN(len(list))] }

// anyNode returns a running node.
func (s *topicSimulation) anyNode(r *rand.Rand) *troupe.Node {
	for {
		if n := s.Node(r.IntN(s.Size())); n != nil {
			return n
		}
	}
}

// underLoad runs disturb while the owners publish and the users come and go.
func (s *topicSimulation) underLoad(disturb func()) {
	ctx, stop := context.WithCancel(bg)
	var load sync.WaitGroup
	repeat := func(every time.Duration, step func(r *rand.Rand)) {
		r := rand.New(rand.NewPCG(s.rand.Uint64(), 0))
		load.Go(func() {
			for ctx.Err() == nil {
				step(r)
				time.Sleep(every/2 + time.Duration(r.Int64N(int64(every))))
			}
		})
	}
	// The model records what the actors did, so a request that fails changes no expectation.
	for _, owner := range s.owners {
		repeat(15*time.Millisecond, func(r *rand.Rand) {
			size := 0
			if r.IntN(20) == 0 {
				size = overtakenBytes
			}
			_ = s.anyNode(r).Send(owner, "Whisper", []troupe.Ref{pick(r, s.users), pick(r, s.users)}, size)
		})
	}
	repeat(300*time.Millisecond, func(r *rand.Rand) {
		_ = s.anyNode(r).Send(pick(r, s.users), pick(r, []string{"Join", "Leave"}), pick(r, s.owners))
	})
	defer time.Sleep(2 * time.Second)
	defer load.Wait()
	defer stop()
	disturb()
}

// disturbActor moves, restarts, passivates or stops an actor. It may be busy or elsewhere by then.
func (s *topicSimulation) disturbActor() {
	owner, ref := pick(s.rand, s.owners[:4]), pick(s.rand, append(s.users[:6:6], s.owners[:4]...))
	switch op, target := s.rand.IntN(5), s.Name(s.rand.IntN(s.Size())); {
	case op < 2 && s.home(ref) >= 0:
		_ = s.Node(s.home(ref)).Inspect().Move(bg, ref, target)
	case op == 2 && s.home(ref) >= 0:
		_ = s.Node(s.home(ref)).Inspect().Panic(bg, ref)
	case op == 3 && s.home(owner) >= 0:
		_ = s.Node(s.home(owner)).Inspect().Passivate(bg, owner)
	case op == 4:
		_ = s.anyNode(s.rand).Send(owner, "Quit")
	}
	time.Sleep(time.Duration(1+s.rand.IntN(60)) * time.Millisecond)
}

// leaveAll asserts that nothing remains after the last subscription has ended.
func (s *topicSimulation) leaveAll() {
	for _, user := range s.users {
		for _, owner := range s.owners {
			require.NoError(s.t, s.Node(0).Call(bg, user, "Leave", nil, owner))
		}
	}
	for _, owner := range s.owners {
		s.call(owner, "Tick") // finds subscribers whose instance was lost
	}
	if testlevel.IsLong() {
		time.Sleep(45 * time.Second) // lists of failed moves and lost leases stay until a review
		s.requireNoEntries()
	}
}

// No graceful operation loses, repeats or reorders a message.
func TestActorTopicSimulationGraceful(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	simulateTopics(t, func(t *testing.T, s *topicSimulation) {
		s.underLoad(func() {
			for _, node := range s.rand.Perm(s.Size()) {
				for range 10 {
					s.disturbActor()
				}
				s.Stop(node)
				s.disturbActor()
				s.Restart(node)
			}
		})
		s.requireComplete(t)
	})
}

// A fault loses messages only while it lasts, and never repeats or reorders one.
func TestActorTopicSimulationFaults(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	simulateTopics(t, func(t *testing.T, s *topicSimulation) {
		for _, fault := range s.rand.Perm(4)[:clustertest.Size(1, 4)] {
			node := s.rand.IntN(s.Size())
			s.underLoad(func() {
				s.disturbActor()
				switch fault {
				case 0:
					s.Crash(node)
					time.Sleep(2 * clustertest.TTL)
					s.Restart(node)
				case 1:
					s.Isolate(node)
					time.Sleep(2 * clustertest.TTL)
					s.Heal()
				case 2:
					s.Pause(node)
					time.Sleep(2 * clustertest.TTL)
					s.Resume(node)
				case 3:
					s.Network().Reset(s.Name(node), s.Name((node+1)%s.Size()))
				}
				s.WaitMembers(s.Size())
				time.Sleep(time.Second)
			})
			for _, user := range s.users {
				s.call(user, "Last") // a subscriber whose node was lost needs a new instance
			}
			time.Sleep(2 * time.Second)
			s.forgive()
			s.underLoad(func() { time.Sleep(300 * time.Millisecond) })
			s.requireComplete(t)
		}
	})
}
