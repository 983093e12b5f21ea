// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestHandshakesOfOneAddressGetAQuarterOfACPU(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := ipTable{quota: quota{conns: -1, ownPending: -1, rate: 1, burst: 1e6}}
		handshakes := func(ip string, count int, each time.Duration) time.Duration {
			begun := time.Now()
			for range count {
				slot, _ := table.enter(ip, time.Now())
				var turn handshakeTurn
				turn.begin(slot)
				turn.afterRead()
				time.Sleep(each)
				turn.end()
			}
			return time.Since(begun)
		}
		require.InDelta(t, 4*time.Second, handshakes("flood", 1000, time.Millisecond), float64(2*handshakeCredit))
		require.Equal(t, 6*time.Millisecond, handshakes("browser", 6, time.Millisecond), "a few handshakes do not wait")
		require.Equal(t, 2*time.Second, handshakes("stalled", 2, time.Second), "a stall is not multiplied")
	})
}
