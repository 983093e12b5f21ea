// SPDX-License-Identifier: MIT

package rollout_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/rollout"
)

// startDurable starts a cluster with a database, in which crashes count against a new version.
func startDurable(t *testing.T, disk bool, more ...rollout.Hook) *world {
	store := ormtest.NewMemory()
	return startOn(t, disk, func(int) []rollout.Hook {
		return append([]rollout.Hook{rollout.Switch(func(context.Context, *rollout.Version) error { return nil })}, more...)
	}, func(_ int, n *troupe.Node) {
		db, err := orm.Open(t.Context(), store, orm.Config{Types: rollout.Documents(), Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		t.Cleanup(func() { _ = db.Close(context.Background()) })
		troupe.Provide(n, db)
	})
}

// each calls fn for all nodes at the same time.
func (w *world) each(fn func(node int)) {
	var all sync.WaitGroup
	for i := range w.Size() {
		all.Go(func() { fn(i) })
	}
	all.Wait()
}

func TestClusterRestartKeepsVersion(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		w := startDurable(t, true)
		require.NoError(t, w.set(0).Apply(t.Context(), rules("a"), "", rollout.AtOnce()))
		for range 2 {
			w.each(func(i int) { w.Stop(i) })
			w.each(func(i int) { w.Restart(i) })
			require.Equal(t, "a a a", w.active(), "from the start")
			time.Sleep(15 * time.Second)
			require.Equal(t, "a a a", w.active())
		}
	})
}

func TestProvenVersionIsNotOnProbationAfterStart(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		w := startDurable(t, false)
		first, second := w.Add(), w.Add()
		require.NoError(t, w.set(0).Apply(t.Context(), rules("a"), "", rollout.AtOnce()))
		time.Sleep(75 * time.Second)
		for range 2 {
			for _, i := range []int{first, second} {
				w.Crash(i)
				w.Restart(i)
			}
			time.Sleep(15 * time.Second)
			require.Equal(t, "a a a a a", w.active())
		}
	})
}
