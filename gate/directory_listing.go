// SPDX-License-Identifier: MIT

// A gate's entries in the session directory; see directory.go. A player is listed while the gate has or expects
// a session, forwards to a session that has moved, or waits for the player's return from an interruption.

package gate

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// maxListedAtOnce bounds the players of one message.
const maxListedAtOnce = 512

// A listing is a gate's record of one player.
type listing struct {
	holds     int      // sessions, and running logins and resumes
	serial    uint64   // see listedPlayer
	lease     uint64   // of this node, for sent and confirmed
	sent      []uint64 // homes that may have the entry
	confirmed []uint64 // homes that have it
	senders   senders
}

// useLease forgets the homes if the node has a newer lease, because they drop the entries of the previous lease.
func (e *listing) useLease(lease uint64) {
	if lease > e.lease {
		e.lease, e.sent, e.confirmed = lease, nil, nil
	}
}

func withHome(homes []uint64, home uint64) []uint64 {
	if slices.Contains(homes, home) {
		return homes
	}
	return append(homes, home)
}

// listings has the listings of the local gate. Call init before use.
type listings struct {
	updating sync.Mutex // held by updateDirectory

	// mu may be taken with the lock of a gate or a session held.
	mu      sync.Mutex
	players map[troupe.Ref]*listing
	pending map[troupe.Ref]struct{} // for the next updateDirectory
	ring    uint64                  // ID of the ring of the last updateDirectory
	serial  uint64
}

func (l *listings) init() {
	l.players, l.pending = make(map[troupe.Ref]*listing), make(map[troupe.Ref]struct{})
}

func (l *listings) ensureLocked(player troupe.Ref) *listing {
	e := l.players[player]
	if e == nil {
		l.serial++
		e = &listing{serial: l.serial}
		l.players[player] = e
	}
	return e
}

// hold keeps a player listed until release. It reports whether the player has another hold.
func (l *listings) hold(player troupe.Ref) (listed listedPlayer, shared bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.ensureLocked(player)
	e.holds++
	return listedPlayer{Player: player, Serial: e.serial}, e.holds > 1
}

func (l *listings) release(player troupe.Ref) {
	l.change(player, func(e *listing) {
		e.holds--
		l.pending[player] = struct{}{}
	})
}

// change calls f with the lock held, if the player has a listing.
func (l *listings) change(player troupe.Ref, f func(*listing)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := l.players[player]; e != nil {
		f(e)
	}
}

// directory returns the gate's Cluster, or nil if the gate needs no directory: it is from New, or its node is standalone.
func (g *Gate) directory() *Cluster {
	if c := g.cluster(); c != nil && c.node.ListenAddr() != "" {
		return c
	}
	return nil
}

// list enters a player into the directory, before a session opens or arrives. It returns the Reason of an Opened
// event. The caller must call unlist after admit. It waits up to answerTimeout; updateDirectory repeats a failed write.
func (g *Gate) list(player troupe.Ref) (reason string) {
	c := g.directory()
	if c == nil {
		return ""
	}
	listed, shared := c.listings.hold(player)
	c.noteHost(player)
	gates := c.consult(player, func(r *routeTable, home uint64) (homeReply, error) {
		return c.addAtHome(r, homeArgs{Home: home, Gate: r.own, Add: []listedPlayer{listed}, Query: player})
	})
	if shared || !g.interrupted.isLoaded() || g.remembers(player) {
		gates = append(gates, g.cfg.Name)
	}
	return knownAtReason(gates)
}

// verifyAndList runs verify and list at the same time, which saves a round trip. The caller must call unlist,
// also after an error.
func (g *Gate) verifyAndList(ctx context.Context, who Identity, check verifier) (reason string, err error) {
	if g.directory() == nil {
		return "", g.verify(ctx, who, check)
	}
	began := time.Now()
	var listing sync.WaitGroup
	listing.Go(func() { reason = g.list(who.Player) })
	err = g.verify(ctx, who, check)
	isOutdated := time.Since(began) > answerTimeout
	listing.Wait()
	if isOutdated {
		return "", err // the actor reads the directory again
	}
	return reason, err
}

// unlist ends the hold of list.
func (g *Gate) unlist(player troupe.Ref) {
	if c := g.directory(); c != nil {
		c.listings.release(player)
	}
}

// noteAdmittedLocked is called when s enters g.sessions.
func (g *Gate) noteAdmittedLocked(s *session) {
	if c := g.directory(); c != nil {
		c.listings.hold(s.who.Player)
	}
}

// noteRemovedLocked is called when s leaves g.sessions.
func (g *Gate) noteRemovedLocked(s *session) {
	c := g.directory()
	if c == nil {
		return
	}
	c.listings.release(s.who.Player)
	if _, moved := g.moved[s.id]; !moved {
		c.ended.add(s.id)
	}
}

