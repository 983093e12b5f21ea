// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func TestStopRunsEachContinuationBeforeTheSave(t *testing.T) {
	onBothStages(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) {
			refund := func(want error) func(error) {
				return func(err error) {
					assert.ErrorIs(t, err, want)
					assert.NoError(t, p.Do(func(context.Context) { p.gold++ }))
					assert.NoError(t, troupe.SendFrom(p, extra(2), "Run", s.number(func(context.Context, *puppet) { s.note("sent") })))
				}
			}
			p.ask(extra(1), refund(troupe.ErrCanceled), "Keep")
			p.ask(extra(1), refund(troupe.ErrCanceled), "Keep")
			work := func(ctx context.Context) (int, error) {
				<-ctx.Done()
				time.Sleep(100 * time.Millisecond)
				return 0, ctx.Err()
			}
			assert.NoError(t, troupe.Go(p, work, func(_ int, err error) { refund(context.Canceled)(err) }))
		})
		time.Sleep(time.Second)
		require.Less(t, s.stop(), 7*time.Second)
		require.EqualValues(t, 3, s.savedGold(star.ID))
		require.Len(t, s.noted(), 3)
	})
}

func TestStopRunsShortWorkToItsEnd(t *testing.T) {
	onBothStages(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) {
			work := func(ctx context.Context) (int64, error) {
				time.Sleep(100 * time.Millisecond)
				return 1, ctx.Err()
			}
			assert.NoError(t, troupe.Go(p, work, func(gold int64, err error) {
				assert.NoError(t, err)
				p.gold = gold
			}))
		})
		s.stop()
		require.EqualValues(t, 1, s.savedGold(star.ID))
	})
}

func TestStopOfTheLastNodeRunsContinuations(t *testing.T) {
	onClusterStage(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) { p.ask(star, func(error) { p.gold++ }, "Keep") })
		s.cluster.Isolate(1)
		s.stopWithoutQuorum()
		require.EqualValues(t, 1, s.savedGold(star.ID))
	})
}

func (s *puppetStage) stopWithoutQuorum() {
	ctx, cancel := context.WithTimeout(bg, 30*time.Second)
	defer cancel()
	_ = s.home.Stop(ctx) // the node cannot release its lease
	s.cluster.Crash(1)
}

func TestRetriesDoNotPreventAStop(t *testing.T) {
	const endless = 10_000 // virtual time would stand still in a loop
	for name, retry := range map[string]func(p *puppet, again func()){
		"at once": func(_ *puppet, again func()) { again() },
		"by Do":   func(p *puppet, again func()) { assert.NoError(t, p.Do(func(context.Context) { again() })) },
		"by a message": func(p *puppet, again func()) {
			_ = troupe.SendFrom(p, star, "Run", p.stage.number(func(_ context.Context, next *puppet) { // a stopping node may refuse it
				if next == p {
					again()
				}
			}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBothStages(t, func(t *testing.T, s *puppetStage) {
				var runs atomic.Int64
				s.call(func(_ context.Context, p *puppet) {
					var search func()
					search = func() {
						p.ask(extra(1), func(error) {
							if p.gold = runs.Add(1); p.gold < endless {
								retry(p, search)
							}
						}, "Keep")
					}
					search()
				})
				require.Less(t, s.stop(), 7*time.Second)
				require.Positive(t, runs.Load())
				require.Less(t, runs.Load(), int64(20))
				require.Equal(t, runs.Load(), s.savedGold(star.ID))
				if name == "at once" {
					require.Contains(t, strings.Join(s.log.take(), "\n"), "actor leaves without its last continuation")
					require.EqualValues(t, 1, s.home.Count("extra", troupe.CountDropStopped))
				}
			})
		})
	}
}

func TestFewRetriesFinishDuringAStop(t *testing.T) {
	onBothStages(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) {
			var search func(retries int)
			search = func(retries int) {
				p.ask(extra(1), func(error) {
					if retries > 0 {
						search(retries - 1)
						return
					}
					p.gold++
					assert.NoError(t, troupe.SendFrom(p, extra(1), "Work", time.Duration(0)))
				}, "Keep")
			}
			search(5)
		})
		s.stop()
		require.EqualValues(t, 1, s.savedGold(star.ID))
		require.NotContains(t, strings.Join(s.log.take(), "\n"), "continuation")
	})
}

