// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// The limits of these tests. A link of the in-memory network carries 256 KiB per delay.
const (
	smallQueue = 32 << 10
	linkDelay  = 10 * time.Millisecond
)

// Parcel nests its data, so that the mailbox's byte limit does not see it.
type Parcel struct{ Data []byte }

var parcel = Parcel{make([]byte, 4<<10)}

// Depot receives large messages, and returns large results.
type Depot struct {
	Notes
	waiting []troupe.Reply[[]byte]
}

func (d *Depot) Take(ctx context.Context, sender, seq int64, _ Parcel) error {
	return d.Note(ctx, sender, seq)
}

func (d *Depot) Fetch(ctx context.Context, size int) ([]byte, error) {
	return make([]byte, size), d.Note(ctx, 0, 0)
}

func (d *Depot) Order(context.Context) ([]byte, error) {
	reply, err := troupe.DeferReply[[]byte](d)
	d.waiting = append(d.waiting, reply)
	return nil, err
}

func (d *Depot) Ship(_ context.Context, size int) (err error) {
	for _, reply := range d.waiting {
		err = errors.Join(err, reply.Send(make([]byte, size)))
	}
	return err
}

// Dispatch sends parcels after a pause.
func (d *Depot) Dispatch(_ context.Context, to troupe.Ref, count int64) (err error) {
	time.Sleep(2 * time.Second)
	for seq := int64(1); seq <= count; seq++ {
		err = errors.Join(err, troupe.SendFrom(d, to, "Take", int64(1), seq, parcel))
	}
	return err
}

// SlowDepot takes long to move.
type SlowDepot struct{ Depot }

func (*SlowDepot) OnDeactivate(context.Context) error {
	time.Sleep(300 * time.Millisecond)
	return nil
}

// narrowCluster has small send queues and slow links. n0 is the only voter. The depots live on n2, or
// else on n1.
type narrowCluster struct {
	*troupetest.Cluster
	*World
	t   *testing.T
	log *logText
}

type narrowConfig struct {
	maxHeld int64
	kinds   func() []troupe.Kind // in addition to the depots
}

func onLastNode() troupe.Option {
	return troupe.PlaceBy(func(_ troupe.Ref, hosts []troupe.Host, _ int) int { return len(hosts) - 1 })
}

func inNarrowCluster(t *testing.T, narrow narrowConfig, test func(t *testing.T, c *narrowCluster)) {
	t.Helper()
	log := &logText{}
	cfg := troupetest.Config{
		Voters: 1,
		Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn})),
		Kinds: func(int) []troupe.Kind {
			kinds := []troupe.Kind{
				troupe.Virtual[Depot]("depot", onLastNode()),
				troupe.Virtual[SlowDepot]("slow", onLastNode()),
				troupe.Virtual[Depot]("stream", onLastNode(), troupe.OnFull(troupe.Wait)),
				troupe.Virtual[Depot]("near", OnNode("n1")),
				troupe.Pool[Depot]("pool", troupe.Size(8), troupe.OnFull(troupe.Wait)),
			}
			if narrow.kinds != nil {
				kinds = append(kinds, narrow.kinds()...)
			}
			return kinds
		},
		Node: func(_ int, cfg *troupe.Config) {
			inMemory := cfg.Cluster.Transport
			cfg.Cluster.MaxHeldBytes = narrow.maxHeld
			cfg.Cluster.Transport = func(tc transport.Config) transport.Config {
				tc.QueueBytes = smallQueue
				return inMemory(tc)
			}
		},
	}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *World) {
		c.Network().SetAll(memory.Faults{Delay: linkDelay})
		test(t, &narrowCluster{c, w, t, log})
	})
}

// activate calls that many actors of a kind from n0, and returns them.
func (c *narrowCluster) activate(kind string, count int64) (refs []troupe.Ref) {
	errs := make([]error, count)
	var calls sync.WaitGroup
	for id := range count {
		ref := troupe.ID(kind, id)
		if kind == "pool" {
			ref.Node = "n2"
		}
		refs = append(refs, ref)
		calls.Go(func() { errs[id] = c.Node(0).Call(bg, ref, "Count", new(int64)) })
	}
	calls.Wait()
	require.NoError(c.t, errors.Join(errs...))
	time.Sleep(10 * linkDelay) // n0 learns of the claims
	return refs
}

