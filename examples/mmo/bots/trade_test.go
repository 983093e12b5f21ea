// SPDX-License-Identifier: MIT

package bots

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/mmo/game"
)

// TestAuditFindsBrokenTrades: Ann has paid 5 gold for Bob's item 3.
func TestAuditFindsBrokenTrades(t *testing.T) {
	type items = map[int32]int32
	ann := game.PlayerData{Name: "Ann", Trades: 1, Gold: 5, Bag: items{3: 1}, Ledger: game.Ledger{Open: true, Gold: 10}}
	for name, c := range map[string]struct {
		bob       game.PlayerData
		conserved bool
		lost      int64
	}{
		"complete":     {game.PlayerData{Trades: 1, Gold: 5}, true, 0},
		"one side":     {game.PlayerData{Bag: items{3: 1}}, false, 1},
		"created gold": {game.PlayerData{Trades: 1, Gold: 6}, false, 0},
		"copied item":  {game.PlayerData{Trades: 1, Gold: 5, Bag: items{3: 1}}, false, 0},
	} {
		c.bob.Name, c.bob.Ledger = "Bob", game.Ledger{Open: true, Items: items{3: 1}}
		var r Report
		f := Fleet{bots: []*bot{{name: "Bob", trades: 1}}}
		require.NoError(t, f.Audit(&r, func(each func(string, *game.PlayerData)) error {
			each("1", &ann)
			each("2", &c.bob)
			return nil
		}))
		require.Equal(t, c.conserved, r.Conserved(), name)
		require.Equal(t, c.lost, r.TradesLost, name)
	}
}
