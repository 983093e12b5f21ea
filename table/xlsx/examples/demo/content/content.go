// SPDX-License-Identifier: MIT

// Package content has the tables of the demo.
package content

import (
	"embed"
	"time"

	"github.com/troupe-go/troupe/table"
)

// Files are the built-in tables.
//
//go:embed tables
var Files embed.FS

type (
	ItemID    int32
	MonsterID int32
)

type Item struct {
	ID     ItemID    `table:"key"`
	Name   string    `table:"client"`
	Price  int64     `table:"client,min=1"`
	Weight float32   `table:"client,optional"`
	Sale   bool      `table:"client,optional"`
	Since  time.Time `table:"client,optional"`
}

type Monster struct {
	ID      MonsterID     `table:"key"`
	Name    string        `table:"client"`
	Respawn time.Duration `table:"client"`
	Drops   []struct {
		Item   ItemID  `table:"client"`
		Chance float64 `table:"min=0,max=1"`
	}
}

type Tables struct {
	Items    table.Of[ItemID, Item]
	Monsters table.Of[MonsterID, Monster]
}

// Location is the time zone of times without an offset.
func (*Tables) Location() *time.Location { return time.UTC }
