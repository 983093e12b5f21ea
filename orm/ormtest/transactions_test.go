// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// learningStore has AtomicGroups only after its first Migrate.
type learningStore struct {
	*Memory
	migrated  atomic.Bool
	transfers *atomic.Int64
}

func (s *learningStore) Capabilities() orm.Capabilities {
	can := s.Memory.Capabilities()
	can.AtomicGroups = s.migrated.Load()
	return can
}

func (s *learningStore) Migrate(ctx context.Context, tables []*orm.Table) error {
	s.migrated.Store(true)
	return s.Memory.Migrate(ctx, tables)
}

func (s *learningStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if orm.LockLimit(ctx) > 0 && len(groups[0]) > 1 {
		s.transfers.Add(1)
	}
	return s.Memory.Save(ctx, groups)
}

func TestSuitesCommitOnAStoreThatLearnsItsCapabilities(t *testing.T) {
	for name, run := range map[string]func(*testing.T, Open){
		"Transactions": testTransactions,
		"faults": func(t *testing.T, open Open) {
			f := startFaults(t, open(t))
			f.run(0, faultEvery, func() {}, func() {})
			f.stop()
			f.check(open(t))
		},
	} {
		t.Run(name, func(t *testing.T) {
			memory, transfers := NewMemory(), new(atomic.Int64)
			run(t, func(*testing.T) orm.Store { return &learningStore{Memory: memory, transfers: transfers} })
			require.Positive(t, transfers.Load())
		})
	}
}
