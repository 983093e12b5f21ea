// SPDX-License-Identifier: MIT

// The one-way messages of an actor that moves.
//
// A node refuses the messages of an activation once it has seen one of the next (I2; see fenceTable). The next
// activation sends from another node, so under load its messages could overtake the earlier ones, and end them.
//
//   - D13: Before an actor's claim moves, its one-way messages have left this node's cells, and have arrived at the
//     nodes to which they were sent (see awaitSent). The wait ends after flushLimit, or if a node is silent.
//   - D14: A message can still be late if its receiver moves too. It is then refused only if that receiver has had a
//     message of the newer activation, not if other actors on its node have (see recentSenders).
//
// D13 does not wait for a receiver that moves, because two moving actors would wait for each other.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// sentMessages records where the one-way messages of a clustered actor may be. The actor writes it when it sends.
type sentMessages struct {
	links atomic.Uint64 // a set of peerLink.bit

	mu      sync.Mutex
	cells   map[*cell]struct{} // those in which a message had to wait for another node
	pruneAt int                // the size at which the cells without messages are removed
}

// bit stands for the link in sentMessages. A collision only costs a round trip.
func (l *peerLink) bit() uint64 { return 1 << (mix64(l.session) % 64) }

const allLinks = ^uint64(0)

// noteSentOver records that c, which may be nil, sends a one-way message over some links.
func (c *cell) noteSentOver(links uint64) {
	if c == nil || !c.kind.clustered {
		return
	}
	if s := &c.extra().sent; s.links.Load()&links != links {
		s.links.Or(links)
	}
}

// noteQueuedIn records that c, which may be nil, queues a one-way message in the cell of an actor that is not here.
func (c *cell) noteQueuedIn(target *cell) {
	if c == nil || !c.kind.clustered {
		return
	}
	s := &c.extra().sent
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.cells) >= s.pruneAt {
		for other := range s.cells {
			if other.holdsNothing() {
				s.links.Or(other.lastLinkBit())
				delete(s.cells, other)
			}
		}
		s.pruneAt = 2*len(s.cells) + 4
	}
	if s.cells == nil {
		s.cells = make(map[*cell]struct{})
	}
	s.cells[target] = struct{}{}
}

// holdsNothing reports whether c certainly has no message for another node. Any goroutine may call it.
func (c *cell) holdsNothing() bool {
	where := c.where.Load()
	isIdle := where == whereRemote && c.quiet() && c.extra().held.count.Load() == 0
	return isIdle || where == whereHere || c.sys.Load() == &laneClosed
}

func (c *cell) lastLinkBit() uint64 {
	if link := c.extra().lastLink.Load(); link != nil {
		return link.bit()
	}
	return 0
}

// take empties s.
func (s *sentMessages) take() (cells []*cell, links uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	cells = slices.Collect(maps.Keys(s.cells))
	s.cells, s.pruneAt = nil, 0
	return cells, s.links.Swap(0)
}

// awaitSent is D13. It calls next on c's turn, or off the turn if the cell is gone. It is called on the turn, after
// the instance has ended.
func (c *cell) awaitSent(timeout time.Duration, next func(onTurn bool)) {
	cl := c.kind.node.cluster
	cells, links := c.extra().sent.take()
	if len(cells) == 0 && links == 0 {
		next(true)
		return
	}
	cl.spawn(func() {
		ctx, cancel := context.WithTimeout(cl.ctx, timeout)
		defer cancel()
		cl.awaitLinks(ctx, links|awaitCells(ctx, cells))
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			cl.node.repeats.Warn(cl.log, "troupe: actor moves before its messages have arrived, they may be dropped", "actor", c.ref(),
				"remedy", overtakenRemedy)
		}
		if !c.pushSystem(func(*cell) { next(true) }) {
			next(false)
		}
	})
}

const overtakenRemedy = "check the network and the load between the nodes, or use durable messages"

// cellMarker is the replier of a flush that only passes through a cell of this node.
type cellMarker chan error

func (m cellMarker) reply(_ erased, _ pointer, err error) { m <- err }
func (m cellMarker) moved(erased)                         { m <- nil }

