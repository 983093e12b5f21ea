// SPDX-License-Identifier: MIT

// History across the releases of a game.

package history_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type (
	untagged   struct{ Gold, Gems int64 }
	goldTagged struct {
		Gold int64 `orm:"history"`
		Gems int64
	}
	allTagged struct {
		Gold, Gems int64 `orm:"history"`
	}
)

// holder is the player of a release whose document is a T.
type holder[T any] struct {
	troupe.Actor
	doc orm.Doc[T]
}

func (h *holder[T]) OnActivate(ctx context.Context) error { return h.doc.Load(ctx, h) }

// Set assigns the fields that a JSON object names.
func (h *holder[T]) Set(ctx context.Context, fields string) error {
	if err := json.Unmarshal([]byte(fields), &h.doc.Data); err != nil {
		return err
	}
	return h.doc.Save(ctx)
}

type release func(*server.Config)

func releaseOf[T any](options ...orm.TypeOption) release {
	return func(cfg *server.Config) {
		cfg.Kinds, cfg.Documents = []troupe.Kind{troupe.Virtual[holder[T]]("player")}, []*orm.Type{orm.Document[T]("player", options...)}
		cfg.Parts = []server.Part{history.Part(history.Config{})}
	}
}

func withoutHistory(cfg *server.Config) {
	releaseOf[untagged]()(cfg)
	cfg.Parts = nil
}

// deploy replaces the standalone server.
func (w *world) deploy(r release) {
	if w.server != nil {
		w.stop()
	}
	w.configure = r
	w.start()
}

// set changes a player, and returns a time at which the player had that state.
func (w *world) set(id int64, fields string) time.Time {
	w.t.Helper()
	require.NoError(w.t, w.node().Call(w.t.Context(), ref(id), "Set", nil, fields))
	time.Sleep(2 * time.Second)
	return time.Now().Add(-time.Second)
}

func requireAt[T any](w *world, id int64, t time.Time, want T) {
	w.t.Helper()
	got, err := history.At[T](w.t.Context(), w.db(), ref(id), t)
	require.NoError(w.t, err)
	require.Equal(w.t, want, got)
}

func requireUnavailable[T any](w *world, id int64, t time.Time) {
	w.t.Helper()
	got, err := history.At[T](w.t.Context(), w.db(), ref(id), t)
	require.ErrorIs(w.t, err, history.ErrUnavailable, "got %v", got)
}

// Nodes are stopped or killed, and return with a random release. Values often return to earlier ones.
func TestAtDuringRollouts(t *testing.T) {
	testlevel.Landing(t, "a model")
	seeds := uint64(8)
	if !testlevel.IsLong() {
		seeds = 1
	}
	latest := releaseOf[allTagged]()
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := rand.New(rand.NewPCG(seed, 2))
				releases := []release{withoutHistory, releaseOf[untagged](), releaseOf[goldTagged](), latest, latest, latest}
				running := slices.Repeat([]release{pick(r, releases)}, 3)
				c := troupetest.Start(t, troupetest.Config{Disk: true, Store: ormtest.NewMemory(), Server: func(node int) (cfg server.Config) {
					running[node](&cfg)
					return cfg
				}})
				var players [30]allTagged
				states := make(map[time.Time][30]allTagged)
				replace := func(node int, next release) {
					running[node] = next
					if r.IntN(4) == 0 {
						c.Crash(node)
					} else {
						c.Stop(node)
					}
					c.Restart(node)
					time.Sleep(10 * time.Second)
					for range 8 {
						id := r.IntN(len(players))
						players[id] = allTagged{r.Int64N(2), r.Int64N(2)}
						require.NoError(t, c.Node(node).Call(t.Context(), ref(int64(id)), "Set", nil, fmt.Sprintf(`{"Gold":%d,"Gems":%d}`, players[id].Gold, players[id].Gems)))
					}
					time.Sleep(2 * time.Second)
					states[time.Now().Add(-time.Second)] = players
				}
				for range 6 {
					replace(r.IntN(3), pick(r, releases))
				}
				for node := range 3 {
					replace(node, latest)
				}
				complete := time.Now().Add(-2 * time.Second)
				for node := range 3 {
					replace(node, latest)
				}
				for at, want := range states {
					for id := range want {
						got, err := history.At[allTagged](t.Context(), c.Server(0).DB(), ref(int64(id)), at)
						if err == nil {
							require.Equal(t, want[id], got, "player %d at %v", id, at)
						} else if at.After(complete) {
							require.ErrorContains(t, err, "there is a gap", "a rolling restart does not interrupt the recording")
						} else {
							require.ErrorIs(t, err, history.ErrUnavailable)
						}
					}
				}
			})
		})
	}
}