// remembers reports whether the gate has a record of a player's moved or interrupted session.
func (g *Gate) remembers(player troupe.Ref) bool {
	return !g.movedPlayer(player).IsZero() || !g.interrupted.of(player).Session.IsZero()
}

// addAtHome is callHome, and records its progress in the listings of args.Add.
func (c *Cluster) addAtHome(r *routeTable, args homeArgs) (homeReply, error) {
	record := func(f func(*listing)) {
		for _, p := range args.Add {
			c.listings.change(p.Player, func(e *listing) {
				e.useLease(args.Gate)
				if e.serial == p.Serial && e.lease == args.Gate {
					f(e)
				}
			})
		}
	}
	record(func(e *listing) { e.sent = withHome(e.sent, args.Home) })
	reply, err := c.callHome(r, args)
	if err == nil {
		record(func(e *listing) { e.confirmed = withHome(e.confirmed, args.Home) })
	}
	return reply, err
}

// A directoryUpdate collects the messages of one updateDirectory, by home.
type directoryUpdate struct {
	routes      *routeTable
	add, remove map[uint64][]listedPlayer
	incomplete  bool // a player lacks its quorum in the current ring
}

// updateDirectory removes the players that have left, and lists the others at the homes that lack them. It is
// called once a second, and does not wait for other nodes.
func (g *Gate) updateDirectory() {
	c := g.directory()
	if c == nil {
		g.interrupted.takeAdded()
		return
	}
	l := &c.listings
	l.updating.Lock()
	defer l.updating.Unlock()
	interrupted, loaded := g.interrupted.takeAdded()
	r := c.roster.routes.Load()
	u := directoryUpdate{routes: r, add: make(map[uint64][]listedPlayer), remove: make(map[uint64][]listedPlayer)}
	for player := range l.takePending(r.current, interrupted) {
		l.review(player, g.remembers(player), &u)
	}
	c.sendUpdate(&u)
	// The stored list of interrupted sessions can name any player, so each login must reach a new gate that lacks it.
	awaitsStored := !loaded && time.Since(g.begun) < returnTimeout
	if !awaitsStored && !u.incomplete {
		c.roster.setListed(r.own, r.current)
	}
}

// takePending returns the players to review, including more. In a new ring, these are all players.
func (l *listings) takePending(current *ring, more []troupe.Ref) map[troupe.Ref]struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	pending := l.pending
	l.pending = make(map[troupe.Ref]struct{})
	for _, player := range more {
		pending[player] = struct{}{}
	}
	if l.ring != current.id {
		l.ring = current.id
		for player := range l.players {
			pending[player] = struct{}{}
		}
	}
	return pending
}

// review adds the messages for one player to u.
func (l *listings) review(player troupe.Ref, remembered bool, u *directoryUpdate) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.ensureLocked(player)
	e.useLease(u.routes.own)
	departed := func(home uint64) bool { return u.routes.names[home] == "" }
	e.sent, e.confirmed = slices.DeleteFunc(e.sent, departed), slices.DeleteFunc(e.confirmed, departed)
	listed := listedPlayer{Player: player, Serial: e.serial}
	if e.holds == 0 && !remembered {
		delete(l.players, player)
		for _, home := range e.sent {
			u.remove[home] = append(u.remove[home], listed)
		}
		return
	}
	homes := u.routes.current.homesOf(player)
	lacksQuorum := len(homes) > 0 && countShared(homes, e.confirmed) < homeQuorum
	served := e.sent
	if lacksQuorum {
		served, u.incomplete = e.confirmed, true
	}
	for _, home := range homes {
		if !slices.Contains(served, home) {
			u.add[home] = append(u.add[home], listed)
		}
	}
	if lacksQuorum || e.holds == 0 {
		l.pending[player] = struct{}{}
	}
}

// sendUpdate does not repeat a removal. A lost removal leaves an outdated entry, until the gate or the home leaves.
func (c *Cluster) sendUpdate(u *directoryUpdate) {
	r := u.routes
	if r.own == 0 {
		return
	}
	for home, players := range u.remove {
		for part := range slices.Chunk(players, maxListedAtOnce) {
			_ = troupe.Post(c.receiverOf(r.names[home]), homeMethod, homeArgs{Home: home, Gate: r.own, Remove: part})
		}
	}
	for home, players := range u.add {
		for part := range slices.Chunk(players, maxListedAtOnce) {
			go func() { // it ends within peerTimeout
				_, _ = c.addAtHome(r, homeArgs{Home: home, Gate: r.own, Add: part}) // review repeats it if the quorum needs it
			}()
		}
	}
}
