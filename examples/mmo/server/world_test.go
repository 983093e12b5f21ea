// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/examples/mmo/gameclient"
	"github.com/troupe-go/troupe/examples/mmo/server"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// hero is a player with a client of its own.
type hero struct {
	gameclient.PlayerClient
	gameclient.LineClient
	session *client.Client
	id      int64

	mu         sync.Mutex
	place      gameclient.PlacedEvent
	placements live.Events[gameclient.PlacedEvent]
	near       live.SpaceMirror[game.Creature]
	lines      []string // of chat, and notices
}

func enter(t *testing.T, s *server.Server, name string) *hero {
	h := new(hero)
	h.placements.OnEvent = func(e gameclient.PlacedEvent) { h.place = e }
	c, err := client.Dial(t.Context(), client.Config{
		Login: func(ctx context.Context) (client.Ticket, error) {
			gate, token, err := s.Login(ctx, name, "secret")
			return client.Ticket{Addr: gate.TCP, Token: token}, err
		},
		OnPush: h.onPush,
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close() })
	h.session, h.PlayerClient, h.LineClient = c, gameclient.NewPlayerClient(c), gameclient.NewLineClient(c)
	self, err := h.Join(t.Context())
	require.NoError(t, err)
	h.id = self.ID
	return h
}

func (h *hero) onPush(p client.Push) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch p.Event {
	case game.EventChat:
		var line game.ChatEvent
		if json.Unmarshal(p.Data, &line) == nil {
			h.lines = append(h.lines, line.Text)
		}
	case game.EventNotice:
		var notice game.NoticeEvent
		if json.Unmarshal(p.Data, &notice) == nil {
			h.lines = append(h.lines, notice.Text)
		}
	default:
		_, _ = h.near.Take(p.Event, p.Data)
		_, _ = h.placements.Take(p.Event, p.Data)
	}
}

func (h *hero) now() gameclient.PlacedEvent {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.place
}

func (h *hero) sees(player int64) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for e := range h.near.All() {
		if e.State.Kind == game.KindHero && e.State.ID == player {
			return true
		}
	}
	return false
}

func eventually(t *testing.T, ok func() bool, text string, args ...any) {
	t.Helper()
	require.Eventually(t, ok, patience, 20*time.Millisecond, fmt.Sprintf(text, args...))
}

func stop(t *testing.T, s *server.Server) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	require.NoError(t, s.Stop(ctx))
	require.NoError(t, s.Close())
}

// TestPlayersCrossABorder: a player who walks over a border sees the players of the other zone, and leaves the first zone.
func TestPlayersCrossABorder(t *testing.T) {
	s := start(t, 3)
	defer stop(t, s)
	const from, to = 1, 2
	walker, stayer, native := enter(t, s, "Walker"), enter(t, s, "Stayer"), enter(t, s, "Native")
	require.NoError(t, s.Teleport(t.Context(), walker.id, from, game.ZoneSize-30, 600))
	require.NoError(t, s.Teleport(t.Context(), stayer.id, from, game.ZoneSize-60, 600))
	require.NoError(t, s.Teleport(t.Context(), native.id, to, 60, 600))
	eventually(t, func() bool { return walker.now().X == game.ZoneSize-30 && stayer.sees(walker.id) }, "both are at the border")
	eventually(t, func() bool { return !native.sees(walker.id) }, "the native has left the first zone")

	require.NoError(t, walker.SendMove((game.ZoneSize-2)*game.Scale, 600*game.Scale))
	eventually(t, func() bool { return walker.now().Zone == to }, "the walker has arrived")
	eventually(t, func() bool { return native.sees(walker.id) && walker.sees(native.id) }, "they see each other")
	eventually(t, func() bool { return !stayer.sees(walker.id) }, "gone from the first zone")
	eventually(t, func() bool {
		zones := s.State(t.Context()).Zones
		return zones[0].Players == 1 && zones[1].Players == 2 && zones[1].Lines == 1 && zones[1].Node != ""
	}, "the page's state has both zones")
}

// TestConsoleReachesEveryNode: commands by name arrive wherever the actor lives,
// those for game masters alone, too.
func TestConsoleReachesEveryNode(t *testing.T) {
	s := start(t, 3)
	defer stop(t, s)
	defer http.DefaultClient.CloseIdleConnections()
	for _, id := range s.Tables().ZoneIDs {
		body := fmt.Sprintf(`{"ref":"zone/%d","method":"Spawn","args":["1","2","640","640"]}`, id)
		require.Equal(t, http.StatusOK, post(t, s, "/admin/api/call", body), "zone %d", id)
	}
}

func post(t *testing.T, s *server.Server, path, body string) int {
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL()+path, strings.NewReader(body))
	require.NoError(t, err)
	r.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(r)
	require.NoError(t, err)
	require.NoError(t, answer.Body.Close())
	return answer.StatusCode
}

// TestContentIsReloadedWhileRunning: a player who stays connected sees the new
// price; a bad file changes nothing.
func TestContentIsReloadedWhileRunning(t *testing.T) {
	dir := t.TempDir()
	s, err := server.Start(t.Context(), server.Config{Nodes: 1, TTL: patience, CallTimeout: patience, HTTP: "127.0.0.1:0", ContentDir: dir})
	require.NoError(t, err)
	defer stop(t, s)
	defer http.DefaultClient.CloseIdleConnections()
	write := func(text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "items.json"), []byte(text), 0o600))
	}
	items, err := os.ReadFile("../content/testdata/json/items.json")
	require.NoError(t, err)
	h := enter(t, s, "Ann")
	buy := func(number int64) int64 {
		r, err := h.Buy(t.Context(), 1, 1, number, 0)
		require.NoError(t, err)
		return r.Gold
	}
	gold := buy(1)
	require.Equal(t, gold-12, buy(2))
	write(strings.Replace(string(items), `"price": 12`, `"price": 20`, 1))
	require.Equal(t, http.StatusOK, post(t, s, "/admin/tables/reload", "{}"))
	require.Equal(t, gold-32, buy(3))
	write("[")
	require.Equal(t, http.StatusUnprocessableEntity, post(t, s, "/admin/tables/reload", "{}"))
	require.Equal(t, gold-52, buy(4))
}
