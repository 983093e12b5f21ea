// SPDX-License-Identifier: MIT

package bots

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// TestMaxUpdateGap: only a zone's updates end a gap, and a gap that is open at the end counts.
func TestMaxUpdateGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := Run(Config{})
		b := &bot{fleet: f}
		f.bots = append(f.bots, b)
		update := client.Push{Event: live.Event, Volatile: true}
		b.onPush(update)
		time.Sleep(300 * time.Millisecond)
		b.onPush(client.Push{Event: game.EventChat})
		time.Sleep(400 * time.Millisecond)
		b.onPush(update)
		require.InDelta(t, 700, f.Report(1, 1).MaxUpdateGap, 0)

		f.ResetLatencies()
		time.Sleep(200 * time.Millisecond)
		f.Stop(t.Context())
		require.InDelta(t, 200, f.Report(1, 1).MaxUpdateGap, 0)
	})
}
