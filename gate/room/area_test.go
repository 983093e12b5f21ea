// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// A client sees three rows and columns of these cells.
const (
	mapSize  = 100
	cellSize = 10
)

// A zone is a script for a ring with an area. The hero of a player is the fighter with its ID.
type zone struct {
	change atomic.Pointer[func(r *cards.Ring) error] // what the commands do
	tick   func(r *cards.Ring)
	camera atomic.Pointer[[2]float32]
}

func fighter(r *cards.Ring, id int64) *cards.Fighter {
	for _, f := range r.Doc.Data.Fighters {
		if f.ID == id {
			return f
		}
	}
	return nil
}

func addFighter(r *cards.Ring, id int64, x, y float32) *cards.Fighter {
	f := &cards.Fighter{ID: id, Pos: [2]float32{x, y}}
	r.Doc.Data.Fighters = append(r.Doc.Data.Fighters, f)
	return f
}

func removeFighter(r *cards.Ring, id int64) {
	r.Doc.Data.Fighters = slices.DeleteFunc(r.Doc.Data.Fighters, func(f *cards.Fighter) bool { return f.ID == id })
}

func (z *zone) script() cards.Script {
	z.camera.Store(&[2]float32{5, 5})
	command := func(_ context.Context, r *cards.Ring, _ int32) error { return (*z.change.Load())(r) }
	return cards.Script{Command: command, Rules: func(r *cards.Ring) gameRules {
		r.Area = room.Area[cards.Fighter]{
			Grid:   live.Grid{Size: mapSize, Cell: cellSize},
			Values: func(yield func(*cards.Fighter) bool) { slices.Values(r.Doc.Data.Fighters)(yield) },
			At:     func(f *cards.Fighter) (x, y float32) { return f.Pos[0], f.Pos[1] },
			Center: func(seat room.Seat) *cards.Fighter { return fighter(r, r.PlayerAt(seat).ID) },
			Camera: func(troupe.Ref) (x, y float32) { return z.camera.Load()[0], z.camera.Load()[1] },
			Hidden: func(f *cards.Fighter) ([]troupe.Ref, bool) { return f.SeenBy, f.Hidden },
		}
		join := func(_ room.Seat, e room.Entrant[cards.Ticket]) error {
			addFighter(r, e.Player.ID, 5, 5)
			return nil
		}
		tick := func() {
			if z.tick != nil {
				z.tick(r)
			}
		}
		return gameRules{Join: join, Tick: tick, Spaces: []room.Space{&r.Area}, MaxPause: time.Minute}
	}}
}

// run sends change as a command, and waits for the next tick.
func (z *zone) run(w *ringWorld, command func(context.Context, int32) error, change func(r *cards.Ring) error) error {
	z.change.Store(&change)
	defer synctest.Sleep(200 * time.Millisecond)
	return command(w.t.Context(), 0)
}

func (z *zone) do(w *ringWorld, b *ringBot, change func(r *cards.Ring)) {
	w.t.Helper()
	require.NoError(w.t, z.run(w, b.Punch, func(r *cards.Ring) error {
		change(r)
		return nil
	}))
}

// sees returns the positions of the fighters that the client has.
func (b *ringBot) sees() map[int64][2]float32 {
	b.mu.Lock()
	defer b.mu.Unlock()
	seen := map[int64][2]float32{}
	for f := range b.fighters.All() {
		seen[f.State.ID] = f.State.Pos
	}
	return seen
}

// recordEvents returns a function that returns the nearby events since its last call.
func (b *ringBot) recordEvents() (take func() []string) {
	var events []string
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fighters.OnEvent = func(f *live.Seen[bots.FighterState], event int32, data []byte) {
		events = append(events, fmt.Sprintf("%d:%d:%s", f.State.ID, event, data))
	}
	return func() (taken []string) {
		b.mu.Lock()
		defer b.mu.Unlock()
		taken, events = events, nil
		return taken
	}
}

