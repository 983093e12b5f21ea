// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/orm/ormbench"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
)

// plainData and recordedData differ only in a tag, so they convert to each other.
type (
	plainData struct {
		Gold int64
		Rest ormbench.Player
	}
	recordedData struct {
		Gold int64 `orm:"history"`
		Rest ormbench.Player
	}
	historyData interface{ plainData | recordedData }
)

type historyPlayer[T historyData] struct {
	troupe.Actor
	doc orm.Doc[T]
}

// OnActivate loads and fills the document.
func (p *historyPlayer[T]) OnActivate(ctx context.Context) error {
	err := p.doc.Load(ctx, p)
	var d plainData
	d.Rest.Fill(p.ID())
	p.doc.Data = T(d)
	return err
}

// Earn changes the gold and saves.
func (p *historyPlayer[T]) Earn(ctx context.Context) error {
	d := plainData(p.doc.Data)
	d.Gold++
	p.doc.Data = T(d)
	return p.doc.Save(ctx)
}

// openHistory opens a DB with new tables, whose names begin with prefix.
func openHistory[T historyData](b *compare.B, dsn string) (db *orm.DB, conn *pgx.Conn, prefix string) {
	prefix = fmt.Sprintf("historybench%d_", os.Getpid())
	conn, err := pgx.Connect(b.Context, dsn)
	compare.Must(err)
	store, err := postgres.Open(b.Context, dsn, postgres.Options{Prefix: prefix})
	compare.Must(err)
	db, err = orm.Open(b.Context, store, orm.Config{Types: []*orm.Type{orm.Document[T]("player")}})
	compare.Must(err)
	b.Cleanup(func() {
		closed := db.Close(b.Context)
		_, err := conn.Exec(b.Context, fmt.Sprintf("DROP TABLE IF EXISTS %[1]splayer, %[1]splayer_history, %[1]shistory_links", prefix))
		compare.Must(errors.Join(closed, err, conn.Close(b.Context)))
	})
	return db, conn, prefix
}

// earners is an ormbench.Contender.
type earners struct{ node *troupe.Node }

func (earners) Name() string { return "troupe" }

func (e earners) Save(ctx context.Context, id, _ int64) error {
	return e.node.Call(ctx, troupe.ID("player", id), "Earn", nil)
}

func (e earners) Close() error { return e.node.Stop(context.Background()) }

func historySaves[T historyData](dsn string) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		db, _, _ := openHistory[T](b, dsn)
		node, err := troupe.New(troupe.Config{Late: time.Hour, CallTimeout: time.Minute}) // the node must not shed calls
		compare.Must(err)
		troupe.Provide(node, db)
		compare.Must(errors.Join(node.Register(troupe.Virtual[historyPlayer[T]]("player")), node.Start(b.Context)))
		return save(func(context.Context) (ormbench.Contender, error) { return earners{node}, nil })(b)
	}
}

// fillHistory inserts $1 entries for $2 players in turns, as a game does. The checksums are those of
// an absent document.
const fillHistory = `INSERT INTO %splayer_history
SELECT length(k) || ':' || k || ' 10.10.11.8' || lpad(to_hex(i / $2), 8, '0'), 0, 0, 0, 1,
	'{"time":"2026-01-01T00:00:00.000001Z","cause":"handler","handler":"Buy","reason":"shop:12",` +
	`"changes":[{"path":"Gold","before":' || i || ',"after":' || i + 1 || '}],"was":"0","is":"0"}', i
FROM generate_series(0, $1 - 1) i, LATERAL (SELECT 'player/' || i %% $2 AS k) keys`

func historyReads(dsn string, stored int) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		db, conn, prefix := openHistory[recordedData](b, dsn)
		players := 0
		return func(n int) {
			if players == 0 {
				began, rows := time.Now(), stored
				if players = 4000; n < 10 { // a smoke run
					players, rows = 4, stored/1000
				}
				_, err := conn.Exec(b.Context, fmt.Sprintf(fillHistory, prefix), rows, players)
				compare.Must(err)
				_, err = conn.Exec(b.Context, "ANALYZE "+prefix+"player_history")
				compare.Must(err)
				b.Report("load_s", time.Since(began).Seconds())
			}
			began := time.Now()
			for range n {
				page, err := history.Read(b.Context, db, troupe.ID("player", rand.Int64N(int64(players))), history.Query{})
				compare.Must(err)
				compare.Check("entries", len(page.Entries), 100)
			}
			b.Elapsed(time.Since(began))
		}
	}
}
