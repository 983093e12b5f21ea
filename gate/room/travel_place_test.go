// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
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
