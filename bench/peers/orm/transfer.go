// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/orm/accounts"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
)

// clients is how many transfers run at a time.
const clients = 64

type (
	openStore = func(b *compare.B) (orm.Store, error)
	// transfer moves 1 from one account to another, and returns when that is durable.
	transfer = func(ctx context.Context, node *troupe.Node, from, to int64) error
)

func openBolt(b *compare.B) (orm.Store, error) {
	dir, err := os.MkdirTemp("", "ormbench")
	compare.Must(err)
	b.Cleanup(func() { compare.Must(os.RemoveAll(dir)) })
	return bolt.Open(filepath.Join(dir, "bolt.db"), bolt.Options{})
}

func openPostgres(dsn string) openStore {
	return func(b *compare.B) (orm.Store, error) { return postgres.Open(b.Context, dsn, postgres.Options{}) }
}

func openMySQL(dsn string) openStore {
	return func(*compare.B) (orm.Store, error) { return mysql.Open(dsn, mysql.Options{}) }
}

func transfers(open openStore) []compare.Contender {
	return []compare.Contender{
		{Name: compare.Ours, New: transferWork(open, atomically)},
		{Name: "twosaves", New: transferWork(open, twoSaves)},
	}
}

func atomically(ctx context.Context, node *troupe.Node, from, to int64) error {
	return troupe.Atomically(ctx, node, accounts.AccountOf(node, from).StepAdd(-1), accounts.AccountOf(node, to).StepAdd(1))
}

func twoSaves(ctx context.Context, node *troupe.Node, from, to int64) error {
	_, err := accounts.AccountOf(node, from).AddAndSave(ctx, -1)
	if err == nil {
		_, err = accounts.AccountOf(node, to).AddAndSave(ctx, 1)
	}
	return err
}

// transferWork returns the work of n transfers between random accounts. Its cleanup checks every balance.
func transferWork(open openStore, move transfer) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		node := startAccounts(b, open)
		var want [actors]atomic.Int64
		check := func() {
			shared(actors, func(id int64) error {
				gold, err := accounts.AccountOf(node, id).AddAndSave(b.Context, 0)
				if err == nil && gold != want[id].Load() {
					return errors.New("an account has a wrong balance")
				}
				return err
			})
		}
		check() // activates all accounts
		b.Cleanup(check)
		return func(n int) {
			shared(n, func(int64) error {
				from := rand.Int64N(actors)
				to := (from + 1 + rand.Int64N(actors-1)) % actors
				want[from].Add(-1)
				want[to].Add(1)
				return move(b.Context, node, from, to)
			})
		}
	}
}

func startAccounts(b *compare.B, open openStore) *troupe.Node {
	store, err := open(b)
	compare.Must(err)
	db, err := orm.Open(b.Context, store, orm.Config{Types: []*orm.Type{orm.Document[accounts.Data]("ormbench_account")}})
	compare.Must(err)
	node, err := troupe.New(troupe.Config{Late: time.Hour}) // the clients saturate the node, which must not shed their calls
	compare.Must(err)
	troupe.Provide(node, db)
	compare.Must(errors.Join(node.Register(accounts.Kind()), node.Start(b.Context)))
	b.Cleanup(func() { compare.Must(errors.Join(node.Stop(b.Context), db.Close(b.Context))) })
	return node
}

// shared lets the clients call f for the numbers from 0 to n-1.
func shared(n int, f func(i int64) error) {
	var next atomic.Int64
	var wg sync.WaitGroup
	errs := make([]error, clients)
	for c := range clients {
		wg.Go(func() {
			for i := next.Add(1) - 1; i < int64(n) && errs[c] == nil; i = next.Add(1) - 1 {
				errs[c] = f(i)
			}
		})
	}
	wg.Wait()
	compare.Must(errors.Join(errs...))
}
