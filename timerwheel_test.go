// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/internal/core/wheel"
	"github.com/troupe-go/troupe/internal/cputime"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// Firings of a tick keep the order in which their timers were armed, and do not go
// before what was in the system lane already.
func TestTimersOfATickKeepTheirOrder(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		var seen []int
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			for i := range 6 {
				p.After(100*time.Millisecond, func(context.Context) {
					seen = append(seen, i)
					if i%2 == 0 {
						_ = p.Do(func(context.Context) { seen = append(seen, 10+i) })
					}
				})
			}
			return nil
		}))
		time.Sleep(time.Second)
		synctest.Wait()
		require.Equal(t, []int{0, 10, 1}, seen[:3])
		seen = slices.DeleteFunc(seen, func(i int) bool { return i >= 10 })
		require.Equal(t, []int{0, 1, 2, 3, 4, 5}, seen)
	})
}

// A timer that is alone in its tick needs no second timer.
func TestLoneTimerArmsNoCheck(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		fired := make(chan struct{})
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			p.After(100*time.Millisecond, func(context.Context) { close(fired) })
			return nil
		}))
		<-fired
		synctest.Wait()
		n.timers.mu.Lock()
		defer n.timers.mu.Unlock()
		require.Empty(t, n.timers.spare, "a batch has run, with its lateTimer")
	})
}

// The end of an actor in the middle of its firings of a tick voids the rest of them,
// and nobody else's.
func TestTimersOfATickEndWithTheActor(t *testing.T) {
	for name, end := range map[string]func(){"panic": func() { panic("in a timer") }, "exit": runtime.Goexit} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
				var fired [3]atomic.Int32
				for a := range fired {
					require.NoError(t, do(t, n, ID("probe", int64(a)), func(_ context.Context, p *probe) error {
						for i := range 5 {
							p.After(100*time.Millisecond, func(context.Context) {
								fired[a].Add(1)
								if a == 1 && i == 2 {
									end()
								}
							})
						}
						return nil
					}))
				}
				time.Sleep(time.Second)
				synctest.Wait()
				require.EqualValues(t, 5, fired[0].Load())
				require.EqualValues(t, 3, fired[1].Load())
				require.EqualValues(t, 5, fired[2].Load())
			})
		})
	}
}

// Slow firings of a tick are shared by workers.
func TestSlowTimersAreShared(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		var last atomic.Int64
		var fired atomic.Int32
		start := time.Now()
		for i := range 100 {
			require.NoError(t, do(t, n, ID("probe", int64(i)), func(_ context.Context, p *probe) error {
				p.After(100*time.Millisecond, func(context.Context) {
					time.Sleep(time.Millisecond)
					fired.Add(1)
					last.Store(int64(time.Since(start)))
				})
				return nil
			}))
		}
		time.Sleep(time.Second)
		synctest.Wait()
		require.EqualValues(t, 100, fired.Load())
		require.Less(t, time.Duration(last.Load()), 150*time.Millisecond, "one worker needs 100 ms after the tick")
	})
}

// Batches are used again, and no firing is lost or doubled meanwhile.
func TestBatchesAreUsedAgain(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		var fired [50]int
		for i := range fired {
			require.NoError(t, do(t, n, ID("probe", int64(i)), func(_ context.Context, p *probe) error {
				var tm Timer
				var err error
				tm, err = p.Every(10*time.Millisecond, func(context.Context) {
					if fired[i]++; fired[i] == 100 {
						tm.Stop()
					}
				})
				return err
			}))
		}
		time.Sleep(3 * time.Second)
		synctest.Wait()
		for i := range fired {
			require.Equal(t, 100, fired[i])
		}
		nt := n.timers
		nt.mu.Lock()
		defer nt.mu.Unlock()
		require.NotEmpty(t, nt.spare)
		require.LessOrEqual(t, len(nt.spare), maxSpareBatches)
		for _, b := range nt.spare {
			require.Empty(t, b.items)
			require.Nil(t, b.items[:1][0].Timer, "a spare batch keeps a timer alive")
		}
	})
}

// A cron timer whose wait is over before its time, because the wall clock was set back,
// waits for that time.
func TestCronBeforeItsTime(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		var fired []time.Time
		require.NoError(t, do(t, n, ID("probe", 1), func(ctx context.Context, p *probe) error {
			timer, err := p.Cron("2/4 * * * *", nil, func(context.Context) { fired = append(fired, time.Now().UTC()) })
			if err != nil {
				return err
			}
			timer.fire(ctx)
			return nil
		}))
		time.Sleep(12 * time.Minute)
		synctest.Wait()
		require.Len(t, fired, 3)
		for _, at := range fired {
			require.Equal(t, 2*time.Minute, at.Sub(at.Truncate(4*time.Minute)).Truncate(time.Second))
		}
	})
}

