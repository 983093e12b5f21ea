// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// A protocol is what a contender's clients say and hear. Each function appends to b.
type protocol struct {
	// token proves who a player is; hello says it.
	token func(player int) []byte
	// hello is said first, and again for every frame heard until the player is in.
	hello func(b []byte, c *conn, heard []byte) (say []byte, in bool, err error)
	call  func(b []byte, c *conn, data []byte) []byte
	input func(b []byte, c *conn, stamp int64) []byte
	beat  func(b []byte, c *conn) []byte
	// cut returns the size of the first frame, or 0 if it is not complete.
	cut func(b []byte) int
	// read returns what a frame carries.
	read func(c *conn, frame []byte) (what event, data []byte)
}

type event int

const (
	nothing event = iota
	answer
	state
	broken
)

// cut32 cuts frames with a length of 4 bytes.
func cut32(b []byte) int {
	if len(b) < 4 || len(b) < 4+int(binary.BigEndian.Uint32(b)) {
		return 0
	}
	return 4 + int(binary.BigEndian.Uint32(b))
}

// plain is the protocol of byhand.go. A WebSocket has lengths of its own.
func plain(lengths bool) *protocol {
	skip, cut := 0, func(b []byte) int { return len(b) }
	if lengths {
		skip, cut = 4, cut32
	}
	say := func(b []byte, kind byte, data []byte) []byte {
		if lengths {
			b = binary.BigEndian.AppendUint32(b, uint32(1+len(data)))
		}
		return append(append(b, kind), data...)
	}
	return &protocol{
		token: newToken, cut: cut,
		hello: func(b []byte, c *conn, heard []byte) ([]byte, bool, error) {
			if heard != nil {
				return b, true, nil
			}
			return say(b, saysLogin, c.token), false, nil
		},
		call: func(b []byte, _ *conn, data []byte) []byte { return say(b, saysCall, data) },
		input: func(b []byte, _ *conn, stamp int64) []byte {
			return say(b, saysInput, binary.BigEndian.AppendUint64(nil, uint64(stamp)))
		},
		beat: func(b []byte, _ *conn) []byte { return say(b, saysBeat, nil) },
		read: func(_ *conn, frame []byte) (event, []byte) {
			switch frame = frame[skip:]; frame[0] {
			case saysCall:
				return answer, frame[1:]
			case saysState:
				return state, frame[1:]
			}
			return nothing, nil
		},
	}
}

// ours is gate/PROTOCOL.md.
func ours() *protocol {
	request := func(b []byte, c *conn, flags uint64, method int32, args ...byte) []byte {
		c.seq++
		start := len(b)
		b = binary.AppendUvarint(append(b, 0, 0, 0, 0, 2), c.seq)
		b = binary.AppendUvarint(b, c.ack)
		b = binary.AppendUvarint(binary.AppendUvarint(b, flags), uint64(method))
		return closeFrame(append(b, args...), start)
	}
	return &protocol{
		cut: cut32,
		token: func(player int) []byte {
			return []byte(keys().Sign(gate.Claims{Purpose: gate.PurposeLogin, Expires: time.Now().Add(time.Minute), Player: troupe.ID("character", int64(player))}))
		},
		hello: func(b []byte, c *conn, heard []byte) ([]byte, bool, error) {
			if heard != nil {
				if heard[4] != 16 {
					return b, false, fmt.Errorf("no welcome: %q", heard)
				}
				return b, true, nil
			}
			start := len(b)
			b = append(b, 0, 0, 0, 0, 1, 1, 1, 0)
			b = append(binary.AppendUvarint(b, uint64(len(c.token))), c.token...)
			return closeFrame(append(b, 0, 0, 0), start), false, nil
		},
		call: func(b []byte, c *conn, data []byte) []byte {
			return request(b, c, 0, characterEcho.Number, append([]byte{1<<3 | 2, byte(len(data))}, data...)...)
		},
		input: func(b []byte, c *conn, stamp int64) []byte {
			return request(b, c, 1, characterInput.Number, binary.AppendUvarint([]byte{1 << 3}, uint64(stamp))...)
		},
		beat: func(b []byte, c *conn) []byte {
			return closeFrame(binary.AppendUvarint(append(b, 0, 0, 0, 0, 4, 0), c.ack), len(b))
		},
		read: func(c *conn, frame []byte) (event, []byte) {
			switch kind, body := frame[4], frame[5:]; kind {
			case 17: // reply: seq, request, code, field 1
				seq, n := binary.Uvarint(body)
				_, m := binary.Uvarint(body[n:])
				c.ack = seq
				if body[n+m] != 0 {
					return broken, frame
				}
				return answer, body[n+m+3:]
			case 18: // push: seq, event
				return state, body[2:]
			case 5:
				return nothing, nil
			}
			return broken, frame
		},
	}
}

