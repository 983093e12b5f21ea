// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type hoardData struct {
	Gold    int64                `live:"owner"`
	Counts  map[int32]string     `live:"owner"`
	Place   struct{ X, Y int }   `live:"all" orm:"-"`
	Played  *durationpb.Duration `live:"all"`
	Private int
}

type hoarder struct {
	troupe.Actor
	doc     orm.Doc[hoardData]
	tracker live.Tracker
}

func (h *hoarder) OnActivate(ctx context.Context) error {
	err := h.doc.Load(ctx, h)
	h.doc.Data = hoardData{Counts: map[int32]string{1: "a", 2: "b"}, Played: new(durationpb.Duration)}
	seen, _ := troupe.Service[chan []live.Update](h)
	return errors.Join(err, h.tracker.Track(h, &h.doc.Data, func(updates []live.Update) { seen <- updates }))
}

func (h *hoarder) Change(ctx context.Context, change func(*hoardData) error) error {
	return troupe.RunAtomic(ctx, h, func(context.Context) error {
		defer h.tracker.Now()
		return change(&h.doc.Data)
	})
}

func TestTracker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[hoardData]("hoard")}})
		require.NoError(t, err)
		defer db.Close(t.Context())
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		seen := make(chan []live.Update, 10)
		troupe.Provide(node, db)
		troupe.Provide(node, seen)
		require.NoError(t, errors.Join(node.Register(troupe.Virtual[hoarder]("hoarder")), node.Start(t.Context())))
		defer node.Stop(t.Context())
		change := func(fn func(*hoardData) error) error {
			defer synctest.Wait()
			return node.Call(t.Context(), troupe.ID("hoarder", 1), "Change", nil, fn)
		}
		require.Error(t, change(func(d *hoardData) error { d.Played.Nanos++; return errors.New("refused") }))
		require.NoError(t, change(func(d *hoardData) error { d.Private++; return nil }))
		require.Empty(t, seen)
		require.NoError(t, change(func(d *hoardData) error {
			d.Gold, d.Counts[10], d.Place.Y, d.Played.Seconds = 5, "c", 6, 7
			delete(d.Counts, 2)
			return nil
		}))
		require.Len(t, seen, 1)
		require.Equal(t, []live.Update{
			{Field: "Gold", Value: int64(5), Who: "owner"},
			{Field: "Counts", Key: int32(2), Who: "owner"},
			{Field: "Counts", Key: int32(10), Value: "c", Who: "owner"},
			{Field: "Place.Y", Value: 6, Who: "all"},
			{Field: "Played.Seconds", Value: int64(7), Who: "all"},
		}, <-seen)
	})
}

func TestTrackerRefusals(t *testing.T) {
	type nested struct {
		All []hoardData `live:"all"`
	}
	for _, state := range []any{nil, hoardData{}, (*hoardData)(nil), new(int), new(struct{ Untagged int }), new(nested)} {
		require.ErrorIs(t, new(live.Tracker).Track(new(hoarder), state, func([]live.Update) {}), live.ErrConfig)
	}
}
