// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/binary"
	"io"
	"net"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// The contender "attached" serves the protocol of byhand.go, with protobuf bodies, through Gate.Attach.
var (
	router  = gate.NewRouter(func(proto.Message) (uint32, bool) { return saysCall, true }, gate.Handle((*character).echoMessage))
	framing = gate.Framing{
		Size:   cut32,
		Decode: func(frame []byte) (gate.Frame, error) { return gate.Frame{ID: uint32(frame[4]), Body: frame[5:]}, nil },
		Encode: func(b []byte, m gate.Frame) []byte {
			return closeFrame(append(append(b, 0, 0, 0, 0, byte(m.ID)), m.Body...), len(b))
		},
	}
)

// Frame handles the messages of an attached client.
func (c *character) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, c, &c.client, f)
}

func (*character) echoMessage(_ context.Context, m *wrapperspb.BytesValue) (*wrapperspb.BytesValue, error) {
	return m, nil
}

func serveAttached(ctx context.Context, g *gate.Gate, l net.Listener) error {
	for {
		c, err := l.Accept()
		if err != nil {
			return nil //nolint:nilerr // closed: the end
		}
		go func() {
			id, ok := logInAttached(c)
			if !ok {
				_ = c.Close()
				return
			}
			_ = g.Attach(ctx, c, gate.Identity{Player: troupe.ID("character", int64(id))}, framing) // the client reports a closed connection
		}()
	}
}

func logInAttached(c net.Conn) (player uint64, ok bool) {
	hello := make([]byte, 5+len(newToken(0)))
	if _, err := io.ReadFull(c, hello); err != nil {
		return 0, false
	}
	player, ok = checkToken(hello[5:])
	_, err := c.Write(hello)
	return player, ok && err == nil
}

// attached is the protocol of the clients.
func attached() *protocol {
	p := plain(true)
	call := p.call
	p.call = func(b []byte, c *conn, data []byte) []byte {
		return call(b, c, append(binary.AppendUvarint([]byte{1<<3 | 2}, uint64(len(data))), data...))
	}
	p.read = func(_ *conn, frame []byte) (event, []byte) { return answer, frame[7:] }
	return p
}
