// SPDX-License-Identifier: MIT

package websock

import (
	"encoding/binary"
	"errors"
	"io"
	"math/bits"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/tokenbucket"
)

// Of RFC 6455, section 5.2.
const (
	wsFinal    = 0x80 // in the first byte of a header
	wsReserved = 0x70
	wsMasked   = 0x80 // in the second one

	wsContinued = 0x0
	wsText      = 0x1
	wsBinary    = 0x2
	wsClose     = 0x8
	wsPing      = 0x9
	wsPong      = 0xa

	maxControlBytes = 125
)

// Why a WebSocket is closed: RFC 6455, section 7.4.1.
const (
	wsNormal        = 1000
	wsGoingAway     = 1001
	wsProtocolError = 1002
	wsNoStatus      = 1005
	wsPolicy        = 1008
	wsTryLater      = 1013
)

// A WebSocket message may have maxFragments fragments, plus one for each
// fragmentBytes of its payload so far. That stops a flood of empty fragments,
// which cost their sender only six bytes each.
const (
	maxFragments  = 256
	fragmentBytes = 16
)

// errWSFrame means that the client has violated RFC 6455.
var errWSFrame = errors.New("gate: malformed WebSocket frame")

// wsFrames decodes a client's frames (RFC 6455, section 5) from a byte stream.
// It does no I/O.
type wsFrames struct {
	cfg *Config
	now func() time.Time

	header    [14]byte
	have      int                // bytes of header
	left      uint64             // bytes of payload still to come
	mask      uint32             // for the next bytes of payload, the first in its low byte
	message   int                // bytes of the present message
	fragments int                // of the present message
	inside    bool               // a message has begun and goes on
	control   []byte             // payload of the present control frame
	rate      tokenbucket.Bucket // of control frames

	// answers are whole frames to be sent. The caller empties it.
	answers []byte
}

// decode replaces the contents of p by the payload of its binary messages, and
// returns the payload's length. After an error, decode must not be called
// again. The error is a violationError if the client can still receive a goodbye.
func (f *wsFrames) decode(p []byte) (n int, err error) {
	for i := 0; i < len(p); {
		if f.left == 0 {
			f.header[f.have] = p[i]
			f.have++
			i++
			if f.have < 2 || f.have < f.headerBytes() {
				continue
			}
			f.have = 0
			if err := f.begin(); err != nil {
				return n, err
			}
		} else {
			piece := p[i : i+int(min(uint64(len(p)-i), f.left))]
			i += len(piece)
			f.left -= uint64(len(piece))
			if f.isControl() {
				at := len(f.control)
				f.control = append(f.control, piece...)
				f.unmask(f.control[at:])
			} else {
				f.unmask(p[n : n+copy(p[n:], piece)])
				n += len(piece)
			}
		}
		if f.left == 0 && f.isControl() {
			if err := f.handleControl(); err != nil {
				return n, err
			}
		}
	}
	return n, nil
}

// headerBytes is the length of the header, from its second byte.
func (f *wsFrames) headerBytes() int {
	n := 2
	switch f.header[1] & 0x7f {
	case 126:
		n += 2
	case 127:
		n += 8
	}
	if f.header[1]&wsMasked != 0 {
		n += 4
	}
	return n
}

func (f *wsFrames) isControl() bool { return f.header[0]&0x8 != 0 }

// begin validates a complete header, and starts its frame.
func (f *wsFrames) begin() error {
	length, mask := uint64(f.header[1]&0x7f), f.header[2:]
	switch length {
	case 126:
		length, mask = uint64(binary.BigEndian.Uint16(mask)), mask[2:]
	case 127:
		length, mask = binary.BigEndian.Uint64(mask), mask[8:]
	}
	final, opcode := f.header[0]&wsFinal != 0, f.header[0]&0xf
	if f.header[0]&wsReserved != 0 || f.header[1]&wsMasked == 0 {
		return f.refuse()
	}
	f.left, f.mask = length, binary.LittleEndian.Uint32(mask)
	if f.isControl() {
		f.control = f.control[:0]
		if f.rate.Take(tokenbucket.At(f.now()), 1, f.cfg.ControlRate, f.cfg.ControlBurst) > 0 {
			return violationError("too many control frames")
		}
		if !final || length > maxControlBytes || opcode > wsPong {
			return f.refuse()
		}
		return nil
	}
	switch {
	case opcode == wsText:
		return errTextMessage
	case opcode > wsBinary || (opcode == wsContinued) != f.inside:
		return f.refuse()
	case !f.inside:
		f.message, f.fragments = 0, 0
	}
	f.fragments++
	if f.fragments > maxFragments+f.message/fragmentBytes {
		return violationError("message in too many fragments")
	}
	if length > uint64(f.cfg.MessageBytes-f.message) {
		return violationError("message too large")
	}
	f.message += int(length)
	f.inside = !final
	return nil
}

// A violationError names a limit that the client has broken.
type violationError string

func (e violationError) Error() string { return string(e) }

var errTextMessage = violationError("binary messages only")

// refuse queues a closing frame, because the rest of the stream cannot be
// decoded.
func (f *wsFrames) refuse() error {
	f.close(wsProtocolError)
	return errWSFrame
}

func (f *wsFrames) close(code uint16) {
	f.answers = binary.BigEndian.AppendUint16(wsHeader(f.answers, wsClose, 2), code)
}

// handleControl handles a complete control frame.
func (f *wsFrames) handleControl() error {
	defer func() { f.header[0] = 0 }() // so that it is handled only once
	switch f.header[0] & 0xf {
	case wsPing:
		f.answers = append(wsHeader(f.answers, wsPong, len(f.control)), f.control...)
	case wsClose:
		switch {
		case len(f.control) == 0:
			f.answers = wsHeader(f.answers, wsClose, 0)
		case len(f.control) == 1 || !mayClose(binary.BigEndian.Uint16(f.control)) || !utf8.Valid(f.control[2:]):
			return f.refuse()
		default:
			f.close(binary.BigEndian.Uint16(f.control))
		}
		return io.EOF
	}
	return nil
}

// mayClose reports whether a closing frame may have that code.
func mayClose(code uint16) bool {
	return code >= wsNormal && code < 1015 && code != 1004 && code != wsNoStatus && code != 1006 || code >= 3000 && code < 5000
}

// unmask decodes the next bytes of payload.
func (f *wsFrames) unmask(p []byte) {
	wide := uint64(f.mask)<<32 | uint64(f.mask)
	for ; len(p) >= 8; p = p[8:] {
		binary.LittleEndian.PutUint64(p, binary.LittleEndian.Uint64(p)^wide)
	}
	for i := range p {
		p[i] ^= byte(f.mask)
		f.mask = bits.RotateLeft32(f.mask, -8)
	}
}
