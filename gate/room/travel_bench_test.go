// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/troupetest"
)

// BenchmarkJourney measures the journeys between two zones of equal population. One traveler pays for a save
// of each zone, and 50 share those saves. The time is mostly the wait for the saves.
func BenchmarkJourney(b *testing.B) {
	for _, heroes := range []int64{100, 1000} {
		for _, travelers := range []int64{1, 50} {
			b.Run(fmt.Sprintf("heroes=%d/travelers=%d", heroes, travelers), func(b *testing.B) { benchmarkJourney(b, heroes, travelers) })
		}
	}
}

func benchmarkJourney(b *testing.B, heroes, travelers int64) {
	game := casino{release: zones{rules: func(_ *cards.Casino, r *gameRules) { r.MaxPlayers, r.Grace = 1024, time.Hour }}.release()}
	game.release.state = []orm.TypeOption{orm.FlushEvery(10 * time.Second)}
	game.build.OnPlayer = make(chan func(context.Context, *cards.Player) error, heroes)
	node := troupetest.Start(b, troupetest.Config{Nodes: 1, Server: game.assembly, TTL: time.Minute}).Node(0)
	move := func(first, count int64, key string) {
		var journeys sync.WaitGroup
		for id := first; id < first+count; id++ {
			game.build.OnPlayer <- func(ctx context.Context, p *cards.Player) error { return p.Travel(ctx, toZone(key)) }
			journeys.Go(func() { assert.NoError(b, node.Call(b.Context(), playerRef(id), "Run", nil)) })
		}
		journeys.Wait()
	}
	move(1, heroes, "town")
	move(heroes+1, heroes-travelers, "cave")
	thereAndBack := func() {
		move(1, travelers, "cave")
		move(1, travelers, "town")
	}
	thereAndBack()

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for b.Loop() {
		thereAndBack()
	}
	runtime.ReadMemStats(&after)
	b.ReportMetric(float64(after.TotalAlloc-before.TotalAlloc)/float64(2*travelers*int64(b.N)), "B/journey")
}
