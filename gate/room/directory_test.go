// SPDX-License-Identifier: MIT

package room

import (
	"encoding/json"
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

// BenchmarkDirectory measures the messages that a join and a list cause in the directory. Their other work involves only one room.
func BenchmarkDirectory(b *testing.B) {
	for _, rooms := range []int{100, 10_000} {
		d := &directory{loaded: time.Now().Add(time.Hour)}
		exchange := func(b *testing.B, m message) (reply pickReply) {
			data, _ := encodeMessage(m)
			data, err := d.RoomMessage(b.Context(), data)
			require.NoError(b, err)
			_ = json.Unmarshal(data, &reply) // a report has no reply
			return reply
		}
		listing := func() *storedListing {
			return &storedListing{Directory: "table:", Free: 1 + rand.IntN(7), MaxPlayers: 8}
		}
		for i := range rooms {
			d.index.update(fmt.Sprintf("%024d", i), *listing(), "", nil)
		}
		b.Run(fmt.Sprint("join/rooms=", rooms), func(b *testing.B) {
			player := troupe.ID("player", 1)
			for b.Loop() {
				picked := exchange(b, pickRequest{From: player, Wanted: roomRequest{Kind: "table", Seats: 1}})
				exchange(b, listingReport{From: picked.From, Listing: listing(), Players: []troupe.Ref{player}})
			}
		})
		b.Run(fmt.Sprint("list/rooms=", rooms), func(b *testing.B) {
			for b.Loop() {
				exchange(b, listRequest{})
			}
		})
	}
}
