// SPDX-License-Identifier: MIT

// Visits, the transactions of package jobs.

package txtest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/orm"
)

func (w *world) visit(id int64, v txn.Visit, script Script) txn.Visited {
	w.t.Helper()
	visitor, _ := troupe.Service[txn.Visitor[troupe.Ref, troupe.Step]](w.Node(client))
	call, err := visitor.DescribeStep(w.step(0, script))
	require.NoError(w.t, err)
	v.Method, v.Args = call.Method, call.Args
	visited, err := visitor.Visit(context.Background(), troupe.ID("account", id), v)
	require.NoError(w.t, err)
	return visited
}

// storeAccounts saves accounts with 1 gold, and passivates them.
func (w *world) storeAccounts(ids ...int64) {
	for _, id := range ids {
		require.NoError(w.t, w.run(id, add(1)))
		require.NoError(w.t, w.Node(int(id%3)).Inspect().Passivate(context.Background(), troupe.ID("account", id)))
	}
	time.Sleep(time.Second)
}

func (w *world) isActive(id int64) bool {
	time.Sleep(time.Second)
	_, ok := w.Node(int(id % 3)).Inspect().Where(troupe.ID("account", id))
	return ok
}

func TestReceipts(t *testing.T) { // J1
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.storeAccounts(0)
		outcome := func(job, floor uint64, script Script) txn.Outcome {
			return w.visit(0, txn.Visit{Job: job, Floor: floor}, script).Outcome
		}
		require.Equal(t, txn.Failed, outcome(5, 5, then(doomed(7), refuse)))
		require.Equal(t, txn.Skipped, outcome(5, 5, then(doomed(7), func(context.Context, *Account) error {
			return fmt.Errorf("banned: %w", txn.ErrSkip)
		})))
		require.Equal(t, txn.Committed, outcome(6, 5, add(10)))
		require.Equal(t, txn.Committed, outcome(5, 5, func(_ context.Context, a *Account) error {
			a.doc.Data = Data{Gold: a.doc.Data.Gold}
			return nil
		}), "neither the failure nor the skip has left a receipt")
		require.Equal(t, txn.Repeated, outcome(5, 5, never(t)), "the receipt survives an assignment of the document")
		require.Equal(t, txn.Repeated, outcome(6, 5, never(t)))

		require.Equal(t, txn.Committed, outcome(8, 6, add(100)))
		require.Equal(t, orm.Receipts{Floor: 6, Done: []uint64{6, 8}}, stored[Data](w)["account/0"].Outbox.Jobs)
		require.Equal(t, txn.Closed, outcome(5, 5, never(t)), "a late request, after its receipt is gone")
		w.requireGold(111)
	})
}

func TestVisitWithLostReply(t *testing.T) {
	for _, arrives := range []bool{true, false} {
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.storeAccounts(0)
			w.onCommit(func(_ context.Context, _ []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
				if w.onCommit(nil); arrives {
					_, err := apply()
					require.NoError(t, err)
				}
				return nil, errNetwork
			})
			visitor, _ := troupe.Service[txn.Visitor[troupe.Ref, troupe.Step]](w.Node(client))
			call, err := visitor.DescribeStep(w.step(0, add(10)))
			require.NoError(t, err)
			v := txn.Visit{Method: call.Method, Args: call.Args, Job: 1, Floor: 1}
			_, err = visitor.Visit(t.Context(), troupe.ID("account", 0), v)
			require.Equal(t, arrives, err == nil, "%v", err)
			require.Equal(t, map[bool]txn.Outcome{true: txn.Repeated, false: txn.Committed}[arrives], w.visit(0, v, add(10)).Outcome)
			w.requireGold(11)
		})
	}
}

func TestTrialVisit(t *testing.T) { // J5
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.storeAccounts(0)
		require.Equal(t, txn.Visited{Outcome: txn.Tried, Changes: []show.Change{
			{Path: "account.Doomed", Before: "false", After: "true"},
			{Path: "account.Gold", Before: "1", After: "8"},
			{Path: "durable messages[0]", After: `"doomed"`},
			{Path: "side.Gold", Before: "1", After: "8"},
		}}, w.visit(0, txn.Visit{Trial: true}, doomed(7)))
		w.requireGold(1)
		require.Zero(t, stored[Data](w)["account/0"].Outbox.Jobs)
	})
}

func TestVisitPassivates(t *testing.T) { // J6
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.storeAccounts(0, 1, 2, 3)
		v := txn.Visit{Job: 1, Floor: 1}
		w.visit(0, v, add(1))
		require.False(t, w.isActive(0))

		require.NoError(t, w.run(1, add(0)))
		w.visit(1, v, add(1))
		require.True(t, w.isActive(1), "it was active before")

		var other func() error
		w.visit(2, v, then(func(context.Context, *Account) error {
			other = background(func() error { return w.run(2, add(0)) })
			return nil
		}, sleep(time.Second)))
		require.NoError(t, other())
		require.True(t, w.isActive(2), "it has handled another message")

		repeated := background(func() error { w.visit(3, v, sleep(time.Second)); return nil })
		w.visit(3, v, sleep(time.Second))
		require.NoError(t, repeated())
		require.False(t, w.isActive(3), "it has handled only visits")
	})
}

func TestVisitOfMissingActor(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		v := txn.Visit{Job: 1, Floor: 1}
		require.Equal(t, txn.Missing, w.visit(0, v, never(t)).Outcome)
		require.Contains(t, w.visit(-3, v, never(t)).Error, "has no document")
		time.Sleep(w.recovery)
		require.Empty(t, stored[Data](w))
	})
}
