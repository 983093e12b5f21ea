// SPDX-License-Identifier: MIT

package orm_test

import (
	"errors"
	"strings"
	"sync"
	"testing"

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
