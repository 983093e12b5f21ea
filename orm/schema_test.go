// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/schema"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type (
	goldData  struct{ Gold, Level int }
	coinsData struct{ Coins, Level int }
	wasData   struct {
		Coins int `orm:"was=Gold"`
		Level int
	}
	removedData struct {
		_           struct{} `orm:"removed=Gold"`
		Gems, Level int
	}
	gemsData struct{ Coins, Gems, Level int }
	// nestedData has T in a list, a map and an embedded struct.
	nestedData[T any] struct{ Bags []map[string]*embedding[T] }
	embedding[T any]  struct{ Inner[T] }
	Inner[T any]      struct{ Value T }
)

type holder[T any] struct {
	troupe.Actor
	doc orm.Doc[T]
}

// build is a program with one kind and one document type.
type build struct {
	kind troupe.Kind
	cfg  orm.Config
}

func buildWith[T any](kind, table string, options ...orm.TypeOption) build {
	return build{troupe.Virtual[holder[T]](kind), orm.Config{Types: []*orm.Type{orm.Document[T](table, options...)}}}
}

func stubBuild(shards int) build {
	b := buildWith[goldData]("player", "player")
	b.kind = troupe.Stub[holder[goldData]]("player", troupe.Shards(shards))
	return b
}

func (b build) with(cfg orm.Config) build {
	cfg.Types = b.cfg.Types
	return build{b.kind, cfg}
}

// stillOpen keeps a store open for the next build.
type stillOpen struct{ orm.Store }

func (stillOpen) Close() error { return nil }

// start starts and stops a node.
func (b build) start(ctx context.Context, store orm.Store) error {
	b.cfg.Logger = quiet()
	db, err := orm.Open(ctx, store, b.cfg)
	if err != nil {
		return err
	}
	node, err := troupe.New(troupe.Config{Logger: quiet()})
	if err == nil {
		troupe.Provide(node, db)
		err = errors.Join(node.Register(b.kind), node.Start(ctx), node.Stop(ctx))
	}
	return errors.Join(err, db.Close(ctx))
}

func TestRenamesAreRefused(t *testing.T) {
	const gold, noGold = `{"Gold":5,"Level":1}`, `{"Gold":0,"Level":1}`
	old := buildWith[goldData]("player", "player")
	upgrade := orm.UpgradeFrom(1, func(old goldData) (coinsData, error) { return coinsData{old.Gold, old.Level}, nil })
	for _, c := range []struct {
		name        string
		old, next   build
		key, stored string
		refusal     string
		needsRecord bool
	}{
		{name: "field", old: old, next: buildWith[coinsData]("player", "player"), key: "player/1", stored: gold, refusal: `orm:"was=Gold"`},
		{name: "field without a value", old: old, next: buildWith[coinsData]("player", "player"), key: "player/1", stored: noGold},
		{name: "was", old: old, next: buildWith[wasData]("player", "player"), key: "player/1", stored: gold},
		{name: "removed", old: old, next: buildWith[removedData]("player", "player"), key: "player/1", stored: gold},
		{name: "upgrade", old: old, next: buildWith[coinsData]("player", "player", orm.Version(2), upgrade), key: "player/1", stored: gold},
		{
			name: "dropped was", old: buildWith[wasData]("player", "player"), next: buildWith[coinsData]("player", "player"),
			key: "player/1", stored: gold, refusal: "player.Gold",
		},
		{
			name: "nested field", old: buildWith[nestedData[goldData]]("player", "player"), next: buildWith[nestedData[coinsData]]("player", "player"),
			key: "player/1", stored: `{"Bags":[{"a":{"Inner":{"Value":` + gold + `}}}]}`, refusal: "player.Bags[][].Inner.Value.Gold",
		},
		{name: "kind", old: old, next: buildWith[goldData]("hero", "player"), key: "player/@ann", stored: gold, refusal: `{"hero": "player"}`},
		{name: "local kind", old: old, next: buildWith[goldData]("hero", "player"), key: "player@n1/1", stored: gold, refusal: "FormerKinds", needsRecord: true},
		{name: "kind without documents", old: old, next: buildWith[goldData]("hero", "player"), key: "players", stored: gold},
		{
			name: "FormerKinds", old: old, key: "player/1", stored: gold,
			next: buildWith[goldData]("hero", "player").with(orm.Config{FormerKinds: map[string]string{"hero": "player"}}),
		},
		{
			name: "Retired", old: old, key: "player/1", stored: gold,
			next: buildWith[goldData]("npc", "player").with(orm.Config{Retired: []string{"kind player"}}),
		},
		{name: "type", old: old, next: buildWith[goldData]("player", "hero"), key: "player/1", stored: gold, refusal: `"type player"`},
		{name: "another program", old: old, next: buildWith[Inner[int]]("npc", "npc"), key: "player/1", stored: gold},
		{name: "shards", old: stubBuild(4), next: stubBuild(8), key: "player/3", stored: gold, refusal: "Shards(4)", needsRecord: true},
		{name: "shards with custom keys", old: stubBuild(4), next: stubBuild(8), key: "player/1000", stored: gold},
	} {
		for _, hasRecord := range []bool{true, false} {
			if c.needsRecord && !hasRecord {
				continue
			}
			t.Run(fmt.Sprintf("%s/record=%v", c.name, hasRecord), func(t *testing.T) {
				file, err := bolt.Open(t.TempDir()+"/game.db", bolt.Options{})
				require.NoError(t, err)
				defer file.Close()
				ctx, store := t.Context(), stillOpen{file}
				if hasRecord {
					require.NoError(t, c.old.start(ctx, store))
				}
				require.NoError(t, jobtest.Put(ctx, store, c.old.cfg.Types[0], map[string]string{c.key: c.stored}))
				for range 2 {
					err := c.next.start(ctx, store)
					if c.refusal == "" {
						require.NoError(t, err)
					} else {
						require.ErrorIs(t, err, orm.ErrSchema)
						require.ErrorContains(t, err, c.refusal)
					}
					if hasRecord || c.refusal != "" {
						require.NoError(t, c.old.start(ctx, store), "the rollback")
					}
				}
			})
		}
	}
}

