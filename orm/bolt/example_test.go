// SPDX-License-Identifier: MIT

package bolt_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// MinerData is the persistent state of a miner.
type MinerData struct{ Gold int64 }

// Miner is a player's actor.
type Miner struct {
	troupe.Actor
	doc orm.Doc[MinerData]
}

func (m *Miner) OnActivate(ctx context.Context) error { return m.doc.Load(ctx, m) }

func (m *Miner) Dig(ctx context.Context) (int64, error) {
	m.doc.Data.Gold += 10
	return m.doc.Data.Gold, m.doc.Save(ctx)
}

// A program without package server opens the store itself. It runs twice on one file.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)

	for range 2 {
		store, err := bolt.Open(filepath.Join(dir, "game.db"), bolt.Options{})
		panicOn(err)
		db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{orm.Document[MinerData]("miner")}})
		panicOn(err)
		node, err := troupe.New(troupe.Config{})
		panicOn(err)
		troupe.Provide(node, db)
		panicOn(node.Register(troupe.Virtual[Miner]("miner")))
		panicOn(node.Start(ctx))

		var gold int64
		panicOn(node.Call(ctx, troupe.ID("miner", 42), "Dig", &gold))
		fmt.Println("gold:", gold)

		panicOn(node.Stop(ctx))
		panicOn(db.Close(ctx)) // after the node, which saves its actors
	}
	// Output:
	// gold: 10
	// gold: 20
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
