// SPDX-License-Identifier: MIT

package gate

import (
	"encoding/binary"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// TestGoodbyeDuringLongUpload: the reader may drop all that it is willing to read before the writer
// has sent the goodbye. The client still learns why the connection ends.
func TestGoodbyeDuringLongUpload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestGate(t, newFakeBackend(), nil)
		near, far := net.Pipe()
		defer near.Close()
		go g.ServeConn(far)
		c := newRaw(t, near)
		c.login(troupe.ID("player", 1))
		const size = 1 << 20
		uploaded := make(chan error, 1)
		go func() {
			_, err := near.Write(append(binary.BigEndian.AppendUint32(nil, size), make([]byte, size)...))
			uploaded <- err
		}()
		synctest.Wait()
		begun := time.Now()
		require.Contains(t, c.expectGoodbye(frame.ReasonProtocol).Text, "too large")
		require.Error(t, <-uploaded)
		require.LessOrEqual(t, time.Since(begun), g.cfg.Timeouts.Linger)
	})
}
