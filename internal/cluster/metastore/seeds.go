// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// findSeedsEvery is the time between two searches for seeds.
	findSeedsEvery = 2 * time.Second

	// findSeedsFor bounds one search. A resolver asks a dead nameserver for 5 s before it
	// asks the next one, often twice.
	findSeedsFor = 30 * time.Second
)

// findSeeds asks runSeeds for more addresses, when no known voter responds. It does not wait,
// because a search may take longer than the timeout of a request, and the request retries anyway.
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
		// Keep the previous result if the search found nothing beyond Config.Seeds. The search may
		// have failed, and the previous addresses may still be valid.
		if slices.ContainsFunc(found, func(addr string) bool { return !slices.Contains(n.cfg.Seeds, addr) }) {
			n.found.Store(&found)
		}
		sleep.For(ctx, findSeedsEvery)
	}
}
