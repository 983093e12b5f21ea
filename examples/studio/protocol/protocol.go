// SPDX-License-Identifier: MIT

// Package protocol is the wire format of the shipped clients. A frame has the size of its body, a message ID, and
// the body in protobuf. Both numbers have 4 bytes, in little-endian order. The package does not depend on troupe.
package protocol

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/examples/studio/pb"
)

const (
	headerBytes = 8
	// MaxBytes limits a frame, and MaxBodyBytes its body.
	MaxBytes     = 1 << 20
	MaxBodyBytes = MaxBytes - headerBytes
)

// ErrFrame means that the peer does not speak this protocol.
var ErrFrame = errors.New("invalid frame")

var messages = []proto.Message{
	0: new(pb.Login), 1: new(pb.Refused), 2: new(pb.Closed),
	3: new(pb.Bag), 4: new(pb.Changed), 5: new(pb.Mail),
	6: new(pb.Look), 7: new(pb.Looked),
	8: new(pb.Buy), 9: new(pb.Bought),
	10: new(pb.Give), 11: new(pb.Given),
	12: new(pb.Join), 13: new(pb.Joined),
	14: new(pb.Donate), 15: new(pb.Donated),
	16: new(pb.Sit), 17: new(pb.Sat),
	18: new(pb.Roll), 19: new(pb.Rolled),
	20: new(pb.Stand), 21: new(pb.Stood),
	22: new(pb.Table), 23: new(pb.Thrown),
}

// ID returns the ID of a message, if it has one.
func ID(m proto.Message) (uint32, bool) {
	name := proto.MessageName(m)
	id := slices.IndexFunc(messages, func(known proto.Message) bool { return proto.MessageName(known) == name })
	return uint32(id), id >= 0
}

// Size returns the size of the frame that begins with start: 0 if it is not known yet, and -1 if it is invalid.
func Size(start []byte) int {
	if len(start) < headerBytes {
		return 0
	}
	body := binary.LittleEndian.Uint32(start)
	if body > MaxBodyBytes {
		return -1
	}
	return headerBytes + int(body)
}

// Parse splits a whole frame.
func Parse(frame []byte) (id uint32, body []byte) {
	return binary.LittleEndian.Uint32(frame[4:]), frame[headerBytes:]
}

// Append appends a frame to b.
func Append(b []byte, id uint32, body []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(body)))
	b = binary.LittleEndian.AppendUint32(b, id)
	return append(b, body...)
}

// AppendMessage appends the frame of m to b.
func AppendMessage(b []byte, m proto.Message) ([]byte, error) {
	id, ok := ID(m)
	if !ok {
		return b, fmt.Errorf("%T has no message ID", m)
	}
	body, err := proto.Marshal(m)
	if err != nil {
		return b, err
	}
	return Append(b, id, body), nil
}

// Write writes the frame of m.
func Write(w io.Writer, m proto.Message) error {
	frame, err := AppendMessage(nil, m)
	if err == nil {
		_, err = w.Write(frame)
	}
	return err
}

// Read reads one frame of at most limit bytes, and no byte after it.
func Read(r io.Reader, limit int) (proto.Message, error) {
	var header [headerBytes]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return nil, err
	}
	size, id := Size(header[:]), binary.LittleEndian.Uint32(header[4:])
	switch {
	case size < 0 || size > limit:
		return nil, fmt.Errorf("%w: larger than %d bytes", ErrFrame, limit)
	case id >= uint32(len(messages)):
		return nil, fmt.Errorf("%w: unknown message ID %d", ErrFrame, id)
	}
	body := make([]byte, size-headerBytes)
	if _, err := io.ReadFull(r, body); err != nil {
		return nil, err
	}
	m := messages[id].ProtoReflect().New().Interface()
	if err := proto.Unmarshal(body, m); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFrame, err)
	}
	return m, nil
}
