// SPDX-License-Identifier: MIT

package orm_test

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/expiry"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// heroWithInterval returns a stored hero whose player document has its own interval.
func heroWithInterval(t *testing.T, store orm.Store, interval time.Duration) (*orm.DB, *hero) {
	db := openDB(t, store, orm.Config{Types: []*orm.Type{orm.Document[player]("player", orm.FlushEvery(interval)), itemsType}})
	h := newHero(t, db, 1, 1, 1)
	h.run(func() { h.doc.Data.Gold = 1 })
	time.Sleep(time.Second)
	synctest.Wait()
	require.EqualValues(t, 1, db.Stats().Docs, "the creation is not postponed")
	return db, h
}

func TestFlushIntervalBoundsLossAndWrites(t *testing.T) {
	const tick, intervals = 50 * time.Millisecond, 5
	for _, interval := range []time.Duration{200 * time.Millisecond, 1500 * time.Millisecond, 10 * time.Second, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			store := ormtest.NewMemory()
			db, h := heroWithInterval(t, store, interval)
			for gold := int64(2); gold < int64(intervals*interval/tick); gold++ {
				h.run(func() { h.doc.Data.Gold = gold })
				time.Sleep(tick)
				synctest.Wait()
				var stored player
				require.NoError(t, json.Unmarshal([]byte(store.Documents("player")["player/1"]), &stored))
				require.LessOrEqual(t, time.Duration(gold-stored.Gold)*tick, interval)
				require.LessOrEqual(t, db.Stats().OldestUnsaved, time.Second)
			}
			if interval >= 10*time.Second {
				require.LessOrEqual(t, int(db.Stats().Docs), 1+intervals)
			}
			time.Sleep(interval + time.Second)
			require.False(t, h.dirty())
			require.Zero(t, db.Stats().Touched, "an idle actor gets no more turns")
		})
	}
}

func TestFlushIntervalDelaysOnlyOrdinaryChanges(t *testing.T) {
	for name, act := range map[string]func(*testing.T, *hero){
		"save":             func(t *testing.T, h *hero) { h.run(func() { require.NoError(t, h.doc.Save(t.Context())) }) },
		"deactivation":     func(t *testing.T, h *hero) { require.NoError(t, h.deactivate(t.Context())) },
		"another document": func(_ *testing.T, h *hero) { h.run(func() { h.bag.Data.Bag = map[int32]int64{1: 1} }) },
		"end of the lease": nil,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := ormtest.NewMemory()
				_, h := heroWithInterval(t, store, time.Minute)
				flusher := h.att[0].(expiry.Attachment).BindTurns(h.owner)
				h.run(func() { h.doc.Data.Gold = 2 })
				time.Sleep(5 * time.Second)
				wantDoc(t, store, "player", "player/1", goldDoc(1))
				if act == nil {
					flusher.FlushNow()
				} else {
					act(t, h)
				}
				time.Sleep(time.Second)
				wantDoc(t, store, "player", "player/1", goldDoc(2))
			})
		})
	}
}

func TestFlushIntervalIsValidated(t *testing.T) {
	for interval, want := range map[time.Duration]string{10: "at least 10ms", 0: "at least 10ms", 100 * time.Millisecond: "CommitInterval"} {
		types := []*orm.Type{orm.Document[player]("player", orm.FlushEvery(interval))}
		_, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: types, CommitInterval: 100 * time.Millisecond})
		require.ErrorContains(t, err, want)
	}
}
