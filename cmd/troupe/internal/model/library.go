// SPDX-License-Identifier: MIT

package model

import (
	"go/types"
	"path"
)

// A Library is a package of troupe with generated code that all games share.
type Library struct {
	Path string
	// Source is the path of the package that declares Structs and Actors.
	Source string
	// Structs name the types whose codecs the package has.
	Structs []string
	// Actors name the types that games embed. The package has all their handlers.
	Actors []string
}

// Libraries lists the packages with shared code.
var Libraries = []*Library{
	{Path: TroupePath + "/wire/troupewire", Source: TroupePath, Structs: []string{"Ref"}},
	{Path: TroupePath + "/matchmaking/matchmakingwire", Source: TroupePath + "/matchmaking", Structs: []string{"Event"}},
	{Path: TroupePath + "/gate/gatewire", Source: TroupePath + "/gate", Structs: []string{"Fence", "Frame", "Identity", "SessionEvent", "SessionRef", "Viewer"}},
	{Path: RoomPath + "/roomwire", Source: RoomPath, Structs: []string{"Listing"}, Actors: []string{"Player", "Room"}},
}

// Name returns the name of the package.
func (l *Library) Name() string { return path.Base(l.Path) }

// Shared identifies the code of a struct or a handler in a Library.
type Shared struct {
	Library *Library
	// Name is the last part of the names of its functions: "SessionEvent", "PlayerLeave".
	Name string
}

// IsIn reports whether the code is in the package p.
func (s *Shared) IsIn(p *types.Package) bool { return s.Library.Path == p.Path() }
