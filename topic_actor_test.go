// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// onStandalone runs a test with a function that runs f on an actor's turn and lets all messages arrive.
func onStandalone(t *testing.T, test func(t *testing.T, n *troupe.Node, m *topicModel, run func(troupe.Ref, func(*ticker) error) error)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := newTopicModel()
		n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler), DeadLetter: m.deadLetter})
		require.NoError(t, err)
		troupe.Provide(n, m)
		require.NoError(t, errors.Join(n.Register(tickerKinds()...), n.Start(bg)))
		defer func() { require.NoError(t, n.Stop(bg)) }()
		test(t, n, m, func(ref troupe.Ref, f func(*ticker) error) error {
			defer time.Sleep(50 * time.Millisecond)
			return n.Call(bg, ref, "Run", nil, f)
		})
	})
}

func TestActorTopicStandalone(t *testing.T) {
	onStandalone(t, func(t *testing.T, n *troupe.Node, m *topicModel, run func(troupe.Ref, func(*ticker) error) error) {
		room, user := roomRef(1), userRef(1)
		tick := func(a *ticker) error { return a.Tick(bg) }
		require.NoError(t, n.Call(bg, user, "Join", nil, room))
		require.NoError(t, run(room, tick))
		require.NoError(t, run(roomRef(2), tick))
		require.NoError(t, n.Inspect().Passivate(bg, room))
		require.NoError(t, n.Inspect().Panic(bg, user))
		require.NoError(t, run(room, tick))
		require.Equal(t, []int64{1, 2}, m.received(user, room))

		require.NoError(t, run(user, func(a *ticker) error { a.Stop(); return nil }))
		require.NoError(t, run(room, tick))
		require.Equal(t, 2, m.activated(user))
		require.Zero(t, n.Active("user"))
		require.Zero(t, troupe.ActorTopicEntries(n))
	})
}

// Each function has its own copy of a message and its own end. Names do not mix.
func TestActorTopicFunctions(t *testing.T) {
	const lists, others troupe.ActorTopic[[]string] = "lists", "others"
	onStandalone(t, func(t *testing.T, n *troupe.Node, _ *topicModel, run func(troupe.Ref, func(*ticker) error) error) {
		var got []string
		stops := map[string]func(){}
		require.NoError(t, run(userRef(1), func(a *ticker) (err error) {
			for _, name := range []string{"a", "b"} {
				stops[name], err = lists.Subscribe(a, roomRef(1), func(_ context.Context, list []string) {
					got, list[0] = append(got, name+list[0]), "changed"
				})
			}
			return err
		}))
		publish := func(text string) {
			require.NoError(t, run(roomRef(1), func(a *ticker) error {
				return errors.Join(lists.Publish(a, []string{text}), others.Publish(a, []string{"x"}), troupe.Publish(a, "lists", []string{"y"}))
			}))
		}
		publish("1")
		stops["a"]()
		stops["a"]()
		publish("2")
		stops["b"]()
		publish("3")
		require.Equal(t, []string{"a1", "b1", "b2"}, got)
		require.Zero(t, troupe.ActorTopicEntries(n))
	})
}

