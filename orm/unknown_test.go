// SPDX-License-Identifier: MIT

package orm_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// Two releases of one document version. The second adds Gems, Rune and Stars.
type (
	gearV1 struct{ Count, ID int }
	gearV2 struct{ Count, ID, Rune int }
	petV1  struct {
		Name  string
		Level int
	}
	petV2 struct {
		Name         string
		Level, Stars int
	}
	chest[G, P any] struct {
		Worn  G
		Pet   *P
		Bag   []G
		Pets  []*P
		Slots [2]P
		Homes map[int]P
		Tabs  [][]G
	}
	saveV1 struct {
		Gold  int
		Chest chest[gearV1, petV1]
	}
	saveV2 struct {
		Gems  map[string][]float64
		Gold  int
		Chest chest[gearV2, petV2]
	}
)

func fullSave() saveV2 {
	return saveV2{Gems: map[string][]float64{"\"}\xff": {1e300}}, Gold: 1, Chest: chest[gearV2, petV2]{
		Worn:  gearV2{1, 1, 11},
		Pet:   &petV2{"cat", 1, 12},
		Bag:   []gearV2{{1, 2, 13}, {1, 3, 14}, {1, 4, 15}},
		Pets:  []*petV2{{"dog", 1, 16}, nil, {"dog", 1, 17}},
		Slots: [2]petV2{{"ox", 1, 18}, {"elk", 1, 19}},
		Homes: map[int]petV2{1: {"owl", 1, 20}, 2: {"bat", 1, 21}},
		Tabs:  [][]gearV2{{{1, 5, 22}}, {{1, 6, 23}}},
	}}
}

// afterRollback stores fullSave, lets the older release edit and save it, and returns what
// the newer release loads afterwards.
func afterRollback(t *testing.T, edit func(doc *orm.Doc[saveV1])) (data saveV2, exists bool) {
	t.Helper()
	store := ormtest.NewMemory()
	o, newer, err := loadWallet[saveV2](t, store, orm.Document[saveV2]("save"), 1)
	require.NoError(t, err)
	o.run(func() { newer.Data = fullSave(); err = newer.Save(t.Context()) })
	require.NoError(t, err)

	o, older, err := loadWallet[saveV1](t, store, orm.Document[saveV1]("save"), 2)
	require.NoError(t, err)
	require.False(t, older.Dirty())
	o.run(func() { edit(older); err = older.Save(t.Context()) })
	require.NoError(t, err)

	_, newer, err = loadWallet[saveV2](t, store, orm.Document[saveV2]("save"), 3)
	require.NoError(t, err)
	return newer.Data, newer.Exists()
}

func TestUnknownMembersFollowTheirStruct(t *testing.T) {
	type (
		older = chest[gearV1, petV1]
		newer = chest[gearV2, petV2]
	)
	for name, c := range map[string]struct {
		edit func(*older)
		want func(*newer)
	}{
		"untouched": {func(*older) {}, func(*newer) {}},
		"changed in place": {
			func(c *older) {
				c.Worn.Count, c.Pet.Level, c.Bag[1].Count, c.Pets[0].Level, c.Slots[0].Name, c.Tabs[1][0].Count = 2, 2, 2, 2, "yak", 2
				c.Homes[1] = petV1{"owl", 2}
			},
			func(c *newer) {
				c.Worn.Count, c.Pet.Level, c.Bag[1].Count, c.Pets[0].Level, c.Slots[0].Name, c.Tabs[1][0].Count = 2, 2, 2, 2, "yak", 2
				c.Homes[1] = petV2{"owl", 2, 20}
			},
		},
		"removed, changed and appended": {
			func(c *older) { c.Bag = []gearV1{{9, 3}, {1, 4}, {1, 7}} },
			func(c *newer) { c.Bag = []gearV2{{9, 3, 14}, {1, 4, 15}, {1, 7, 0}} },
		},
		"reordered": {
			func(c *older) { slices.Reverse(c.Bag); slices.Reverse(c.Slots[:]); slices.Reverse(c.Tabs) },
			func(c *newer) { slices.Reverse(c.Bag); slices.Reverse(c.Slots[:]); slices.Reverse(c.Tabs) },
		},
		"copied": {
			func(c *older) { c.Bag = append(c.Bag, c.Bag[0]) },
			func(c *newer) { c.Bag = append(c.Bag, gearV2{1, 2, 0}) },
		},
		"replaced": {
			func(c *older) { c.Worn.ID, c.Pets[2].Name = 8, "fox" },
			func(c *newer) { c.Worn, c.Pets[2] = gearV2{1, 8, 0}, &petV2{"fox", 1, 0} },
		},
		"emptied": {
			func(c *older) { c.Pet, c.Bag, c.Pets, c.Homes = nil, nil, []*petV1{}, nil },
			func(c *newer) { c.Pet, c.Bag, c.Pets, c.Homes = nil, nil, []*petV2{}, nil },
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, _ := afterRollback(t, func(doc *orm.Doc[saveV1]) { doc.Data.Gold++; c.edit(&doc.Data.Chest) })
			want := fullSave()
			want.Gold++
			c.want(&want.Chest)
			require.Equal(t, want, got)
		})
	}
}

