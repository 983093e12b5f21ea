// SPDX-License-Identifier: MIT

package admission

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

const defaultPending = 1024

// A queueTest has a Queue in virtual time, and records the outcomes of its logins.
type queueTest struct {
	Queue
	ctx  context.Context
	full atomic.Bool
	slow bool // admitted logins never end

	results  sync.Mutex
	admitted []int // numbers of logins
	refused  int
}

func testLoginQueue(t *testing.T, test func(*testing.T, *queueTest)) {
	synctest.Test(t, func(t *testing.T) {
		q := &queueTest{ctx: t.Context()}
		q.Init(defaultPending, q.full.Load)
		test(t, q)
		time.Sleep(MaxWait + releaseEvery)
		synctest.Wait()
		require.False(t, q.releasing, "an empty queue still has a timer")
	})
}

// arrive starts logins with the numbers from first on.
func (q *queueTest) arrive(stage Stage, first, count int) {
	for n := range count {
		go func(ctx context.Context) {
			ok := q.Wait(ctx, stage)
			q.results.Lock()
			defer q.results.Unlock()
			if ok && !q.slow {
				q.Leave()
			}
			if ok {
				q.admitted = append(q.admitted, first+n)
			} else {
				q.refused++
			}
		}(q.ctx)
		synctest.Wait()
	}
}

// after returns the numbers of admitted and refused logins after d.
func (q *queueTest) after(d time.Duration) [2]int {
	time.Sleep(d)
	synctest.Wait()
	q.results.Lock()
	defer q.results.Unlock()
	return [2]int{len(q.admitted), q.refused}
}

func TestLoginQueueOutwaitsShortOverloads(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.arrive(AtEndpoint, 0, 2000)
		require.Equal(t, [2]int{2000, 0}, q.after(0), "a healthy node delays no login")
		for round := range 10 {
			q.full.Store(true)
			q.arrive(AtHandshake, 0, 32)
			require.Equal(t, [2]int{2000 + 32*round, 0}, q.after(4*time.Second))
			require.False(t, q.Refusing())
			q.full.Store(false)
			require.Equal(t, [2]int{2032 + 32*round, 0}, q.after(100*time.Millisecond))
		}
	})
}

func TestLoginQueueRefusesInALastingOverload(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.full.Store(true)
		q.arrive(AtHandshake, 0, defaultPending/2+1)
		q.arrive(AtEndpoint, 0, defaultPending+1)
		require.Equal(t, [2]int{0, 2}, q.after(MaxWait-1), "the queue is bounded")
		const all = defaultPending*3/2 + 2
		require.Equal(t, [2]int{0, all}, q.after(1))
		require.True(t, q.Refusing())
		q.arrive(AtEndpoint, 0, 1)
		require.Equal(t, [2]int{0, all + 1}, q.after(0), "further logins do not wait")
		q.full.Store(false)
		q.arrive(AtEndpoint, 0, 1)
		require.Equal(t, [2]int{1, all + 1}, q.after(0))
		require.False(t, q.Refusing())
	})
}

func TestLoginQueueReleasesInOrder(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.full.Store(true)
		q.arrive(AtEndpoint, 0, 999)
		q.arrive(AtHandshake, -2, 2)
		q.full.Store(false)
		q.arrive(AtEndpoint, 999, 1) // must not overtake
		q.after(releaseEvery)
		q.results.Lock()
		first := slices.Clone(q.admitted)
		q.results.Unlock()
		require.Len(t, first, minWindow)
		require.Equal(t, -2, slices.Min(first))
		require.Equal(t, minWindow-3, slices.Max(first))
		require.Equal(t, [2]int{1002, 0}, q.after(time.Second/2))
	})
}

func TestLoginQueueFinishesWhatItHasBegun(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.slow = true
		q.arrive(AtEndpoint, -minWindow, minWindow)
		q.arrive(AtSignUp, 5, 2)
		q.arrive(AtEndpoint, 4, 1)
		q.arrive(AtReturn, 3, 1)
		q.arrive(AtReturn, 2, 1)
		q.arrive(AtHandshake, 1, 1)
		q.arrive(atRejoin, 0, 1)
		for range 7 {
			q.Leave()
			q.after(releaseEvery)
		}
		require.Equal(t, []int{0, 1, 2, 3, 4, 5, 6}, q.admitted[minWindow:])
	})
}

func TestRejoinIsNeitherPausedNorRejected(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.full.Store(true)
		q.arrive(atRejoin, 0, 1)
		require.Equal(t, [2]int{1, 0}, q.after(releaseEvery))
		time.Sleep(MaxWait)
		require.True(t, q.Refusing())
		q.Rejoin(q.ctx)
		require.Equal(t, 1, q.window.running)
	})
}

func TestSignUpsAreShedIfTheyWouldWaitInVain(t *testing.T) {
	for perRelease, shed := range map[int]bool{1: true, 5: false} {
		testLoginQueue(t, func(t *testing.T, q *queueTest) {
			q.slow = true
			q.arrive(AtSignUp, 0, 600)
			require.False(t, q.RejectsSignUps(), "a burst waits")
			for range 400 {
				for range perRelease {
					q.Leave()
				}
				q.arrive(AtSignUp, 0, perRelease)
				q.after(releaseEvery)
			}
			require.Equal(t, shed, q.RejectsSignUps())
		})
	}
}

