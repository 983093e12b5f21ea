// SPDX-License-Identifier: MIT

package gate

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLossOfAForgottenMessageIsReportedToAll(t *testing.T) {
	var tracker deliveryTracker
	tracker.init()
	const forgotten = 10
	for session := range uint64(maxTracked + forgotten) {
		m := &gateMessage{Deliver: &deliverArgs{Sessions: []uint64{session + 1}}}
		tracker.number("n1", 1, m)
		require.Equal(t, session+1, m.Number)
	}
	first, end := tracker.unconfirmed("n1")
	require.EqualValues(t, 1, first)

	require.Empty(t, tracker.confirm("n1", 5, nil))
	require.Empty(t, tracker.confirm("n1", 5, []uint64{4}), "a second response for confirmed messages")
	lost := tracker.confirm("n1", 20, []uint64{forgotten, forgotten + 1})
	require.Equal(t, []trackedMessage{{sessions: []uint64{forgotten + 1}}, unknownLoss()}, lost)
	require.Equal(t, []trackedMessage{{sessions: []uint64{end - 1}}}, tracker.confirm("n1", end, []uint64{end - 1}))
	require.Empty(t, tracker.abandon("n1"))
}
