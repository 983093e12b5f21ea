// SPDX-License-Identifier: MIT

package quota

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestHandshakesOfOneAddressGetAQuarterOfACPU(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := Table{Quota: PerAddress{Conns: -1, OwnPending: -1, Rate: 1, Burst: 1e6}}
		handshakes := func(ip string, count int, each time.Duration) time.Duration {
			begun := time.Now()
			for range count {
				slot, _ := table.Enter(ip, time.Now())
				var turn HandshakeTurn
				turn.Begin(slot)
				turn.AfterRead()
				time.Sleep(each)
				turn.End()
			}
			return time.Since(begun)
		}
		require.InDelta(t, 4*time.Second, handshakes("flood", 1000, time.Millisecond), float64(2*handshakeCredit))
		require.Equal(t, 6*time.Millisecond, handshakes("browser", 6, time.Millisecond), "a few handshakes do not wait")
		require.Equal(t, 2*time.Second, handshakes("stalled", 2, time.Second), "a stall is not multiplied")
	})
}
