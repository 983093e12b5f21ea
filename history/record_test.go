// SPDX-License-Identifier: MIT

package history_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

var errRefused = errors.New("refused")

func (p *player) tick(context.Context) { p.doc.Data.Gold++ }

// H3.
func TestEveryCause(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.onActivate = func(p *player) {
			if p.ID() == 1 && p.doc.Data.Gold == 0 {
				p.doc.Data.Gold, p.doc.Data.Counts = 10, map[string]int32{}
			}
		}
		w.options = []troupe.Option{troupe.Supervise(troupe.Supervision{Directive: troupe.Resume})}
		w.start()
		w.run(1, earn(1), edit(func(d *Data) { d.Name, d.Wallet.Visits = "unmarked", 1 }),
			func(_ context.Context, p *player) error { p.After(time.Millisecond, p.tick); return nil })
		time.Sleep(time.Second)
		w.run(1, func(_ context.Context, p *player) error { return p.Do(p.tick) })
		require.ErrorIs(t, w.call(1, func(ctx context.Context, p *player) error { p.tick(ctx); panic("in a handler") }), troupe.ErrPanic)
		w.run(2, func(ctx context.Context, p *player) error {
			_, err := troupe.Invoke(ctx, troupe.HandleOf(p, ref(1)), runMethod, w.args(edit(func(d *Data) { d.Wallet.Gems = 3 })))
			return err
		})
		require.NoError(t, w.node().Inspect().Edit(t.Context(), ref(1), "Gold", json.RawMessage("13"), "500"))
		require.Equal(t, []string{
			"activate Gold:0>10", "handler Run Gold:10>11", "timer (*player).tick Gold:11>12", "background Gold:12>13",
			"handler Run from player/2 Wallet.Gems:0>3", "edit Gold:13>500",
		}, w.lines(1))
	})
}

func TestChangesThatCancel(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		w.run(1, earn(5))
		time.Sleep(2 * time.Second)
		w.run(1, earn(1), earn(-1), edit(func(d *Data) { d.Gold++; d.Gold-- }))
		require.Equal(t, []string{"handler Run Gold:0>5", "handler Run Gold:5>6", "handler Run Gold:6>5"}, w.lines(1))
	})
}

func TestReasons(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		w.run(1, func(ctx context.Context, p *player) error {
			p.tick(ctx)
			p.doc.Because("shop")
			p.tick(ctx)
			p.doc.Because("tax")
			p.tick(ctx)
			return p.doc.Save(ctx)
		}, earn(1), func(ctx context.Context, p *player) error {
			p.doc.Because("\xffa" + strings.Repeat("剑", 100)) // too long: truncated between two characters
			p.tick(ctx)
			return nil
		})
		require.Equal(t, []string{
			"handler Run shop Gold:0>2", "handler Run tax Gold:2>3", "handler Run Gold:3>4",
			"handler Run \uFFFDa" + strings.Repeat("剑", 41) + " Gold:4>5",
		}, w.lines(1))
	})
}

func TestReentrantHandlersAreSeparate(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		require.NoError(t, w.node().Call(t.Context(), troupe.ID("echo", 1), "Outer", nil))
		require.Equal(t, []string{"handler Outer outer Gold:0>1", "handler Inner from echo/1 Gold:1>11", "handler Outer outer Gold:11>111"},
			describe(w.entries(troupe.ID("echo", 1))))
	})
}

func TestItemsArePairedByID(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		w.run(1,
			edit(func(d *Data) { d.Bag = []Card{{UID: 1}, {UID: 2}} }),
			edit(func(d *Data) { slices.Reverse(d.Bag) }),
			edit(func(d *Data) { d.Bag[1].Power = 9; d.Counts = map[string]int32{`a"]`: 0} }),
			edit(func(d *Data) { d.Bag = d.Bag[1:] }))
		require.Equal(t, []string{
			`handler Run Bag[#1]:>{"UID":1,"Power":0} Bag[#2]:>{"UID":2,"Power":0}`,
			`handler Run Bag[#1].Power:0>9 Counts["a\"]"]:>0`,
			`handler Run Bag[#2]:{"UID":2,"Power":0}>`,
		}, w.lines(1))
	})
}

