// SPDX-License-Identifier: MIT

// The send queue to another node, and what happens when it is full.
//
// Each class of traffic has its own space in the queue; see package sendqueue. A sender whose new
// message does not fit gets ErrBackpressure. A message that this node has accepted waits in its cell
// instead (waitForSpace). A reply cannot wait, so no handler begins while too many replies to its
// caller's node are queued (postponeCall). cluster_held.go bounds the messages that wait in cells.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/transport"
)

// dividedLink has the methods that the links of a transport.Endpoint offer only to the cluster.
// Other links have one class.
type dividedLink interface {
	SendAs(how sendqueue.Options, m transport.Meta, frame []byte) error
	IsFull(class sendqueue.Class) bool
	IsEmpty() bool
}

// sendAs queues a frame on the lane of messages. link must be the transport's link, not a peerLink.
func sendAs(link transport.Link, how sendqueue.Options, m transport.Meta, frame []byte) error {
	if divided, ok := link.(dividedLink); ok {
		return divided.SendAs(how, m, frame)
	}
	m.Lane = transport.LaneMessages
	return link.Send(m, frame)
}

func isFull(link transport.Link, class sendqueue.Class) bool {
	divided, ok := link.(dividedLink)
	return ok && divided.IsFull(class)
}

func (l *peerLink) send(class sendqueue.Class, m transport.Meta, frame []byte) error {
	return sendAs(l.Link, sendqueue.Options{Class: class}, m, frame)
}

func (l *peerLink) isFull(class sendqueue.Class) bool { return isFull(l.Link, class) }

func (l *peerLink) hasQueuedFrames() bool {
	divided, ok := l.Link.(dividedLink)
	return ok && !divided.IsEmpty()
}

// gateKind is the pool through which package gate sends pushes to another node.
const gateKind = "gate"

// oneWayClass returns the class of a new one-way message to an actor of the kind.
func (k *kind) oneWayClass(method int32) sendqueue.Class {
	isTopic := isTopicMethod(method)
	switch {
	case isTopic && !k.clustered:
		return sendqueue.Topics
	case isTopic, k.overflow == Wait:
		return sendqueue.Held
	case k.class == classPool && k.name == gateKind:
		return sendqueue.Pushes
	}
	return sendqueue.OneWay
}

func isTopicMethod(method int32) bool {
	return method == topicMessageNumber || method == topicControlNumber
}

// callClass returns the class of a call.
func callClass(method int32) sendqueue.Class {
	if method == flushNumber || method == topicHandOverNumber || method == txProbeNumber {
		return sendqueue.Control
	}
	return sendqueue.Calls
}

// errQueueFull is the error of a send that was not attempted, because its class is full.
var errQueueFull error = &linkError{ErrBackpressure, transport.ErrBackpressure}

// isQueueFull reports whether a send failed because of the send queue.
func isQueueFull(err error) bool { return err != nil && errors.Is(err, transport.ErrBackpressure) }

// limitWarning lets a warning be logged once in loglimit.Every. It takes no lock, because all senders
// check it while a limit is reached.
type limitWarning struct{ next atomic.Int64 }

func (w *limitWarning) isDue(now int64) bool {
	next := w.next.Load()
	return now >= next && w.next.CompareAndSwap(next, now+int64(loglimit.Every))
}

const queueRemedy = "send less to that node, give the receivers of streams OnFull(Wait), or raise QueueBytes in ClusterConfig.Transport"

// warnIfQueueFull logs that the send queue has refused a new message for c, if err says so.
func (c *cell) warnIfQueueFull(link *peerLink, err error) {
	if isQueueFull(err) {
		c.kind.node.cluster.warnOfFullQueue(link, "kind", c.kind.name)
	}
}

func (cl *cluster) warnOfFullQueue(link *peerLink, key, receiver string) {
	if link.queueWarning.isDue(cl.node.now()) {
		cl.log.Warn("troupe: send queue full, message refused", "to", link.Peer().NodeID, key, receiver, "remedy", queueRemedy)
	}
}

