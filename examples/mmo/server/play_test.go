// SPDX-License-Identifier: MIT

package server_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/examples/mmo/gameclient"
	"github.com/troupe-go/troupe/examples/mmo/server"
	"github.com/troupe-go/troupe/gate/live"
)

// monster returns one that the player sees in the west of its zone.
func (h *hero) monster() (live.Seen[game.Creature], bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for e := range h.near.All() {
		if e.State.Kind == game.KindFoe && e.State.X() < 300 {
			return *e, true
		}
	}
	return live.Seen[game.Creature]{}, false
}

func (h *hero) heard(text string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Contains(h.lines, text)
}

// TestFightAndLoot: who strikes a monster until it falls has its experience and
// gold, and what it dropped when standing there.
func TestFightAndLoot(t *testing.T) {
	dir, table := t.TempDir(), ""
	for id := range 3 { // they stand still, fall at the first strike, and always leave a pelt
		table += fmt.Sprintf(`{"id": %d, "name": "Straw", "look": 1, "hp": 1, "damage": 0, "speed": 0, "aggro": 0, "xp": 8, "gold": 6, "respawn": 600, "drops": [{"item": 7, "chance": 1}]},`, id+1)
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "monsters.json"), []byte("["+table[:len(table)-1]+"]"), 0o600))
	s, err := server.Start(t.Context(), server.Config{Nodes: 1, TTL: patience, CallTimeout: patience, HTTP: "127.0.0.1:0", ContentDir: dir})
	require.NoError(t, err)
	defer stop(t, s)
	defer http.DefaultClient.CloseIdleConnections()
	h := enter(t, s, "Fighter")
	before, err := h.Sheet(t.Context())
	require.NoError(t, err)

	require.Equal(t, http.StatusOK, post(t, s, "/admin/api/call", `{"ref":"zone/1","method":"Spawn","args":["1","1","200","200"]}`))
	require.NoError(t, s.Teleport(t.Context(), h.id, 1, 200, 200))
	var foe live.Seen[game.Creature]
	eventually(t, func() (ok bool) { foe, ok = h.monster(); return ok && h.now().X == 200 }, "a monster in sight")
	require.NoError(t, s.Teleport(t.Context(), h.id, 1, foe.State.X(), foe.State.Y()))
	var after gameclient.Self
	eventually(t, func() bool {
		require.NoError(t, h.SendAttack(foe.State.Serial))
		after, err = h.Sheet(t.Context())
		return err == nil && slices.ContainsFunc(after.Bag, func(s gameclient.Stack) bool { return s.Item == 7 })
	}, "loot")
	require.Equal(t, before.XP+8, after.XP)
	require.Equal(t, before.Gold+6, after.Gold)
}

// TestChannels: a line reaches those of its channel and nobody else.
func TestChannels(t *testing.T) {
	s := start(t, 1)
	defer stop(t, s)
	ann, bob, cid := enter(t, s, "Ann"), enter(t, s, "Bob"), enter(t, s, "Cid")
	require.NoError(t, s.Teleport(t.Context(), cid.id, 2, 600, 600))
	eventually(t, func() bool { return ann.now().Zone == 1 && bob.now().Zone == 1 && cid.now().Zone == 2 }, "everybody is in place")
	require.NoError(t, ann.FoundGuild(t.Context(), "Lions"))
	require.NoError(t, bob.JoinGuild(t.Context(), "Lions"))

	for _, line := range []struct {
		channel, to string
		hears       []*hero
	}{
		{game.ChannelZone, "", []*hero{ann, bob}},
		{game.ChannelGuild, "", []*hero{ann, bob}},
		{game.ChannelWhisper, "Cid", []*hero{ann, cid}}, // Ann sees what she said
		{game.ChannelWorld, "", []*hero{ann, bob, cid}},
	} {
		require.NoError(t, ann.Say(t.Context(), line.channel, line.to, "by "+line.channel))
		for _, h := range line.hears {
			eventually(t, func() bool { return h.heard("by " + line.channel) }, "%s", line.channel)
		}
	}
	require.False(t, cid.heard("by "+game.ChannelZone))
	require.False(t, cid.heard("by "+game.ChannelGuild))
	require.False(t, bob.heard("by "+game.ChannelWhisper))
	require.Error(t, ann.Say(t.Context(), game.ChannelWhisper, "Nobody", "hello?"))
	require.Error(t, cid.Say(t.Context(), game.ChannelGuild, "", "hello?"))
}

// TestGuildsHaveTheirOwnLines: who comes back reads the last lines of the guild;
// who founds another one under the name of a guild that is gone does not.
func TestGuildsHaveTheirOwnLines(t *testing.T) {
	s := start(t, 1)
	defer stop(t, s)
	node := s.Instances()[0].Node
	ann, bob := enter(t, s, "Ann"), enter(t, s, "Bob")
	require.NoError(t, ann.FoundGuild(t.Context(), "Lions"))
	require.NoError(t, ann.Say(t.Context(), game.ChannelGuild, "", "between us"))
	eventually(t, func() bool { return ann.heard("between us") }, "Ann's own line")
	require.NoError(t, ann.session.Close())
	again := enter(t, s, "Ann")
	eventually(t, func() bool { return again.heard("between us") }, "the last lines")

	require.NoError(t, game.PlayerOf(node, ann.id).LeaveGuild(t.Context()))
	require.NoError(t, bob.FoundGuild(t.Context(), "Lions"))
	require.NoError(t, bob.Say(t.Context(), game.ChannelGuild, "", "anybody?"))
	eventually(t, func() bool { return bob.heard("anybody?") }, "Bob's own line")
	require.False(t, bob.heard("between us"))
	require.False(t, again.heard("anybody?"))
}

// TestWhisperToSomebodyOffline: the one who whispers is told.
func TestWhisperToSomebodyOffline(t *testing.T) {
	s := start(t, 1)
	defer stop(t, s)
	_, _, err := s.Login(t.Context(), "Bob", "secret") // makes the character
	require.NoError(t, err)
	ann := enter(t, s, "Ann")
	require.NoError(t, ann.Say(t.Context(), game.ChannelWhisper, "Bob", "hello?"))
	eventually(t, func() bool { return ann.heard("Bob is not online; write a letter.") }, "a notice")
}
