// SPDX-License-Identifier: MIT

// Package metarpc carries the requests of the metadata store over the transport.
package metarpc

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/transport"
)

// Stream adapts the transport's stream service to the metadata store.
type Stream struct {
	net.Listener
	Connect transport.DialFunc
	Note    func(error) // receives the result of every dial
}

// Dial implements metastore.Stream.
func (s Stream) Dial(ctx context.Context, node, addr string) (net.Conn, error) {
	conn, err := s.Connect(ctx, addr)
	s.Note(err)
	if err != nil {
		return nil, err
	}
	if peer, ok := transport.PeerOf(conn); ok && node != "" && peer.NodeID != node {
		_ = conn.Close()
		return nil, fmt.Errorf("%w: %q, want %q", transport.ErrWrongPeer, peer.NodeID, node)
	}
	return conn, nil
}

// RPC carries the metadata store's requests between nodes: one request and
// one answer at a time per stream, with a pool of streams per address. A frame
// is a 4-byte length and that many bytes.
//
// A new stream takes four round trips with TLS, which may be more than a request's timeout. So
// a caller that gives up leaves a stream for the next one; see warm and exchange.
//
// Outdated DNS can lead an address to another node. So a stream stays in the pool for longer than
// unverifiedAge only if its peer is the node that the address belongs to.
type RPC struct {
	ln     net.Listener
	Dial   transport.DialFunc
	log    *slog.Logger
	Handle func(ctx context.Context, from metastore.Peer, req []byte) []byte
	// NodeAt returns the name of the node that an address belongs to, or "". It may be nil, and must not block.
	NodeAt func(addr string) string

	repeats loglimit.Limiter

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu      sync.Mutex
	idle    map[string][]net.Conn
	open    map[net.Conn]time.Time   // with the time at which each was opened
	warming map[string]bool          // addresses that are dialed in the background
	fastest map[string]time.Duration // shortest exchange by address
	closed  bool

	refused atomic.Pointer[error] // why the last dial failed
}

const (
	metaFrameBytes = 64 << 20 // snapshots come in parts well below
	metaIdleConns  = 16

	// lateFor is how long a stream waits for a response after its caller has given up.
	lateFor = 3 * time.Second

	// farFrom is the round-trip time above which a spare stream is kept, so that no request waits
	// for a dial.
	farFrom = 50 * time.Millisecond

	// unverifiedAge is longer than a dial and a request take at metastore.MaxRoundTrip.
	unverifiedAge = 3 * time.Second
)

func New(ln net.Listener, dial transport.DialFunc, log *slog.Logger) *RPC {
	r := &RPC{
		ln: ln, Dial: dial, log: log, idle: make(map[string][]net.Conn), open: make(map[net.Conn]time.Time),
		warming: make(map[string]bool), fastest: make(map[string]time.Duration),
	}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

func (r *RPC) Start() {
	r.wg.Go(func() {
		for {
			conn, err := r.ln.Accept()
			if err != nil {
				return
			}
			if !r.track(conn) {
				_ = conn.Close()
				return
			}
			r.wg.Go(func() { r.serve(conn) })
		}
	})
}

func (r *RPC) Close() {
	r.cancel()
	_ = r.ln.Close()
	r.mu.Lock()
	r.closed = true
	for conn := range r.open {
		_ = conn.Close()
	}
	r.mu.Unlock()
	r.wg.Wait()
}

// Disconnect closes the streams in both directions. Later requests dial again.
func (r *RPC) Disconnect() {
	r.mu.Lock()
	open := r.open
	r.open = make(map[net.Conn]time.Time)
	clear(r.idle)
	r.mu.Unlock()
	for conn := range open {
		_ = conn.Close()
	}
}

func (r *RPC) track(conn net.Conn) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed {
		r.open[conn] = time.Now()
	}
	return !r.closed
}

func (r *RPC) drop(conn net.Conn) {
	r.mu.Lock()
	delete(r.open, conn)
	r.mu.Unlock()
	_ = conn.Close()
}

// serve answers the requests of one stream.
func (r *RPC) serve(conn net.Conn) {
	defer r.drop(conn)
	from := metastore.Peer{}
	if peer, ok := transport.PeerOf(conn); ok {
		from = metastore.Peer{Node: peer.NodeID, Roles: peer.Granted}
	}
	for {
		req, err := readFrame(conn)
		if err != nil {
			return
		}
		if err := writeFrame(conn, r.Handle(r.ctx, from, req)); err != nil {
			return
		}
	}
}

// Call implements metastore.Peers.
func (r *RPC) Call(ctx context.Context, addr string, req []byte) ([]byte, error) {
	conn, reused, err := r.take(ctx, addr)
	if err != nil {
		return nil, err
	}
	ans, err := r.exchange(ctx, addr, conn, req)
	if err != nil && reused && ctx.Err() == nil {
		// The stream may have been closed while it was idle. Requests are
		// idempotent, so one more try on a fresh one is right.
		if conn, err = r.connect(ctx, addr); err != nil {
			return nil, err
		}
		ans, err = r.exchange(ctx, addr, conn, req)
	}
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", addr, err)
	}
	return ans, nil
}

// Connect implements metastore.Connector.
func (r *RPC) Connect(ctx context.Context, addr string) error {
	conn, _, err := r.take(ctx, addr)
	if err == nil {
		r.put(addr, conn)
	}
	return err
}