func TestRareFieldOfALargeTableCountsAsUsed(t *testing.T) {
	ctx, store, old := t.Context(), ormtest.NewMemory(), buildWith[goldData]("player", "player")
	require.NoError(t, old.start(ctx, store))
	documents := map[string]string{"player/@last": `{"Gold":5,"Level":1}`}
	for id := range 2500 {
		documents[fmt.Sprint("player/", id)] = `{"Level":1}`
	}
	require.NoError(t, jobtest.Put(ctx, store, old.cfg.Types[0], documents))
	require.ErrorContains(t, buildWith[coinsData]("player", "player").start(ctx, store), "player.Gold")
}

func TestDraftsMayBeRenamed(t *testing.T) {
	ctx, store, old := t.Context(), ormtest.NewMemory(), buildWith[goldData]("player", "player")
	require.NoError(t, old.start(ctx, store))
	require.NoError(t, jobtest.Put(ctx, store, old.cfg.Types[0], map[string]string{"player/1": `{"Gold":5,"Level":1}`}))
	require.NoError(t, buildWith[coinsData]("player", "player").start(private.AllowDrafts(ctx), store))
	require.NoError(t, buildWith[gemsData]("player", "player").start(ctx, store), "the draft's values block no later build")
}

// slowStore counts its requests, each of which takes a millisecond.
type slowStore struct {
	*ormtest.Memory
	reads, loads atomic.Int64
}

func (s *slowStore) Find(ctx context.Context, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	s.reads.Add(1)
	time.Sleep(time.Millisecond)
	return s.Memory.Find(ctx, table, q)
}

func (s *slowStore) LoadFence(ctx context.Context, table *orm.Table, key string, first orm.Token) (orm.Row, error) {
	s.loads.Add(1)
	defer time.Sleep(time.Millisecond)
	return s.Memory.LoadFence(ctx, table, key, first)
}

func TestNodesRecordTheirSchemasAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const nodes, allPrograms = 48, 4
		store := &slowStore{Memory: ormtest.NewMemory()}
		startAll := func(programs int) {
			var starts sync.WaitGroup
			errs := make([]error, nodes)
			for i := range nodes {
				starts.Go(func() {
					errs[i] = buildWith[goldData](fmt.Sprint("kind", i%programs), "player").start(t.Context(), store)
				})
			}
			starts.Wait()
			require.NoError(t, errors.Join(errs...))
		}
		startAll(allPrograms)
		record, err := schema.Decode([]byte(store.Documents(identity.Table)[identity.SchemaKey]))
		require.NoError(t, err)
		require.Len(t, record.Kinds, allPrograms)
		require.Len(t, record.Types["player"].Kinds, allPrograms)

		startAll(1) // the record notes the latest build
		store.reads.Store(0)
		store.loads.Store(0)
		startAll(1)
		require.EqualValues(t, 2*nodes, store.reads.Load(), "an unchanged build reads the owner and the schema once")
		require.Zero(t, store.loads.Load(), "and writes nothing")
	})
}
