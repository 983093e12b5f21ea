// SPDX-License-Identifier: MIT

package gate

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Released clients reject a Pong with a third field.
func TestOnlyMobileVersionsGetTheTime(t *testing.T) {
	b := newFakeBackend()
	addr := listenTCP(t, newTestGate(t, b, nil))
	for newest, want := range map[uint64]uint64{1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 6: 6, 9: 6} {
		c := dialRaw(t, addr)
		w := c.hello(frame.Hello{MinVersion: 1, MaxVersion: newest, Token: loginToken(player7), Device: "dev"})
		require.Equal(t, want, w.Version)
		require.Equal(t, want == 2 || want >= 4, b.last(t, Opened).Identity.ListEdits)
		c.send((&frame.Ping{Stamp: 5}).Append(nil))
		body := c.expect(frame.KindPong)
		require.Equal(t, want >= 3, len(body) > 2, "version %d: %x", want, body)
		require.NoError(t, c.Close())
	}
}
