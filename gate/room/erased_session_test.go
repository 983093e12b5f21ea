// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

type guestData struct{ Activations, Logouts int }

// A guest changes its document at each activation and logout.
type guest struct {
	troupe.Actor
	doc    orm.Doc[guestData]
	client gate.Presence
}

func (g *guest) OnActivate(ctx context.Context) error {
	err := g.doc.Load(ctx, g)
	g.doc.Data.Activations++
	return err
}

func (g *guest) Session(ctx context.Context, e gate.SessionEvent) error {
	err := g.client.Handle(g, e)
	if err != nil || !g.client.Ended(g, e) {
		return err
	}
	logouts, _ := troupe.Service[*atomic.Int32](g)
	logouts.Add(1)
	g.doc.Data.Logouts++
	return g.doc.Save(ctx)
}

func (g *guest) Erase(ctx context.Context) error { return g.doc.Delete(ctx) }

// The erasure misses the list of interrupted sessions, as it does while that list's gate is down.
func TestClosedEventCreatesNoErasedPlayer(t *testing.T) {
	var logouts atomic.Int32
	provide := func(_ context.Context, s *server.Server) error {
		troupe.Provide(s.Node(), &logouts)
		return nil
	}
	game := func(int) server.Config {
		return server.Config{
			Kinds:     []troupe.Kind{troupe.Virtual[guest]("player")},
			Documents: []*orm.Type{orm.Document[guestData]("player")},
			Parts:     []server.Part{gate.Part(gate.PartConfig{Authenticate: noLogin}), {Name: "logouts", Setup: provide}},
		}
	}
	inGame(t, 1, game, func(t *testing.T, w *world) {
		erased, kept := w.Dial(playerRef(1), client.Config{}), w.Dial(playerRef(2), client.Config{})
		time.Sleep(2 * time.Second)
		w.Stop(0)
		require.NoError(t, erased.Close())
		require.NoError(t, kept.Close())
		w.Restart(0)
		require.NoError(t, w.call(playerRef(1), wakeup.EraseMethod))
		time.Sleep(2 * time.Minute)
		require.EqualValues(t, 2, logouts.Load())
		require.Len(t, w.store.Documents("player"), 1)
		var data guestData
		_, err := w.Server(0).DB().Read(t.Context(), playerRef(2), &data)
		require.NoError(t, err)
		require.Equal(t, 1, data.Logouts)

		w.Dial(playerRef(1), client.Config{})
		time.Sleep(time.Minute)
		require.Len(t, w.store.Documents("player"), 2, "a login creates the player")

		logout := gate.SessionEvent{Change: gate.Closed, Identity: gate.Identity{Player: playerRef(3), Opened: 1}, Reason: "timeout"}
		require.NoError(t, w.Node(0).Call(t.Context(), playerRef(3), gate.SessionMethod, nil, logout))
		time.Sleep(time.Minute)
		require.Len(t, w.store.Documents("player"), 3, "an ordinary logout can save a player for the first time")
	})
}
