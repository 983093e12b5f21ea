// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// TestPartlySavedFlush: the suite accepts a store without AtomicGroups in which a new owner loads both
// documents between the two writes of a flush. On a standalone MongoDB, StaleFlushRace can take this order.
func TestPartlySavedFlush(t *testing.T) {
	store := &separateWrites{Store: NewMemory()}
	k := newTakeover(t, newFixture(t, func(*testing.T) orm.Store { return store }), 0)

	written, loaded := make(chan struct{}), make(chan struct{})
	store.afterNextWrite = func() {
		close(written)
		select {
		case <-loaded:
		case <-t.Context().Done():
		}
	}
	k.resume()
	<-written
	k.activate()
	close(loaded)
	k.land()
	require.ErrorIs(t, k.oldErr, orm.ErrFenced)
	require.Equal(t, []int64{1, 2}, k.fresh.doc.Data.Purchases)

	k.buy()
	k.audit()
}

// separateWrites is a store without AtomicGroups.
type separateWrites struct {
	orm.Store
	afterNextWrite func() // is called once; set it only while no Save runs
}

func (s *separateWrites) Capabilities() orm.Capabilities { return orm.Capabilities{Exclusive: true} }

func (s *separateWrites) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	after := s.afterNextWrite
	s.afterNextWrite = nil
	outcomes := make([]orm.Outcome, len(groups))
	for i, group := range groups {
		outcomes[i] = orm.Saved
		for _, write := range group {
			outcome, err := s.Store.Save(ctx, []orm.Group{{write}})
			if err != nil {
				return nil, err
			}
			if outcome[0] == orm.Fenced {
				outcomes[i] = orm.Fenced
			}
			if after != nil {
				after()
				after = nil
			}
		}
	}
	return outcomes, nil
}
