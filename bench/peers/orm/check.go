// SPDX-License-Identifier: MIT

package main

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/metrics"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/orm/ormbench"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
)

// checks returns the work of orm.Check on b.N players of version 1, by a build with version 1 or 2. It
// reports the largest live heap.
func checks(dsn string, version int) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		options := []orm.TypeOption{orm.Version(version)}
		if version == 2 {
			options = append(options, orm.UpgradeFrom(1, func(p ormbench.Player) (ormbench.Player, error) {
				p.Gold *= 100
				return p, nil
			}))
		}
		typ := orm.Document[ormbench.Player]("player", options...)
		prefix := "checkbench_" + strings.ToLower(rand.Text()[:8]) + "_"
		store, err := postgres.Open(b.Context, dsn, postgres.Options{Prefix: prefix})
		compare.Must(err)
		b.Cleanup(func() { compare.Must(store.Close()) })
		compare.Must(store.Migrate(b.Context, []*orm.Table{typ.Table()}))
		b.Cleanup(func() { dropTables(b, dsn, prefix) })
		copyPlayers(b, dsn, prefix+typ.Name())
		return func(int) {
			heap, peak := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, uint64(0)
			reports, err := orm.Check(b.Context, store, orm.Config{Types: []*orm.Type{typ}}, func(string, int64) {
				metrics.Read(heap)
				peak = max(peak, heap[0].Value.Uint64())
			})
			compare.Must(err)
			compare.Check("documents", reports[0].Documents, int64(b.N))
			compare.Check("problems", int64(len(reports[0].Problems)), 0)
			b.Report("peak_heap_bytes", float64(peak))
		}
	}
}

func copyPlayers(b *compare.B, dsn, table string) {
	conn, err := pgx.Connect(b.Context, dsn)
	compare.Must(err)
	columns := []string{"doc_key", "generation", "epoch", "seq", "schema_version", "data"}
	_, err = conn.CopyFrom(b.Context, pgx.Identifier{table}, columns, pgx.CopyFromSlice(b.N, func(i int) ([]any, error) {
		var p ormbench.Player
		p.Fill(int64(i))
		data, err := json.Marshal(p)
		return []any{fmt.Sprint("player/", i), 0, 0, 1, 1, string(data)}, err
	}))
	compare.Must(err)
	_, err = conn.Exec(b.Context, "ANALYZE "+table)
	compare.Must(errors.Join(err, conn.Close(b.Context)))
}
