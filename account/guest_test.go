// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// signUpFaults is a database in which every account has the row existing.
type signUpFaults struct {
	orm.FenceLater
	existing          orm.Row
	readErr, writeErr error
}

func (s signUpFaults) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	if t.Name == "troupe_account" {
		return s.existing, s.readErr
	}
	return s.FenceLater.Read(ctx, t, key)
}

func (s signUpFaults) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if groups[0][0].Table.Name == "troupe_account" && s.writeErr != nil {
		return nil, s.writeErr
	}
	return s.FenceLater.Save(ctx, groups)
}

func TestGuestInCluster(t *testing.T) {
	broken := errors.New("connection reset")
	for name, test := range map[string]struct {
		store  signUpFaults
		status int
	}{
		"the read precedes the insert": {signUpFaults{}, 200},
		"the ID is taken":              {signUpFaults{existing: orm.Row{Schema: 1, Data: []byte(`{"Version":1}`)}}, 503},
		"the read fails":               {signUpFaults{readErr: broken}, 503},
		"the insert fails":             {signUpFaults{writeErr: broken}, 503},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test.store.FenceLater = ormtest.NewMemory().Late()
				w := &world{t: t, Cluster: gatetest.Start(t, troupetest.Config{
					Nodes: 1, Store: test.store, Server: func(int) server.Config { return testgame.Server(account.Config{}) },
				})}
				r := w.do("guest", nil)
				require.Equal(t, test.status, r.Status, r.Body)
				require.Equal(t, test.status == 200, r.Token != "")
				require.Zero(t, w.Node(0).Active("player"), "only a login activates the player")
			})
		})
	}
}
