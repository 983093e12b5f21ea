// SPDX-License-Identifier: MIT

// Package content holds the tables that designers edit: monsters, items, the
// shop, zones. They are JSON files, embedded, and a directory can override them
// one by one while the game runs.
package content

import (
	"embed"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
)

//go:embed tables/*.json
var embedded embed.FS

// ErrContent: a table refers to something that does not exist, or a number
// makes no sense.
var ErrContent = errors.New("content: bad table")

// Item is something that fits into a bag.
type Item struct {
	ID      int32  `json:"id"`
	Name    string `json:"name"`
	Icon    string `json:"icon"`
	Price   int64  `json:"price"`
	Heal    int32  `json:"heal"`
	Attack  int32  `json:"attack"`
	Defense int32  `json:"defense"`
}

// Drop is what a monster may leave behind.
type Drop struct {
	Item   int32   `json:"item"`
	Chance float64 `json:"chance"`
}

// Monster is a kind of monster. Speed is in units per second, Aggro the
// distance in units from which it attacks, Respawn in seconds.
type Monster struct {
	ID      int32   `json:"id"`
	Name    string  `json:"name"`
	Chart   string  `json:"chart"` // what it does: a chart for foe
	Look    uint8   `json:"look"`
	HP      uint16  `json:"hp"`
	Damage  int32   `json:"damage"`
	Speed   float32 `json:"speed"`
	Aggro   float32 `json:"aggro"`
	XP      int64   `json:"xp"`
	Gold    int64   `json:"gold"`
	Respawn float32 `json:"respawn"`
	Drops   []Drop  `json:"drops"`
}

// Spawn is a place where monsters live.
type Spawn struct {
	Monster int32   `json:"monster"`
	Count   int     `json:"count"`
	X       float32 `json:"x"`
	Y       float32 `json:"y"`
	Radius  float32 `json:"radius"`
}

// Zone is a square of the world and its neighbours, 0 for none.
type Zone struct {
	ID     int64      `json:"id"`
	Name   string     `json:"name"`
	Look   uint8      `json:"look"`
	Town   [2]float32 `json:"town"`
	North  int64      `json:"north"`
	East   int64      `json:"east"`
	South  int64      `json:"south"`
	West   int64      `json:"west"`
	Spawns []Spawn    `json:"spawns"`
}

// Square returns where people appear in the zone's town: before the fountain in
// its middle, not behind it.
func (z Zone) Square() (x, y float32) { return z.Town[0], z.Town[1] + 44 }

// Tables are all tables of one version. They are not changed once loaded.
type Tables struct {
	Items    map[int32]Item
	Monsters map[int32]Monster
	Zones    map[int64]Zone
	// Shop lists the items for sale, in order.
	Shop []Item
	// ZoneIDs are the keys of Zones in the order of the file.
	ZoneIDs []int64

	monsterRows []monsterRow
}

// monsterRow is where a monster stands in its file.
type monsterRow struct {
	id int32
	at place
}

// Content is the current version of the tables. Any goroutine may use it.
type Content struct {
	dir string
	now atomic.Pointer[Tables]
}

// Open loads the tables. Files in dir, if it is not empty, take the place of
// the embedded ones of the same name. They are in UTF-8 or UTF-16.
func Open(dir string) (*Content, error) {
	c := &Content{dir: dir}
	return c, c.Reload()
}

// Tables returns the current version. Ask again for each use that may see a
// newer one.
func (c *Content) Tables() *Tables { return c.now.Load() }

// Reload reads the files again. When one of them is bad, the error says which
// and the old tables stay.
func (c *Content) Reload() error {
	files, err := c.Files()
	if err != nil {
		return err
	}
	t, err := Parse(files)
	if err != nil {
		return err
	}
	c.Use(t)
	return nil
}

// Files returns the text of all tables, by the names of their files.
func (c *Content) Files() (map[string][]byte, error) {
	paths, err := overrides(c.dir)
	if err != nil {
		return nil, err
	}
	all := map[string][]byte{}
	for _, name := range files {
		text, err := load(name, paths[name])
		if err != nil {
			return nil, err
		}
		all[name] = []byte(text)
	}
	return all, nil
}

// Use makes t the current version.
func (c *Content) Use(t *Tables) { c.now.Store(t) }