// requireHandled waits until the actors have handled that many messages, each once and in order.
func (c *narrowCluster) requireHandled(count int) {
	c.t.Helper()
	for end := time.Now().Add(10 * time.Second); c.Count() < count && time.Now().Before(end); {
		time.Sleep(50 * time.Millisecond)
	}
	require.Empty(c.t, c.letters())
	require.Equal(c.t, count, c.Count())
	c.CheckOrder(true)
}

func (c *narrowCluster) requireWarning(text, remedy string) {
	c.t.Helper()
	lines := c.log.take()
	for _, line := range lines {
		if strings.Contains(line, text) && strings.Contains(line, remedy) {
			return
		}
	}
	c.t.Fatalf("no warning %q with the remedy %q in %q", text, remedy, lines)
}

// sendUntilRefused sends parcels from n0 to the actors in turn, and returns how many were accepted.
func (c *narrowCluster) sendUntilRefused(refs []troupe.Ref) (accepted int) {
	c.t.Helper()
	for ; accepted < 2000; accepted++ {
		err := c.Node(0).Send(refs[accepted%len(refs)], "Take", int64(1), int64(accepted/len(refs)+1), parcel)
		if err != nil {
			require.ErrorIs(c.t, err, troupe.ErrBackpressure)
			return accepted
		}
		time.Sleep(time.Microsecond) // the cell takes the message
	}
	c.t.Fatal("no send was refused")
	return 0
}

// callAtOnce makes calls from n0, and returns their errors.
func (c *narrowCluster) callAtOnce(count int, ref troupe.Ref, method string, args ...any) []error {
	errs := make([]error, count)
	var calls sync.WaitGroup
	for i := range count {
		calls.Go(func() { errs[i] = c.Node(0).Call(bg, ref, method, new([]byte), args...) })
	}
	calls.Wait()
	return errs
}

func TestGracefulStopForwardsMoreThanTheSendQueueHolds(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		refs := c.activate("slow", 4)
		// The backlog takes longer than all fixed waits of a stop.
		c.Network().Set("n2", "n1", memory.Faults{Delay: 700 * time.Millisecond})
		const rounds = 120
		var sending sync.WaitGroup
		n := c.Node(0)
		sending.Go(func() {
			for seq := int64(1); seq <= rounds; seq++ {
				time.Sleep(3 * time.Millisecond)
				for _, ref := range refs {
					if err := n.Send(ref, "Take", int64(1), seq, parcel); err != nil {
						t.Error(err)
					}
				}
			}
		})
		c.Stop(2)
		sending.Wait()
		c.requireHandled(rounds * len(refs))
	})
}

func TestStoppingSenderWaitsForItsMessages(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		const count = 500
		c.Network().Set("n1", "n2", memory.Faults{Delay: 600 * time.Millisecond})
		for seq := int64(1); seq <= count; seq++ {
			require.NoError(t, c.Node(1).Send(troupe.ID("stream", 1), "Take", int64(1), seq, parcel))
		}
		c.Stop(1)
		c.requireHandled(count)
	})
}

func TestStopWaitsForMessagesSentAfterTheHandOver(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		const count = 200
		to := c.activate("stream", 1)[0]
		require.NoError(t, c.Node(1).Send(troupe.ID("pool", 0), "Dispatch", to, int64(count)))
		c.Stop(1)
		c.requireHandled(count)
	})
}

func TestContextEndsTheWaitOfASenderToACrashedNode(t *testing.T) {
	counters := func() []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[counter]("counter", onLastNode(), troupe.OnFull(troupe.Wait))}
	}
	inNarrowCluster(t, narrowConfig{maxHeld: 64 << 10, kinds: counters}, func(t *testing.T, c *narrowCluster) {
		to := c.activate("counter", 1)[0]
		c.Crash(2)
		time.Sleep(10 * linkDelay)
		ctx, cancel := context.WithTimeout(bg, 100*time.Millisecond)
		defer cancel()
		begun := time.Now()
		var err error
		for sent := 0; err == nil && sent < 10; sent++ {
			err = troupe.Post(troupe.HandleOf(c.Node(0), to).With(ctx), &counterAdd, counterData(parcel))
			time.Sleep(time.Microsecond)
		}
		require.ErrorIs(t, err, troupe.ErrBackpressure)
		require.Less(t, time.Since(begun), time.Second)
	})
}

