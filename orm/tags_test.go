// SPDX-License-Identifier: MIT

package orm_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// Two releases of one document. The second renames and removes fields without a new version.
type (
	barnBefore struct {
		Copper int64 `orm:"index"`
		Title  string
		Tools  []toolBefore
	}
	toolBefore struct {
		ID, Uses int
		Color    string
	}
	barnAfter struct {
		Gold  int64       `orm:"index,was=Copper"`
		_     struct{}    `orm:"removed=Title"`
		Shelf []toolAfter `orm:"was=Tools"`
	}
	toolAfter struct {
		ID   int
		Wear int      `orm:"was=Uses"`
		_    struct{} `orm:"removed=Color"`
	}
)

// editBarn loads, edits and saves the document with the release that has T.
func editBarn[T any](t *testing.T, store orm.Store, epoch uint64, edit func(*T)) {
	t.Helper()
	o, doc, err := loadWallet[T](t, store, orm.Document[T]("barn"), epoch)
	require.NoError(t, err)
	o.run(func() {
		edit(&doc.Data)
		err = doc.Save(t.Context())
	})
	require.NoError(t, err)
}

func TestRenameAndRemovalSurviveRollback(t *testing.T) {
	store := ormtest.NewMemory()
	editBarn(t, store, 1, func(b *barnBefore) { *b = barnBefore{100, "Old Mill", []toolBefore{{1, 2, "red"}}} })
	editBarn(t, store, 2, func(b *barnAfter) {
		b.Gold += 20
		b.Shelf[0].Wear++
	})
	editBarn(t, store, 3, func(b *barnBefore) {
		require.Equal(t, barnBefore{120, "Old Mill", []toolBefore{{1, 3, "red"}}}, *b)
		b.Copper += 3
	})
	db := openDB(t, store, orm.Config{Types: []*orm.Type{orm.Document[barnAfter]("barn")}})
	for _, name := range []string{"Gold", "Copper"} {
		page, err := orm.Find[barnAfter](t.Context(), db, orm.Where(name, orm.Eq, 123), orm.OrderBy(name))
		require.NoError(t, err)
		require.Len(t, page.Items, 1)
		require.Equal(t, barnAfter{Gold: 123, Shelf: []toolAfter{{ID: 1, Wear: 3}}}, page.Items[0].Data)
	}
}

func TestFrozenStructKeepsItsTags(t *testing.T) {
	typ := orm.Document[wallet]("barn", orm.Version(2), orm.UpgradeFrom(1, func(old barnAfter) (wallet, error) { return wallet{old.Gold}, nil }))
	got, err := orm.Decode[wallet](typ, 1, toJSON(t, barnBefore{100, "Old Mill", []toolBefore{{1, 2, "red"}}}))
	require.NoError(t, err)
	require.Equal(t, wallet{100}, got)
}

func TestAmbiguousTagsAreRefused(t *testing.T) {
	for want, typ := range map[string]*orm.Type{
		`named "Copper"`: orm.Document[struct {
			Gold   int `orm:"was=Copper"`
			Copper int
		}]("t"),
		`named "Gold"`: orm.Document[struct {
			Gold int `orm:"was=Copper"`
			Gems int `orm:"was=Gold"`
		}]("t"),
		"declared as removed": orm.Document[struct {
			Gold int
			_    struct{} `orm:"removed=Gold"`
		}]("t"),
		"was= twice": orm.Document[struct {
			Gems int `orm:"was=Gold,was=Copper"`
		}]("t"),
		"blank field": orm.Document[struct {
			Gold int `orm:"removed=Copper"`
		}]("t"),
		"not stored": orm.Document[struct {
			Gold int `orm:"-,was=Copper"`
		}]("t"),
		"spaces": orm.Document[struct {
			Gold int `orm:"was= Copper"`
		}]("t"),
	} {
		_, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{typ}})
		require.ErrorIs(t, err, orm.ErrType)
		require.ErrorContains(t, err, want)
	}
}
