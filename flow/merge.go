// SPDX-License-Identifier: MIT

package flow

import (
	"bytes"
	"maps"
	"slices"
)

// Merge does a three-way merge of two charts that both derive from base. It matches boxes by id,
// not by position.
//
// twice has the ids of the conflicting boxes, which both sides have changed in different ways. For
// these, merged has the version of ours. A conflict in the chart's note, type, variables or moved
// boxes is reported for the root. A conflict in the order of children is reported for their parent.
// If the changes cannot form one tree, merged is ours, and twice has every box that theirs has
// changed.
func Merge(base, ours, theirs *Source) (merged *Source, twice []string) {
	m := merger{base: flatten(base), ours: flatten(ours), theirs: flatten(theirs), alive: map[string]*flatBox{}, twice: map[string]bool{}}
	if m.base.same(m.theirs) && bytes.Equal(head(base), head(theirs)) {
		return ours, nil
	}
	unique := len(m.base) == base.Root.count() && len(m.ours) == ours.Root.count() && len(m.theirs) == theirs.Root.count()
	for id := range m.ours {
		m.decide(id)
	}
	for id := range m.theirs {
		m.decide(id)
	}
	for _, id := range slices.Sorted(maps.Keys(m.alive)) {
		m.restoreAncestors(m.alive[id].parent)
	}
	root, ok := m.buildTree()
	if !ok || !unique {
		for id, t := range m.theirs {
			if b := m.base[id]; b == nil || b.text != t.text || b.parent != t.parent {
				m.twice[id] = true
			}
		}
		m.twice[ours.Root.ID] = true
		return ours, slices.Sorted(maps.Keys(m.twice))
	}
	vars, varsTwice := mergeNamed(base.Vars, ours.Vars, theirs.Vars)
	moved, movedTwice := mergeNamed(base.Moved, ours.Moved, theirs.Moved)
	merged = &Source{
		Chart: ours.Chart, Self: choose(base.Self, ours.Self, theirs.Self), Note: choose(base.Note, ours.Note, theirs.Note), Root: root,
		Vars: vars, Moved: moved,
	}
	if differ(base.Self, ours.Self, theirs.Self) || differ(base.Note, ours.Note, theirs.Note) || varsTwice || movedTwice {
		m.twice[root.ID] = true
	}
	if len(m.twice) > 0 {
		twice = slices.Sorted(maps.Keys(m.twice))
	}
	return merged, twice
}

// head is what a chart has besides its boxes.
func head(s *Source) []byte {
	return Format(&Source{Self: s.Self, Note: s.Note, Vars: s.Vars, Moved: s.Moved, Root: &Box{}})
}

func choose[T comparable](base, ours, theirs T) T {
	if ours == base {
		return theirs
	}
	return ours
}

// differ reports whether both sides have changed a value, in different ways.
func differ[T comparable](base, ours, theirs T) bool {
	return ours != base && theirs != base && ours != theirs
}

func mergeNamed(base, ours, theirs []Named) (merged []Named, twice bool) {
	sides := map[string][3]Named{}
	for i, list := range [...][]Named{base, ours, theirs} {
		for _, n := range list {
			side := sides[n.Name]
			side[i] = n
			sides[n.Name] = side
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sides)) {
		side := sides[name]
		twice = twice || differ(side[0], side[1], side[2])
		if n := choose(side[0], side[1], side[2]); n != (Named{}) {
			merged = append(merged, n)
		}
	}
	return merged, twice
}

// flatBox is one box of a flattened chart. It refers to its parent and children by ID.
type flatBox struct {
	box      *Box
	text     string // the box's text without its children
	parent   string
	children []string
}

type flatChart map[string]*flatBox

func flatten(s *Source) flatChart {
	t := flatChart{}
	var add func(b *Box, parent string)
	add = func(b *Box, parent string) {
		bare := *b
		bare.setChildren(nil)
		w := &writer{}
		w.box(&bare, 0)
		p := &flatBox{box: b, text: b.what() + w.String(), parent: parent}
		t[b.ID] = p
		for _, child := range b.children() {
			p.children = append(p.children, child.ID)
			add(child, b.ID)
		}
	}
	add(s.Root, "")
	return t
}

func (t flatChart) same(other flatChart) bool {
	return maps.EqualFunc(t, other, func(a, b *flatBox) bool { return a.text == b.text && slices.Equal(a.children, b.children) })
}

// count returns the number of boxes in the subtree of b, including disabled ones.
func (b *Box) count() int {
	n := 1
	for _, child := range b.children() {
		n += child.count()
	}
	return n
}