// waitForSpace holds the messages of a remote cell while their class of the send queue is full. It is
// called on the turn.
func (c *cell) waitForSpace() {
	cl, link := c.kind.node.cluster, c.extra().link
	c.state = waitsOwner
	c.where.Store(whereLost)
	link.mu.Lock()
	isFirst := link.needSpace == nil
	if isFirst {
		link.needSpace = make(map[*cell]struct{})
	}
	link.needSpace[c] = struct{}{}
	link.mu.Unlock()
	if isFirst {
		cl.spawn(func() { cl.wakeForSpace(link) })
	}
}

// In each spacePeriod in which the queue has space, at most spaceWakes cells try again. If all did,
// most would find the queue full.
const (
	spacePeriod = time.Millisecond
	spaceWakes  = 256
)

// wakeForSpace wakes the cells of waitForSpace until none is left. The queue of a link that is
// closed or unreachable is emptied, so those cells are woken too.
func (cl *cluster) wakeForSpace(link *peerLink) {
	for more := true; more && cl.sleep(spacePeriod); {
		if link.isFull(sendqueue.Held) {
			continue
		}
		var cells []*cell
		cells, more = link.takeNeedingSpace()
		for _, c := range cells {
			c.pushSystem((*cell).recheckOwner)
		}
	}
}

// takeNeedingSpace removes cells from needSpace. Their order is random, so that the backlog of one
// actor cannot keep the others waiting.
func (l *peerLink) takeNeedingSpace() (cells []*cell, more bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.needSpace {
		if len(cells) == spaceWakes {
			return cells, true
		}
		cells = append(cells, c)
		delete(l.needSpace, c)
	}
	l.needSpace = nil
	return cells, false
}

// blockSender waits until mayGoOn reports true, and reports false if the sender's time ends first.
// ctx and the sending actor from may be nil.
func (n *Node) blockSender(ctx context.Context, from *cell, mayGoOn func() bool) bool {
	ctx, cancel := n.waitContext(ctx)
	defer cancel()
	if from != nil {
		from.turn.handOn()
	}
	ticker := time.NewTicker(admitEvery)
	defer ticker.Stop()
	for !mayGoOn() {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// repliesAreBehind reports whether m is that of a call from a node for which too many replies are queued.
func (m *meta) repliesAreBehind() bool {
	r, ok := m.remote.(*remoteReply)
	return ok && isFull(r.link, sendqueue.Replies)
}

// postponePause is the time after which a caller's node repeats a postponed call.
const postponePause = 50 * time.Millisecond

var errRepliesBehind = fmt.Errorf("%w: too many replies wait for the caller's node", ErrBackpressure)

// postponeCall returns e to its caller if its reply might not fit into the send queue, and reports
// whether it did. The caller's node repeats a blocking call. An asynchronous call fails instead,
// because it would lose its place among its sender's messages.
func (c *cell) postponeCall(e *envelope) bool {
	if e.meta == nil || !e.meta.repliesAreBehind() || callClass(e.m.Info().Number) == sendqueue.Control {
		return false
	}
	cl, r := c.kind.node.cluster, e.meta.remote.(*remoteReply)
	isAsync := !e.meta.from.IsZero() && e.meta.chain == nil
	if isAsync {
		cl.node.repeats.Warn(cl.log, "troupe: send queue full, call refused", "from", r.link.Peer().NodeID, "actor", c.ref(), "remedy", replyRemedy)
		e.refused(errRepliesBehind)
		return true
	}
	r.leave()
	_ = replyLater(r.link, r.call, postponePause) // the call ends with the connection
	e.m.drop(*e)
	*e = envelope{}
	return true
}

const replyRemedy = "return smaller results, or raise QueueBytes in ClusterConfig.Transport"

// errReplyLost has an unknown outcome for the caller. ErrBackpressure would say that a retry is safe.
var errReplyLost = fmt.Errorf("%w: the handler has run, but the send queue to the caller's node has no space for its reply", ErrUnreachable)

// reportLost reports a reply of m that did not fit into the send queue. m may be nil.
func (r *remoteReply) reportLost(m erased) {
	n := r.cl.node
	letter := DeadLetter{Reason: ErrBackpressure}
	if r.target != nil && m != nil {
		letter.To, letter.Method = r.target.ref(), m.Info().Name
		r.target.kind.count(CountDropFull, 1)
		n.deadLetter(letter)
	}
	n.repeats.Warn(n.log, "troupe: send queue full, reply lost", "to", r.link.Peer().NodeID, "actor", letter.To, "method", letter.Method,
		"remedy", replyRemedy)
}