func TestAtAfterARollback(t *testing.T) {
	for name, older := range map[string]release{"no part": withoutHistory, "no tag": releaseOf[untagged](), "one tag less": releaseOf[goldTagged]()} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(_ *testing.T, w *world) {
				w.deploy(older)
				w.set(2, `{"Gems":100}`)
				w.deploy(releaseOf[allTagged]())
				before := w.set(1, `{"Gems":100}`)
				w.deploy(older)
				during := w.set(1, `{"Gems":900}`)
				w.set(1, `{"Gems":100}`)
				w.set(2, `{"Gems":900}`)
				w.deploy(releaseOf[allTagged]())
				after := w.set(1, `{}`)
				requireAt(w, 1, before, allTagged{Gems: 100})
				requireUnavailable[allTagged](w, 1, during)
				requireUnavailable[allTagged](w, 2, before)
				requireAt(w, 2, after, allTagged{Gems: 900})
			})
		})
	}
}

func TestAtBeforeASecondTag(t *testing.T) {
	inWorld(t, func(_ *testing.T, w *world) {
		w.deploy(releaseOf[goldTagged]())
		rich := w.set(1, `{"Gold":1,"Gems":50}`)
		w.set(1, `{"Gold":2,"Gems":0}`) // the checksums of both releases are equal
		w.deploy(releaseOf[allTagged]())
		requireUnavailable[allTagged](w, 1, rich)
	})
}

func TestAtAfterRestarts(t *testing.T) {
	inWorld(t, func(_ *testing.T, w *world) {
		w.deploy(releaseOf[allTagged]())
		times := []time.Time{w.set(1, `{"Gold":5}`)}
		for range 3 {
			w.deploy(releaseOf[allTagged]())
			times = append(times, w.set(1, `{}`))
		}
		for _, at := range times {
			requireAt(w, 1, at, allTagged{Gold: 5})
		}
	})
}

func TestAtAcrossAnUpgrade(t *testing.T) {
	for name, factor := range map[string]int64{"of other fields": 1, "of a marked field": 100} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(_ *testing.T, w *world) {
				w.deploy(withoutHistory)
				w.set(3, `{"Gold":5}`) // has no entry
				w.deploy(releaseOf[goldTagged]())
				w.set(1, `{"Gold":5}`)
				before := w.set(2, `{"Gold":5}`)
				w.set(1, `{"Gold":6}`)
				w.deploy(releaseOf[goldTagged](orm.Version(2), orm.UpgradeFrom(1, func(old untagged) (untagged, error) {
					return untagged{old.Gold * factor, 7}, nil
				})))
				after := w.set(1, `{"Gold":8}`) // the other rows keep version 1
				requireAt(w, 1, after, goldTagged{Gold: 8})
				requireUnavailable[goldTagged](w, 3, before)
				for _, id := range []int64{1, 2} {
					if factor == 1 {
						requireAt(w, id, before, goldTagged{Gold: 5})
					} else {
						requireUnavailable[goldTagged](w, id, before)
					}
				}
			})
		})
	}
}