func TestActorTopicErrors(t *testing.T) {
	onStandalone(t, func(t *testing.T, n *troupe.Node, m *topicModel, run func(troupe.Ref, func(*ticker) error) error) {
		subscribe := func(name string, owner troupe.Ref) error {
			return run(userRef(1), func(a *ticker) error {
				_, err := troupe.ActorTopic[int64](name).Subscribe(a, owner, func(context.Context, int64) { t.Error("delivered") })
				return err
			})
		}
		huge := strings.Repeat("x", 1<<20)
		require.NoError(t, subscribe(huge[:255], roomRef(1)))
		for _, name := range []string{"", huge[:256], huge} {
			err := subscribe(name, roomRef(1))
			require.ErrorIs(t, err, troupe.ErrBadArguments)
			require.Less(t, len(err.Error()), 1000)
			require.ErrorIs(t, run(roomRef(1), func(a *ticker) error { return troupe.ActorTopic[int](name).Publish(a, 1) }), troupe.ErrBadArguments)
		}
		desk, err := troupe.Spawn[ticker](n, "desk", nil)
		require.NoError(t, err)
		for _, owner := range []troupe.Ref{desk, troupe.ID("hall", 2), troupe.Name("room", huge), {Kind: "room", Node: "n1"}} {
			require.ErrorIs(t, subscribe("x", owner), troupe.ErrBadArguments)
		}
		require.ErrorIs(t, subscribe("x", troupe.Ref{}), troupe.ErrUnknownKind)
		require.ErrorIs(t, n.Call(bg, desk, "Tick", nil), troupe.ErrBadArguments)
		require.ErrorIs(t, run(roomRef(1), func(a *ticker) error { return troupe.ActorTopic[chan int]("x").Publish(a, nil) }), troupe.ErrEncoding)
		require.ErrorIs(t, run(roomRef(1), func(a *ticker) error { return troupe.ActorTopic[string]("x").Publish(a, huge) }), troupe.ErrTooLarge)
		require.ErrorIs(t, run(roomRef(1), func(a *ticker) error { return troupe.ActorTopic[string]("x").Publish(a, "七海"[:4]) }), troupe.ErrEncoding)
		require.Error(t, ticks.Publish(&ticker{}, 1))
		require.ErrorIs(t, run(userRef(1), func(a *ticker) error {
			_, err := ticks.Subscribe(a, roomRef(1), nil)
			return err
		}), troupe.ErrBadArguments)

		require.NoError(t, subscribe("x", roomRef(1)))
		require.NoError(t, run(roomRef(1), func(a *ticker) error { return troupe.ActorTopic[string]("x").Publish(a, "not a number") }))
		require.Len(t, m.deadLetters(), 1)
		require.ErrorIs(t, m.deadLetters()[0].Reason, troupe.ErrBadArguments)
	})
}

// Topics of active actors add nothing to the log, or to a node that hosts none of the actors.
func TestActorTopicsCostNothingElsewhere(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		rooms := int64(clustertest.Size(100, 1000))
		each := func(f func(room, user troupe.Ref) error) (entries uint64) {
			before := troupe.LogIndex(w.Node(0))
			for i := range rooms {
				require.NoError(t, f(roomRef(3*i), userRef(3*i+1)))
			}
			time.Sleep(time.Second)
			return troupe.LogIndex(w.Node(0)) - before
		}
		n := w.Node(0)
		each(func(room, user troupe.Ref) error {
			return errors.Join(n.Call(bg, room, "Last", nil), n.Call(bg, user, "Last", nil))
		})
		const ofLeases = 10 // renewals and load reports
		require.Less(t, each(func(room, user troupe.Ref) error {
			return errors.Join(n.Call(bg, user, "Join", nil, room), n.Call(bg, room, "Tick", nil))
		}), uint64(ofLeases))
		w.requireComplete(t)
		require.Zero(t, troupe.ActorTopicEntries(w.Node(2)))
		require.Zero(t, troupe.Cells(w.Node(2), "room")+troupe.Cells(w.Node(2), "user"))
		require.Less(t, each(func(room, user troupe.Ref) error { return n.Call(bg, user, "Leave", nil, room) }), uint64(ofLeases))
		w.requireNoEntries()
	})
}

// An owner without an instance keeps its claim and its subscribers, also through a move.
func TestActorTopicInactiveOwner(t *testing.T) {
	inTopicWorld(t, troupetest.Config{Nodes: 4}, func(t *testing.T, w topicWorld) {
		user, never, stopped := userRef(0), roomRef(1), roomRef(5)
		w.call(user, "Listen", never)
		w.call(user, "Listen", stopped)
		w.call(stopped, "Quit")
		w.Stop(1)
		require.Zero(t, w.activated(never))
		require.Equal(t, 1, w.activated(stopped))
		for _, room := range []troupe.Ref{never, stopped} {
			w.call(room, "Tick")
			require.Equal(t, []int64{1}, w.received(user, room))
			require.NoError(t, w.Node(w.home(room)).Inspect().Passivate(bg, room))
			time.Sleep(50 * time.Millisecond)
			require.NotEqual(t, -1, w.home(room))
			w.call(user, "Leave", room)
			require.Equal(t, -1, w.home(room), "the claim ends with the last subscription")
		}
		w.requireNoEntries()
	})
}

