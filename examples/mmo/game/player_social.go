// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
)

// The channels that clients may name.
const (
	ChannelWorld   = "world"
	ChannelZone    = "zone"
	ChannelGuild   = "guild"
	ChannelWhisper = "whisper"
)

func guildChannel(guild string) string { return "guild:" + guild }

// zoneChannel reaches all lines of the player's zone, or only its party in the dungeon.
func (p *Player) zoneChannel() string {
	if p.zone() == Crypt {
		return "dungeon:" + p.Doc.Data.Line
	}
	return "zone:" + modeOf(p.zone())
}

// Say speaks on a channel. to is a name, for whispers only.
//
//troupe:client
//troupe:max 1024
func (p *Player) Say(ctx context.Context, channel, to, text string) error {
	text = strings.TrimSpace(text)
	if n := utf8.RuneCountInString(text); n < 1 || n > maxText {
		return ErrText
	}
	d := &p.Doc.Data
	line := ChatEvent{Channel: channel, From: d.Name, Text: text, At: time.Now().UnixMilli()}
	switch channel {
	case ChannelWorld:
		return p.say(ChannelWorld, line)
	case ChannelZone:
		return p.say(p.zoneChannel(), line)
	case ChannelGuild:
		if d.Guild == "" {
			return ErrGuild
		}
		return p.say(guildChannel(d.Guild), line)
	case ChannelWhisper:
		id, name, err := p.lookUp(ctx, to)
		if err != nil {
			return err
		}
		// The message is one-way, because two players who call each other at the same time would deadlock.
		if err := PlayerOf(p, id).SendHear(line, p.ID()); err != nil {
			return err
		}
		line.From = "to " + name
		p.push(EventChat, line)
		return nil
	}
	return ErrChannel
}

func (p *Player) say(channel string, line ChatEvent) error {
	return ChatForName(p, channel).SendSay(channel, line)
}

// Hear delivers a whisper from another player. If this player is offline, the sender gets Unheard.
func (p *Player) Hear(_ context.Context, line ChatEvent, from int64) error {
	if p.Client.Session().IsZero() {
		return PlayerOf(p, from).SendUnheard(p.Doc.Data.Name)
	}
	p.push(EventChat, line)
	return nil
}

// Unheard reports that the recipient of the player's whisper is offline.
func (p *Player) Unheard(_ context.Context, name string) error {
	p.push(EventNotice, NoticeEvent{Text: name + " is not online; write a letter."})
	return nil
}

// lookUp returns the character of a name, and the name as its owner has spelled it.
func (p *Player) lookUp(ctx context.Context, typed string) (id int64, name string, err error) {
	typed, err = cleanName(typed)
	if err != nil {
		return 0, "", ErrNobody
	}
	return NamesForName(p, fold(typed)).Owner(ctx, typed)
}

// Owner is Find, but also returns the name as its owner has spelled it.
func (n *Names) Owner(ctx context.Context, typed string) (id int64, name string, err error) {
	id, err = n.Find(ctx, typed)
	return id, n.doc.Data.Owners[fold(typed)].Name, err
}

// channels returns the chat channels that the player listens to.
func (p *Player) channels() []string {
	list := []string{ChannelWorld, p.zoneChannel()}
	if g := p.Doc.Data.Guild; g != "" {
		list = append(list, guildChannel(g))
	}
	return list
}

func (p *Player) joinChannels() {
	if p.Client.Session().IsZero() {
		return
	}
	if c := p.zoneChannel(); c != p.channel {
		if p.channel != "" {
			p.leaveChannel(p.channel)
		}
		p.channel = c
	}
	for _, c := range p.channels() {
		_ = ChatForName(p, c).SendJoin(c, p.ID(), p.Client.Session())
	}
}

func (p *Player) leaveChannels() {
	for _, c := range p.channels() {
		p.leaveChannel(c)
	}
}

func (p *Player) leaveChannel(c string) { _ = ChatForName(p, c).SendLeave(c, p.ID()) }

// FoundGuild makes a guild and joins it.
//
//troupe:client
func (p *Player) FoundGuild(ctx context.Context, name string) error {
	return p.joinGuild(ctx, name, true)
}

// JoinGuild joins a guild that exists.
//
//troupe:client
func (p *Player) JoinGuild(ctx context.Context, name string) error {
	return p.joinGuild(ctx, name, false)
}

func (p *Player) joinGuild(ctx context.Context, name string, found bool) error {
	name, err := cleanName(name)
	if err != nil {
		return err
	}
	if p.Doc.Data.Guild != "" {
		return ErrGuild
	}
	if err := GuildNamed(p, fold(name)).Join(ctx, name, p.ID(), p.Doc.Data.Name, found); err != nil {
		return err
	}
	p.Doc.Data.Guild = fold(name)
	p.joinChannels()
	return p.Doc.Save(ctx)
}

