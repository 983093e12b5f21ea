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
	// Aliases names the constants that repeat the value of an earlier one. Other equal values come from a merge.
	Aliases []string `json:"aliases,omitempty"`

	ignored, untyped, assigned []string // as in model.Enum
	// isProto is true for a protobuf enum. Its numbers are explicit, so a new name is a rename.
	isProto bool
}

// Confirmations has the arguments of the generator's flags. A constant is named like "Rank.Leader".
type Confirmations struct {
	AcceptLoss, Renamed, Renumber []string
}

// A ConstantChange lists the changes of one type after which a value has another meaning.
type ConstantChange struct {
	Key      string
	Stored   bool
	Problems []string
	// Renames has the names for -renamed, if that flag resolves the problems.
	Renames []string
}

// Refusal explains a change of a stored type.
func (c ConstantChange) Refusal() stored.Refusal {
	refusal := stored.NewRefusal(c.Key, "constants of "+c.Key+", whose values are stored", append(c.Problems,
		"Keep each value: add a constant at the end of its iota block, and leave _ in the place of a removed one.",
		"If a constant is a limit or a setting, and the data does not depend on its value, mark it //troupe:ignore."))
	refusal.Renames = c.Renames
	return refusal
}

// RecordConstants adds enums to f, and returns their changes since old. It discards the earlier records of
// the types in confirmed.AcceptLoss.
func (f *File) RecordConstants(enums []*model.Enum, old *File, confirmed Confirmations) (changes []ConstantChange) {
	f.Constants = make(map[string]*Enum)
	for _, e := range enums {
		f.Constants[e.Key] = enumOf(e)
	}
	moved := old.movedPlaces(f)
	for _, key := range slices.Sorted(maps.Keys(old.Constants)) {
		if !slices.Contains(confirmed.AcceptLoss, key) {
			changes = append(changes, f.constantChanges(key, old, confirmed, moved)...)
		}
	}
	maps.DeleteFunc(f.Constants, func(_ string, e *Enum) bool { return len(e.Values)+len(e.Retired) == 0 })
	return changes
}

// constantChanges compares a type of old with its successor in f, and with each type that has taken one of its places.
// The places in moved have their own refusal.
func (f *File) constantChanges(key string, old *File, confirmed Confirmations, moved []string) (changes []ConstantChange) {
	was := old.Constants[key]
	successor := f.sameEnum(key, old)
	for _, other := range slices.Sorted(maps.Keys(f.Constants)) {
		is := f.Constants[other]
		place := was.sharedPlace(is)
		mayBeRenamed := successor == "" && old.Constants[other] == nil
		isRelated := place != "" || was.sharesName(is)
		switch {
		case other == successor, mayBeRenamed && isRelated:
			var renames []string
			is.ignored = slices.Concat(is.ignored, is.grownSummaries(key, was))
			problems := is.resolveMerge(key, was, confirmed.Renumber)
			if len(problems) == 0 {
				problems = is.follow(was)
			}
			if len(problems) == 0 && !is.isProto {
				problems, renames = is.doubtfulRenames(key, other, was, confirmed.Renamed)
			}
			if len(problems) > 0 {
				changes = append(changes, ConstantChange{key, len(was.Stored) > 0, problems, renames})
			}
		case isWithin(place, moved):
		case place != "" && len(is.Values) > 0 && !is.includes(was):
			problem := fmt.Sprintf("The type of %q changed to %s, whose constants give its values another meaning.", place, other)
			changes = append(changes, ConstantChange{key, slices.Contains(was.Stored, place), []string{problem}, nil})
		}
	}
	return changes
}

// sameEnum returns the key that a type of old has in f, also after a move to another package or module. It
// returns "" if no type has its name.
func (f *File) sameEnum(key string, old *File) string {
	if f.Constants[key] != nil {
		return key
	}
	for _, short := range []func(string) string{withoutFolders, withoutPackage} {
		for _, other := range slices.Sorted(maps.Keys(f.Constants)) {
			if old.Constants[other] == nil && short(other) == short(key) {
				return other
			}
		}
	}
	return ""
}