// A node that stops passes on a subscriber whose claim has arrived ahead of all messages.
func TestActorTopicMoveToStoppingNode(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		room, user := roomRef(0), userRef(1)
		w.call(user, "Join", room)
		w.Network().Set(w.Name(1), w.Name(2), memory.Faults{Delay: 300 * time.Millisecond})
		require.NoError(t, w.Node(2).Call(bg, user, "Last", nil)) // connects
		require.NoError(t, w.Node(1).Inspect().Move(bg, user, w.Name(2)))
		w.Stop(2)
		time.Sleep(time.Second)
		w.call(room, "Tick")
		require.Equal(t, []int64{1}, w.received(user, room))
	})
}

// The messages of an owner's two activations arrive in order although the first route is slow.
func TestActorTopicMoveWaitsForSlowRoute(t *testing.T) {
	inTopicWorld(t, troupetest.Config{Nodes: 4}, func(t *testing.T, w topicWorld) {
		room, user := roomRef(1), userRef(3)
		w.call(user, "Join", room)
		w.Network().Set(w.Name(1), w.Name(3), memory.Faults{Delay: 200 * time.Millisecond})
		w.call(room, "Tick")
		require.NoError(t, w.Node(1).Inspect().Move(bg, room, w.Name(2)))
		w.call(room, "Tick")
		time.Sleep(time.Second)
		require.Equal(t, []int64{1, 2}, w.received(user, room))
	})
}

// A list of subscribers that exceeds the message size is handed over in parts.
func TestActorTopicLargeHandOver(t *testing.T) {
	cfg := troupetest.Config{Node: func(_ int, c *troupe.Config) { c.MaxMessageBytes = 1 << 10 }}
	inTopicWorld(t, cfg, func(t *testing.T, w topicWorld) {
		room := roomRef(1)
		for id := range int64(400) {
			require.NoError(t, w.Node(0).Call(bg, userRef(3*id), "Join", nil, room))
		}
		w.Network().Set(w.Name(0), w.Name(2), memory.Faults{Delay: 5 * time.Millisecond}) // so no renewal comes first
		require.NoError(t, w.Node(1).Inspect().Move(bg, room, w.Name(2)))
		require.NoError(t, w.Node(1).Call(bg, room, "Tick", nil))
		time.Sleep(time.Second)
		w.requireComplete(t)
	})
}

// Messages that are lost or late during a change do not end a subscription.
func TestActorTopicRepairs(t *testing.T) {
	room, user := roomRef(1), userRef(2)
	for name, disturb := range map[string]func(w topicWorld){
		"lost hand-over": func(w topicWorld) {
			w.call(user, "Join", room)
			time.Sleep(2 * time.Second)
			w.Network().Set(w.Name(1), w.Name(3), memory.Faults{Drop: 1})
			require.NoError(w.t, w.Node(1).Inspect().Move(bg, room, w.Name(3)))
			w.Network().Set(w.Name(1), w.Name(3), memory.Faults{})
			time.Sleep(2 * time.Second)
		},
		"late end of an earlier activation": func(w topicWorld) {
			w.call(user, "Join", room)
			w.Network().Set(w.Name(2), w.Name(1), memory.Faults{Delay: 500 * time.Millisecond})
			w.call(user, "Leave", room)
			require.NoError(w.t, w.Node(2).Inspect().Move(bg, user, w.Name(3)))
			w.call(user, "Join", room)
			time.Sleep(600 * time.Millisecond) // before the request is repeated
		},
		"late confirmation of an earlier subscription": func(w topicWorld) {
			w.call(user, "Join", room)
			w.call(user, "Leave", room)
			w.Network().Set(w.Name(1), w.Name(2), memory.Faults{Delay: 500 * time.Millisecond})
			w.call(user, "Listen", room)
			w.call(user, "Leave", room)
			w.Network().Set(w.Name(2), w.Name(1), memory.Faults{Drop: 1})
			w.call(user, "Listen", room)
			w.Network().Set(w.Name(2), w.Name(1), memory.Faults{})
			time.Sleep(2 * time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inTopicWorld(t, troupetest.Config{Nodes: 4}, func(t *testing.T, w topicWorld) {
				disturb(w)
				w.call(room, "Tick")
				time.Sleep(5 * time.Second) // the message may wait for a flush, which crosses the slow link several times
				require.Equal(t, []int64{1}, w.received(user, room))
			})
		})
	}
}

