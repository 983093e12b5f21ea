// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/cputime"
	"github.com/troupe-go/troupe/orm"
)

type relic struct {
	UID     int64 `orm:"item"`
	Kind    int32
	Count   int32
	Name    string
	Bound   bool
	Affixes []int32
}

type hoard struct {
	Gold   int64           `live:"owner" orm:"history"`
	Relics map[int64]relic `live:"owner" orm:"history"`
}

func (hoard) LiveView() int32 { return 40 }

// A collector has an inventory with a view and history.
type collector struct {
	troupe.Actor
	doc    orm.Doc[hoard]
	client gate.Presence
	view   live.View
}

var (
	collectorWalk = &troupe.Method[struct{}, struct{}]{
		Name: "Walk", Number: 1, Access: troupe.AccessClient,
		Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
	}
	collectorEarn = &troupe.Method[struct{}, struct{}]{
		Name: "Earn", Number: 2, Access: troupe.AccessClient,
		Invoke: func(_ context.Context, self any, _, _ *struct{}) error {
			self.(*collector).doc.Data.Gold++
			return nil
		},
	}
	collectorFill = &troupe.Method[struct{ Relics int64 }, struct{}]{
		Name: "Fill", Number: 3,
		Invoke: func(ctx context.Context, self any, args *struct{ Relics int64 }, _ *struct{}) error {
			return self.(*collector).fill(ctx, args.Relics)
		},
	}
	collectorSession = &troupe.Method[struct{ E gate.SessionEvent }, struct{}]{
		Name: gate.SessionMethod, Number: 4,
		Invoke: func(_ context.Context, self any, args *struct{ E gate.SessionEvent }, _ *struct{}) error {
			c := self.(*collector)
			return c.client.Handle(c, args.E)
		},
	}
)

func (*collector) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{collectorWalk, collectorEarn, collectorFill, collectorSession}
}

func (c *collector) OnActivate(ctx context.Context) error {
	if err := c.doc.Load(ctx, c); err != nil {
		return err
	}
	return c.view.Show(c, &c.doc, live.Owner(&c.client))
}

func (c *collector) fill(ctx context.Context, relics int64) error {
	c.doc.Data.Relics = make(map[int64]relic)
	for i := range relics {
		uid := c.ID()*100_000 + i
		c.doc.Data.Relics[uid] = relic{UID: uid, Kind: int32(i), Count: 1, Name: fmt.Sprint("Iron Sword ", i), Affixes: []int32{int32(i), 12, 7}}
	}
	return c.doc.Save(ctx)
}

// BenchmarkInventory reports the CPU time for one second of a connected player who sends 10 messages.
// That includes the client, the gate, and the saves to a store in memory.
func BenchmarkInventory(b *testing.B) {
	for _, method := range []*troupe.Method[struct{}, struct{}]{collectorWalk, collectorEarn} {
		for _, relics := range []int64{10, 500} {
			b.Run(fmt.Sprintf("%s/items=%d", method.Name, relics), func(b *testing.B) {
				inWorld(b, func(w *world) { benchmarkInventory(b, w, method.Number, relics) })
			})
		}
	}
}

func benchmarkInventory(b *testing.B, w *world, method int32, relics int64) {
	const players, messagesPerSecond = 100, 10
	var clients []*eye
	for id := range int64(players) {
		player := troupe.ID("collector", id+1)
		require.NoError(b, w.node.Call(b.Context(), player, "Fill", nil, relics))
		clients = append(clients, w.dial(player))
	}
	ticker := time.NewTicker(time.Second / messagesPerSecond / players)
	defer ticker.Stop()
	playOneSecond := func() {
		for range messagesPerSecond {
			for _, c := range clients {
				<-ticker.C
				require.NoError(b, c.Send(method, nil))
			}
		}
	}
	playOneSecond()
	before := cputime.Used()
	for b.Loop() {
		playOneSecond()
	}
	b.ReportMetric(float64((cputime.Used()-before).Microseconds())/float64(b.N*players), "cpu-us/player-second")
	for _, c := range clients {
		require.NoError(b, c.Close())
	}
}
