// SPDX-License-Identifier: MIT

// Package schema finds the renames after which a build would serve zeros in place of stored values. It does no I/O.
//
// A database has a [Record] of every kind, document type and field that a started build has had. [Compare] suspects
// a rename if a [Build] lacks a recorded name without declaring that, and has a new name that could replace it.
// Package orm then reads whether anything is stored under the lost name.
//
// A name is new if the latest build lacks it, unless the same declaration has started before. A rollback and a rolling
// upgrade therefore always start. The exception is the shard count of a stub, which has one value.
package schema

import (
	"encoding/json"
	"maps"
	"slices"
)

// Build describes the stored names of a program. All kinds have the name that is in their documents' keys.
type Build struct {
	// Types has the document types by name.
	Types map[string]Type
	// Kinds has the game's kinds.
	Kinds map[string]Kind
	// Retired is orm.Config.Retired.
	Retired []string
}

// Type is a document type of a build.
type Type struct {
	Version int
	// Shape is nil for a type of the library, whose fields a game cannot change.
	Shape *Shape
	// Kinds has the kinds that hold the type, that is, whose actors have a field for it.
	Kinds []string
}

// Kind is a kind of a build.
type Kind struct {
	// Name is the current name, which differs from the stored name after orm.Config.FormerKinds.
	Name string
	// Shards is 0 unless the kind is a stub.
	Shards int
}

// Record is the union of the builds that have started on a database. Its JSON is a stored format.
type Record struct {
	Types map[string]RecordedType `json:"types"`
	// Kinds has the latest Kind.Shards of each kind.
	Kinds map[string]int `json:"kinds"`
}

// RecordedType is the union of the declarations of a document type.
type RecordedType struct {
	Library  bool          `json:"library,omitzero"`
	Kinds    []string      `json:"kinds,omitempty"`
	Versions map[int]Names `json:"versions,omitempty"`
	// Unused has, by version, the paths of the fields that had no value when a build dropped them.
	// A large table could not prove that again.
	Unused map[int][]string `json:"unused,omitempty"`

	FieldStarts Starts `json:"fieldStarts,omitzero"`
	KindStarts  Starts `json:"kindStarts,omitzero"`
}

// Decode returns an empty record for nil.
func Decode(data []byte) (Record, error) {
	var stored Record
	if data != nil {
		if err := json.Unmarshal(data, &stored); err != nil {
			return Record{}, err
		}
	}
	return stored.Clone(), nil
}

// Encode returns equal bytes for equal records.
func (r Record) Encode() []byte {
	data, _ := json.Marshal(r) // it has only strings, integers and booleans
	return data
}

// Clone returns a copy that can be changed independently.
func (r Record) Clone() Record {
	clone := Record{Types: make(map[string]RecordedType), Kinds: make(map[string]int)}
	maps.Copy(clone.Types, r.Types) // the methods replace the values of a RecordedType, and never change them
	maps.Copy(clone.Kinds, r.Kinds)
	return clone
}

// Add records a build that starts. accepted has the results of Compare for that build.
func (r Record) Add(b Build, accepted ...Loss) {
	for name, kind := range b.Kinds {
		r.Kinds[name] = kind.Shards
	}
	for name, t := range b.Types {
		hasLoss := func(causes ...Cause) bool {
			return slices.ContainsFunc(accepted, func(l Loss) bool { return slices.Contains(causes, l.Cause) && slices.Contains(l.Types, name) })
		}
		r.AddKinds(name, t.Kinds...)
		if t.Shape != nil {
			r.AddFields(name, t.Version, t.Shape.names(true))
		}
		recorded := r.Types[name]
		recorded.Library = t.Shape == nil
		recorded.KindStarts = recorded.KindStarts.next(union(t.Kinds, nil), recorded.Kinds, hasLoss(LostKind, MovedType))
		if t.Shape != nil {
			all := declarationOf(t.Version, recorded.Versions[t.Version])
			recorded.FieldStarts = recorded.FieldStarts.next(declarationOf(t.Version, t.Shape.names(false)), all, hasLoss(LostField))
		}
		r.Types[name] = recorded
		r.forgetUnused(name, t)
	}
	for _, loss := range accepted {
		r.markUnused(loss)
	}
}

// AddKinds records a document type, and kinds that hold it.
func (r Record) AddKinds(typeName string, kinds ...string) {
	t := r.Types[typeName]
	t.Kinds = union(t.Kinds, kinds)
	r.Types[typeName] = t
}

// AddFields records fields of a document type.
func (r Record) AddFields(typeName string, version int, names Names) {
	t := r.Types[typeName]
	t.Versions = with(t.Versions, version, t.Versions[version].union(names))
	r.Types[typeName] = t
}

// markUnused keeps Compare from reporting a lost field again, until a build with that field starts. It ignores other losses.
func (r Record) markUnused(l Loss) {
	if l.Cause != LostField {
		return
	}
	t := r.Types[l.Types[0]]
	t.Unused = with(t.Unused, l.Version, union(t.Unused[l.Version], []string{l.Field.Path}))
	r.Types[l.Types[0]] = t
}

// forgetUnused removes the marks of the fields that a build has again.
func (r Record) forgetUnused(typeName string, now Type) {
	t := r.Types[typeName]
	if now.Shape == nil || len(t.Unused[now.Version]) == 0 {
		return
	}
	lacking := now.Shape.lacks(t.Versions[now.Version], "")
	isBack := func(path string) bool {
		return !slices.ContainsFunc(lacking, func(f Field) bool { return f.Path == path })
	}
	t.Unused = with(t.Unused, now.Version, slices.DeleteFunc(slices.Clone(t.Unused[now.Version]), isBack))
	r.Types[typeName] = t
}

// with returns a copy of m with one more entry.
func with[V any](m map[int]V, key int, value V) map[int]V {
	next := map[int]V{}
	maps.Copy(next, m)
	next[key] = value
	return next
}

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
