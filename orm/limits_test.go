// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// keepSaving lets 20 actors call Save again and again, with documents of 1 KB. It returns a function that stops them.
func keepSaving(t *testing.T, db *orm.DB) (stop func()) {
	var stopped atomic.Bool
	var savers sync.WaitGroup
	for id := range int64(20) {
		h := newHero(t, db, 100+id, 1, 1)
		savers.Go(func() {
			for !stopped.Load() {
				h.run(func() {
					h.doc.Data.Name = strings.Repeat("x", 1000)
					h.doc.Data.Gold++
					assert.NoError(t, h.doc.Save(t.Context()))
				})
			}
		})
	}
	return func() {
		stopped.Store(true)
		savers.Wait()
	}
}

func TestSavesStarveNoOtherChange(t *testing.T) {
	cases := map[string]struct {
		cfg  orm.Config
		size int
	}{
		"the saves exceed MaxPendingBytes":          {orm.Config{MaxBatchDocs: 4, MaxPendingBytes: 8 << 10}, 10},
		"the change exceeds its share of the batch": {orm.Config{MaxBatchBytes: 8 << 10}, 4 << 10},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := ormtest.NewMemory()
				store.Before = func(context.Context, []orm.Group) error {
					time.Sleep(20 * time.Millisecond)
					return nil
				}
				db := openDB(t, store, c.cfg)
				defer keepSaving(t, db)()
				h := newHero(t, db, 1, 1, 1)
				h.run(func() { h.doc.Data.Name = strings.Repeat("y", c.size) })
				time.Sleep(time.Second)
				require.True(t, strings.Contains(store.Documents("player")["player/1"], "yyy"), "saved within FlushEvery")
			})
		})
	}
}

func TestBacklogIsCountedAndNamesTheRemedy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		store, seen := ormtest.NewMemory(), newRecorder()
		var down atomic.Bool
		store.Before = func(context.Context, []orm.Group) error {
			if down.Load() {
				return errDown
			}
			return nil
		}
		db := openDB(t, store, orm.Config{Metrics: seen, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		h := newHero(t, db, 1, 1, 1)
		down.Store(true)
		h.run(func() { h.doc.Data.Gold = 1 })
		time.Sleep(time.Minute)
		var doc orm.Doc[player]
		doc.Use(db)
		require.ErrorIs(t, doc.Load(t.Context(), newOwner(2, 1, 2)), orm.ErrBacklog)
		require.EqualValues(t, 1, seen.count(orm.CountBacklogRefusals))
		down.Store(false)
		require.NoError(t, db.Close(t.Context()))
		require.Regexp(t, "refusing loads.*remedy=", log.String())
	})
}

// The store fails the saves of many actors with an error that it does not classify.
func TestManyFailingSavesLoseNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 100
		store := ormtest.NewMemory()
		var fixed atomic.Bool
		store.Before = func(_ context.Context, groups []orm.Group) error {
			isFaulty := func(w orm.Write) bool { return strings.Contains(string(w.Data), "faulty") }
			if !fixed.Load() && slices.ContainsFunc(slices.Concat(groups...), isFaulty) {
				return errDown
			}
			return nil
		}
		db := openDB(t, store, orm.Config{Logger: slog.New(slog.DiscardHandler)})
		change := func(first, count int64, name string) {
			for id := first; id < first+count; id++ {
				h := newHero(t, db, id, 1, 1)
				h.run(func() { h.doc.Data.Name = name })
			}
			time.Sleep(10 * time.Second)
		}
		change(0, limit-1, "faulty")
		change(1000, 1, "healthy")
		require.Len(t, store.Documents("player"), 1)
		change(limit, 5, "faulty")
		change(2*limit, 5, "faulty")
		time.Sleep(time.Minute)
		var doc orm.Doc[player]
		doc.Use(db)
		require.ErrorIs(t, doc.Load(t.Context(), newOwner(2000, 1, 1)), orm.ErrBacklog)
		fixed.Store(true)
		time.Sleep(time.Minute)
		require.Len(t, store.Documents("player"), limit+10)
	})
}

func TestFullOutboxIsCountedAndLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.down.Store(true)
		note := strings.Repeat("x", orm.MaxLetterBytes*3/4)
		b.must(1, tellerSend, tellerArgs{To: 2, Note: note})
		for range 20 {
			require.ErrorIs(t, b.call(1, tellerSend, tellerArgs{To: 2, Note: note}), troupe.ErrOutboxFull)
		}
		reminder := tellerArgs{To: 2, Note: note, At: time.Now().Add(time.Hour)}
		b.must(1, tellerSend, reminder)
		b.must(1, tellerSend, reminder)
		require.ErrorIs(t, b.call(1, tellerSend, reminder), troupe.ErrOutboxFull)
		synctest.Wait()
		require.EqualValues(t, 21, b.seen.count(orm.CountOutboxRefusals))
		require.Equal(t, loglimit.Burst, strings.Count(b.log.String(), "orm: outbox full"))
		require.Regexp(t, "outbox full.*actor=teller/1.*remedy=", b.log.String())
	})
}

// The actor sends whenever its outbox has space, and the broker stores a few messages at a time.
func TestMessagesStarveNoReminder(t *testing.T) {
	for name, size := range map[string]int{"small": 1, "large": orm.MaxLetterBytes * 3 / 4} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBank(t)
				carrier, _ := troupe.Service[troupe.Carrier](b.node)
				troupe.Provide[troupe.Carrier](b.node, slowCarrier{carrier})
				notes := []string{strings.Repeat("a", size), "b", "c"}
				for _, note := range notes {
					b.must(1, tellerSend, tellerArgs{To: 2, Note: note, At: time.Now().Add(time.Second)})
				}
				for range 15 {
					for b.call(1, tellerSend, tellerArgs{To: 3}) == nil {
					}
					time.Sleep(time.Second)
				}
				require.Len(t, b.stored(2).Notes, len(notes))
				b.want(2, 0, notes...)
			})
		})
	}
}

// slowCarrier stores 60 messages a second.
type slowCarrier struct{ troupe.Carrier }

func (c slowCarrier) Carry(ctx context.Context, from troupe.Ref, letters []troupe.Letter) (uint64, error) {
	select {
	case <-time.After(time.Second):
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	return c.Carrier.Carry(ctx, from, letters[:min(len(letters), 60)])
}
