// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// slowTurn is the time of each turn in slowLanes.
const slowTurn = 55 * time.Millisecond

// slowLanes keep an actor's system lane from becoming empty. They call turn in each of their turns.
var slowLanes = map[string]func(p *puppet, turn func()){
	"catch-up tick":  func(p *puppet, turn func()) { tickEvery50(p, turn, troupe.WithCoalesce(troupe.CoalesceCatchUp)) },
	"coalesced tick": func(p *puppet, turn func()) { tickEvery50(p, turn, troupe.WithCoalesce(troupe.CoalesceOnce)) },
	"two ticks": func(p *puppet, turn func()) {
		tickEvery50(p, turn)
		tickEvery50(p, turn, troupe.StartAfter(25*time.Millisecond))
	},
	"burst of timers": func(p *puppet, turn func()) {
		for range 1000 {
			p.After(time.Millisecond, func(context.Context) { turn() })
		}
	},
	"series of Do": doForever,
	"two series of futures": func(p *puppet, turn func()) {
		var ask func(error)
		ask = func(error) { p.ask(extra(1), func(err error) { turn(); ask(err) }, "Work", time.Duration(0)) }
		ask(nil)
		ask(nil)
	},
	"two series of Go": func(p *puppet, turn func()) {
		var begin func()
		begin = func() {
			work := func(context.Context) (int, error) { return 0, nil }
			_ = troupe.Go(p, work, func(int, error) { turn(); begin() }) // the series ends with the node
		}
		begin()
		begin()
	},
}

func tickEvery50(p *puppet, turn func(), options ...troupe.TimerOption) {
	_, err := p.Every(50*time.Millisecond, func(context.Context) { turn() }, options...)
	assert.NoError(p.stage.t, err)
}

func doForever(p *puppet, turn func()) {
	_ = p.Do(func(context.Context) { turn(); doForever(p, turn) }) // the series ends with the actor
}

// turnEnds counts the calls of TurnEnd, which make documents save.
type turnEnds struct{ atomic.Int64 }

func (e *turnEnds) TurnEnd()                       { e.Add(1) }
func (*turnEnds) Deactivate(context.Context) error { return nil }

func TestSlowTurnsStarveNoMessageSaveOrStop(t *testing.T) {
	for name, begin := range slowLanes {
		t.Run(name, func(t *testing.T) {
			onBothStages(t, func(t *testing.T, s *puppetStage) {
				var turns atomic.Int64
				var ends turnEnds
				s.call(func(_ context.Context, p *puppet) {
					p.Attach(&ends)
					begin(p, func() {
						p.gold = turns.Add(1)
						time.Sleep(slowTurn)
					})
				})
				time.Sleep(3 * time.Second)
				require.Greater(t, turns.Load(), int64(50))
				require.GreaterOrEqual(t, ends.Load(), turns.Load()-2)

				for range 1000 {
					s.send(func(context.Context, *puppet) {})
				}
				require.LessOrEqual(t, s.ping(), 5*slowTurn)
				require.LessOrEqual(t, s.ping(), 3*slowTurn)

				require.Less(t, s.stop(), 12*time.Second)
				require.Equal(t, turns.Load(), s.savedGold(star.ID))
			})
		})
	}
}

func TestSlowTurnsDelayNoRequestOfTheActor(t *testing.T) {
	for name, request := range map[string]func(*puppet){"Stop": (*puppet).Stop, "Passivate": (*puppet).Passivate, "Fenced": (*puppet).Fenced} {
		for _, lane := range []string{"catch-up tick", "series of Do"} {
			t.Run(name+"/"+lane, func(t *testing.T) {
				onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
					s.call(func(_ context.Context, p *puppet) { slowLanes[lane](p, func() { time.Sleep(slowTurn) }) })
					time.Sleep(10 * time.Second)
					s.call(func(_ context.Context, p *puppet) { request(p) })
					time.Sleep(time.Second)
					require.Zero(t, s.home.Active("star"))
				})
			})
		}
	}
}

func TestMessageRunsBetweenTwoSlowTimers(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) {
			for range 2 {
				p.After(time.Second, func(context.Context) { time.Sleep(4 * time.Second) })
			}
		})
		time.Sleep(2 * time.Second)
		require.InDelta(t, 3*time.Second, s.ping(), float64(100*time.Millisecond))
	})
}

func TestMessagesStarveNoLateTimer(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		var ticks, handled atomic.Int64
		s.call(func(_ context.Context, p *puppet) {
			slowLanes["catch-up tick"](p, func() { ticks.Add(1); time.Sleep(slowTurn) })
		})
		for range 2000 {
			s.send(func(context.Context, *puppet) { handled.Add(1); time.Sleep(5 * time.Millisecond) })
		}
		time.Sleep(10 * time.Second)
		require.InDelta(t, 5*time.Second/slowTurn, ticks.Load(), 10)
		require.InDelta(t, 1000, handled.Load(), 100)
	})
}