func TestZeroAndRepeatedItemIDs(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		w.run(1, edit(func(d *Data) { d.Bag = []Card{{UID: 7}} }))
		then := time.Now()
		w.run(1, edit(func(d *Data) { d.Bag = append(d.Bag, Card{Power: 1}, Card{UID: 7}) }))
		entries := w.entries(ref(1))
		require.Equal(t, `handler Run Bag[2]:>{"UID":7,"Power":0} Bag[1]:>{"UID":0,"Power":1}`, describe(entries)[1])
		require.True(t, entries[1].Changes[0].Unpaired)
		require.Contains(t, w.log.String(), "an item id is zero or repeated")
		past, err := w.at(1, then)
		require.NoError(t, err)
		require.Equal(t, []Card{{UID: 7}}, past.Bag)
		require.Len(t, w.trail("7").Holders, 2)
	})
}

// H5.
func TestSecretsAreNotRecorded(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		w.run(1, edit(func(d *Data) { d.Bag = []Card{{UID: 1, Seed: "hush"}} }), edit(func(d *Data) { d.Bag[0].Seed = "hush hush" }))
		require.Equal(t, []string{`handler Run Bag[#1]:>{"UID":1,"Power":0}`}, w.lines(1))
		require.Contains(t, fmt.Sprint(w.store.Documents("player")), "hush hush")
		require.NotContains(t, fmt.Sprint(w.store.Documents("player_history"), w.store.Documents("history_links")), "hush")
		_, state := w.request(reader, "state?ref=player/1&at="+time.Now().UTC().Format(time.RFC3339), nil)
		require.Contains(t, state, `"UID":1`)
		require.NotContains(t, state, "hush")
	})
}

// H1, H4.
func TestTransactions(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.nodes = 3
		w.start()
		refuse := func(_ context.Context, p *player) error { p.doc.Data.Gold += 1000; return errRefused }
		w.run(1, earn(10))
		require.ErrorIs(t, troupe.Atomically(t.Context(), w.node(), w.step(1, earn(-3)), w.step(2, earn(3)), w.step(3, refuse)), troupe.ErrNotCommitted)
		require.NoError(t, troupe.Atomically(t.Context(), w.node(), w.step(1, earn(-2)), w.step(2, earn(1)), w.step(3, earn(1))))
		require.Len(t, w.store.Documents("player_history"), 4, "H1: exactly the committed entries are stored when Atomically returns")
		w.run(1, func(ctx context.Context, p *player) error {
			p.doc.Because("sale")
			p.tick(ctx)
			err := troupe.Atomically(ctx, p, w.step(1, earn(-5)), w.step(2, refuse))
			require.ErrorIs(t, err, troupe.ErrNotCommitted)
			return troupe.Atomically(ctx, p, w.step(1, earn(-4)), w.step(2, earn(4)))
		})
		require.Equal(t, []string{
			"handler Run Gold:0>10", "step Trade with player/2 player/3 Gold:10>8", "handler Run sale Gold:8>9", "step Trade sale with player/2 Gold:9>5",
		}, w.lines(1), "H1")
		require.Equal(t, []string{"step Trade with player/1 player/3 Gold:0>1", "step Trade with player/1 Gold:1>5"}, w.lines(2), "H1")
		require.Equal(t, []string{"step Trade with player/1 player/2 Gold:0>1"}, w.lines(3), "H1")
	})
}

// H4.
func TestDurableMessages(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		tries := 0
		w.run(1, func(_ context.Context, p *player) error {
			p.doc.Data.Gold -= 3
			return errors.Join(w.send(p, 2, time.Time{}, earn(1)), w.send(p, 2, time.Time{}, func(_ context.Context, p *player) error {
				p.doc.Data.Gold++
				if tries++; tries == 1 {
					return errors.Join(w.send(p, 3, time.Time{}, earn(1)), errRefused) // the attempt leaves no entry
				}
				return nil
			}))
		})
		time.Sleep(time.Minute)
		require.Equal(t, []string{"handler Run to player/2 to player/2 Gold:0>-3"}, w.lines(1))
		require.Equal(t, []string{"durable Receive from player/1 Gold:0>1", "durable Receive from player/1 Gold:1>2"}, w.lines(2))
	})
}

