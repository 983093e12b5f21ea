// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// lockedAccounts is more than DB sets aside for other reasons.
const lockedAccounts = 120

// lockingStore imitates a database in which the accounts below lockedAccounts may be locked. Each
// write takes a millisecond.
type lockingStore struct {
	orm.FenceLater
	keys   []string
	locked atomic.Bool
}

func (s *lockingStore) lock(ctx context.Context, key string) error {
	for s.locked.Load() && slices.Contains(s.keys, key) {
		if orm.NoLockWait(ctx) {
			return orm.ErrLocked
		}
		if time.Sleep(time.Millisecond); ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}

func (s *lockingStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	time.Sleep(time.Millisecond)
	for _, w := range slices.Concat(groups...) {
		if err := s.lock(ctx, w.Key); err != nil {
			return nil, err
		}
	}
	return s.FenceLater.Save(ctx, groups)
}

func (s *lockingStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	time.Sleep(time.Millisecond)
	for _, f := range fences {
		if err := s.lock(ctx, f.Key); err != nil {
			time.Sleep(5 * time.Millisecond) // the lock_timeout of orm/postgres
			return nil, err
		}
	}
	return s.FenceLater.Install(ctx, fences)
}

// saver is an account that can also save by itself.
type saver struct{ account }

var earn = &troupe.Method[struct{}, struct{}]{
	Name: "Earn", Number: 2,
	Invoke: func(ctx context.Context, self any, _, _ *struct{}) error {
		self.(*saver).doc.Data.Gold++
		return self.(*saver).doc.Save(ctx)
	},
}

var pay = &troupe.Method[int64, struct{}]{
	Name: "Pay", Number: 1, Step: true,
	Invoke: func(_ context.Context, self any, gold *int64, _ *struct{}) error {
		self.(*saver).doc.Data.Gold += *gold
		return nil
	},
}

func (*saver) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{pay, earn} }

// TestLockedRows: writes of locked rows delay no other account, and go through if the lock ends.
func TestLockedRows(t *testing.T) {
	type write func(ctx context.Context, node *troupe.Node, id int64) error
	trade := func(ctx context.Context, node *troupe.Node, id int64) error {
		return troupe.Atomically(ctx, node,
			troupe.StepOf(troupe.HandleOf(node, troupe.ID("account", id)), pay, -1),
			troupe.StepOf(troupe.HandleOf(node, troupe.ID("account", 1000+id)), pay, 1))
	}
	save := func(ctx context.Context, node *troupe.Node, id int64) error {
		return node.Call(ctx, troupe.ID("account", id), "Earn", nil)
	}
	for name, c := range map[string]struct {
		write  write
		reload bool // the locked accounts have to install their fences
		lock   time.Duration
		want   error
	}{
		"transactions":                    {trade, false, time.Second, nil},
		"transactions that give up":       {trade, false, 4 * time.Second, orm.ErrLocked},
		"saves":                           {save, false, 4 * time.Second, nil},
		"first transactions":              {trade, true, time.Second, nil},
		"first transactions that give up": {trade, true, 4 * time.Second, orm.ErrLocked},
		"first saves":                     {save, true, 4 * time.Second, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				store := &lockingStore{FenceLater: NewMemory().Late()}
				node, stop := startSavers(t, store)
				for id := range int64(2 * lockedAccounts) {
					require.NoError(t, c.write(ctx, node, id))
					if id < lockedAccounts {
						store.keys = append(store.keys, troupe.ID("account", id).String())
					}
				}
				if c.reload {
					stop()
					node, stop = startSavers(t, store)
				}
				defer stop()
				store.locked.Store(true)
				var all sync.WaitGroup
				defer all.Wait()
				all.Go(func() {
					time.Sleep(c.lock)
					store.locked.Store(false)
				})
				for id := range int64(lockedAccounts) {
					all.Go(func() {
						err := c.write(ctx, node, id)
						if assert.ErrorIs(t, err, c.want) && err != nil {
							assert.ErrorIs(t, err, troupe.ErrNotCommitted)
							assert.True(t, store.locked.Load(), "the rollback has waited for the lock")
						}
					})
				}
				for id := int64(lockedAccounts); id < 2*lockedAccounts; id++ {
					start := time.Now()
					require.NoError(t, c.write(ctx, node, id))
					require.Less(t, time.Since(start), 500*time.Millisecond, "account %d", id)
					time.Sleep(20 * time.Millisecond)
				}
			})
		})
	}
}

func startSavers(t *testing.T, store orm.Store) (_ *troupe.Node, stop func()) {
	db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[accountData]("account")}, Logger: quiet()})
	require.NoError(t, err)
	node, err := troupe.New(troupe.Config{Logger: quiet()})
	require.NoError(t, err)
	troupe.Provide(node, db)
	require.NoError(t, node.Register(troupe.Virtual[saver]("account")))
	require.NoError(t, node.Start(t.Context()))
	return node, func() {
		assert.NoError(t, node.Stop(t.Context()))
		assert.NoError(t, db.Close(t.Context()))
	}
}
