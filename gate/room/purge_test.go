// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/clustertime"
)

// setReference moves the reference time and the time of the cluster by d, but not time.Now.
func (w *world) setReference(d time.Duration) {
	clock := clustertime.Of(w.Node(0))
	clock.Skew(d)
	require.NoError(w.t, clock.Set(w.t.Context(), clock.Own()))
}

// openAndAbandon opens a room whose players never connect, and waits for its deletion.
func (w *world) openAndAbandon(key string) {
	require.NoError(w.t, w.open("race", key, "", 1, 2))
	w.within(5*time.Minute, "the deletion", func() bool { return w.rooms() == 0 })
}

func TestRowsOfDeletedRoomsArePurged(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		w.openAndAbandon("first")
		require.Len(t, w.store.Tokens("race"), 1)
		for _, days := range []time.Duration{1, 2} {
			w.setReference(days * 25 * time.Hour)
			time.Sleep(2 * time.Minute)
		}
		require.Empty(t, w.store.Tokens("race"))
	})
}