// LeaveGuild leaves the guild.
//
//troupe:client
func (p *Player) LeaveGuild(ctx context.Context) error {
	d := &p.Doc.Data
	if d.Guild == "" {
		return ErrGuild
	}
	if err := GuildNamed(p, d.Guild).Leave(ctx, p.ID()); err != nil {
		return err
	}
	p.leaveChannel(guildChannel(d.Guild))
	d.Guild = ""
	return p.Doc.Save(ctx)
}

// GuildMembers lists the names in the player's guild.
//
//troupe:client
func (p *Player) GuildMembers(ctx context.Context) ([]string, error) {
	if p.Doc.Data.Guild == "" {
		return nil, nil
	}
	return GuildNamed(p, p.Doc.Data.Guild).Members(ctx)
}

// GuildName returns the name of the player's guild as its founder has spelled it, or "" without a guild.
//
//troupe:client
func (p *Player) GuildName(ctx context.Context) (string, error) {
	if p.Doc.Data.Guild == "" {
		return "", nil
	}
	return GuildNamed(p, p.Doc.Data.Guild).Spelling(ctx)
}

// Write sends a letter, which may carry gold and items. It saves before it replies. The letter arrives even
// if the recipient is offline or a node crashes. A repeated number has no effect (G2).
//
//troupe:client
//troupe:max 2048
func (p *Player) Write(ctx context.Context, to, subject, text string, gold int64, item, count int32, number int64) error {
	d := &p.Doc.Data
	if d.hasRequest(number) {
		return p.Doc.Save(ctx) // the first call may have failed to save
	}
	if n := utf8.RuneCountInString(text); n > maxText || utf8.RuneCountInString(subject) > 40 {
		return ErrText
	}
	switch {
	case gold < 0 || count < 0:
		return ErrCount
	case gold > d.Gold:
		return ErrPoor
	case count > 0 && d.Bag[item] < count:
		return ErrNoItem
	}
	other, _, err := p.lookUp(ctx, to)
	if err != nil {
		return err
	}
	id, err := p.ids.Next()
	if err != nil {
		return err
	}
	if count == 0 {
		item = 0
	}
	err = MailboxOf(p, other).DurableReceive(p.ID(), Letter{
		ID: id, From: d.Name, To: other, Subject: subject, Text: text, Gold: gold, Item: item, Count: count, At: time.Now().UTC(),
	})
	if errors.Is(err, troupe.ErrOutboxFull) {
		return ErrFull
	}
	if err != nil {
		return err
	}
	d.book(-gold, item, -count)
	d.addRequest(number)
	return p.Doc.Save(ctx) // saves the letter and the removal of its attachments together
}

// sendKept sends the unconfirmed letters that an older release has stored. A mailbox that already has such a
// letter recognizes its ID.
func (p *Player) sendKept() error {
	for _, l := range p.Doc.Data.Outbox {
		if err := MailboxOf(p, l.To).DurableReceive(p.ID(), l); err != nil {
			return err
		}
	}
	p.Doc.Data.Outbox = nil
	return nil
}

// Returned gives back the attachments of a letter that a full mailbox has refused.
//
//troupe:durable
func (p *Player) Returned(_ context.Context, l Letter) error {
	p.Doc.Data.book(l.Gold, l.Item, l.Count)
	p.push(EventNotice, NoticeEvent{Text: "A mailbox is full; your letter \"" + l.Subject + "\" came back."})
	return nil
}

// Notified tells the client of a new letter.
func (p *Player) Notified(_ context.Context, from, subject string) error {
	p.push(EventMail, MailEvent{From: from, Subject: subject})
	return nil
}

// Inbox lists the letters.
//
//troupe:client
func (p *Player) Inbox(ctx context.Context) ([]Letter, error) { return MailboxOf(p, p.ID()).List(ctx) }

// Claim moves a letter's attachments into the bag and deletes the letter. It saves before it replies, and
// takes effect once, however often it is called (G4).
//
//troupe:client
func (p *Player) Claim(ctx context.Context, letter int64) error {
	d := &p.Doc.Data
	box := MailboxOf(p, p.ID())
	if !slices.Contains(d.Claimed, letter) {
		l, err := box.Read(ctx, letter)
		if err != nil {
			return err
		}
		d.book(l.Gold, l.Item, l.Count)
		d.Claimed = append(d.Claimed, letter)
	}
	if err := p.Doc.Save(ctx); err != nil {
		return err
	}
	if err := box.Remove(ctx, letter); err != nil {
		return err // the letter stays in Claimed, so a retry only repeats the removal
	}
	d.Claimed = slices.DeleteFunc(d.Claimed, func(id int64) bool { return id == letter })
	return nil
}
