// SPDX-License-Identifier: MIT

// Package game has the actors. The server, the tests and your tools import it.
package game

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Kinds returns the actor types.
func Kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Player]("player"),
	}
}

// Documents returns the types that are saved in the database.
func Documents() []*orm.Type {
	return []*orm.Type{
		orm.Document[PlayerData]("player"),
	}
}
