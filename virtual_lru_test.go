// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/core/lru"
)

// saves is the database of a tenant.
type saves struct {
	attempts atomic.Int64
	isDown   atomic.Bool
}

type tenant struct {
	Actor
	timer Timer
	size  int64
}

func (*tenant) Ping(context.Context) error { return nil }

func (a *tenant) Grow(_ context.Context, size int64) error {
	a.size = size
	return nil
}

func (a *tenant) StateBytes() int64 { return a.size }

func (a *tenant) StayFor(_ context.Context, d time.Duration) error {
	a.timer = a.After(d, func(context.Context) {})
	return nil
}

func (a *tenant) OnDeactivate(context.Context) error {
	db, _ := Service[*saves](a)
	db.attempts.Add(1)
	if db.isDown.Load() {
		return errors.New("the database is down")
	}
	return nil
}

func startTenants(t *testing.T, cfg Config, options ...Option) (*Node, *saves) {
	n, db := startNode(t, cfg, Virtual[tenant]("tenant", options...)), new(saves)
	Provide(n, db)
	t.Cleanup(func() { db.isDown.Store(false) })
	return n, db
}

// synctest.Wait would never return if the requests caused each other.
func TestMaxActiveRestsWhileActorsStay(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n, _ := startTenants(t, cfg, MaxActive(10))
		for id := range int64(15) {
			require.NoError(t, n.Call(bg, ID("tenant", id), "StayFor", nil, 5*time.Minute))
		}
		synctest.Wait()
		require.Equal(t, 15, n.Active("tenant"))
		time.Sleep(5*time.Minute + time.Second)
		require.Equal(t, 10, n.Active("tenant"), "the timers have fired")
	})
}

func TestMaxActivePassesOverActorsThatStay(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n, _ := startTenants(t, cfg, MaxActive(3))
		require.NoError(t, n.Call(bg, ID("tenant", 0), "StayFor", nil, time.Hour))
		for id := range int64(5) {
			require.NoError(t, n.Call(bg, ID("tenant", 1+id), "Ping", nil))
			synctest.Wait()
		}
		require.Equal(t, 3, n.Active("tenant"))
		require.NotNil(t, n.kindOf("tenant").registry.get(0, ""))
	})
}

// Timer.Stop on another goroutine causes no turn of the actor.
func TestMaxActiveAsksAgainAfterATimerIsStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startTenants(t, Config{}, MaxActive(1))
		for id := range int64(2) {
			require.NoError(t, n.Call(bg, ID("tenant", id), "StayFor", nil, time.Hour))
		}
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		require.True(t, n.kindOf("tenant").registry.get(0, "").actor.(*tenant).timer.Stop())
		time.Sleep(lru.LongestStay + time.Second)
		require.Equal(t, 1, n.Active("tenant"))
	})
}

func TestMaxActiveRepeatsFailedSavesWithBackoff(t *testing.T) {
	const actors = 15
	for name, hasTraffic := range map[string]bool{"at rest": false, "with messages": true} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n, db := startTenants(t, cfg, MaxActive(10))
				db.isDown.Store(true)
				for i := range int64(3000) { // 30 s
					if hasTraffic || i < actors {
						require.NoError(t, n.Call(bg, ID("tenant", i%actors), "Ping", nil))
					}
					time.Sleep(10 * time.Millisecond)
				}
				require.Equal(t, actors, n.Active("tenant"))
				require.LessOrEqual(t, db.attempts.Load(), int64(5*actors), "at 0, 1, 3, 7 and 15 s")
				require.Greater(t, db.attempts.Load(), int64(actors))

				db.isDown.Store(false)
				time.Sleep(lru.LongestStay + time.Second)
				require.Equal(t, 10, n.Active("tenant"))
			})
		})
	}
}

// Whatever the actors do, the totals of the lru match its cells, and the kind returns to its bounds.
func TestBoundsAfterRandomUse(t *testing.T) {
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			n, db := startTenants(t, Config{}, MaxActive(8), MaxActiveBytes(1000), IdleAfter(time.Hour))
			r := rand.New(rand.NewPCG(seed, 0))
			for range 500 {
				ref := ID("tenant", r.Int64N(30))
				switch r.IntN(8) {
				case 0:
					require.NoError(t, n.Send(ref, "StayFor", time.Duration(r.IntN(5000))*time.Millisecond))
				case 1:
					db.isDown.Store(r.IntN(3) == 0)
				case 2:
					time.Sleep(time.Duration(r.IntN(700)) * time.Millisecond)
				default:
					require.NoError(t, n.Send(ref, "Grow", r.Int64N(300)))
				}
			}
			db.isDown.Store(false)
			time.Sleep(3 * lru.LongestStay)
			synctest.Wait()

			k, sum := n.kindOf("tenant"), new(atomic.Int64)
			k.registry.each(func(c *cell) { c.pushSystem(func(c *cell) { sum.Add(c.actor.(*tenant).size) }) })
			synctest.Wait()
			bytes := sum.Load()
			count, size := k.bounds.Totals()
			require.EqualValues(t, n.Active("tenant"), count, "seed %d", seed)
			require.Equal(t, bytes, size, "seed %d", seed)
			require.LessOrEqual(t, count, int64(8), "seed %d", seed)
			require.LessOrEqual(t, bytes, int64(1000), "seed %d", seed)

			time.Sleep(2 * time.Hour)
			require.Zero(t, n.Active("tenant"), "seed %d: an actor is hidden from the idle sweep", seed)
		})
	}
}

func TestIdleSweepInSlicesFindsEveryActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const actors = 3*scanSlice + 7
		n, _ := startTenants(t, Config{}, IdleAfter(time.Hour))
		k := n.kindOf("tenant")
		for id := range int64(actors) {
			require.NoError(t, n.Call(bg, ID("tenant", id), "Ping", nil))
		}
		time.Sleep(time.Minute)
		for id := int64(0); id < actors; id += 3 {
			require.NoError(t, n.Call(bg, ID("tenant", id), "Ping", nil))
		}
		synctest.Wait()
		idle := k.idleCells(30 * time.Second)
		require.Len(t, idle, actors-(actors+2)/3)
		for _, c := range idle {
			require.NotZero(t, c.key.ID%3)
		}
	})
}

func TestIdleSweepSparesActorsThatWereUsedMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startTenants(t, Config{}, IdleAfter(time.Hour))
		k := n.kindOf("tenant")
		require.NoError(t, n.Call(bg, ID("tenant", 0), "Ping", nil))
		require.NoError(t, n.Call(bg, ID("tenant", 1), "StayFor", nil, 2*time.Minute))
		time.Sleep(time.Minute)
		found := k.idleCells(30 * time.Second)
		require.Len(t, found, 2)

		time.Sleep(time.Minute + time.Second) // the timer fires
		require.NoError(t, n.Call(bg, ID("tenant", 0), "Ping", nil))
		synctest.Wait()
		passivateAll(bg, found)
		synctest.Wait()
		require.Equal(t, 2, n.Active("tenant"))
	})
}

func TestActorsThatStayDoNotDelayTheIdleSweep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const staying, idle = 20 * leaveGroup, 100
		n, _ := startTenants(t, Config{}, IdleAfter(time.Second))
		for id := range int64(staying + idle) {
			if id < staying {
				require.NoError(t, n.Send(ID("tenant", id), "StayFor", time.Hour))
			} else {
				require.NoError(t, n.Send(ID("tenant", id), "Ping"))
			}
		}
		time.Sleep(1400 * time.Millisecond)
		require.Equal(t, staying, n.Active("tenant"))
	})
}

func TestMaxActiveKeepsUpWithAFastCaller(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	n, _ := startTenants(t, Config{}, MaxActive(100))
	for id := range int64(20_000) {
		require.NoError(t, n.Call(bg, ID("tenant", id), "Ping", nil))
		require.Less(t, n.Active("tenant"), 100+4*mostLeaving)
	}
}

func TestMessageBehindASystemEntryIsCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startTenants(t, Config{})
		require.NoError(t, n.Call(bg, ID("tenant", 1), "Ping", nil))
		synctest.Wait()
		h, e, err := prepare(n, ID("tenant", 1), "Ping", nil)
		require.NoError(t, err)
		require.True(t, h.to.tryAcquire())
		h.to.pushSystemOwned(func(*cell) {})
		h.to.start(&job{env: e}, nil)
		synctest.Wait()
		require.EqualValues(t, 2, n.Count("tenant", CountTurns))
	})
}

func TestMessageBehindHousekeepingRestartsIdleTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startTenants(t, Config{}, IdleAfter(time.Minute))
		require.NoError(t, n.Call(bg, ID("tenant", 1), "Ping", nil))
		time.Sleep(40 * time.Second)
		h, e, err := prepare(n, ID("tenant", 1), "Ping", nil)
		require.NoError(t, err)
		require.True(t, h.to.tryAcquire())
		Housekeep(h.to.actor.actorBase(), time.Second, func(context.Context) {})
		time.Sleep(2 * time.Second) // the turn of Housekeep waits in the system lane
		h.to.start(&job{env: e}, nil)

		time.Sleep(50 * time.Second)
		require.Equal(t, 1, n.Active("tenant"))
		time.Sleep(30 * time.Second)
		require.Zero(t, n.Active("tenant"))
	})
}