// H1.
func TestLostChangesLeaveNoEntry(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		w.run(1, earn(1))
		time.Sleep(2 * time.Second)
		w.run(1, earn(10))
		require.ErrorIs(t, w.call(1, func(ctx context.Context, p *player) error { p.tick(ctx); panic("before the flush") }), troupe.ErrPanic)
		w.run(1, earn(2))
		require.Equal(t, []string{"handler Run Gold:0>1", "handler Run Gold:1>11", "handler Run Gold:11>13"}, w.lines(1), "H1")

		w.run(1, earn(100))
		_, err := w.store.LoadFence(t.Context(), private.Of(w.db()).Journal().Types[0].Documents, "player/1", orm.FirstToken(orm.Fence{Generation: 9}, 1))
		require.NoError(t, err)
		require.Len(t, w.lines(1), 3, "H1: a stale activation")
	})
}

// H2: the first write is applied, but its response is lost. A second write then carries its entry
// again, under another token.
func TestEntryIsStoredOnce(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		loseResponse := func(groups []orm.Group) error {
			if len(groups) > 0 && groups[0][0].Key == "player/1" {
				return errors.New("connection broken")
			}
			return nil
		}
		w.after.Store(&loseResponse)
		for range 5 {
			w.run(1, earn(1))
			time.Sleep(3 * time.Second)
		}
		require.Greater(t, w.store.RowTokens("player")["player/1"].Seq&0xffff, uint64(1), "no write has overtaken another")
		w.after.Store(nil)
		time.Sleep(10 * time.Second)
		require.Len(t, w.lines(1), 5, "H2: an entry is stored twice")
	})
}

func TestDatabaseDown(t *testing.T) {
	for name, cause := range map[string]error{"unreachable": errors.New("no route"), "refusing": orm.ErrRefused} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				w.start()
				began := time.Now()
				w.run(1, edit(func(d *Data) { d.Bag = []Card{{UID: 1}} }))
				time.Sleep(2 * time.Second)
				down := func([]orm.Group) error { return cause }
				w.before.Store(&down)
				const turns = 3000
				for i := range turns {
					time.Sleep(600 * time.Microsecond) // all turns precede the pause of the node's actors
					require.NoError(t, w.call(1, edit(func(d *Data) { d.Gold++; d.Bag[0].UID = int64(1 + min(i, 500)/10) })))
				}
				late := time.Now()
				w.run(1, earn(1))
				w.before.Store(nil)
				time.Sleep(time.Minute)

				entries, counted := w.entries(ref(1)), 0
				for _, e := range entries {
					require.NotEqual(t, history.CauseGap, e.Cause)
					counted += max(1, e.Merged)
				}
				require.Equal(t, turns+2, counted)
				require.Less(t, len(entries), turns*2/3)
				require.Regexp(t, "WARN.*merging the oldest unsaved history entries.*remedy=", w.log.String())
				merged := entries[slices.IndexFunc(entries, func(e history.Entry) bool { return e.Merged > 0 })]
				require.Equal(t, merged.Time, w.unavailable(1, merged.Time.Add(-time.Microsecond), "were merged").Earliest)
				require.EqualValues(t, turns, w.goldAt(1, late))
				require.Zero(t, w.goldAt(1, began))
				require.Equal(t, "in", w.trail("51").Steps[0].Move)
			})
		})
	}
}

func TestBusyActorIsNotMerged(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.configure = func(cfg *server.Config) { cfg.DB.FlushEvery = time.Hour }
		w.start()
		for range 500 {
			w.run(1, earn(1))
		}
		require.Greater(t, len(w.store.Documents("player_history")), 300, "saved before FlushEvery")
		w.run(1, func(ctx context.Context, p *player) error { // more entries than a transaction can carry
			for i := range 5000 {
				p.doc.Because(fmt.Sprint(i))
				p.tick(ctx)
			}
			return troupe.Atomically(ctx, p, w.step(1, earn(1)))
		})
		require.Len(t, w.store.Documents("player_history"), 5501)
		require.NotContains(t, w.log.String(), "merging")
	})
}

