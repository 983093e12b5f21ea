// SPDX-License-Identifier: MIT

// A rollback brings former names back, and so does a rename to such a name. The declarations that have
// started tell the two apart.

package schema

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
)

// Starts has the declarations of one type's fields, or of its kinds, that have started. A declaration is a sorted list of names.
type Starts struct {
	// Known has a hash of each declaration. The latest one is last.
	Known []string `json:"known,omitempty"`
	// Dropped has the recorded names that the latest declaration lacks.
	Dropped []string `json:"dropped,omitempty"`
	// Tentative means that the latest declaration was accepted only because a lost name had no values.
	Tentative bool `json:"tentative,omitzero"`
}

func hashOf(declaration []string) string {
	hash := fnv.New64a()
	fmt.Fprintf(hash, "%q", declaration)
	return strconv.FormatUint(hash.Sum64(), 36)
}

// returning lists the names of a declaration that the latest one lacks. It returns none for a declaration that has started before.
func (s Starts) returning(declaration []string) []string {
	if slices.Contains(s.Known, hashOf(declaration)) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Dropped), func(name string) bool { return !slices.Contains(declaration, name) })
}

// next returns s after the start of a declaration. recorded has all names so far.
func (s Starts) next(declaration, recorded []string, isTentative bool) Starts {
	hash, known := hashOf(declaration), slices.Clone(s.Known)
	switch position := slices.Index(known, hash); {
	case position < 0:
	case position == len(known)-1:
		return s
	default:
		if s.Tentative { // the earlier declaration can now store values under the lost name
			known = known[:len(known)-1]
		}
		known = slices.Delete(known, position, position+1)
	}
	isDeclared := func(name string) bool {
		_, found := slices.BinarySearch(declaration, name)
		return found
	}
	return Starts{Known: append(known, hash), Dropped: slices.DeleteFunc(slices.Clone(recorded), isDeclared), Tentative: isTentative}
}

// fieldName is the name of a field in a declaration. Each version has its own fields.
func fieldName(version int, f Field) string { return strconv.Itoa(version) + ":" + f.Path }

func declarationOf(version int, names Names) (declaration []string) {
	for _, field := range names.without(nil, "") {
		declaration = append(declaration, fieldName(version, field))
	}
	slices.Sort(declaration)
	return declaration
}
