// SPDX-License-Identifier: MIT

package conversations

import (
	"bytes"
	"encoding/binary"
	"net"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// A mutable is the gate's end of a connection that can fall silent. It keeps the client's bytes.
type mutable struct {
	net.Conn
	muted atomic.Bool

	mu   sync.Mutex
	sent []byte
}

func (c *mutable) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		c.mu.Lock()
		c.sent = append(c.sent, b[:n]...)
		c.mu.Unlock()
		if !c.muted.Load() {
			return n, err
		}
		if err != nil {
			return 0, err
		}
	}
}

func (c *mutable) Write(b []byte) (int, error) {
	if c.muted.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// pings returns how many pings the client has sent.
func (c *mutable) pings() (n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	stream := c.sent
	if bytes.HasPrefix(stream, []byte("GET")) {
		_, messages, _ := bytes.Cut(stream, []byte("\r\n\r\n"))
		stream = unmask(messages)
	}
	r := frame.Reader{Src: bytes.NewReader(stream), MaxBytes: len(stream)}
	for {
		payload, err := r.Next()
		if err != nil {
			return n
		}
		if frame.Kind(payload[0]) == frame.KindPing {
			n++
		}
	}
}

// unmask returns the data of a client's WebSocket frames, which must be smaller than 64 KiB.
func unmask(b []byte) (data []byte) {
	const leastFrame = 6
	for len(b) >= leastFrame {
		isControl, size, start := b[0]&8 != 0, int(b[1]&127), leastFrame
		if size == 126 {
			size, start = int(binary.BigEndian.Uint16(b[2:])), leastFrame+2
		}
		if len(b) < start+size {
			break
		}
		for i := 0; i < size && !isControl; i++ {
			data = append(data, b[start+i]^b[start-4+i%4])
		}
		b = b[start+size:]
	}
	return data
}
