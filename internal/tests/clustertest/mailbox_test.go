// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// door is what the boxes of a test share: their handlers wait until it is open.
type door struct {
	open chan struct{}

	mu    sync.Mutex
	heard []int64
}

func (d *door) list() []int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.heard)
}

// box notes what it is told.
type box struct {
	troupe.Actor
	door *door
}

func (b *box) OnActivate(context.Context) error {
	b.door, _ = troupe.Service[*door](b)
	_, err := troupe.Subscribe(b, "boxes", func(_ context.Context, n int64) { b.note(n) })
	return err
}

func (b *box) note(n int64) {
	b.door.mu.Lock()
	defer b.door.mu.Unlock()
	b.door.heard = append(b.door.heard, n)
}

// wait holds the turn until the door is open. Before, it sets as many timers.
func (b *box) wait(timers int64) {
	for n := range timers {
		b.After(time.Duration(n+1)*time.Millisecond, func(context.Context) { b.note(n + 1) })
	}
	<-b.door.open
}

var (
	boxNote = troupe.Method[counterValue, CounterNone]{
		Name: "Note", Number: 1,
		Invoke: func(_ context.Context, self any, a *counterValue, _ *CounterNone) error {
			self.(*box).note(a.V)
			return nil
		},
		AppendArgs: appendValue, ParseArgs: parseValue, AppendReply: appendNone, ParseReply: parseNone,
	}
	boxWait = troupe.Method[counterValue, CounterNone]{
		Name: "Wait", Number: 2,
		Invoke: func(_ context.Context, self any, a *counterValue, _ *CounterNone) error {
			self.(*box).wait(a.V)
			return nil
		},
		AppendArgs: appendValue, ParseArgs: parseValue, AppendReply: appendNone, ParseReply: parseNone,
	}
	boxMethods = []troupe.AnyMethod{&boxNote, &boxWait}
)

// TroupeMethods implements troupe.Dispatcher.
func (*box) TroupeMethods() []troupe.AnyMethod { return boxMethods }

// withBoxes runs test in a cluster whose node n1 has all boxes.
func withBoxes(t *testing.T, test func(t *testing.T, c *troupetest.Cluster, w *World, d *door), options ...troupe.Option) {
	d := &door{}
	cfg := troupetest.Config{
		Nodes: 2,
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{
				troupe.Virtual[box]("box", append([]troupe.Option{OnNode("n1")}, options...)...),
				troupe.Virtual[Notes]("notes", OnNode("n1")),
			}
		},
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, d) },
	}
	InClusterAlone(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *World) {
		d.open = make(chan struct{})
		test(t, c, w, d)
	})
}

// upTo returns the numbers from one to another.
func upTo(from, to int64) (list []int64) {
	for n := from; n <= to; n++ {
		list = append(list, n)
	}
	return list
}

// What a full mailbox does is the same whichever way a message comes.
func TestFullMailbox(t *testing.T) {
	const sent, room = 50, 4
	ref := troupe.ID("box", 1)
	post := func(n *troupe.Node, i int64) error {
		return troupe.Post(troupe.HandleOf(n, ref), &boxNote, counterValue{i})
	}
	ways := map[string]struct {
		from int
		send func(n *troupe.Node, i int64) error
		// never: who brings the message does not wait for room, free: it needs none.
		never, free bool
	}{
		"local":   {from: 1, send: post},
		"by name": {from: 1, send: func(n *troupe.Node, i int64) error { return n.Send(ref, "Note", i) }},
		"remote": {send: func(n *troupe.Node, i int64) error {
			defer time.Sleep(10 * time.Millisecond) // so that each comes alone
			return n.Send(ref, "Note", i)
		}},
		"row of remote": {send: post},
		"topic":         {from: 1, send: func(n *troupe.Node, i int64) error { return troupe.Publish(n, "boxes", i) }, never: true},
		"remote topic":  {send: func(n *troupe.Node, i int64) error { return troupe.Publish(n, "boxes", i) }, never: true},
		"timer":         {from: 1, send: func(*troupe.Node, int64) error { return nil }, free: true},
	}
	for policy, name := range []string{"refuse", "drop oldest", "wait"} {
		for way, test := range ways {
			t.Run(name+"/"+way, func(t *testing.T) {
				withBoxes(t, func(t *testing.T, c *troupetest.Cluster, w *World, d *door) {
					from, to := c.Node(test.from), c.Node(1)
					timers := int64(0)
					if test.free {
						timers = sent
					}
					require.NoError(t, from.Send(ref, "Wait", timers)) // so that it knows the way
					time.Sleep(time.Second)                            // the other node learns of the subscription
					refused := 0
					var sender sync.WaitGroup
					sender.Go(func() {
						for i := range int64(sent) {
							if test.send(from, i+1) != nil {
								refused++
							}
						}
					})
					time.Sleep(time.Second)
					close(d.open)
					sender.Wait()
					time.Sleep(time.Second)

					full, oldest, heard := int64(0), int64(0), upTo(1, sent)
					switch {
					case test.free:
					case troupe.Overflow(policy) == troupe.DropOldest:
						oldest, heard = sent-room, upTo(sent-room+1, sent)
					case troupe.Overflow(policy) == troupe.Refuse || test.never:
						full, heard = sent-room, upTo(1, room)
					}
					require.Equal(t, heard, d.list())
					require.Equal(t, full, to.Count("box", troupe.CountDropFull))
					require.Equal(t, oldest, to.Count("box", troupe.CountDropOldest))
					if test.from == 1 && !test.never {
						require.EqualValues(t, full, refused, "told to the sender")
					} else {
						require.Zero(t, refused)
					}
					for _, other := range []troupe.Counter{troupe.CountDropUnreachable, troupe.CountDropStopped, troupe.CountDropExpired} {
						require.Zero(t, to.Count("box", other))
						require.Zero(t, from.Count("box", other))
					}
					require.Len(t, w.letters(), int(full+oldest))
					for _, letter := range w.letters() {
						require.ErrorIs(t, letter.Reason, troupe.ErrMailboxFull)
						require.Equal(t, ref, letter.To)
					}
				}, troupe.MailboxLimit(room), troupe.OnFull(troupe.Overflow(policy)))
			})
		}
	}
}