func TestFullRemoteMailboxNamesTheRemedy(t *testing.T) {
	tiny := func() []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[remote]("tiny", onLastNode(), troupe.MailboxLimit(2))}
	}
	inNarrowCluster(t, narrowConfig{kinds: tiny}, func(t *testing.T, c *narrowCluster) {
		to := troupe.ID("tiny", 1)
		_, err := Where(c.Node(0), to)
		require.NoError(t, err)
		for range 10 {
			time.Sleep(time.Millisecond)
			require.NoError(t, c.Node(0).Send(to, "Sleep", int64(100)))
		}
		time.Sleep(time.Second)
		require.NotEmpty(t, c.letters())
		c.requireWarning("mailbox full", "OnFull(Wait)")
	})
}

func TestWaitPolicySlowsTheSenderAtTheSendQueue(t *testing.T) {
	for _, kind := range []string{"stream", "pool"} {
		t.Run(kind, func(t *testing.T) {
			inNarrowCluster(t, narrowConfig{maxHeld: 1 << 20}, func(t *testing.T, c *narrowCluster) {
				const rounds = 50
				refs := c.activate(kind, 8)
				for seq := int64(1); seq <= rounds; seq++ {
					for _, ref := range refs {
						require.NoError(t, c.Node(0).Send(ref, "Take", int64(1), seq, parcel))
						time.Sleep(time.Microsecond)
					}
				}
				require.Greater(t, c.Count(), rounds*len(refs)/2, "the sender has not waited")
				c.requireHandled(rounds * len(refs))
			})
		})
	}
}

func TestOneWayMessagesLeaveSpaceForCalls(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		refs := c.activate("depot", 2)
		accepted := c.sendUntilRefused(refs[:1])
		c.requireWarning("send queue full, message refused", "OnFull(Wait)")
		require.NoError(t, c.Node(0).Call(bg, refs[1], "Take", nil, int64(1), int64(1), parcel))
		c.requireHandled(accepted + 1)
	})
}

func TestHandlersWaitWhileTheirRepliesDoNotFit(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		const callers = 100
		errs := c.callAtOnce(callers, c.activate("depot", 1)[0], "Fetch", 16<<10)
		require.NoError(t, errors.Join(errs...))
		c.requireHandled(callers)
	})
}

func TestReplyBeyondTheLimitIsReported(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		ref, n := c.activate("depot", 1)[0], c.Node(2)
		shipped := make(chan error, 1)
		time.AfterFunc(time.Second, func() { shipped <- n.Call(bg, ref, "Ship", nil, 16<<10) })
		begun, lost := time.Now(), 0
		for _, err := range c.callAtOnce(100, ref, "Order") {
			if failed, ok := errors.AsType[*troupe.CallError](err); ok {
				require.ErrorIs(t, err, troupe.ErrUnreachable)
				require.False(t, failed.SafeToRetry())
				lost++
			}
		}
		require.NoError(t, <-shipped)
		require.Less(t, time.Since(begun), 2*time.Second, "a caller has waited for its timeout")
		require.Positive(t, lost)
		require.Len(t, c.letters(), lost)
		require.EqualValues(t, lost, n.Count("depot", troupe.CountDropFull))
		c.requireWarning("reply lost", "QueueBytes")
	})
}

func TestMessagesForACrashedNodeAreBounded(t *testing.T) {
	const maxHeld = 1 << 20
	for name, actors := range map[string]int64{"few actors": 4, "one message for each actor": 120} {
		t.Run(name, func(t *testing.T) {
			inNarrowCluster(t, narrowConfig{maxHeld: maxHeld}, func(t *testing.T, c *narrowCluster) {
				refs, near := c.activate("depot", actors), c.activate("near", 1)[0]
				c.Crash(2)
				time.Sleep(10 * linkDelay)
				accepted := c.sendUntilRefused(refs)
				require.InEpsilon(t, maxHeld*3/8, accepted*len(parcel.Data), 0.1)
				c.requireWarning("too many messages wait for a node", "MaxHeldBytes")

				require.NoError(t, c.Node(0).Send(near, "Take", int64(1), int64(1), parcel), "to another node")
				require.NoError(t, c.Node(0).Call(bg, refs[0], "Count", new(int64)), "a call waits for the failover")
				c.requireHandled(accepted + 1)
			})
		})
	}
}

