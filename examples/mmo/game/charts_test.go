// SPDX-License-Identifier: MIT

package game

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow/flowtest"
)

// TestCharts plays the courses beside the charts.
func TestCharts(t *testing.T) {
	tables, err := content.Open("")
	require.NoError(t, err)
	flowtest.Run(t, chartConfig(tables))
}

// TestWolvesQuest: a character that kills five wolves is paid once, and a restart in the
// middle changes nothing.
func TestWolvesQuest(t *testing.T) {
	w := newWorld(t)
	id := w.hero("Shepherd")
	_, err := PlayerOf(w.node, id).Join(t.Context())
	require.NoError(t, err)
	before := w.sheet(id)
	slay := func(n int) {
		for range n {
			require.NoError(t, PlayerOf(w.node, id).Slew(t.Context(), 2))
			require.NoError(t, PlayerOf(w.node, id).Slew(t.Context(), 1))
		}
	}
	slay(3)
	require.Equal(t, before.Gold, w.sheet(id).Gold)
	w.stop()
	w.start()
	slay(4)
	after := w.sheet(id)
	require.Equal(t, before.Gold+100, after.Gold)
	require.Equal(t, count(before.Bag, 4)+1, count(after.Bag, 4))
}

// TestFirstSteps: what a new character does is crossed off, and who closes the list has none.
func TestFirstSteps(t *testing.T) {
	w := newWorld(t)
	id := w.hero("Novice")
	player := PlayerOf(w.node, id)
	_, err := player.Join(t.Context())
	require.NoError(t, err)
	tasks := func() (open []string) {
		w.sheet(id) // brings it to life
		info, err := w.node.Inspect().Actor(t.Context(), troupe.ID(KindPlayer, id))
		require.NoError(t, err)
		var data struct{ Tasks []Task }
		require.NoError(t, json.Unmarshal(info.Documents[0].Data, &data))
		for _, task := range data.Tasks {
			if !task.Done {
				open = append(open, task.Deed)
			}
		}
		return open
	}
	require.Equal(t, []string{"walk", "slay", "buy"}, tasks(), "there is one node only")
	require.NoError(t, player.Slew(t.Context(), 1))
	_, err = player.Buy(t.Context(), 1, 1, 1)
	require.NoError(t, err)
	require.Equal(t, []string{"walk"}, tasks())
	w.stop()
	w.start()
	require.Equal(t, []string{"walk"}, tasks())
	require.NoError(t, PlayerOf(w.node, id).SkipTasks(t.Context()))
	require.Empty(t, tasks())
}

// TestMonstersHunt: a wolf that is farther away than a bite runs to its prey and bites.
func TestMonstersHunt(t *testing.T) {
	w := newWorld(t)
	id := w.hero("Prey")
	_, err := PlayerOf(w.node, id).Join(t.Context())
	require.NoError(t, err)
	before := w.sheet(id)
	tables, ok := troupe.Service[*content.Content](w.node)
	require.True(t, ok)
	field := tables.Tables().Zones[before.Zone].Spawns[0]
	require.NoError(t, PlayerOf(w.node, id).Teleport(t.Context(), before.Zone, field.X, field.Y))
	const wolf = 2 // it sees farther than Spawn spreads them
	require.NoError(t, ZoneOf(w.node, before.Zone).Spawn(t.Context(), wolf, 3, field.X, field.Y))
	require.Eventually(t, func() bool { return w.sheet(id).HP < before.HP }, 2*patience, poll)
}

func TestMonsterNeedsItsChart(t *testing.T) {
	built, err := content.Open("")
	require.NoError(t, err)
	files, err := built.Files()
	require.NoError(t, err)
	monsters := files["monsters.json"]
	for _, chart := range []string{"monster/Common", "quest/wolves"} {
		files["monsters.json"] = bytes.Replace(monsters, []byte("monster/common"), []byte(chart), 1)
		tables, err := content.Parse(files)
		require.NoError(t, err)
		built.Use(tables)
		_, err = Charts(built)
		require.ErrorContains(t, err, "monsters.json.csv, Monsters!D2 (chart): flow: no such chart")
	}
}
