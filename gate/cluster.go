// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/wire"
)

// kindHear is the kind of the one actor per node that hears what other nodes
// tell the gates.
const kindHear = "gate"

// topicInfo is where gates tell their load; topicFind is where players' actors
// look for their sessions.
const (
	topicInfo = "gate.info"
	topicFind = "gate.find"
)

// topicOf is where one gate is told things.
func topicOf(gate string) string { return "gate.to." + gate }

// A Cluster connects a node to the cluster's gates. Call Join on every node, and NewGate
// on the nodes that serve clients.
//
// Nodes reach a gate through a topic that only the gate's node subscribes to. A push takes
// one message per gate, regardless of the number of sessions. Messages from one sender
// stay in order.
type Cluster struct {
	node    *troupe.Node
	codec   *wire.Codec // of gateMessage
	buffers sync.Pool   // of *[]byte, for encode
	begun   time.Time
	// begunAt is the time of day then, in milliseconds since 1970.
	begunAt int64

	trails   trails
	arrivals allArrivals

	// stays are the members' sessions by name, nil before the first change.
	stays atomic.Pointer[map[string]uint64]

	mu    sync.Mutex
	gate  *Gate
	heard map[string]heardInfo
	calls map[uint64]chan releaseReply // requests to other gates
	next  uint64

	cutOff time.Time // since when the node seems to be alone; zero: it does not
}

type heardInfo struct {
	info Info
	at   time.Time
}

// infoInterval is how often a gate tells the others its load. Who was not heard
// for infoFresh may be dead and is named only when nobody else is; after infoTTL
// a gate is forgotten.
const (
	infoInterval = time.Second
	infoFresh    = 2500 * time.Millisecond
	infoTTL      = 10 * time.Second
)

// Join registers what gates and pushing actors need. Call it after troupe.New and before
// Start, on every node that serves clients, pushes to them, or runs a login endpoint.
func Join(node *troupe.Node) (*Cluster, error) {
	codec, err := newGateCodec()
	if err != nil {
		return nil, fmt.Errorf("gate: join: %w", err)
	}
	c := &Cluster{
		node: node, codec: codec, begun: time.Now(), begunAt: time.Now().UnixMilli(),
		heard: make(map[string]heardInfo), calls: make(map[uint64]chan releaseReply),
	}
	c.trails.init()
	hear := troupe.Pool[hearActor](kindHear, troupe.Size(1), troupe.MailboxLimit(1<<16), troupe.MailboxBytes(64<<20))
	if err := node.Register(hear); err != nil {
		return nil, fmt.Errorf("gate: join: %w", err)
	}
	troupe.Provide(node, c)
	node.WatchMembers(func(e troupe.MemberEvent) {
		c.noteMembers()
		if g := c.local(); g != nil && e.Left {
			g.nodeLeft(e.Member)
		}
	})
	return c, nil
}

// NewGate creates the node's gate. It sets Name, Backend and Peers of cfg. A node has one
// gate at a time. Start the node before you call a Serve method.
func (c *Cluster) NewGate(cfg Config) (*Gate, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.gate != nil && !c.gate.stopped.Load() {
		return nil, fmt.Errorf("%w: node %q already has a gate", ErrConfig, c.node.Name())
	}
	cfg.Name = c.node.Name()
	cfg.Backend = NewNodeBackend(c.node)
	cfg.Peers = &nodePeers{c}
	cfg.announce, cfg.alone = c.announce, c.alone
	cfg.line = func() time.Duration {
		h := c.node.Health()
		if h.Full {
			return max(h.Line, longLine+1)
		}
		return h.Line
	}
	g, err := New(cfg)
	if err != nil {
		return nil, err
	}
	c.gate = g
	c.heard[cfg.Name] = heardInfo{g.Info(), time.Now()} // who asks at once finds it
	return g, nil
}

