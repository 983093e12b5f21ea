// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/troupetest"
)

// newer is a handler of a node that runs a newer program.
type newer struct{ remote }

// Added is not there in the older one.
func (*newer) Added(context.Context) error { return nil }

// changed is a handler whose argument has another type in the newer program.
type changed struct{ troupe.Actor }

// Set takes text here.
func (*changed) Set(context.Context, string) error { return nil }

type changedTo struct{ troupe.Actor }

// Set takes a number here.
func (*changedTo) Set(context.Context, int64) error { return nil }

// TestClusterOtherProgram: messages to a node that runs another version of the
// program, which does not know the kind, the method or the arguments, are
// refused with a reason.
func TestClusterOtherProgram(t *testing.T) {
	kinds := func(node int) []troupe.Kind {
		if node == 1 {
			return []troupe.Kind{
				troupe.Virtual[remote]("actor", OnNode("n1")), troupe.Virtual[changedTo]("changed", OnNode("n1")),
			}
		}
		return []troupe.Kind{
			troupe.Virtual[newer]("actor", OnNode("n1")), troupe.Virtual[changed]("changed", OnNode("n1")),
			troupe.Virtual[remote]("unknown", troupe.PlaceBy(byID)),
		}
	}
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		n := c.Node(0)
		at, err := Where(n, troupe.ID("actor", 1))
		require.NoError(t, err)
		require.Equal(t, "n1", at)
		for _, test := range []struct {
			ref    troupe.Ref
			method string
			args   []any
			want   error
		}{
			{troupe.ID("actor", 1), "Added", nil, troupe.ErrUnknownMethod},
			{troupe.ID("changed", 1), "Set", []any{"not a number"}, troupe.ErrBadArguments},
		} {
			err := n.Call(bg, test.ref, test.method, nil, test.args...)
			require.ErrorIs(t, err, test.want)
			var ce *troupe.CallError
			require.ErrorAs(t, err, &ce)
			require.True(t, ce.SafeToRetry(), "it did not run: %v", err)
		}
		// A kind that a node does not know is not placed there.
		for id := range int64(20) {
			at, err := Where(n, troupe.ID("unknown", id))
			require.NoError(t, err)
			require.NotEqual(t, "n1", at)
		}
		require.ErrorIs(t, c.Node(1).Call(bg, troupe.ID("unknown", 1), "Where", nil), troupe.ErrUnknownKind)
	})
}

// TestClusterLeastLoaded: new actors go to the node with the fewest, as far as
// the reports tell.
func TestClusterLeastLoaded(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{
			troupe.Virtual[remote]("heavy", OnNode("n0")),
			troupe.Virtual[remote]("light", troupe.PlaceBy(troupe.PlaceLeastLoaded)),
		}
	}
	InCluster(t, troupetest.Config{Voters: IdleVoters(), Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		for id := range int64(60) {
			_, err := Where(c.Node(1), troupe.ID("heavy", id))
			require.NoError(t, err)
		}
		time.Sleep(10 * time.Second) // the reports
		on := map[string]int{}
		for id := range int64(40) {
			at, err := Where(c.Node(int(id%3)), troupe.ID("light", id))
			require.NoError(t, err)
			on[at]++
			if id%10 == 9 {
				time.Sleep(10 * time.Second)
			}
		}
		require.Zero(t, on["n0"], "the node with the most actors got more: %v", on)
		require.Positive(t, on["n1"])
		require.Positive(t, on["n2"])
	})
}

