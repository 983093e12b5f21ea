// SPDX-License-Identifier: MIT

// Asynchronous calls whose target has moved.
//
// The previous owner returns a blocking call to its caller, who has sent nothing since. The caller of a
// future has gone on sending, so its call is forwarded like a one-way message, with the caller's call
// number. The node that handles the call replies directly to the caller's node, because the previous
// owner may have stopped by then. Each node that forwards tells the caller's node where the call went,
// so that the call ends with the right connection.
//
//   - D12: An asynchronous call is never sent again, because later messages would overtake it. If it
//     cannot be delivered, it fails.

package troupe

import (
	"bytes"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/transport"
)

// replierOf returns the replier for a call that has come over a link. It reports false for a forwarded
// call from a node that may not forward it, which could otherwise end the calls of other nodes.
func (cl *cluster) replierOf(from transport.Link, msg *frame.Message) (r remoteReply, ok bool) {
	r = remoteReply{cl: cl, link: from, call: msg.Call, forClient: msg.Client, isAsync: msg.Async}
	if !isForwardedCall(msg) {
		return r, true
	}
	r.caller = msg.FromSession
	k := cl.byHash[msg.Kind]
	return r, k != nil && k.clustered && k.mayHost(from.Peer().Granted)
}

func isForwardedCall(msg *frame.Message) bool { return msg.Async && msg.Hops > 1 }

// asyncReplier returns the replier of an asynchronous call from another node, and nil for other messages.
func (m *meta) asyncReplier() *remoteReply {
	if r, ok := m.remote.(*remoteReply); ok && r.isAsync {
		return r
	}
	return nil
}

// callerSession returns the session of the node that has made the asynchronous call with meta m, or 0.
func (cl *cluster) callerSession(m *meta) uint64 {
	if m.fromSession != 0 {
		return m.fromSession
	}
	return cl.view.Load().session[m.asyncReplier().link.Peer().NodeID] // it had only just joined
}

// mayForward reports whether the call from another node with meta m is to be forwarded.
func (cl *cluster) mayForward(m *meta) bool {
	return m.asyncReplier() != nil && cl.callerSession(m) != 0
}

// forwardedTo tells the caller's node that its call was forwarded to a session.
func (r *remoteReply) forwardedTo(session uint64) {
	b := frame.Forwarded{Call: r.call, To: session}.Append(nil)
	_ = r.sendFrame(sendqueue.Options{Class: sendqueue.Control}, b) // the call then ends with this node's connection
}

// sendFrame sends a frame about the call to the caller's node. It may modify b.
func (r *remoteReply) sendFrame(how sendqueue.Options, b []byte) error {
	cl, meta := r.cl, transport.Meta{Key: r.call, Now: true}
	if r.caller == 0 {
		return sendAs(r.link, how, meta, b)
	}
	if b[0] == frame.TypeReply {
		b[0] = frame.TypeForwardedReply
	}
	if r.caller == cl.session.Load().Epoch() { // the target has moved to the caller's node
		return cl.onForwarded(nil, b)
	}
	caller := r.caller
	send := func(b []byte) error {
		link, err := cl.link(caller)
		if err != nil {
			return err
		}
		return sendAs(link.Link, how, meta, b)
	}
	if caller <= cl.meta.Applied() {
		return send(b)
	}
	kept := bytes.Clone(b)
	cl.whenApplied(caller, func() { _ = send(kept) }) // the call ends at its deadline
	return nil
}

// onForwarded handles a frame about a forwarded call of this node. from is nil if this node has made the frame.
func (cl *cluster) onForwarded(from transport.Link, b []byte) error {
	// Such frames come over several connections. The lock keeps one from ending the call, which is then
	// reused, while another changes its link.
	cl.forwarded.Lock()
	defer cl.forwarded.Unlock()
	if b[0] == frame.TypeForwarded {
		f, err := frame.ParseForwarded(b[1:])
		if err != nil {
			return err
		}
		if call := cl.forwardedCall(from, f.Call); call != nil {
			cl.followCall(call, from, f.To)
		}
		return nil
	}
	var p frame.Reply
	if err := frame.ParseReply(b[1:], &p); err != nil {
		return err
	}
	if call := cl.forwardedCall(from, p.Call); call != nil {
		session := cl.session.Load().Epoch()
		if from != nil {
			session = cl.view.Load().session[from.Peer().NodeID]
		}
		cl.applyReply(call, &p, session)
	}
	return nil
}

// forwardedCall returns the waiting asynchronous call with that number, if the node at the end of from
// may host its target. Otherwise it returns nil.
func (cl *cluster) forwardedCall(from transport.Link, number uint64) *call {
	call := callOf(cl.node.calls.Find(number))
	if call == nil || !call.isAsync.Load() || !call.IsWaiting() {
		return nil
	}
	target := call.target
	if target == nil || !target.kind.clustered {
		return nil
	}
	if from != nil && !target.kind.mayHost(from.Peer().Granted) {
		return nil
	}
	return call
}

// followCall records that from has forwarded call to a session. If that is this node, or if the reports
// of two nodes arrive in the wrong order, no connection ends the call any more, but only its deadline.
func (cl *cluster) followCall(call *call, from transport.Link, session uint64) {
	var next *peerLink
	if from != nil && call.link.Load().leadsTo(from) && session != cl.session.Load().Epoch() {
		next, _ = cl.link(session) // nil if this node does not know the session yet
	}
	call.link.Store(next)
}

// forwardDropped fails a call that this node has forwarded, but whose frame was never written.
func (cl *cluster) forwardDropped(to transport.Link, msg *frame.Message, reason error) {
	r := remoteReply{cl: cl, link: to, call: msg.Call, isAsync: true, caller: msg.FromSession}
	r.reply(nil, nil, &refusal{reason})
}
