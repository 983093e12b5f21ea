// SPDX-License-Identifier: MIT

// Fencing of the messages from actors on other nodes.

package troupe

import (
	"fmt"
	"sync"

	"github.com/troupe-go/troupe/internal/cluster/frame"
)

// fenceTable refuses messages from superseded activations (I2). A sender is superseded in two
// cases:
//
//   - This node has accepted a message with a newer epoch of the same actor, or a newer activation
//     on this node has sent a message.
//   - The directory has a newer epoch, and the session of the sending activation has ended. If that
//     session is alive, the actor was handed over after it sent the message, which is then only
//     delayed and still valid.
//
// The table is striped by sender, so that unrelated actors rarely share a lock.
type fenceTable [fenceStripes]fenceStripe

type fenceStripe struct {
	mu   sync.Mutex
	seen map[Ref]uint64 // newest epoch accepted
	// last and lastEpoch repeat the last lookup in seen, because the next is usually for the same sender.
	last      Ref
	lastEpoch uint64
	// delivering is read-locked from the last check of a one-way message until it is in its mailbox. Two connections
	// can have messages of two activations, and the older ones must not be queued behind the newer ones.
	delivering sync.RWMutex
	_          [24]byte
}

const (
	fenceStripes = 64
	// maxStripeFences bounds a stripe. A full stripe is cleared, and the directory alone then decides about
	// senders without an entry.
	maxStripeFences = 1 << 10
)

func (f *fenceTable) stripeOf(sender Ref) *fenceStripe { return &f[hashKey(sender)%fenceStripes] }

// check refuses a message for the kind to whose sending activation is superseded. It reports isLate instead
// for a one-way message that was valid when it was sent, and that its receiver has to check (D14).
func (f *fenceTable) check(cl *cluster, sender *messageSender, to *kind, msg *frame.Message) (isLate bool, err error) {
	k, from, session := sender.kind, sender.ref, sender.session
	if msg.FromEpoch == 0 || k == nil || !k.clustered {
		return false, nil
	}
	// A claim has a greater epoch than its session.
	held := session != 0 && session < msg.FromEpoch && cl.alive(session)
	err = f.pass(cl, k, from, msg.FromEpoch, held)
	if err == nil {
		return false, nil
	}
	wasHandedOver := held && cl.newestEpoch(k, from) > msg.FromEpoch && cl.alive(session)
	wasAccepted := msg.Hops > 1 // by the node that has forwarded it
	if msg.Call == 0 && (wasHandedOver || wasAccepted) {
		if to.clustered {
			return true, nil
		}
		cl.warnOfOvertaken(from, to)
	}
	k.count(CountDropStale, 1)
	return false, err
}

func (f *fenceTable) pass(cl *cluster, k *kind, ref Ref, epoch uint64, held bool) error {
	if !held {
		if err := checkFence(ref, epoch, cl.newestEpoch(k, ref)); err != nil {
			return err
		}
	}
	return checkFence(ref, epoch, f.stripeOf(ref).note(ref, epoch))
}

// deliver queues a one-way message that has passed check, unless a newer activation has been seen since.
func (f *fenceTable) deliver(c *cell, e envelope) error {
	s := f.stripeOf(e.meta.from)
	s.delivering.RLock()
	defer s.delivering.RUnlock()
	if err := s.recheck(e.meta); err != nil {
		c.kind.node.kindOf(e.meta.from.Kind).count(CountDropStale, 1)
		e.m.drop(e)
		return err
	}
	return c.deliver(e)
}

// noteLocalSender records that an activation on this node sends its first one-way message. Local
// actors receive its messages without a check, so they must not receive messages of an earlier
// activation afterwards.
func (f *fenceTable) noteLocalSender(ref Ref, epoch uint64) { f.stripeOf(ref).note(ref, epoch) }

// note records the epoch if it is the sender's newest, and returns the newest epoch before the call. If it has
// replaced an epoch, it waits for the deliveries in progress. They never block.
func (s *fenceStripe) note(sender Ref, epoch uint64) (seen uint64) {
	s.mu.Lock()
	seen = s.lookupLocked(sender)
	if epoch > seen {
		if s.seen == nil || seen == 0 && len(s.seen) >= maxStripeFences {
			s.seen = make(map[Ref]uint64)
		}
		s.seen[sender], s.lastEpoch = epoch, epoch
	}
	s.mu.Unlock()
	if seen != 0 && epoch > seen {
		s.delivering.Lock()
		defer s.delivering.Unlock()
	}
	return seen
}

// recheck fails if a newer activation of the sender has been seen since a message has passed check.
func (s *fenceStripe) recheck(m *meta) error {
	if m.isLate {
		return nil
	}
	s.mu.Lock()
	seen := s.lookupLocked(m.from)
	s.mu.Unlock()
	return checkFence(m.from, m.fromEpoch, seen)
}

func (s *fenceStripe) lookupLocked(sender Ref) uint64 {
	if s.last != sender {
		s.last, s.lastEpoch = sender, s.seen[sender]
	}
	return s.lastEpoch
}

func checkFence(ref Ref, epoch, newest uint64) error {
	if epoch >= newest {
		return nil
	}
	return fmt.Errorf("%w: from %v with epoch %d, the newest is %d", ErrFenced, ref, epoch, newest)
}
