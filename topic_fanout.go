// SPDX-License-Identifier: MIT

// Sending a message of an actor topic to many subscribers on another node in one frame.
//
// The frame stands for one ordinary message to each of its receivers, and the receiving node delivers
// each as such (see fanIn). The publisher holds the turns of their remote cells until the frame is queued,
// as a barrier, so each message has the same place as if its cell had sent it (D5). A subscriber whose cell
// is busy or holds messages gets its own message instead.

package troupe

import (
	"fmt"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/transport"
)

// fanOut is the state of one Publish.
type fanOut struct {
	cl      *cluster
	owner   *cell
	head    frame.Message // without a target
	message topicMessage
	groups  map[*peerLink]*fanOutGroup
	isSent  []bool // for each subscriber: a frame has its message
	sent    int
	checked *kind // the last kind that has passed hasHandler
}

// fanOutGroup has the subscribers of one frame.
type fanOutGroup struct {
	members   []fanOutMember
	receivers []byte // encoded
}

type fanOutMember struct {
	index int // of the subscriber
	cell  *cell
	epoch uint64 // frame.Receiver.Epoch
}

// receiverBytes is how far a frame's list of receivers may exceed MaxMessageBytes. The transport's
// limit allows for that.
const receiverBytes = 32 << 10

// fanOut sends message to the subscribers on other nodes that can share frames, and reports which those are.
// left is the number of the others. It is called on the owner's turn.
func (cl *cluster) fanOut(owner *cell, subscribers []subscriber, message topicMessage, trace *TraceContext) (isSent []bool, left int) {
	f := fanOut{cl: cl, owner: owner, message: message, head: frame.Message{
		Method: topicMessageNumber, Hops: 1, From: frameRefOf(message.Owner), FromEpoch: owner.epoch.Load(), Trace: (*frame.Trace)(trace),
	}}
	f.isSent = make([]bool, len(subscribers))
	for i := range subscribers {
		f.add(i, &subscribers[i].Actor)
	}
	for link := range f.groups {
		f.send(link)
	}
	return f.isSent, len(subscribers) - f.sent
}

// add puts a subscriber into the group of its node, if that is possible.
func (f *fanOut) add(index int, actor *Ref) {
	k := f.cl.node.kindOf(actor.Kind)
	isLocal := !k.clustered && (actor.Node == "" || actor.Node == f.cl.node.name)
	if isLocal || !f.hasHandler(k) {
		return
	}
	c, err := k.resolve(*actor)
	if err != nil {
		return
	}
	link, receiver := c.takeForFanOut()
	if link == nil {
		return
	}
	g := f.groupOf(link)
	g.members = append(g.members, fanOutMember{index, c, receiver.Epoch})
	g.receivers = receiver.Append(g.receivers)
	if len(g.receivers) >= f.cl.node.cfg.MaxMessageBytes+receiverBytes {
		f.send(link)
	}
}

// hasHandler reports whether k has the built-in handler of topic messages.
func (f *fanOut) hasHandler(k *kind) bool {
	if k != f.checked && k.byNumber[topicMessageNumber] == erased(&topicMessageMethod.core) {
		f.checked = k
	}
	return k == f.checked
}

func (f *fanOut) groupOf(link *peerLink) *fanOutGroup {
	if g := f.groups[link]; g != nil {
		return g
	}
	g, ok := f.cl.node.actorTopics.groups.Get().(*fanOutGroup)
	if !ok {
		g = new(fanOutGroup)
	}
	if f.groups == nil {
		f.groups = make(map[*peerLink]*fanOutGroup)
	}
	f.groups[link] = g
	return g
}

// takeForFanOut returns the link to the node of c's actor, and its entry in a frame. The caller then has
// the turn of a clustered cell. The link is nil if the actor needs its own message.
func (c *cell) takeForFanOut() (*peerLink, frame.Receiver) {
	receiver := frame.Receiver{Kind: c.kind.hash, ID: c.key.ID, Name: c.name()}
	if !c.kind.clustered {
		return c.foreignFanOutLink(), receiver
	}
	c.routeAhead()
	x := c.takeRemote()
	if x == nil {
		return nil, receiver
	}
	receiver.Epoch, receiver.Way = x.toEpoch(), x.route
	return x.link, receiver
}

func (c *cell) foreignFanOutLink() *peerLink {
	cl, x := c.kind.node.cluster, c.extra()
	link, err := cl.link(cl.view.Load().session[x.foreign])
	if err != nil {
		return nil
	}
	if window := x.window.Load(); window != nil {
		if _, full := window.full(link); full {
			return nil
		}
	}
	return link
}

