// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestRoomLowersItsSize(t *testing.T) {
	sized := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Open = func(_ context.Context, o room.Opening[cards.Ticket]) error {
			size := cards.CasinoSeats
			c.SetAccess(room.Public)
			return errors.Join(o.Settings(&size), c.SetMaxPlayers(size))
		}
	}}
	inCasino(t, 1, sized, func(t *testing.T, w *casino) {
		host := func(id int64, size int) error {
			return w.onPlayer(id, func(ctx context.Context, p *cards.Player) error { return p.OpenRoom(ctx, "casino", "low", size) })
		}
		require.NoError(t, host(1, 1))
		require.NoError(t, host(2, 2))
		require.ErrorIs(t, host(3, cards.CasinoSeats+1), room.ErrNotOpened)
		assert.Contains(t, w.log.String(), "want 1 to Rules.MaxPlayers")
		w.deploy(sized)
		list := w.list()
		require.Len(t, list, 2)
		assert.Equal(t, []int32{2, 1}, []int32{list[0].MaxPlayers, list[1].MaxPlayers})

		visitor, key := w.gamble(4)
		assert.Equal(t, list[0].Key, key)
		assert.Zero(t, visitor[0].me().Results)
		requireRefused(t, w.connect(5).Sit(t.Context(), "casino", key), room.ErrFull)
		w.requireGold(-buyIn, -buyIn, 0, -buyIn, 0)
	})
}

func TestRoomStaysOpenWhileItIsEmpty(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1)
		ann := players[0]
		w.onRoom(key, func(c *cards.Casino) {
			c.SetKeepEmpty(3 * time.Minute)
			c.Doc.Data.Count = 7
		})
		for range 2 {
			require.NoError(t, ann.Leave(t.Context()))
			w.requireGold(0)
			time.Sleep(2 * time.Minute)
			assert.Zero(t, w.Node(0).Active("casino"))
			require.NoError(t, ann.Gamble(t.Context()))
			time.Sleep(time.Second)
			assert.Equal(t, []any{key, int64(7)}, []any{ann.me().At.Room, ann.seesCasino().Count})
		}
		require.NoError(t, ann.Leave(t.Context()))
		w.within(5*time.Minute, "the deletion", func() bool { return len(w.store.Documents("troupe_room")) == 0 })
		assert.False(t, w.loggedError("room: aborted"))
	})
}

func TestPlayerChangesTables(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, first := w.gamble(1, 2)
		change := func(ctx context.Context, p *cards.Player) error {
			err := p.Leave(ctx)
			p.SkipLastRoom()
			return errors.Join(err, p.Gamble(ctx))
		}
		require.NoError(t, w.onPlayer(1, change))
		assert.NotEqual(t, first, w.stored(1).At.Stored.Room.Name)
		require.NoError(t, players[0].Leave(t.Context()))
		require.NoError(t, players[0].Gamble(t.Context()))
		assert.Equal(t, first, w.stored(1).At.Stored.Room.Name, "the wish applies once")
	})
}

func TestLongLabel(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1)
		for label, want := range map[string]string{
			`{"title": "` + strings.Repeat(`\u003c`, 50) + `"}`: "",
			strings.Repeat("李", 100):                            strings.Repeat("李", 85),
		} {
			w.onRoom(key, func(c *cards.Casino) { c.SetLabel(label) })
			assert.Equal(t, want, w.list()[0].Label)
		}
		assert.Contains(t, w.log.String(), "room: label too long")
		w.onRoom(key, func(c *cards.Casino) { c.SetLabel("Rude Title") })
		time.Sleep(2 * time.Second)
		assert.Equal(t, []string{"casino/" + key}, w.roomsOnPage("rude", ""))
	})
}

func TestAccessByCodeNeedsACode(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		w.pairs(1)
		w.onRoom("pair0", func(c *cards.Casino) { c.SetAccess(room.ByCode) })
		assert.Contains(t, w.log.String(), "use the access room.ByKey")
	})
}
