// SPDX-License-Identifier: MIT

// The roster: what a node knows about package gate on the other members. It asks each new member once, and
// then follows the announcements of the member's gate.

package gate

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// peerTimeout bounds a call to another node for which no player waits.
	peerTimeout = 2 * time.Second
	// firstStatusPause follows the first failed query of a status. The pauses double up to infoInterval.
	firstStatusPause = 20 * time.Millisecond
)

// peerClass is what a member has of package gate.
type peerClass uint8

const (
	peerUnknown   peerClass = iota // it has not responded yet
	peerNotJoined                  // it has not called Join, so it has no session and cannot push
	peerCurrent
)

// A peer is a member of the cluster during one node lease. It can be this node.
type peer struct {
	name           string
	class          peerClass
	hasGate        bool
	listed         *ring     // in which its gate has listed all its players; nil if none is known
	pushesAnywhere bool      // see push_anywhere.go
	heard          time.Time // the last announcement; zero if there was none
	asking         bool      // a query of its status is running or scheduled
}

type roster struct {
	mu    sync.Mutex
	peers map[uint64]*peer // by Member.Session
	own   uint64           // the key of this node; 0 while it is not a member
	// routes is derived from peers, and never nil.
	routes atomic.Pointer[routeTable]
}

// A routeTable is an immutable summary of a roster.
type routeTable struct {
	own     uint64
	names   map[uint64]string // by Member.Session
	classes map[string]peerClass
	// current is the ring of the present members.
	current *ring
	// rings has the current ring, and each other ring that a gate still uses.
	rings []ringUsers
	// unlisted are the members that may have sessions which are not in the directory.
	unlisted []string
}

// ringUsers names the members whose sessions a query of a ring finds.
type ringUsers struct {
	ring  *ring
	nodes []string
}

func (r *roster) init() {
	r.peers = make(map[uint64]*peer)
	r.publishLocked()
}

// publishLocked derives r.routes.
func (r *roster) publishLocked() {
	next := &routeTable{own: r.own, names: make(map[uint64]string), classes: make(map[string]peerClass)}
	var homes []uint64
	for _, lease := range slices.Sorted(maps.Keys(r.peers)) { // the newer lease of a name comes last
		p := r.peers[lease]
		next.names[lease], next.classes[p.name] = p.name, p.class
		if p.class == peerCurrent {
			homes = append(homes, lease)
		}
	}
	next.current = newRing(homes)
	for _, p := range r.peers {
		switch {
		case p.class == peerNotJoined:
		case p.class != peerCurrent, p.hasGate && p.listed == nil:
			next.unlisted = append(next.unlisted, p.name)
		case p.hasGate && p.listed.id != next.current.id:
			next.addUser(p.listed, p.name)
		}
		if p.class == peerCurrent { // also without a gate, because the announcement of a new gate may be in transit
			next.addUser(next.current, p.name)
		}
	}
	r.routes.Store(next)
}

func (r *routeTable) addUser(used *ring, node string) {
	for i := range r.rings {
		if users := &r.rings[i]; users.ring.id == used.id {
			users.nodes = append(users.nodes, node)
			return
		}
	}
	r.rings = append(r.rings, ringUsers{ring: used, nodes: []string{node}})
}

// ringOf returns the ring with that ID, or nil.
func (r *routeTable) ringOf(id uint64) *ring {
	for _, users := range r.rings {
		if users.ring.id == id {
			return users.ring
		}
	}
	return nil
}

// addPeers adds the members that the roster lacks.
func (c *Cluster) addPeers(memberSessions map[string]uint64) {
	r := &c.roster
	r.mu.Lock()
	defer r.mu.Unlock()
	r.own = memberSessions[c.node.Name()]
	for name, lease := range memberSessions {
		switch {
		case r.peers[lease] != nil:
		case lease == r.own:
			r.peers[lease] = &peer{name: name, class: peerCurrent}
		default:
			r.peers[lease] = &peer{name: name, asking: true}
			go c.askStatus(name, lease, firstStatusPause)
		}
	}
	r.publishLocked()
}

// remove returns what was known about a member that has left.
func (r *roster) remove(m troupe.Member) peer {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[m.Session]
	if p == nil {
		return peer{name: m.Name}
	}
	delete(r.peers, m.Session)
	r.publishLocked()
	return *p
}

