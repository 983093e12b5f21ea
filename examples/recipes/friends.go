// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	maxFriends = 100
	maxAddedBy = 150 // beyond it, requests are declined; with maxFriends, Erase must fit into the outbox
	beatEvery  = 20 * time.Second
)

// SetFriend adds or removes a player. Two players are friends while each has added the other.
//
//troupe:client
func (p *Player) SetFriend(ctx context.Context, other int64, add bool) error {
	d := &p.Doc.Data
	known := d.Added[other] || d.AddedBy[other]
	switch {
	case other == p.ID():
		return ErrInvalid
	case add && !d.Added[other] && len(d.Added) >= maxFriends:
		return ErrFull
	case !add && !known:
		return p.Doc.Save(ctx) // the save of an earlier removal may have failed
	}
	if err := PlayerOf(p, other).DurableFriendChanged(p.ID(), add); err != nil {
		return err
	}
	if add {
		d.Added = orEmpty(d.Added)
		d.Added[other] = true
	} else {
		delete(d.Added, other)
		delete(d.AddedBy, other) // this also declines a request
	}
	return p.Doc.Save(ctx)
}

// FriendChanged records that another player has added or removed this one.
//
//troupe:durable
//troupe:existing else DeclineFriend
func (p *Player) FriendChanged(
	ctx context.Context, other int64, added bool,
) error {
	if added {
		return p.addedBy(ctx, other)
	}
	if p.Doc.Data.Added[other] { // a removal ends both directions
		if err := PlayerOf(p, other).DurableFriendGone(p.ID()); err != nil {
			return err
		}
		delete(p.Doc.Data.Added, other)
	}
	return p.FriendGone(ctx, other)
}

// FriendGone records that this player is no longer in the other player's Added.
//
//troupe:durable
//troupe:existing else IgnoreFriend
func (p *Player) FriendGone(_ context.Context, other int64) error {
	delete(p.Doc.Data.AddedBy, other)
	return nil
}

// IgnoreFriend keeps FriendGone for an erased player from becoming a dead letter.
func (p *Player) IgnoreFriend(context.Context, int64) error { return nil }

// DeclineFriend responds to a request with a removal.
func (p *Player) DeclineFriend(_ context.Context, other int64, added bool) error {
	if !added {
		return nil
	}
	return PlayerOf(p, other).DurableFriendChanged(p.ID(), false)
}

// addedBy records an addition. It declines a request to a player who has too many.
func (p *Player) addedBy(ctx context.Context, other int64) error {
	d := &p.Doc.Data
	hasSpace := d.Added[other] || d.AddedBy[other] || len(d.AddedBy) < maxAddedBy
	if hasSpace {
		d.AddedBy = orEmpty(d.AddedBy)
		d.AddedBy[other] = true
		return nil
	}
	return p.DeclineFriend(ctx, other, true)
}

// leaveFriends removes the player from the lists of all other players, for Erase.
func (p *Player) leaveFriends(ctx context.Context) error {
	others := map[int64]bool{}
	maps.Copy(others, p.Doc.Data.Added)
	maps.Copy(others, p.Doc.Data.AddedBy)
	for other := range others {
		if err := PlayerOf(p, other).DurableFriendChanged(p.ID(), false); err != nil {
			return err
		}
		delete(p.Doc.Data.Added, other) // if the outbox fills up, the next Erase continues here
		delete(p.Doc.Data.AddedBy, other)
	}
	return p.SetOnline(ctx, false)
}

// Friend is a friend, or a request that the player has not accepted.
type Friend struct {
	ID               int64
	Accepted, Online bool
}

// Friends returns the list. It does not activate the friends.
//
//troupe:client
func (p *Player) Friends(ctx context.Context) (list []Friend, err error) {
	for _, id := range slices.Sorted(maps.Keys(p.Doc.Data.AddedBy)) {
		f := Friend{ID: id, Accepted: p.Doc.Data.Added[id]}
		if f.Accepted {
			if f.Online, err = OnlineFor(p, id).Has(ctx, id); err != nil {
				return nil, err
			}
		}
		list = append(list, f)
	}
	return list, nil
}

// SetOnline starts or stops the heartbeat. The handler Session calls it.
func (p *Player) SetOnline(ctx context.Context, online bool) (err error) {
	p.beat.Stop()
	report := func(context.Context) { _ = OnlineFor(p, p.ID()).SendSet(p.ID(), online) } // the next beat, or the expiry, corrects a loss
	report(ctx)
	if online {
		p.beat, err = p.Every(beatEvery, report)
	}
	return err
}

// Online is a shard of the set of online players. It is in memory only: the heartbeats fill it again.
type Online struct {
	troupe.Actor
	seen map[int64]time.Time
}

// OnActivate starts the expiry of players whose node has crashed.
func (o *Online) OnActivate(context.Context) error {
	o.seen = map[int64]time.Time{}
	_, err := o.Every(beatEvery, func(context.Context) {
		maps.DeleteFunc(o.seen, func(_ int64, at time.Time) bool { return time.Since(at) > beatEvery*3/2 })
	})
	return err
}

// Set records a heartbeat or a logout.
func (o *Online) Set(_ context.Context, player int64, online bool) error {
	if online {
		o.seen[player] = time.Now()
	} else {
		delete(o.seen, player)
	}
	return nil
}

// Has reports whether a player is online.
func (o *Online) Has(_ context.Context, player int64) (bool, error) {
	_, ok := o.seen[player]
	return ok, nil
}
