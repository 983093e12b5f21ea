// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
)

// TestHeldUpgradeKeepsVersion1 is TestModel for a board of version 1, during a hold and after it.
// TestBoardsUpgrade in chaos/compat gives such boards to the release that has that version.
func TestHeldUpgradeKeepsVersion1(t *testing.T) {
	testlevel.Landing(t, "a model")
	runs, firstRound, lastRound := cmp.Or(*seeds, 3), 0, 11
	if *seeds == 0 && !testlevel.IsLong() {
		runs, firstRound, lastRound = 1, 3, 5
	}
	rules := leaderboard.Rules{
		Scoring: leaderboard.Sum, Reset: "@daily", SeasonEnded: reward, Reward: rewardInSeasonWallet, Winners: modelWinners,
	}
	for seed := range runs {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			run(t, 3, rules, func(t *testing.T, w *world) {
				r := &trial{world: w, rng: rand.New(rand.NewPCG(seed, 0)), rules: rules, seasons: map[int64]*model{1: {}}, current: 1}
				r.winners, r.held = make(map[int64][]int64), true
				require.NoError(t, w.node().HoldUpgrade(t.Context()))
				w.addVersion1Board(rules)
				for range 1800 { // more players than one page has
					r.submit()
				}
				for round := firstRound; round <= lastRound; round++ {
					r.play(round)
					w.expectVersion1()
				}
				require.ErrorContains(t, w.board.Delete(t.Context(), w.node()), "upgrade confirm")

				must(w, func(ctx context.Context, _ troupe.Caller) (any, error) { return nil, w.node().ConfirmUpgrade(ctx) })
				time.Sleep(30 * time.Second)
				require.Equal(t, 2, w.storedHead().Schema)
				r.held = false
				r.play(0)
				r.checkPayments()
				r.deleteBoard()
			})
		})
	}
}

func tableOf(suffix string) *orm.Table {
	types := leaderboard.Part(leaderboard.Config{}).Documents
	return types[slices.IndexFunc(types, func(t *orm.Type) bool { return t.Name() == "troupe_leaderboard"+suffix })].Table()
}

func (w *world) addVersion1Board(rules leaderboard.Rules) {
	w.board = "old"
	w.boards[w.board] = rules
	_, err := w.store.Save(w.t.Context(), []orm.Group{{{
		Table: tableOf(""), Key: "troupe_leaderboard/@old", Token: orm.Token{Seq: 1}, Schema: 1, Mode: orm.Insert, Index: tableOf("").ZeroIndex(),
		Data: []byte(`{"Season":{"Board":"old","Number":1,"Start":"2000-01-01T00:00:00Z"},"Sequence":1,"Cursor":0}`),
	}, { // old enough to be overwritten
		Table: tableOf("_receipts"), Key: "old/0", Token: orm.Token{Seq: 1}, Schema: 1, Mode: orm.Insert, Index: []any{"old"},
		Data: []byte(`{"Group":"old","Number":0,"Written":1,"Time":"1999-01-01T00:00:00Z","Receipts":"AAAAAAAAAAE="}`),
	}}})
	require.NoError(w.t, err)
	w.RestartAll()
}

func (w *world) storedHead() orm.Row {
	rows, err := w.store.Find(w.t.Context(), tableOf(""), orm.Query{After: &orm.Position{Key: "troupe_leaderboard/@o"}, Limit: 1})
	require.NoError(w.t, err)
	return rows[0]
}

// expectVersion1 checks the places of the rows, and that no record is a tombstone.
func (w *world) expectVersion1() {
	require.Equal(w.t, 1, w.storedHead().Schema)
	batches := w.store.Documents("troupe_leaderboard_receipts")
	require.NotContains(w.t, batches["old/0"], "1999-")
	for number := range len(batches) {
		require.Contains(w.t, batches, fmt.Sprint("old/", number))
	}
	for _, suffix := range []string{"", "_page", "_receipts"} {
		documents := w.store.Documents("troupe_leaderboard" + suffix)
		require.NotEmpty(w.t, documents)
		for key, data := range documents {
			var doc struct {
				Group            string
				Number           int
				Changes, Records []byte
			}
			require.NoError(w.t, json.Unmarshal([]byte(data), &doc))
			if suffix != "" {
				require.Equal(w.t, fmt.Sprint(doc.Group, "/", doc.Number), key)
			}
			for records := append(doc.Changes, doc.Records...); len(records) > 0; {
				playerBytes, labelBytes := int(binary.BigEndian.Uint16(records[20:])), int(records[22])
				require.NotZero(w.t, playerBytes, "a tombstone in %s", key)
				records = records[23+playerBytes+labelBytes:]
			}
		}
	}
}
