// SPDX-License-Identifier: MIT

package room_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
)

func TestAbortReturnsTheBetsThatRemain(t *testing.T) {
	for name, c := range map[string]struct {
		moves func(c *cards.Casino) error
		gold  int64
	}{
		"taken back":        {func(c *cards.Casino) error { return c.MoveStake(room.Pot, 0, 90) }, 0},
		"partly taken back": {func(c *cards.Casino) error { return c.MoveStake(room.Pot, 0, 50) }, 0},
		"lost to the house": {func(c *cards.Casino) error { return c.MoveStake(room.Pot, room.House, 90) }, -90},
		"lost from its seat": {func(c *cards.Casino) error {
			return errors.Join(c.MoveStake(room.Pot, 0, 10), c.MoveStake(0, room.House, 10))
		}, -10},
	} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2)
				require.NoError(t, players[0].bet(90))
				require.NoError(t, players[1].bet(10))
				w.onRoom(key, func(casino *cards.Casino) { assert.NoError(t, c.moves(casino)) })
				require.NoError(t, w.call(playerRef(1), "AbortRoom"))
				w.requireGold(c.gold, 0)
			})
		})
	}
}

func (w *casino) house() string { return w.askPage(readToken, "house", "", http.StatusOK) }

// houseMetric returns the sums of all nodes.
func (w *casino) houseMetric() (sums [2]int64) {
	type source interface {
		HouseStats(visit func(kind, mode string, won, paid int64))
	}
	for node := range w.nodes {
		stats, _ := server.Shared[source](w.Server(node))
		stats.HouseStats(func(_, _ string, won, paid int64) { sums = [2]int64{sums[0] + won, sums[1] + paid} })
	}
	return sums
}

func TestBooksHaveEachMoveOfTheHouseOnce(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 3, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1, 2)
		require.NoError(t, w.open("casino", "other", "high", 3))
		require.NoError(t, w.buy(2, 500, w.at(key).StepAddChips(1, 500)))
		assert.JSONEq(t, `[]`, w.house())
		w.onRoom(key, func(c *cards.Casino) {
			assert.NoError(t, errors.Join(c.MoveStake(0, room.House, 30), c.MoveStake(room.House, 1, 8)))
		})
		w.onRoom("other", func(c *cards.Casino) {
			assert.NoError(t, c.MoveStake(0, room.House, 5))
			c.End()
		})
		time.Sleep(time.Minute + 2*time.Second)
		const high = `{"kind":"casino","mode":"high","won":"5","paid":"0"}`
		assert.JSONEq(t, `[`+high+`,{"kind":"casino","mode":"low","won":"30","paid":"8"}]`, w.house())
		assert.Equal(t, [2]int64{35, 8}, w.houseMetric())

		w.onRoom(key, func(c *cards.Casino) { assert.NoError(t, c.MoveStake(0, room.House, 20)) })
		w.deploy(brokenReleases["upgrade"])
		require.NoError(t, w.call(playerRef(1), "AbortRoom"))
		w.requireGold(-50, 8, -5)
		assert.JSONEq(t, `[`+high+`,{"kind":"casino","mode":"low","won":"50","paid":"8"}]`, w.house())
		w.askPage(lookToken, "house", "", http.StatusForbidden)
		time.Sleep(5 * time.Second)
		assert.NotContains(t, fmt.Sprintf("%s", w.store.Documents("troupe_room_outages")), "Bookings\":[{")
	})
}

func TestSupportRemovesOnePlayer(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		request := func(room string, player int) string {
			return fmt.Sprintf(`{"ref": "casino/%s", "player": "player/%d", "why": "cheats"}`, room, player)
		}
		w.askPage(readToken, "remove", request(key, 1), http.StatusForbidden)
		w.askPage(supportToken, "remove", request("another", 1), http.StatusUnprocessableEntity)
		w.askPage(supportToken, "remove", request(key, 9), http.StatusUnprocessableEntity)
		w.askPage(supportToken, "remove", request(key, 1), http.StatusOK)
		w.requireGold(0, -buyIn)
		assert.Zero(t, w.stored(1).Aborted)
		assert.NoError(t, players[1].bet(1))
		assert.Contains(t, w.audit.String(), "cheats")
		assert.Len(t, w.store.Documents("player"), 2)
	})
}
