// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/shutdown"
	"github.com/troupe-go/troupe/internal/signup"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// kindReceiver is the kind of the actor, one per node, that receives the
// messages for the node's gate.
const kindReceiver = "gate"

// Gates announce their load on topicInfo.
const topicInfo = "gate.info"

// A Cluster connects a node to the cluster's gates. Call Join on every node, and NewGate
// on the nodes that serve clients.
//
// A push takes one message per gate, regardless of the number of sessions. Messages from
// one sender stay in order.
type Cluster struct {
	node       *troupe.Node
	buffers    sync.Pool // of *codec.Result, for send
	deliveries sync.Pool // of *delivery
	begun      time.Time
	// begunAt is begun as Unix milliseconds.
	begunAt int64

	tracker  deliveryTracker
	arrivals allArrivals
	losses   pendingLosses
	leaving  leavingNodes
	ended    endedSessions
	replaced replacedSessions
	anywhere declaration

	roster   roster
	home     homeTable
	listings listings

	// memberSessions maps each member's name to its Member.Session, which
	// changes when the node joins again. It is nil before the first membership
	// change.
	memberSessions atomic.Pointer[map[string]uint64]

	// kindsChecked and loginKinds limit the reports of presence_check.go to one per kind.
	kindsChecked atomic.Bool
	loginKinds   sync.Map // a set of names

	holders      pushHolders
	heldMessages sync.Map         // *troupe.Actor -> *heldMessages, during a handler of HandleAtomic
	failures     loglimit.Limiter // of the handlers of a Router, and of held pushes
	types        typeTable

	mu    sync.Mutex
	gate  *Gate
	heard map[string]heardInfo
	calls map[uint64]chan releaseReply // requests to other gates
	next  uint64

	cutOff time.Time // since when the node appears isolated, or zero
}

type heardInfo struct {
	info Info
	at   time.Time
}

// A gate announces its load every infoInterval. A gate that has been silent for
// infoFresh may be dead, and is offered to clients only if there is no other.
// After infoTTL it is not offered at all.
const (
	infoInterval = time.Second
	infoFresh    = 2500 * time.Millisecond
	infoTTL      = 10 * time.Second
)

// Join registers what gates and pushing actors need. Call it after troupe.New and before
// Start, on every node that serves clients, pushes to them, or runs a login endpoint.
func Join(node *troupe.Node) (*Cluster, error) {
	c := &Cluster{
		node: node, begun: time.Now(), begunAt: time.Now().UnixMilli(),
		heard: make(map[string]heardInfo), calls: make(map[uint64]chan releaseReply),
	}
	c.anywhere.kinds = sync.OnceValue(func() senderKinds { return findSenderKinds(node.Kinds()) })
	c.tracker.init()
	c.roster.init()
	c.listings.init()
	hear := troupe.Pool[receiverActor](kindReceiver, troupe.Size(1), troupe.MailboxLimit(1<<16), troupe.MailboxBytes(64<<20))
	if err := node.Register(hear); err != nil {
		return nil, fmt.Errorf("gate: join: %w", err)
	}
	troupe.Provide(node, c)
	troupe.Provide[memlimit.Sessions[troupe.Ref]](node, (*localSessions)(c))
	troupe.Provide[memlimit.SessionCounter](node, (*localSessions)(c))
	c.provideProber()
	troupe.Provide[interface{ SendLastPushes(troupe.Caller) }](node, &c.holders) // for package live
	troupe.Provide[show.Frames](node, &c.types)
	troupe.Provide[signup.Queue](node, (*signUpQueue)(c))
	troupe.Provide[private.Gates](node, (*privateGates)(c))
	troupe.Provide[shutdown.Finisher](node, (*finisher)(c))
	troupe.Provide[wakeup.ClaimObserver[troupe.Ref]](node, (*claimObserver)(c))
	troupe.Provide[wakeup.IsLogout](node, isClosedEvent)
	node.WatchMembers(c.memberChanged)
	return c, nil
}

// memberChanged is called for each membership change, never concurrently.
func (c *Cluster) memberChanged(e troupe.MemberEvent) {
	c.noteMembers()
	if !e.Left {
		c.noteStaying(e.Member)
		return
	}
	left := c.roster.remove(e.Member)
	c.home.dropDeparted(e.Member.Session, c.roster.routes.Load().names)
	graceful := c.noteLeft(e.Member)
	if g := c.local(); g != nil {
		g.nodeLeft(c, left, e.Member.Draining, !graceful)
	}
}

