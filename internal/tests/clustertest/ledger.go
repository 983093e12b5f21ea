// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"encoding/binary"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// ledger keeps what it is told, by way of two handlers.
type ledger struct {
	troupe.Actor
	heard []uint64
}

func (l *ledger) note(data []byte, mark uint64) {
	if len(data) >= 8 {
		mark |= binary.LittleEndian.Uint64(data)
	}
	l.heard = append(l.heard, mark)
}

// odd is set in what Mark was told.
const odd = 1 << 63

func ledgerMethod(name string, number int32, mark uint64) *troupe.Method[counterData, CounterNone] {
	return &troupe.Method[counterData, CounterNone]{
		Name: name, Number: number,
		Invoke: func(_ context.Context, self any, a *counterData, _ *CounterNone) error {
			self.(*ledger).note(a.Data, mark)
			return nil
		},
		AppendArgs: counterAdd.AppendArgs,
		ParseArgs: func(b []byte, a *counterData) error {
			if len(b) > 0 {
				a.Data = append([]byte(nil), b[2:]...)
			}
			return nil
		},
		AppendReply: appendNone, ParseReply: parseNone,
	}
}

type ledgerHeard struct{ List []uint64 }

var (
	ledgerNote = ledgerMethod("Note", 1, 0)
	ledgerMark = ledgerMethod("Mark", 2, odd)
	LedgerAll  = troupe.Method[CounterNone, ledgerHeard]{
		Name: "All", Number: 3,
		Invoke: func(_ context.Context, self any, _ *CounterNone, r *ledgerHeard) error {
			r.List = self.(*ledger).heard
			return nil
		},
		AppendArgs: appendNone, ParseArgs: parseNone,
	}
	ledgerMethods = []troupe.AnyMethod{ledgerNote, ledgerMark, &LedgerAll}
)

// TroupeMethods implements troupe.Dispatcher.
func (*ledger) TroupeMethods() []troupe.AnyMethod { return ledgerMethods }

// WithLedgers runs test in a cluster of two nodes, the first of which has all
// ledgers.
func WithLedgers(t *testing.T, test func(t *testing.T, c *troupetest.Cluster), options ...troupe.Option) {
	synctest.Test(t, func(t *testing.T) {
		test(t, troupetest.Start(t, troupetest.Config{
			Nodes: 2, Kinds: func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[ledger]("ledger", append(options, OnNode("n0"))...)}
			},
		}))
	})
}

// FarLedger returns a handle on node 1 to a ledger on node 0 that knows the way.
func FarLedger(t *testing.T, c *troupetest.Cluster, id int64) troupe.Handle {
	ref := troupe.ID("ledger", id)
	_, err := troupe.Invoke(bg, troupe.HandleOf(c.Node(1), ref), &LedgerAll, CounterNone{})
	require.NoError(t, err)
	synctest.Wait() // the way is free: what is sent now is encoded at once
	return troupe.HandleOf(c.Node(1), ref)
}
