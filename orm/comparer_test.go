// SPDX-License-Identifier: MIT

package orm_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// goldOnly sees only changes of Gold, so a test can tell it from the compiled comparer.
type goldOnly struct{}

func (goldOnly) Equal(live, shadow *player) bool { return live.Gold == shadow.Gold }
func (goldOnly) Copy(shadow, live *player)       { shadow.Gold = live.Gold }

func TestComparerDecidesWhatIsDirty(t *testing.T) {
	store := ormtest.NewMemory()
	db := openDB(t, store, orm.Config{
		FlushEvery: time.Hour,
		Types:      []*orm.Type{orm.Document[player]("player", orm.WithComparer[player](goldOnly{})), itemsType},
	})
	h := newHero(t, db, 1, 1, 1)
	h.run(func() {
		h.doc.Data.Gold = 4
		require.True(t, h.doc.Dirty())
		require.NoError(t, h.doc.Save(t.Context()))
		wantDoc(t, store, "player", "player/1", goldDoc(4))
		require.False(t, h.doc.Dirty(), "Copy has updated the shadow")

		h.doc.Data.Name = "ann"
		require.False(t, h.doc.Dirty())
		require.NoError(t, h.doc.Save(t.Context()))
		wantDoc(t, store, "player", "player/1", goldDoc(4))

		_, err := h.doc.Watch(&ahead{})
		require.ErrorIs(t, err, orm.ErrConfig, "a view needs a complete shadow")
	})
}

func TestComparerOfAnotherType(t *testing.T) {
	wrong := orm.Document[items]("items", orm.WithComparer[player](goldOnly{}))
	_, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{wrong}})
	require.ErrorIs(t, err, orm.ErrConfig)
	require.ErrorContains(t, err, "items: comparer is for orm_test.player")
}
