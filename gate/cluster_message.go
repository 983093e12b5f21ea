// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/codec"
)

// gateMessage is a message to a gate. Exactly one of its pointers is set.
// Sender and Number are for delivery tracking; see push_delivery.go.
type gateMessage struct {
	Deliver *deliverArgs  `troupe:"1"`
	End     *endArgs      `troupe:"2"`
	Release *releaseCall  `troupe:"3"`
	Reply   *releaseReply `troupe:"4"`
	Follow  *followArgs   `troupe:"5"`
	Batch   *batchArgs    `troupe:"6"`
	Missed  *missedArgs   `troupe:"7"`
	Sender  uint64        `troupe:"8"`
	Number  uint64        `troupe:"9"`
	Source  *sourceArgs   `troupe:"10"`
	Loss    *lossReport   `troupe:"11"`
	Find    *find         `troupe:"12"`
}

type deliverArgs struct {
	Sessions []uint64 `troupe:"1"`
	Push     Push     `troupe:"2"`
}

type endArgs struct {
	Session  uint64 `troupe:"1"`
	Replaced bool   `troupe:"2"`
	Text     string `troupe:"3"`
}

// followArgs is a marker that takes the same route as the pushes before it, to
// the gate that now has the session. That gate sends Settled to the player's
// actor or, if State is true, Alive or Offline.
type followArgs struct {
	Session uint64 `troupe:"1"`
	State   bool   `troupe:"2"`
}

// missedArgs tells a session that pushes to it are missing at this place.
type missedArgs struct {
	Session uint64 `troupe:"1"`
	Count   uint64 `troupe:"2"`
}

// releaseCall asks for a session; the reply goes to gate From.
type releaseCall struct {
	Call    uint64         `troupe:"1"`
	From    string         `troupe:"2"`
	Request ReleaseRequest `troupe:"3"`
}

type releaseReply struct {
	Call  uint64       `troupe:"1"`
	OK    bool         `troupe:"2"`
	State SessionState `troupe:"3"`
	// Busy: the session is still at its gate.
	Busy bool `troupe:"4"`
	// Senders is State.senders.
	Senders []movedSender `troupe:"5"`
}

// packet carries an encoded gateMessage.
type packet struct {
	Body []byte `troupe:"1"`
}

// tell passes a message to a gate on any node. It does not block, and does not keep m. If pushes
// cannot be sent, their sessions get a loss report.
func (c *Cluster) tell(gate string, m *gateMessage) error {
	if gate == c.node.Name() {
		return c.handle(m)
	}
	err := c.send(gate, m)
	if err != nil && !errors.Is(err, troupe.ErrTooLarge) {
		c.reportUndelivered(m)
	}
	return err
}

// send passes a message to the gate of another node.
func (c *Cluster) send(gate string, m *gateMessage) error {
	nodeSession, isMember := c.memberSession(gate)
	class := c.roster.routes.Load().classes[gate]
	if !isMember || class == peerNotJoined {
		return ErrNoSession
	}
	if c.tracker.number(gate, nodeSession, m) {
		c.askLater(gate)
	}
	buf, ok := c.buffers.Get().(*codec.Result)
	if !ok {
		buf = new(codec.Result)
	}
	buf.Bytes = buf.Bytes[:0]
	m.code(codec.Encoder(buf))
	// The node is the sender, because the gate checks the Fence of a push itself.
	err := troupe.Post(c.receiverOf(gate), packetMethod, packet{buf.Bytes})
	if cap(buf.Bytes) <= 2*maxBatchBytes {
		c.buffers.Put(buf)
	}
	isTrackedEnd := m.End != nil && m.Number != 0
	switch {
	case isTrackedEnd && errors.Is(err, troupe.ErrBackpressure): // the tracker repeats it
		return nil
	case err != nil:
		c.tracker.refused(gate, m.Number, err)
	}
	return err
}

