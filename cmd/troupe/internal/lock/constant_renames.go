// SPDX-License-Identifier: MIT

// Renamed constants. A new name can hide that the values of an iota block have shifted.

package lock

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
)

// doubtfulRenames returns a problem for each value whose new name may belong to another constant of old,
// unless renamed has the former name.
func (e *Enum) doubtfulRenames(key string, old *Enum, renamed []string) (problems []string) {
	newNames := slices.DeleteFunc(slices.Sorted(maps.Keys(e.Values)), old.has)
	for _, name := range slices.Sorted(maps.Keys(old.Values)) {
		value := old.Values[name]
		successors := e.namesOf(value)
		isRenamed := !e.has(name) && len(successors) > 0 && !e.keeps(value, old)
		isSimilar := func(other string) bool { return resembles(name, other) }
		if !isRenamed || slices.ContainsFunc(successors, isSimilar) || slices.Contains(renamed, key+"."+name) {
			continue
		}
		if slices.ContainsFunc(newNames, isSimilar) || e.mayHaveShifted(value, old) {
			problems = append(problems, fmt.Sprintf("%s meant %s, and would mean %s. If only the name has changed, generate again with: -renamed %s.%[2]s",
				value, name, successors[0], key))
		}
	}
	return problems
}

// keeps reports whether a value has a name that it had in old.
func (e *Enum) keeps(value string, old *Enum) bool {
	return slices.ContainsFunc(e.namesOf(value), func(name string) bool { return old.has(name) && old.Values[name] == value })
}

// resembles reports whether one name is a part of the other, as with Rare and RarityRare.
func resembles(a, b string) bool {
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	return strings.Contains(plain(a), plain(b)) || strings.Contains(plain(b), plain(a))
}

// mayHaveShifted reports whether the larger integers have only new names, up to one that was added or removed.
// An insertion or a removal before value has that effect.
func (e *Enum) mayHaveShifted(value string, old *Enum) bool {
	from, isInteger := new(big.Int).SetString(value, 10)
	if !isInteger {
		return false
	}
	var larger []*big.Int
	for _, text := range slices.AppendSeq(slices.Collect(maps.Values(old.Values)), maps.Values(e.Values)) {
		if n, ok := new(big.Int).SetString(text, 10); ok && n.Cmp(from) > 0 {
			larger = append(larger, n)
		}
	}
	slices.SortFunc(larger, (*big.Int).Cmp)
	for _, n := range larger {
		switch next := n.String(); {
		case e.keeps(next, old):
			return false
		case len(e.namesOf(next)) == 0, len(old.namesOf(next)) == 0:
			return true
		}
	}
	return false
}
