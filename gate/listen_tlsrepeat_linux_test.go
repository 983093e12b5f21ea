// SPDX-License-Identifier: MIT

package gate

import (
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestOverTLS repeats tests of plain connections over TLS; see testTLS.
func TestOverTLS(t *testing.T) {
	for _, test := range []struct {
		name string
		run  func(*testing.T)
		long bool
	}{
		{"streams", TestWatchedStreams, false},
		{"call and push", TestCallAndPush, false},
		{"order", TestRequestsKeepTheirOrder, false},
		{"bad frames before login", TestBadFramesBeforeLogin, false},
		{"bad frames after login", TestBadFramesAfterLogin, false},
		{"resume", TestResumeSendsWhatWasMissed, false},
		{"stop", TestStopTellsClients, false},
		{"lane offers", TestLaneOffers, false},
		{"one segment", TestThousandMessagesInOneSegment, false},
		{"drain", TestDrainMovesClients, true},
		{"lanes", TestLaneOverSockets, true},
		{"lane timeout", TestALaneDoesNotLiftTheIdleTimeout, true},
		{"no goroutines", TestIdleSessionsHaveNoGoroutine, true},
		{"handlers wait", TestHandlersThatWait, true},
		{"client does not read", TestWatchedClientThatDoesNotRead, true},
		{"deadlines", TestWatchedDeadlines, true},
		{"large resend", TestLargeResend, true},
		{"large reply", TestLargeReply, true},
		{"hammer", TestHammer, true},
	} {
		if testlevel.IsLong() {
			t.Run("TLS 1.2/"+test.name, test.run)
		}
		if testlevel.IsLong() || !test.long {
			t.Run("TLS 1.3/"+test.name, test.run)
		}
	}
}
