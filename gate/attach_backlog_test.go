// SPDX-License-Identifier: MIT

package gate_test

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func TestSlowAttachedClientStaysInThePresent(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		near, far := net.Pipe()
		received := make(chan struct{}, 300)
		go func() {
			defer close(received)
			for {
				if _, err := readFrame(near); err != nil {
					return
				}
				received <- struct{}{}
				time.Sleep(150 * time.Millisecond)
			}
		}()
		require.NoError(t, s.g.Attach(t.Context(), far, gate.Identity{Player: hero1}, s.framing))
		push, err := testIDs.Encode(wrapperspb.String(strings.Repeat("x", 1000)))
		require.NoError(t, err)
		push.Volatile = true
		accepted := 0
		for range 200 {
			taken, _ := s.g.Broadcast(push)
			accepted += taken
			time.Sleep(100 * time.Millisecond)
			require.LessOrEqual(t, accepted-len(received), 10, "pushes that wait")
		}
		require.Greater(t, accepted, 100)
		require.NoError(t, near.Close())
		for range received {
		}
	})
}