// setChildren replaces the children of b. It reports whether b's type allows that many.
func (b *Box) setChildren(kids []*Box) bool {
	if b.Repeat != nil {
		b.Repeat = nil
		if len(kids) == 1 {
			b.Repeat = kids[0]
		}
		return len(kids) == 1
	}
	for _, list := range [...]*[]*Box{&b.Steps, &b.First, &b.All, &b.Race, &b.Pick} {
		if *list != nil {
			*list = append([]*Box{}, kids...)
			return true
		}
	}
	return len(kids) == 0
}

type merger struct {
	base, ours, theirs flatChart
	alive              flatChart
	twice              map[string]bool
}

// decide merges the box id, and adds it to m.alive unless it is deleted.
func (m *merger) decide(id string) {
	b, o, t := m.base[id], m.ours[id], m.theirs[id]
	switch {
	case m.alive[id] != nil:
	case o == nil && b != nil: // ours has deleted it
		if changed(b, t) {
			m.alive[id], m.twice[id] = t, true
		}
	case t == nil && b != nil:
		if changed(b, o) {
			m.alive[id], m.twice[id] = o, true
		}
	case o == nil:
		m.alive[id] = t
	case t == nil:
		m.alive[id] = o
	default:
		was := flatBox{}
		if b != nil {
			was = *b
		}
		next := *o
		if o.text == was.text {
			next.box = t.box
		} else if t.text != was.text && t.text != o.text {
			m.twice[id] = true
		}
		if next.parent = choose(was.parent, o.parent, t.parent); differ(was.parent, o.parent, t.parent) {
			m.twice[id] = true
		}
		m.alive[id] = &next
	}
}

// changed reports whether one side has edited a box, moved it, or reordered the boxes in it.
func changed(was, now *flatBox) bool {
	return now.text != was.text || now.parent != was.parent || reordered(was.children, now.children)
}

// reordered reports whether the ids that both lists have are in a different order.
func reordered(a, b []string) bool {
	within := func(list, other []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(id string) bool { return !slices.Contains(other, id) })
	}
	return !slices.Equal(within(a, b), within(b, a))
}

// restoreAncestors restores the deleted ancestors of a surviving box, starting at id, and marks them as
// conflicts.
func (m *merger) restoreAncestors(id string) {
	for id != "" && m.alive[id] == nil {
		if m.alive[id] = m.ours[id]; m.alive[id] == nil {
			m.alive[id] = m.theirs[id]
		}
		if m.twice[id] = true; m.alive[id] == nil {
			return // grow reports the failure
		}
		id = m.alive[id].parent
	}
}

// buildTree builds the merged tree from m.alive. It returns false if the boxes do not form one tree.
func (m *merger) buildTree() (*Box, bool) {
	kids := map[string][]string{}
	for id, s := range m.alive {
		kids[s.parent] = append(kids[s.parent], id)
	}
	if len(kids[""]) != 1 {
		return nil, false
	}
	placed := 0
	var build func(id string) (*Box, bool)
	build = func(id string) (*Box, bool) {
		placed++
		b := *m.alive[id].box
		inside := make([]*Box, 0, len(kids[id]))
		for _, kid := range m.order(id, kids[id]) {
			child, ok := build(kid)
			if !ok {
				return nil, false
			}
			inside = append(inside, child)
		}
		return &b, b.setChildren(inside)
	}
	root, ok := build(kids[""][0])
	return root, ok && placed == len(m.alive)
}

// order sorts the merged children of parent. It uses the order of the side that has reordered them,
// and inserts each remaining child after its predecessor on the other side.
func (m *merger) order(parent string, kids []string) []string {
	of := func(t flatChart) (list []string) {
		if t[parent] != nil {
			for _, id := range t[parent].children {
				if slices.Contains(kids, id) {
					list = append(list, id)
				}
			}
		}
		return list
	}
	first, second := of(m.ours), of(m.theirs)
	common := func(list []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(id string) bool {
			return !slices.Contains(first, id) || !slices.Contains(second, id) || m.base[id] == nil
		})
	}
	if slices.Equal(common(first), common(of(m.base))) {
		first, second = second, first
	}
	list := slices.Clone(first)
	slices.Sort(kids) // for children that neither side has under this parent
	for i, id := range slices.Concat(second, kids) {
		if slices.Contains(list, id) {
			continue
		}
		at := 0
		if i >= len(second) {
			at = len(list)
		}
		for j := i - 1; j >= 0 && i < len(second); j-- {
			if k := slices.Index(list, second[j]); k >= 0 {
				at = k + 1
				break
			}
		}
		list = slices.Insert(list, at, id)
	}
	for _, side := range [...][]string{first, second} {
		if reordered(of(m.base), side) && reordered(side, list) {
			m.twice[parent] = true
		}
	}
	return list
}
