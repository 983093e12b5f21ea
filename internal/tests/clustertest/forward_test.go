// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// Scribe needs some time to move, and replies with what it has received.
type Scribe struct{ Notes }

func (*Scribe) OnDeactivate(context.Context) error {
	time.Sleep(20 * time.Millisecond)
	return nil
}

func (s *Scribe) Copy(ctx context.Context, sender, seq int64) (int64, error) {
	return seq, s.Note(ctx, sender, seq)
}

// Ponder replies after a pause.
func (*Scribe) Ponder(ctx context.Context, millis int64) (int64, error) {
	sleep.For(ctx, time.Duration(millis)*time.Millisecond)
	return millis, nil
}

// Author sends numbered futures and one-way messages.
type Author struct {
	troupe.Actor
	seq  int64
	errs []error
	open int
}

var errWrongReply = errors.New("the reply is that of another call")

func (a *Author) ask(ctx context.Context, to troupe.Ref, want int64, method string, args ...any) {
	a.open++
	troupe.AskFrom[int64](ctx, a, to, method, args...).Then(func(_ context.Context, got int64, err error) {
		a.open--
		if err == nil && got != want {
			err = errWrongReply
		}
		a.errs = append(a.errs, err)
	})
}

func (a *Author) Write(ctx context.Context, to troupe.Ref) error {
	a.seq += 2
	a.ask(context.WithoutCancel(ctx), to, a.seq-1, "Copy", int64(1), a.seq-1)
	return troupe.SendFrom(a, to, "Note", int64(1), a.seq)
}

func (a *Author) Consult(ctx context.Context, to troupe.Ref, millis int64) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	a.ask(ctx, to, millis, "Ponder", millis)
	return nil
}

// Outcome returns the number of futures that have not ended, and the errors of the others.
func (a *Author) Outcome(context.Context) (int, error) { return a.open, errors.Join(a.errs...) }

// scribeCluster has four nodes. The authors live on n0, and a scribe on the last node among hosts.
func scribeCluster(hosts ...int) troupetest.Config {
	return troupetest.Config{
		Nodes: 4, Voters: 1,
		Roles: func(node int) []string {
			for _, host := range hosts {
				if host == node {
					return []string{"scribes"}
				}
			}
			return nil
		},
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{
				troupe.Virtual[Scribe]("scribe", troupe.Role("scribes"), onLastNode()),
				troupe.Virtual[Author]("author", OnNode("n0")),
				troupe.Pool[Author]("bound", troupe.Size(8)),
			}
		},
	}
}

func TestFutureKeepsItsPlaceWhenItsTargetMoves(t *testing.T) {
	cases := map[string]struct {
		author       string
		hosts, stops []int
	}{
		"to a third node":                   {"author", []int{2, 3}, []int{3}},
		"to the caller's node":              {"author", []int{0, 3}, []int{3}},
		"to the node of a caller in a pool": {"bound", []int{0, 3}, []int{3}},
		"twice":                             {"author", []int{1, 2, 3}, []int{3, 2}},
	}
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			InCluster(t, scribeCluster(test.hosts...), func(t *testing.T, c *troupetest.Cluster, w *World) {
				const authors, rounds = 8, 40
				c.Network().SetAll(memory.Faults{Delay: time.Millisecond, Jitter: time.Millisecond})
				n := c.Node(0)
				var all sync.WaitGroup
				for id := range int64(authors) {
					all.Go(func() {
						for range rounds {
							if err := n.Call(bg, troupe.ID(test.author, id), "Write", nil, troupe.ID("scribe", id)); err != nil {
								t.Error(err)
							}
							time.Sleep(3 * time.Millisecond)
						}
					})
				}
				for _, node := range test.stops {
					time.Sleep(28 * time.Millisecond)
					stopping := c.Node(node)
					all.Go(func() {
						if err := stopping.Stop(bg); err != nil {
							t.Error(err)
						}
					})
				}
				all.Wait()
				time.Sleep(time.Second)
				for id := range int64(authors) {
					open := -1
					require.NoError(t, n.Call(bg, troupe.ID(test.author, id), "Outcome", &open))
					require.Zero(t, open)
				}
				require.Equal(t, 2*authors*rounds, w.Count())
				w.CheckOrder(true)
			})
		})
	}
}

// forwardSlowCall makes a call that n3 forwards to n2, and that is still running when n3 has left.
func forwardSlowCall(t *testing.T, c *troupetest.Cluster) (outcome func() (open int, err error)) {
	n, author, scribe := c.Node(0), troupe.ID("author", 1), troupe.ID("scribe", 1)
	_, err := Where(n, scribe)
	require.NoError(t, err)
	asked := make(chan error, 1)
	time.AfterFunc(10*time.Millisecond, func() { asked <- n.Call(bg, author, "Consult", nil, scribe, int64(3000)) })
	c.Stop(3)
	require.NoError(t, <-asked)
	time.Sleep(time.Second)
	return func() (open int, err error) {
		err = n.Call(bg, author, "Outcome", &open)
		return open, err
	}
}

func TestForwardedFutureOutlivesThePreviousOwner(t *testing.T) {
	InCluster(t, scribeCluster(2, 3), func(t *testing.T, c *troupetest.Cluster, _ *World) {
		outcome := forwardSlowCall(t, c)
		time.Sleep(3 * time.Second)
		open, err := outcome()
		require.NoError(t, err)
		require.Zero(t, open)
	})
}

func TestForwardedFutureEndsWhenTheNewOwnerCrashes(t *testing.T) {
	InCluster(t, scribeCluster(2, 3), func(t *testing.T, c *troupetest.Cluster, _ *World) {
		outcome := forwardSlowCall(t, c)
		open, err := outcome()
		require.NoError(t, err)
		require.Equal(t, 1, open)
		c.Crash(2)
		time.Sleep(100 * time.Millisecond)
		_, err = outcome()
		require.ErrorIs(t, err, troupe.ErrUnreachable)
	})
}

// A stopping node asks whether its forwarded messages have arrived. An activation would create an erased player again.
func TestForwarderDoesNotActivateAPassivatedActor(t *testing.T) {
	InCluster(t, scribeCluster(2, 3), func(t *testing.T, c *troupetest.Cluster, w *World) {
		scribe, successor := troupe.ID("scribe", 1), c.Node(2).Inspect()
		at, err := Where(c.Node(0), scribe)
		require.NoError(t, err)
		require.Equal(t, "n3", at)

		var stopping sync.WaitGroup
		defer stopping.Wait()
		stopping.Go(func() { c.Stop(3) })
		var seq int64
		for at != "n2" {
			seq++
			require.NoError(t, c.Node(0).Send(scribe, "Note", int64(1), seq))
			time.Sleep(5 * time.Millisecond)
			at, _ = successor.Where(scribe)
		}
		time.Sleep(50 * time.Millisecond)
		require.NoError(t, successor.Passivate(t.Context(), scribe))
		stopping.Wait()

		time.Sleep(20 * time.Second)
		require.EqualValues(t, 2, w.activations.Load(), "one on each host")
		w.CheckOrder(true)
		_, isClaimed := successor.Where(scribe)
		require.False(t, isClaimed)
	})
}
