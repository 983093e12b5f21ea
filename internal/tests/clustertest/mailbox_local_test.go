// SPDX-License-Identifier: MIT

// Mailboxes of a standalone node.

package clustertest

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// probe records notes, and runs the functions of a test on its turn.
type probe struct {
	troupe.Actor
	log []int64
}

func (p *probe) Run(_ context.Context, f func() error) error { return f() }

func (p *probe) Note(_ context.Context, v int64) error {
	p.log = append(p.log, v)
	return nil
}

func (p *probe) Log(context.Context) ([]int64, error) { return p.log, nil }

// startStandalone returns a running node that stops at the end of the test.
func startStandalone(t *testing.T, cfg troupe.Config, kinds ...troupe.Kind) *troupe.Node {
	t.Helper()
	cfg.Logger = slog.New(slog.DiscardHandler)
	n, err := troupe.New(cfg)
	require.NoError(t, err)
	require.NoError(t, n.Register(kinds...))
	require.NoError(t, n.Start(bg))
	t.Cleanup(func() { require.NoError(t, n.Stop(bg)) })
	return n
}

// A call that waits for room ends with Config.CallTimeout too.
func TestCallThatWaitsForRoomTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startStandalone(t, troupe.Config{CallTimeout: time.Second}, troupe.Virtual[probe]("probe", troupe.MailboxLimit(1), troupe.OnFull(troupe.Wait)))
		gate := make(chan struct{})
		ref := troupe.ID("probe", 1)
		require.NoError(t, n.Send(ref, "Run", func() error { <-gate; return nil }))
		synctest.Wait()
		require.NoError(t, n.Send(ref, "Note", 1))
		var ended atomic.Bool
		go func() {
			_ = n.Call(bg, ref, "Note", nil, 2)
			ended.Store(true)
		}()
		time.Sleep(time.Minute)
		synctest.Wait()
		late := !ended.Load()
		close(gate)
		synctest.Wait()
		require.False(t, late, "the call waited for more than a minute")
	})
}

// lateContext has a deadline that its Done notices late, as happens when the
// machine is busy.
type lateContext struct {
	context.Context
	at time.Time
}

func (l lateContext) Deadline() (time.Time, bool) { return l.at, true }

// A call that the sweeper has ended while it waited for room is not used again.
func TestCallEndedWhileItWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startStandalone(t, troupe.Config{}, troupe.Virtual[probe]("probe", troupe.MailboxLimit(1), troupe.OnFull(troupe.Wait)), troupe.Virtual[probe]("other"))
		gate := make(chan struct{})
		ref := troupe.ID("probe", 1)
		require.NoError(t, n.Send(ref, "Run", func() error { <-gate; return nil }))
		synctest.Wait()
		require.NoError(t, n.Send(ref, "Note", 1))
		// The sweeper looks every 10 ms, this context's end is noticed later.
		ctx, cancel := context.WithCancel(bg)
		deadline := lateContext{ctx, time.Now().Add(50 * time.Millisecond)}
		go func() {
			time.Sleep(time.Second)
			cancel()
		}()
		require.Error(t, n.Call(deadline, ref, "Note", nil, 2))
		close(gate)
		for i := range 20 {
			ran := false
			require.NoError(t, n.Call(bg, troupe.ID("other", int64(i)), "Run", nil, func() error {
				time.Sleep(time.Millisecond)
				ran = true
				return nil
			}))
			require.True(t, ran, "the reply came before the handler ran")
		}
	})
}

func TestOrderFromOneSender(t *testing.T) {
	n := startStandalone(t, troupe.Config{}, troupe.Virtual[probe]("probe"))
	const count = 20000
	for i := range count {
		require.NoError(t, n.Send(troupe.ID("probe", 1), "Note", int64(i)))
		if i%1000 == 0 {
			runtime.Gosched()
		}
	}
	var log []int64
	require.NoError(t, n.Call(bg, troupe.ID("probe", 1), "Log", &log))
	for i, v := range log[:len(log)-1] {
		require.Equal(t, v+1, log[i+1])
	}
}

