// SPDX-License-Identifier: MIT

package lock

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// retired returns the numbers of old and those that more yields, sorted.
func retired(old []int32, more func(yield func(int32))) []int32 {
	all := slices.Clone(old)
	more(func(n int32) { all = append(all, n) })
	slices.Sort(all)
	return slices.Compact(all)
}

// Incompatible lists, one sentence each, the edits between old and now after
// which nodes or clients with old code and with new code misunderstand each
// other. Additions and renamed fields are not among them. The earlier documents help to name a hidden field.
func Incompatible(old, now *File, documents stored.Lock) []string {
	c := comparer{documents: documents, edits: make(map[string]int)}
	for _, name := range slices.Sorted(maps.Keys(old.Kinds)) {
		kind := now.Kinds[name]
		if kind == nil {
			c.add("kind %q was removed or renamed (//troupe:kind keeps a name): callers with old code get ErrUnknownKind, "+
				"and a renamed kind finds its stored documents only with orm.Config.FormerKinds. %s", name, stored.MoveAdvice)
			continue
		}
		c.kind(name, old.Kinds[name], kind)
	}
	for _, key := range slices.Sorted(maps.Keys(old.Messages)) {
		// A struct that is no longer used shows where it was used.
		if message := now.Messages[key]; message != nil {
			c.message("struct "+key, "field", old.Messages[key], message)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(old.Views)) {
		if view := now.Views[name]; view != nil {
			c.view(name, old.Views[name], view)
		}
	}
	return c.found
}

type comparer struct {
	found     []string
	edits     map[string]int // indexes in found; see addOnce
	documents stored.Lock
}

// addOnce adds the text of an edit. If the edit is known from another use of its struct, addOnce only adds the place.
func (c *comparer) addOnce(edit, place, text string) {
	if i, isKnown := c.edits[edit]; isKnown {
		c.found[i] += "; also in " + place
		return
	}
	c.edits[edit] = len(c.found)
	c.found = append(c.found, text)
}

func (c *comparer) add(format string, args ...any) {
	c.found = append(c.found, fmt.Sprintf(format, args...))
}

func (c *comparer) kind(name string, old, now *Kind) {
	if old.former != "" {
		c.add("kind %q was removed or renamed, and %q keeps its method numbers: nodes with old code get ErrUnknownKind, "+
			"and the kind finds its stored documents and messages only with orm.Config.FormerKinds: {%[2]q: %[1]q}", old.former, name)
	}
	for _, method := range slices.Sorted(maps.Keys(old.Methods)) {
		was, is := old.Methods[method], now.Methods[method]
		where := name + "." + method
		if is == nil {
			c.add("method %s was removed or renamed: callers with old code get ErrUnknownMethod for number %d; "+
				"to rename it, keep %s as a method that forwards to the new one", where, was.Number, method)
			continue
		}
		c.access(where, was, is)
		if was.Step && !is.Step {
			c.add("method %s is no longer //troupe:step: transactions of nodes with old code get ErrAccess", where)
		}
		c.message("method "+where, "parameter", was.Args, is.Args)
		c.message("method "+where, "result", was.Reply, is.Reply)
	}
}

// access reports a method that opens or closes to clients.
func (c *comparer) access(where string, was, is *Method) {
	switch {
	case was.Access == "": // only its number is recorded
	case was.isOpen() && is.Access != was.Access:
		c.add("method %s closes to released clients: its access changes from %s to %s; check that //troupe:client is still directly above it", where, was.Access, is.Access)
	case !was.isOpen() && is.isOpen():
		c.add("method %s opens to clients: any player could call it with any arguments", where)
	case was.Level > 0 && is.Level != was.Level:
		c.add("method %s changes its //troupe:level from %d to %d, so other clients can call it than before", where, was.Level, is.Level)
	}
}

// message compares field by field. A field whose name turns up under another
// number was moved, even if the types happen to agree.
func (c *comparer) message(where, what string, old, now *Message) {
	s := messageShift(old, now)
	if len(s.moved) > 0 {
		edit := withoutPackage(strings.TrimPrefix(where, "struct ")) + " " + s.describe("")
		c.addOnce(edit, where, fmt.Sprintf("%s: %s %s: old code would read the wrong value; %s", where, what, s.describe(""), s.remedy(what)))
	}
	for _, num := range slices.SortedFunc(maps.Keys(old.Fields), byNumber) {
		was := old.Fields[num]
		is, ok := now.Fields[strconv.Itoa(s.successor(was.Name))]
		switch {
		case !ok && s.explains(was.Name):
		case !ok:
			c.add("%s: %s %s (number %s, %s) was removed: old code would read a zero value", where, what, was.Name, num, was.Type)
		case !sameType(was.Type, is.Type):
			c.add("%s: %s %s (number %s) was retyped from %s to %s; add a new %s instead", where, what, was.Name, num, was.Type, is.Type, what)
		}
	}
	for _, num := range slices.SortedFunc(maps.Keys(now.Fields), byNumber) {
		n, _ := strconv.ParseInt(num, 10, 32)
		if slices.Contains(old.Retired, int32(n)) && !s.explains(now.Fields[num].Name) {
			c.add("%s: %s %s uses number %s, which belonged to a removed %s", where, what, now.Fields[num].Name, num, what)
		}
	}
}

// sameType compares what a lock says with the type now. An older lock says nothing
// about the keys of maps.
func sameType(was, is string) bool {
	withoutNote, _, _ := strings.Cut(is, model.KeyNote)
	if strings.Contains(was, "*") { // a proto.Message, whose package may have moved
		return withoutFolders(was) == withoutFolders(is) || was == withoutNote
	}
	return was == is || was == withoutNote
}

func byNumber(a, b string) int {
	x, _ := strconv.Atoi(a)
	y, _ := strconv.Atoi(b)
	return x - y
}
