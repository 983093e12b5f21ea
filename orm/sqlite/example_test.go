// SPDX-License-Identifier: MIT

package sqlite_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqlite"
	"github.com/troupe-go/troupe/server"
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

// The server runs twice on one SQLite file.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)

	for range 2 {
		s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
			DataDir: dir, HTTP: server.Off, AdminHTTP: server.Off,
			Kinds:     []troupe.Kind{troupe.Virtual[Miner]("miner")},
			Documents: []*orm.Type{orm.Document[MinerData]("miner")},
			Parts:     []server.Part{sqlite.Part(sqlite.Options{})},
			Database:  "sqlite://" + filepath.Join(dir, "game.sqlite"), // or the flag -db
		})
		panicOn(err)
		panicOn(s.Start(ctx))

		var gold int64
		panicOn(s.Node().Call(ctx, troupe.ID("miner", 42), "Dig", &gold))
		fmt.Println("gold:", gold)
		panicOn(s.Stop(ctx))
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
