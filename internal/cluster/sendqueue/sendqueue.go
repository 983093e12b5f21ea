// SPDX-License-Identifier: MIT

// Package sendqueue divides the send queue to another node among the classes of traffic.
//
// Each class has its own limit, so no class can take the space of another. All classes share one
// order, because a call must not overtake its sender's one-way messages.
package sendqueue

// Class is a kind of traffic.
type Class uint8

// The classes, and what the node does with a frame that does not fit.
const (
	OneWay  Class = iota // new one-way messages; the sender gets an error
	Held                 // one-way messages that wait for space instead
	Pushes               // messages for a gateway, which reports their loss to its clients
	Topics               // messages of actor topics, which then wait as Held if they can
	Calls                // a new call gets an error, and an accepted one waits
	Replies              // results of handlers; no handler begins while this class is full
	Control              // the cluster's own messages, and replies without a result

	// Classes is the number of classes.
	Classes = iota
)

// Options says how a frame is queued. The zero value is that of transport.Link.Send.
type Options struct {
	Class Class
	// Barrier keeps the frame in order with the frames of all keys. Other frames are ordered only
	// within their key if they are large.
	Barrier bool
}

// Usage is an amount of queued frames.
type Usage struct{ Bytes, Frames int }

// minControlBytes keeps the cluster working if the limit of the queue is very small.
const minControlBytes = 16 << 20

// IsFull reports whether the senders of a class should wait. limit is that of transport.Config.
func (c Class) IsFull(used, limit Usage) bool {
	switch c {
	case Topics, Calls:
		return used.Bytes/4 >= limit.Bytes
	case Replies:
		return used.Bytes/8 >= limit.Bytes
	case Control:
		return used.Bytes >= max(limit.Bytes, minControlBytes)
	}
	return used.Bytes >= limit.Bytes || used.Frames >= limit.Frames
}

// Admits reports whether a frame of n bytes fits. Except in OneWay, the last frame may exceed the
// limit, so that small frames cannot keep a large one out.
func (c Class) Admits(n int, used, limit Usage) bool {
	switch c {
	case OneWay:
		return used.Frames == 0 || (used.Bytes+n <= limit.Bytes && used.Frames < limit.Frames)
	case Replies: // the second half is for the handlers that have begun
		return used.Bytes/16 < limit.Bytes
	}
	return !c.IsFull(used, limit)
}
