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
	beatEvery  = 20 * time.Second
)

// SetFriend adds or removes a player. Two players are friends while each has added the other.
//
//troupe:client
func (p *Player) SetFriend(ctx context.Context, other int64, add bool) error {
	d := &p.doc.Data
	if other == p.ID() || add && len(d.Added) >= maxFriends {
		return ErrInvalid
	}
	if err := PlayerOf(p, other).DurableFriendChanged(p.ID(), add); err != nil {
		return err
	}
	if d.Added[other] = add; !add {
		delete(d.Added, other)
		delete(d.AddedBy, other) // this also declines a request
	}
	return p.doc.Save(ctx)
}

// FriendChanged records that another player has added or removed this one.
//
//troupe:durable
func (p *Player) FriendChanged(_ context.Context, other int64, added bool) error {
	d := &p.doc.Data
	switch {
	case !added:
		delete(d.Added, other)
		delete(d.AddedBy, other)
	case d.Added[other] && !d.AddedBy[other]: // confirm, in case the other player's list of requests was full
		if err := PlayerOf(p, other).DurableFriendChanged(p.ID(), true); err != nil {
			return err
		}
		d.AddedBy[other] = true
	case len(d.AddedBy) < 2*maxFriends:
		d.AddedBy[other] = true
	}
	return nil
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
	for _, id := range slices.Sorted(maps.Keys(p.doc.Data.AddedBy)) {
		f := Friend{ID: id, Accepted: p.doc.Data.Added[id]}
		if f.Accepted {
			if f.Online, err = OnlineFor(p, id).Has(ctx, id); err != nil {
				return nil, err
			}
		}
		list = append(list, f)
	}
	return list, nil
}

// SetOnline starts or stops the heartbeat. In a game, the handler Session calls it with Presence.Online.
func (p *Player) SetOnline(ctx context.Context, online bool) (err error) {
	p.beat.Stop()
	report := func(context.Context) { _ = OnlineFor(p, p.ID()).SendSet(p.ID(), online) } // the next beat, or the expiry, corrects a loss
	if report(ctx); online {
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
	if o.seen[player] = time.Now(); !online {
		delete(o.seen, player)
	}
	return nil
}

// Has reports whether a player is online.
func (o *Online) Has(_ context.Context, player int64) (bool, error) {
	_, ok := o.seen[player]
	return ok, nil
}