// routeAhead makes a new, empty cell remote if the directory names another owner. The cells of
// subscribers are removed between rare messages.
func (c *cell) routeAhead() {
	if c.where.Load() != whereUnknown || !c.tryAcquire() {
		return
	}
	defer c.leaveTurn()
	cl, x := c.kind.node.cluster, c.extra()
	isUnused := c.state == stateFresh && x.link == nil && x.session == nil && x.stopping == nil && len(x.again) == 0
	owner, isOwned := c.lookup()
	s := cl.session.Load()
	if !isUnused || !isOwned || owner.Session == s.Epoch() || s.Gate() == core.GateFenced {
		return
	}
	if link, err := cl.link(owner.Session); err == nil {
		c.routeTo(link, owner)
	}
}

// send sends the frame of one group, and ends the turns of its cells.
func (f *fanOut) send(link *peerLink) {
	g := f.groups[link]
	delete(f.groups, link)
	f.owner.noteSentOver(link.bit())
	e, w := envelopeOf(topicMessageMethod, f.message), f.cl.buffer()
	b, err := e.m.encodeArgs(frame.AppendFanOutHead(w.b[:0], len(g.members), g.receivers, &f.head), e)
	e.m.drop(e)
	if err == nil {
		err = sendAs(link.Link, sendqueue.Options{Class: sendqueue.Topics, Barrier: true}, transport.Meta{}, b)
	}
	w.keep(b)
	f.cl.done(w)
	for _, m := range g.members {
		f.isSent[m.index] = err == nil
		if err == nil && m.cell.kind.overflow == Wait {
			m.cell.sentAhead(link, m.epoch, len(f.message.Body))
		}
		if m.cell.kind.clustered {
			if x := m.cell.extra(); x.unused.Load() != 0 {
				x.unused.Store(0)
			}
			m.cell.leaveTurn()
		}
	}
	if err == nil {
		f.sent += len(g.members)
	}
	clear(g.members)
	g.members, g.receivers = g.members[:0], g.receivers[:0]
	f.cl.node.actorTopics.groups.Put(g)
}

// onFanOut delivers the messages of a frame. They share their body. It runs on a connection's reader.
func (cl *cluster) onFanOut(from transport.Link, b []byte) error {
	f, err := frame.ParseFanOut(b)
	if err != nil {
		return err
	}
	if f.Message.Method != topicMessageNumber {
		return fmt.Errorf("%w: handler %d for several receivers", frame.ErrMalformed, f.Message.Method)
	}
	decoded, err := topicMessageMethod.untyped().decodeArgs(f.Message.Args)
	if err != nil {
		return err
	}
	r := fanIn{cl: cl, from: from, shared: argsOf(topicMessageMethod, &decoded).shareAmong(f.Count)}
	decoded.m.drop(decoded)
	var failed error
	for msg := range f.Messages {
		if err := r.receive(msg); err != nil {
			if err := cl.refuseOneWay(msg, err); err != nil {
				failed = err
			}
		}
	}
	return failed
}

// fanIn is the state of the delivery of one frame. Only the key, the epoch and the route differ between
// the receivers of one kind. So the checks of one hold for the next, as in a streak.
type fanIn struct {
	cl     *cluster
	from   transport.Link
	shared envelope

	// These describe the last message that has passed cluster.accept.
	kind *kind
	meta *meta
	seen streakView
}

// receive is onMessage for one receiver.
func (r *fanIn) receive(msg *frame.Message) error {
	now := r.cl.streakView()
	isChecked := r.kind != nil && r.kind.hash == msg.Kind && r.seen == now
	if !isChecked || r.cl.fences.stripeOf(r.meta.from).recheck(r.meta) != nil {
		if err := r.check(*msg, now); err != nil {
			return err
		}
	}
	c, err := r.kind.resolve(Ref{ID: msg.ID, Name: msg.Name})
	if err != nil {
		return err
	}
	head := *r.meta
	head.toEpoch, head.route = msg.Epoch, msg.Way
	e := r.shared
	e.meta = c.incomingMeta(&head)
	return r.cl.receive(c, e)
}

func (r *fanIn) check(msg frame.Message, now streakView) error {
	msg.Args = nil
	e, c, err := r.cl.accept(r.from, &msg)
	if err != nil {
		return err
	}
	e.m.drop(e)
	if e.m != r.shared.m {
		return fmt.Errorf("%w: %s has its own handler %d", ErrUnknownMethod, c.kind.name, topicMessageNumber)
	}
	r.kind, r.meta, r.seen = c.kind, e.meta, now
	return nil
}

// lostFanOut reports the messages of a frame that reaches none of its receivers.
func (cl *cluster) lostFanOut(b []byte, reason error) {
	f, err := frame.ParseFanOut(b)
	if err != nil {
		return
	}
	for msg := range f.Messages {
		if k := cl.byHash[msg.Kind]; k != nil {
			k.lostFrame(msg, reason)
		}
	}
}
