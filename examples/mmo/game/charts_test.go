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
	_, err = player.Buy(t.Context(), 1, 1, 1, 0)
	require.NoError(t, err)
	require.Equal(t, []string{"walk"}, tasks())
	w.stop()
	w.start()
	require.Equal(t, []string{"walk"}, tasks())
	require.NoError(t, PlayerOf(w.node, id).SkipTasks(t.Context()))
	require.Empty(t, tasks())
}

func TestMonsterNeedsItsChart(t *testing.T) {
	built, err := content.Open("")
	require.NoError(t, err)
	files, err := built.CSV()
	require.NoError(t, err)
	monsters := files["Monsters.csv"]
	for _, chart := range []string{"monster/Common", "quest/wolves"} {
		files["Monsters.csv"] = bytes.Replace(monsters, []byte("monster/common"), []byte(chart), 1)
		tables, err := content.Parse(files)
		require.NoError(t, err)
		built.Use(tables)
		_, err = Charts(built)
		require.ErrorContains(t, err, "(Chart): flow: no such chart")
	}
}
