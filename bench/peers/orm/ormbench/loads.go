// SPDX-License-Identifier: MIT

package ormbench

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
)

// loadRows is how many documents there are to load.
const loadRows = 1000

// Loads reads documents of 2 KiB, the i-th of loadRows, as the ORM loads them,
// which decodes them and installs the fence of a new owner, and with the
// driver's SELECT of the same row by a prepared statement, which does not.
type Loads struct {
	// Load is orm.Doc.Load by an owner with a newer fence than all before. LoadAfterCrash
	// is that of an owner who does not know whether an older one is still writing.
	Load, LoadAfterCrash func(i int) error
	// Select reads with the bare driver. Decode decodes the row, too.
	Select func(i int) error
	Decode func(i int) error

	close []func() error
}

// Close releases both.
func (l *Loads) Close() error {
	var err error
	for _, f := range l.close {
		err = errors.Join(err, f())
	}
	return err
}

// Rows returns how many documents there are.
func (l *Loads) Rows() int { return loadRows }

// loadOwner is an owner of a cluster that never runs again; the fences of single
// nodes wait for the disk.
type loadOwner struct {
	fence orm.Fence
	id    int64
	calm  bool
	doc   orm.Doc[Player]
}

// Undisturbed is what troupe.Actor says until a node crashes.
func (o *loadOwner) Undisturbed(orm.Fence) bool { return o.calm }

func (o *loadOwner) Ref() troupe.Ref                { return troupe.ID("load", o.id) }
func (o *loadOwner) Fence() orm.Fence               { return o.fence }
func (o *loadOwner) Attach(troupe.Attachment)       {}
func (o *loadOwner) Do(func(context.Context)) error { return nil }
func (o *loadOwner) Fenced()                        {}

const loadSelect = "SELECT schema_version, data FROM doc_ormbench_player WHERE doc_key = "

// PostgresLoads prepares documents on the server at dsn.
func PostgresLoads(ctx context.Context, dsn string) (*Loads, error) {
	store, err := postgres.Open(ctx, dsn, postgres.Options{})
	if err != nil {
		return nil, err
	}
	l, keys, err := newLoads(ctx, store)
	if err != nil {
		return nil, err
	}
	pool, err := pgxpool.New(ctx, dsn)
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	l.close = append(l.close, func() error { pool.Close(); return nil })
	l.selects(func(i int, to ...any) error { return pool.QueryRow(ctx, loadSelect+"$1", keys[i]).Scan(to...) })
	return l, nil
}

// MySQLLoads prepares documents on the server at dsn.
func MySQLLoads(ctx context.Context, dsn string) (*Loads, error) {
	store, err := mysql.Open(dsn, mysql.Options{})
	if err != nil {
		return nil, err
	}
	l, keys, err := newLoads(ctx, store)
	if err != nil {
		return nil, err
	}
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	l.close = append(l.close, db.Close)
	prepared, err := db.PrepareContext(ctx, loadSelect+"?")
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	l.selects(func(i int, to ...any) error { return prepared.QueryRowContext(ctx, keys[i]).Scan(to...) })
	return l, nil
}

// newLoads saves the documents and returns their keys.
func newLoads(ctx context.Context, store orm.Store) (*Loads, []string, error) {
	typ := PlayerType()
	l := &Loads{}
	db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{typ}})
	if err != nil {
		return nil, nil, errors.Join(err, store.Close())
	}
	l.close = []func() error{func() error { return db.Close(ctx) }}
	keys := make([]string, loadRows)
	for i := range keys {
		keys[i] = fmt.Sprintf("load/%d", i)
		if err := saveOne(ctx, store, typ.Table(), keys[i], int64(i)); err != nil {
			return nil, nil, errors.Join(err, l.Close())
		}
	}
	epoch := uint64(time.Now().UnixMicro()) // newer than in earlier runs
	load := func(i int, calm bool) error {
		epoch++
		o := &loadOwner{fence: orm.Fence{Generation: 1, Epoch: epoch}, id: int64(i), calm: calm}
		o.doc.Use(db)
		err := o.doc.LoadKey(ctx, o, keys[i])
		if err == nil && len(o.doc.Data.Bag) == 0 {
			err = errShortRow
		}
		return err
	}
	l.Load = func(i int) error { return load(i, true) }
	l.LoadAfterCrash = func(i int) error { return load(i, false) }
	return l, keys, nil
}

// saveOne puts one document into the store without an actor.
func saveOne(ctx context.Context, store orm.Store, table *orm.Table, key string, id int64) error {
	row, err := store.LoadFence(ctx, table, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: uint64(time.Now().UnixMicro())}, 0))
	if err != nil {
		return err
	}
	var p Player
	p.Fill(id)
	data, err := json.Marshal(&p)
	if err != nil {
		return err
	}
	row.Token.Seq++
	_, err = store.Save(ctx, []orm.Group{{{
		Table: table, Key: key, Token: row.Token, Schema: 1, Data: data, Index: []any{int64(p.Level), p.Guild},
	}}})
	return err
}

var errShortRow = errors.New("ormbench: the document is not there")

// selects sets Select and Decode.
func (l *Loads) selects(query func(i int, to ...any) error) {
	read := func(i int) ([]byte, error) {
		var schema int
		var data []byte
		err := query(i, &schema, &data)
		if err == nil && len(data) < 1000 {
			err = errShortRow
		}
		return data, err
	}
	l.Select = func(i int) error {
		_, err := read(i)
		return err
	}
	l.Decode = func(i int) error {
		data, err := read(i)
		if err != nil {
			return err
		}
		return json.Unmarshal(data, new(Player))
	}
}