// An interval does not depend on the wall clock.
func TestCronEveryIsAnInterval(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		fired := 0
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			timer, err := p.Cron("@every 1s", nil, func(context.Context) { fired++ })
			if err == nil {
				timer.due = time.Now().Add(time.Hour) // as if the clock had been set back
			}
			return err
		}))
		time.Sleep(3500 * time.Millisecond)
		synctest.Wait()
		require.Equal(t, 3, fired)
	})
}

func TestTimersOnTheTurn(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		ref := ID("probe", 1)
		var fired []time.Duration
		start := time.Now()
		require.NoError(t, do(t, n, ref, func(_ context.Context, p *probe) error {
			p.After(50*time.Millisecond, func(context.Context) { fired = append(fired, time.Since(start)) })
			stopped := p.After(60*time.Millisecond, func(context.Context) { t.Error("stopped timer fired") })
			require.True(t, stopped.Stop())
			require.False(t, stopped.Stop())
			_, err := p.Every(100*time.Millisecond, func(context.Context) { fired = append(fired, time.Since(start)) })
			require.NoError(t, err)
			_, err = p.Every(0, func(context.Context) {})
			require.ErrorIs(t, err, ErrBadPeriod)
			_, err = p.Every(-time.Second, func(context.Context) {})
			require.ErrorIs(t, err, ErrBadPeriod)
			return nil
		}))
		time.Sleep(520 * time.Millisecond)
		synctest.Wait()
		require.NoError(t, n.Call(bg, ref, "Note", nil, 1))
		require.Len(t, fired, 6)
		for i, at := range fired {
			want := []time.Duration{50, 100, 200, 300, 400, 500}[i] * time.Millisecond
			require.GreaterOrEqual(t, at, want)
			require.LessOrEqual(t, at, want+20*time.Millisecond)
		}
		// A passivated actor's timers are void, and leave the wheel.
		n.kindOf("probe").registry.get(1, "").passivate()
		synctest.Wait()
		before := len(fired)
		time.Sleep(10 * time.Second)
		synctest.Wait()
		require.Len(t, fired, before)
		armed, _ := driverOf(n.timers).Armed()
		require.Zero(t, armed)
	})
}

// A timer whose handler blocks must not hold up the timers of other actors.
func TestBlockedTimerHoldsUpNobody(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		release := make(chan struct{})
		var fired atomic.Int32
		for i := range 200 {
			require.NoError(t, do(t, n, ID("probe", int64(i)), func(_ context.Context, p *probe) error {
				p.After(100*time.Millisecond, func(context.Context) {
					if i%10 == 0 {
						<-release
					}
					fired.Add(1)
				})
				return nil
			}))
		}
		time.Sleep(2 * time.Second)
		synctest.Wait()
		require.EqualValues(t, 180, fired.Load())
		close(release)
		synctest.Wait()
		require.EqualValues(t, 200, fired.Load())
	})
}

func TestPanicInTimer(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		ref := ID("probe", 1)
		require.NoError(t, do(t, n, ref, func(_ context.Context, p *probe) error {
			_, err := p.Every(time.Second, func(context.Context) { panic("tick") })
			return err
		}))
		time.Sleep(10 * time.Second)
		synctest.Wait()
		require.EqualValues(t, 1, n.Count("probe", CountPanics), "the instance is gone, and its timer with it")
		require.NoError(t, n.Call(bg, ref, "Note", nil, 1))
	})
}

func TestCronOnTheTurn(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		var at []time.Time
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			_, err := p.Cron("61 * * * *", nil, nil)
			require.Error(t, err)
			_, err = p.Cron("*/15 * * * *", nil, func(context.Context) { at = append(at, time.Now()) })
			return err
		}))
		time.Sleep(61 * time.Minute)
		synctest.Wait()
		require.NoError(t, n.Call(bg, ID("probe", 1), "Note", nil, 1))
		require.Len(t, at, 4)
		for _, v := range at {
			require.Zero(t, v.Minute()%15)
			require.Less(t, v.Second(), 1)
		}
	})
}

// A stopped cron timer does not fire again, whatever the moment.
func TestCronStopInItsOwnFiring(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe"))
		var fired atomic.Int32
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			var c *CronTimer
			var err error
			c, err = p.Cron("* * * * * *", nil, func(context.Context) { fired.Add(1); c.Stop() })
			return err
		}))
		time.Sleep(10 * time.Second)
		synctest.Wait()
		require.EqualValues(t, 1, fired.Load())
	})
}

