// SPDX-License-Identifier: MIT

package gate

import "context"

// Abort ends the gate as a crash would: connections are closed without a goodbye, and queued
// messages are lost. It is for fault tests, and does not wait for the gate's goroutines.
// Call troupe.Node.Abort first, or the players' actors learn that their sessions have ended.
func (g *Gate) Abort() {
	g.closeListeners()
	g.cutConnections()
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	_ = g.Stop(ended) // reports that it has not waited
}
