// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// slowStore takes 2 ms for each save, so that transfers overlap in virtual time.
func slowStore() *ormtest.Memory {
	store := ormtest.NewMemory()
	store.Before = func(context.Context, []orm.Group) error { time.Sleep(2 * time.Millisecond); return nil }
	return store
}

func TestMoneyIsConserved(t *testing.T) {
	for name, o := range map[string]Options{
		"calm":         {Accounts: 50, Transfers: 500, Tellers: 8, Initial: 100},
		"panics":       {Accounts: 50, Transfers: 500, Tellers: 8, Initial: 100, Chaos: 0.1},
		"two accounts": {Accounts: 2, Transfers: 100, Tellers: 4, Initial: 10, Chaos: 0.2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := assembly(o)
				cfg.Store, cfg.DataDir = slowStore(), t.TempDir()
				s, err := run(t.Context(), cfg, o)
				require.NoError(t, err)
				require.EqualValues(t, o.Transfers, s.Paid+s.Refused)
				require.NotZero(t, s.Paid)
				require.Equal(t, o.Chaos > 0, s.Panics > 0)
				require.True(t, o.Accounts > 2 || s.Conflicts > 0, "two accounts have never paid each other")
			})
		})
	}
}

// A canceled run reports what it could not finish instead of a clean audit.
func TestCanceledRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := runInTempDir(ctx, Options{Accounts: 2, Transfers: 100, Tellers: 1, Initial: 10, Pause: 300 * time.Millisecond})
		require.ErrorIs(t, err, context.DeadlineExceeded)
	})
}

func startCluster(t *testing.T, o Options, seed uint64, store orm.Store) (*troupetest.Cluster, *Tellers) {
	c := troupetest.Start(t, troupetest.Config{Seed: seed, Disk: true, Store: store, Server: func(int) server.Config { return assembly(o) }})
	return c, &Tellers{Options: o, Node: func() *troupe.Node {
		for {
			if node := c.Node(rand.IntN(c.Size())); node != nil {
				return node
			}
			time.Sleep(10 * time.Millisecond)
		}
	}}
}

func TestAuditNoticesCreatedMoney(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, tellers := startCluster(t, Options{Accounts: 2, Initial: 10}, 1, slowStore())
		require.NoError(t, tellers.Audit(t.Context()))
		require.NoError(t, troupe.Atomically(t.Context(), c.Node(0), AccountOf(c.Node(0), 1).StepDeposit(1)))
		require.ErrorContains(t, tellers.Audit(t.Context()), "account 1 holds 11")
	})
}

var seeds = flag.Uint64("seeds", 1, "number of seeds for TestDrill")

// TestDrill: tellers transfer money during the operations drill. After each operation, transfers
// continue and the database has all the money. In the end, every answer to a teller is true.
func TestDrill(t *testing.T) {
	o := Options{Accounts: 10, Transfers: math.MaxInt, Tellers: 4, Initial: 1000, Chaos: 0.01, Pause: 100 * time.Millisecond}
	for seed := uint64(1); seed <= *seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := slowStore()
				c, tellers := startCluster(t, o, seed, store.Late())
				var accounts []troupe.Ref
				for id := range int64(o.Accounts) {
					accounts = append(accounts, troupe.ID("account", id))
				}
				var checked int64 // transfers paid at the last successful check
				troupetest.Drill{
					Seed: seed, Within: 10 * time.Second,
					Workload: func(ctx context.Context) error { return tellers.Run(t.Context(), ctx.Done()) },
					Actors:   func() []troupe.Ref { return accounts },
					Operations: []troupetest.Operation{{Name: "crash", Do: func(_ context.Context, node int) error {
						c.Crash(node)
						c.Restart(node)
						return nil
					}}},
					Check: func(context.Context) error {
						var excess int64
						for _, doc := range store.Documents("account") {
							var d AccountData
							require.NoError(t, json.Unmarshal([]byte(doc), &d))
							excess += d.Balance - o.Initial
						}
						require.Zero(t, excess, "money in the database was created or lost")
						paid := tellers.Counts().Paid
						if paid < checked+20 {
							return fmt.Errorf("only %d transfers were paid since the last check", paid-checked)
						}
						checked = paid
						return nil
					},
				}.Run(t, c)
				require.NoError(t, tellers.Audit(t.Context()))
			})
		})
	}
}
