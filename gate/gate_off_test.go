// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/quota"
)

// -1 turns a bound off: it is not a bound that nobody can keep.

func TestTimeoutsOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFakeBackend()
		g, err := New(Config{
			Name: "g", Backend: b, Keys: testKeys, Logger: quietLog(), Timeouts: Timeouts{Login: -1, Call: -1},
			Authenticate: func(ctx context.Context, _ AuthRequest) (Identity, error) {
				time.Sleep(9 * time.Second) // virtual
				return Identity{Player: player7}, ctx.Err()
			},
		})
		require.NoError(t, err)
		near, far := net.Pipe()
		go g.ServeConn(far)
		c := newRaw(t, near)
		c.login(player7)
		c.request(1, methodBlock, "slow")
		time.Sleep(time.Minute) // virtual
		close(b.release)
		require.Zero(t, c.expectReply(1).Code)
		require.NoError(t, g.Stop(t.Context()))
	})
}

func TestRatesOff(t *testing.T) {
	now := time.Now()
	for _, lim := range []Limits{{HandshakesPerIP: -1}, {HandshakeBurst: -1}} {
		lim = lim.withDefaults()
		ips := quota.Table{Quota: lim.gateQuota()}
		for range 2000 {
			slot, ok := ips.Enter("ip", now)
			require.True(t, ok)
			slot.Leave()
		}
		ips.Forget(now)
		conns, _ := ips.Usage()
		require.Empty(t, conns)
	}
}
