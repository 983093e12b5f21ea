// SPDX-License-Identifier: MIT

package model

import (
	"go/token"
	"go/types"
)

// A View is a struct that package gate/live shows to clients.
type View struct {
	Type    string // the Go type: "PlayerData"
	Number  int32  // by which clients know it
	Space   bool   // clients see many of them, in a live.Space
	Event   bool   // clients receive each value once, from a room
	Members []*Member
	// Untagged has the paths of the members with IsUntagged, such as "Coins[].X".
	Untagged []string
	Doc      string
	Pos      token.Position
}

// A Member is a field of a view, or of a struct inside it.
type Member struct {
	Name  string
	Num   int32
	Type  types.Type // the Go field's
	Shape *Shown
	Doc   string
	// Siblings has all numbered fields of the member's struct, including those that clients do not receive.
	Siblings map[int32]string
	// IsUntagged marks a field of an element that no tag makes visible. Only the lock file can decide for it.
	IsUntagged bool
	// Inherits marks a field of an element that is visible because of the tag inherit.
	Inherits bool
	// Path is that of View.Untagged, for a field of an element.
	Path string
}

// ShownKind is how a value of a view travels; see troupe's internal/shadow.
type ShownKind string

// The kinds of shown values. Numbers of 64 bits are apart, because JavaScript has another
// type for them.
const (
	ShownBool     ShownKind = "bool"
	ShownUint     ShownKind = "uint"
	ShownInt      ShownKind = "int"
	ShownUint64   ShownKind = "uint64"
	ShownInt64    ShownKind = "int64"
	ShownFloat    ShownKind = "float"
	ShownDouble   ShownKind = "double"
	ShownSteps    ShownKind = "steps"
	ShownPack     ShownKind = "pack"
	ShownText     ShownKind = "string"
	ShownBytes    ShownKind = "bytes"
	ShownTime     ShownKind = "time"
	ShownDuration ShownKind = "duration"
	ShownStruct   ShownKind = "struct"
	ShownList     ShownKind = "list"
	ShownMap      ShownKind = "map"
	ShownPointer  ShownKind = "pointer"
)

// Shown is how one value of a view travels.
type Shown struct {
	Kind    ShownKind
	Type    string    // the name of a struct's Go type, "" if it has none
	Steps   float64   // of ShownSteps and ShownPack, per 1
	Len     int64     // of a list that is an array, and of ShownPack
	Members []*Member // of a struct
	Key     *Shown    // of a map
	Elem    *Shown    // of a list, map or pointer
}

// InnerMembers returns the members of the struct inside all lists, maps and pointers, if there is one.
func (s *Shown) InnerMembers() []*Member {
	for s != nil && s.Elem != nil {
		s = s.Elem
	}
	if s == nil {
		return nil
	}
	return s.Members
}