// setListed records that the local gate has listed all its players in a ring, under the given lease.
func (r *roster) setListed(lease uint64, listed *ring) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[lease]
	if p != nil && p.listed.ID() != listed.id {
		p.hasGate, p.listed = true, listed
		r.publishLocked()
	}
}

// ownListing returns the arguments of the last setListed under the present lease.
func (r *roster) ownListing() (lease uint64, listed *ring) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.peers[r.own]; p != nil {
		listed = p.listed
	}
	return r.own, listed
}

// askStatus queries a member until it responds or leaves, or this node stops.
func (c *Cluster) askStatus(name string, lease uint64, pause time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), peerTimeout)
	defer cancel()
	status, err := troupe.Invoke(ctx, c.receiverOf(name), statusMethod, statusArgs{})
	done := c.roster.noteStatus(lease, status, err)
	if !done && !c.stopped() {
		time.AfterFunc(pause, func() { c.askStatus(name, lease, min(2*pause, infoInterval)) })
	}
}

func (r *roster) noteStatus(lease uint64, status statusReply, err error) (done bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[lease]
	switch {
	case p == nil:
		return true
	case errors.Is(err, troupe.ErrUnknownKind):
		p.class = peerNotJoined
	case err != nil, status.Lease != lease:
		return false
	default:
		p.class = peerCurrent
		p.hasGate = p.hasGate || status.HasGate
		p.pushesAnywhere = p.pushesAnywhere || status.PushesAnywhere
		if len(status.Listed) > 0 {
			p.listed = newRing(status.Listed)
		}
	}
	p.asking = false
	r.publishLocked()
	return true
}

type statusArgs struct{}

// GateCall implements troupe.GateCall.
func (statusArgs) GateCall() {}

// statusReply has the fields of a peer.
type statusReply struct {
	Lease          uint64   `troupe:"1"`
	HasGate        bool     `troupe:"2"`
	Listed         []uint64 `troupe:"3"`
	PushesAnywhere bool     `troupe:"4"`
}

var statusMethod = &troupe.Method[statusArgs, statusReply]{
	Name: "Status", Number: 10,
	Invoke: func(_ context.Context, self any, _ *statusArgs, reply *statusReply) error {
		c := self.(*receiverActor).cluster
		lease, listed := c.roster.ownListing()
		*reply = statusReply{Lease: lease, HasGate: c.local() != nil, PushesAnywhere: c.anywhere.applies()}
		if listed != nil {
			reply.Listed = listed.homes
		}
		return nil
	},
}

// An announcement is the message of topicInfo.
type announcement struct {
	Name      string `troupe:"1"`
	TCP       string `troupe:"2"`
	WebSocket string `troupe:"3"`
	Sessions  int32  `troupe:"4"`
	Draining  bool   `troupe:"5"`
	Clock     int64  `troupe:"6"`
	Unable    bool   `troupe:"7"`

	Lease          uint64 `troupe:"13"`
	Listed         uint64 `troupe:"14,fixed"` // the ID of peer.listed
	PushesAnywhere bool   `troupe:"15"`
}

func announcementOf(i Info) announcement {
	return announcement{Name: i.Name, TCP: i.TCP, WebSocket: i.WebSocket, Sessions: i.Sessions, Draining: i.Draining, Clock: i.Clock, Unable: i.Unable}
}

func (a *announcement) info() Info {
	return Info{Name: a.Name, TCP: a.TCP, WebSocket: a.WebSocket, Sessions: a.Sessions, Draining: a.Draining, Clock: a.Clock, Unable: a.Unable}
}

// noteAnnouncement handles the announcement of any gate.
func (c *Cluster) noteAnnouncement(a *announcement) {
	c.hear(a.info())
	r := &c.roster
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[a.Lease]
	if p == nil || a.Lease == r.own {
		return
	}
	p.heard = time.Now()
	p.pushesAnywhere = p.pushesAnywhere || a.PushesAnywhere
	if p.hasGate && p.listed.ID() == a.Listed {
		return
	}
	p.class, p.hasGate = peerCurrent, true
	p.listed = r.routes.Load().ringOf(a.Listed)
	r.publishLocked()
	unknownRing := a.Listed != 0 && p.listed == nil
	if unknownRing && !p.asking {
		p.asking = true
		go c.askStatus(p.name, a.Lease, firstStatusPause)
	}
}
