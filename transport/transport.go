// SPDX-License-Identifier: MIT

package transport

import (
	"context"
	"encoding"
	"net"
	"sync/atomic"
)

// Lane names one of the independent connections between two nodes. Frames of
// different lanes have no order between them.
type Lane uint8

// The lanes. Their numbers are on the wire.
const (
	// LaneControl is for small urgent frames: leases, forwarding to the leader.
	LaneControl Lane = iota
	// LaneMessages is for actor messages and replies.
	LaneMessages
	// LaneBulk is for hand-off state, snapshots and other background transfers.
	LaneBulk

	laneCount = 3
)

// String returns the name of the lane.
func (l Lane) String() string {
	switch l {
	case LaneControl:
		return "control"
	case LaneMessages:
		return "messages"
	case LaneBulk:
		return "bulk"
	}
	return "unknown lane"
}

// Peer is the identity of one incarnation of a node.
type Peer struct {
	// NodeID is the name of the node, unique in its cluster: 1 to 128 letters,
	// digits, '.', '_' or '-'.
	NodeID string

	// Incarnation distinguishes starts of the process. It is never zero. A node chooses a new
	// value at every start. With NewestWins as Config.Admit, later values must be larger.
	Incarnation uint64

	// ClusterID names the cluster: 1 to 64 characters of the same set.
	ClusterID string

	// Roles are the services this node may use and the kinds it may host.
	Roles []string

	// Granted lists the roles in the peer's certificate, which may include roles that are not
	// in Roles. In dev mode it equals Roles. Link.Peer, PeerOf and PeerEvent.Peer set it. It is
	// ignored in Config.Self.
	Granted []string

	// Addr is where others reach the node; empty when it only dials.
	Addr string
}

// Meta holds the options for sending one frame.
type Meta struct {
	// Lane is the connection to use. An invalid value means LaneMessages.
	Lane Lane

	// Key orders frames: frames of one link, lane and key are delivered in the
	// order they were accepted (invariant T1). Between different keys only a
	// frame larger than one chunk may be overtaken. Callers use a hash of
	// (sending actor, receiving actor).
	Key uint64

	// Now makes the calling goroutine write the frame if the connection is idle. That saves a
	// goroutine switch, costs the caller a system call (about 5 µs) and never blocks. Set it
	// when the caller is about to wait for the response, but not for a stream of one-way sends.
	Now bool

	// Over, if not nil, closes this route: once it is true, Send returns ErrOver. A caller that
	// sets it and then sends a final frame with the same Lane and Key knows that no frame
	// guarded by it follows that one.
	Over *atomic.Bool
}

// Transport is one node's endpoint in the cluster. Endpoint implements it.
type Transport interface {
	// Self is the local identity, with Addr filled in.
	Self() Peer

	// Start sets the handler and starts accepting connections. It must be called once.
	Start(h Handler) error

	// Connect returns the link to a node, and creates the link if necessary. It never blocks:
	// the connection is opened in the background. A zero Incarnation accepts the first
	// incarnation that responds, and the link then stays bound to it. With an empty Addr, the
	// link waits for the peer to dial.
	Connect(to Peer) (Link, error)

	// Stream opens the named byte-stream service on the endpoint's listener. Connections that
	// peers dial under that name arrive at the returned Listener. Config.Services controls
	// access.
	Stream(service string) (net.Listener, DialFunc, error)

	// Close flushes for up to Config.CloseTimeout, notifies the peers, closes all connections
	// and waits for every goroutine. It must not be called from the Handler.
	Close() error
}

// DialFunc opens a stream to the node at addr, or fails with an error that
// wraps one of this package's sentinels.
type DialFunc func(ctx context.Context, addr string) (net.Conn, error)

// Link sends to one incarnation of one node. It outlives connections: it
// redials, and keeps what was accepted but not written. All methods are safe
// for concurrent use.
type Link interface {
	// Peer is the remote identity. Before the first connection it holds what
	// Connect was given.
	Peer() Peer

	// Send copies frame into the queue and returns without blocking. An error
	// means that no byte of it was or will be sent (ErrBackpressure,
	// ErrPeerUnreachable, ErrClosed, ErrFrameTooLarge). Nil means accepted:
	// either it is written to the connection, or Handler.HandleDrop gets it.
	// What was written may still be lost when the connection breaks; see
	// PeerEvent.
	Send(m Meta, frame []byte) error

	// SendAppend is Send without the copy: a encodes itself straight into the
	// connection's buffer, under the queue's lock. AppendBinary must be quick,
	// must only append to its argument and must not use the link. Its error is
	// returned as is and nothing is sent.
	SendAppend(m Meta, a encoding.BinaryAppender) error

	// Wait blocks until less than half of the lane's queue is used, the link
	// is closed or ctx ends.
	Wait(ctx context.Context, lane Lane) error

	// Refuse closes the connection of a lane after the Handler received invalid data from it,
	// and sends the peer the reason ErrMalformed. It does not block: the connection closes when
	// the data already read has been handled. The link remains, and reconnects.
	Refuse(lane Lane)

	// Close drops the connections and the queue; reason is what the events and
	// later sends report (nil means ErrClosed).
	Close(reason error)
}

// Handler receives frames and events. Calls for one link and lane are sequential. Calls for
// different links or lanes are concurrent. The methods must not block, because they run on the
// connection's reader.
type Handler interface {
	// HandleFrame takes one frame. The slice is valid only during the call.
	// Frames sent back on the same lane meanwhile are held and leave in one
	// write after HandleBatchEnd.
	HandleFrame(from Link, lane Lane, frame []byte)

	// HandleBatchEnd is called when everything read so far has been handled
	// and the reader is about to wait.
	HandleBatchEnd(from Link, lane Lane)

	// HandleDrop reports a frame that Send accepted and that certainly was not
	// delivered. The slice is valid only during the call, which may be made on
	// any goroutine, also from within Send or Link.Close.
	HandleDrop(to Link, lane Lane, frame []byte, reason error)

	// HandlePeer reports a connection coming up or going down.
	HandlePeer(ev PeerEvent)
}

// BatchHandler is a Handler that receives all frames of one read together, so that it can do
// shared lookups once.
type BatchHandler interface {
	Handler

	// HandleFrames is called instead of HandleFrame, with at least one frame,
	// in the order in which they arrived; the same rules hold. frames and what
	// it refers to are valid only during the call. With Config.Intercept each
	// frame goes to HandleFrame.
	HandleFrames(from Link, lane Lane, frames [][]byte)
}

// PeerEvent reports a change of one lane of a link. Frames written before a lane went down may
// or may not have been delivered, so the outcome of outstanding calls on that lane is unknown.
type PeerEvent struct {
	Link Link
	Peer Peer // the current or former remote end
	Lane Lane
	Up   bool
	Err  error // why it went down: a *ConnError
}

// Network makes the connections under an Endpoint. TCP is the default; package
// transport/memory has one for tests.
type Network interface {
	Listen(ctx context.Context, addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
}

// Interceptor sees every whole frame between the decoder and the Handler. It
// exists for fault injection: deliver may be called any number of times, now
// or later, on any goroutine; after the endpoint closed it does nothing.
type Interceptor interface {
	Intercept(from, to string, lane Lane, frame []byte, deliver func(frame []byte))
}

var _ Transport = (*Endpoint)(nil)