func enumOf(e *model.Enum) *Enum {
	out := &Enum{Stored: e.Stored, Sent: e.Sent, Values: make(map[string]string), Retired: make(map[string]string), ignored: e.Ignored, untyped: e.Untyped, assigned: e.Assigned}
	out.isProto = stored.IsProtoEnum(e.Type)
	used := make(map[string]bool)
	for _, c := range e.Constants {
		out.Values[c.Name] = c.Value.ExactString()
		if c.Value.Kind() == constant.String { // escaped, because JSON would replace invalid UTF-8
			quoted := strconv.Quote(constant.StringVal(c.Value))
			out.Values[c.Name] = quoted[1 : len(quoted)-1]
		}
		if used[out.Values[c.Name]] {
			out.Aliases = append(out.Aliases, c.Name)
		}
		used[out.Values[c.Name]] = true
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

// resolveMerge returns a problem for each value that two branches have given to different constants of old. It
// first removes the constants in renumber from old, if they have given up that value in e.
func (e *Enum) resolveMerge(key string, old *Enum, renumber []string) (problems []string) {
	owners := func(value string) []string {
		return slices.DeleteFunc(old.namesOf(value), func(name string) bool {
			return slices.Contains(old.Aliases, name) || slices.Contains(e.ignored, name)
		})
	}
	for _, value := range slices.Compact(slices.Sorted(maps.Values(old.Values))) {
		for _, name := range owners(value) {
			hasMoved := !slices.Contains(e.namesOf(value), name)
			if hasMoved && len(owners(value)) > 1 && slices.Contains(renumber, key+"."+name) {
				delete(old.Values, name)
			}
		}
		contested := owners(value)
		if len(contested) < 2 {
			continue
		}
		problems = append(problems, fmt.Sprintf("%s have the same value %s, as happens in a merge. The released constant must keep it.", strings.Join(contested, " and "), value))
		for i, released := range contested {
			others := slices.Delete(slices.Clone(contested), i, i+1)
			problems = append(problems, fmt.Sprintf("If %s is released, give %s a new value, and generate again with: -renumber %s.%s",
				released, strings.Join(others, " and "), key, strings.Join(others, ","+key+".")))
		}
	}
	return problems
}

// follow returns the problems of e as the successor of old, and retires the values that have lost their names.
func (e *Enum) follow(old *Enum) (problems []string) {
	var removed, changed []string
	for _, name := range slices.Sorted(maps.Keys(old.Values)) {
		was := old.Values[name]
		switch {
		case slices.Contains(e.ignored, name):
		case !e.has(name) && slices.Contains(e.untyped, name):
			problems = append(problems, name+" has lost its type, so the generator cannot check its value. Declare it with the type again.")
		case !e.has(name) && len(e.namesOf(was)) == 0:
			removed = append(removed, name)
			e.Retired[name] = was
		case e.has(name) && e.Values[name] != was && !e.isMovedAlias(name, old):
			changed = append(changed, name)
		}
	}
	if len(changed) > 0 {
		problems = append(problems, e.describeChanged(changed, old))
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
	if len(e.Values) == 0 && len(removed) > 1 {
		problems = append(problems, "All constants were removed, or moved to a package in which the generator cannot check them. Declare them in the package of their type.")
	}
	if added := e.addedSince(old); len(problems) == 0 && len(removed) > 0 && len(added) > 0 {
		problems = append(problems, fmt.Sprintf("%s was removed, and %s was added with another value. For a rename, keep the value. Otherwise generate once between the two edits.",
			strings.Join(removed, ", "), strings.Join(added, ", ")))
	}
	return problems
}

// describeChanged begins with the lowest value, which is next to the edit that has shifted an iota block.
func (e *Enum) describeChanged(names []string, old *Enum) string {
	slices.SortStableFunc(names, func(a, b string) int { return byNumber(old.Values[a], old.Values[b]) })
	was, is := old.Values[names[0]], e.Values[names[0]]
	text := fmt.Sprintf("%s changed from %s to %s%s.", names[0], was, is, e.meaningOf(was))
	if gone := slices.DeleteFunc(old.namesOf(is), e.has); len(gone) > 0 {
		text += fmt.Sprintf(" %s was the value of the removed %s.", is, gone[0])
	}
	if len(names) > 1 {
		text += " " + strings.Join(names[1:], ", ") + " changed too."
	}
	return text
}

// isMovedAlias reports whether a constant is a second name for another constant before and after its change,
// as in MaxRank = Leader.
func (e *Enum) isMovedAlias(name string, old *Enum) bool {
	return e.keeps(old.Values[name], old) && len(e.namesOf(e.Values[name])) > 1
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
