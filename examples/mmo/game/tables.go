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

// zone returns a row of Zones, or the dungeon.
func (t *actorTables) zone(id int64) (content.Zone, bool) {
	if id == Crypt {
		return crypt(), true
	}
	zone, ok := t.Tables().Zones[id]
	return zone, ok
}

// home returns the zone in which players start.
func (t *actorTables) home() content.Zone {
	tables := t.Tables()
	return tables.Zones[tables.ZoneIDs[0]]
}

// monster returns a row of Monsters, or a monster of the dungeon or the world boss.
func (t *actorTables) monster(id int32) (content.Monster, bool) {
	switch id {
	case WorldBoss:
		return worldBoss(), true
	case cryptGuard, cryptLord:
		return cryptMonster(id), true
	}
	monster, ok := t.Tables().Monsters[id]
	return monster, ok
}

// checkSpawn checks a game master's arguments.
func (t *actorTables) checkSpawn(monster, count int32) error {
	if _, ok := t.monster(monster); !ok || count < 1 || count > 100 {
		return ErrCount
	}
	return nil
}