// A subscriber that has moved subscribes again without any message to it.
func TestActorTopicMovedSubscriberResumes(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		w.call(userRef(1), "Join", roomRef(0))
		w.Stop(1)
		time.Sleep(time.Second)
		require.Equal(t, 2, w.activated(userRef(1)))
	})
}

// A message in transit does not activate a subscriber that was passivated.
func TestActorTopicPassivatedSubscriber(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		room, user := roomRef(1), userRef(2)
		w.call(user, "Join", room)
		w.Network().Set(w.Name(1), w.Name(2), memory.Faults{Delay: 200 * time.Millisecond})
		w.call(room, "Tick")
		require.NoError(t, w.Node(2).Inspect().Passivate(bg, user))
		time.Sleep(time.Second)
		require.Equal(t, 1, w.activated(user))
		require.Equal(t, -1, w.home(user))
		w.requireNoEntries()
	})
}

func TestActorTopicCrash(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		lostRoom, room, user, lostUser, lostDesk := roomRef(1), roomRef(2), userRef(0), userRef(1), w.spawn(1)
		w.call(user, "Join", lostRoom)
		w.call(lostUser, "Join", room)
		w.call(lostDesk, "Join", room)
		time.Sleep(2 * time.Second) // no timer of a request is left
		w.Crash(1)
		time.Sleep(clustertest.TTL + time.Second)
		w.call(lostRoom, "Tick")
		require.Equal(t, []int64{1}, w.received(user, lostRoom))
		require.Zero(t, w.subscribers(room))
		require.Equal(t, 1, w.activated(lostUser))
	})
}

// A spawned actor outlives the lease of its node, and so does its subscription.
func TestActorTopicLostLease(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		room, desk := roomRef(0), w.spawn(2)
		w.call(desk, "Join", room)
		w.Isolate(2)
		time.Sleep(2 * clustertest.TTL)
		require.Zero(t, w.subscribers(room))
		w.Heal()
		w.WaitMembers(3)
		time.Sleep(3 * time.Second)
		w.call(room, "Tick")
		require.Equal(t, []int64{1}, w.received(desk, room))
	})
}

// A subscription that a full mailbox refuses is repeated. A refused end is repeated after the next message.
func TestActorTopicFullOwner(t *testing.T) {
	kinds := func(int) []troupe.Kind { return tickerKinds(troupe.MailboxLimit(8)) }
	inTopicWorld(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, w topicWorld) {
		room, user, desk := roomRef(0), userRef(1), w.spawn(2)
		whileFull := func(f func()) {
			w.call(room, "Last")
			require.NoError(t, w.Node(0).Send(room, "Sleep", 500*time.Millisecond))
			synctest.Wait()
			for w.Node(0).Send(room, "Last") == nil {
				synctest.Wait()
			}
			f()
			time.Sleep(2 * time.Second)
		}
		whileFull(func() {
			w.call(user, "Listen", room)
			w.call(desk, "Listen", room)
		})
		require.Equal(t, 2, w.subscribers(room))
		whileFull(func() {
			w.call(user, "Leave", room)
			w.call(desk, "Quit")
		})
		require.Equal(t, 2, w.subscribers(room))
		w.call(room, "Tick")
		w.requireNoEntries()
	})
}

