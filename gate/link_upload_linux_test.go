// SPDX-License-Identifier: MIT

package gate

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestBacklogKeepsTheConnection: the client has more to send than the kernel's buffers hold, for longer than its
// write timeout.
func TestBacklogKeepsTheConnection(t *testing.T) {
	testlevel.Long(t, "waits for the client's write timeout")
	t.Parallel()
	log := new(logBuffer)
	c := dialClient(t, startGateOf(t, log, "-gate-byte-rate 65536").Info().WebSocket, player7, nil)
	var sender sync.WaitGroup
	sender.Go(func() {
		for range 200 {
			if c.Send(methodSecret, make([]byte, 60_000)) != nil {
				return
			}
		}
	})
	time.Sleep(25 * time.Second)
	stats := c.Stats()
	require.NoError(t, c.Close())
	sender.Wait()
	require.NotEmpty(t, log.containing("client delayed"))
	require.Equal(t, client.Stats{Connects: 1}, stats)
}
