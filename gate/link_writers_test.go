// SPDX-License-Identifier: MIT

package gate

import (
	"net"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// TestPushBehindClientsThatDoNotRead: one push to several clients finds the writers idle, and
// holds up all of them. The last client does not wait for that, although no push follows (GW2).
func TestPushBehindClientsThatDoNotRead(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // no writer runs before all links are queued
	synctest.Test(t, func(t *testing.T) {
		g := newTestGate(t, newFakeBackend(), nil)
		var sessions []uint64
		var last *rawConn
		for player := range int64(4) {
			ours, theirs := net.Pipe()
			go g.ServeConn(ours)
			last = newRaw(t, theirs)
			sessions = append(sessions, last.login(troupe.ID("player", player)).Session)
		}
		for _, to := range [][]uint64{sessions[3:], sessions} { // the first leaves an idle writer
			synctest.Wait()
			begun := time.Now()
			_, err := g.Deliver(Push{Event: 1, Data: []byte("your turn")}, to...)
			require.NoError(t, err)
			last.expect(frame.KindPush)
			require.Less(t, time.Since(begun), 10*stuckAfter)
		}
	})
}
