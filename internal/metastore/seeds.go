// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"slices"
	"time"
)

const (
	// findSeedsEvery is the time between two searches for seeds.
	findSeedsEvery = 2 * time.Second

	// findSeedsFor bounds one search. A resolver asks a dead nameserver for 5 s before it
	// asks the next one, often twice.
	findSeedsFor = 30 * time.Second
)

// findSeeds has runSeeds ask for more addresses, since no voter that is known answers. It
// does not wait: a request that looks for the leader has less time than a search may take,
// and tries again anyway.
func (n *Node) findSeeds() { wakeUp(n.seek) }

// runSeeds asks Config.FindSeeds, for all requests of this node.
func (n *Node) runSeeds(ctx context.Context) {
	for {
		select {
		case <-n.seek:
		case <-ctx.Done():
			return
		}
		search, cancel := context.WithTimeout(ctx, findSeedsFor)
		found := n.cfg.FindSeeds(search)
		cancel()
		// A search that fails finds nothing new; what the one before has found may still be
		// right then.
		if slices.ContainsFunc(found, func(addr string) bool { return !slices.Contains(n.cfg.Seeds, addr) }) {
			n.found.Store(&found)
		}
		sleep(ctx, findSeedsEvery)
	}
}
