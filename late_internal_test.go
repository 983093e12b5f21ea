// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestLate: a node whose processors are busy knows it, has a line, and is normal again soon
// after.
func TestLate(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	under := n.calls.begin(0, n.now()+int64(time.Hour))
	defer n.calls.discard(under)
	var spin atomic.Bool
	spin.Store(true)
	for range 16 * runtime.GOMAXPROCS(0) {
		go func() {
			for spin.Load() { // that is what it is for
			}
		}()
	}
	until := func(what string, condition func() bool) {
		t.Helper()
		for limit := time.Now().Add(time.Minute); !condition(); time.Sleep(time.Millisecond) {
			if time.Now().After(limit) {
				spin.Store(false)
				t.Fatal(what)
			}
		}
	}
	until("the node does not know that it is late", func() bool { return n.monitor.Local.Active() && n.Health().Late > DefaultLate })
	if err := n.Call(t.Context(), ID("probe", 1), "Log", nil); err != nil {
		t.Errorf("a call while the node is late: %v", err)
	}
	spin.Store(false)
	until("the line is still there", func() bool { return !n.monitor.Local.Active() })
}

// unsampledNode returns a node that is not started, so that the test supplies all latency samples.
func unsampledNode(t *testing.T, cfg Config) *Node {
	t.Helper()
	cfg.Logger = slog.New(slog.DiscardHandler)
	n, err := New(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, n.Stop(bg)) })
	return n
}

// TestFull: a node that is late for a moment is not full, and one that was full stays so for a while.
func TestFull(t *testing.T) {
	n := unsampledNode(t, Config{})
	for _, s := range []struct {
		late  time.Duration
		beats int
		full  bool
	}{{time.Second, 6, false}, {0, 600, false}, {time.Second, 40, true}, {0, 300, true}, {0, 200, false}} {
		again := false
		for range s.beats {
			again = n.monitor.Sample(int64(s.late), n.now(), n.log)
		}
		if s.full && !again {
			t.Error("a full node has to find out that it is not any more")
		}
		if n.Health().Full != s.full {
			t.Errorf("after %d beats of %v: full is not %v", s.beats, s.late, s.full)
		}
	}
}

// TestFullAt: a node can be full before any call has to wait.
func TestFullAt(t *testing.T) {
	const ms = time.Millisecond
	for _, s := range []struct {
		cfg        Config
		late       time.Duration
		full, line bool
	}{
		{Config{}, 6 * ms, false, false},
		{Config{FullAt: 4 * ms}, 3 * ms, false, false},
		{Config{FullAt: 4 * ms}, 6 * ms, true, false},
		{Config{FullAt: time.Hour}, 20 * ms, true, true},
		{Config{FullAt: 4 * ms, Late: -1}, time.Second, false, false},
	} {
		n := unsampledNode(t, s.cfg)
		for range 20 {
			n.monitor.Sample(int64(s.late), n.now(), n.log)
		}
		if full, line := n.Health().Full, n.monitor.Local.Active(); full != s.full || line != s.line {
			t.Errorf("FullAt %v, Late %v, late by %v: full %v, line %v", s.cfg.FullAt, s.cfg.Late, s.late, full, line)
		}
	}
	if _, err := New(Config{FullAt: -1}); !errors.Is(err, ErrBadConfig) {
		t.Errorf("a negative FullAt: %v", err)
	}
}

// A call that the limiter does not admit fails with a public error and never reaches the actor.
func TestAdmissionErrors(t *testing.T) {
	const wait = 100 * time.Millisecond
	for _, tc := range []struct {
		name string
		ctx  func() (context.Context, context.CancelFunc)
		want []error // the sentinel, then the errors that it wraps
	}{
		{"deadline", func() (context.Context, context.CancelFunc) {
			return context.WithTimeout(bg, wait)
		}, []error{ErrBusy, ErrTimeout, context.DeadlineExceeded}},
		{"CallTimeout", func() (context.Context, context.CancelFunc) {
			return bg, func() {}
		}, []error{ErrBusy, ErrTimeout, context.DeadlineExceeded}},
		{"canceled", func() (context.Context, context.CancelFunc) {
			ctx, cancel := context.WithCancel(bg)
			time.AfterFunc(wait, cancel)
			return ctx, cancel
		}, []error{ErrCanceled, context.Canceled}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := Config{}
				if tc.name == "CallTimeout" {
					cfg.CallTimeout = wait
				}
				n := startNode(t, cfg, Virtual[probe]("probe"))
				n.monitor.Local.Saturate(n.now(), 1<<20)
				ctx, cancel := tc.ctx()
				defer cancel()

				begun := time.Now()
				err := n.Call(ctx, ID("probe", 1), "Note", nil, int64(1))
				require.Equal(t, wait, time.Since(begun))
				var failed *CallError
				require.ErrorAs(t, err, &failed)
				require.Same(t, tc.want[0], failed.Err)
				for _, want := range tc.want {
					require.ErrorIs(t, err, want)
				}
				require.False(t, failed.Sent)
				require.Equal(t, errors.Is(err, ErrBusy), failed.After >= time.Second, "After is %v", failed.After)

				n.monitor.Local.Stop()
				var notes []int64
				require.NoError(t, n.Call(bg, ID("probe", 1), "Log", &notes))
				require.Empty(t, notes)
			})
		})
	}
}
