// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/server"
)

func TestRefusingRulesDoNotTrapOthers(t *testing.T) {
	for name, id := range map[string]int64{"named": cards.Disqualified, "not named": cards.Unlucky} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 1, func(t *testing.T, w *world) {
				culprit, ann, bob := w.connect(id), w.connect(1), w.connect(2)
				for _, b := range []*bot{culprit, ann, bob} {
					require.NoError(t, b.Play(t.Context(), "relay"))
					time.Sleep(time.Millisecond)
				}
				w.within(30*time.Minute, "the others play", func() bool { return ann.me().At.Playing && bob.me().At.Playing })
				time.Sleep(time.Second)
				require.Equal(t, id == cards.Disqualified, culprit.me().At.Expired)
				require.Equal(t, id == cards.Unlucky, culprit.me().At.Searching)
				require.Equal(t, map[int32]float32{0: 0, 1: 1}, ann.cars(), "the room learns the teams")

				require.NoError(t, w.call(w.stored(1).At.Stored.Room, "AbortRoom"))
				time.Sleep(time.Second)
				source, _ := server.Shared[interface {
					RoomStats(func(kind string, opened, refused, completed, aborted, paused, joined, joinsRefused int64))
				}](w.Server(0))
				counts := map[string][]int64{}
				source.RoomStats(func(kind string, opened, refused, completed, aborted, _, _, _ int64) {
					counts[kind] = []int64{opened, min(refused, 1), completed, aborted}
				})
				require.Equal(t, map[string][]int64{"race": {1, 1, 0, 1}, "table": {0, 0, 0, 0}}, counts)
			})
		})
	}
}

func TestPartyTooLargeForItsQueue(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann, bob := w.connect(1), w.connect(2)
		code, err := ann.CreateParty(t.Context())
		require.NoError(t, err)
		require.NoError(t, bob.JoinParty(t.Context(), code))
		time.Sleep(time.Second)
		requireRefused(t, ann.Play(t.Context(), "relay"), room.ErrPartyTooLarge)
		require.NoError(t, ann.Play(t.Context(), "race"))
	})
}