// expectedSight is the reference for what a client at a position sees.
func expectedSight(fighters []cards.Fighter, viewer troupe.Ref, from [2]float32) map[int64][2]float32 {
	cells := func(a, b float32) float64 {
		return math.Abs(math.Floor(float64(a/cellSize)) - math.Floor(float64(b/cellSize)))
	}
	seen := map[int64][2]float32{}
	for _, f := range fighters {
		isNear := cells(f.Pos[0], from[0]) <= 1 && cells(f.Pos[1], from[1]) <= 1
		maySee := !f.Hidden || f.ID == viewer.ID || slices.Contains(f.SeenBy, viewer)
		if isNear && maySee {
			seen[f.ID] = f.Pos
		}
	}
	return seen
}

// changeAtRandom adds, moves, hides or removes some of the fighters 1 to 20.
func changeAtRandom(r *cards.Ring, random *rand.Rand) {
	for range 6 {
		id, x, y := 1+random.Int64N(20), float32(random.IntN(45)), float32(random.IntN(45))
		if id == spectatorID {
			continue
		}
		switch f := fighter(r, id); {
		case f == nil:
			addFighter(r, id, x, y).Hidden = random.IntN(4) == 0
		case random.IntN(5) == 0:
			removeFighter(r, id)
		case random.IntN(3) == 0:
			f.Hidden, f.SeenBy = random.IntN(2) == 0, []troupe.Ref{playerRef(random.Int64N(5))}
		default:
			f.Pos = [2]float32{x, y}
		}
	}
}

const spectatorID = 4

func TestAreaShowsWhatIsNear(t *testing.T) {
	for seed := range uint64(6) {
		hasVision := seed%2 == 1
		t.Run(fmt.Sprintf("seed=%d,vision=%t", seed, hasVision), func(t *testing.T) {
			if seed > 0 {
				testlevel.Landing(t, "a simulation")
			}
			var z zone
			script := z.script()
			if hasVision {
				script = withVision(script)
			}
			inRing(t, 3, script, func(t *testing.T, w *ringWorld) {
				random := rand.New(rand.NewPCG(seed, 0))
				players := []*ringBot{w.connect(1), w.connect(2), w.connect(3)}
				w.openRing(1, 2, 3)
				spectator := w.connect(spectatorID)
				require.NoError(t, spectator.Look(t.Context(), "ring", "first"))
				for step := range 90 {
					z.camera.Store(&[2]float32{float32(random.IntN(45)), float32(random.IntN(45))})
					rollsBack := random.IntN(4) == 0
					err := z.run(w, players[0].Throw, func(r *cards.Ring) error {
						changeAtRandom(r, random)
						if rollsBack {
							return cards.ErrRefused
						}
						return nil
					})
					require.Equal(t, rollsBack, err != nil, err)
					if step%30 == 20 {
						node := step / 30
						[]func(int){w.Stop, w.Crash}[(int(seed)/2+node)%2](node)
						w.Restart(node)
						synctest.Sleep(15 * time.Second)
					}
					var fighters []cards.Fighter
					z.do(w, players[0], func(r *cards.Ring) {
						for _, f := range r.Doc.Data.Fighters {
							fighters = append(fighters, *f)
						}
					})
					require.Equal(t, expectedSight(fighters, playerRef(spectatorID), *z.camera.Load()), spectator.sees(), "step %d", step)
					for _, b := range players {
						want := map[int64][2]float32{}
						if i := slices.IndexFunc(fighters, func(f cards.Fighter) bool { return f.ID == b.id }); hasVision {
							want = expectedVision(fighters, b.id)
						} else if i >= 0 {
							want = expectedSight(fighters, playerRef(b.id), fighters[i].Pos)
						}
						require.Equal(t, want, b.sees(), "step %d, %v", step, playerRef(b.id))
					}
				}
			})
		})
	}
}

