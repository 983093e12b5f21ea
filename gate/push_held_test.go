// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// TestPushDuringRequest: only a small push of the player's own actor waits for the reply, and not for long.
func TestPushDuringRequest(t *testing.T) {
	const commit = time.Millisecond
	for name, c := range map[string]struct {
		push           Push
		handler, delay time.Duration
	}{
		"own":          {Push{From: player7}, commit, commit},
		"own volatile": {Push{From: player7, Volatile: true}, commit, commit},
		"slow handler": {Push{From: player7}, time.Second, 2 * replaceReaderAfter},
		"large":        {Push{From: player7, Data: make([]byte, maxHeldBytes)}, commit, 0},
		"of a room":    {Push{From: troupe.ID("room", 1)}, commit, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newPipeWorld(t, "a")
				w.b.onCall = func(troupe.Ref, int32, []byte) {
					if _, err := w.gates["a"].Broadcast(c.push); err != nil {
						t.Error(err)
					}
					time.Sleep(c.handler)
				}
				near, err := w.dial(t.Context(), "a")
				require.NoError(t, err)
				conn := newRaw(t, near)
				conn.login(player7)
				synctest.Wait() // the writer of the welcome must end first, or it writes the push immediately
				conn.request(1, methodEcho, "buy")
				require.Equal(t, c.delay, took(func() { conn.expect(frame.KindPush) }))
				conn.expectReply(1)
				require.NoError(t, near.Close())
				w.stop(t)
			})
		})
	}
}
