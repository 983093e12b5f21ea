// SPDX-License-Identifier: MIT

// Call chains, which detect cycles of calls.

package troupe

import (
	"fmt"
	"sync/atomic"
)

// chainLink is one actor that waits for its call to return. Links are
// immutable, so that chains can share their tails.
type chainLink struct {
	ref   Ref
	cell  *cell // nil when the actor is on another node
	epoch uint64
	next  *chainLink
	depth int // the length of the chain, including this link
}

// extendChain returns the chain of a call that an actor makes. A worker reuses the link of an actor that begins
// one chain after another. A Reentrant actor does not, because it tells its handlers apart by their chains.
func (h *sending) extendChain(from callFrom) *chainLink {
	c, epoch := from.cell, from.cell.epoch.Load()
	mayReuse := h.from != nil && from.chain == nil && !c.kind.reentrant && c.turn != nil
	if mayReuse {
		if l := (*chainLink)(atomic.LoadPointer(&c.turn.firstLink)); l != nil && l.cell == c && l.epoch == epoch {
			return l
		}
	}
	l := &chainLink{ref: c.ref(), cell: c, epoch: epoch, next: from.chain, depth: from.chain.length() + 1}
	if mayReuse {
		atomic.StorePointer(&c.turn.firstLink, pointer(l))
	}
	return l
}

// waitsIn reports whether c waits in the chain. It compares pointers only and
// is the check of local calls.
func (c *cell) waitsIn(l *chainLink) bool {
	for ; l != nil; l = l.next {
		if l.cell == c {
			return true
		}
	}
	return false
}

// idleHere reports whether the actor is certainly on this node and idle, and so cannot be part of a
// call chain.
func (c *cell) idleHere() bool {
	if x := c.ext.Load(); x != nil && (x.foreign != "" || x.ring != nil) {
		return false
	}
	return (!c.kind.clustered || c.where.Load() == whereHere) && asQueue(&c.queue).Idle()
}

// closesCycle reports whether the target c is already part of the chain, on this node or on another.
func (h *sending) closesCycle(c *cell, chain *chainLink) bool {
	if c.idleHere() {
		return false
	}
	return c.waitsIn(chain) || h.kind.clustered && chain.contains(h.ref)
}

// maxCallDepth limits the length of a call chain. A longer chain indicates infinite recursion, and
// the cost of checking a chain grows with its length.
const maxCallDepth = 1000

func (l *chainLink) length() int {
	if l == nil {
		return 0
	}
	return l.depth
}

// tooDeep returns the error for a chain above maxCallDepth. It names the actors at both ends.
func (l *chainLink) tooDeep(to Ref) error {
	refs := append(l.refs(), to)
	names := func(refs []Ref) string {
		text := ""
		for i, ref := range refs {
			if i > 0 {
				text += " -> "
			}
			text += ref.String()
		}
		return text
	}
	return fmt.Errorf("%w: possible infinite recursion, %d actors wait for this call: %s -> ... -> %s",
		ErrCallCycle, l.depth, names(refs[:3]), names(refs[len(refs)-4:]))
}

// withoutCalls shortens err, the cause of a failed call, if it nests more than maxCallsShown calls.
// Their names would hide the root cause.
func withoutCalls(err error) error {
	cause, calls := err, 0
	for {
		inner, ok := cause.(*CallError) //nolint:errorlint // only calls that failed by nothing else
		if !ok {
			break
		}
		cause = inner.Err
		calls++
	}
	if calls <= maxCallsShown {
		return err
	}
	return fmt.Errorf("... %d calls ...: %w", calls, cause)
}

// maxCallsShown is the number of nested calls that an error names.
const maxCallsShown = 20

// refs returns the chain from the first caller to the innermost one.
func (l *chainLink) refs() []Ref {
	var refs []Ref
	for ; l != nil; l = l.next {
		if !l.ref.IsZero() { // a zero Ref stands for omitted actors; see chainOf
			refs = append(refs, l.ref)
		}
	}
	for i, j := 0, len(refs)-1; i < j; i, j = i+1, j-1 {
		refs[i], refs[j] = refs[j], refs[i]
	}
	return refs
}

// contains reports whether ref waits in the chain.
func (l *chainLink) contains(ref Ref) bool {
	for ; l != nil; l = l.next {
		if l.ref == ref {
			return true
		}
	}
	return false
}