// A pool is a database with a fixed number of connections, in virtual time.
type pool struct {
	conns     chan struct{}
	roundTrip time.Duration
}

func (p pool) query() {
	p.conns <- struct{}{}
	time.Sleep(p.roundTrip)
	<-p.conns
}

// TestLoginQueueInAFloodOfGuests offers five times the guests that a database can serve. Each step of a guest needs one query.
func TestLoginQueueInAFloodOfGuests(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, db := range []struct {
		conns     int
		roundTrip time.Duration
	}{{1, 5 * time.Millisecond}, {4, 10 * time.Millisecond}, {16, 80 * time.Millisecond}, {100, 80 * time.Millisecond}} {
		testLoginQueue(t, func(t *testing.T, q *queueTest) {
			const flood = 15 * time.Second
			p := pool{make(chan struct{}, db.conns), db.roundTrip}
			perGuest := 3 * db.roundTrip / time.Duration(db.conns)
			var completed, abandoned atomic.Int32
			var guests sync.WaitGroup
			visit := func() {
				for step, stage := range []Stage{AtSignUp, AtEndpoint, AtHandshake} {
					if !q.Wait(q.ctx, stage) {
						abandoned.Add(int32(min(step, 1)))
						return
					}
					p.query()
					q.Leave()
				}
				completed.Add(1)
			}
			var longest time.Duration // of a query for an online player
			guests.Go(func() {
				for begun := time.Now(); time.Since(begun) < flood; time.Sleep(time.Second) {
					asked := time.Now()
					p.query()
					longest = max(longest, time.Since(asked))
				}
			})
			for begun := time.Now(); time.Since(begun) < flood; time.Sleep(perGuest / 5) {
				guests.Go(visit)
			}
			share := float64(completed.Load()) / float64(flood/perGuest)
			guests.Wait()
			require.Greater(t, share, 0.85, db)
			require.Zero(t, abandoned.Load(), db)
			require.Less(t, longest, 1500*time.Millisecond, db)
		})
	}
}

func TestHangingLoginsDoNotBlockAStream(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.arrive(AtEndpoint, 0, 1000)
		for range 300 {
			require.True(t, q.Wait(q.ctx, AtEndpoint)) // and never leaves
		}
		for range 1000 {
			q.arrive(AtEndpoint, 0, 3)
			time.Sleep(releaseEvery)
		}
		require.Equal(t, [2]int{4000, 0}, q.after(2*time.Second))
	})
}

// TestLoginPaceFollowsTheCPU models a CPU that serves a fixed number of logins per release.
func TestLoginPaceFollowsTheCPU(t *testing.T) {
	for _, capacity := range []float64{3, 20, 300} {
		const releases = 3000
		var p loginPace
		p.reset()
		var backlog, served, longest float64
		for i := range releases {
			p.observe(time.Duration(backlog / capacity * float64(releaseEvery)))
			backlog += float64(p.grant(1000))
			served += min(backlog, capacity)
			backlog = max(backlog-capacity, 0)
			if i > releases/10 {
				longest = max(longest, backlog/capacity)
			}
		}
		require.Greater(t, served/(releases*capacity), 0.75, capacity)
		require.Less(t, longest, 3.0, "the backlog in releases, at a capacity of %v", capacity)
	}
}

func TestLoginQueuePacesAFlood(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.slow = true
		q.arrive(AtEndpoint, 0, 1000)
		require.Equal(t, [2]int{minWindow, 0}, q.after(0))
		require.Equal(t, [2]int{1000, 0}, q.after(3*time.Second), "slow logins do not block others")
		require.Equal(t, 1000, q.window.running)
	})
}

func TestLoginQueueForgetsCanceledLogins(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		ctx, cancel := context.WithCancel(t.Context())
		q.ctx = ctx
		q.full.Store(true)
		q.arrive(AtEndpoint, 0, 10)
		cancel()
		require.Equal(t, [2]int{0, 10}, q.after(0))
		require.Zero(t, q.lenLocked())
	})
}

// TestLoginQueueKeepsUpWithSlowLogins: the logins wait for another service, and use no CPU.
func TestLoginQueueKeepsUpWithSlowLogins(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		const spacing, loginTime, rampUp = 2 * time.Millisecond, time.Second, 5 * time.Second
		var delayed atomic.Int32
		var logins sync.WaitGroup
		for begun := time.Now(); time.Since(begun) < 4*rampUp; time.Sleep(spacing) {
			logins.Go(func() {
				arrived := time.Now()
				if !q.Wait(q.ctx, AtEndpoint) {
					t.Error("a login was refused")
					return
				}
				defer q.Leave()
				if arrived.Sub(begun) > rampUp && time.Since(arrived) > 3*releaseEvery {
					delayed.Add(1)
				}
				time.Sleep(loginTime)
			})
		}
		logins.Wait()
		require.Zero(t, delayed.Load())
	})
}

func TestLoginQueueWithoutAPendingLimit(t *testing.T) {
	testLoginQueue(t, func(t *testing.T, q *queueTest) {
		q.Init(-1, q.full.Load)
		q.slow = true
		q.arrive(AtHandshake, 0, defaultPending)
		require.Equal(t, [2]int{defaultPending, 0}, q.after(3*time.Second))
	})
}
