// SPDX-License-Identifier: MIT

package gate

import "github.com/troupe-go/troupe/gate/internal/frame"

// An outbox holds what a session has for its client, in order:
//
//	    window (sequenced, not acknowledged)
//	|-------------------------------------------|
//	 1001  1002  1003  1004          1005  1006
//	                   1004  v  pong 1005  1006
//	                  |------------------------|
//	                    queue (not yet written)
//
// The queue also carries volatile pushes and control frames, which have no
// sequence number and are forgotten when the connection is lost.
//
// Invariants, used by the tests:
//
//	GB1 window holds exactly the sequence numbers (acked, next), without gaps.
//	GB2 the sequenced entries of queue are a suffix of window.
//	GB3 windowBytes and queueBytes are the sums of entry.cost.
//	GB4 largest is the cost of the largest reply in window, or 0.
//
// An outbox is only a data structure; the session applies the limits and starts
// the writers. The session's lock guards it.
type outbox struct {
	// volatileBytes is the part of queueBytes in volatile pushes. Only that part causes further ones to be dropped:
	// a frame that is dropped behind a large snapshot would cause the next snapshot.
	volatileBytes int

	windowBytes int
	queueBytes  int
	largest     int
	enqueued    int64  // about the bytes of all frames that have entered queue
	lost        uint64 // pushes dropped since the last Lost frame
	next        uint64 // sequence number of the next sequenced entry; starts at 1
	acked       uint64 // highest acknowledged
	window      []entry
	queue       []entry
	patches     bool // the connection's client reads frame.KindPatch
	patcher     frame.Patcher
}

// An entry is one frame without its header. body is shared between sessions
// and must not be changed.
type entry struct {
	seq  uint64 // zero: not sequenced
	kind frame.Kind
	raw  bool // body is a whole frame
	body []byte
}

// entryOverhead is what an entry costs beside its body.
const entryOverhead = 64

// frameOverhead is the usual size of a frame without its body.
const frameOverhead = frame.HeaderBytes + 2

func (e entry) cost() int { return len(e.body) + entryOverhead }

func (e entry) isVolatile() bool { return e.kind == frame.KindPush && e.seq == 0 }

// appendFrame appends the connection's next frame.
func (o *outbox) appendFrame(b []byte, e *entry) []byte {
	if e.raw {
		return append(b, e.body...)
	}
	if o.patches && e.isVolatile() {
		return o.patcher.Append(b, e.body)
	}
	return frame.AppendSequenced(b, e.kind, e.seq, e.body)
}

func newOutbox() outbox { return outbox{next: 1} }

// add appends a sequenced entry to window and, when a connection is there, to
// the queue.
func (o *outbox) add(kind frame.Kind, body []byte, attached bool) {
	e := entry{seq: o.next, kind: kind, body: body}
	o.next++
	o.window = append(o.window, e)
	o.windowBytes += e.cost()
	if kind == frame.KindReply {
		o.largest = max(o.largest, e.cost())
	}
	if attached {
		o.enqueue(e)
	}
}

// enqueue appends an entry to the queue only.
func (o *outbox) enqueue(e entry) {
	if e.isVolatile() {
		o.volatileBytes += e.cost()
	}
	o.queue = append(o.queue, e)
	o.queueBytes += e.cost()
	o.enqueued += int64(len(e.body) + frameOverhead)
}

// ack forgets the window up to seq. It reports false for a number that was
// never given out.
func (o *outbox) ack(seq uint64) bool {
	if seq >= o.next {
		return false
	}
	n, largest := 0, false
	for n < len(o.window) && o.window[n].seq <= seq {
		e := &o.window[n]
		o.windowBytes -= e.cost()
		largest = largest || e.kind == frame.KindReply && e.cost() == o.largest
		n++
	}
	o.window = dropFront(o.window, n)
	o.acked = max(o.acked, seq)
	if largest {
		o.findLargest()
	}
	return true
}

func (o *outbox) findLargest() {
	o.largest = 0
	for _, e := range o.window {
		if e.kind == frame.KindReply {
			o.largest = max(o.largest, e.cost())
		}
	}
}

// unread returns the bytes that count against the window's limit. It excludes
// the largest reply, because one reply may be as large as the node allows, even
// if the client reads fast.
func (o *outbox) unread() int { return o.windowBytes - o.largest }

// unwritten is unread for the queue's limit. It underestimates if the largest
// reply has already been written, but the window's limit then still bounds the
// queue.
func (o *outbox) unwritten() int { return o.queueBytes - o.largest }

// pop appends frames from the queue to b until limit bytes are reached, at
// least one if there is one.
func (o *outbox) pop(b []byte, limit int) []byte {
	n := 0
	for n < len(o.queue) && (n == 0 || len(b)+o.queue[n].cost() <= limit) {
		b = o.appendFrame(b, &o.queue[n])
		o.queueBytes -= o.queue[n].cost()
		if o.queue[n].isVolatile() {
			o.volatileBytes -= o.queue[n].cost()
		}
		n++
	}
	o.queue = dropFront(o.queue, n)
	return b
}

// disconnect forgets the queue; the window stays.
func (o *outbox) disconnect() {
	o.queue, o.queueBytes, o.volatileBytes, o.patcher = nil, 0, 0, frame.Patcher{}
}

// resume prepares the queue for a client that has received everything up to
// last. It reports false when the window cannot continue from there.
func (o *outbox) resume(last uint64) bool {
	if last < o.acked || !o.ack(last) {
		return false
	}
	o.disconnect()
	for _, e := range o.window {
		o.enqueue(e)
	}
	return true
}

// dropFront removes the first n entries. If none remain, it releases the array
// so that an idle session holds little memory. It keeps a very small array for
// the next frame.
func dropFront(list []entry, n int) []entry {
	clear(list[:n])
	if n < len(list) {
		return list[n:]
	}
	if cap(list) > 2 {
		return nil
	}
	return list[:0]
}
