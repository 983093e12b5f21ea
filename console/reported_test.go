// SPDX-License-Identifier: MIT

package console_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/troupetest"
)

func TestReportedFindings(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		var fixed atomic.Bool
		for i := range 3 {
			admin.Of(c.Node(i)).Report(func() []admin.Finding {
				if fixed.Load() {
					return nil
				}
				return []admin.Finding{{Rule: "shop", Weight: 30, What: "The shop is closed.", WhatZh: "商店已关闭。", Why: "Open it.", Ref: troupe.ID("shop", 1)}}
			})
		}
		require.Equal(t, []console.Finding{{
			Rule: "shop", Weight: 30, Node: "n0", Ref: "shop/1",
			What: console.Text{En: "The shop is closed.", Zh: "商店已关闭。"}, Why: console.Text{En: "Open it.", Zh: "Open it."},
		}}, ask.cluster().Findings)

		fixed.Store(true)
		admin.Of(c.Node(1)).Report(func() []admin.Finding { panic("bug") })
		time.Sleep(2 * time.Second)
		got := ask.cluster()
		require.Len(t, got.Nodes, 3)
		require.Equal(t, []string{"panics"}, headlines(got))
	})
}