// Parse reads tables that Files has returned, here or on another node.
func Parse(all map[string][]byte) (*Tables, error) {
	text := map[string]string{}
	for _, name := range files {
		text[name] = string(all[name])
	}
	t := &Tables{Items: map[int32]Item{}, Monsters: map[int32]Monster{}, Zones: map[int64]Zone{}}
	var checks []func() error // of references, which need all tables
	later := func(at place, check func() error) {
		checks = append(checks, func() error {
			if err := check(); err != nil {
				return at(err)
			}
			return nil
		})
	}
	err := errors.Join(
		rows("items.json", text["items.json"], func(i Item, at place) error {
			later(at, i.check)
			return put(t.Items, i.ID, i)
		}),
		rows("monsters.json", text["monsters.json"], func(m Monster, at place) error {
			later(at, func() error { return t.checkMonster(m) })
			t.monsterRows = append(t.monsterRows, monsterRow{m.ID, at})
			return put(t.Monsters, m.ID, m)
		}),
		rows("zones.json", text["zones.json"], func(z Zone, at place) error {
			later(at, func() error { return t.checkZone(z) })
			t.ZoneIDs = append(t.ZoneIDs, z.ID)
			return put(t.Zones, z.ID, z)
		}),
	)
	if err != nil {
		return nil, err
	}
	sold := map[int32]bool{}
	err = rows("shop.json", text["shop.json"], func(id int32, _ place) error {
		item, ok := t.Items[id]
		if !ok || sold[id] {
			return fmt.Errorf("item %d does not exist, or is there twice", id)
		}
		sold[id] = true
		t.Shop = append(t.Shop, item)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(t.Zones) == 0 {
		return nil, fmt.Errorf("%w: zones.json has no zones", ErrContent)
	}
	for _, check := range checks {
		if err := check(); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// put adds a row to its table.
func put[K int32 | int64, T any](table map[K]T, id K, row T) error {
	if id <= 0 {
		return fmt.Errorf("the id is %d, want a positive one", id)
	}
	if _, ok := table[id]; ok {
		return fmt.Errorf("there is another row with id %d", id)
	}
	table[id] = row
	return nil
}

func (i Item) check() error {
	switch {
	case strings.TrimSpace(i.Name) == "":
		return fmt.Errorf("item %d has no name", i.ID)
	case i.Price <= 0:
		return fmt.Errorf("item %d: the price must be positive", i.ID)
	}
	return nil
}

func (t *Tables) checkMonster(m Monster) error {
	switch {
	case strings.TrimSpace(m.Name) == "":
		return fmt.Errorf("monster %d has no name", m.ID)
	case m.HP == 0 || m.Speed < 0 || m.Gold < 0 || m.XP < 0 || m.Aggro < 0 || m.Respawn < 0:
		return fmt.Errorf("monster %d: hp must be positive; speed, gold, xp, aggro and respawn must not be negative", m.ID)
	}
	for _, d := range m.Drops {
		if _, ok := t.Items[d.Item]; !ok {
			return fmt.Errorf("monster %d drops item %d, which does not exist", m.ID, d.Item)
		}
		if d.Chance < 0 || d.Chance > 1 {
			return fmt.Errorf("monster %d drops item %d with a chance of %v, want 0 to 1", m.ID, d.Item, d.Chance)
		}
	}
	return nil
}

func (t *Tables) checkZone(z Zone) error {
	if strings.TrimSpace(z.Name) == "" {
		return fmt.Errorf("zone %d has no name", z.ID)
	}
	for _, n := range []int64{z.North, z.East, z.South, z.West} {
		if _, ok := t.Zones[n]; n != 0 && !ok {
			return fmt.Errorf("zone %d borders on zone %d, which does not exist", z.ID, n)
		}
	}
	for _, s := range z.Spawns {
		if _, ok := t.Monsters[s.Monster]; !ok {
			return fmt.Errorf("zone %d spawns monster %d, which does not exist", z.ID, s.Monster)
		}
		if s.Count < 0 || s.Count > 1000 || s.Radius < 0 {
			return fmt.Errorf("zone %d spawns %d monsters in a radius of %v, want 0 to 1000 and no negative radius", z.ID, s.Count, s.Radius)
		}
	}
	return nil
}

// CheckCharts calls check with the chart of each monster that names one. It returns the first
// error, with the file and the line of that monster.
func (t *Tables) CheckCharts(check func(chart string) error) error {
	for _, row := range t.monsterRows {
		if chart := t.Monsters[row.id].Chart; chart != "" {
			if err := check(chart); err != nil {
				return row.at(fmt.Errorf("monster %d: %w", row.id, err))
			}
		}
	}
	return nil
}
