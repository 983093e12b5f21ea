// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const maxMembers = 50

// GuildData is the persistent state of a guild.
type GuildData struct {
	Members []int64 // in the order of joining; the first is the leader
}

// Guild is the actor of one guild. Its key is the guild's name.
type Guild struct {
	troupe.Actor
	doc orm.Doc[GuildData]
}

// OnActivate loads the guild.
func (g *Guild) OnActivate(ctx context.Context) error {
	return g.doc.Load(ctx, g)
}

// JoinGuild joins a guild. With found, it founds the guild instead.
//
//troupe:client
func (p *Player) JoinGuild(ctx context.Context, name string, found bool) error {
	if !validGuildName(name) {
		return ErrBadName
	}
	return troupe.Atomically(ctx, p,
		PlayerOf(p, p.ID()).StepEnterGuild(name),
		GuildNamed(p, name).StepAdmit(p.ID(), found))
}

// EnterGuild is the player's side of JoinGuild.
//
//troupe:step
func (p *Player) EnterGuild(_ context.Context, name string) error {
	if p.Doc.Data.Guild != "" {
		return ErrInGuild
	}
	p.Doc.Data.Guild = name
	return nil
}

// Admit is the guild's side of JoinGuild. A guild exists while it has members.
//
//troupe:step
func (g *Guild) Admit(_ context.Context, player int64, found bool) error {
	d := &g.doc.Data
	switch {
	case found && len(d.Members) > 0:
		return ErrNameTaken
	case !found && len(d.Members) == 0:
		return ErrNotFound
	case len(d.Members) >= maxMembers:
		return ErrFull
	}
	d.Members = append(d.Members, player)
	return nil
}

func validGuildName(name string) bool {
	length := utf8.RuneCountInString(name)
	isPrintable := !strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) })
	return length >= 1 && length <= 20 && isPrintable
}

// LeaveGuild leaves the player's guild, if there is one.
//
//troupe:client
func (p *Player) LeaveGuild(ctx context.Context) error {
	if p.Doc.Data.Guild == "" {
		return nil
	}
	return p.RemoveMember(ctx, p.ID())
}

// RemoveMember removes a member of the player's guild. Only the leader may remove another player.
//
//troupe:client
func (p *Player) RemoveMember(ctx context.Context, member int64) error {
	name := p.Doc.Data.Guild
	if name == "" {
		return ErrNotFound
	}
	return troupe.Atomically(ctx, p,
		PlayerOf(p, member).StepExitGuild(name),
		GuildNamed(p, name).StepDismiss(p.ID(), member))
}

// ExitGuild is the member's side of RemoveMember.
//
//troupe:step
func (p *Player) ExitGuild(_ context.Context, name string) error {
	if p.Doc.Data.Guild != name {
		return ErrNotFound
	}
	p.Doc.Data.Guild = ""
	return nil
}

// Dismiss is the guild's side of RemoveMember.
//
//troupe:step
func (g *Guild) Dismiss(_ context.Context, by, member int64) error {
	d := &g.doc.Data
	i := slices.Index(d.Members, member)
	switch {
	case i < 0:
		return ErrNotFound
	case by != member && by != d.Members[0]:
		return ErrNotLeader
	}
	d.Members = slices.Delete(d.Members, i, i+1)
	return nil
}

// GuildMembers returns the members of the player's guild, the leader first.
//
//troupe:client
func (p *Player) GuildMembers(ctx context.Context) ([]int64, error) {
	if p.Doc.Data.Guild == "" {
		return nil, nil
	}
	return GuildNamed(p, p.Doc.Data.Guild).Members(ctx)
}

// Members returns a copy of the list.
func (g *Guild) Members(context.Context) ([]int64, error) {
	return slices.Clone(g.doc.Data.Members), nil
}
