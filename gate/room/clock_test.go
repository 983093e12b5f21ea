// SPDX-License-Identifier: MIT

package room_test

import (
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/private"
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

// makeDue changes the stored record of a deleted room as a clock does that is a day ahead.
func (w *world) makeDue(ref troupe.Ref) {
	ctx := w.t.Context()
	key, err := orm.Key(ref)
	require.NoError(w.t, err)
	store := private.Of(w.Server(0).DB()).Store()
	records := &orm.Table{Name: "troupe_room", Columns: []orm.Column{{Name: "ix_due", Kind: orm.ColumnInt}}}
	row, err := store.LoadFence(ctx, records, key, orm.FirstToken(w.store.Tokens(records.Name)[key].Fence(), 1))
	require.NoError(w.t, err)
	row.Token.Seq++
	data := dueMember.ReplaceAll(row.Data, []byte(`"Due":"1999-01-01T00:00:00Z"`))
	_, err = store.Save(ctx, []orm.Group{{{Table: records, Key: key, Token: row.Token, Schema: 1, Data: data, Index: []any{int64(1)}}}})
	require.NoError(w.t, err)
}

var dueMember = regexp.MustCompile(`"Due":"[^"]*"`)

func TestDeletedRoomRemembersByTheReferenceTime(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ref := troupe.Name("race", "first")
		w.openAndAbandon(ref.Name)
		time.Sleep(time.Minute)
		w.makeDue(ref)
		time.Sleep(time.Minute)
		require.NoError(t, w.open("race", ref.Name, "", 1, 2))
		require.Zero(t, w.rooms(), "the room has opened twice")

		time.Sleep(time.Minute)
		w.setReference(25 * time.Hour)
		w.makeDue(ref)
		w.within(time.Minute, "the end of the period", func() bool { return len(w.store.Documents("troupe_room")) == 0 })
	})
}

func TestClockThatIsAheadEndsNoGrace(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		require.NoError(t, w.open("race", "first", "", 1, 2))
		clock := clustertime.Of(w.Node(0))
		for stopped := time.Now(); time.Since(stopped) < 4*time.Minute; time.Sleep(time.Second) {
			clock.Skew(-time.Since(stopped)) // only time.Now advances
		}
		require.Equal(t, 1, w.rooms())
		clock.Skew(0)
		w.within(3*time.Minute, "the deletion", func() bool { return w.rooms() == 0 })
	})
}
