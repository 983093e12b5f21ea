// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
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
	testlevel.Landing(t, "a simulation")
	inWorld(t, 1, func(t *testing.T, w *world) {
		w.openAndAbandon("first")
		require.Len(t, w.store.RowTokens("race"), 1)
		for _, days := range []time.Duration{1, 2} {
			w.setReference(days * 25 * time.Hour)
			time.Sleep(2 * time.Minute)
		}
		require.Empty(t, w.store.RowTokens("race"))
	})
}

// jumpClock restarts the node after a pause. The node cannot tell that from a clock that is ahead.
func (w *world) jumpClock(d time.Duration) {
	w.Stop(0)
	time.Sleep(d)
	w.Restart(0)
}

func TestClockJumpDeletesNoFinishedRoom(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("race", "", 1)[0]
		require.NoError(t, ann.Leave(t.Context()))
		require.NoError(t, ann.session.Close())
		time.Sleep(5 * time.Second)
		w.jumpClock(25 * time.Hour)
		time.Sleep(45 * time.Second)
		require.Equal(t, 1, w.rooms())
		w.within(time.Minute, "the deletion", func() bool { return w.rooms() == 0 })
	})
}

func TestClockJumpForgetsNoKey(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 1, func(t *testing.T, w *world) {
		w.openAndAbandon("first")
		w.jumpClock(25 * time.Hour)
		time.Sleep(2 * time.Minute)
		require.ErrorIs(t, w.open("race", "first", "", 1, 2), room.ErrNoRoom)
		require.Zero(t, w.rooms(), "the repetition has opened the room again")

		// Without the record of outages, a pause counts as time in service.
		w.Stop(0)
		outages := &orm.Table{Name: "troupe_room_outages"}
		for key := range w.store.Documents(outages.Name) {
			_, err := w.store.Save(t.Context(), []orm.Group{{{Table: outages, Key: key, Mode: orm.Remove}}})
			require.NoError(t, err)
		}
		time.Sleep(25 * time.Hour)
		w.Restart(0)
		time.Sleep(time.Minute)
		require.Empty(t, w.store.Documents("troupe_room"))
	})
}
