// SPDX-License-Identifier: MIT

package room

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

func TestReloadYieldsToRecentReports(t *testing.T) {
	var x roomIndex
	open := storedListing{Directory: "table:", Free: 1}
	x.update("closed", storedListing{}, "", nil)
	x.update("new", open, "", nil)
	x.replace(map[string]storedListing{"closed": open}, time.Now())
	assert.Equal(t, []Listing{{Key: "new"}}, x.list())
	x.replace(map[string]storedListing{"closed": open}, time.Now().Add(time.Minute))
	assert.Equal(t, []Listing{{Key: "closed"}}, x.list())
}

func TestIndexGrowsOnlyWithItsLargestRoom(t *testing.T) {
	var x roomIndex
	x.update("table", storedListing{Directory: "zone:", Free: 4}, "", nil)
	assert.Len(t, x.byFree, 5)
	for key, free := range map[string]int{"empty": maxPlayers, "half": maxPlayers / 2, "full": 0} {
		x.update(key, storedListing{Directory: "zone:", Free: free}, "", nil)
	}
	x.update("avoided", storedListing{Directory: "zone:", Free: 5, Avoided: true}, "", nil)
	assert.Equal(t, "half", x.fullest(5, func(*indexedRoom) bool { return true }).key)
	assert.Equal(t, []Listing{{Key: "table"}, {Key: "avoided"}, {Key: "half"}, {Key: "empty"}, {Key: "full"}}, x.list())
}

// BenchmarkRoomIndex measures the work of a join and of a list that depends on the number of rooms.
func BenchmarkRoomIndex(b *testing.B) {
	listing := func() storedListing {
		return storedListing{Directory: "table:", Free: 1 + rand.IntN(7), MaxPlayers: 8}
	}
	for _, rooms := range []int{100, 10_000} {
		var x roomIndex
		for i := range rooms {
			x.update(fmt.Sprintf("%024d", i), listing(), "", nil)
		}
		b.Run(fmt.Sprint("join/rooms=", rooms), func(b *testing.B) {
			player := troupe.ID("player", 1)
			wanted := roomRequest{Kind: "table", Seats: 1}
			for b.Loop() {
				x.expireArrivals()
				room := x.fullest(wanted.Seats, func(room *indexedRoom) bool { return room.suits(wanted) })
				require.NotNil(b, room)
				x.expect(room, player, wanted.Seats)
				x.update(room.key, listing(), "", []troupe.Ref{player})
			}
		})
		b.Run(fmt.Sprint("list/rooms=", rooms), func(b *testing.B) {
			for b.Loop() {
				require.NotEmpty(b, x.list())
			}
		})
	}
}
