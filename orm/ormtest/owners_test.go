// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// TestOwnersStopRetrying: with a database that is down, RunOwners gets an error instead of retrying without end.
func TestOwnersStopRetrying(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		world := &ownersWorld{t: t, store: unreachableStore{NewMemory()}}
		world.types = func() []*orm.Type {
			return []*orm.Type{orm.Document[ownersData]("owners"), orm.Document[ownersTwin]("owners_twin")}
		}
		world.boot(0)
		defer world.late.Wait()
		defer world.halt(0)

		began := time.Now()
		key := &ownersKey{world: world, id: 1}
		require.ErrorContains(t, key.activate(0, false), "no load succeeded for 1m0s")
		require.WithinRange(t, time.Now(), began.Add(time.Minute), began.Add(time.Minute+10*time.Second))
	})
}

// unreachableStore fails each load after a second.
type unreachableStore struct{ orm.Store }

func (unreachableStore) LoadFence(context.Context, *orm.Table, string, orm.Token) (orm.Row, error) {
	time.Sleep(time.Second)
	return orm.Row{}, errors.New("connection timed out")
}
