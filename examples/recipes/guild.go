// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// The errors of guilds.
var (
	ErrNameTaken = &troupe.UserError{Code: 21, Text: "the name is taken"}
	ErrInGuild   = &troupe.UserError{Code: 22, Text: "leave your guild first"}
	ErrNotLeader = &troupe.UserError{Code: 23, Text: "you are not the leader"}
	ErrLookAlike = &troupe.UserError{Code: 24, Text: "use ordinary letters"}
)

const maxMembers = 50

const maxGuildName = 20 // characters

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
	name, err := p.guildName(ctx, name)
	if err != nil {
		return err
	}
	if p.Doc.Data.Guild == name {
		return nil // a repeated request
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
	if found {
		*d = GuildData{} // inherits nothing from an ended guild with this name
	}
	d.Members = append(d.Members, player)
	return nil
}

// guildName returns the key of the guild that a player means by a typed name.
func (p *Player) guildName(ctx context.Context, typed string) (string, error) {
	name := cleanGuildName(typed)
	refusal := checkGuildName(name)
	if name == typed && refusal == nil {
		return name, nil
	}
	// A guild that was founded under other rules keeps its name.
	if typed != "" && len(typed) <= 200 && isPrintable(typed) {
		members, err := GuildNamed(p, typed).Members(ctx)
		if err != nil || len(members) > 0 {
			return typed, err
		}
	}
	return name, refusal
}

// cleanGuildName removes the differences that players can hardly see.
func cleanGuildName(name string) string {
	const blanks = "\u2800\ufffc\U00016FE4\U0001D159"
	name = strings.Map(func(r rune) rune {
		isInvisible := unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
		switch {
		case isInvisible || strings.ContainsRune(blanks, r):
			return -1
		case r >= '！' && r <= '～': // the full-width forms of ASCII
			return r - '！' + '!'
		}
		return r
	}, name)
	return strings.Join(strings.Fields(name), " ")
}

// lookAlike matches unusual spellings of ordinary letters.
var lookAlike = regexp.MustCompile(`(^| )\pM` + // a mark without its letter
	`|[\x{0300}-\x{036F}\x{3099}\x{309A}\x{1100}-\x{11FF}]` + // separate accents, and the parts of a Hangul syllable
	`|[\x{2126}\x{212A}\x{212B}\x{2F00}-\x{2FDF}\x{FB00}-\x{FB06}\x{FFFD}]`) // units, radicals, ligatures, broken text

func checkGuildName(name string) error {
	switch {
	case name == "" || utf8.RuneCountInString(name) > maxGuildName || !isPrintable(name):
		return ErrBadName
	case lookAlike.MatchString(name):
		return ErrLookAlike
	}
	return nil
}

func isPrintable(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) })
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
	guild := GuildNamed(p, name)
	err := troupe.Atomically(ctx, p,
		PlayerOf(p, member).StepExitGuild(name),
		guild.StepDismiss(p.ID(), member))
	if err == nil && member == p.ID() {
		_ = guild.SendDeleteIfEnded() // a loss leaves only a guild without members
	}
	return err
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

// DeleteIfEnded deletes a guild without members, which a step cannot do. A client
// could otherwise fill the database by founding and leaving guilds.
func (g *Guild) DeleteIfEnded(ctx context.Context) error {
	if len(g.doc.Data.Members) > 0 {
		return nil
	}
	return g.doc.Delete(ctx)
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

// Members returns the list of members.
func (g *Guild) Members(context.Context) ([]int64, error) {
	return g.doc.Data.Members, nil
}
