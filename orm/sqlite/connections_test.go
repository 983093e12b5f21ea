// SPDX-License-Identifier: MIT

package sqlite

import (
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

func TestReadsPassAWriteAndWritesKeepTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check := func(_ any, err error) {
			if err != nil {
				t.Error(err)
			}
		}
		writes, reads, err := openPools(filepath.Join(t.TempDir(), "docs.db"), url.Values{"_txlock": {"immediate"}, "_pragma": {"journal_mode(WAL)"}})
		if err != nil {
			t.Fatal(err)
		}
		var order []string
		dialect, proceed := Dialect(), make(chan struct{})
		dialect.Update = func(_ context.Context, _ *sql.Tx, _ *sqldoc.Statements, writes []*orm.Write) (bool, error) {
			<-proceed
			order = append(order, writes[0].Key)
			return true, nil
		}
		ctx, table := t.Context(), ormtest.Table()
		store := sqldoc.LaterStore{Store: sqldoc.New(writes, dialect, sqldoc.Options{Reads: reads})}
		defer store.Close()
		check(nil, store.Migrate(ctx, []*orm.Table{table}))
		var all sync.WaitGroup
		for i := range 10 {
			all.Go(func() { check(store.Save(ctx, []orm.Group{{{Table: table, Key: fmt.Sprint(i)}}})) })
			synctest.Wait()
		}
		check(store.Read(ctx, table, "0"))
		check(store.Find(ctx, table, orm.Query{Limit: 1}))
		check(store.Count(ctx, table, nil))
		close(proceed)
		all.Wait()
		if len(order) != 10 || !slices.IsSorted(order) {
			t.Errorf("the order of the writes is %v", order)
		}
	})
}

func TestDatabaseInMemory(t *testing.T) {
	store, err := Open(":memory:", Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	table := ormtest.Table()
	if err := store.Migrate(t.Context(), []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Read(t.Context(), table, "a/1"); err != nil {
		t.Fatal(err)
	}
}