func TestRetriesOfGoDoNotPreventAStop(t *testing.T) {
	onBothStages(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) {
			var begin func()
			begin = func() {
				work := func(ctx context.Context) (int, error) { <-ctx.Done(); return 0, ctx.Err() }
				err := troupe.Go(p, work, func(int, error) {
					if p.gold++; p.gold < 10_000 {
						begin()
					}
				})
				if err != nil {
					assert.ErrorIs(t, err, troupe.ErrStopped)
				}
			}
			begin()
		})
		require.Less(t, s.stop(), 7*time.Second)
		require.EqualValues(t, 1, s.savedGold(star.ID))
	})
}

func TestBlockingCallsDoNotPreventAMove(t *testing.T) {
	onClusterStage(t, func(t *testing.T, s *puppetStage) {
		for range 10 {
			s.send(func(ctx context.Context, p *puppet) {
				if p.Node() != s.home {
					s.note("moved")
					return
				}
				ctx, cancel := context.WithTimeout(ctx, time.Minute)
				defer cancel()
				assert.ErrorIs(t, troupe.CallFrom(ctx, p, extra(1), "Keep", nil), troupe.ErrCanceled)
				p.gold++
			})
		}
		time.Sleep(time.Second)
		require.Less(t, s.stop(), 7*time.Second)
		require.EqualValues(t, 1, s.savedGold(star.ID))
		require.Len(t, s.noted(), 9)
	})
}

func TestStopInterruptsNoCallThatEndsSoon(t *testing.T) {
	onClusterStage(t, func(t *testing.T, s *puppetStage) {
		s.send(func(ctx context.Context, p *puppet) {
			time.Sleep(2 * time.Second)
			assert.NoError(t, troupe.CallFrom(ctx, p, extra(1), "Work", nil, 4*time.Second))
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			assert.NoError(t, troupe.CallFrom(ctx, p, extra(1), "Work", nil, 2*time.Second))
			p.gold++
		})
		time.Sleep(100 * time.Millisecond)
		s.stop()
		require.EqualValues(t, 1, s.savedGold(star.ID))
	})
}

func TestMoveLetsOverlappingCallsEnd(t *testing.T) {
	for _, by := range []string{"timer", "message"} {
		t.Run(by, func(t *testing.T) {
			onClusterStage(t, func(t *testing.T, s *puppetStage) {
				var begun, ended atomic.Int64
				ask := func(_ context.Context, p *puppet) {
					if p.Node() == s.home {
						p.ask(extra(begun.Add(1)%4), func(err error) { assert.NoError(t, err); ended.Add(1) }, "Work", 80*time.Millisecond)
					}
				}
				tick, actor := ask, star
				if by == "message" {
					number := s.number(ask)
					actor, tick = extra(9), func(_ context.Context, p *puppet) { assert.NoError(t, troupe.SendFrom(p, star, "Run", number)) }
				}
				require.NoError(t, s.home.Call(bg, actor, "Run", nil, s.number(func(ctx context.Context, p *puppet) {
					tickEvery50(p, func() { tick(ctx, p) })
				})))
				time.Sleep(time.Second)
				require.Less(t, s.stop(), 2*time.Second)
				require.Equal(t, begun.Load(), ended.Load())
			})
		})
	}
}

func TestPassivateWaitsForAFuture(t *testing.T) {
	onBothStages(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) {
			p.ask(extra(1), func(error) { p.gold++ }, "Work", time.Second)
			p.Passivate()
		})
		time.Sleep(2 * time.Second)
		require.Zero(t, s.home.Active("star"))
		require.EqualValues(t, 1, s.savedGold(star.ID))
	})
}
