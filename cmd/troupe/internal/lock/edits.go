// SPDX-License-Identifier: MIT

// The losses in the history of a lock file. They follow only from the contents of its versions, and from their ancestry.

package lock

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// An Edit is one change of a lock file in version control.
type Edit struct {
	// Commit is empty for the changes of the working tree.
	Commit        string
	Before, After *File
}

// Removes reports whether the edit takes a kind out of the file.
func (e Edit) Removes(kind string) bool {
	return e.Before.Kinds[kind] != nil && e.After.Kinds[kind] == nil
}

// MayRevert reports whether the edit can be a revert. Only the earlier edits can confirm that.
func (e Edit) MayRevert() bool {
	d := differenceOf(e.Before.meanings(), e.After.meanings())
	return d.onlyRemoves() || slices.ContainsFunc(d.removed, d.isUnretiredNumber)
}

// A place is a slot of an owner.
type place struct {
	owner
	slot string
}

// A difference compares two versions of a lock file.
type difference struct {
	before, after  meanings
	added, removed []place
}

func differenceOf(before, after meanings) difference {
	return difference{before, after, after.without(before), before.without(after)}
}

func (all meanings) without(other meanings) (places []place) {
	for o, slots := range all {
		for slot := range slots {
			if _, found := other[o][slot]; !found {
				places = append(places, place{o, slot})
			}
		}
	}
	return places
}

func (d difference) onlyRemoves() bool { return len(d.removed) > 0 && len(d.added) == 0 }

// isUnretiredNumber reports whether a removed place is the number of a method or field that the generator would have retired.
func (d difference) isUnretiredNumber(p place) bool {
	isNumber := strings.HasPrefix(p.slot, methodSlot) || strings.HasPrefix(p.slot, "field number ")
	isRenumbered := slices.ContainsFunc(d.added, func(to place) bool {
		return to.owner == p.owner && d.after[to.owner][to.slot].text == d.before[p.owner][p.slot].text
	})
	return isNumber && d.after[p.owner] != nil && !isRenumbered
}

// keyOf identifies a set of places.
func keyOf(places []place) string {
	var lines []string
	for _, p := range places {
		lines = append(lines, fmt.Sprint(p))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// A use is an edit that gives a free slot a meaning.
type use struct {
	text, commit     string
	isHistoryChecked bool
}

// A replay follows the edits of a lock file.
type replay struct {
	lost      Losses
	uses      map[place][]use
	additions map[string]bool // keyOf the places that each edit has added
	renamed   map[owner]owner // an edit of a parallel branch can follow the rename, with the former name
}

// LossesOf returns the losses of edits, of which each follows its ancestors. descends reports whether earlier is an
// ancestor of commit.
func LossesOf(edits []Edit, descends func(commit, earlier string) bool) Losses {
	r := replay{make(Losses), make(map[place][]use), make(map[string]bool), make(map[owner]owner)}
	var last *File
	var after meanings
	for _, edit := range edits {
		before := after
		if edit.Before != last {
			before = edit.Before.meanings()
		}
		last, after = edit.After, edit.After.meanings()
		r.apply(edit, differenceOf(before, after))
	}
	for o, slots := range r.lost {
		for slot, l := range slots {
			l.isReusedUnseen = slices.ContainsFunc(r.uses[place{o, slot}], func(u use) bool { return l.isUnseenBy(u, descends) })
			slots[slot] = l
		}
	}
	return r.lost
}

// isUnseenBy reports whether u reuses the slot, and was generated without the loss in its history, unless it has a note in File.Reused.
func (l loss) isUnseenBy(u use, descends func(commit, earlier string) bool) bool {
	switch {
	case u.text == l.text, u.text == retiredText, descends(l.commit, u.commit):
		return false
	case u.isHistoryChecked: // also on top of the loss, as after a rebase or a squash
		return true
	}
	return l.byRevert && (u.commit == "" || !descends(u.commit, l.commit))
}

func (r *replay) apply(edit Edit, d difference) {
	r.lost.followRenames(d.before, d.after)
	r.addLosses(edit, d)
	r.addUses(edit, d)
	for o, slots := range r.lost {
		maps.DeleteFunc(slots, func(slot string, l loss) bool {
			text := d.after[o][slot].text
			isRestored := text == l.text || text == retiredText
			return isRestored && d.before[o][slot].text != text // a parallel branch has never lost the slot
		})
	}
}

func (r *replay) addLosses(edit Edit, d difference) {
	undoesEdit := d.onlyRemoves() && r.additions[keyOf(d.removed)]
	isRevert := undoesEdit || slices.ContainsFunc(d.removed, d.isUnretiredNumber)
	for _, p := range d.removed {
		if p.class == structClass && d.after[p.owner] == nil && !isRevert {
			continue // a struct that is no longer used frees its name
		}
		o := p.owner
		if d.after[o] != nil {
			o = r.current(o)
		}
		if r.lost[o] == nil {
			r.lost[o] = make(map[string]loss)
		}
		r.lost[o][p.slot] = loss{text: d.before[p.owner][p.slot].text, commit: edit.Commit, byRevert: isRevert}
	}
}

func (r *replay) addUses(edit Edit, d difference) {
	r.additions[keyOf(d.added)] = true
	formerNames := r.addRenames(d)
	for _, p := range d.added {
		former, at := formerNames[p.owner], place{r.current(p.owner), p.slot}
		if _, isCarriedOver := d.before[former][p.slot]; !isCarriedOver {
			r.uses[at] = append(r.uses[at], use{d.after[p.owner][p.slot].text, edit.Commit, edit.After.HistoryChecked})
		}
	}
}

// addRenames copies the uses of each renamed owner to its new name. It returns the former names.
func (r *replay) addRenames(d difference) map[owner]owner {
	maps.DeleteFunc(r.renamed, func(o, _ owner) bool { return d.before[o] == nil && d.after[o] != nil }) // the name has returned
	formerNames := make(map[owner]owner)
	for o := range d.before {
		if d.after[o] != nil {
			continue
		}
		next, found := d.before.successor(o, d.after)
		if !found {
			continue
		}
		r.renamed[o], formerNames[next] = next, o
		for p, uses := range r.uses {
			if p.owner == o {
				r.uses[place{next, p.slot}] = slices.Clone(uses)
			}
		}
	}
	return formerNames
}

// current returns the newest name of an owner.
func (r *replay) current(o owner) owner {
	if next, isRenamed := r.renamed[o]; isRenamed {
		return r.current(next)
	}
	return o
}