func TestTimerOptions(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		begun := time.Now()
		var at []time.Duration
		caughtUp := 0
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			_, err := p.Every(10*time.Second, func(context.Context) { at = append(at, time.Since(begun)) }, StartAfter(time.Second))
			_, err2 := p.Every(time.Second, func(context.Context) { caughtUp++ }, WithCoalesce(CoalesceCatchUp))
			return errors.Join(err, err2)
		}))
		time.Sleep(12 * time.Second)
		synctest.Wait()
		require.Len(t, at, 2)
		require.InDelta(t, time.Second, at[0], float64(20*time.Millisecond))
		require.InDelta(t, 11*time.Second, at[1], float64(20*time.Millisecond))
		before := caughtUp
		require.NoError(t, do(t, n, ID("probe", 1), func(context.Context, *probe) error { time.Sleep(4 * time.Second); return nil }))
		synctest.Wait()
		require.InDelta(t, 4, caughtUp-before, 1, "firings that a long turn held up are made up for")
	})
}

func TestCatchUpWarnsAtItsLimit(t *testing.T) {
	for name, c := range map[string]struct {
		hold  time.Duration
		warns bool
	}{"below": {9 * time.Second, false}, "above": {30 * time.Second, true}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const period = 10 * time.Millisecond
				var log bytes.Buffer
				n := startNode(t, Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), CallTimeout: time.Minute}, Virtual[probe]("probe"))
				var fired atomic.Int64
				require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
					_, err := p.Every(period, func(context.Context) { fired.Add(1) }, WithCoalesce(CoalesceCatchUp))
					time.Sleep(c.hold)
					return err
				}))
				synctest.Wait()
				require.InDelta(t, min(int(c.hold/period), wheel.MaxCatchUpFirings), fired.Load(), 1)
				require.NoError(t, n.Stop(t.Context()))
				require.Equal(t, c.warns, bytes.Contains(log.Bytes(), []byte("timer is too far behind")), log.String())
			})
		})
	}
}

// ticking is an actor with many timers.
type ticking struct {
	Actor
	fired int64
}

// Fired is its only handler.
func (a *ticking) Fired(context.Context) (int64, error) { return a.fired, nil }

// BenchmarkActorTimers is BenchmarkTimerPeriodic with the timers of 2,000 actors,
// which fire on their turns: those of one actor in the same tick, or at any time. One
// op is 3 s.
func BenchmarkActorTimers(b *testing.B) {
	b.Run("together", func(b *testing.B) { benchmarkActorTimers(b, 100) })
	b.Run("spread", func(b *testing.B) { benchmarkActorTimers(b, 1) })
}

func benchmarkActorTimers(b *testing.B, together int) {
	const n, perActor, period, span = 200_000, 100, time.Second, 3 * time.Second
	node := startNode(b, Config{}, Local[ticking]("ticking"))
	refs := make([]Ref, n/perActor)
	for i := range refs {
		ref, err := Spawn(node, "ticking", func(a *ticking) {
			_ = a.Do(func(context.Context) {
				for j := range perActor {
					first := period + wheel.Spread(uint64((i*perActor+j)/together), period)
					_, _ = a.Every(period, func(context.Context) { a.fired++ }, StartAfter(first))
				}
			})
		})
		if err != nil {
			b.Fatal(err)
		}
		refs[i] = ref
	}
	fired := func() (total int64) {
		for _, ref := range refs {
			var one int64
			if err := node.Call(context.Background(), ref, "Fired", &one); err != nil {
				b.Fatal(err)
			}
			total += one
		}
		return total
	}
	if cputime.Used() == 0 {
		b.Skip("the CPU time is unknown on this system")
	}
	time.Sleep(2 * period) // all have fired once
	start, used := fired(), cputime.Used()
	for range b.N {
		time.Sleep(span)
	}
	used = cputime.Used() - used
	count := fired() - start
	b.ReportMetric(float64(used)/float64(count), "cpu-ns/fire")
	b.ReportMetric(100*float64(count)/(float64(b.N)*n*float64(span/period)), "fired-%")
}

// Timers that were stopped or have fired leave no garbage.
func TestTimersReuseTheirMemory(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
		for range 100 {
			require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
				p.After(10*time.Millisecond, func(context.Context) {})
				stopped := p.After(time.Hour, func(context.Context) {})
				require.True(t, stopped.Stop())
				require.False(t, stopped.Stop())
				every, err := p.Every(time.Hour, func(context.Context) {})
				require.True(t, every.Stop())
				return err
			}))
			time.Sleep(50 * time.Millisecond)
			synctest.Wait()
		}
		places, shards := driverOf(n.timers).Free()
		require.LessOrEqual(t, places, 2*shards)
	})
}