// take handles a message from another node.
func (a *receiverActor) take(p packet) {
	c := a.cluster
	m, err := a.decoder.decode(p.Body)
	if err == nil {
		c.arrivals.note(m)
		err = c.handle(m)
	}
	if err != nil && !errors.Is(err, ErrNoSession) && !errors.Is(err, ErrStale) && !errors.Is(err, ErrSlow) {
		c.node.Logger().Warn("gate: failed to process message from another node", "error", err)
	}
}

// handle does what a message says. It does not block.
func (c *Cluster) handle(m *gateMessage) error {
	if m.Reply != nil {
		c.replied(*m.Reply)
		return nil
	}
	g := c.local()
	switch {
	case g == nil && m.Release != nil: // the node has restarted, and the other gate waits for a reply
		return c.tell(m.Release.From, &gateMessage{Reply: &releaseReply{Call: m.Release.Call}})
	case g == nil:
		c.reportUndelivered(m)
		return ErrNoSession
	case m.Deliver != nil:
		_, err := g.Deliver(m.Deliver.Push, m.Deliver.Sessions...)
		return err
	case m.Batch != nil:
		return g.deliverBatch(m.Batch)
	case m.End != nil:
		return c.end(g, m)
	case m.Release != nil:
		c.release(g, *m.Release)
	case m.Follow != nil:
		return c.follow(g, m)
	case m.Source != nil:
		return c.noteSource(g, m)
	case m.Missed != nil:
		return c.missed(g, m)
	case m.Loss != nil:
		c.applyLoss(g, m.Loss)
	case m.Find != nil:
		c.found(m.Find.Player)
	}
	return nil
}

// missed handles a missedArgs, here or where the session went.
func (c *Cluster) missed(g *Gate, m *gateMessage) error {
	to, found := g.miss(m.Missed.Session, m.Missed.Count)
	switch {
	case found:
		return nil
	case to != "" && to != c.node.Name():
		return c.tell(to, m)
	}
	c.reportUndelivered(m)
	return ErrNoSession
}

// end ends a session here or where it went.
func (c *Cluster) end(g *Gate, m *gateMessage) error {
	end := g.Kick
	if m.End.Replaced {
		end = func(id uint64, _ string) error { return g.Replace(id) }
	}
	if err := end(m.End.Session, m.End.Text); !errors.Is(err, ErrNoSession) {
		return err
	}
	return c.passOn(g, m.End.Session, m)
}

// follow handles a followArgs: it notifies the player's actor if the session is
// here, and otherwise forwards the marker.
func (c *Cluster) follow(g *Gate, m *gateMessage) error {
	if s := g.find(m.Follow.Session); s != nil {
		change := Settled
		if m.Follow.State {
			change = s.presence()
		}
		g.tell(s, change, "")
		return nil
	}
	return c.passOn(g, m.Follow.Session, m)
}

// passOn forwards a message to the gate that a session has moved to.
func (c *Cluster) passOn(g *Gate, session uint64, m *gateMessage) error {
	to, ok := g.movedTo(session)
	if !ok || to == c.node.Name() {
		return ErrNoSession
	}
	return c.tell(to, m)
}

// replyPause is the time between two attempts to put a releaseReply into a full send queue.
const replyPause = 20 * time.Millisecond

// release handles another gate's request for a session. It uses a goroutine,
// because Release waits for running requests and must not delay later pushes.
func (c *Cluster) release(g *Gate, call releaseCall) {
	g.workUnlessStopped(func() {
		ctx, cancel := context.WithTimeout(g.ctx, releaseTimeout*3/4) // the other gate waits for the answer
		defer cancel()
		state, err := g.Release(ctx, call.Request)
		reply := &releaseReply{Call: call.Call, OK: err == nil, State: state, Senders: state.senders, Busy: errors.Is(err, errBusy)}
		err = c.tell(call.From, &gateMessage{Reply: reply})
		for errors.Is(err, troupe.ErrBackpressure) && ctx.Err() == nil { // the reply has the only copy of the session
			time.Sleep(replyPause)
			err = c.tell(call.From, &gateMessage{Reply: reply})
		}
		if err != nil && reply.OK {
			g.lose(SessionRef{Gate: state.Gate, ID: state.ID}, state.Identity)
			c.node.Logger().Warn("gate: session lost during transfer to another gate", "player", state.Identity.Player, "to", call.From, "error", err)
		}
	})
}