func TestOversizedMessageIsRefusedInsteadOfHeld(t *testing.T) {
	// Each obstacle makes new messages for the actors of n2 wait on n0. It returns the number of messages that it has sent.
	obstacles := map[string]func(c *narrowCluster, other troupe.Ref) int{
		"broken connection": func(c *narrowCluster, _ troupe.Ref) int {
			c.Crash(2)
			time.Sleep(10 * linkDelay)
			return 0
		},
		"full send queue": func(c *narrowCluster, other troupe.Ref) int {
			const count = 200
			for seq := int64(1); seq <= count; seq++ {
				require.NoError(c.t, c.Node(0).Send(other, "Take", int64(1), seq, parcel))
				time.Sleep(time.Microsecond)
			}
			return count
		},
	}
	oversized := Parcel{make([]byte, 2*troupe.DefaultMaxMessageBytes)}
	for name, obstacle := range obstacles {
		t.Run(name, func(t *testing.T) {
			inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
				refs := c.activate("stream", 2)
				sent := obstacle(c, refs[1])
				require.ErrorIs(t, c.Node(0).Send(refs[0], "Take", int64(1), int64(1), oversized), troupe.ErrTooLarge)
				require.NoError(t, c.Node(0).Send(refs[0], "Take", int64(1), int64(1), parcel))
				c.requireHandled(sent + 1)
			})
		})
	}
}

// n1 has never sent a message to n2, so no connection breaks, and its placement goes on choosing n2.
func TestFirstMessagesToACrashedNodeAreBounded(t *testing.T) {
	const maxHeld = 1 << 20
	inNarrowCluster(t, narrowConfig{maxHeld: maxHeld}, func(t *testing.T, c *narrowCluster) {
		c.Crash(2)
		time.Sleep(10 * linkDelay)
		var err error
		accepted := 0
		for ; accepted < 400; accepted++ {
			if err = c.Node(1).Send(troupe.ID("depot", int64(accepted)), "Take", int64(1), int64(1), parcel); err != nil {
				break
			}
			time.Sleep(time.Millisecond)
		}
		require.ErrorIs(t, err, troupe.ErrBackpressure)
		require.Less(t, accepted*len(parcel.Data), maxHeld/2)
		c.requireHandled(accepted)
	})
}

func TestFirstMessagesWithoutAQuorumAreBounded(t *testing.T) {
	const maxHeld = 1 << 20
	inNarrowCluster(t, narrowConfig{maxHeld: maxHeld}, func(t *testing.T, c *narrowCluster) {
		next := int64(0)
		sendUntilRefused := func() (accepted int) {
			for ; accepted < 400; accepted++ {
				next++
				if err := c.Node(1).Send(troupe.ID("near", next), "Take", int64(1), int64(1), parcel); err != nil {
					require.ErrorIs(t, err, troupe.ErrBackpressure)
					break
				}
			}
			return accepted
		}
		for range 2 { // each outage has the whole limit
			c.Isolate(0)
			time.Sleep(troupe.DefaultTTL * 2 / 3)
			require.InDelta(t, maxHeld*3/8, sendUntilRefused()*len(parcel.Data), maxHeld/16)
			c.requireWarning("too many messages wait for a quorum", "")
			c.Heal()
			time.Sleep(time.Minute)
			require.Equal(t, 400, sendUntilRefused())
			time.Sleep(time.Second)
		}
	})
}

func TestFirstMessagesToASlowNodeAreBounded(t *testing.T) {
	const maxHeld = 256 << 10
	inNarrowCluster(t, narrowConfig{maxHeld: maxHeld}, func(t *testing.T, c *narrowCluster) {
		c.activate("depot", 1)
		var refs []troupe.Ref
		for id := range int64(400) {
			refs = append(refs, troupe.ID("depot", id+1))
		}
		accepted := c.sendUntilRefused(refs)
		require.Less(t, accepted, 120)
		c.requireHandled(accepted)
	})
}