// Gates returns the gates of cluster members that announced themselves within the last 2.5
// s, for LoginConfig.Gates. If there are none, as under heavy load, it returns those of
// the last 10 s. A gate whose node is unable to serve counts as draining, unless no other gate is open.
func (c *Cluster) Gates(context.Context) ([]Info, error) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	var fresh, late []Info
	for name, h := range c.heard {
		age := now.Sub(h.at)
		if h.info.Clock != 0 {
			h.info.Clock += age.Milliseconds()
		}
		switch {
		case name != c.node.Name() && !c.member(name):
			delete(c.heard, name)
		case age > infoTTL: // it is kept: see alone
		case age > infoFresh:
			late = append(late, h.info)
		default:
			fresh = append(fresh, h.info)
		}
	}
	if len(fresh) == 0 {
		return avoidUnable(late), nil
	}
	return avoidUnable(fresh), nil
}

func avoidUnable(gates []Info) []Info {
	hasAble := slices.ContainsFunc(gates, func(g Info) bool { return !g.Draining && !g.Unable })
	if !hasAble {
		return gates
	}
	for i := range gates {
		gates[i].Draining = gates[i].Draining || gates[i].Unable
	}
	return gates
}

// Listen subscribes this node to gate announcements. A node with a gate subscribes
// automatically. Other nodes that run a login endpoint call Listen once, after Start.
func (c *Cluster) Listen() error {
	return troupe.Post(troupe.HandleOf(c.node, troupe.Ref{Kind: kindHear, Node: c.node.Name()}), wakeMethod, wakeArgs{})
}

// announce tells all nodes about the local gate. It tells nobody before the
// node is a member; the next announcement is infoInterval away.
func (c *Cluster) announce(i Info) {
	i.Unable = c.node.Health().Unable != ""
	c.hear(i)
	if c.member(c.node.Name()) {
		_ = c.Listen()
		_ = troupe.Publish(c.node, topicInfo, i)
	}
}

// noteMembers keeps what every message to a gate looks up. It is called for each
// change, one at a time.
func (c *Cluster) noteMembers() {
	stays := make(map[string]uint64)
	for _, m := range c.node.Members() {
		stays[m.Name] = m.Session
	}
	was := c.stays.Swap(&stays)
	if _, in := stays[c.node.Name()]; in && (was == nil || (*was)[c.node.Name()] == 0) && c.local() != nil {
		_ = c.Listen() // or at the next announcement; clients may be here before that
	}
}

// stayOf returns the number of a member's present stay in the cluster.
func (c *Cluster) stayOf(name string) (session uint64, ok bool) {
	if stays := c.stays.Load(); stays != nil {
		session, ok = (*stays)[name]
		return session, ok
	}
	for _, m := range c.node.Members() {
		if m.Name == name {
			return m.Session, true
		}
	}
	return 0, false
}

// member reports whether a node of that name is in the cluster.
func (c *Cluster) member(name string) bool {
	_, ok := c.stayOf(name)
	return ok
}

// find asks which gate has the session of a player.
type find struct {
	Player troupe.Ref `troupe:"1"`
}

// ask asks every gate. The local one first: its answer is in the actor's
// mailbox before anything else can be.
func (c *Cluster) ask(from troupe.Caller, player troupe.Ref) {
	if c.found(player) || len(c.node.Members()) == 0 {
		return
	}
	if err := troupe.Publish(from, topicFind, find{player}); err != nil {
		c.node.Logger().Debug("gate: failed to send session query", "player", player, "error", err)
	}
}

// found tells the player's actor if its session is at the local gate.
func (c *Cluster) found(player troupe.Ref) bool {
	g := c.local()
	if g == nil {
		return false
	}
	s := g.connected(player)
	if s == nil {
		return false
	}
	g.tell(s, Alive, "")
	return true
}

// connected returns the player's session at this gate if its client is connected, or nil.
func (g *Gate) connected(player troupe.Ref) *session {
	if s := g.current(player); s != nil && s.online() {
		return s
	}
	return nil
}

// current returns the player's session at this gate, or nil.
func (g *Gate) current(player troupe.Ref) *session {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.players[player]
}

func (c *Cluster) hear(i Info) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.heard[i.Name] = heardInfo{i, time.Now()}
}

// speaker is who the gate's messages to other nodes come from, on any goroutine:
// the node until it has handed everything over, not only until it begins to stop.
// A session on its way and the pushes behind it must not be lost in between.
func (c *Cluster) speaker() troupe.Caller { return c.node.WhileDraining() }

// local returns the node's gate, or nil.
func (c *Cluster) local() *Gate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.gate
}
