// SPDX-License-Identifier: MIT

// Transactions with a node of an older version. The other tests of transactions are in internal/tests/txtest.

package troupe_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/tests/txtest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// slowReplies is a store that confirms the commits of transactions late.
type slowReplies struct {
	*ormtest.Memory
	delay atomic.Int64
}

func (s *slowReplies) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	outcomes, err := s.Memory.Save(ctx, groups)
	if orm.LockLimit(ctx) > 0 {
		time.Sleep(time.Duration(s.delay.Load()))
	}
	return outcomes, err
}

// mixedCluster has the actors with ID i on node i. Node 1 knows no probes.
type mixedCluster struct {
	*troupetest.Cluster
	shared txtest.Shared
	store  slowReplies
}

func simulateMixedCluster(t *testing.T, name string, test func(t *testing.T, c *mixedCluster)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			c := &mixedCluster{store: slowReplies{Memory: ormtest.NewMemory()}}
			db, err := orm.Open(t.Context(), &c.store, orm.Config{Types: []*orm.Type{orm.Document[txtest.Data]("account"), orm.Document[txtest.Side]("side")}})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, db.Close(context.Background())) })
			byID := troupe.PlaceBy(func(ref troupe.Ref, hosts []troupe.Host, _ int) int {
				return slices.IndexFunc(hosts, func(h troupe.Host) bool { return h.Node == c.Name(int(ref.ID)) })
			})
			c.Cluster = troupetest.Start(t, troupetest.Config{
				Setup: func(i int, n *troupe.Node) {
					require.NoError(t, n.Register(troupe.Virtual[txtest.Account]("account", byID), troupe.Virtual[txtest.Account]("guild", byID)))
					troupe.Provide(n, db)
					troupe.Provide(n, &c.shared)
					if i == 1 {
						troupe.ForgetProbes(n)
						troupe.ForgetParticipants(n)
					}
				},
			})
			test(t, c)
		})
	})
}

func (c *mixedCluster) actor(kind string, id int64) txtest.AccountRef {
	return txtest.AccountAt(c.Node(2), troupe.ID(kind, id))
}

// script counts its runs, if runs is not nil, and then sleeps.
func (c *mixedCluster) script(runs *atomic.Int64, d time.Duration) int64 {
	return c.shared.Add(func(context.Context, *txtest.Account) error {
		if runs != nil {
			runs.Add(1)
		}
		time.Sleep(d)
		return nil
	})
}

// begin returns the result of a transaction in a handler of caller.
func (c *mixedCluster) begin(t *testing.T, caller txtest.AccountRef, steps ...troupe.Step) (result error) {
	require.NoError(t, caller.Run(t.Context(), c.shared.Add(func(ctx context.Context, a *txtest.Account) error {
		result = troupe.Atomically(ctx, a, steps...)
		return nil
	})))
	return result
}

func TestTransactionsWithAnOlderNode(t *testing.T) {
	const long = 6 * troupe.DefaultDeadlockTimeout
	simulateMixedCluster(t, "a wait for a blocked actor yields only if the order is in doubt", func(t *testing.T, c *mixedCluster) {
		own := c.actor("account", 0)
		require.ErrorIs(t, c.begin(t, own, own.StepKeep(""), c.actor("guild", 1).StepApply(c.script(nil, long))), troupe.ErrConflict)
		require.NoError(t, c.begin(t, own, own.StepKeep(""), c.actor("account", 1).StepApply(c.script(nil, long))))
	})
	simulateMixedCluster(t, "a wait for a long queue does not yield", func(t *testing.T, c *mixedCluster) {
		own, guild := c.actor("account", 0), c.actor("guild", 1)
		require.NoError(t, guild.Run(t.Context(), c.script(nil, 0)))
		for range 30 {
			require.NoError(t, guild.SendRun(c.script(nil, long/30)))
		}
		require.NoError(t, c.begin(t, own, own.StepKeep(""), guild.StepKeep("")))
	})
	simulateMixedCluster(t, "a transaction that yields after its commit is not repeated", func(t *testing.T, c *mixedCluster) {
		c.store.delay.Store(int64(long))
		var runs atomic.Int64
		require.NoError(t, troupe.Atomically(t.Context(), c.Node(0), c.actor("account", 0).StepApply(c.script(&runs, 0)), c.actor("guild", 1).StepKeep("")))
		require.EqualValues(t, 1, runs.Load())
		require.EqualValues(t, 1, c.Node(0).Transactions().Resolved)
	})
	simulateMixedCluster(t, "a caller that gives up and is no participant reports an unknown outcome", func(t *testing.T, c *mixedCluster) {
		err := c.begin(t, c.actor("account", 2), c.actor("account", 1).StepApply(c.script(nil, long)))
		require.ErrorIs(t, err, troupe.ErrTimeout)
		require.ErrorContains(t, err, "DeadlockTimeout")
		require.NotErrorIs(t, err, troupe.ErrConflict)
		require.NotErrorIs(t, err, troupe.ErrNotCommitted)
	})
	simulateMixedCluster(t, "each step names the other participants", func(t *testing.T, c *mixedCluster) { // H4
		var named [][]string
		note := c.shared.Add(func(_ context.Context, a *txtest.Account) error {
			named = append(named, troupe.OtherParticipants(a))
			return nil
		})
		step := func(id int64) troupe.Step { return c.actor("account", id).StepApply(note) }
		require.NoError(t, c.begin(t, c.actor("guild", 2), step(0), step(1), step(2)))
		require.Equal(t, [][]string{{"account/1", "account/2"}, {"account/0", "account/2"}, {"account/0", "account/1"}}, named)
	})
	simulateMixedCluster(t, "a step does not overtake a message", func(t *testing.T, c *mixedCluster) {
		first, second := c.actor("account", 0), c.actor("account", 1)
		require.NoError(t, troupe.Atomically(t.Context(), c.Node(2), first.StepKeep(""), second.StepKeep("")))
		c.Network().Set(c.Name(2), c.Name(1), memory.Faults{Delay: 50 * time.Millisecond})
		var runs, seen atomic.Int64
		require.NoError(t, second.SendRun(c.script(&runs, 0)))
		look := c.shared.Add(func(context.Context, *txtest.Account) error { seen.Store(runs.Load()); return nil })
		require.NoError(t, troupe.Atomically(t.Context(), c.Node(2), first.StepKeep(""), second.StepApply(look)))
		require.EqualValues(t, 1, seen.Load())
	})
}
