// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/sleep"
)

// raftStream is a raft.StreamLayer on a Stream. Each connection starts with a preamble that names
// the cluster, so that a voter of another cluster, or a stray client, never reaches Raft. The
// Stream does the authentication.
type raftStream struct {
	Stream
	cluster *atomic.Pointer[core.ClusterID] // zero: not known yet
	moved   movedVoters

	// conns holds the open connections of both directions. raftStream must close them, because
	// Raft's transport pools some and blocks on others forever.
	mu    sync.Mutex
	conns map[*streamConn]struct{} // nil once shut
	muted time.Time                // no connections before this instant

	ctx    context.Context // ends with shut
	cancel context.CancelFunc
}

func newRaftStream(s Stream, cluster *atomic.Pointer[core.ClusterID]) *raftStream {
	ctx, cancel := context.WithCancel(context.Background())
	return &raftStream{Stream: s, cluster: cluster, conns: map[*streamConn]struct{}{}, ctx: ctx, cancel: cancel}
}

// shut closes all connections and refuses new ones: a halted node neither
// dials nor answers.
func (s *raftStream) shut() {
	s.cancel()
	s.mu.Lock()
	conns := s.conns
	s.conns = nil
	s.mu.Unlock()
	for c := range conns {
		_ = c.Conn.Close()
	}
}

// mute disconnects this node from the other voters for d. A leader that cannot commit uses it to
// step down. Raft has no call for that, and a leadership transfer needs a follower that replicates.
// An isolated leader loses its leader lease, and the others elect a new one, even if its main loop
// is blocked on the disk.
func (s *raftStream) mute(d time.Duration) {
	s.mu.Lock()
	s.muted = time.Now().Add(d)
	conns := make([]*streamConn, 0, len(s.conns))
	for c := range s.conns {
		conns = append(conns, c)
	}
	s.mu.Unlock()
	for _, c := range conns {
		_ = c.Close()
	}
}

// Disconnect closes a voter's Raft connections. Raft dials again.
func (n *Node) Disconnect() {
	if n.stream != nil {
		n.stream.mute(0)
	}
}

// track owns conn from now on.
func (s *raftStream) track(conn net.Conn) (*streamConn, error) {
	c := &streamConn{Conn: conn, s: s}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conns == nil || time.Now().Before(s.muted) {
		return nil, errors.Join(ErrClosed, conn.Close())
	}
	s.conns[c] = struct{}{}
	return c, nil
}

const (
	preambleMagic   = "TRPRAFT1"
	preambleTimeout = 5 * time.Second
	dialFor         = 3 * time.Second
	dialPause       = 50 * time.Millisecond
)

var errPreamble = errors.New("metastore: not a raft peer of this cluster")

// Dial implements raft.StreamLayer. addr is a result of voterAt. Dial retries for up to dialFor
// before it fails. Raft doubles its backoff after each failed replication attempt, up to 10 s, even
// after heartbeats succeed again. During that backoff the leader stays in office but cannot commit.
// Failing slowly keeps the backoff short.
func (s *raftStream) Dial(addr raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(s.ctx, dialFor)
	defer cancel()
	conn, err := s.reach(ctx, addr)
	for err != nil && ctx.Err() == nil {
		sleep.For(ctx, dialPause)
		conn, err = s.reach(ctx, addr)
	}
	if err != nil {
		return nil, fmt.Errorf("metastore: dial %s: %w", addr, err)
	}
	if err := s.greet(conn, timeout); err != nil {
		return nil, errors.Join(fmt.Errorf("metastore: preamble to %s: %w", addr, err), conn.Close())
	}
	return s.track(conn)
}

// reach dials a voter: first at the address where search found it, if any, and then at its
// configured address.
func (s *raftStream) reach(ctx context.Context, voter raft.ServerAddress) (net.Conn, error) {
	id, addr := splitVoter(voter)
	if found := s.moved.get(id); found != "" && found != addr {
		short, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		if conn, err := s.Stream.Dial(short, id, found); err == nil {
			return conn, nil
		}
		s.moved.forget(id, found)
	}
	return s.Stream.Dial(ctx, id, addr)
}

func (s *raftStream) greet(conn net.Conn, timeout time.Duration) error {
	if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	cluster := *s.cluster.Load()
	if _, err := conn.Write(append([]byte(preambleMagic), cluster[:]...)); err != nil {
		return err
	}
	return conn.SetDeadline(time.Time{})
}

// Accept implements net.Listener. The first Read checks the preamble, in Raft's goroutine for the
// connection, so that a silent client does not block Accept.
func (s *raftStream) Accept() (net.Conn, error) {
	conn, err := s.Stream.Accept()
	if err != nil {
		return nil, err
	}
	c, err := s.track(conn)
	if err != nil {
		return nil, err
	}
	return &acceptedConn{streamConn: c}, nil
}

// streamConn is one tracked connection.
type streamConn struct {
	net.Conn
	s *raftStream
}

// Close implements net.Conn.
func (c *streamConn) Close() error {
	c.s.mu.Lock()
	delete(c.s.conns, c)
	c.s.mu.Unlock()
	return c.Conn.Close()
}

type acceptedConn struct {
	*streamConn
	once sync.Once
	err  error
}

// Read implements net.Conn.
func (c *acceptedConn) Read(b []byte) (int, error) {
	c.once.Do(func() { c.err = c.preamble() })
	if c.err != nil {
		return 0, c.err
	}
	return c.Conn.Read(b)
}

func (c *acceptedConn) preamble() error {
	if err := c.SetReadDeadline(time.Now().Add(preambleTimeout)); err != nil {
		return err
	}
	var buf [len(preambleMagic) + 16]byte
	if _, err := io.ReadFull(c.Conn, buf[:]); err != nil {
		return err
	}
	theirs := core.ClusterID(buf[len(preambleMagic):])
	if string(buf[:len(preambleMagic)]) != preambleMagic || !c.s.belongsTo(theirs) {
		_ = c.Close()
		return errPreamble
	}
	return c.SetReadDeadline(time.Time{})
}

// belongsTo reports whether cluster is this node's. A node with an empty directory learns its cluster
// in Join, and belongsTo waits up to preambleTimeout for that. Until then no leader may reach Raft:
// the leader of a superseded generation still lists the node, and would send it the old log.
func (s *raftStream) belongsTo(cluster core.ClusterID) bool {
	ctx, cancel := context.WithTimeout(s.ctx, preambleTimeout)
	defer cancel()
	for ctx.Err() == nil {
		if own := *s.cluster.Load(); own != (core.ClusterID{}) {
			return own == cluster
		}
		sleep.For(ctx, dialPause)
	}
	return false
}
