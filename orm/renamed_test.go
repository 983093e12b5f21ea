// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// lockedLog is the text of a log.
type lockedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *lockedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// TestRenamedKind: the actors of a kind that got another name find their documents under
// the one it had, and the log says so to those who have not declared it. Nobody is refused:
// others keep several kinds in one document type, which looks the same.
func TestRenamedKind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		type program struct {
			log *lockedLog
			buy func(kind string, id, gold, want int64)
		}
		run := func(cfg orm.Config, kinds ...string) program {
			p := program{log: new(lockedLog)}
			cfg.Types, cfg.Logger = []*orm.Type{playerType, itemsType}, slog.New(slog.NewTextHandler(p.log, nil))
			db := openDB(t, store, cfg)
			node, err := troupe.New(troupe.Config{Logger: quiet()})
			if err != nil {
				t.Fatal(err)
			}
			troupe.Provide(node, db)
			for _, kind := range kinds {
				if err := node.Register(troupe.Virtual[keeper](kind)); err != nil {
					t.Fatal(err)
				}
			}
			if err := node.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(node.Abort)
			p.buy = func(kind string, id, gold, want int64) {
				t.Helper()
				var sum int64
				if err := node.Call(t.Context(), troupe.ID(kind, id), "Buy", &sum, 1, -gold); err != nil || sum != want {
					t.Errorf("%s/%d: got %d gold, %v, want %d", kind, id, sum, err, want)
				}
				time.Sleep(2 * time.Second) // a look follows another one after a pause
				synctest.Wait()
			}
			return p
		}
		warned := func(p program, text string, times int) {
			t.Helper()
			if got := strings.Count(p.log.String(), text); got != times {
				t.Errorf("got %d times %s, want %d:\n%s", got, text, times, p.log)
			}
		}
		old := run(orm.Config{}, "player")
		old.buy("player", 42, 1000, 1000)
		old.buy("player", 43, 1000, 1000)
		warned(old, "FormerKinds", 0)

		silent := run(orm.Config{}, "hero")
		silent.buy("hero", 7, 1, 1) // a new one
		warned(silent, "FormerKinds", 0)
		silent.buy("hero", 42, 1, 1)
		silent.buy("hero", 43, 1, 1)
		warned(silent, `FormerKinds to {\"hero\": \"player\"}`, 1)

		renamed := run(orm.Config{FormerKinds: map[string]string{"hero": "player"}}, "hero", "player")
		renamed.buy("hero", 42, 1, 1001)
		renamed.buy("hero", 44, 1, 1)
		warned(renamed, "FormerKinds", 0)

		// Another program, or one that has given up the kind player.
		other := run(orm.Config{}, "npc")
		other.buy("npc", 1, 5, 5)
		warned(other, "FormerKinds", 0)
		fresh := run(orm.Config{FormerKinds: map[string]string{"npc": "npc"}}, "npc")
		fresh.buy("npc", 42, 5, 5)
		warned(fresh, "FormerKinds", 0)
		all := run(orm.Config{}, "npc", "player", "hero", "pet")
		all.buy("pet", 42, 5, 5)
		warned(all, "FormerKinds", 0)
	})
}

// TestFormerKindTaken: two kinds never have the same documents.
func TestFormerKindTaken(t *testing.T) {
	db := openDB(t, ormtest.NewMemory(), orm.Config{FormerKinds: map[string]string{"hero": "player"}})
	h := &hero{owner: newOwner(42, 1, 1)}
	h.doc.Use(db)
	if err := h.doc.Load(t.Context(), h); !errors.Is(err, orm.ErrConfig) {
		t.Errorf("another kind of the old name: got %v, want ErrConfig", err)
	}
}

// TestRenamedNode: its name is in the keys of local actors.
func TestRenamedNode(t *testing.T) {
	store := ormtest.NewMemory()
	load := func(cfg orm.Config, node string) int64 {
		db := openDB(t, store, cfg)
		h := &hero{owner: newOwner(1, 1, 1)}
		h.ref.Node = node
		h.doc.Use(db)
		h.run(func() {
			if err := h.doc.Load(t.Context(), h); err != nil {
				t.Fatal(err)
			}
			h.doc.Data.Gold++
			if err := h.doc.Save(t.Context()); err != nil {
				t.Error(err)
			}
		})
		return h.doc.Data.Gold
	}
	load(orm.Config{}, "eu-1")
	if got := load(orm.Config{FormerNodes: map[string]string{"eu-west-1": "eu-1"}}, "eu-west-1"); got != 2 {
		t.Errorf("got %d gold, want 2", got)
	}
	twice := orm.Config{FormerNodes: map[string]string{"a": "c", "b": "c"}}
	if _, err := orm.Open(t.Context(), store, twice); !errors.Is(err, orm.ErrConfig) {
		t.Errorf("two nodes with one former name: got %v, want ErrConfig", err)
	}
}