func TestMailboxBounds(t *testing.T) {
	for _, policy := range []troupe.Overflow{troupe.Refuse, troupe.DropOldest, troupe.Wait} {
		t.Run(fmt.Sprint(policy), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				var dead []troupe.DeadLetter
				record := func(d troupe.DeadLetter) {
					mu.Lock()
					defer mu.Unlock()
					dead = append(dead, d)
				}
				n := startStandalone(t, troupe.Config{DeadLetter: record, CallTimeout: 300 * time.Millisecond},
					troupe.Virtual[probe]("probe", troupe.MailboxLimit(10), troupe.OnFull(policy)))
				ref := troupe.ID("probe", 1)
				started, release := make(chan struct{}), make(chan struct{})
				require.NoError(t, n.Send(ref, "Run", func() error {
					close(started)
					<-release
					return nil
				}))
				<-started
				for i := range 10 {
					require.NoError(t, n.Send(ref, "Note", i))
				}
				var want []int64
				switch policy {
				case troupe.Refuse:
					require.ErrorIs(t, n.Send(ref, "Note", 10), troupe.ErrMailboxFull)
					require.ErrorIs(t, n.Call(bg, ref, "Note", nil, 10), troupe.ErrMailboxFull)
					want = []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}
				case troupe.DropOldest:
					require.NoError(t, n.Send(ref, "Note", 10))
					want = []int64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}
				case troupe.Wait:
					require.ErrorIs(t, n.Send(ref, "Note", 99), troupe.ErrMailboxFull, "after CallTimeout")
					sent := make(chan error)
					go func() { sent <- n.Send(ref, "Note", 10) }()
					want = []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10}
					close(release)
					require.NoError(t, <-sent)
				}
				if policy != troupe.Wait {
					close(release)
				}
				synctest.Wait()
				status, err := n.Inspect().Status(bg, ref)
				require.NoError(t, err)
				require.Zero(t, status.Queued)
				var log []int64
				require.NoError(t, n.Call(bg, ref, "Log", &log))
				require.Equal(t, want, log)
				mu.Lock()
				defer mu.Unlock()
				require.NotEmpty(t, dead)
				require.ErrorIs(t, dead[0].Reason, troupe.ErrMailboxFull)
			})
		})
	}
}

type blob struct {
	troupe.Actor
	hold chan struct{}
}

func (b *blob) Put(_ context.Context, data []byte) error {
	<-b.hold
	return nil
}

func TestMailboxBoundByBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startStandalone(t, troupe.Config{}, troupe.Local[blob]("blob", troupe.MailboxBytes(1000)))
		hold := make(chan struct{})
		ref, err := troupe.Spawn(n, "blob", func(b *blob) { b.hold = hold })
		require.NoError(t, err)
		require.NoError(t, n.Send(ref, "Put", make([]byte, 600)))
		synctest.Wait() // what is being handled does not count
		var sent int
		for sent = 0; n.Send(ref, "Put", make([]byte, 300)) == nil; sent++ {
		}
		require.Equal(t, 3, sent)
		require.ErrorIs(t, n.Send(ref, "Put", make([]byte, 600)), troupe.ErrMailboxFull)
		require.ErrorIs(t, n.Send(ref, "Put", make([]byte, 2000)), troupe.ErrTooLarge)
		close(hold)
		synctest.Wait()
		require.NoError(t, n.Send(ref, "Put", make([]byte, 900)))
	})
}

// A sender that waits for room gets it when there is some, also if the mailbox stays
// rather full.
func TestWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startStandalone(t, troupe.Config{CallTimeout: time.Second}, troupe.Virtual[probe]("probe", troupe.MailboxLimit(100), troupe.OnFull(troupe.Wait)))
		slow := func() error {
			time.Sleep(100 * time.Millisecond)
			return nil
		}
		for range 110 {
			start := time.Now()
			require.NoError(t, n.Send(troupe.ID("probe", 1), "Run", slow))
			require.LessOrEqual(t, time.Since(start), 130*time.Millisecond)
		}
	})
}

// TestWaitForRoomOfOneThatSlowsDown: who waits is let in soon, also if the actor was quick before
// and looks seldom who waits.
func TestWaitForRoomOfOneThatSlowsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startStandalone(t, troupe.Config{CallTimeout: time.Second}, troupe.Virtual[probe]("probe", troupe.MailboxLimit(100), troupe.OnFull(troupe.Wait)))
		turn := func(d time.Duration) func() error {
			return func() error {
				time.Sleep(d)
				return nil
			}
		}
		ref, start := troupe.ID("probe", 1), time.Now()
		require.NoError(t, n.Send(ref, "Run", turn(100*time.Millisecond)))
		synctest.Wait()
		for i := range 100 {
			d := time.Duration(0)
			if i >= 10 {
				d = 100 * time.Millisecond
			}
			require.NoError(t, n.Send(ref, "Run", turn(d)))
		}
		time.Sleep(98 * time.Millisecond)
		require.NoError(t, n.Send(ref, "Run", turn(0)))
		require.LessOrEqual(t, time.Since(start), 130*time.Millisecond)
	})
}