func TestAtAcrossCompatibleChanges(t *testing.T) {
	type narrow struct {
		Gold  int32                          `orm:"history"`
		Slots map[int8]struct{ Count uint8 } `orm:"history"`
		Luck  float32                        `orm:"history"`
	}
	type slot struct{ Added, Count int64 }
	type wide struct {
		Added, Gold int64          `orm:"history"`
		Slots       map[int64]slot `orm:"history"`
		Luck        float64        `orm:"history"`
	}
	inWorld(t, func(_ *testing.T, w *world) {
		w.deploy(releaseOf[narrow]())
		w.set(2, `{"Luck":0.1}`)
		before := w.set(1, `{"Gold":-5,"Slots":{"-1":{"Count":200}}}`)
		w.set(1, `{"Gold":6,"Slots":null}`)
		w.deploy(releaseOf[wide]())
		w.set(1, `{"Added":1,"Gold":5000000000,"Slots":{"300":{"Added":1}}}`)
		requireAt(w, 1, before, wide{Gold: -5, Slots: map[int64]slot{-1: {Count: 200}}})
		requireUnavailable[wide](w, 2, before) // 0.1 is another number now
	})
}

func TestHistoryFollowsARename(t *testing.T) {
	type oldCard struct {
		UID   int64 `orm:"item"`
		Runes map[string]*struct{ Might int }
	}
	type oldData struct {
		Purse struct {
			Copper int64 `orm:"history"`
		}
		Sack []oldCard `orm:"history"`
	}
	type newCard struct {
		ID    int64 `orm:"item,was=UID"`
		Runes map[string]*struct {
			Power int `orm:"was=Might"`
		}
	}
	type newData struct {
		Wallet struct {
			Gold int64 `orm:"history,was=Copper"`
		} `orm:"was=Purse"`
		Bag []newCard `orm:"history,was=Sack"`
	}
	inWorld(t, func(t *testing.T, w *world) {
		w.deploy(releaseOf[oldData]())
		before := w.set(1, `{"Purse":{"Copper":5},"Sack":[{"UID":7,"Runes":{"a].Might":{"Might":1}}}]}`).UTC()
		w.deploy(releaseOf[newData]())
		w.set(1, `{"Wallet":{"Gold":6},"Bag":[{"ID":7,"Runes":{"a].Might":{"Power":2}}}]}`)
		const card = `{"ID":7,"Runes":{"a].Might":{"Power":1}}}`
		want := []string{`handler Set Wallet.Gold:0>5 Bag[#7]:>` + card, `handler Set Wallet.Gold:5>6 Bag[#7].Runes["a].Might"].Power:1>2`}
		require.Equal(t, want, w.lines(1))

		trail := w.trail("7")
		require.Equal(t, want, describe([]history.Entry{trail.Steps[0].Entry, trail.Steps[1].Entry}))
		require.Equal(t, "Bag[#7]", trail.Steps[0].Items[0].Path)
		require.Equal(t, "Bag", trail.Holders[0].Field)

		for _, filter := range []string{"field=Wallet.Gold", "field=Purse.Copper", "field=Wallet.Copper", "field=Sack", "text=gold", "text=copper"} {
			_, text := w.request(reader, "entries?ref=player/1&"+filter, nil)
			var page history.Page
			require.NoError(t, json.Unmarshal([]byte(text), &page))
			require.Len(t, page.Entries, 2, filter)
			_, text = w.request(reader, "entries?ref=player/2&"+filter, nil)
			require.JSONEq(t, `{"entries":[]}`, text, filter)
		}
		_, state := w.request(reader, "state?ref=player/1&at="+before.Format(time.RFC3339Nano), nil)
		_, export := w.request(operator, "export", map[string]any{"format": "jsonl", "since": before.Add(-time.Hour), "why": "analysis"})
		for _, text := range []string{state, export} {
			require.Contains(t, text, card)
			require.NotRegexp(t, "Purse|Copper|Sack|UID", text)
		}
	})
}
