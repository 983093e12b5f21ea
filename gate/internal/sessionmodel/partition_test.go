// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
)

func TestPartitionBeforeTheFirstPushOfAnActor(t *testing.T) {
	for _, declares := range []bool{true, false} {
		t.Run(fmt.Sprint("declares=", declares), func(t *testing.T) {
			onSixNodes(t, func(t *testing.T, w *world, phone *device) {
				c, herald := w.Servers.(modelservers.Cluster), troupe.ID("herald", 1)
				for other := range w.Size() {
					if !declares && other != 2 { // only the Raft log reaches the gate
						c.Network().CutBoth(nameOf(2), nameOf(other))
					}
				}
				require.NoError(t, w.move(herald, 2))
				time.Sleep(100 * time.Millisecond)
				c.Isolate(3)
				begun := time.Now()
				require.NoError(t, w.call(2, herald, "Announce", nil, phone.player, phone.session()))
				if declares {
					require.Zero(t, time.Since(begun))
				}
				w.Crash(2)
				phone.requireLossy()
			})
		})
	}
}

// The herald reaches the phone's gate before the player's node and the tablet's gate do. The longer
// partitions outlast the lease of the phone's gate.
func TestPartitionHealsAfterASecondLogin(t *testing.T) {
	for _, times := range [][2]time.Duration{{0, 0}, {0, 5 * time.Second}, {6 * time.Second, 0}} {
		t.Run(fmt.Sprint(times), func(t *testing.T) {
			onSixNodes(t, func(t *testing.T, w *world, phone *device) {
				c := w.Servers.(modelservers.Cluster)
				announce := func(d time.Duration) {
					for end := time.Now().Add(d); !time.Now().After(end); time.Sleep(20 * time.Millisecond) {
						require.NoError(t, w.call(2, troupe.ID("herald", 1), "Announce", nil, phone.player, phone.session()))
						w.tell(phone.player, 1, 0)
					}
				}
				announce(0)
				c.Isolate(1)
				announce(times[0])
				w.login(phone.player, "tablet", 3)
				announce(times[1])
				c.Heal()
				w.delay(1, 0, 300*time.Millisecond)
				w.delay(3, 0, 300*time.Millisecond)
				announce(3 * time.Second)
				w.settle()
				require.Error(t, phone.Err())
			})
		})
	}
}
