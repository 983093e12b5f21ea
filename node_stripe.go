// SPDX-License-Identifier: MIT

// State of a node that each activation or turn writes. It is striped, so that unrelated actors rarely share it.

package troupe

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/core/stripe"
)

type nodeStripe struct {
	lastEpoch atomic.Uint64
	lastLocal atomic.Int64 // the last ID from the stripe's block
	// base is a child of Node.base. Each context that derives from it locks it twice.
	base   context.Context
	cancel context.CancelFunc
	_      [24]byte
}

// localBlock is how many IDs of Local actors a stripe reserves at once.
const localBlock = 64

func (n *Node) initStripes() {
	// IDs of Local actors start at the current time, so a Ref from before a restart matches no actor.
	n.localBlocks.Store(n.begin.UnixMicro() / localBlock)
	n.stripes = make([]nodeStripe, stripe.Count())
	for i := range n.stripes {
		s := &n.stripes[i]
		s.lastLocal.Store(localBlock - 1)
		s.base, s.cancel = context.WithCancel(n.base)
	}
}

func (n *Node) stripeOf(hash uint64) *nodeStripe { return &n.stripes[hash&uint64(len(n.stripes)-1)] }

// nextLocal returns an unused ID for a Local actor. parent may be nil.
func (n *Node) nextLocal(parent *cell) int64 {
	s := n.stripeOf(uint64(stripe.OfGoroutine()))
	if parent != nil {
		s = n.stripeOf(parent.hash())
	}
	for {
		last := s.lastLocal.Load()
		next := last + 1
		if next%localBlock == 0 {
			next = n.localBlocks.Add(1) * localBlock
		}
		if s.lastLocal.CompareAndSwap(last, next) {
			return next
		}
	}
}

// nextEpoch returns an epoch of a standalone node that exceeds all earlier ones for the same hash of a key.
// Epochs are derived from the clock, so that they keep increasing after a restart.
func (n *Node) nextEpoch(keyHash uint64) uint64 {
	s, now := n.stripeOf(keyHash), uint64(time.Now().UnixMicro())
	for {
		last := s.lastEpoch.Load()
		next := max(now, last+1)
		if s.lastEpoch.CompareAndSwap(last, next) {
			return next
		}
	}
}

// startEpochsAt makes all later epochs exceed that of a time. It is called before the node runs.
func (n *Node) startEpochsAt(t time.Time) {
	for i := range n.stripes {
		n.stripes[i].lastEpoch.Store(uint64(t.UnixMicro()))
	}
}