func TestEmbeddedIDIdentifiesAnElement(t *testing.T) {
	type (
		Entity struct{ Wear, ID int }
		itemV1 struct {
			Count int
			Entity
		}
		itemV2 struct {
			Count int
			Entity
			Rune int
		}
		bagV1 = chest[itemV1, petV1]
		bagV2 = chest[itemV2, petV1]
	)
	store := ormtest.NewMemory()
	o, newer, err := loadWallet[bagV2](t, store, orm.Document[bagV2]("bag"), 1)
	require.NoError(t, err)
	o.run(func() {
		newer.Data = bagV2{Worn: itemV2{1, Entity{0, 3}, 13}, Bag: []itemV2{{5, Entity{0, 1}, 11}, {4, Entity{0, 2}, 12}}}
		err = newer.Save(t.Context())
	})
	require.NoError(t, err)

	o, older, err := loadWallet[bagV1](t, store, orm.Document[bagV1]("bag"), 2)
	require.NoError(t, err)
	o.run(func() {
		older.Data = bagV1{Worn: itemV1{1, Entity{0, 4}}, Bag: []itemV1{{4, Entity{1, 1}}, {3, Entity{1, 2}}}}
		err = older.Save(t.Context())
	})
	require.NoError(t, err)

	_, newer, err = loadWallet[bagV2](t, store, orm.Document[bagV2]("bag"), 3)
	require.NoError(t, err)
	require.Equal(t, bagV2{Worn: itemV2{1, Entity{0, 4}, 0}, Bag: []itemV2{{4, Entity{1, 1}, 11}, {3, Entity{1, 2}, 12}}}, newer.Data)
}

func TestRemovedUnknownMembersStayRemoved(t *testing.T) {
	got, _ := afterRollback(t, func(doc *orm.Doc[saveV1]) {
		delete(doc.Data.Chest.Homes, 1)
		require.NoError(t, doc.Save(t.Context()))
		doc.Data.Chest.Homes[1] = petV1{"owl", 1}
	})
	require.Equal(t, map[int]petV2{1: {"owl", 1, 0}, 2: {"bat", 1, 21}}, got.Chest.Homes)
}

func TestDeleteDropsUnknownMembers(t *testing.T) {
	_, exists := afterRollback(t, func(doc *orm.Doc[saveV1]) { require.NoError(t, doc.Delete(t.Context())) })
	require.False(t, exists)
	got, _ := afterRollback(t, func(doc *orm.Doc[saveV1]) {
		require.NoError(t, doc.Delete(t.Context()))
		doc.Data.Gold = 5
	})
	require.Equal(t, saveV2{Gold: 5}, got)
}

// TestUpgradesRefuseUnknownMembers: an upgrade would lose them, and Decode exists to find that.
func TestUpgradesRefuseUnknownMembers(t *testing.T) {
	typ := orm.Document[wallet]("wallet", orm.Version(2),
		orm.UpgradeFrom(1, func(old walletV1) (wallet, error) { return wallet{old.Copper}, nil }))
	_, old := orm.Decode[wallet](typ, 1, []byte(`{"Copper":1,"Gems":2}`))
	_, current := orm.Decode[wallet](typ, 2, []byte(`{"Gold":1,"Gems":2}`))
	require.True(t, errors.Is(old, orm.ErrUpgrade) && errors.Is(current, orm.ErrData), "%v, %v", old, current)
}
