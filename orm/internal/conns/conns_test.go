// SPDX-License-Identifier: MIT

package conns

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
)

func TestSlotsAdmitInOrderOfArrival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slots, admitted := NewSlots(0), make(chan int, 5)
		for i := range cap(admitted) {
			go func() {
				assert.NoError(t, slots.Enter(t.Context()))
				admitted <- i
			}()
			synctest.Wait()
		}
		slots.Resize(1)
		for i := range cap(admitted) {
			synctest.Wait()
			require.Len(t, admitted, 1)
			require.Equal(t, i, <-admitted)
			slots.Leave()
		}
	})
}

func TestPriorityPassesWaitingCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slots, admitted := NewSlots(0), make(chan int, 3)
		for i, ctx := range []context.Context{t.Context(), WithPriority(t.Context()), WithPriority(t.Context())} {
			go func() {
				assert.NoError(t, slots.Enter(ctx))
				admitted <- i
				slots.Leave()
			}()
			synctest.Wait()
		}
		slots.Resize(1)
		require.Equal(t, []int{1, 2, 0}, []int{<-admitted, <-admitted, <-admitted})
	})
}

func TestSlotsAreNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 3
		slots := NewSlots(size)
		var inside atomic.Int64
		var callers sync.WaitGroup
		for seed := range uint64(20) {
			callers.Go(func() {
				random := rand.New(rand.NewPCG(seed, 0))
				for range 200 { // with whole milliseconds, deadlines often coincide with admissions
					ctx, cancel := context.WithTimeout(t.Context(), time.Duration(1+random.IntN(5))*time.Millisecond)
					if slots.Enter(ctx) == nil {
						assert.LessOrEqual(t, inside.Add(1), int64(size))
						time.Sleep(time.Millisecond)
						inside.Add(-1)
						slots.Leave()
					}
					cancel()
				}
			})
		}
		callers.Wait()
		require.Equal(t, size, slots.Peak())
		require.Zero(t, slots.Peak())
		require.Zero(t, slots.waiting.Len())
	})
}

var errTooMany = errors.New("too many connections")

// store records the calls of a Limit.
type store struct {
	*Limit
	open, size, closed atomic.Int64
	log                bytes.Buffer
}

func newStore(t *testing.T) *store {
	s := new(store)
	s.size.Store(16)
	s.Limit = New(Config{
		Loads: 16, Others: 4, Fits: true,
		IsRefusal: func(_ context.Context, err error) bool { return errors.Is(err, errTooMany) },
		Open:      func() int { return int(s.open.Load()) },
		Resize:    func(loads int) { s.size.Store(int64(loads)) },
		CloseIdle: func() { s.closed.Add(1) },
	})
	t.Cleanup(s.Close)
	owner := &Owner{Log: slog.New(slog.NewTextHandler(&s.log, nil))}
	s.Adopt(owner.Introduce(t.Context()))
	return s
}

func (s *store) refuseOnce(t *testing.T, need Need) {
	next := errTooMany
	require.NoError(t, s.Connect(t.Context(), need, func() (err error) {
		err, next = next, nil
		return err
	}))
}

func TestFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		for _, c := range []struct{ allowed, loads int }{{100, 16}, {28, 16}, {20, 8}, {15, 5}, {5, 1}, {0, 16}} {
			require.True(t, s.NeedsFit())
			s.Fit(c.allowed)
			require.EqualValues(t, c.loads, s.size.Load(), "a limit of %d", c.allowed)
			require.False(t, s.NeedsFit())
			time.Sleep(refitAfter)
		}
	})
}

func TestRefusalShrinksThePoolForATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		s.open.Store(11)
		heldFor := func() time.Duration {
			began := time.Now()
			s.refuseOnce(t, ForLoad)
			require.EqualValues(t, 11-spare, s.size.Load())
			for s.size.Load() != 16 {
				time.Sleep(time.Second)
			}
			return time.Since(began)
		}
		for _, hold := range []time.Duration{minHold, 2 * minHold, 4 * minHold} {
			require.InDelta(t, hold+tickEvery/2, heldFor(), float64(tickEvery))
		}
		time.Sleep(time.Hour)
		require.Less(t, heldFor(), 2*minHold)
		require.Contains(t, s.log.String(), Setting)
	})
}

func TestLoadsYieldToOtherRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		s.open.Store(minKept)
		s.refuseOnce(t, ForLoad)
		require.EqualValues(t, minKept, s.size.Load())
		s.refuseOnce(t, ForOther)
		require.EqualValues(t, minKept-1, s.size.Load())
		require.Zero(t, s.closed.Load())
		s.refuseOnce(t, ForHeartbeat)
		require.EqualValues(t, 1, s.closed.Load())
	})
}

func TestWaitForAFullServerEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, began := newStore(t), time.Now()
		err := s.Connect(t.Context(), ForLoad, func() error { return errTooMany })
		require.ErrorIs(t, err, identity.ErrFull)
		require.ErrorIs(t, err, errTooMany)
		require.InDelta(t, maxWait, time.Since(began), float64(time.Second))

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err = s.Connect(ctx, ForLoad, func() error { return errTooMany })
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, Setting)

		require.Same(t, assert.AnError, s.Connect(t.Context(), ForLoad, func() error { return assert.AnError }))
	})
}
