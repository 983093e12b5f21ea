// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"encoding/binary"
	"errors"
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
				troupe.Virtual[remote]("actor", onNode("n1")), troupe.Virtual[changedTo]("changed", onNode("n1")),
			}
		}
		return []troupe.Kind{
			troupe.Virtual[newer]("actor", onNode("n1")), troupe.Virtual[changed]("changed", onNode("n1")),
			troupe.Virtual[remote]("unknown", troupe.PlaceBy(byID)),
		}
	}
	inCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		n := c.Node(0)
		at, err := where(n, troupe.ID("actor", 1))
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
			at, err := where(n, troupe.ID("unknown", id))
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
			troupe.Virtual[remote]("heavy", onNode("n0")),
			troupe.Virtual[remote]("light", troupe.PlaceBy(troupe.PlaceLeastLoaded)),
		}
	}
	inCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		for id := range int64(60) {
			_, err := where(c.Node(1), troupe.ID("heavy", id))
			require.NoError(t, err)
		}
		time.Sleep(10 * time.Second) // the reports
		on := map[string]int{}
		for id := range int64(40) {
			at, err := where(c.Node(int(id%3)), troupe.ID("light", id))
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
	inCluster(t, troupetest.Config{Kinds: remoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		ref := troupe.ID("remote", 1)
		_, err := where(c.Node(0), ref)
		require.NoError(t, err)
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
		_, err = where(c.Node(0), ref)
		require.NoError(t, err)
	})
}

// TestClusterLater: a late node lets calls from outside of actors come back later. Calls of
// handlers, and those of nodes that do not know the word, are served at once (OL1).
func TestClusterLater(t *testing.T) {
	cfg := troupetest.Config{Kinds: remoteKinds, Node: func(i int, cfg *troupe.Config) {
		if i == 2 {
			troupe.SetVersions(cfg.Cluster, 1, 1)
		}
	}}
	inCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *world) {
		there, here := troupe.ID("spread", 11), troupe.ID("spread", 10)
		call := func(node int, ref troupe.Ref, within time.Duration, ids ...int64) (time.Duration, error) {
			ctx, cancel := context.WithTimeout(bg, within)
			defer cancel()
			begun := time.Now()
			err := c.Node(node).Call(ctx, ref, "Relay", new(string), ids)
			return time.Since(begun), err
		}
		for i := range 3 {
			_, err := call(i, there, time.Second)
			require.NoError(t, err)
		}
		late := func() { troupe.SetLate(c.Node(1)) }

		late()
		took, err := call(2, there, time.Second)
		require.NoError(t, err)
		require.Less(t, took, 20*time.Millisecond, "version 1")
		late()
		took, err = call(0, here, time.Second, 11)
		require.NoError(t, err)
		require.Less(t, took, 20*time.Millisecond, "the call of a handler")
		require.Zero(t, troupe.LinesThere(c.Node(0)))

		late()
		lines := make(chan int, 1)
		time.AfterFunc(500*time.Millisecond, func() { lines <- troupe.LinesThere(c.Node(0)) })
		took, err = call(0, there, 10*time.Second)
		require.NoError(t, err)
		require.GreaterOrEqual(t, took, time.Second)
		require.Equal(t, 1, <-lines)

		for range 20 { // one that ends while it is sent again does not know whether it was taken
			late()
			_, err = call(0, there, 500*time.Millisecond)
			require.ErrorIs(t, err, troupe.ErrTimeout)
			if errors.Is(err, troupe.ErrBusy) {
				break
			}
		}
		require.ErrorIs(t, err, troupe.ErrBusy)
		var failed *troupe.CallError
		require.ErrorAs(t, err, &failed)
		require.True(t, failed.SafeToRetry())
		require.GreaterOrEqual(t, failed.After, time.Second)

		time.Sleep(3 * time.Second)
		took, err = call(0, there, time.Second)
		require.NoError(t, err)
		require.Less(t, took, 20*time.Millisecond)
		require.Zero(t, troupe.LinesThere(c.Node(0)), "nobody needs it")
	})
}