func TestMissingTable(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		empty := ormtest.NewMemory()
		dropped := func(groups []orm.Group) error {
			for _, write := range slices.Concat(groups...) {
				if write.Table.Name == "player_history" {
					_, err := empty.Find(t.Context(), write.Table, orm.Query{Limit: 1})
					return err
				}
			}
			return nil
		}
		w.before.Store(&dropped)
		err := w.call(1, func(ctx context.Context, p *player) error { p.tick(ctx); return p.doc.Save(ctx) })
		require.ErrorContains(t, err, "no table player_history")
		require.Empty(t, w.store.Documents("player"))
		w.before.Store(nil)
		require.Equal(t, []string{"handler Run Gold:0>1"}, w.lines(1))
	})
}

func TestNoHistory(t *testing.T) {
	move := func(w *world) {
		_, err := troupe.Invoke(w.t.Context(), troupe.HandleOf(w.node(), ref(1)), moveMethod, w.args(earn(1)))
		require.NoError(w.t, err)
	}
	inWorld(t, func(t *testing.T, w *world) {
		w.nodes = 1 // package troupetest compares anyway
		w.start()
		move(w)
		require.Equal(t, []string{"handler Move Gold:0>1"}, w.lines(1))
		require.Contains(t, w.log.String(), "a handler marked //troupe:nohistory changed a field")
	})
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		move(w)
		w.run(1, earn(10), earn(10))
		entries := w.entries(ref(1))
		require.Equal(t, []string{"handler Run Gold:0>11", "handler Run Gold:11>21"}, describe(entries))
		require.Equal(t, [][]string{{"Move"}, nil}, [][]string{entries[0].Skipped, entries[1].Skipped})
	})
}

func TestDelete(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		remove := func(ctx context.Context, p *player) error { return p.doc.Delete(ctx) }
		w.run(1, earn(5))
		then := time.Now()
		w.run(1, remove, remove)
		require.Equal(t, []string{"handler Run Gold:0>5", "handler Run deleted Gold:5>0"}, w.lines(1))
		require.Empty(t, w.store.Documents("player"))
		require.EqualValues(t, 5, w.goldAt(1, then))
		w.run(1, earn(2))
		require.Equal(t, "handler Run Gold:0>2", w.lines(1)[2])
	})
}

func TestKeyLimit(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		load := func(bytes int) error {
			return w.call(1, func(ctx context.Context, p *player) error {
				err := p.vault.LoadKey(ctx, p, strings.Repeat("k", bytes))
				p.vault.Data.Cards = map[int]*Card{1: {UID: 1}}
				return err
			})
		}
		require.ErrorContains(t, load(161), "the limit for vault is 160")
		require.NoError(t, load(160))
		require.Len(t, w.lines(1), 1)
	})
}

func TestOpenRefuses(t *testing.T) {
	type counter struct {
		N int `orm:"history"`
	}
	for want, typ := range map[string]*orm.Type{
		"x.Pin: a secret field": orm.Document[struct {
			Pin int `orm:"history" troupe:",secret"`
		}]("x"),
		"x.Safe.N: a part of a secret field": orm.Document[struct {
			Safe counter `troupe:",secret"`
		}]("x"),
		"x.Level: a field that is not stored": orm.Document[struct {
			Level int `orm:"-,history"`
		}]("x"),
		"x.List[].N: a field inside a slice": orm.Document[struct{ List []counter }]("x"),
		"x.Mail: an Outbox": orm.Document[struct {
			Mail orm.Outbox `orm:"history"`
		}]("x"),
		"x.ID: a field tagged item is an integer or a string": orm.Document[struct {
			ID float64 `orm:"item"`
		}]("x"),
		"x.B: a second field is tagged item": orm.Document[struct {
			A, B int `orm:"item"`
		}]("x"),
		`history needs the table "history_links"`: orm.Document[counter]("history_links"),
	} {
		_, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{typ}})
		require.ErrorContains(t, err, want)
	}
}
