// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A call that waits for room ends with Config.CallTimeout too.
func TestCallThatWaitsForRoomTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{CallTimeout: time.Second}, Virtual[probe]("probe", MailboxLimit(1), OnFull(Wait)))
		gate := make(chan struct{})
		ref := ID("probe", 1)
		require.NoError(t, n.Send(ref, "Run", func(context.Context, *probe) error { <-gate; return nil }))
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

// A call that the sweeper has ended while it waited for room is not used again.
func TestCallEndedWhileItWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", MailboxLimit(1), OnFull(Wait)), Virtual[probe]("other"))
		gate := make(chan struct{})
		ref := ID("probe", 1)
		require.NoError(t, n.Send(ref, "Run", func(context.Context, *probe) error { <-gate; return nil }))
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
			require.NoError(t, do(t, n, ID("other", int64(i)), func(context.Context, *probe) error {
				time.Sleep(time.Millisecond)
				ran = true
				return nil
			}))
			require.True(t, ran, "the reply came before the handler ran")
		}
	})
}

func TestOrderFromOneSender(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	const count = 20000
	for i := range count {
		require.NoError(t, n.Send(ID("probe", 1), "Note", int64(i)))
		if i%1000 == 0 {
			runtime.Gosched()
		}
	}
	var log []int64
	require.NoError(t, n.Call(bg, ID("probe", 1), "Log", &log))
	for i, v := range log[:len(log)-1] {
		require.Equal(t, v+1, log[i+1])
	}
}

func TestMailboxBounds(t *testing.T) {
	for _, policy := range []Overflow{Refuse, DropOldest, Wait} {
		t.Run(fmt.Sprint(policy), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				var dead []DeadLetter
				n := startNode(t, Config{DeadLetter: letters(&dead, &mu), CallTimeout: 300 * time.Millisecond},
					Virtual[probe]("probe", MailboxLimit(10), OnFull(policy)))
				ref := ID("probe", 1)
				started, release := make(chan struct{}), make(chan struct{})
				require.NoError(t, n.Send(ref, "Run", func(context.Context, *probe) error {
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
				case Refuse:
					require.ErrorIs(t, n.Send(ref, "Note", 10), ErrMailboxFull)
					require.ErrorIs(t, n.Call(bg, ref, "Note", nil, 10), ErrMailboxFull)
					want = []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}
				case DropOldest:
					require.NoError(t, n.Send(ref, "Note", 10))
					want = []int64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}
				case Wait:
					require.ErrorIs(t, n.Send(ref, "Note", 99), ErrMailboxFull, "after CallTimeout")
					sent := make(chan error)
					go func() { sent <- n.Send(ref, "Note", 10) }()
					want = []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10}
					close(release)
					require.NoError(t, <-sent)
				}
				if policy != Wait {
					close(release)
				}
				synctest.Wait()
				require.Zero(t, n.kindOf("probe").registry.get(1, "").depth())
				var log []int64
				require.NoError(t, n.Call(bg, ref, "Log", &log))
				require.Equal(t, want, log)
				mu.Lock()
				defer mu.Unlock()
				require.NotEmpty(t, dead)
				require.ErrorIs(t, dead[0].Reason, ErrMailboxFull)
			})
		})
	}
}

type blob struct {
	Actor
	hold chan struct{}
}

func (b *blob) Put(_ context.Context, data []byte) error {
	<-b.hold
	return nil
}

func TestMailboxBoundByBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Local[blob]("blob", MailboxBytes(1000)))
		hold := make(chan struct{})
		ref, err := Spawn(n, "blob", func(b *blob) { b.hold = hold })
		require.NoError(t, err)
		require.NoError(t, n.Send(ref, "Put", make([]byte, 600)))
		synctest.Wait() // what is being handled does not count
		var sent int
		for sent = 0; n.Send(ref, "Put", make([]byte, 300)) == nil; sent++ {
		}
		require.Equal(t, 3, sent)
		require.ErrorIs(t, n.Send(ref, "Put", make([]byte, 600)), ErrMailboxFull)
		require.ErrorIs(t, n.Send(ref, "Put", make([]byte, 2000)), ErrTooLarge)
		close(hold)
		synctest.Wait()
		require.NoError(t, n.Send(ref, "Put", make([]byte, 900)))
	})
}

// A sender that waits for room gets it when there is some, also if the mailbox stays
// rather full.
func TestWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{CallTimeout: time.Second}, Virtual[probe]("probe", MailboxLimit(100), OnFull(Wait)))
		slow := func(context.Context, *probe) error {
			time.Sleep(100 * time.Millisecond)
			return nil
		}
		for range 110 {
			start := time.Now()
			require.NoError(t, n.Send(ID("probe", 1), "Run", slow))
			require.LessOrEqual(t, time.Since(start), 130*time.Millisecond)
		}
	})
}

// TestWaitForRoomOfOneThatSlowsDown: who waits is let in soon, also if the actor was quick before
// and looks seldom who waits.
func TestWaitForRoomOfOneThatSlowsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{CallTimeout: time.Second}, Virtual[probe]("probe", MailboxLimit(100), OnFull(Wait)))
		turn := func(d time.Duration) func(context.Context, *probe) error {
			return func(context.Context, *probe) error {
				time.Sleep(d)
				return nil
			}
		}
		ref, start := ID("probe", 1), time.Now()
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
