// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport/memory"
)

// Shipper sends parcels.
type Shipper struct{ Notes }

func (s *Shipper) Ship(_ context.Context, to troupe.Ref, first, last int64) (err error) {
	for seq := first; seq <= last; seq++ {
		err = errors.Join(err, troupe.SendFrom(s, to, "Take", int64(1), seq, parcel))
	}
	return err
}

var (
	shipper  = troupe.ID("shipper", 1)
	neighbor = troupe.ID("neighbor", 1)
)

// shipperKinds has the shipper and a neighbor on n1.
func shipperKinds() []troupe.Kind {
	return []troupe.Kind{troupe.Virtual[Shipper]("shipper", OnNode("n1")), troupe.Virtual[SlowDepot]("neighbor", OnNode("n1"))}
}

func (c *narrowCluster) ship(to troupe.Ref, first, last int64) {
	c.t.Helper()
	require.NoError(c.t, c.Node(0).Call(bg, shipper, "Ship", nil, to, first, last))
}

// throttle limits one direction to that many parcels per second.
func (c *narrowCluster) throttle(from, to, parcels int) {
	c.Network().Set(c.Name(from), c.Name(to), memory.Faults{Delay: linkDelay, Bandwidth: parcels * len(parcel.Data)})
}

func (c *narrowCluster) move(ref troupe.Ref, from, to int) {
	c.t.Helper()
	require.NoError(c.t, c.Node(from).Inspect().Move(bg, ref, c.Name(to)))
}

// inBackground runs f, and returns a function that requires its success.
func (c *narrowCluster) inBackground(f func() error) (wait func()) {
	done := make(chan error, 1)
	go func() { done <- f() }()
	return func() {
		c.t.Helper()
		require.NoError(c.t, <-done)
	}
}

func TestMessagesOfAMovingSenderAreNotOvertaken(t *testing.T) {
	cases := map[string]struct {
		kind           string
		count, parcels int64
	}{
		"on the link":   {"depot", 6, 4},
		"held in cells": {"stream", 150, 50},
		"to a pool":     {"pool", 6, 4},
	}
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			inNarrowCluster(t, narrowConfig{kinds: shipperKinds}, func(t *testing.T, c *narrowCluster) {
				to := c.activate(test.kind, 1)[0]
				c.ship(to, 1, 1)
				c.requireHandled(1)
				c.throttle(1, 2, int(test.parcels))
				c.ship(to, 2, test.count)
				c.move(shipper, 1, 0)
				c.ship(to, test.count+1, test.count+1)
				c.requireHandled(int(test.count) + 1)
			})
		})
	}
}

// moveShipperAndNeighbor leaves a parcel in the cell of the neighbor, which moves to n2, and then moves the shipper to n0.
func (c *narrowCluster) moveShipperAndNeighbor() (waitForNeighbor func()) {
	require.NoError(c.t, c.Node(1).Call(bg, neighbor, "Count", new(int64)))
	waitForNeighbor = c.inBackground(func() error { return c.Node(1).Inspect().Move(bg, neighbor, "n2") })
	time.Sleep(linkDelay)
	require.NoError(c.t, c.Node(1).Call(bg, shipper, "Ship", nil, neighbor, int64(1), int64(1)))
	c.move(shipper, 1, 0)
	return waitForNeighbor
}

func TestMessageToAnotherActorDoesNotFenceAForwardedOne(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: shipperKinds}, func(t *testing.T, c *narrowCluster) {
		other := c.activate("depot", 1)[0]
		c.throttle(1, 2, 2)
		waitForNeighbor := c.moveShipperAndNeighbor()
		c.ship(other, 1, 1)
		waitForNeighbor()
		c.requireHandled(2)
	})
}

func TestOvertakenMessageIsReported(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: shipperKinds}, func(t *testing.T, c *narrowCluster) {
		c.throttle(1, 2, 2)
		c.moveShipperAndNeighbor()()
		c.ship(neighbor, 2, 2)
		time.Sleep(2 * time.Second)
		require.Equal(t, 1, c.Count())
		require.Len(t, c.letters(), 1)
		require.ErrorIs(t, c.letters()[0].Reason, troupe.ErrFenced)
		c.requireWarning("message overtaken after its sender has moved", "durable messages")
	})
}

func TestReplyOfAnActorThatHasMovedIsAccepted(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		near := c.activate("near", 1)[0]
		c.throttle(1, 0, 50)
		waitForReply := c.inBackground(func() error { return c.Node(0).Call(bg, near, "Fetch", new([]byte), 800<<10) })
		time.Sleep(2 * linkDelay)
		c.move(near, 1, 2)
		require.NoError(t, c.Node(0).Call(bg, near, "Count", new(int64)))
		waitForReply()
	})
}

func (c *narrowCluster) take(from int, to troupe.Ref, seq int64) {
	c.t.Helper()
	require.NoError(c.t, c.Node(from).Send(to, "Take", int64(1+from), seq, parcel))
}

func TestOrderSurvivesAStopAndASecondMove(t *testing.T) {
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		last := c.Add()
		c.WaitMembers(4)
		to := c.activate("slow", 1)[0]
		c.throttle(last, 2, 4)
		c.throttle(2, 1, 2)
		waitForStop := c.inBackground(func() error { return c.Node(last).Stop(bg) })
		time.Sleep(15 * linkDelay)
		for seq := range int64(6) {
			c.take(0, to, seq+1)
		}
		time.Sleep(50 * linkDelay)
		require.NoError(t, c.Node(2).Call(bg, to, "Count", new(int64)))
		c.move(to, 2, 1)
		waitForStop()
		time.Sleep(10 * linkDelay)
		c.take(0, to, 7)
		c.requireHandled(7)
	})
}

func TestStopHandsOverAnActorThatArrivesDuringIt(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: shipperKinds}, func(t *testing.T, c *narrowCluster) {
		require.NoError(t, c.Node(2).Call(bg, neighbor, "Count", new(int64)))
		c.throttle(2, 1, 4)
		for seq := range int64(6) {
			c.take(2, neighbor, seq+1)
		}
		c.move(neighbor, 1, 2)
		time.Sleep(5 * linkDelay)
		c.take(2, neighbor, 7) // n2 has the claim, but first flushes its route
		waitForStop := c.inBackground(func() error { return c.Node(2).Stop(bg) })
		const count = 100
		for seq := range int64(count) {
			require.NoError(t, c.Node(0).Send(neighbor, "Note", int64(1), seq+1))
			time.Sleep(4 * linkDelay)
		}
		waitForStop()
		c.requireHandled(7 + count)
	})
}

func TestTopicHandOverWaitsForABusyLink(t *testing.T) {
	inNarrowCluster(t, narrowConfig{kinds: topicKinds}, func(t *testing.T, c *narrowCluster) {
		const readers = 2
		c.subscribe("reader", readers)
		near := c.activate("near", 1)[0]
		// The connection's buffer then takes 4 s.
		c.throttle(0, 1, 16)
		c.Network().Set("n2", "n1", memory.Faults{Delay: 20 * linkDelay}) // for the renewed subscriptions
		waitForMove := c.inBackground(func() error { return c.Node(0).Inspect().Move(bg, office, "n1") })
		time.Sleep(linkDelay) // the move has begun, and waits for the readers
		require.NoError(t, c.Node(0).Send(near, "Take", int64(2), int64(1), Parcel{make([]byte, 600<<10)}))
		waitForMove()
		time.Sleep(5 * linkDelay) // n1 learns of its claim
		require.NoError(t, c.Node(1).Call(bg, office, "Announce", nil, 10))
		c.requireHandled(1 + readers)
	})
}
