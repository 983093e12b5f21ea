// SPDX-License-Identifier: MIT

package room_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestJourneyOpensAPlace(t *testing.T) {
	inRealm(t, 1, zones{}.release(), func(t *testing.T, w *realm) {
		ann := w.connect(1)
		require.NoError(t, w.travel(1, room.Destination{Kind: "casino", Key: "map0"}))
		require.NoError(t, w.travel(1, room.Destination{Kind: "casino", Mode: "low"}))
		w.requireIn(ann, "low")
		assert.Equal(t, []int32{1}, w.levelsIn("low"))

		for id := range int64(4) {
			require.NoError(t, w.travel(id+2, room.Destination{Kind: "casino", Mode: "map1"}))
		}
		require.ErrorIs(t, w.travel(1, room.Destination{Kind: "casino", Mode: "map1"}), room.ErrFull)
		assert.Equal(t, []int32{1}, w.levelsIn("low"))
	})
}

func TestJourneyTurnsBackIfTheTicketPanics(t *testing.T) {
	game := zones{}.release()
	plain := game.options
	game.options = func(p *cards.Player, opts *playerOptions) {
		plain(p, opts)
		opts.Name = func() string { panic("no name") }
		opts.Ticket = func(mode string) cards.Ticket {
			if mode == "map1" {
				panic("no map")
			}
			return cards.Ticket{}
		}
	}
	inRealm(t, 1, game, func(t *testing.T, w *realm) {
		ann := w.connect(1)
		require.NoError(t, w.travel(1, room.Destination{Kind: "casino", Key: "map0"}))
		require.ErrorContains(t, w.travel(1, room.Destination{Kind: "casino", Key: "map1"}), "no map")
		w.requireIn(ann, "map0")
		assert.True(t, w.loggedError("room: Ticket panicked"))
		assert.True(t, w.loggedError("room: Name panicked"))
	})
}

func TestFailingLocationIsLoggedOncePerMinute(t *testing.T) {
	for message, location := range map[string]func(error) room.Destination{
		"room: player cannot enter its Location": func(error) room.Destination { return room.Destination{Kind: "casino", Key: "typo"} },
		"room: Location failed":                  func(error) room.Destination { panic("no map") },
	} {
		t.Run(message, func(t *testing.T) {
			inRealm(t, 1, zones{location: location}.release(), func(t *testing.T, w *realm) {
				w.connect(1)
				time.Sleep(100 * time.Second)
				assert.Equal(t, 2, strings.Count(w.log.String(), message))
			})
		})
	}
}
