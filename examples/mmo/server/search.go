// SPDX-License-Identifier: MIT

// What the console finds, and the names that it shows. These functions read the database, so they activate no player.

package server

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// find returns the zones and players whose names contain text. Shorter names are first, and so a whole name.
// It reads all names, so a large game needs an index, such as that of package account.
func (s *Server) find(ctx context.Context, text string) (found []console.Found, err error) {
	text = strings.ToLower(text)
	add := func(ref troupe.Ref, name string) {
		if strings.Contains(strings.ToLower(name), text) {
			found = append(found, console.Found{Ref: ref, Name: name})
		}
	}
	for id, zone := range s.Tables().Zones {
		add(troupe.ID(game.KindZone, id), zone.Name)
	}
	shards, err := orm.Find[game.NamesData](ctx, server.FromContext(ctx).DB())
	for _, shard := range shards.Items {
		for _, owner := range shard.Data.Owners {
			add(troupe.ID(game.KindPlayer, owner.ID), owner.Name)
		}
	}
	slices.SortFunc(found, func(a, b console.Found) int {
		return cmp.Or(cmp.Compare(len(a.Name), len(b.Name)), cmp.Compare(a.Name, b.Name))
	})
	return found, err
}

// names gives a line the name of its zone.
func (s *Server) names(ctx context.Context, actors []troupe.Ref) (names map[troupe.Ref]string, err error) {
	names = make(map[troupe.Ref]string)
	db := server.FromContext(ctx).DB()
	for _, actor := range actors {
		switch actor.Kind {
		case game.KindZone:
			names[actor] = s.Tables().Zones[actor.ID].Name
		case game.KindLine:
			var line game.LineData
			_, err = db.Read(ctx, actor, &line)
			names[actor] = line.Map.Name
		case game.KindPlayer:
			var player game.PlayerData
			_, err = db.Read(ctx, actor, &player)
			names[actor] = player.Name
		}
		if err != nil {
			return nil, err
		}
	}
	return names, nil
}

// zoneLines returns the lines of a zone, which have its players.
func (s *Server) zoneLines(ctx context.Context, actor troupe.Ref) ([]troupe.Ref, error) {
	if _, exists := s.Tables().Zones[actor.ID]; actor.Kind != game.KindZone || !exists {
		return nil, nil
	}
	return game.LinesOf(ctx, server.FromContext(ctx).Node(), actor.ID)
}
