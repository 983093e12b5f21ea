// SPDX-License-Identifier: MIT

package shards

import (
	"crypto/rand"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// BenchmarkRow reports the CPU time of a shard and of the router for each saved row of 2 KB.
func BenchmarkRow(b *testing.B) {
	const batches, rowsPerBatch = 16, 16 // concurrent, as from several nodes
	c, table := mongotest.StartSharded(b, mongotest.Config{Shards: 1}), ormtest.Table()
	store := open(b, c.URL(database), table)
	cpu := func(addr string) float64 {
		return float64(c.Status(addr, "extra_info", "user_time_us") + c.Status(addr, "extra_info", "system_time_us"))
	}
	for _, perActor := range []int{1, 2} {
		b.Run(fmt.Sprint(perActor, " per actor"), func(b *testing.B) {
			groups := make([]orm.Group, batches*rowsPerBatch/perActor)
			for i := range batches * rowsPerBatch {
				row, err := store.LoadFence(b.Context(), table, fmt.Sprint("player/", i), orm.FirstToken(orm.Fence{}, 1))
				require.NoError(b, err)
				groups[i/perActor] = append(groups[i/perActor], orm.Write{Table: table, Key: row.Key, Token: row.Token, Index: table.ZeroIndex()})
			}
			shard, router := cpu(c.Shards[0].Members[0]), cpu(c.Addr)
			for b.Loop() {
				for _, g := range groups {
					for i := range g {
						g[i].Token.Seq++
						g[i].Data = randomDocument()
					}
				}
				var saving sync.WaitGroup
				for batch := range slices.Chunk(groups, len(groups)/batches) {
					saving.Go(func() {
						outcomes, err := store.Save(b.Context(), batch)
						assert.NoError(b, err)
						assert.NotContains(b, outcomes, orm.Fenced)
					})
				}
				saving.Wait()
			}
			rows := float64(b.N * batches * rowsPerBatch)
			b.ReportMetric((cpu(c.Shards[0].Members[0])-shard)/rows, "shard-µs/row")
			b.ReportMetric((cpu(c.Addr)-router)/rows, "router-µs/row")
		})
	}
}

func randomDocument() []byte {
	var random [1024]byte
	_, _ = rand.Read(random[:]) // never fails
	return fmt.Appendf(nil, `{"Bag":"%x"}`, random)
}