// TestKindsShareKeys: of two actors of different kinds whose documents would be one, the
// second is refused, and others of the same kinds are not.
func TestKindsShareKeys(t *testing.T) {
	former := map[string]string{"player": "game/player", "vip": "game/@vip"}
	db := openDB(t, ormtest.NewMemory(), orm.Config{Types: []*orm.Type{playerType, itemsType}, FormerKinds: former, Logger: quiet()})
	node, err := troupe.New(troupe.Config{Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	troupe.Provide(node, db)
	err = node.Register(troupe.Virtual[keeper]("game"), troupe.Virtual[keeper]("player"), troupe.Virtual[keeper]("vip"))
	if err == nil {
		err = node.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(node.Abort)
	for i, ref := range []troupe.Ref{
		troupe.ID("vip", 7), troupe.ID("player", 7), troupe.ID("game", 7),
		troupe.Name("game", "player/7"), troupe.Name("game", "vip/seven"), troupe.Name("player", "vip/7"),
	} {
		var gold int64
		if err := node.Call(t.Context(), ref, "Buy", &gold, 1, -i); err != nil || gold != int64(i) {
			t.Errorf("%v: got %d gold, %v, want %d", ref, gold, err, i)
		}
	}
	err = node.Call(t.Context(), troupe.Name("game", "vip/7"), "Buy", nil, 1, 0)
	if !errors.Is(err, orm.ErrKey) || !strings.Contains(err.Error(), `"vip"`) {
		t.Errorf("got %v, want ErrKey and the other kind", err)
	}
}

func TestKindWithSeparatorsKeepsItsDocumentsUnderANewName(t *testing.T) {
	for _, was := range []string{"game/player", "player@eu", `"player"`} {
		db := openDB(t, ormtest.NewMemory(), orm.Config{Types: []*orm.Type{playerType, itemsType}, FormerKinds: map[string]string{"hero": was}, Logger: quiet()})
		node, err := troupe.New(troupe.Config{Logger: quiet()})
		require.NoError(t, err)
		err = node.Register(troupe.Virtual[keeper](was))
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "FormerKinds")

		for key, want := range map[string]troupe.Ref{was + "/7": troupe.ID("hero", 7), was + "/@a/b": troupe.Name("hero", "a/b")} {
			got, ok := db.RefOf(key)
			require.True(t, ok, key)
			require.Equal(t, want, got)
		}
	}
}

// queryCounter counts the queries of a store.
type queryCounter struct {
	*ormtest.Memory
	queries atomic.Int64
}

func (c *queryCounter) PassesThroughTo() orm.Store { return c.Memory }

func (c *queryCounter) Find(ctx context.Context, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	c.queries.Add(1)
	return c.Memory.Find(ctx, table, q)
}

func TestShortLivedTypesAreNotCheckedForRenamedKinds(t *testing.T) {
	queriesOfNewActor := func(options ...orm.TypeOption) (count int64) {
		synctest.Test(t, func(t *testing.T) {
			store := &queryCounter{Memory: ormtest.NewMemory()}
			types := []*orm.Type{orm.Document[player]("player", options...), orm.Document[items]("items", options...)}
			db := openDB(t, store, orm.Config{Types: types, Logger: quiet()})
			node, err := troupe.New(troupe.Config{Logger: quiet()})
			require.NoError(t, err)
			troupe.Provide(node, db)
			require.NoError(t, node.Register(troupe.Virtual[keeper]("player")))
			require.NoError(t, node.Start(t.Context()))
			t.Cleanup(node.Abort)
			synctest.Wait()
			before := store.queries.Load()
			require.NoError(t, node.Call(t.Context(), troupe.ID("player", 1), "Buy", nil, 1, 0))
			synctest.Wait()
			count = store.queries.Load() - before
		})
		return count
	}
	require.Positive(t, queriesOfNewActor())
	require.Zero(t, queriesOfNewActor(orm.ShortLived()))
}
