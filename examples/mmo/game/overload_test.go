// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

// On a machine that is too slow, the calls of a player's handlers time out.
func TestSlowServerNamesTheOverload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isSlow atomic.Bool
		store := ormtest.NewMemory()
		store.Before = func(ctx context.Context, _ []orm.Group) error {
			for isSlow.Load() && ctx.Err() == nil {
				time.Sleep(100 * time.Millisecond)
			}
			return ctx.Err()
		}
		w := &drillWorld{t: t}
		w.Cluster = gatetest.Start(t, troupetest.Config{
			Nodes: 1, Store: store, Server: w.assembly, Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, w) },
		})
		ann := w.enter("Ann", 1)
		ctx := t.Context()
		for name, request := range map[string]func() error{
			"a call to another actor": func() error { return ann.FoundGuild(ctx, "Knights") },
			"a save":                  func() error { _, err := ann.Buy(ctx, 2, 1, 1, 0); return err },
		} {
			isSlow.Store(true)
			err := request()
			isSlow.Store(false)
			var status *client.StatusError
			require.ErrorAs(t, err, &status, name)
			require.Regexp(t, "^server overloaded: .+; outcome unknown$", status.Text, name)
			time.Sleep(time.Second)
		}
	})
}