// A slow subscriber or node delays neither the owner nor other subscribers, and a move only briefly.
func TestActorTopicSlowSubscriber(t *testing.T) {
	kinds := func(int) []troupe.Kind { return tickerKinds(troupe.MailboxLimit(8), troupe.OnFull(troupe.Wait)) }
	inTopicWorld(t, troupetest.Config{Nodes: 4, Kinds: kinds}, func(t *testing.T, w topicWorld) {
		room, slow, paused, healthy := roomRef(1), userRef(1), userRef(3), userRef(0)
		for _, user := range []troupe.Ref{slow, paused, healthy} {
			w.call(user, "Join", room)
		}
		require.NoError(t, w.Node(1).Send(slow, "Sleep", 2*time.Second))
		w.Pause(3)
		begin := time.Now()
		for range 20 {
			require.NoError(t, w.Node(0).Call(bg, room, "Tick", nil))
		}
		require.NoError(t, w.Node(1).Inspect().Move(bg, room, w.Name(2)))
		w.call(room, "Tick")
		require.Less(t, time.Since(begin), time.Second)
		require.Len(t, w.received(healthy, room), 21)
		w.Resume(3)
		time.Sleep(3 * time.Second)
		w.requireOrdered(t)
		full := 0
		for _, d := range w.deadLetters() {
			if d.To == slow && d.From == room && errors.Is(d.Reason, troupe.ErrMailboxFull) {
				full++
			}
		}
		require.Positive(t, full)
		require.Equal(t, 21, len(w.received(slow, room))+full)
	})
}

func TestActorTopicRoles(t *testing.T) {
	inTopicWorld(t, troupetest.Config{
		Roles: func(i int) []string { return [][]string{{"game"}, {"web"}, {"gate"}}[i] },
		Kinds: func(int) []troupe.Kind { return tickerKinds(troupe.Role("game")) },
	}, func(t *testing.T, w topicWorld) {
		room, desk := roomRef(1), w.spawn(1)
		w.call(desk, "Join", room)
		w.call(room, "Tick")
		require.Equal(t, []int64{1}, w.received(desk, room))
		require.ErrorIs(t, w.Node(2).Call(bg, w.spawn(2), "Listen", nil, room), troupe.ErrAccess)
	})
}

func TestActorTopicTrace(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		room, trace := roomRef(1), troupe.TraceContext{TraceID: [16]byte{7}, SpanID: [8]byte{1}, Flags: 1}
		w.call(userRef(1), "Join", room)
		w.call(userRef(2), "Join", room)
		require.NoError(t, w.Node(0).Call(troupe.WithTrace(bg, trace), room, "Tick", nil))
		time.Sleep(50 * time.Millisecond)
		w.locked(func() {
			require.Equal(t, trace.TraceID, w.traces[userRef(1)].TraceID)
			require.Equal(t, trace.TraceID, w.traces[userRef(2)].TraceID)
		})
	})
}

// A shard moves to a new node as soon as that node is a member, possibly before the node knows it.
func TestActorTopicMoveToStartingNode(t *testing.T) {
	for phase := time.Duration(0); phase < 250*time.Millisecond; phase += 80 * time.Millisecond { // of the placement's period
		t.Run(phase.String(), func(t *testing.T) { testMoveToStartingNode(t, phase) })
	}
}

