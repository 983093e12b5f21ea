// SPDX-License-Identifier: MIT

// The arguments of durable handlers and steps, which are stored in the wire encoding.

package lock

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// RefuseArguments returns the changes from f to now after which stored arguments would be misread or not read.
// renamed names the parameters and fields whose new names have the same meaning, such as "Prize.Coins".
//
// For the handlers in acceptLoss it instead discards the record in f, so that Incompatible omits them too.
func (f *File) RefuseArguments(now *File, renamed, acceptLoss []string) (refusals []stored.Refusal) {
	var discards []func()
	for _, kind := range slices.Sorted(maps.Keys(f.Kinds)) {
		for _, name := range slices.Sorted(maps.Keys(f.Kinds[kind].Methods)) {
			was := f.Kinds[kind].Methods[name]
			if !was.Durable && !was.Step {
				continue
			}
			key := kind + "." + name
			c := argumentComparer{old: f, now: now, renamed: renamed, seen: make(map[[2]string]bool)}
			c.method(key, was, now.method(kind, name))
			if slices.Contains(acceptLoss, key) {
				discards = append(discards, func() { c.discard(kind, name) })
			} else if len(c.problems) > 0 {
				refusals = append(refusals, c.refusal(key, was))
			}
		}
	}
	for _, discard := range discards { // only now, because handlers can share a struct
		discard()
	}
	return refusals
}

func (f *File) method(kind, name string) *Method {
	if k := f.Kinds[kind]; k != nil {
		return k.Methods[name]
	}
	return nil
}

// An argumentComparer compares the arguments of one handler, at any depth.
type argumentComparer struct {
	old, now *File
	renamed  []string
	seen     map[[2]string]bool // pairs of structs
	problems []string
	renames  []string
	// misreads is true if a problem is more than an undeclared rename.
	misreads bool
}

func (c *argumentComparer) add(format string, args ...any) {
	c.problems = append(c.problems, fmt.Sprintf(format, args...))
	c.misreads = true
}

func (c *argumentComparer) method(key string, was, is *Method) {
	switch {
	case is == nil && was.Durable:
		c.add("The handler was removed or renamed, so its messages would become dead letters. %s", stored.MoveAdvice)
	case is == nil: // a job waits for its step, and loses nothing
	case was.Durable && !is.Durable:
		c.add("The handler is no longer //troupe:durable, so its messages would become dead letters.")
	default:
		c.message("Parameter", key, was.Args, is.Args)
	}
}

func (c *argumentComparer) message(what, owner string, old, now *Message) {
	s := messageShift(old, now)
	if len(s.moved) > 0 {
		c.add("%s %s.%s, and would lose its stored value: %s.", what, stored.FlagName(owner), s.describe(""), s.remedy(strings.ToLower(what)))
	}
	for _, num := range slices.SortedFunc(maps.Keys(old.Fields), byNumber) {
		was := old.Fields[num]
		is, exists := now.Fields[strconv.Itoa(s.successor(was.Name))]
		name := stored.FlagName(owner + "." + was.Name)
		switch {
		case !exists && s.explains(was.Name):
		case !exists:
			c.add("%s %s (number %s) was removed, so its stored value would be dropped.", what, name, num)
		case !c.reads(was.Type, is.Type):
			c.add("%s %s was retyped from %s to %s.", what, name, was.Type, is.Type)
		case !isSameField(what, was, is) && !slices.Contains(c.renamed, name):
			c.renames = append(c.renames, name)
			c.problems = append(c.problems, fmt.Sprintf("%s %s is now %s, which would get the stored values of %s. "+
				"If only the name has changed, generate again with: -renamed %[2]s\nOtherwise keep %[4]s, and append %[3]s.", what, name, is.Name, was.Name))
		}
	}
	for _, n := range old.Retired {
		if is, ok := now.Fields[strconv.Itoa(int(n))]; ok && !s.explains(is.Name) {
			c.add("%s %s.%s uses number %d, which belonged to a removed %s.", what, owner, is.Name, n, strings.ToLower(what))
		}
	}
}

// unnamedParameter matches the name that a parameter without one has in the lock.
var unnamedParameter = regexp.MustCompile(`^A\d+$`)

func isSameField(what string, was, is Field) bool {
	declared := is.Was != "" && (is.Was == was.Name || is.Was == was.Was)
	unnamed := unnamedParameter.MatchString(was.Name) || unnamedParameter.MatchString(is.Name)
	isUnnamedParameter := unnamed && what == "Parameter"
	return strings.EqualFold(was.Name, is.Name) || declared || isUnnamedParameter
}

// reads reports whether a field of the type is reads every value of the type was. For two structs, whose
// names are not stored, it records the problems of their fields.
func (c *argumentComparer) reads(was, is string) bool {
	oldLabel, oldElem, oldNote := splitType(was)
	newLabel, newElem, newNote := splitType(is)
	if oldLabel != newLabel {
		return false
	}
	old, now := c.old.Messages[oldElem], c.now.Messages[newElem]
	if old == nil || now == nil {
		return sameType(was, is) || widens(oldElem+oldNote, newElem+newNote)
	}
	if pair := [2]string{oldElem, newElem}; !c.seen[pair] {
		c.seen[pair] = true
		c.message("Field", oldElem[strings.LastIndexByte(oldElem, '/')+1:], old, now)
	}
	return sameType(oldNote, newNote)
}

// lockType matches the label, the element and the notes of model.Field.LockType.
var lockType = regexp.MustCompile(`^(optional |repeated |map<\w+, |)(.*?)>?((?: \([\w ]+\))*)$`)

func splitType(typ string) (label, elem, notes string) {
	match := lockType.FindStringSubmatch(typ)
	if match == nil {
		return "", typ, ""
	}
	return match[1], match[2], match[3]
}

// widens reports whether is has the encoding of the integer type was, and a larger range.
func widens(was, is string) bool {
	for _, family := range []string{"int", "uint", "sint"} {
		sizes := []string{family + "32 (8 bits)", family + "32 (16 bits)", family + "32", family + "64"}
		if from := slices.Index(sizes, was); from >= 0 {
			return slices.Index(sizes, is) > from
		}
	}
	return false
}

func (c *argumentComparer) refusal(key string, was *Method) stored.Refusal {
	title, advice := "durable handler "+key+", whose arguments are stored in pending messages, reminders and dead letters",
		"Reminders can wait for months. Append parameters and fields, or add a new handler and keep this one until check-documents counts no message for it."
	if !was.Durable {
		title, advice = "step "+key+", whose arguments are stored in open jobs",
			"Append parameters and fields, or add a new step and keep this one until its jobs have ended."
	}
	if c.misreads {
		return stored.NewRefusal(key, title, append(c.problems, advice))
	}
	refusal := stored.NewRefusal(key, title, c.problems)
	refusal.Renames = c.renames
	return refusal
}

// discard removes the record of the handler's arguments and of their structs.
func (c *argumentComparer) discard(kind, name string) {
	if c.now.method(kind, name) == nil {
		delete(c.old.Kinds[kind].Methods, name)
	} else {
		c.old.method(kind, name).Args = new(Message)
	}
	for pair := range c.seen {
		delete(c.old.Messages, pair[0])
	}
}
