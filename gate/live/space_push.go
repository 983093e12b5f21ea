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
	news   outflow              // the pushes of this tick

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
	f := numbers{b: frame}
	for range 3 { // the side of the grid, the reach, and the handle of the viewer's own value
		f.next()
	}
	own := len(frame) - len(f.b)
	c.news.addSnapshot(c.actor, c.viewers[who], c.head, frame[:own], frame[own:])
}

// Changes implements space.Out.
func (c *cast) Changes(who troupe.Ref, frame []byte) {
	c.news.addChanges(c.actor, c.viewers[who], c.head, frame)
}

// Shared implements space.Out.
func (c *cast) Shared(group int, frame []byte) {
	c.news.addSharedChanges(c.actor, c.groups[group], c.head, frame)
}

// push sends a frame between two ticks. It is not volatile.
func (c *cast) push(who gate.Viewer, frame []byte) {
	c.check(c.head.inParts(who.Slot, frame, func(part []byte) error { return who.Session.Push(c.actor, Event, part) }))
}