func closeFrame(b []byte, start int) []byte {
	binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start-4))
	return b
}

// Packets of pitaya's protocol.
const (
	pomeloHandshake = 1
	pomeloAck       = 2
	pomeloBeat      = 3
	pomeloData      = 4
)

func pomeloPacket(b []byte, kind byte, data []byte) []byte {
	return append(append(b, kind, 0, byte(len(data)>>8), byte(len(data))), data...)
}

// pomeloMessage is a packet with a request, or with id 0 a notification.
func pomeloMessage(b []byte, id uint64, route string, data []byte) []byte {
	m := []byte{1 << 1}
	if id > 0 {
		m = binary.AppendUvarint([]byte{0}, id)
	}
	m = append(append(m, byte(len(route))), route...)
	return pomeloPacket(b, pomeloData, append(m, data...))
}

// pomelo is pitaya's protocol; see peers/pitaya for the routes.
func pomelo() *protocol {
	return &protocol{
		token: newToken,
		cut: func(b []byte) int {
			if len(b) < 4 || len(b) < 4+int(b[2])<<8+int(b[3]) {
				return 0
			}
			return 4 + int(b[2])<<8 + int(b[3])
		},
		hello: func(b []byte, c *conn, heard []byte) ([]byte, bool, error) {
			switch {
			case heard == nil:
				return pomeloPacket(b, pomeloHandshake, []byte(`{"sys":{"platform":"linux","libVersion":"1","clientBuildNumber":"1","clientVersion":"1"},"user":{}}`)), false, nil
			case heard[0] == pomeloHandshake:
				c.seq++
				return pomeloMessage(pomeloPacket(b, pomeloAck, nil), c.seq, "game.login", c.token), false, nil
			case heard[0] == pomeloData && heard[4] == 2<<1:
				return b, true, nil
			case heard[0] == pomeloData && heard[4] == 3<<1: // a state; the player is in the room already
				return b, false, nil
			}
			return b, false, fmt.Errorf("login refused: %q", heard)
		},
		call: func(b []byte, c *conn, data []byte) []byte {
			c.seq++
			return pomeloMessage(b, c.seq, "game.echo", data)
		},
		input: func(b []byte, _ *conn, stamp int64) []byte {
			return pomeloMessage(b, 0, "game.input", binary.BigEndian.AppendUint64(nil, uint64(stamp)))
		},
		beat: func(b []byte, _ *conn) []byte { return pomeloPacket(b, pomeloBeat, nil) },
		read: func(_ *conn, frame []byte) (event, []byte) {
			if frame[0] != pomeloData {
				return nothing, nil
			}
			switch body := frame[5:]; frame[4] {
			case 2 << 1:
				_, n := binary.Uvarint(body)
				return answer, body[n:]
			case 3 << 1:
				return state, body[1+int(body[0]):]
			}
			return broken, frame
		},
	}
}

// upgrade asks for a WebSocket.
const upgrade = "GET / HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" +
	"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: " + gate.Subprotocol + "\r\n\r\n"

// upgraded returns the size of the answer to upgrade, 0 if it is not complete.
func upgraded(b []byte) (int, error) {
	end := bytes.Index(b, []byte("\r\n\r\n"))
	if end < 0 {
		return 0, nil
	}
	if !bytes.HasPrefix(b, []byte("HTTP/1.1 101")) {
		return 0, errors.New("no upgrade")
	}
	return end + 4, nil
}

// wrap makes a WebSocket message of p, masked with zeros.
func wrap(b, p []byte) []byte {
	if len(p) < 126 {
		b = append(b, 0x82, 0x80|byte(len(p)))
	} else {
		b = append(b, 0x82, 0x80|126, byte(len(p)>>8), byte(len(p)))
	}
	return append(append(b, 0, 0, 0, 0), p...)
}

// unwrap returns the first message's payload and its size with the header, 0 if it is not
// complete.
func unwrap(b []byte) (payload []byte, size int) {
	if len(b) < 2 {
		return nil, 0
	}
	head, n := 2, int(b[1])
	if n == 126 {
		if len(b) < 4 {
			return nil, 0
		}
		head, n = 4, int(b[2])<<8|int(b[3])
	}
	if len(b) < head+n {
		return nil, 0
	}
	return b[head : head+n], head + n
}
