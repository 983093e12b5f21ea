// SPDX-License-Identifier: MIT

// The constants of named types. Stored data and released clients have their values, not their names.

package lock

import (
	"fmt"
	"go/constant"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// Enum is a named type with constants.
type Enum struct {
	// Stored and Sent name the fields and parameters that have the type.
	Stored []string `json:"stored,omitempty"`
	Sent   []string `json:"sent,omitempty"`
	// Values and Retired are by the name of the constant. Retired has the removed constants, whose values
	// are not given away again.
	Values  map[string]string `json:"values"`
	Retired map[string]string `json:"retired,omitempty"`

	ignored []string // model.Enum.Ignored
}

// A ConstantChange lists the changes of one type after which a value has another meaning.
type ConstantChange struct {
	Key      string
	Stored   bool
	Problems []string
}

// Refusal explains a change of a stored type.
func (c ConstantChange) Refusal() stored.Refusal {
	return stored.NewRefusal(c.Key, "constants of "+c.Key+", whose values are stored", append(c.Problems,
		"Keep each value: add a constant at the end of its iota block, and leave _ in the place of a removed one.",
		"If a constant is a limit or a setting, and the data does not depend on its value, mark it //troupe:ignore."))
}

// RecordConstants adds enums to f, and returns their changes since old. It discards the earlier records of
// the types in acceptLoss.
func (f *File) RecordConstants(enums []*model.Enum, old *File, acceptLoss []string) (changes []ConstantChange) {
	f.Constants = make(map[string]*Enum)
	for _, e := range enums {
		f.Constants[e.Key] = enumOf(e)
	}
	for _, key := range slices.Sorted(maps.Keys(old.Constants)) {
		if !slices.Contains(acceptLoss, key) {
			changes = append(changes, f.constantChanges(key, old)...)
		}
	}
	maps.DeleteFunc(f.Constants, func(_ string, e *Enum) bool { return len(e.Values)+len(e.Retired) == 0 })
	return changes
}

// constantChanges compares a type of old with its successor in f, and with each type that has taken one of its places.
func (f *File) constantChanges(key string, old *File) (changes []ConstantChange) {
	was := old.Constants[key]
	for _, other := range slices.Sorted(maps.Keys(f.Constants)) {
		is := f.Constants[other]
		place := was.sharedPlace(is)
		mayBeRenamed := f.Constants[key] == nil && old.Constants[other] == nil
		isRelated := place != "" || was.sharesName(is)
		switch {
		case other == key, mayBeRenamed && isRelated:
			if problems := is.follow(was); len(problems) > 0 {
				changes = append(changes, ConstantChange{key, len(was.Stored) > 0, problems})
			}
		case place != "" && len(is.Values) > 0 && !is.includes(was):
			problem := fmt.Sprintf("The type of %q changed to %s, whose constants give its values another meaning.", place, other)
			changes = append(changes, ConstantChange{key, slices.Contains(was.Stored, place), []string{problem}})
		}
	}
	return changes
}

func enumOf(e *model.Enum) *Enum {
	out := &Enum{Stored: e.Stored, Sent: e.Sent, Values: make(map[string]string), Retired: make(map[string]string), ignored: e.Ignored}
	for _, c := range e.Constants {
		out.Values[c.Name] = c.Value.ExactString()
		if c.Value.Kind() == constant.String { // escaped, because JSON would replace invalid UTF-8
			quoted := strconv.Quote(constant.StringVal(c.Value))
			out.Values[c.Name] = quoted[1 : len(quoted)-1]
		}
	}
	return out
}

// sharedPlace returns a place that both types have, or "". It prefers a stored one.
func (e *Enum) sharedPlace(other *Enum) string {
	for _, place := range slices.Concat(e.Stored, e.Sent) {
		if slices.Contains(other.Stored, place) || slices.Contains(other.Sent, place) {
			return place
		}
	}
	return ""
}

func (e *Enum) sharesName(other *Enum) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(e.Values)), other.has)
}

func (e *Enum) has(name string) bool {
	_, ok := e.Values[name]
	return ok
}

// includes reports whether e has every constant of other, with the same value.
func (e *Enum) includes(other *Enum) bool {
	for name, value := range other.Values {
		if !e.has(name) || e.Values[name] != value {
			return false
		}
	}
	return true
}

// namesOf returns the constants that have a value, in sorted order.
func (e *Enum) namesOf(value string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(e.Values)), func(name string) bool { return e.Values[name] != value })
}

// follow returns the problems of e as the successor of old, and retires the values that have lost their names.
func (e *Enum) follow(old *Enum) (problems []string) {
	var removed []string
	for _, name := range slices.Sorted(maps.Keys(old.Values)) {
		was := old.Values[name]
		switch {
		case slices.Contains(e.ignored, name):
		case !e.has(name) && len(e.namesOf(was)) == 0:
			removed = append(removed, name)
			e.Retired[name] = was
		case e.has(name) && e.Values[name] != was && !e.isMovedAlias(name, old):
			problems = append(problems, fmt.Sprintf("%s changed from %s to %s%s.", name, was, e.Values[name], e.meaningOf(was)))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(old.Retired)) {
		was := old.Retired[name]
		switch users := e.namesOf(was); {
		case slices.Contains(users, name): // it is restored
		case len(users) > 0:
			problems = append(problems, fmt.Sprintf("%s has the value %s, which belonged to the removed %s.", users[0], was, name))
		case e.has(name):
			problems = append(problems, fmt.Sprintf("%s had the value %s when it was removed, and now has %s.", name, was, e.Values[name]))
		default:
			e.Retired[name] = was
		}
	}
	if added := e.addedSince(old); len(problems) == 0 && len(removed) > 0 && len(added) > 0 {
		problems = append(problems, fmt.Sprintf("%s was removed, and %s was added with another value. For a rename, keep the value. Otherwise generate once between the two edits.",
			strings.Join(removed, ", "), strings.Join(added, ", ")))
	}
	return problems
}

// isMovedAlias reports whether a constant is a second name for another constant before and after its change,
// as in MaxRank = Leader.
func (e *Enum) isMovedAlias(name string, old *Enum) bool {
	was := old.Values[name]
	keepsMeaning := slices.ContainsFunc(e.namesOf(was), func(other string) bool { return old.has(other) && old.Values[other] == was })
	return keepsMeaning && len(e.namesOf(e.Values[name])) > 1
}

func (e *Enum) meaningOf(value string) string {
	if names := e.namesOf(value); len(names) > 0 {
		return fmt.Sprintf(", and %s would mean %s", value, names[0])
	}
	return ""
}

// addedSince returns the constants whose names and values are both new.
func (e *Enum) addedSince(old *Enum) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(e.Values)), func(name string) bool {
		_, restored := old.Retired[name]
		return restored || old.has(name) || len(old.namesOf(e.Values[name])) > 0
	})
}