func TestAreaEventsReachNearbyClients(t *testing.T) {
	var z zone
	inRing(t, 1, z.script(), func(t *testing.T, w *ringWorld) {
		ann, bob := w.pair()
		annEvents, bobEvents := ann.recordEvents(), bob.recordEvents()
		z.do(w, ann, func(r *cards.Ring) {
			fighter(r, 2).Pos = [2]float32{95, 95}
			data := []byte("spawn")
			r.Area.Emit(addFighter(r, 10, 6, 6), 1, data)
			copy(data, "reuse")
		})
		require.Equal(t, []string{"10:1:spawn"}, annEvents())

		emitAndFail := func(fail func() error) func(*cards.Ring) error {
			return func(r *cards.Ring) error {
				r.Area.Emit(fighter(r, 10), 2, nil)
				removeFighter(r, 10)
				return fail()
			}
		}
		require.Error(t, z.run(w, ann.Throw, emitAndFail(func() error { return cards.ErrRefused })))
		require.Error(t, z.run(w, ann.Punch, emitAndFail(func() error { panic("a bug") })))
		require.Empty(t, annEvents())
		require.Contains(t, ann.sees(), int64(10))

		z.do(w, ann, func(r *cards.Ring) {
			r.Area.Emit(fighter(r, 10), 3, []byte("dies"))
			r.Area.Emit(fighter(r, 1), 4, []byte("too"))
			r.Area.Emit(nil, 5, nil)
			removeFighter(r, 10)
		})
		require.ElementsMatch(t, []string{"10:3:dies", "1:4:too"}, annEvents())
		require.NotContains(t, ann.sees(), int64(10))
		require.Empty(t, bobEvents())
	})
}

func TestAreaRangeQueries(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	coordinate := func() float32 { return random.Float32()*1.4*mapSize - 0.2*mapSize } // also outside the grid
	var found atomic.Int64
	query := func(r *cards.Ring) {
		x, y, radius := coordinate(), coordinate(), random.Float32()*40
		var want []*cards.Fighter
		for _, f := range r.Doc.Data.Fighters {
			if math.Hypot(float64(f.Pos[0])-float64(x), float64(f.Pos[1])-float64(y)) <= float64(radius) {
				want = append(want, f)
			}
		}
		got := slices.SortedFunc(r.Area.Near(x, y, radius), func(a, b *cards.Fighter) int { return int(a.ID - b.ID) })
		if !slices.Equal(want, got) {
			t.Errorf("within %v of (%v, %v): %d values, want %d", radius, x, y, len(got), len(want))
		}
		found.Add(int64(len(got)))
	}
	z := zone{tick: func(r *cards.Ring) {
		for _, f := range r.Doc.Data.Fighters {
			f.Pos = [2]float32{coordinate(), coordinate()}
		}
		query(r)
		query(r)
	}}
	inRing(t, 1, z.script(), func(t *testing.T, w *ringWorld) {
		ann, _ := w.pair()
		for id := range int64(50) {
			z.do(w, ann, func(r *cards.Ring) {
				addFighter(r, 10+id, coordinate(), coordinate())
				query(r)
			})
		}
		require.Greater(t, found.Load(), int64(500))
		z.do(w, ann, func(r *cards.Ring) {
			nan, infinite := float32(math.NaN()), float32(math.Inf(1))
			require.Empty(t, slices.Collect(r.Area.Near(nan, 0, infinite)))
			require.Empty(t, slices.Collect(r.Area.Near(0, 0, -infinite)))
			for f := range r.Area.Near(0, 0, infinite) {
				removeFighter(r, f.ID)
			}
			require.Empty(t, r.Doc.Data.Fighters)
		})
	})
}

func TestRoomWithPanickingAreaPausesAndEnds(t *testing.T) {
	var z zone
	script, isBroken := z.script(), atomic.Bool{}
	working := script.Rules
	script.Rules = func(r *cards.Ring) gameRules {
		rules := working(r)
		r.Area.Hidden = func(*cards.Fighter) ([]troupe.Ref, bool) {
			if isBroken.Load() {
				panic("a bug")
			}
			return nil, false
		}
		return rules
	}
	inRing(t, 1, script, func(t *testing.T, w *ringWorld) {
		ann, _ := w.pair()
		isBroken.Store(true)
		synctest.Sleep(30 * time.Second)
		require.ErrorContains(t, ann.Punch(t.Context(), 0), room.ErrPaused.Text)
		synctest.Sleep(2 * time.Minute)
		require.ErrorContains(t, ann.Punch(t.Context(), 0), room.ErrNoSeat.Text)
	})
}