func testMoveToStartingNode(t *testing.T, phase time.Duration) {
	inTopicWorld(t, troupetest.Config{
		Roles: func(i int) []string { return [][]string{{"none"}, {"users"}, {"halls"}, {"halls"}}[i] },
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{
				troupe.Virtual[ticker]("user", troupe.Role("users")), troupe.Stub[ticker]("hall", troupe.Role("halls"), troupe.Shards(2)),
			}
		},
	}, func(t *testing.T, w topicWorld) {
		halls := []troupe.Ref{troupe.ID("hall", 0), troupe.ID("hall", 1)}
		for _, hall := range halls {
			w.call(userRef(0), "Join", hall)
		}
		w.Network().Set(w.Name(0), "n3", memory.Faults{Delay: 100 * time.Millisecond})
		w.Network().Set(w.Name(0), w.Name(1), memory.Faults{Delay: 150 * time.Millisecond}) // delays a renewal
		time.Sleep(phase)
		added := w.Add()
		for i := range 20 {
			require.NoError(t, w.Node(2).Call(bg, halls[i%2], "Tick", nil))
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(time.Second)
		require.Contains(t, []int{w.home(halls[0]), w.home(halls[1])}, added)
		w.requireComplete(t)
		require.Empty(t, w.deadLetters())
	})
}

// The owner forgets a subscriber whose next instance has not subscribed, even if it never publishes.
func TestActorTopicNotResumed(t *testing.T) {
	onStandalone(t, func(t *testing.T, n *troupe.Node, _ *topicModel, run func(troupe.Ref, func(*ticker) error) error) {
		require.NoError(t, n.Call(bg, userRef(1), "Listen", nil, roomRef(1)))
		for range 2 {
			require.ErrorIs(t, run(userRef(1), func(*ticker) error { panic("restart") }), troupe.ErrPanic)
		}
		require.NoError(t, n.Call(bg, userRef(1), "Quit", nil))
		time.Sleep(time.Second)
		require.Zero(t, troupe.ActorTopicEntries(n))
	})
}

// The subscriber's node learns that its lease has ended before it has the next one.
func TestActorTopicRenewedWithNextLease(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		room, desk := roomRef(0), w.spawn(2)
		w.call(desk, "Join", room)
		// The node uses its next lease only after it has leased a worker number.
		_, err := w.Node(2).NewIDSource(bg, "items", troupe.SnowflakeConfig{Origin: time.Now().Add(-time.Hour)})
		require.NoError(t, err)
		w.Isolate(2)
		time.Sleep(2 * clustertest.TTL)
		require.Zero(t, w.subscribers(room))
		w.Network().SetAll(memory.Faults{Delay: 50 * time.Millisecond})
		w.Heal()
		w.WaitMembers(3)
		time.Sleep(3 * time.Second)
		require.Equal(t, 1, w.subscribers(room))
	})
}

// A message that the receiving node refuses has the same method name in a dead letter as any other.
func TestActorTopicRefusedByCallers(t *testing.T) {
	inTopicWorld(t, troupetest.Config{
		Nodes: 2,
		Roles: func(i int) []string { return [][]string{{"users"}, {"rooms"}}[i] },
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{
				troupe.Virtual[ticker]("user", troupe.Role("users"), troupe.Callers("gm")), troupe.Virtual[ticker]("room", troupe.Role("rooms")),
			}
		},
	}, func(t *testing.T, w topicWorld) {
		w.call(userRef(0), "Join", roomRef(0))
		w.call(roomRef(0), "Tick")
		var methods []string
		for _, d := range w.deadLetters() {
			require.ErrorIs(t, d.Reason, troupe.ErrAccess)
			methods = append(methods, d.Method)
		}
		require.Equal(t, []string{"topic subscription", "topic message"}, methods)
	})
}

// Actors that move together wait for each other in vain, which loses nothing and is no dead letter.
func TestActorTopicMutualMove(t *testing.T) {
	inTopicWorld(t, troupetest.Config{}, func(t *testing.T, w topicWorld) {
		users := []troupe.Ref{userRef(2), userRef(5), userRef(8), userRef(11)}
		for _, user := range users {
			for _, friend := range users {
				if friend != user {
					w.call(user, "Join", friend)
				}
			}
		}
		w.Network().SetAll(memory.Faults{Delay: time.Millisecond})
		w.Stop(2)
		for _, user := range users {
			w.call(user, "Tick")
		}
		w.requireComplete(t)
		require.Empty(t, w.deadLetters())
	})
}
