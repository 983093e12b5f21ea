// SPDX-License-Identifier: MIT

package byhand

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"sync"

	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/cases/remote/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

const (
	headBytes  = 17 // length of the body (4), type (1), receiver (4), value (8)
	fullBytes  = 60 << 10
	smallBytes = 4096
)

type frame struct {
	typ       withpeers.Type
	to, value int64
	body      []byte
}

// link queues frames, and writes them in batches.
type link struct {
	conn       net.Conn
	mu         sync.Mutex
	out, spare []byte
	writing    bool
}

// connect returns the links of a node, by the other node's number. No messages pass between nodes 1 and 2.
func connect(b *compare.B, n *remote.Node) (links [remote.Nodes]*link) {
	ca := n.CA()
	cert, key, err := ca.IssueAt(remote.Name(n.Self), nil, []string{"127.0.0.1"}, remote.Validity)
	compare.Must(err)
	pair, err := tls.X509KeyPair(cert, key)
	compare.Must(err)
	config := &tls.Config{
		Certificates: []tls.Certificate{pair}, RootCAs: ca.Roots(), ClientCAs: ca.Roots(),
		ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS13,
	}
	if n.Self != 0 {
		listener, err := tls.Listen("tcp", n.Addr(n.Self), config)
		compare.Must(err)
		defer listener.Close()
		n.Meet("listens")
		conn, err := listener.Accept()
		compare.Must(err)
		links[0] = &link{conn: conn}
		return links
	}
	n.Meet("listens")
	for other := 1; other < remote.Nodes; other++ {
		conn, err := tls.Dial("tcp", n.Addr(other), config)
		compare.Must(err)
		b.Cleanup(func() { _ = conn.Close() })
		links[other] = &link{conn: conn}
	}
	return links
}

// put queues a frame, and writes the queue once that is worth a system call.
func (l *link) put(f frame) {
	l.mu.Lock()
	l.out = binary.LittleEndian.AppendUint32(l.out, uint32(len(f.body)))
	l.out = binary.LittleEndian.AppendUint32(append(l.out, byte(f.typ)), uint32(f.to))
	l.out = append(binary.LittleEndian.AppendUint64(l.out, uint64(f.value)), f.body...)
	full := len(l.out) >= fullBytes
	l.mu.Unlock()
	if full {
		l.flush()
	}
}

// flush writes on the caller's goroutine, unless another goroutine will.
func (l *link) flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for !l.writing && len(l.out) > 0 {
		batch := l.out
		l.out, l.writing = l.spare[:0], true
		l.mu.Unlock()
		_, err := l.conn.Write(batch)
		l.mu.Lock()
		compare.Must(err)
		l.spare, l.writing = batch, false
	}
}

// read handles frames until the connection ends. It calls idle before it may wait.
// A small body is valid only during handle.
func (l *link) read(handle func(*link, frame), idle func()) {
	in := bufio.NewReaderSize(l.conn, 64<<10)
	for {
		if in.Buffered() < headBytes {
			idle()
		}
		head, err := in.Peek(headBytes)
		if err != nil {
			return // the sample is over, or else it times out
		}
		size := int(binary.LittleEndian.Uint32(head))
		f := frame{
			typ: withpeers.Type(head[4]), to: int64(binary.LittleEndian.Uint32(head[5:])),
			value: int64(binary.LittleEndian.Uint64(head[9:])),
		}
		_, _ = in.Discard(headBytes) // discarding peeked bytes cannot fail
		if size > smallBytes {
			f.body = make([]byte, size)
			_, err = io.ReadFull(in, f.body)
		} else if size > 0 {
			f.body, err = in.Peek(size)
			_, _ = in.Discard(len(f.body))
		}
		compare.Must(err)
		handle(l, f)
	}
}
