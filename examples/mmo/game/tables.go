// SPDX-License-Identifier: MIT

package game

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/table"
)

type actor interface {
	troupe.Caller
	table.Actor
}

// actorTables selects the version of the tables for one actor.
type actorTables struct {
	actor   table.Actor
	content *content.Content
	set     *table.Set[content.Sheets] // nil on a node without content.Part
}

// Tables returns the actor's version, which may be a canary.
func (t *actorTables) Tables() *content.Tables {
	if t.set != nil {
		if v := t.set.Rollout().For(t.actor.Ref()); v != nil {
			return t.set.Of(v).Tables()
		}
	}
	return t.content.Tables()
}
