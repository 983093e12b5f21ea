// SPDX-License-Identifier: MIT

package server_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestClusterFillsAnIndexOfARollingUpgrade(t *testing.T) {
	type (
		plain   struct{ Level int64 }
		indexed struct {
			Level int64 `orm:"index"`
		}
	)
	synctest.Test(t, func(t *testing.T) {
		var isNew [3]bool
		c := troupetest.Start(t, troupetest.Config{Nodes: 3, Disk: true, Store: ormtest.NewMemory(), Server: func(node int) server.Config {
			if isNew[node] {
				return server.Config{Documents: []*orm.Type{orm.Document[indexed]("hero")}}
			}
			return server.Config{Documents: []*orm.Type{orm.Document[plain]("hero")}}
		}})
		deploy := func(node int, hasIndex bool) {
			c.Stop(node)
			isNew[node] = hasIndex
			c.Restart(node)
			time.Sleep(15 * time.Second)
		}
		saveOnOldNode := func(id int64) {
			require.NoError(t, private.Of(c.Server(2).DB()).Insert(t.Context(), troupe.ID("hero", id), &plain{Level: 7}))
		}
		found := func() int {
			result, err := orm.Find[indexed](t.Context(), c.Server(0).DB(), orm.Where("Level", orm.Eq, 7))
			require.NoError(t, err)
			return len(result.Items)
		}
		deploy(0, true)
		deploy(1, true)
		saveOnOldNode(1)
		require.Zero(t, found(), "the old node does not write the column")
		deploy(2, true)
		require.Equal(t, 1, found())

		deploy(2, false)
		saveOnOldNode(2)
		c.Crash(2)
		time.Sleep(time.Minute)
		require.Equal(t, 2, found(), "an old node has returned, and is not replaced")
	})
}
