// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"net"
	"net/rpc"
	"slices"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// sharedTable has the readers' documents, which nodes in different processes must share.
const sharedTable = "mq"

// Shared serves sharedTable from memory.
type Shared struct{ store orm.Store }

// Request has the arguments of a method of orm.Store.
type Request struct {
	Table *orm.Table
	Key   string
	First orm.Token
	Query orm.Query
}

// LoadFence is that of orm.Store.
func (s *Shared) LoadFence(r Request, row *orm.Row) (err error) {
	*row, err = s.store.LoadFence(context.Background(), r.Table, r.Key, r.First)
	return err
}

// Save is that of orm.Store.
func (s *Shared) Save(groups []orm.Group, outcomes *[]orm.Outcome) (err error) {
	*outcomes, err = s.store.Save(context.Background(), groups)
	return err
}

// Find is that of orm.Store.
func (s *Shared) Find(r Request, rows *[]orm.Row) (err error) {
	*rows, err = s.store.Find(context.Background(), r.Table, r.Query)
	return err
}

// serveShared returns the address of a new Shared.
func serveShared(b *compare.B) string {
	store, s := ormtest.NewMemory(), rpc.NewServer()
	compare.Must(store.Migrate(b.Context, []*orm.Table{{Name: sharedTable}}))
	compare.Must(s.Register(&Shared{store}))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	compare.Must(err)
	b.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go s.ServeConn(conn)
		}
	}()
	return l.Addr().String()
}

// splitStore keeps all other tables in the node's memory, so that only the queue is measured. No actor
// moves in these cases.
type splitStore struct {
	orm.Store
	shared *rpc.Client
}

func (s splitStore) LoadFence(ctx context.Context, table *orm.Table, key string, first orm.Token) (row orm.Row, err error) {
	if table.Name != sharedTable {
		return s.Store.LoadFence(ctx, table, key, first)
	}
	err = s.shared.Call("Shared.LoadFence", Request{Table: table, Key: key, First: first}, &row)
	return row, err
}

func (s splitStore) Find(ctx context.Context, table *orm.Table, q orm.Query) (rows []orm.Row, err error) {
	if table.Name != sharedTable {
		return s.Store.Find(ctx, table, q)
	}
	err = s.shared.Call("Shared.Find", Request{Table: table, Query: q}, &rows)
	return rows, err
}

func (s splitStore) Save(ctx context.Context, groups []orm.Group) (outcomes []orm.Outcome, err error) {
	for group := range slices.Chunk(groups, 1) {
		var one []orm.Outcome
		if group[0][0].Table.Name == sharedTable {
			err = s.shared.Call("Shared.Save", group, &one)
		} else {
			one, err = s.Store.Save(ctx, group)
		}
		if err != nil {
			return nil, err
		}
		outcomes = append(outcomes, one...)
	}
	return outcomes, nil
}
