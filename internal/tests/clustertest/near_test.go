// SPDX-License-Identifier: MIT

// Typed sends between two actors of one node, whose first message bypasses the mailbox.

package clustertest

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

type nearActor struct{ troupe.Actor }

type numbered struct {
	Number int64
	Text   string
}

// neighborLog is a service of all nodes. It outlasts the moves of an actor.
type neighborLog struct {
	mu      sync.Mutex
	entries []numbered
}

func (l *neighborLog) all() []numbered {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.entries)
}

var (
	neighborNote = &troupe.Method[numbered, CounterNone]{
		Name: "Note", Number: 1,
		Invoke: func(_ context.Context, self any, args *numbered, _ *CounterNone) error {
			log, _ := troupe.Service[*neighborLog](self.(*nearActor))
			log.mu.Lock()
			defer log.mu.Unlock()
			log.entries = append(log.entries, *args)
			return nil
		},
	}
	neighborRun = &troupe.Method[func(*nearActor), CounterNone]{
		Name: "Run", Number: 2,
		Invoke: func(_ context.Context, self any, run *func(*nearActor), _ *CounterNone) error {
			(*run)(self.(*nearActor))
			return nil
		},
	}
)

func (*nearActor) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{neighborNote, neighborRun}
}

// startNeighbors activates a receiver on n0. onSender runs a turn of another actor there.
func startNeighbors(t *testing.T) (c *troupetest.Cluster, log *neighborLog, receiver troupe.Ref, onSender func(func(*nearActor))) {
	t.Helper()
	log, receiver = new(neighborLog), troupe.ID("neighbor", 1)
	c = troupetest.Start(t, troupetest.Config{Setup: func(_ int, n *troupe.Node) {
		require.NoError(t, n.Register(troupe.Virtual[nearActor]("neighbor", OnNode("n0"))))
		troupe.Provide(n, log)
	}})
	run := func(ref troupe.Ref, turn func(*nearActor)) {
		_, err := troupe.Invoke(bg, troupe.HandleOf(c.Node(0), ref), neighborRun, turn)
		require.NoError(t, err)
		synctest.Wait()
	}
	run(receiver, func(*nearActor) {})
	return c, log, receiver, func(turn func(*nearActor)) { run(troupe.ID("neighbor", 2), turn) }
}

// The first message waits in the slot of the sender's worker while the move begins.
func TestSendsToANeighborKeepTheirOrderAcrossAMove(t *testing.T) {
	for _, pause := range []time.Duration{0, time.Microsecond, 100 * time.Microsecond, 2 * time.Millisecond} {
		t.Run(fmt.Sprint(pause), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, log, receiver, onSender := startNeighbors(t)
				var sent []numbered
				moved := make(chan error, 1)
				onSender(func(sender *nearActor) {
					h := troupe.HandleOf(sender, receiver)
					for i := range 300 {
						sent = append(sent, numbered{int64(i), strconv.Itoa(i)})
						assert.NoError(t, troupe.Post(h, neighborNote, sent[i]))
						if i == 0 {
							go func() { moved <- c.Node(0).Inspect().Move(bg, receiver, "n1") }()
						}
						time.Sleep(pause)
					}
				})
				require.NoError(t, <-moved)
				time.Sleep(time.Second)
				require.Equal(t, sent, log.all())
			})
		})
	}
}

// The first message waits in the slot of the sender's worker while the tap begins.
func TestSendsToANeighborKeepTheirOrderWhenATapBegins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, log, receiver, onSender := startNeighbors(t)
		sent := []numbered{{1, "first"}, {2, "second"}}
		tapped := make(chan error, 1)
		onSender(func(sender *nearActor) {
			for _, message := range sent {
				assert.NoError(t, troupe.Post(troupe.HandleOf(sender, receiver), neighborNote, message))
			}
			go func() {
				_, err := c.Node(0).Inspect().Messages(bg, receiver, 0)
				tapped <- err
			}()
			time.Sleep(time.Microsecond)
		})
		require.NoError(t, <-tapped)
		time.Sleep(time.Second)
		require.Equal(t, sent, log.all())
	})
}

func TestSendToANeighborNeedsTheNodeLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, log, receiver, _ := startNeighbors(t)
		h := troupe.HandleOf(c.Node(0), receiver)
		c.Isolate(0)
		const step = 10 * time.Millisecond
		for elapsed := step; elapsed < 5*time.Second; elapsed += step {
			time.Sleep(step)
			_ = troupe.Post(h, neighborNote, numbered{Number: int64(elapsed)}) // it may be refused or held
		}
		synctest.Wait()
		handled := log.all()
		require.NotEmpty(t, handled)
		require.Less(t, time.Duration(handled[len(handled)-1].Number), 3*time.Second, "a handler has run after the node lease")
	})
}

// slowReader takes 1 ms for each message. A message of numbers takes no bytes of a mailbox.
type slowReader struct {
	troupe.Actor
	read chan<- int64
}

type bareNumber struct{ Number int64 }

var slowRead = &troupe.Method[bareNumber, CounterNone]{
	Name: "Read", Number: 1,
	Invoke: func(_ context.Context, self any, args *bareNumber, _ *CounterNone) error {
		time.Sleep(time.Millisecond)
		self.(*slowReader).read <- args.Number
		return nil
	},
}

func (r *slowReader) OnActivate(context.Context) error {
	r.read, _ = troupe.Service[chan int64](r)
	return nil
}

func (*slowReader) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{slowRead} }

func TestSenderThatMovesToItsReceiverStaysBehindItsWaitingMessages(t *testing.T) {
	const fromAfar, fromNear = 800, 20
	for _, kind := range []string{"virtual", "spawned"} {
		t.Run(kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				read := make(chan int64, fromAfar+fromNear)
				c := troupetest.Start(t, troupetest.Config{Setup: func(_ int, n *troupe.Node) {
					limit, wait := troupe.MailboxLimit(20), troupe.OnFull(troupe.Wait)
					require.NoError(t, n.Register(troupe.Virtual[nearActor]("sender", OnNode("n1")),
						troupe.Virtual[slowReader]("virtual", OnNode("n0"), limit, wait), troupe.Local[slowReader]("spawned", limit, wait)))
					troupe.Provide(n, read)
				}})
				sender, receiver, sent := troupe.ID("sender", 1), troupe.ID("virtual", 1), int64(0)
				if kind == "spawned" {
					var err error
					receiver, err = troupe.Spawn[slowReader](c.Node(0), kind, nil)
					require.NoError(t, err)
				}
				send := func(from *troupe.Node, count int) {
					_, err := troupe.Invoke(bg, troupe.HandleOf(from, sender), neighborRun, func(a *nearActor) {
						for range count {
							assert.NoError(t, troupe.Post(troupe.HandleOf(a, receiver), slowRead, bareNumber{sent}))
							sent++
						}
					})
					require.NoError(t, err)
				}
				send(c.Node(1), fromAfar)
				require.NoError(t, c.Node(1).Inspect().Move(bg, sender, "n0"))
				time.Sleep(50 * time.Millisecond)
				require.Less(t, len(read), fromAfar/2)
				for range fromNear {
					time.Sleep(1300 * time.Microsecond) // the mailbox has space at some of these times
					send(c.Node(0), 1)
				}
				for want := range sent {
					require.Equal(t, want, <-read)
				}
			})
		})
	}
}