// A sender on another node waits for room, too: memory is bounded there and here, what
// goes to other actors goes on, and nothing is lost or out of order.
func TestWaitForRoomOnAnotherNode(t *testing.T) {
	const sent = 4000
	ref := troupe.ID("box", 1)
	withBoxes(t, func(t *testing.T, c *troupetest.Cluster, w *World, d *door) {
		from, to := c.Node(0), c.Node(1)
		require.NoError(t, to.Send(ref, "Wait", int64(0)))
		var at atomic.Int64
		var sender sync.WaitGroup
		sender.Go(func() {
			h := troupe.HandleOf(from, ref)
			for at.Load() < sent {
				if err := troupe.Post(h, &boxNote, counterValue{at.Add(1)}); err != nil {
					t.Errorf("message %d: %v", at.Load(), err)
				}
			}
		})
		time.Sleep(time.Second)
		synctest.Wait()
		require.Less(t, at.Load(), int64(2000), "it waits")
		for i := range int64(20) {
			where, err := Where(from, troupe.ID("notes", i))
			require.NoError(t, err)
			require.Equal(t, "n1", where)
		}
		close(d.open)
		sender.Wait()
		time.Sleep(time.Second)
		require.True(t, slices.Equal(upTo(1, sent), d.list()), "%d of %d, in order", len(d.list()), sent)
		require.Empty(t, w.letters())
	}, troupe.MailboxLimit(16), troupe.OnFull(troupe.Wait))
}

// Who waits for room longer than a call may take is refused, and counted once.
func TestNoRoomOnAnotherNode(t *testing.T) {
	ref := troupe.ID("box", 1)
	withBoxes(t, func(t *testing.T, c *troupetest.Cluster, w *World, d *door) {
		from, to := c.Node(0), c.Node(1)
		require.NoError(t, to.Send(ref, "Wait", int64(0)))
		accepted, err := int64(0), error(nil)
		for ; err == nil; accepted++ {
			require.Less(t, accepted, int64(5000))
			err = from.Send(ref, "Note", accepted+1)
		}
		accepted--
		require.ErrorIs(t, err, troupe.ErrMailboxFull)
		require.EqualValues(t, 1, from.Count("box", troupe.CountDropFull))
		require.Zero(t, to.Count("box", troupe.CountDropFull))
		require.Len(t, w.letters(), 1)
		close(d.open)
		time.Sleep(time.Second)
		require.True(t, slices.Equal(upTo(1, accepted), d.list()), "%d of %d, in order", len(d.list()), accepted)
	}, troupe.MailboxLimit(16), troupe.OnFull(troupe.Wait))
}

// Messages that wait for room keep their order when the actor moves meanwhile.
func TestWaitForRoomWhileActorMoves(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[slowNotes]("notes", troupe.MailboxLimit(8), troupe.OnFull(troupe.Wait), troupe.PlaceBy(byID))}
	}
	for seed := range uint64(Size(2, 4)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			InCluster(t, troupetest.Config{Kinds: kinds, Seed: seed + 1}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				refs := []troupe.Ref{troupe.ID("notes", 1), troupe.ID("notes", 2)}
				var senders sync.WaitGroup
				for i := range 2 {
					for s := range int64(2) {
						for _, ref := range refs {
							senders.Go(func() {
								sender := 100*int64(i+1) + 10*s + ref.ID
								for seq := range int64(500) {
									if err := c.Node(i).Send(ref, "Note", sender, seq+1); err != nil {
										t.Errorf("sender %d, message %d: %v", sender, seq+1, err)
									}
								}
							})
						}
					}
				}
				time.Sleep(500 * time.Millisecond)
				c.Stop(2)
				senders.Wait()
				time.Sleep(20 * time.Second)
				w.CheckOrder(true)
				require.Equal(t, 2*2*2*500, w.Count())
				require.Empty(t, w.letters())
			})
		})
	}
}

// slowNotes takes its time.
type slowNotes struct{ Notes }

func (a *slowNotes) Note(ctx context.Context, sender, seq int64) error {
	time.Sleep(time.Millisecond)
	return a.Notes.Note(ctx, sender, seq)
}
