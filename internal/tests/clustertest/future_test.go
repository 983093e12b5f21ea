// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

var errOutbid = &troupe.UserError{Code: 7, Text: "outbid"}

// Auction responds to all bids when it closes.
type Auction struct {
	troupe.Actor
	bids map[int64]troupe.Reply[Won]
}

type Won struct {
	Node  string
	Trace byte // the first byte of the trace ID that Bid has seen
}

func (a *Auction) Bid(ctx context.Context, gold int64) (Won, error) {
	reply, err := troupe.DeferReply[Won](a)
	if a.bids == nil {
		a.bids = make(map[int64]troupe.Reply[Won])
	}
	a.bids[gold] = reply
	if trace, _ := troupe.TraceOf(ctx); trace.IsValid() {
		return Won{}, reply.Send(Won{a.Node().Name(), trace.TraceID[0]})
	}
	return Won{}, err
}

// Close returns how many bidders it has reached.
func (a *Auction) Close(_ context.Context, winning int64) (reached int, err error) {
	for gold, reply := range a.bids {
		if gold == winning {
			err = reply.Send(Won{Node: a.Node().Name()})
		} else {
			err = reply.Fail(errOutbid)
		}
		if err == nil {
			reached++
		}
	}
	return reached, nil
}

type Bidder struct{ troupe.Actor }

type bidOutcome struct {
	won   Won
	err   error
	node  string // of the continuation, like trace
	trace byte
}

func (b *Bidder) Join(ctx context.Context, auction troupe.Ref, gold int64, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	troupe.AskFrom[Won](ctx, b, auction, "Bid", gold).Then(func(ctx context.Context, won Won, err error) {
		outcomes, _ := troupe.Service[chan bidOutcome](b)
		trace, _ := troupe.TraceOf(ctx)
		outcomes <- bidOutcome{won, err, b.Node().Name(), trace.TraceID[0]}
	})
	return nil
}

// The auction is on n3, and bidder i is on node i.
func inAuction(t *testing.T, test func(t *testing.T, c *troupetest.Cluster, join func(bidder int64, timeout time.Duration), outcomes chan bidOutcome)) {
	var outcomes chan bidOutcome
	cfg := troupetest.Config{
		Nodes: 5,
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[Auction]("auction", troupe.PlaceBy(byID)), troupe.Virtual[Bidder]("bidder", troupe.PlaceBy(byID))}
		},
		Setup: func(_ int, n *troupe.Node) {
			if outcomes == nil {
				outcomes = make(chan bidOutcome, 10)
			}
			troupe.Provide(n, outcomes)
		},
	}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		test(t, c, func(bidder int64, timeout time.Duration) {
			require.NoError(t, c.Node(0).Call(bg, troupe.ID("bidder", bidder), "Join", nil, theAuction, bidder, timeout))
			time.Sleep(time.Second)
		}, outcomes)
	})
}

var theAuction = troupe.ID("auction", 3)

func TestDeferredRepliesBetweenNodes(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inAuction(t, func(t *testing.T, c *troupetest.Cluster, join func(int64, time.Duration), outcomes chan bidOutcome) {
		join(0, 2*time.Second)
		join(1, time.Hour)
		join(2, time.Hour)
		join(3, time.Hour)
		require.ErrorIs(t, (<-outcomes).err, troupe.ErrTimeout)
		time.Sleep(30 * time.Minute) // longer than IdleAfter

		var reached int
		require.NoError(t, c.Node(0).Call(bg, theAuction, "Close", &reached, 2))
		require.Equal(t, 3, reached)
		for range reached {
			if got := <-outcomes; got.node == "n2" {
				require.Equal(t, bidOutcome{won: Won{Node: "n3"}, node: "n2"}, got)
			} else {
				require.ErrorIs(t, got.err, errOutbid)
			}
		}
	})
}

func TestAsynchronousCallKeepsItsTrace(t *testing.T) {
	inAuction(t, func(t *testing.T, c *troupetest.Cluster, _ func(int64, time.Duration), outcomes chan bidOutcome) {
		require.NoError(t, c.Node(0).Call(troupe.WithTrace(bg, someTrace), troupe.ID("bidder", 1), "Join", nil, theAuction, 1, time.Hour))
		require.Equal(t, bidOutcome{won: Won{"n3", 7}, node: "n1", trace: 7}, <-outcomes)
	})
}

func TestDeferredReplyFailsWhenItsActorLeaves(t *testing.T) {
	for name, test := range map[string]struct {
		leave func(*troupetest.Cluster, int)
		want  error
	}{"move": {(*troupetest.Cluster).Stop, troupe.ErrCanceled}, "crash": {(*troupetest.Cluster).Crash, troupe.ErrUnreachable}} {
		t.Run(name, func(t *testing.T) {
			inAuction(t, func(t *testing.T, c *troupetest.Cluster, join func(int64, time.Duration), outcomes chan bidOutcome) {
				join(1, time.Hour)
				begun := time.Now()
				test.leave(c, 3)
				var failed *troupe.CallError
				require.ErrorAs(t, (<-outcomes).err, &failed)
				require.ErrorIs(t, failed, test.want)
				require.False(t, failed.SafeToRetry())
				require.Less(t, time.Since(begun), 10*time.Second)
			})
		})
	}
}

func TestContinuationRunsBeforeItsNodeStops(t *testing.T) {
	inAuction(t, func(t *testing.T, c *troupetest.Cluster, join func(int64, time.Duration), outcomes chan bidOutcome) {
		join(4, time.Hour)
		c.Stop(4)
		require.Len(t, outcomes, 1)
		got := <-outcomes
		require.ErrorIs(t, got.err, troupe.ErrCanceled)
		require.Equal(t, "n4", got.node)
	})
}
