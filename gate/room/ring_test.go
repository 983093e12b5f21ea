// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// A ringWorld is a world with rooms of the kind "ring", which follow a script.
type ringWorld struct{ *world }

func inRing(t *testing.T, nodes int, script cards.Script, test func(t *testing.T, w *ringWorld)) {
	t.Helper()
	game := func(node int) server.Config {
		cfg := assembly(node)
		cfg.Kinds = append(cfg.Kinds, troupe.Virtual[cards.Ring]("ring"))
		cfg.Documents = append(cfg.Documents, orm.Document[cards.RingData]("ring"))
		cfg.Parts = append(cfg.Parts, server.Part{Name: "script", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), &script)
			return nil
		}})
		return cfg
	}
	inGame(t, nodes, game, func(t *testing.T, w *world) { test(t, &ringWorld{w}) })
}

// A ringBot is a player's client that mirrors the fighters of a ring.
type ringBot struct {
	bots.PlayerClient
	bots.RingClient
	id int64

	mu       sync.Mutex
	fighters live.SpaceMirror[bots.FighterState]
}

func (w *ringWorld) connect(id int64) *ringBot {
	b := &ringBot{id: id}
	session := w.Dial(playerRef(id), client.Config{OnPush: func(push client.Push) {
		b.mu.Lock()
		defer b.mu.Unlock()
		_, err := b.fighters.Take(push.Event, push.Data)
		assert.NoError(w.t, err)
	}})
	b.PlayerClient, b.RingClient = bots.NewPlayerClient(session), bots.NewRingClient(session)
	return b
}

// openRing seats players in the ring "first".
func (w *ringWorld) openRing(ids ...int64) {
	w.t.Helper()
	require.NoError(w.t, w.open("ring", "first", "", ids...))
	synctest.Sleep(200 * time.Millisecond)
}

// pair connects and seats the players 1 and 2.
func (w *ringWorld) pair() (ann, bob *ringBot) {
	w.t.Helper()
	ann, bob = w.connect(1), w.connect(2)
	w.openRing(1, 2)
	return ann, bob
}

func (w *world) timesLogged(text string) int { return strings.Count(w.log.String(), text) }
