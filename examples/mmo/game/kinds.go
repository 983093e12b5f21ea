// SPDX-License-Identifier: MIT

package game

import (
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/table"
)

// The kinds' names.
const (
	KindPlayer = "player"
	KindZone   = "zone"
	KindLine   = "line"
)

// ErrServices means that the node lacks a service that troupe.Provide should have added.
var ErrServices = errors.New("game: the node needs Provide of *content.Content, *flow.Charts, *troupe.IDSource and *orm.DB")

// Kinds returns the kinds that every node registers.
func Kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Player](KindPlayer, troupe.IdleAfter(2*time.Minute), troupe.PlaceBy(troupe.PlaceLocal)), // near its gate
		troupe.Virtual[Line](KindLine, troupe.Supervise(troupe.Supervision{MaxBackoff: 200 * time.Millisecond})),
		troupe.Virtual[Zone](KindZone),
		troupe.Virtual[Party]("party", troupe.IdleAfter(time.Minute)),
		troupe.Virtual[Mailbox]("mailbox", troupe.IdleAfter(time.Minute)),
		troupe.Virtual[Guild]("guild", troupe.IdleAfter(5*time.Minute)),
		troupe.Stub[Names]("names", troupe.Shards(16)),
		troupe.Stub[Chat]("chat", troupe.Shards(16)),
		troupe.Singleton[Rank]("rank"),
		troupe.Singleton[Vault]("vault"),
	}
}

// Documents returns the document types, for orm.Open.
func Documents() []*orm.Type {
	return []*orm.Type{
		orm.Document[PlayerData]("player"),
		orm.Document[LineData]("line", orm.ShortLived(), orm.FlushEvery(5*time.Second)),
		orm.Document[PartyData]("party"),
		orm.Document[MailboxData]("mailbox"),
		orm.Document[GuildData]("guild"),
		orm.Document[NamesData]("names"),
		orm.Document[RankData]("rank"),
		orm.Document[VaultData]("vault"),
	}
}

// services fetches the node's services into c and ids. It skips an argument that is nil.
func services(a actor, c *actorTables, ids **troupe.IDSource) error {
	ok := true
	if c != nil {
		c.actor = a
		c.set, _ = troupe.Service[*table.Set[content.Sheets]](a)
		c.content, ok = troupe.Service[*content.Content](a)
	}
	if ids != nil && ok {
		*ids, ok = troupe.Service[*troupe.IDSource](a)
	}
	if !ok {
		return ErrServices
	}
	return nil
}
