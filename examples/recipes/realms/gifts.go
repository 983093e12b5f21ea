// SPDX-License-Identifier: MIT

package realms

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Gift is a mail to all players.
type Gift struct {
	Name    string
	Gold    int64
	Expires time.Time
}

// GiftsData holds all gifts. A gift is never removed, so its position identifies it.
type GiftsData struct{ All []Gift }

// Gifts is the singleton with the list of gifts.
type Gifts struct {
	troupe.Actor
	doc orm.Doc[GiftsData]
}

// OnActivate loads the list.
func (g *Gifts) OnActivate(ctx context.Context) error { return g.doc.Load(ctx, g) }

// Add sends a gift to all players. Repeating a name has no effect.
func (g *Gifts) Add(ctx context.Context, gift Gift) error {
	d := &g.doc.Data
	if !slices.ContainsFunc(d.All, func(old Gift) bool { return old.Name == gift.Name }) {
		d.All = append(d.All, gift)
	}
	return g.doc.Save(ctx)
}

// Since returns the gifts after the first seen. It returns only saved gifts, whose positions are final.
func (g *Gifts) Since(ctx context.Context, seen int) ([]Gift, error) {
	all := g.doc.Data.All
	return all[min(seen, len(all)):], g.doc.Save(ctx)
}

// CollectGifts pays the new gifts. The client calls it after each login.
//
//troupe:client
func (p *Player) CollectGifts(ctx context.Context) error {
	d, seen := &p.Doc.Data, p.Doc.Data.GiftsSeen
	gifts, err := GiftsOf(p).Since(ctx, seen)
	if err != nil {
		return err
	}
	for i, gift := range gifts {
		if time.Now().Before(gift.Expires) {
			d.Gold += gift.Gold
			d.GiftsSeen = seen + i + 1 // only here, in case the clock is ahead
		}
	}
	return nil
}
