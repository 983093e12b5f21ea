// SPDX-License-Identifier: MIT

package ormtest_test

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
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

// A test runs its server on a store in memory, and reads what the actors have saved.
func Example() {
	ctx := context.Background()
	store := ormtest.NewMemory()
	s, err := server.New(ctx, server.Config{ // for a cluster, set troupetest.Config.Store
		Store: store, HTTP: server.Off, AdminHTTP: server.Off,
		Kinds:     []troupe.Kind{troupe.Virtual[Miner]("miner")},
		Documents: []*orm.Type{orm.Document[MinerData]("miner")},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	panicOn(s.Node().Call(ctx, troupe.ID("miner", 42), "Dig", new(int64)))
	fmt.Println(store.Documents("miner"))
	// Output: map[miner/42:{"Gold":10}]
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