// TestClusterStopDuringStart: a node that is told to stop while it still waits
// for a cluster that is not there ends, in bounded time, with an error from
// Start.
func TestClusterStopDuringStart(t *testing.T) {
	inCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		n, err := troupe.New(troupe.Config{Name: "late", Cluster: &troupe.ClusterConfig{
			Name: "test", Listen: "late", Dev: true, TTL: ttl, Join: []string{"n0"}, StartTimeout: time.Minute,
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

// TestClusterForgets: a node that has talked to many actors elsewhere forgets
// them when it does not any more, and finds them again.
func TestClusterForgets(t *testing.T) {
	long(t)
	inCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		there := int64(0)
		for id := range int64(60) {
			require.NoError(t, c.Node(0).Send(troupe.ID("notes", id), "Note", int64(1), int64(1)))
			at, err := where(c.Node(0), troupe.ID("notes", id))
			require.NoError(t, err)
			if at != "n0" {
				there++
			}
		}
		require.EqualValues(t, 60-there, c.Node(0).Active("notes"), "actors elsewhere are counted")
		cells := troupe.Cells(c.Node(0), "notes")
		require.EqualValues(t, 60, cells)
		time.Sleep(5 * time.Minute)
		require.EqualValues(t, 60-there, troupe.Cells(c.Node(0), "notes"))
		for id := range int64(60) {
			require.NoError(t, c.Node(0).Send(troupe.ID("notes", id), "Note", int64(1), int64(2)))
		}
		time.Sleep(time.Second)
		w.checkOrder(true)
	})
}

// ledger keeps what it is told, by way of two handlers.
type ledger struct {
	troupe.Actor
	heard []uint64
}

func (l *ledger) note(data []byte, mark uint64) {
	if len(data) >= 8 {
		mark |= binary.LittleEndian.Uint64(data)
	}
	l.heard = append(l.heard, mark)
}

// odd is set in what Mark was told.
const odd = 1 << 63

func ledgerMethod(name string, number int32, mark uint64) *troupe.Method[counterData, counterNone] {
	return &troupe.Method[counterData, counterNone]{
		MethodInfo: troupe.MethodInfo{Name: name, Number: number},
		Invoke: func(_ context.Context, self any, a *counterData, _ *counterNone) error {
			self.(*ledger).note(a.Data, mark)
			return nil
		},
		AppendArgs: counterAdd.AppendArgs,
		ParseArgs: func(b []byte, a *counterData) error {
			if len(b) > 0 {
				a.Data = append([]byte(nil), b[2:]...)
			}
			return nil
		},
		AppendReply: appendNone, ParseReply: parseNone,
	}
}

type ledgerHeard struct{ List []uint64 }

var (
	ledgerNote = ledgerMethod("Note", 1, 0)
	ledgerMark = ledgerMethod("Mark", 2, odd)
	ledgerAll  = troupe.Method[counterNone, ledgerHeard]{
		MethodInfo: troupe.MethodInfo{Name: "All", Number: 3},
		Invoke: func(_ context.Context, self any, _ *counterNone, r *ledgerHeard) error {
			r.List = self.(*ledger).heard
			return nil
		},
		AppendArgs: appendNone, ParseArgs: parseNone,
	}
	ledgerMethods = []troupe.AnyMethod{ledgerNote, ledgerMark, &ledgerAll}
)

// TroupeMethods implements troupe.Dispatcher.
func (*ledger) TroupeMethods() []troupe.AnyMethod { return ledgerMethods }

// withLedgers runs test in a cluster of two nodes, the first of which has all
// ledgers.
func withLedgers(t *testing.T, test func(t *testing.T, c *troupetest.Cluster), options ...troupe.Option) {
	synctest.Test(t, func(t *testing.T) {
		test(t, troupetest.Start(t, troupetest.Config{
			Nodes: 2, Kinds: func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[ledger]("ledger", append(options, onNode("n0"))...)}
			},
		}))
	})
}

// farLedger returns a handle on node 1 to a ledger on node 0 that knows the way.
func farLedger(t *testing.T, c *troupetest.Cluster, id int64) troupe.Handle {
	ref := troupe.ID("ledger", id)
	_, err := troupe.Invoke(bg, troupe.HandleOf(c.Node(1), ref), &ledgerAll, counterNone{})
	require.NoError(t, err)
	synctest.Wait() // the way is free: what is sent now is encoded at once
	return troupe.HandleOf(c.Node(1), ref)
}

// TestStreaks: one-way messages to several actors by several handlers come in
// order, unchanged and once, however they follow one another.
func TestStreaks(t *testing.T) { withLedgers(t, testStreaks) }

func testStreaks(t *testing.T, c *troupetest.Cluster) {
	handles := []troupe.Handle{farLedger(t, c, 1), farLedger(t, c, 2), farLedger(t, c, 3)}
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
		got, err := troupe.Invoke(bg, h, &ledgerAll, counterNone{})
		require.NoError(t, err)
		require.Equal(t, want[i], got.List)
	}
}

// TestStreakMailboxBytes: what a mailbox bounded by bytes is charged for messages
// that come in groups is given back, and the bound holds for groups.
func TestStreakMailboxBytes(t *testing.T) {
	withLedgers(t, testStreakMailboxBytes, troupe.MailboxBytes(4<<10))
}

func testStreakMailboxBytes(t *testing.T, c *troupetest.Cluster) {
	h := farLedger(t, c, 1)
	const rows, each = 100, 30
	for range rows {
		for range each {
			require.NoError(t, troupe.Post(h, ledgerNote, counterData{make([]byte, 100)}))
		}
		_, err := troupe.Invoke(bg, h, &ledgerAll, counterNone{})
		require.NoError(t, err)
	}
	require.Zero(t, c.Node(0).Count("ledger", troupe.CountDropFull))
	got, err := troupe.Invoke(bg, h, &ledgerAll, counterNone{})
	require.NoError(t, err)
	require.Len(t, got.List, rows*each)
}

// TestStreakFences: messages that share a head are refused once something with a
// newer epoch of their sender was accepted, also when they have been read before
// (I2).
func TestStreakFences(t *testing.T) { withLedgers(t, testStreakFences) }

func testStreakFences(t *testing.T, c *troupetest.Cluster) {
	h := farLedger(t, c, 1)
	sender := troupe.ID("ledger", 77)
	const epoch, many = 1 << 40, 10
	count := func() int {
		got, err := troupe.Invoke(bg, h, &ledgerAll, counterNone{})
		require.NoError(t, err)
		return len(got.List)
	}
	require.NoError(t, troupe.Streak(c.Node(0), "n1", h.Ref(), "Note", sender, epoch, many, func() {}))
	require.Equal(t, many, count())
	require.NoError(t, troupe.Streak(c.Node(0), "n1", h.Ref(), "Note", sender, epoch, many, func() {
		require.NoError(t, troupe.Heard(c.Node(0), sender, epoch+1))
	}))
	require.Equal(t, many+2, count(), "the two that were delivered before")
}
