// SPDX-License-Identifier: MIT

package gate

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

func TestSeatMovesWithItsSession(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	s := newSession(g, 1, Identity{Player: player7})
	first, second := roomlink.StayOf(1<<8), roomlink.StayOf(2<<8)
	for _, stay := range []roomlink.Stay{first, second} {
		notice := Push{Event: roomlink.NoticeEvent, Data: roomlink.Notice{Stay: stay, Seated: true}.Encode()}
		for _, p := range []Push{notice, {Event: 1}} {
			require.NoError(t, s.offer(p, encodePush(p)))
		}
	}
	require.True(t, s.out.ack(4), "the window has no notice")

	moved, err := restore(g, s.stateLocked())
	require.NoError(t, err)
	require.True(t, moved.seated)
	require.Equal(t, second.Before(), moved.commands.seat.stayOf(2))
	require.Equal(t, second, moved.commands.seat.stayOf(4))
}