func TestClampedPositionIsLoggedWithItsField(t *testing.T) {
	var z zone
	inRing(t, 1, z.script(), func(t *testing.T, w *ringWorld) {
		ann, _ := w.pair()
		z.do(w, ann, func(r *cards.Ring) { fighter(r, 1).Pos = [2]float32{2047, 0} })
		synctest.Sleep(2 * time.Second)
		require.Zero(t, w.timesLogged("out of range"))
		z.do(w, ann, func(r *cards.Ring) { fighter(r, 1).Pos = [2]float32{3000, -200} })
		synctest.Sleep(time.Minute)
		require.InDelta(t, 5, w.timesLogged(`field=Pos value="[3000 -200]" min=0 max=2047.96875`), 1)
	})
}

// A value can be hidden after the last tick that has checked it.
func TestLastUpdateOfHiddenValueStaysSecret(t *testing.T) {
	const secret = 77
	for _, end := range []string{"removal", "removal with a panic in Hidden", "move"} {
		t.Run(end, func(t *testing.T) {
			var z zone
			script := z.script()
			working := script.Rules
			script.Rules = func(r *cards.Ring) gameRules {
				rules := working(r)
				rules.Every = time.Second
				if end == "removal with a panic in Hidden" {
					r.Area.Hidden = func(f *cards.Fighter) ([]troupe.Ref, bool) { return nil, fighter(r, f.ID).Hidden }
				}
				return rules
			}
			inRing(t, 3, script, func(t *testing.T, w *ringWorld) {
				ann, bob := w.pair()
				synctest.Sleep(2 * time.Second)
				require.Contains(t, bob.sees(), int64(1))
				var hasLeaked atomic.Bool
				check := func(f *live.Seen[bots.FighterState]) { hasLeaked.CompareAndSwap(false, f.State.Count == secret) }
				bob.mu.Lock()
				bob.fighters.OnEnter, bob.fighters.OnChange, bob.fighters.OnLeave = check, check, check
				bob.mu.Unlock()

				var host *troupe.Node
				z.do(w, ann, func(r *cards.Ring) {
					f := fighter(r, 1)
					f.Hidden, f.Count, host = true, secret, r.Node()
					if end != "move" {
						removeFighter(r, 1)
					}
				})
				if end == "move" {
					other := w.Name(0)
					if host == w.Node(0) {
						other = w.Name(1)
					}
					require.NoError(t, host.Inspect().Move(t.Context(), troupe.Name("ring", "first"), other))
				}
				synctest.Sleep(5 * time.Second)
				require.False(t, hasLeaked.Load())
				require.Equal(t, map[int64][2]float32{2: {5, 5}}, bob.sees())
				require.Zero(t, w.timesLogged("panic in handler"))
			})
		})
	}
}

func TestOversizedAreaEventIsLoggedAndSparesOthers(t *testing.T) {
	var z zone
	inRing(t, 1, z.script(), func(t *testing.T, w *ringWorld) {
		ann, _ := w.pair()
		events := ann.recordEvents()
		z.do(w, ann, func(r *cards.Ring) {
			r.Area.Emit(fighter(r, 1), 1, make([]byte, 5<<20))
			r.Area.Emit(fighter(r, 2), 2, []byte("small"))
		})
		require.Equal(t, []string{"2:2:small"}, events())
		require.Equal(t, 1, w.timesLogged("room: event not sent"))
	})
}

func TestCenterOutsideOfValuesIsLogged(t *testing.T) {
	const warning = "Area.Values does not yield"
	var z zone
	script, returnsCopy := z.script(), atomic.Bool{}
	working := script.Rules
	script.Rules = func(r *cards.Ring) gameRules {
		rules, center := working(r), r.Area.Center
		r.Area.Center = func(seat room.Seat) *cards.Fighter {
			if returnsCopy.Load() {
				return new(*fighter(r, 2))
			}
			return center(seat)
		}
		return rules
	}
	inRing(t, 1, script, func(t *testing.T, w *ringWorld) {
		ann, _ := w.pair()
		z.do(w, ann, func(r *cards.Ring) { removeFighter(r, 1) })
		require.Zero(t, w.timesLogged(warning), "Center may return nil")
		returnsCopy.Store(true)
		synctest.Sleep(time.Second)
		require.Equal(t, 1, w.timesLogged(warning))
	})
}

