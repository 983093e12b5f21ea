// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"time"
)

// contactEvery is the time between two greetings.
const contactEvery = 10 * time.Second

// runContact greets all voters now and then. When the leader is lost, a node has no more
// time than its lease to reach the next one: then is too late to look up its name or to
// begin with a handshake.
func (n *Node) runContact(ctx context.Context) {
	for ctx.Err() == nil {
		for _, addr := range n.voters() {
			if _, err := n.askStatus(ctx, addr); err != nil {
				n.log.Debug("metastore: voter does not respond", "addr", addr, "err", err)
			}
		}
		sleep(ctx, contactEvery)
	}
}