// TestCronWhenTheClockIsSet: a timer follows the clock that is right now. What it has read from
// one that was wrong is forgotten, and a small correction repeats nothing.
func TestCronWhenTheClockIsSet(t *testing.T) {
	for _, by := range []time.Duration{
		10 * time.Second, -10 * time.Second, time.Hour, -time.Hour, 5 * time.Hour, -5 * time.Hour, 30 * 24 * time.Hour, -30 * 24 * time.Hour,
	} {
		t.Run(by.String(), func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				if cfg.Cluster != nil {
					testlevel.Long(t, "six hours of a cluster take seconds")
				}
				n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(-1)))
				var wrong atomic.Int64 // how far the clock is ahead
				wrong.Store(int64(by))
				n.wall = func() time.Time { return time.Now().Add(time.Duration(wrong.Load())) }
				var fired []time.Time
				require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
					_, err := p.Cron("0 * * * *", nil, func(context.Context) { fired = append(fired, n.wall().UTC()) })
					return err
				}))
				time.Sleep(3*time.Hour - 5*time.Second)
				synctest.Wait()
				require.InDelta(t, 3, len(fired), 1)
				wrong.Store(0)
				require.NoError(t, do(t, n, ID("probe", 1), func(context.Context, *probe) error { fired = nil; return nil }))
				time.Sleep(3 * time.Hour)
				synctest.Wait()
				var hours []int
				for _, at := range fired {
					hours = append(hours, at.Hour())
				}
				if by == 10*time.Second {
					require.Equal(t, []int{4, 5}, hours, "three o'clock had come before the correction")
				} else { // perhaps after one that is made up for
					require.Equal(t, []int{3, 4, 5}, hours[len(hours)-3:])
					require.LessOrEqual(t, len(hours), 4)
				}
			})
		})
	}
}

// TestCronThatNeverFires is told of in the log.
func TestCronThatNeverFires(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var log bytes.Buffer
		cfg.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		n := startNode(t, cfg, Virtual[probe]("probe"))
		for _, spec := range []string{"0 0 29 2 *", "0 0 31 6 *"} {
			require.NotContains(t, log.String(), "cron")
			require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
				_, err := p.Cron(spec, nil, func(context.Context) {})
				return err
			}))
		}
		require.Contains(t, log.String(), "0 0 31 6 *")
	})
}

// TestAfterKeepsItsActor: what an actor has promised itself for later comes to pass, however
// long nobody uses the actor, and whatever bounds its kind has. Then it may leave.
func TestAfterKeepsItsActor(t *testing.T) {
	for name, option := range map[string]Option{"idle": IdleAfter(time.Second), "many": MaxActive(1)} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n := startNode(t, cfg, Virtual[probe]("probe", option))
				fired := 0
				after := func(id int64, stop bool) {
					require.NoError(t, do(t, n, ID("probe", id), func(_ context.Context, p *probe) error {
						var timer Timer
						timer = p.After(time.Minute, func(context.Context) { fired++; timer.Stop() })
						if stop {
							require.True(t, timer.Stop())
							require.False(t, timer.Stop())
						}
						return nil
					}))
				}
				after(1, false)
				after(2, true)
				for id := range int64(5) {
					time.Sleep(5 * time.Second)
					require.NoError(t, n.Call(bg, ID("probe", 10+id), "Note", nil, 1))
				}
				time.Sleep(5 * time.Second)
				synctest.Wait()
				require.NotNil(t, n.kindOf("probe").registry.get(1, ""))
				require.Nil(t, n.kindOf("probe").registry.get(2, ""))
				time.Sleep(time.Minute)
				synctest.Wait()
				require.Equal(t, 1, fired)
				for id := range int64(2) {
					require.NoError(t, n.Call(bg, ID("probe", 20+id), "Note", nil, 1))
				}
				time.Sleep(time.Second)
				require.Nil(t, n.kindOf("probe").registry.get(1, ""), "it has nothing to stay for")

				after(3, false)
				require.NoError(t, do(t, n, ID("probe", 3), func(_ context.Context, p *probe) error { p.Passivate(); return nil }))
				time.Sleep(time.Second) // a cluster first releases the claim
				require.Nil(t, n.kindOf("probe").registry.get(3, ""), "it wants to leave")
			})
		})
	}
}

// TestParseCronError: the parser's error is the public one, with all that it says.
func TestParseCronError(t *testing.T) {
	_, err := ParseCron("* 24 * * *", nil)
	require.ErrorIs(t, err, ErrBadCron)
	var bad *CronError
	require.ErrorAs(t, err, &bad)
	require.Equal(t, CronError{Spec: "* 24 * * *", Field: "hour", Column: 3, Reason: "24 is not in 0-23"}, *bad)
	require.EqualError(t, err, `troupe: bad cron specification "* 24 * * *": column 3: hour: 24 is not in 0-23`)
}