func TestTurnsWithoutDurationStarveNoMessage(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		var turns atomic.Int64
		s.call(func(_ context.Context, p *puppet) {
			assert.NoError(t, troupe.SendFrom(p, star, "Run", s.number(func(_ context.Context, p *puppet) { p.Fenced() })))
			doForever(p, func() {
				if turns.Add(1) == 100_000 {
					p.Fenced()
				}
			})
		})
		time.Sleep(time.Second)
		require.Less(t, turns.Load(), int64(10_000))
	})
}

func TestFenceEndsALateActorBeforeItsNextTurn(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) {
			for i := range 10 {
				assert.NoError(t, p.Do(func(context.Context) {
					s.note(strconv.Itoa(i))
					time.Sleep(slowTurn)
					if i == 2 {
						p.Fenced()
					}
				}))
			}
		})
		s.send(func(context.Context, *puppet) { s.note("message") })
		time.Sleep(time.Second)
		require.Equal(t, []string{"0", "1", "2"}, s.noted())
	})
}

func TestDoKeepsItsPriorityBesideSlowTimers(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) { slowLanes["two ticks"](p, func() { time.Sleep(slowTurn) }) })
		time.Sleep(time.Second)
		s.send(func(_ context.Context, p *puppet) {
			assert.NoError(t, p.Do(func(context.Context) {
				assert.NoError(t, p.Do(func(context.Context) { s.note("Do") }))
			}))
		})
		s.call(func(context.Context, *puppet) { s.note("message") })
		require.Equal(t, []string{"Do", "message"}, s.noted())
	})
}

// Each extra responds to the star, and then sends it a message. The star needs 5 s for the replies.
func TestBurstOfRepliesKeepsItsOrderAndDelaysNoOtherCaller(t *testing.T) {
	const extras = 100
	for _, notice := range []string{"none", "one-way", "call"} {
		t.Run(notice, func(t *testing.T) {
			onBothStages(t, func(t *testing.T, s *puppetStage) {
				s.call(func(_ context.Context, p *puppet) {
					for id := range int64(extras) {
						name := strconv.FormatInt(id, 10)
						p.ask(extra(id), func(err error) {
							assert.NoError(t, err)
							s.note("reply " + name)
							time.Sleep(50 * time.Millisecond)
						}, "Work", time.Second)
						noted := s.number(func(context.Context, *puppet) { s.note("notice " + name) })
						assert.NoError(t, troupe.SendFrom(p, extra(id), "Run", s.number(func(_ context.Context, p *puppet) {
							switch notice {
							case "one-way":
								assert.NoError(t, troupe.SendFrom(p, star, "Run", noted))
							case "call":
								p.ask(star, func(err error) { assert.NoError(t, err) }, "Run", noted)
							}
						})))
					}
				})
				time.Sleep(2 * time.Second)
				if notice == "none" {
					require.LessOrEqual(t, s.ping(), 100*time.Millisecond)
					return
				}
				time.Sleep(5 * time.Second)
				notes := s.noted()
				require.Len(t, notes, 2*extras)
				for id := range extras {
					name := strconv.Itoa(id)
					require.Less(t, slices.Index(notes, "reply "+name), slices.Index(notes, "notice "+name))
				}
			})
		})
	}
}

func TestSlowMessagesDelayNoSave(t *testing.T) {
	onBothStages(t, func(t *testing.T, s *puppetStage) {
		var ends turnEnds
		s.call(func(_ context.Context, p *puppet) { p.Attach(&ends) })
		for range 50 {
			require.NoError(t, s.home.Send(star, "Work", 100*time.Millisecond))
		}
		for range 9 {
			before := ends.Load()
			time.Sleep(500 * time.Millisecond)
			require.Greater(t, ends.Load(), before)
		}
	})
}

// The messages wait for the claim of the star, and so are not in its mailbox.
func TestBacklogOfAnActivationDelaysNoTimerAndKeepsItsOrder(t *testing.T) {
	onClusterStage(t, func(t *testing.T, s *puppetStage) {
		var ticks atomic.Int64
		var want []string
		s.send(func(_ context.Context, p *puppet) { tickEvery50(p, func() { ticks.Add(1) }) })
		for i := range 100 {
			name := strconv.Itoa(i)
			want = append(want, name)
			s.send(func(context.Context, *puppet) {
				s.note(name)
				time.Sleep(20 * time.Millisecond)
				if i == 70 {
					panic("a bug")
				}
			})
		}
		time.Sleep(time.Second)
		require.Greater(t, ticks.Load(), int64(15))
		s.ping()
		require.Equal(t, want, s.noted())
	})
}

func TestTapRecordsTheMessagesOfALateActor(t *testing.T) {
	onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
		s.call(func(_ context.Context, p *puppet) { slowLanes["two ticks"](p, func() { time.Sleep(slowTurn) }) })
		_, err := s.home.Inspect().Messages(bg, star, 0)
		require.NoError(t, err)
		time.Sleep(time.Second)
		for range 5 {
			require.LessOrEqual(t, s.ping(), 2*slowTurn)
		}
		messages, err := s.home.Inspect().Messages(bg, star, 0)
		require.NoError(t, err)
		require.Len(t, messages, 5)
	})
}