// TestClusterBackpressure: a node that is cut off takes a bounded number of
// messages from this one; the rest is refused, and what was accepted and did
// not get there is reported.
func TestClusterBackpressure(t *testing.T) {
	InCluster(t, troupetest.Config{Kinds: RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := troupe.ID("remote", 1)
		_, err := Where(c.Node(0), ref)
		require.NoError(t, err)
		synctest.Wait() // until the worker that forwarded the call is done, messages go to the mailbox
		c.Network().CutBoth("n0", "n1")
		text := string(make([]byte, 512<<10))
		refused := error(nil)
		sent := 0
		for refused == nil && sent < 10_000 {
			if refused = c.Node(0).Send(ref, "Echo", text); refused == nil {
				sent++
			}
		}
		require.ErrorIs(t, refused, troupe.ErrBackpressure, "%d were sent", sent)
		require.Less(t, sent, 1000)
		c.Heal()
		time.Sleep(10 * time.Second)
		_, err = Where(c.Node(0), ref)
		require.NoError(t, err)
	})
}

// TestClusterStopDuringStart: a node that is told to stop while it still waits
// for a cluster that is not there ends, in bounded time, with an error from
// Start.
func TestClusterStopDuringStart(t *testing.T) {
	InCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		n, err := troupe.New(troupe.Config{Name: "late", Cluster: &troupe.ClusterConfig{
			Name: "test", Listen: "late", Dev: true, TTL: TTL, Join: []string{"n0"}, StartTimeout: time.Minute,
			Clock:     func() int64 { return time.Now().UnixNano() },
			Transport: func(tc transport.Config) transport.Config { return c.Network().Config("late", tc) },
		}})
		require.NoError(t, err)
		c.Network().CutBoth("late", "n0")
		ctx, cancel := context.WithCancel(bg)
		started := make(chan error, 1)
		go func() { started <- n.Start(ctx) }()
		time.Sleep(time.Second)
		begin := time.Now()
		cancel()
		require.Error(t, <-started)
		require.NoError(t, n.Stop(bg))
		require.Less(t, time.Since(begin), 10*time.Second)
		require.Len(t, c.Node(0).Members(), 3)
	})
}

// TestStreaks: one-way messages to several actors by several handlers come in
// order, unchanged and once, however they follow one another.
func TestStreaks(t *testing.T) { WithLedgers(t, testStreaks) }

func testStreaks(t *testing.T, c *troupetest.Cluster) {
	handles := []troupe.Handle{FarLedger(t, c, 1), FarLedger(t, c, 2), FarLedger(t, c, 3)}
	want := make([][]uint64, len(handles))
	const rows = 200
	v := uint64(0)
	for row := range rows {
		to := row * row % len(handles)
		for i := range 1 + row*7%150 {
			m, mark := ledgerNote, uint64(0)
			if (row+i/20)%3 == 0 {
				m, mark = ledgerMark, odd
			}
			v++
			data := make([]byte, 8+i%30)
			binary.LittleEndian.PutUint64(data, v)
			require.NoError(t, troupe.Post(handles[to], m, counterData{data}))
			clear(data) // it was encoded
			want[to] = append(want[to], v|mark)
		}
	}
	for i, h := range handles {
		got, err := troupe.Invoke(bg, h, &LedgerAll, CounterNone{})
		require.NoError(t, err)
		require.Equal(t, want[i], got.List)
	}
}

// TestStreakMailboxBytes: what a mailbox bounded by bytes is charged for messages
// that come in groups is given back, and the bound holds for groups.
func TestStreakMailboxBytes(t *testing.T) {
	WithLedgers(t, testStreakMailboxBytes, troupe.MailboxBytes(4<<10))
}

func testStreakMailboxBytes(t *testing.T, c *troupetest.Cluster) {
	h := FarLedger(t, c, 1)
	const rows, each = 100, 30
	for range rows {
		for range each {
			require.NoError(t, troupe.Post(h, ledgerNote, counterData{make([]byte, 100)}))
		}
		_, err := troupe.Invoke(bg, h, &LedgerAll, CounterNone{})
		require.NoError(t, err)
	}
	require.Zero(t, c.Node(0).Count("ledger", troupe.CountDropFull))
	got, err := troupe.Invoke(bg, h, &LedgerAll, CounterNone{})
	require.NoError(t, err)
	require.Len(t, got.List, rows*each)
}