// awaitCells waits until the messages that are now in cells have left them, or until ctx ends. It returns the links
// that those cells use.
func awaitCells(ctx context.Context, cells []*cell) (links uint64) {
	for len(cells) > 0 {
		markers := make(map[*cell]cellMarker)
		for _, c := range cells {
			if links |= c.lastLinkBit(); c.holdsNothing() {
				continue
			}
			marker := make(cellMarker, 1)
			if c.deliver(envelope{m: flushMethod, meta: &meta{remote: marker}}) == nil {
				markers[c] = marker
			}
		}
		cells = nil
		for c, marker := range markers {
			select {
			case err := <-marker:
				if links |= c.lastLinkBit(); errors.Is(err, ErrMailboxFull) {
					cells = append(cells, c)
				}
			case <-ctx.Done():
				return links
			}
		}
		if len(cells) > 0 && !sleep.For(ctx, flushPause) {
			break
		}
	}
	return links
}

// awaitLinks waits until the frames that were sent over a set of links have arrived, or until ctx ends. It leaves
// out a link without a connection.
func (cl *cluster) awaitLinks(ctx context.Context, links uint64) {
	var rounds []<-chan struct{}
	cl.mu.Lock()
	all := slices.Collect(maps.Values(cl.links))
	cl.mu.Unlock()
	for _, link := range all {
		if links&link.bit() != 0 && !link.down.Load() {
			rounds = append(rounds, cl.nextSync(link))
		}
	}
	for _, done := range rounds {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
}

// nextSync returns a channel that is closed when a sync with link has ended that begins after this call. All
// actors that move at one time share it.
func (cl *cluster) nextSync(link *peerLink) <-chan struct{} {
	link.mu.Lock()
	if link.nextSync == nil {
		link.nextSync = make(chan struct{})
	}
	done, isSyncing := link.nextSync, link.isSyncing
	link.isSyncing = true
	link.mu.Unlock()
	if !isSyncing {
		cl.spawn(func() {
			for done := link.takeNextSync(); done != nil; done = link.takeNextSync() {
				ctx, cancel := cl.unlessSilent(link)
				_ = cl.sync(ctx, link, 0, flushLimit) // awaitSent warns of a timeout, and the receiver of what it then refuses
				cancel()
				close(done)
			}
		})
	}
	return done
}

const (
	usualSync = 100 * time.Millisecond
	// silentAfter is the time in which a node that runs accepts a new connection, in addition to the round trips.
	silentAfter = 250 * time.Millisecond
)

// unlessSilent returns the context of a sync, which may wait behind much other traffic. If the sync takes longer
// than usualSync, the context ends unless the node accepts a new connection. So a frozen or unreachable node delays a
// move only briefly.
func (cl *cluster) unlessSilent(link *peerLink) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(cl.ctx)
	cl.spawn(func() {
		if !sleep.For(ctx, usualSync) {
			return
		}
		_, roundTrip := cl.rpc.Farthest()
		probe, stop := context.WithTimeout(ctx, silentAfter+commitRoundTrips*roundTrip)
		defer stop()
		if _, err := cl.handshake(probe, link.Peer().Addr); err != nil {
			cancel()
		}
	})
	return ctx, cancel
}

func (l *peerLink) takeNextSync() (done chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	done, l.nextSync = l.nextSync, nil
	l.isSyncing = done != nil
	return done
}

// recentSenders has the newest epoch of each actor from which a cell has had a message since its claim has arrived,
// by hashKey. A collision only refuses a late message. The cell keeps it for flushLimit.
type recentSenders struct{ newest map[uint64]uint64 }

const maxRecentSenders = 4096

// trackSenders is called on the turn, when a claim may have come from another node.
func (c *cell) trackSenders() {
	x, senders := c.extra(), new(recentSenders)
	x.senders = senders
	c.kind.node.after(flushLimit, c, func(*cell) {
		if x.senders == senders {
			x.senders = nil
		}
	})
}

// checkSender is D14. It is called on the turn of an owned cell, for a message with meta m.
func (c *cell) checkSender(m *meta) error {
	x, key := c.extra(), hashKey(m.from)
	s := x.senders
	if m.isLate && (s == nil || s.newest[key] > m.fromEpoch) {
		c.kind.node.cluster.warnOfOvertaken(m.from, c.kind)
		return fmt.Errorf("%w: from %v with epoch %d", ErrFenced, m.from, m.fromEpoch)
	}
	switch {
	case s == nil || s.newest[key] >= m.fromEpoch:
	case s.newest == nil:
		s.newest = map[uint64]uint64{key: m.fromEpoch}
	case len(s.newest) < maxRecentSenders:
		s.newest[key] = m.fromEpoch
	default:
		x.senders = nil
	}
	return nil
}

func (cl *cluster) warnOfOvertaken(from Ref, to *kind) {
	cl.node.repeats.Warn(cl.log, "troupe: message overtaken after its sender has moved, message refused", "from", from, "kind", to.name,
		"remedy", overtakenRemedy)
}
