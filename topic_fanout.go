// SPDX-License-Identifier: MIT

// Sending a message of an actor topic to many subscribers on another node in one frame.
//
// The frame stands for one ordinary message to each of its receivers, and the receiving node checks and
// delivers each as such. The publisher holds the turns of their remote cells until the frame is queued,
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
	others  []subscriber // those that need their own message
}

// fanOutGroup has the subscribers of one frame.
type fanOutGroup struct {
	members   []fanOutMember
	receivers []byte // encoded
}

type fanOutMember struct {
	subscriber
	cell  *cell
	epoch uint64 // frame.Receiver.Epoch
}

// receiverBytes is how far a frame's list of receivers may exceed MaxMessageBytes. The transport's
// limit allows for that.
const receiverBytes = 32 << 10

// fanOut sends message to the subscribers on other nodes that can share frames, and returns all others.
// It reuses the memory of subscribers. It is called on the owner's turn.
func (cl *cluster) fanOut(owner *cell, subscribers []subscriber, message topicMessage, trace *TraceContext) []subscriber {
	f := fanOut{cl: cl, owner: owner, message: message, head: frame.Message{
		Method: topicMessageNumber, Hops: 1, From: frameRefOf(message.Owner), FromEpoch: owner.epoch.Load(), Trace: (*frame.Trace)(trace),
	}}
	others := subscribers[:0]
	for _, s := range subscribers {
		if !f.add(s) {
			others = append(others, s)
		}
	}
	for link := range f.groups {
		f.send(link)
	}
	return append(others, f.others...)
}

// add puts s into the group of its node, and reports whether that is possible.
func (f *fanOut) add(s subscriber) bool {
	k := f.cl.node.kindOf(s.Actor.Kind)
	isLocal := !k.clustered && (s.Actor.Node == "" || s.Actor.Node == f.cl.node.name)
	if isLocal || k.byNumber[topicMessageNumber] != erased(&topicMessageMethod.core) {
		return false
	}
	c, err := k.resolve(s.Actor)
	if err != nil {
		return false
	}
	link, receiver := c.takeForFanOut()
	if link == nil {
		return false
	}
	g := f.groups[link]
	if g == nil {
		if f.groups == nil {
			f.groups = make(map[*peerLink]*fanOutGroup)
		}
		g = new(fanOutGroup)
		f.groups[link] = g
	}
	g.members = append(g.members, fanOutMember{s, c, receiver.Epoch})
	g.receivers = receiver.Append(g.receivers)
	if len(g.receivers) >= f.cl.node.cfg.MaxMessageBytes+receiverBytes {
		f.send(link)
	}
	return true
}

// takeForFanOut returns the link to the node of c's actor, and its entry in a frame. The caller then has
// the turn of a clustered cell. The link is nil if the actor needs its own message.
//
// Mixed clusters: that includes actors on nodes of 3ea76194 and earlier. Release 1.1 may delete the checks
// of features.fanOut.
func (c *cell) takeForFanOut() (*peerLink, frame.Receiver) {
	receiver := frame.Receiver{Ref: frame.Ref{Kind: c.kind.hash, ID: c.key.ID, Name: c.name()}}
	if !c.kind.clustered {
		return c.foreignFanOutLink(), receiver
	}
	c.routeAhead()
	x := c.takeRemote()
	if x == nil {
		return nil, receiver
	}
	if !x.link.features.fanOut {
		c.leaveTurn()
		return nil, receiver
	}
	receiver.Epoch, receiver.Way = x.toEpoch(), x.route
	return x.link, receiver
}

func (c *cell) foreignFanOutLink() *peerLink {
	cl, x := c.kind.node.cluster, c.extra()
	link, err := cl.link(cl.view.Load().session[x.foreign])
	if err != nil || !link.features.fanOut {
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
	w.b = b[:0]
	f.cl.done(w)
	for _, m := range g.members {
		if err != nil {
			f.others = append(f.others, m.subscriber)
		} else if m.cell.kind.overflow == Wait {
			m.cell.sentAhead(link, m.epoch, len(f.message.Body))
		}
		if m.cell.kind.clustered {
			m.cell.extra().unused.Store(0)
			m.cell.leaveTurn()
		}
	}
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
	message := *argsOf(topicMessageMethod, &decoded)
	decoded.m.drop(decoded)
	message.sharedBy = f.Count
	var failed error
	for msg := range f.Messages {
		if err := cl.receiveShared(from, *msg, message); err != nil {
			if err := cl.refuseOneWay(msg, err); err != nil {
				failed = err
			}
		}
	}
	return failed
}

// receiveShared is onMessage for one receiver, whose arguments are decoded already.
func (cl *cluster) receiveShared(from transport.Link, msg frame.Message, message topicMessage) error {
	msg.Args = nil
	fences := cl.fences.version.Load()
	e, c, err := cl.accept(from, &msg)
	if err != nil {
		return err
	}
	args := argsOf(topicMessageMethod, &e)
	if args == nil {
		e.m.drop(e)
		return fmt.Errorf("%w: %s has its own handler %d", ErrUnknownMethod, c.kind.name, topicMessageNumber)
	}
	*args = message
	return cl.receive(c, e, fences)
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
