// SPDX-License-Identifier: MIT

// Rows that another database session has locked.

package txtest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// lockRows locks the rows of some accounts in one table for d. It returns the number of the guild's
// commits that have failed.
func (w *world) lockRows(d time.Duration, table string, accounts ...int64) *atomic.Int64 {
	failed, released := new(atomic.Int64), time.Now().Add(d)
	isLocked := func(write orm.Write) bool {
		return write.Table.Name == table && slices.ContainsFunc(accounts, func(id int64) bool { return write.Key == fmt.Sprint("account/", id) })
	}
	w.onCommit(func(_ context.Context, groups []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
		time.Sleep(commitTime)
		if !time.Now().Before(released) || !slices.ContainsFunc(slices.Concat(groups...), isLocked) {
			return apply()
		}
		if _, ofGuild := accountsIn(groups); ofGuild {
			failed.Add(1)
		}
		return nil, orm.ErrLocked
	})
	return failed
}

// Account 0 is on the guild's node, and the accounts 1 and 2 are not.
func TestLockedAccountsDoNotDelayTheGuild(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	fromNode := func(w *world, id int64) error { return w.atomically(w.step(id, doomed(-1)), w.guildStep(doomed(1))) }
	fromAccount := func(w *world, id int64) error { return w.pay(id, doomed(-1), doomed(1))() }
	fromGuild := func(w *world, id int64) error { return w.inGuild(0, w.guildStep(doomed(-1)), w.step(id, doomed(1))) }
	for name, c := range map[string]struct {
		options
		table  string
		locked []int64
		try    func(w *world, id int64) error
	}{
		"one account":       {table: "account", locked: []int64{0}, try: fromNode},
		"several accounts":  {table: "account", locked: []int64{0, 1, 2}, try: fromAccount},
		"second documents":  {table: "side", locked: []int64{0, 1, 2}, try: fromNode},
		"payouts":           {table: "account", locked: []int64{0, 1}, try: fromGuild},
		"without StepsLast": {table: "account", locked: []int64{0, 1}, try: fromNode, options: options{stepsLast: func(int) bool { return false }}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, c.options, func(t *testing.T, w *world) {
				const donations = 100
				w.donations(4)
				failed := w.lockRows(time.Hour, c.table, c.locked...)
				var all sync.WaitGroup
				for i, id := range c.locked {
					all.Go(func() {
						for range 3 {
							time.Sleep(time.Duration(i) * 25 * time.Millisecond)
							err := c.try(w, id)
							assert.ErrorIs(t, err, troupe.ErrNotCommitted)
							assert.ErrorIs(t, err, orm.ErrLocked)
						}
					})
				}
				var longest time.Duration
				for range donations {
					time.Sleep(60 * time.Millisecond)
					began := time.Now()
					assert.NoError(t, w.atomically(w.step(3, add(-1)), w.guildStep(add(1))))
					longest = max(longest, time.Since(began))
				}
				all.Wait()
				require.Less(t, longest, 10*commitTime)
				require.LessOrEqual(t, failed.Load(), int64(2*len(c.locked)), "only the first attempt of an account reaches a commit")
				w.requireGold(0, 0, 0, -donations)
				w.requireGuild(donations)
			})
		})
	}
}

func TestTransactionsOutlastAShortLock(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		actions := w.donations(8)
		w.lockRows(time.Second, "account", 0, 4, 5)
		w.requireDonations(w.atGuild(actions...)())
	})
}

func TestLockIsReportedBeforeTheDeadline(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.lockRows(time.Hour, "account", 0)
		ctx, cancel := context.WithTimeout(t.Context(), 400*time.Millisecond)
		defer cancel()
		requireNotCommitted(t, troupe.Atomically(ctx, w.Node(0), w.step(0, doomed(-1)), w.guildStep(doomed(1))), orm.ErrLocked)
		require.NoError(t, ctx.Err())
	})
}

// The check of an account that has met a lock neither saves the step nor needs other documents.
func TestLockCheckCoversOnlyTheWritesAndSavesNothing(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.NoError(t, w.donations(1)[0]())
		w.lockRows(time.Hour, "side", 0)
		requireNotCommitted(t, w.pay(0, doomed(-1), doomed(1))(), orm.ErrLocked)
		firstOnly := func(_ context.Context, a *Account) error { a.doc.Data.Gold = 99; return nil }
		requireNotCommitted(t, w.pay(0, firstOnly, refuse)(), errRefused)
		w.requireGold(-1)
	})
}

// lockedAccount is a database that refuses every write and fence of account 1 while locked is set.
type lockedAccount struct {
	orm.FenceLater
	locked atomic.Bool
}

func (s *lockedAccount) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.locked.Load() && slices.ContainsFunc(slices.Concat(groups...), func(w orm.Write) bool { return w.Key == "account/1" }) {
		return nil, orm.ErrLocked
	}
	return s.FenceLater.Save(ctx, groups)
}

func (s *lockedAccount) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	if s.locked.Load() && slices.ContainsFunc(fences, func(f orm.Install) bool { return f.Key == "account/1" }) {
		return nil, orm.ErrLocked
	}
	return s.FenceLater.Install(ctx, fences)
}

func TestPartnersDoNotWaitBehindALockedWrite(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, c := range map[string]struct {
		fenced  bool
		unsaved int64
	}{"save": {true, 5}, "fence": {false, 0}, "save with its fence": {false, 5}} {
		t.Run(name, func(t *testing.T) {
			db := &lockedAccount{FenceLater: ormtest.NewMemory().Late()}
			simulate(t, options{store: db}, func(t *testing.T, w *world) {
				defer db.locked.Store(false)
				require.NoError(t, w.donations(1)[0]())
				require.NoError(t, w.atomically(w.step(1, add(1))))
				if !c.fenced {
					require.NoError(t, w.Node(1).Inspect().Passivate(t.Context(), troupe.ID("account", 1)))
					time.Sleep(w.recovery)
				}
				require.NoError(t, w.run(1, add(c.unsaved)))
				db.locked.Store(true)
				time.Sleep(w.recovery)

				trade := background(func() error { return w.atomically(w.step(0, doomed(-1)), w.step(1, doomed(1))) })
				for range 30 {
					time.Sleep(100 * time.Millisecond)
					began := time.Now()
					require.NoError(t, w.run(0, add(0)))
					requireNotCommitted(t, w.inGuild(0, w.guildStep(doomed(-1)), w.step(1, doomed(1))), orm.ErrLocked)
					require.Less(t, time.Since(began), 100*time.Millisecond)
				}
				requireNotCommitted(t, trade(), orm.ErrLocked)

				time.AfterFunc(time.Second, func() { db.locked.Store(false) })
				require.NoError(t, w.atomically(w.step(0, add(-1)), w.step(1, add(1))))
				w.requireGold(-2, c.unsaved+2)
			})
		})
	}
}
