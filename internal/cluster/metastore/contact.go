// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// contactEvery is the pause between two rounds of runContact.
const contactEvery = 10 * time.Second

// runContact periodically sends a status request to every voter, to keep connections open. After a
// leader fails, a node must reach the next one before its lease expires, which leaves no time for a
// DNS lookup and a handshake.
func (n *Node) runContact(ctx context.Context) {
	for ctx.Err() == nil {
		for _, addr := range n.voters() {
			if _, err := n.askStatus(ctx, addr); err != nil {
				n.log.Debug("metastore: voter does not respond", "addr", addr, "err", err)
			}
		}
		sleep.For(ctx, contactEvery)
	}
}
