// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// withoutTransactions hides the optional interfaces of a store.
type withoutTransactions struct{ orm.Store }

func TestStoreWithoutTransactions(t *testing.T) {
	s := testgame.Server(account.Config{})
	s.Offline, s.Store, s.DataDir = true, withoutTransactions{ormtest.NewMemory()}, t.TempDir()
	_, err := server.New(t.Context(), s)
	require.ErrorIs(t, err, server.ErrConfig)
	require.ErrorContains(t, err, "embed the concrete store")

	synctest.Test(t, func(t *testing.T) { // a test of the game still starts
		troupetest.Start(t, troupetest.Config{
			Nodes: 1, Store: withoutTransactions{ormtest.NewMemory()},
			Server: func(int) server.Config { return testgame.Server(account.Config{}) },
		})
	})
}

// mirror counts the updates of accounts, as a wrapper does that copies them to another database.
type mirror struct {
	orm.FenceLater
	updates atomic.Int64
}

func (m *mirror) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, w := range slices.Concat(groups...) {
		if w.Table.Name == "troupe_account" && w.Mode == orm.Update && w.Data != nil {
			m.updates.Add(1)
		}
	}
	return m.FenceLater.Save(ctx, groups)
}

func TestWrapperSeesNewGuestAsUpdate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &mirror{FenceLater: ormtest.NewMemory().Late()}
		startStandalone(t, store).must("/account/guest", nil)
		require.EqualValues(t, 1, store.updates.Load())
	})
}
