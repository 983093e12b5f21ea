// SPDX-License-Identifier: MIT

package troupe

import (
	"sync"
	"sync/atomic"
)

// family holds the parent and the children of an actor. It is apart from cellExt, which is ten times as large.
type family struct {
	parent *cell // constant
	index  int   // in the parent's children, and guarded by the parent's mu

	mu       sync.Mutex
	children []*cell
}

// loadFamily returns the cell's family, or nil. Any goroutine may call it.
func (c *cell) loadFamily() *family { return (*family)(atomic.LoadPointer(&c.family)) }

func (c *cell) parent() *cell {
	if f := c.loadFamily(); f != nil {
		return f.parent
	}
	return nil
}

// addChild is called before any other goroutine knows the child.
func (c *cell) addChild(child *cell) {
	if c.loadFamily() == nil {
		atomic.CompareAndSwapPointer(&c.family, nil, pointer(new(family)))
	}
	f := c.loadFamily()
	f.mu.Lock()
	defer f.mu.Unlock()
	child.loadFamily().index = len(f.children)
	f.children = append(f.children, child)
}

// leaveParent removes an actor that has ended from its parent's children.
func (c *cell) leaveParent() {
	parent := c.parent()
	if parent == nil {
		return
	}
	f := parent.loadFamily()
	f.mu.Lock()
	defer f.mu.Unlock()
	i, last := c.loadFamily().index, len(f.children)-1
	if i > last || f.children[i] != c {
		return // stopChildren has taken it
	}
	f.children[i] = f.children[last]
	f.children[i].loadFamily().index = i
	f.children[last] = nil
	f.children = f.children[:last]
}

func (c *cell) hasChildren() bool {
	f := c.loadFamily()
	if f == nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.children) > 0
}

// stopChildren is called when an instance ends.
func (c *cell) stopChildren() {
	f := c.loadFamily()
	if f == nil {
		return
	}
	f.mu.Lock()
	children := f.children
	f.children = nil
	f.mu.Unlock()
	for _, child := range children {
		child.stop(ErrActorStopped)
	}
}