func TestAreaThatIsListedTwiceIsRefused(t *testing.T) {
	var z zone
	script := z.script()
	working := script.Rules
	script.Rules = func(r *cards.Ring) gameRules {
		rules := working(r)
		rules.Spaces = append(rules.Spaces, &r.Area)
		return rules
	}
	inRing(t, 1, script, func(t *testing.T, w *ringWorld) {
		err := w.open("ring", "first", "", w.connect(1).id)
		require.ErrorContains(t, err, "lists a space twice")
	})
}

func TestAreaEventsFollowTheirValue(t *testing.T) {
	const rat, wolf, bear = 10, 11, 12
	for name, removeRat := range map[string]func(list []*cards.Fighter) []*cards.Fighter{
		"shift":          func(list []*cards.Fighter) []*cards.Fighter { return slices.Delete(list, 2, 3) },
		"swap with last": func(list []*cards.Fighter) []*cards.Fighter { list[2] = list[4]; return list[:4] },
		"new memory":     func(list []*cards.Fighter) []*cards.Fighter { return slices.Concat(list[:2], list[3:]) },
	} {
		t.Run(name, func(t *testing.T) {
			var z zone
			inRing(t, 1, z.script(), func(t *testing.T, w *ringWorld) {
				ann, _ := w.pair()
				events := ann.recordEvents()
				z.do(w, ann, func(r *cards.Ring) {
					addFighter(r, rat, 6, 6)
					addFighter(r, wolf, 6, 6).Hidden = true
					addFighter(r, bear, 6, 6)
				})
				fight := func(r *cards.Ring) {
					r.Area.Emit(fighter(r, rat), 1, []byte("dies"))
					r.Area.Emit(fighter(r, wolf), 2, []byte("secret"))
					r.Area.Emit(fighter(r, bear), 3, []byte("is hit"))
					r.Doc.Data.Fighters = removeRat(r.Doc.Data.Fighters)
				}
				require.Error(t, z.run(w, ann.Throw, func(r *cards.Ring) error {
					fight(r)
					return cards.ErrRefused
				}))
				z.do(w, ann, fight)
				require.Equal(t, []string{"10:1:dies", "12:3:is hit"}, events())
				require.Equal(t, []int64{1, 2, bear}, slices.Sorted(maps.Keys(ann.sees())))
			})
		})
	}
}

// After a deletion, the address of an element belongs to another fighter, which would get the first one's event.
func TestElementsOfSlicesAreRefused(t *testing.T) {
	for _, form := range []string{"Area", "SpaceOf"} {
		t.Run(form, func(t *testing.T) {
			var z zone
			script := z.script()
			withArea := script.Rules
			script.Rules = func(r *cards.Ring) gameRules {
				rules := withArea(r)
				if form == "SpaceOf" {
					rules.Spaces = []room.Space{room.SpaceOf(&r.Doc.Data.Fighters)}
				}
				return rules
			}
			inRing(t, 1, script, func(t *testing.T, w *ringWorld) {
				ann, _ := w.pair()
				events := ann.recordEvents()
				z.do(w, ann, func(r *cards.Ring) {
					d := &r.Doc.Data
					d.Reserves = []cards.Fighter{{ID: 10, Hidden: true}, {ID: 11}}
					d.Fighters = append(d.Fighters, &d.Reserves[0], &d.Reserves[1])
				})
				z.do(w, ann, func(r *cards.Ring) {
					d := &r.Doc.Data
					r.Area.Emit(&d.Reserves[0], 1, []byte("secret"))
					d.Reserves, d.Fighters = slices.Delete(d.Reserves, 0, 1), d.Fighters[:3]
				})
				require.Empty(t, events())
				require.Equal(t, []int64{1, 2}, slices.Sorted(maps.Keys(ann.sees())))
				require.Equal(t, 1, w.timesLogged(`field=RingData.Reserves remedy="store pointers: replace []cards.Fighter with []*cards.Fighter"`))
			})
		})
	}
}
