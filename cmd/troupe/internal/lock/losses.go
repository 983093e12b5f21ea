// SPDX-License-Identifier: MIT

// Entries that a lock file has lost without retiring them, as in "git revert".

package lock

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Losses has the slots that earlier versions of a lock file used, and that may be released.
type Losses map[owner]map[string]loss

type loss struct {
	text, commit string
	// byRevert is false if the generator may have caused the loss, as with -accept-loss.
	byRevert bool
	// isReusedUnseen is true if an edit that was generated without this loss in its history uses the slot.
	isReusedUnseen bool
}

func (lost Losses) followRenames(before, after meanings) {
	for o := range before {
		if len(lost[o]) == 0 || after[o] != nil {
			continue
		}
		if next, found := before.successor(o, after); found {
			lost[next] = maps.Clone(lost[o])
		}
	}
}

// methods returns the lost methods of a kind by number.
func (lost Losses) methods(kind string) map[int32]string {
	names := make(map[int32]string)
	for slot, l := range lost[owner{kindClass, kind}] {
		if n, err := strconv.ParseInt(strings.TrimPrefix(slot, methodSlot), 10, 32); err == nil {
			names[int32(n)] = l.text
		}
	}
	return names
}

// IncludesRevert reports whether a commit is a revert of which a loss remains.
func (lost Losses) IncludesRevert(commit string) bool {
	for _, slots := range lost {
		for _, l := range slots {
			if l.commit == commit && l.byRevert {
				return true
			}
		}
	}
	return false
}

// A Reuse is a lost slot with a new meaning.
type Reuse struct {
	Problem string
	// LossKey is the name for -accept-loss. It is empty if -accept overrides the refusal.
	LossKey string
	// IsCommitted is true if an earlier generator has allowed the new meaning after a revert, so that it may be released too.
	IsCommitted bool
}

// RecordReuses returns the lost slots to which f gives a new meaning, and notes them in f as accepted.
// It notes a committed reuse only with acceptCommitted.
//
// A slot that old has too is reported only once: it can come from a parallel branch or a shallow clone. Earlier
// generators noted no reuse after an intended loss, so theirs are reported only after a revert.
func (f *File) RecordReuses(old *File, lost Losses, acceptCommitted bool) (reuses []Reuse) {
	before, now := old.meanings(), f.meanings()
	lost = maps.Clone(lost)
	lost.followRenames(before, now)
	f.Reused = slices.Clone(old.Reused)
	for o, slots := range lost {
		for slot, l := range slots {
			is, isUsed := now[o][slot]
			if !isUsed || is.text == l.text || is.text == retiredText {
				continue
			}
			note := fmt.Sprintf("%s was %s", slot, l.text)
			isRecorded := before.had(o, slot, now)
			isAccepted := slices.Contains(old.Reused, note) || !l.byRevert && !l.isReusedUnseen
			if isRecorded && (isAccepted || f.ignores(o, l.text)) {
				continue
			}
			if f.ignores(o, l.text) {
				f.Reused = append(f.Reused, note)
				continue
			}
			reuse := Reuse{Problem: l.explain(o, slot, is.text), LossKey: is.lossKey}
			if isRecorded && !l.isReusedUnseen {
				reuse.IsCommitted = true
				reuse.Problem = fmt.Sprintf("%s %s: %s means %s, but meant %s until commit %s reverted that", o.class, o.name, slot, is.text, l.text, l.commit)
			}
			if acceptCommitted || !reuse.IsCommitted {
				f.Reused = append(f.Reused, note)
			}
			reuses = append(reuses, reuse)
		}
	}
	slices.Sort(f.Reused)
	f.Reused = slices.Compact(f.Reused)
	slices.SortFunc(reuses, func(a, b Reuse) int { return strings.Compare(a.Problem, b.Problem) })
	return reuses
}

// ignores reports whether o is a type whose constant of that name has //troupe:ignore.
func (f *File) ignores(o owner, constant string) bool {
	for key, name := range shortNames(f.Constants) {
		if o == (owner{constantsClass, name}) {
			return slices.Contains(f.Constants[key].ignored, constant)
		}
	}
	return false
}

func (l loss) explain(o owner, slot, now string) string {
	cause := "commit " + l.commit
	if l.commit == "" {
		cause = "an uncommitted change"
	}
	advice := "choose another name or version"
	switch {
	case strings.HasPrefix(slot, methodSlot):
		advice = "generate again with: -renumber " + o.name + "." + now
	case strings.HasPrefix(slot, "value"):
		advice = "skip the value, as with _ in an iota block"
	case o.class == kindClass:
		advice = "declare it again, and append the new one"
	case strings.Contains(slot, "number"):
		advice = "choose another number"
	}
	return fmt.Sprintf("%s %s: %s would mean %s, but meant %s until %s removed that from the lock file. If it was released, %s",
		o.class, o.name, slot, now, l.text, cause, advice)
}
