// SPDX-License-Identifier: MIT

package game

import (
	"encoding/json"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// restore reads a file with documents by table and key.
func restore(t *testing.T, file string) *ormtest.Memory {
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	var tables map[string]map[string]json.RawMessage
	require.NoError(t, json.Unmarshal(text, &tables))
	ctx, store := t.Context(), ormtest.NewMemory()
	for name, documents := range tables {
		table := &orm.Table{Name: name}
		require.NoError(t, store.Migrate(ctx, []*orm.Table{table}))
		for key, data := range documents {
			row, err := store.LoadFence(ctx, table, key, orm.FirstToken(orm.Fence{}, 1))
			require.NoError(t, err)
			row.Token.Seq++
			outcomes, err := store.Save(ctx, []orm.Group{{{Table: table, Key: key, Token: row.Token, Schema: 1, Data: data}}})
			require.NoError(t, err)
			require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
		}
	}
	return store
}

// The world was stored while its lines had random keys, and the game did its own travel. Hunter has killed the rare
// monster, Watcher is a spectator, and Sleeper is offline. Crosser has left zone 1, and has not applied that result.
func TestWorldWithoutPlacesOpens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(30 * time.Second) // the time of the last save
		w := startWorldOn(t, restore(t, "testdata/709ef41a.json"), 1, rareTables)
		const west, east = "YR7VQDXRW3EVVFF3A46HGJAN", "OFFKRWRZXNYGXZUS4TMK2OBN"
		type spot struct {
			line string
			pos  [2]float32
			gold int64
		}
		want := map[string]spot{
			"Hunter":  {east, [2]float32{200, 200}, 5500},
			"Sleeper": {east, [2]float32{700, 500}, startGold},
			"Crosser": {east, [2]float32{arrival, 400}, startGold},
			"Watcher": {west, [2]float32{300, 300}, startGold},
			"Delver":  {"crypt-lions-0", [2]float32{400, 684}, startGold},
		}
		players := map[string]*drillPlayer{}
		for name := range want {
			players[name] = w.logIn(name, 0, w.Dial)
		}
		time.Sleep(failover)
		for name, p := range players {
			require.Equal(t, want[name], spot{p.at().Room, p.own().Pos, p.self().Gold}, name)
		}
		require.Equal(t, Crypt, players["Delver"].self().Zone)
		require.Len(t, players["Delver"].lineState().Monsters, 7)
		require.Empty(t, players["Hunter"].lineState().Monsters)
	})
}