// receiverActor subscribes to the gate topics, and passes their messages to the
// Cluster.
type receiverActor struct {
	troupe.Actor
	cluster *Cluster
	decoder messageDecoder
}

// OnActivate subscribes.
func (a *receiverActor) OnActivate(context.Context) error {
	c, ok := troupe.Service[*Cluster](a)
	if !ok {
		return errNotJoined
	}
	a.cluster = c
	_, err := troupe.Subscribe(a, topicInfo, func(_ context.Context, heard announcement) { c.noteAnnouncement(&heard) })
	return err
}

type wakeArgs struct{}

// GateCall implements troupe.GateCall.
func (wakeArgs) GateCall() {}

var wakeMethod = &troupe.Method[wakeArgs, struct{}]{
	Name: "Wake", Number: 1, Access: troupe.AccessSystem,
	Invoke: func(context.Context, any, *wakeArgs, *struct{}) error { return nil },
}

// hasArgs asks whether the node's gate has a session.
type hasArgs struct {
	Session uint64 `troupe:"1"`
	// Probe: the gate finds out whether the client is still there.
	Probe bool `troupe:"2"`
	// Player, if set, asks for that player's connected session instead.
	Player troupe.Ref `troupe:"3"`
	// Offline includes a session of Player that waits for a resume.
	Offline bool `troupe:"4"`
	// Forget ends the gate's wait for Player to return from an interruption.
	Forget bool `troupe:"5"`
	// Replace ends Session as replaced.
	Replace bool `troupe:"6"`
	// ReplaceAt names another gate, to which this one passes the replacement of Session on.
	ReplaceAt string `troupe:"7"`
}

type hasReply struct {
	Has    bool     `troupe:"1"`
	Client liveness `troupe:"2"`
	// The other fields are the response to hasArgs.Player.
	Session     SessionRef `troupe:"3"`
	Device      string     `troupe:"4"`
	Opened      int64      `troupe:"5"`
	LastContact int64      `troupe:"6"`
	Grant       string     `troupe:"7"`
	Issued      int64      `troupe:"8"`
	Offline     bool       `troupe:"9"`
	// Moved names the session at the gate that has taken it over: hasArgs.Session, or
	// the last session of hasArgs.Player that has left this gate.
	Moved SessionRef `troupe:"10"`
	// Interrupted is set if the gate waits for the player to return.
	Interrupted interruptedSession `troupe:"11"`
}

// login returns what the reply has of the Identity of its session.
func (r *hasReply) login() *Identity {
	return &Identity{Device: r.Device, Issued: r.Issued, Opened: r.Opened, LastContact: r.LastContact}
}

// GateCall implements troupe.GateCall.
func (hasArgs) GateCall() {}

var hasMethod = &troupe.Method[hasArgs, hasReply]{
	Name: "Has", Number: 2,
	Invoke: func(_ context.Context, self any, args *hasArgs, reply *hasReply) error {
		if c, ok := troupe.Service[*Cluster](self.(*receiverActor)); ok {
			*reply = c.has(*args)
		}
		return nil
	},
}

// GateCall implements troupe.GateCall.
func (packet) GateCall() {}

// packetMethod delivers a packet. It asserts an interface, because naming
// receiverActor would create an initialization cycle.
var packetMethod = &troupe.Method[packet, struct{}]{
	Name: "Packet", Number: 4,
	AppendArgs: appendPacket, ParseArgs: parsePacket,
	Invoke: func(_ context.Context, self any, p *packet, _ *struct{}) error {
		self.(interface{ take(p packet) }).take(*p)
		return nil
	},
}

var receiverMethods = []troupe.AnyMethod{
	wakeMethod, hasMethod, missingMethod, packetMethod, leavingMethod, interruptedMethod, probeMethod,
	statusMethod, homeMethod, declarationMethod, endRouteMethod, typesMethod,
}

// TroupeMethods implements troupe.Dispatcher.
func (*receiverActor) TroupeMethods() []troupe.AnyMethod { return receiverMethods }
