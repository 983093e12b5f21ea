// SPDX-License-Identifier: MIT

package overload

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// limiterModel is a reference model of the calls that use a Limiter.
type limiterModel struct {
	*rapid.T
	l        Limiter
	now      int64
	inFlight int
	waiting  []*waiter // in arrival order
}

func (m *limiterModel) sample(overloaded bool) {
	m.now += int64(SamplePeriod)
	m.l.Sample(overloaded, m.now)
	m.check()
}

// check records the admitted calls and verifies that they were the newest.
func (m *limiterModel) check() {
	m.Helper()
	for i, w := range slices.Backward(m.waiting) {
		if w.index >= 0 {
			if i > 0 && m.waiting[i-1].index == dequeued {
				m.Fatalf("OL5: an older call was admitted first")
			}
			continue
		}
		if i != len(m.waiting)-1 {
			m.Fatalf("OL5: the newest call is still queued")
		}
		m.waiting = m.waiting[:i]
		m.inFlight++
	}
	if m.l.inFlight != m.inFlight || m.l.queued != len(m.waiting) {
		m.Fatalf("%d in flight and %d queued, want %d and %d", m.l.inFlight, m.l.queued, m.inFlight, len(m.waiting))
	}
}

// Every queued call is admitted, newest first, or abandoned. A stalled queue opens.
func TestLimiterModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &limiterModel{T: t}
		m.l.Start(0)
		t.Repeat(map[string]func(*rapid.T){
			"enqueue": func(t *rapid.T) {
				for range rapid.IntRange(1, 200).Draw(t, "callers") {
					if w := m.l.enqueue(m.now); w != nil {
						m.waiting = append(m.waiting, w)
					} else {
						m.inFlight++
					}
				}
				m.check()
			},
			"release": func(t *rapid.T) {
				for range rapid.IntRange(0, m.inFlight).Draw(t, "calls") {
					m.inFlight--
					m.l.Release()
					m.check()
				}
			},
			"abandon": func(t *rapid.T) {
				if len(m.waiting) == 0 {
					t.Skip("the queue is empty")
				}
				i := rapid.IntRange(0, len(m.waiting)-1).Draw(t, "waiter")
				if !m.l.abandon(m.waiting[i]) {
					t.Fatal("the call was already admitted")
				}
				m.waiting = slices.Delete(m.waiting, i, i+1)
				m.check()
			},
			"sample": func(t *rapid.T) { m.sample(rapid.Bool().Draw(t, "overloaded")) },
		})
		overloaded := rapid.Bool().Draw(t, "overloaded")
		for range 150 { // OL2: no admitted call completes
			if len(m.waiting) > 0 {
				m.sample(overloaded)
			}
		}
		if len(m.waiting) > 0 {
			t.Fatalf("OL2: %d calls are still queued behind %d", len(m.waiting), m.inFlight)
		}
		for range idleTime/int64(SamplePeriod) + 1 {
			m.sample(false)
		}
		if m.l.Active() {
			t.Fatal("an idle limiter is still active")
		}
	})
}

// A queued call waits until its timeout, its cancellation or a free slot.
func TestAcquire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Limiter
		l.Start(0)
		for range initialLimit {
			if err := l.Acquire(t.Context(), 0, time.Minute); err != nil {
				t.Fatal(err)
			}
		}
		begun := time.Now()
		err := l.Acquire(t.Context(), 0, time.Second)
		if !errors.Is(err, ErrRejected) || time.Since(begun) != time.Second {
			t.Errorf("got %v after %v, want ErrRejected after 1s", err, time.Since(begun))
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := l.Acquire(ctx, 0, time.Second); !errors.Is(err, ErrCanceled) {
			t.Errorf("got %v, want ErrCanceled", err)
		}
		got := make(chan error)
		go func() { got <- l.Acquire(t.Context(), 0, time.Minute) }()
		synctest.Wait()
		l.Release()
		if err := <-got; err != nil {
			t.Errorf("got %v, want a slot", err)
		}
	})
}

// A queue that overflows evicts its oldest call.
func TestQueueIsBounded(t *testing.T) {
	var l Limiter
	l.Start(0)
	var all []*waiter
	for range initialLimit + maxQueued + 2 {
		if w := l.enqueue(0); w != nil {
			all = append(all, w)
		}
	}
	if l.queued != maxQueued || all[0].index != evicted || all[1].index != evicted || all[2].index < 0 {
		t.Errorf("%d queued; indexes %d, %d, %d", l.queued, all[0].index, all[1].index, all[2].index)
	}
	if !l.abandon(all[0]) || !l.abandon(all[2]) || l.queued != maxQueued-1 {
		t.Errorf("%d queued", l.queued)
	}
}

// The retry delay grows with the number of shed calls, and shedding keeps the limiter active.
func TestShedding(t *testing.T) {
	var l Limiter
	now := int64(0)
	l.Start(now)
	for range initialLimit {
		if _, ok := l.TryAcquire(); !ok {
			t.Fatal("no slot, want a free slot")
		}
	}
	samples := func(n, calls int) (after time.Duration) {
		for range n {
			for range calls {
				after, _ = l.TryAcquire()
			}
			l.limit = 0 // no admitted call completes
			now += int64(SamplePeriod)
			l.Sample(false, now)
		}
		return after
	}
	if after := samples(2, 1); after != SamplePeriod {
		t.Errorf("retry delay of a single call: %v", after)
	}
	if after := samples(200, 10*shedTarget); after != time.Second {
		t.Errorf("retry delay during a burst: %v", after)
	}
	if !l.Active() || l.stats.delayed != 2+200*10*shedTarget {
		t.Errorf("active: %v, %d calls shed", l.Active(), l.stats.delayed)
	}
	if after := samples(100, 1); after != SamplePeriod {
		t.Errorf("retry delay after the burst: %v", after)
	}
	if samples(101, 0); l.Active() {
		t.Error("an idle limiter is still active")
	}
}

// Abandoned calls do not make the queue grow during a long overload.
func TestQueueIsCompacted(t *testing.T) {
	var l Limiter
	l.Start(0)
	for range initialLimit {
		l.enqueue(0)
	}
	const most = 4 * compactAfter
	var waiting []*waiter
	for i := range 20 * most {
		waiting = append(waiting, l.enqueue(int64(i)))
		if len(waiting) > most/2 {
			if !l.abandon(waiting[0]) {
				t.Fatal("the oldest call was admitted")
			}
			waiting = waiting[1:]
		}
		if i%16 == 0 && l.QueueDelay(int64(i)) != time.Duration(int64(i)-waiting[0].since) {
			t.Fatalf("%v is not the age of the oldest", l.QueueDelay(int64(i)))
		}
		if len(l.queue) > 2*most {
			t.Fatalf("%d entries for %d queued calls", len(l.queue), l.queued)
		}
	}
}
