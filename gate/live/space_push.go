// SPDX-License-Identifier: MIT

package live

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// A cast sends the frames of a space to gates.
type cast struct {
	roster
	typ    *shown
	head   head // the header of pushes with changes
	front  []byte
	from   map[troupe.Ref]int32 // the handle from which each viewer watches
	groups []audience           // indexed by the area's group numbers
	news   gate.Batch           // the pushes of this tick, in one message for each gate

	nextRangeCheck uint64 // the head.seq at which checkRanges is due
}

// Group implements space.Out.
func (c *cast) Group(who troupe.Ref, from, to int) {
	viewer := c.viewers[who]
	c.leave(from, viewer)
	for len(c.groups) <= to {
		c.groups = append(c.groups, nil)
	}
	c.groups[to].add(viewer)
}

func (c *cast) leave(group int, who gate.Viewer) {
	if group >= 0 {
		c.groups[group].remove(who)
	}
}

// Everything implements space.Out.
func (c *cast) Everything(who troupe.Ref, frame []byte) {
	viewer, h := c.viewers[who], c.head
	h.what, h.fence, h.number = sayEverything, viewer.Fence, viewer.Number
	c.changes(viewer, h.with(frame))
}

// Changes implements space.Out.
func (c *cast) Changes(who troupe.Ref, frame []byte) { c.changes(c.viewers[who], frame) }

func (c *cast) changes(who gate.Viewer, frame []byte) {
	_ = c.head.inParts(who.Slot, frame, func(part []byte) error { // Tick gets the error from the batch
		c.news.Session(c.actor, who.Session, Event, part, true)
		return nil
	})
}

// Shared implements space.Out.
func (c *cast) Shared(group int, frame []byte) {
	for i := range c.groups[group] {
		g := &c.groups[group][i]
		_ = c.head.inParts(g.slot, frame, func(part []byte) error {
			c.news.Group(c.actor, &g.Group, Event, part, true)
			return nil
		})
	}
}

// push sends a frame between two ticks. It is not volatile.
func (c *cast) push(who gate.Viewer, frame []byte) {
	c.check(c.head.inParts(who.Slot, frame, func(part []byte) error { return who.Session.Push(c.actor, Event, part) }))
}
