// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
)

// Locker is a separate transaction that locks rows of a table explicitly.
type Locker interface {
	// Lock locks a row, waiting if another transaction holds it.
	Lock(ctx context.Context, key string) error
	// Locked reports whether another transaction holds the row. It does not wait.
	Locked(ctx context.Context, key string) (bool, error)
	// Rollback ends the transaction.
	Rollback(ctx context.Context) error
}

// RunDeadlock creates a deadlock between a Save and another transaction on two rows, so that the
// database has to abort one of them. It checks that the Save still succeeds. begin opens the other
// transaction. If possible, it should prevent the database from choosing that transaction as the
// victim.
func RunDeadlock(t *testing.T, store orm.Store, begin func(ctx context.Context, table *orm.Table) (Locker, error)) {
	f := newFixture(t, func(*testing.T) orm.Store { return store })
	first, second := f.load("a/1", fence(1, 1)), f.load("a/2", fence(1, 1))
	// The order in which a statement locks is the database's. A slow Save looks like the other
	// order, so each attempt probes for twice as long.
	orders := [][2]string{{"a/2", "a/1"}, {"a/1", "a/2"}}
	for attempt := range 6 {
		first.Token, second.Token = next(first.Token), next(second.Token)
		group := orm.Group{f.write("a/1", first.Token, doc(1)), f.write("a/2", second.Token, doc(2))}
		if f.crosswise(begin, group, orders[attempt%2], 100<<attempt) {
			f.expect("a/1", doc(1))
			f.expect("a/2", doc(2))
			return
		}
	}
	t.Fatal("the two transactions never locked crosswise with the Save as the victim: the test proves nothing")
}

// crosswise locks the first row by hand, lets a Save of both wait for it, and
// then locks the second, which the Save has. It reports false when the Save did
// not have it in any of the probes, which are 5 ms apart, or was not the victim.
func (f *fixture) crosswise(begin func(context.Context, *orm.Table) (Locker, error), group orm.Group, rows [2]string, probes int) bool {
	f.t.Helper()
	must := func(err error) {
		f.t.Helper()
		if err != nil {
			f.t.Fatal(err)
		}
	}
	tx, err := begin(f.ctx, f.table)
	must(err)
	probe, err := begin(f.ctx, f.table)
	must(err)
	must(tx.Lock(f.ctx, rows[0]))
	saved := make(chan error, 1)
	go func() {
		out, err := f.store.Save(f.ctx, []orm.Group{group})
		if err == nil && out[0] != orm.Saved {
			err = orm.ErrFenced
		}
		saved <- err
	}()
	crossed := false
	for range probes { // until the Save has the second row, or surely will not
		if crossed, err = probe.Locked(f.ctx, rows[1]); crossed || err != nil {
			break
		}
		<-time.After(5 * time.Millisecond)
	}
	must(err)
	must(probe.Rollback(f.ctx))
	if crossed {
		// The lock is granted only if the Save was the victim. PostgreSQL checks a waiting
		// transaction once, so it ends tx instead if this goroutine closes the cycle late.
		if err := tx.Lock(f.ctx, rows[1]); err != nil {
			f.t.Logf("the Save was not the victim: %v", err)
			crossed = false
		}
	}
	must(tx.Rollback(f.ctx))
	must(<-saved)
	return crossed
}
