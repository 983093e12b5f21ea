// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// Zone gives operators a fixed address, such as zone/1, for all lines of a zone. Players do not use it.
type Zone struct {
	troupe.Actor
	content actorTables
}

// OnActivate refuses a zone that is not in the tables.
func (z *Zone) OnActivate(context.Context) error {
	if err := services(z, &z.content, nil); err != nil {
		return err
	}
	if _, ok := z.content.Tables().Zones[z.ID()]; !ok {
		return fmt.Errorf("the table Zones has no zone %d", z.ID())
	}
	return nil
}

// linesOf returns the lines of a zone, the oldest first.
func linesOf(ctx context.Context, from troupe.Caller, zone int64) ([]room.Listing, error) {
	lines, err := room.List(ctx, from, KindLine, modeOf(zone))
	slices.SortFunc(lines, func(a, b room.Listing) int { return cmp.Or(cmp.Compare(a.Label, b.Label), cmp.Compare(a.Key, b.Key)) })
	return lines, err
}

// LinesOf returns the references of a zone's lines, the oldest first.
func LinesOf(ctx context.Context, from troupe.Caller, zone int64) (refs []troupe.Ref, err error) {
	lines, err := linesOf(ctx, from, zone)
	for _, line := range lines {
		refs = append(refs, troupe.Name(KindLine, line.Key))
	}
	return refs, err
}

// Status is for the console.
func (z *Zone) Status(ctx context.Context) (ZoneStatus, error) {
	sum := ZoneStatus{ID: z.ID(), Name: z.content.Tables().Zones[z.ID()].Name}
	lines, err := linesOf(ctx, z, z.ID())
	if err != nil {
		return ZoneStatus{}, err
	}
	for _, line := range lines {
		s, err := LineNamed(z, line.Key).Status(ctx)
		if err != nil {
			return ZoneStatus{}, err
		}
		sum.Lines = append(sum.Lines, s)
		sum.Node = cmp.Or(sum.Node, s.Node)
		sum.Players += s.Players
		sum.Monsters += s.Monsters
		sum.Moves += s.Moves
		sum.Ticks += s.Ticks
		sum.TickMean, sum.TickMax = max(sum.TickMean, s.TickMean), max(sum.TickMax, s.TickMax)
	}
	return sum, nil
}

// Spawn lets a game master create monsters in each line of the zone. It returns the number of those lines,
// which is 0 until a player has entered the zone.
//
//troupe:system
func (z *Zone) Spawn(ctx context.Context, monster, count int32, x, y float32) (int32, error) {
	if err := z.content.checkSpawn(monster, count); err != nil {
		return 0, err
	}
	lines, err := linesOf(ctx, z, z.ID())
	if err != nil {
		return 0, err
	}
	for _, line := range lines {
		if err := LineNamed(z, line.Key).Spawn(ctx, monster, count, x, y); err != nil {
			return 0, err
		}
	}
	return int32(len(lines)), nil
}