func (c *Cluster) stopped() bool { return c.node.Health().State == "stopped" }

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
	cfg.overloaded = func() bool {
		h := c.node.Health()
		return h.Full || h.Line > maxQueueWait || memoryFull(c.node)
	}
	g, err := New(cfg)
	if err != nil {
		return nil, err
	}
	c.gate = g
	c.heard[cfg.Name] = heardInfo{g.Info(), time.Now()} // so that Gates finds it before the first announcement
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
		case age > infoTTL: // not offered, but alone still needs the entry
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
	return troupe.Post(troupe.HandleOf(c.node, troupe.Ref{Kind: kindReceiver, Node: c.node.Name()}), wakeMethod, wakeArgs{})
}

// announce publishes the local gate's Info to all nodes. Before the node is a
// member, it only records the Info locally.
func (c *Cluster) announce(i Info) {
	i.Unable = c.node.Health().Unable != ""
	c.hear(i)
	if c.member(c.node.Name()) {
		_ = c.Listen()
		lease, listed := c.roster.ownListing()
		a := announcementOf(i)
		a.Lease, a.Listed, a.PushesAnywhere = lease, listed.ID(), c.anywhere.applies()
		_ = troupe.Publish(c.node, topicInfo, a)
	}
}

// noteMembers updates c.memberSessions, which every message to a gate reads.
func (c *Cluster) noteMembers() {
	memberSessions := make(map[string]uint64)
	for _, m := range c.node.Members() {
		memberSessions[m.Name] = m.Session
	}
	c.home.setLease(memberSessions[c.node.Name()])
	c.addPeers(memberSessions)
	was := c.memberSessions.Swap(&memberSessions)
	_, isMember := memberSessions[c.node.Name()]
	wasMember := was != nil && (*was)[c.node.Name()] != 0
	if isMember && !wasMember && c.local() != nil {
		_ = c.Listen() // clients may connect before the next announcement, which retries
	}
}

// memberSession returns the Member.Session of a member. The node can receive messages from a new
// member before memberChanged has run, so c.memberSessions is not enough to rule a name out.
func (c *Cluster) memberSession(name string) (session uint64, ok bool) {
	if memberSessions := c.memberSessions.Load(); memberSessions != nil {
		session, ok = (*memberSessions)[name]
	}
	if ok {
		return session, true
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
	_, ok := c.memberSession(name)
	return ok
}

// peers returns the names of the other members.
func (c *Cluster) peers() (names []string) {
	for _, m := range c.node.Members() {
		if m.Name != c.node.Name() {
			names = append(names, m.Name)
		}
	}
	return names
}

// hasPeers reports whether the cluster has a node other than this one.
func (c *Cluster) hasPeers() bool {
	memberSessions := c.memberSessions.Load()
	if memberSessions == nil {
		return len(c.peers()) > 0
	}
	_, isMember := (*memberSessions)[c.node.Name()]
	return len(*memberSessions) > 1 || !isMember
}

// find asks which gate has the session of a player.
type find struct {
	Player troupe.Ref `troupe:"1"`
}

// ask makes the gate of the player's session send an event. It does not block. It checks the local
// gate first, whose event then reaches the actor's mailbox before any later message.
func (c *Cluster) ask(player troupe.Ref) {
	if c.found(player) || !c.hasPeers() {
		return
	}
	go func() { // it ends within answerTimeout
		if err := c.askOthers(player); err != nil {
			c.node.Logger().Debug("gate: failed to send session query", "player", player, "error", err)
		}
	}()
}

func (c *Cluster) askOthers(player troupe.Ref) (err error) {
	for _, gate := range c.gatesOf(player) {
		err = errors.Join(err, c.tell(gate, &gateMessage{Find: &find{player}}))
	}
	return err
}

// found reports whether the player has a session at the local gate, and if so
// sends Alive or Offline to the player's actor.
func (c *Cluster) found(player troupe.Ref) bool {
	g := c.local()
	if g == nil {
		return false
	}
	s := g.current(player)
	if s == nil {
		return false
	}
	g.tell(s, s.presence(), "")
	return true
}

// cluster returns the gate's Cluster, or nil for a gate from New.
func (g *Gate) cluster() *Cluster {
	if peers, ok := g.cfg.Peers.(*nodePeers); ok {
		return peers.c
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

// sender returns the Caller for the gate's messages to other nodes. Any
// goroutine may use it. It also works while the node drains, so that sessions
// in transit and their forwarded pushes are not lost.
func (c *Cluster) sender() troupe.Caller { return c.node.WhileDraining() }

// receiverOf returns the receiverActor of a node.
func (c *Cluster) receiverOf(node string) troupe.Handle {
	return troupe.HandleOf(c.sender(), troupe.Ref{Kind: kindReceiver, Node: node})
}

// local returns the node's gate, or nil.
func (c *Cluster) local() *Gate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.gate
}