// exchange sends one request and reads the response. It takes ownership of conn. If ctx ends first,
// the exchange continues in the background for up to lateFor, so that conn can be reused.
func (r *RPC) exchange(ctx context.Context, addr string, conn net.Conn, req []byte) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		r.put(addr, conn)
		return nil, err
	}
	var ans []byte
	var err error
	done := make(chan struct{})
	started := r.spawn(func() {
		defer close(done)
		begun := time.Now()
		if err = writeFrame(conn, req); err == nil {
			ans, err = readFrame(conn)
		}
		if err != nil {
			r.drop(conn)
			return
		}
		r.measured(addr, time.Since(begun))
		r.put(addr, conn)
	})
	if !started {
		return nil, net.ErrClosed
	}
	select {
	case <-done:
		return ans, err
	case <-ctx.Done():
	}
	r.spawn(func() {
		late := time.NewTimer(lateFor)
		defer late.Stop()
		select {
		case <-done:
		case <-late.C:
			_ = conn.SetDeadline(time.Unix(1, 0))
		}
	})
	return nil, ctx.Err()
}

// spawn runs f on a goroutine that Close waits for. It reports false after Close.
func (r *RPC) spawn(f func()) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed {
		r.wg.Go(f)
	}
	return !r.closed
}

func (r *RPC) measured(addr string, took time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if best, ok := r.fastest[addr]; !ok || took < best {
		r.fastest[addr] = took
	}
}

// Farthest returns the peer with the longest round trip, judged by each peer's fastest answer.
func (r *RPC) Farthest() (addr string, roundTrip time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for at, took := range r.fastest {
		if took > roundTrip {
			addr, roundTrip = at, took
		}
	}
	return addr, roundTrip
}

// warm dials addr in the background, within the transport's own timeouts, and pools the stream.
func (r *RPC) warm(addr string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed || r.warming[addr] {
		return
	}
	r.warming[addr] = true
	r.wg.Go(func() {
		if conn, err := r.connect(r.ctx, addr); err == nil {
			r.put(addr, conn)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.warming, addr)
	})
}

func (r *RPC) take(ctx context.Context, addr string) (conn net.Conn, reused bool, err error) {
	for {
		conn, opened, needsSpare := r.pop(addr)
		if conn == nil {
			break
		}
		if time.Since(opened) > unverifiedAge && !r.verify(addr, conn) {
			r.drop(conn)
			continue
		}
		if needsSpare {
			r.warm(addr)
		}
		return conn, true, nil
	}
	conn, err = r.connect(ctx, addr)
	return conn, false, err
}

// pop returns an idle stream, or nil.
func (r *RPC) pop(addr string) (conn net.Conn, opened time.Time, needsSpare bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.idle[addr]
	if len(list) == 0 {
		return nil, opened, false
	}
	conn = list[len(list)-1]
	r.idle[addr] = list[:len(list)-1]
	return conn, r.open[conn], len(list) == 1 && r.fastest[addr] > farFrom
}

// verify reports whether the peer of conn advertises addr, or is known by that address.
func (r *RPC) verify(addr string, conn net.Conn) bool {
	peer, ok := transport.PeerOf(conn)
	if !ok || peer.Addr == addr {
		return true
	}
	var want string
	if r.NodeAt != nil {
		want = r.NodeAt(addr)
	}
	if want != "" && want != peer.NodeID {
		r.repeats.Warn(r.log, "troupe: another node answers at the address of a member; check DNS", "addr", addr, "node", peer.NodeID, "want", want)
	}
	return want == peer.NodeID
}

func (r *RPC) connect(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := r.Dial(ctx, addr)
	if err != nil && ctx.Err() != nil {
		r.warm(addr)
		return nil, err
	}
	r.Note(err)
	if err != nil {
		return nil, err
	}
	if !r.track(conn) {
		_ = conn.Close()
		return nil, net.ErrClosed
	}
	return conn, nil
}

// Note records the result of a dial, for Refused. It ignores dials that were canceled or timed out.
// A recorded ErrVersion is the most useful cause, so other errors do not replace it.
func (r *RPC) Note(err error) {
	before := r.refused.Load()
	switch {
	case err == nil:
		r.refused.Store(nil)
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
	case before == nil || !errors.Is(*before, transport.ErrVersion) || errors.Is(err, transport.ErrVersion):
		r.refused.Store(&err)
	}
}

func (r *RPC) put(addr string, conn net.Conn) {
	r.mu.Lock()
	full := r.closed || len(r.idle[addr]) >= metaIdleConns
	if !full {
		r.idle[addr] = append(r.idle[addr], conn)
	}
	r.mu.Unlock()
	if full {
		r.drop(conn)
	}
}

func writeFrame(w io.Writer, b []byte) error {
	buf := make([]byte, 4, 4+len(b))
	binary.LittleEndian.PutUint32(buf, uint32(len(b)))
	_, err := w.Write(append(buf, b...))
	return err
}

func readFrame(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := binary.LittleEndian.Uint32(head[:])
	if n > metaFrameBytes {
		return nil, fmt.Errorf("%w: request of %d bytes", errTooLarge, n)
	}
	// Grow with what arrives: the length alone must not cost memory.
	b := make([]byte, 0, min(n, 64<<10))
	for uint32(len(b)) < n {
		part := min(n-uint32(len(b)), 64<<10)
		at := len(b)
		b = append(b, make([]byte, part)...)
		if _, err := io.ReadFull(r, b[at:]); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// Refused returns why the last dial failed, or nil.
func (r *RPC) Refused() error {
	if err := r.refused.Load(); err != nil {
		return *err
	}
	return nil
}

var errTooLarge = errors.New("metarpc: too large")
