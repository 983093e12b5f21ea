// SPDX-License-Identifier: MIT

package postgres

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/dbcopy"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// BenchmarkCopy copies and verifies b.N players of 2 KB from the embedded store.
func BenchmarkCopy(b *testing.B) {
	ctx, path := b.Context(), filepath.Join(b.TempDir(), "game.db")
	writePlayers(b, path)
	b.ResetTimer()
	file, err := bolt.Open(path, bolt.Options{})
	require.NoError(b, err)
	source, err := dbcopy.Open(ctx, file, "source")
	require.NoError(b, err)
	defer source.Close(ctx)
	target, err := dbcopy.Open(ctx, unclosedStore{open(b, dsn(b))}, "target")
	require.NoError(b, err)
	defer target.Close(ctx)

	var peak uint64
	job := dbcopy.Job{Source: source, Target: target}
	job.Progress = func(dbcopy.Progress) {
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		peak = max(peak, memory.HeapAlloc)
	}
	_, err = job.Run(ctx)
	require.NoError(b, err)
	b.ReportMetric(float64(peak)/1e6, "peak-heap-MB")
}

// unclosedStore leaves Close to the cleanup of open.
type unclosedStore struct{ *Store }

func (unclosedStore) Close() error { return nil }

func writePlayers(b *testing.B, path string) {
	file, err := bolt.Open(path, bolt.Options{})
	require.NoError(b, err)
	defer func() { require.NoError(b, file.Close()) }()
	table := &orm.Table{Name: "player", Columns: []orm.Column{{Name: "ix_level", Path: "Level", Kind: orm.ColumnInt}}}
	require.NoError(b, file.Migrate(b.Context(), []*orm.Table{table}))
	var batch []orm.Group
	for id := range b.N {
		data := []byte(`{"Items":[{}`)
		for len(data) < 2020 {
			data = fmt.Appendf(data, `,{"ID":%d,"N":%d}`, rand.Int64(), rand.IntN(1000))
		}
		w := orm.Write{Table: table, Key: fmt.Sprintf("player/%07d", id), Data: append(data, "]}"...), Index: []any{rand.Int64N(100)}, Mode: orm.Insert}
		batch = append(batch, orm.Group{w})
		if len(batch) == 5000 || id == b.N-1 {
			_, err := file.Save(b.Context(), batch)
			require.NoError(b, err)
			batch = nil
		}
	}
}
