// SPDX-License-Identifier: MIT

package content

import (
	"errors"
	"maps"

	"github.com/troupe-go/troupe/table"
)

// Sheets is the schema of the game's spreadsheets. Each field is the sheet or CSV file of that name.
type Sheets struct {
	Items    table.Of[int32, Item]
	Monsters table.Of[int32, Monster]
	Zones    table.Of[int64, Zone]
	Shop     table.Of[int32, ShopRow]

	tables *Tables
}

// Item is something that fits into a bag.
type Item struct {
	ID      int32  `json:"id" table:"key,min=1"`
	Name    string `json:"name"`
	Icon    string `json:"icon" table:"optional"`
	Price   int64  `json:"price" table:"min=1"`
	Heal    int32  `json:"heal" table:"optional"`
	Attack  int32  `json:"attack" table:"optional"`
	Defense int32  `json:"defense" table:"optional"`
}

// ShopRow is an item for sale.
type ShopRow struct {
	Item int32 `table:"key,ref=Items"`
}

// Drop is an item that a monster may leave behind.
type Drop struct {
	Item   int32   `json:"item" table:"ref=Items"`
	Chance float64 `json:"chance" table:"min=0,max=1"`
}

// Monster is a kind of monster. Speed is in units per second, Aggro is the distance in units from
// which it attacks, and Respawn is in seconds.
type Monster struct {
	ID      int32   `json:"id" table:"key,min=1"`
	Name    string  `json:"name"`
	Chart   string  `json:"chart" table:"optional"` // its behavior: a chart for foe
	Look    uint8   `json:"look" table:"optional"`
	HP      uint16  `json:"hp" table:"min=1"`
	Damage  int32   `json:"damage" table:"optional"`
	Speed   float32 `json:"speed" table:"optional,min=0"`
	Aggro   float32 `json:"aggro" table:"optional,min=0"`
	XP      int64   `json:"xp" table:"optional,min=0"`
	Gold    int64   `json:"gold" table:"optional,min=0"`
	Respawn float32 `json:"respawn" table:"optional,min=0"`
	Drops   []Drop  `json:"drops" table:"optional"`
}

// Spawn is a place where monsters live.
type Spawn struct {
	Monster int32   `json:"monster" table:"ref=Monsters"`
	Count   int     `json:"count" table:"optional,min=0,max=1000"`
	X       float32 `json:"x" table:"optional"`
	Y       float32 `json:"y" table:"optional"`
	Radius  float32 `json:"radius" table:"optional,min=0"`
}

// Zone is a square of the world and its neighbours, 0 for none.
type Zone struct {
	ID     int64      `json:"id" table:"key,min=1"`
	Name   string     `json:"name"`
	Look   uint8      `json:"look" table:"optional"`
	Town   [2]float32 `json:"town" table:"optional"`
	North  int64      `json:"north" table:"optional,ref=Zones"`
	East   int64      `json:"east" table:"optional,ref=Zones"`
	South  int64      `json:"south" table:"optional,ref=Zones"`
	West   int64      `json:"west" table:"optional,ref=Zones"`
	Spawns []Spawn    `json:"spawns" table:"optional"`
	Cap    int        `json:"cap,omitzero" table:"optional,min=0,max=1024"` // players in one line; 0 for the default
}

// MaxCap is the largest Zone.Cap.
const MaxCap = 1024

// Square returns where players appear in the zone's town: in front of the fountain in its middle.
func (z Zone) Square() (x, y float32) { return z.Town[0], z.Town[1] + 44 }

// Check applies the game's own rules, and derives Tables. Package table calls it.
func (s *Sheets) Check() error {
	if s.Zones.Len() == 0 {
		return errors.New("the table Zones has no rows; add the zone in which players start")
	}
	t := &Tables{Items: maps.Collect(s.Items.All()), Monsters: maps.Collect(s.Monsters.All()), Zones: maps.Collect(s.Zones.All()), sheets: s}
	for id := range s.Zones.All() {
		t.ZoneIDs = append(t.ZoneIDs, id)
	}
	for id := range s.Shop.All() {
		t.Shop = append(t.Shop, t.Items[id])
	}
	s.tables = t
	return nil
}

// Tables returns the rows in the form that the game uses.
func (s *Sheets) Tables() *Tables { return s.tables }

// Tables are all tables of one version. They do not change after they are loaded.
type Tables struct {
	Items    map[int32]Item
	Monsters map[int32]Monster
	Zones    map[int64]Zone
	// Shop lists the items for sale, in order.
	Shop []Item
	// ZoneIDs are the keys of Zones in the order of the sheet. Players start in the first zone.
	ZoneIDs []int64

	sheets *Sheets // nil if a program has built the tables itself
}

// CheckCharts calls check with the chart of each monster that names one. It returns all errors,
// each with its cell.
func (t *Tables) CheckCharts(check func(chart string) error) error {
	if t.sheets == nil {
		return nil
	}
	var errs []error
	for id, m := range t.sheets.Monsters.All() {
		if m.Chart == "" {
			continue
		}
		if err := check(m.Chart); err != nil {
			errs = append(errs, t.sheets.Monsters.Errorf(id, "Chart", "%v", err))
		}
	}
	return errors.Join(errs...)
}
