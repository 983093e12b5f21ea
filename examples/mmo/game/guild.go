// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"sort"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// GuildData is a guild in the database.
type GuildData struct {
	Name    string
	Members map[int64]string
}

// Guild is the actor of a guild. Its key is the guild's name in lower case.
type Guild struct {
	troupe.Actor
	doc orm.Doc[GuildData]
}

// OnActivate loads the members.
func (g *Guild) OnActivate(ctx context.Context) error {
	if err := g.doc.Load(ctx, g); err != nil {
		return err
	}
	if g.doc.Data.Members == nil {
		g.doc.Data.Members = make(map[int64]string)
	}
	return nil
}

// Join adds a member and saves the guild. With found, it creates the guild, which must not exist.
func (g *Guild) Join(ctx context.Context, name string, id int64, member string, found bool) error {
	d := &g.doc.Data
	_, in := d.Members[id]
	switch {
	case in: // a retry after a lost reply
	case found != (len(d.Members) == 0):
		return ErrGuild
	case len(d.Members) >= maxGuild:
		return ErrFull
	}
	if len(d.Members) == 0 {
		channel := guildChannel(g.Key())
		if err := ChatForName(g, channel).Forget(ctx, channel); err != nil {
			return err
		}
		d.Name = name
	}
	d.Members[id] = member
	return g.doc.Save(ctx)
}

// Leave removes a member. A guild without members can be founded again.
func (g *Guild) Leave(ctx context.Context, id int64) error {
	delete(g.doc.Data.Members, id)
	return g.doc.Save(ctx)
}

// Members lists the names, in order.
func (g *Guild) Members(context.Context) ([]string, error) {
	names := make([]string, 0, len(g.doc.Data.Members))
	for _, name := range g.doc.Data.Members {
		names = append(names, name)
	}
	sort.Strings(names)
	return names, nil
}

// Spelling returns the guild's name as its founder has spelled it.
func (g *Guild) Spelling(context.Context) (string, error) { return g.doc.Data.Name, nil }
