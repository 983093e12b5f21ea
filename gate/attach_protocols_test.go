// SPDX-License-Identifier: MIT

// The framings of other game server frameworks, with their default settings.

package gate_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/transport/memory"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// sizeAfter returns a Framing.Size for a header whose number is the size of the rest.
func sizeAfter(header int, number func([]byte) uint32) func([]byte) int {
	return func(start []byte) int {
		if len(start) < header {
			return 0
		}
		return header + int(number(start))
	}
}

// A packet of Pomelo has a type and a size of 3 bytes. Its data has flags, the tag of a request or a response, and
// the route of anything but a response.
const pomeloHeartbeat, pomeloData = 3, 4

func pomeloPacket(b []byte, kind uint32, data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(b, kind<<24|uint32(len(data))), data...)
}

var pomelo = gate.Framing{
	Size: sizeAfter(4, func(b []byte) uint32 { return binary.BigEndian.Uint32(b) & 0xffffff }),
	Decode: func(packet []byte) (f gate.Frame, err error) {
		if packet[0] == pomeloHeartbeat {
			return gate.Frame{Heartbeat: true}, nil
		}
		flags, rest := packet[4], bytes.NewBuffer(packet[5:])
		f.OneWay = flags>>1 == 1
		if !f.OneWay {
			f.Tag, err = binary.ReadUvarint(rest)
		}
		if isCompressed := flags&1 != 0; isCompressed {
			f.Route = map[uint16]string{1: "hero.rename"}[binary.BigEndian.Uint16(rest.Next(2))]
		} else {
			f.Route = string(rest.Next(int(rest.Next(1)[0])))
		}
		f.Body = rest.Bytes()
		return f, err
	},
	Encode: func(b []byte, m gate.Frame) []byte {
		header := binary.AppendUvarint([]byte{2 << 1}, m.Tag)
		if m.Number == 0 {
			header = append([]byte{3 << 1, byte(len(m.Route))}, m.Route...)
		}
		return pomeloPacket(b, pomeloData, append(header, m.Body...))
	},
	Pong: func(b []byte, _ gate.Frame) []byte { return pomeloPacket(b, pomeloHeartbeat, nil) },

	MaxBodyBytes: 1<<24 - 512, // leaves room for the flags, and the tag or the route
}

// A frame of due has its size, a byte that marks a heartbeat, a route and a tag.
var due = gate.Framing{
	Size: func(start []byte) int {
		if len(start) < 4 {
			return 0
		}
		return 4 + int(binary.BigEndian.Uint32(start))
	},
	Decode: func(b []byte) (gate.Frame, error) {
		switch {
		case len(b) > 4 && b[4]&0x80 != 0:
			return gate.Frame{Heartbeat: true}, nil
		case len(b) < 9:
			return gate.Frame{}, errors.New("the frame is too short")
		}
		route := uint32(binary.BigEndian.Uint16(b[5:]))
		tag := uint64(binary.BigEndian.Uint16(b[7:]))
		return gate.Frame{ID: route, Tag: tag, Body: b[9:]}, nil
	},
	Encode: func(b []byte, m gate.Frame) []byte {
		b = append(binary.BigEndian.AppendUint32(b, uint32(5+len(m.Body))), 0)
		b = binary.BigEndian.AppendUint16(b, uint16(m.ID))
		b = binary.BigEndian.AppendUint16(b, uint16(m.Tag))
		return append(b, m.Body...)
	},
	Pong: func(b []byte, _ gate.Frame) []byte {
		return append(b, 0, 0, 0, 1, 0x80)
	},
	MaxBodyBytes:      5000,
	HeartbeatInterval: 10 * time.Second,
	RequestTimeout:    4 * time.Second, // the client waits 5 s
}

// A frame of Leaf has a size of 2 bytes. An ID and a protobuf body follow, or a JSON object whose only key is the name of its type.
// The IDs count the registered types from 0 on. At most 4,096 bytes follow the size.
var (
	leafSize     = sizeAfter(2, func(b []byte) uint32 { return uint32(binary.BigEndian.Uint16(b)) })
	leafProtobuf = gate.Framing{
		Size: leafSize,
		Decode: func(b []byte) (gate.Frame, error) {
			return gate.Frame{ID: uint32(binary.BigEndian.Uint16(b[2:])), Body: b[4:]}, nil
		},
		Encode: func(b []byte, m gate.Frame) []byte {
			return append(binary.BigEndian.AppendUint32(b, uint32(2+len(m.Body))<<16|m.ID), m.Body...)
		},
		MaxBodyBytes: 4096 - 2,
	}
	leafJSON = gate.Framing{
		Size: leafSize,
		Decode: func(b []byte) (gate.Frame, error) {
			var object map[string]json.RawMessage
			err := json.Unmarshal(b[2:], &object)
			for name, body := range object {
				if len(object) == 1 {
					return gate.Frame{Route: name, Body: body}, err
				}
			}
			return gate.Frame{}, errors.New("the frame must have one message")
		},
		Encode: func(b []byte, m gate.Frame) []byte {
			return append(binary.BigEndian.AppendUint16(b, uint16(len(m.Body))), m.Body...)
		},
		MaxBodyBytes: 4096,
	}
	leafCodec = gate.Codec{Unmarshal: json.Unmarshal, Marshal: func(m any) ([]byte, error) {
		return json.Marshal(map[string]any{reflect.TypeOf(m).Elem().Name(): m})
	}}
)

// A frame of gonet has its size and the checksum of its message's name. The server does not respond to a heartbeat.
var (
	gonetHeartbeat = crc32.ChecksumIEEE([]byte("heardpacket"))

	gonet = gate.Framing{
		Size: sizeAfter(4, binary.LittleEndian.Uint32),
		Decode: func(b []byte) (gate.Frame, error) {
			id := binary.LittleEndian.Uint32(b[4:])
			return gate.Frame{ID: id, Body: b[8:], Heartbeat: id == gonetHeartbeat}, nil
		},
		Encode: func(b []byte, m gate.Frame) []byte {
			b = binary.LittleEndian.AppendUint32(b, uint32(4+len(m.Body)))
			return append(binary.LittleEndian.AppendUint32(b, m.ID), m.Body...)
		},
		MaxBodyBytes:      1<<20 - 8,
		HeartbeatInterval: 10 * time.Second,
	}
	gonetIDs gate.MessageIDs = func(m proto.Message) (uint32, bool) {
		return crc32.ChecksumIEEE([]byte(strings.ToLower(string(proto.MessageName(m).Name())))), true
	}
)

var pomeloRouter = gate.NewCodecRouter(gate.JSON,
	gate.HandleRoute("hero.greet", (*hero).greet),
	gate.HandleRouteAtomic("hero.rename", (*hero).rename),
)

type Greet struct{ Name string }

func (h *hero) rename(_ context.Context, q *Greet) (*Greet, error) {
	return q, gate.JSON.Push(h, &h.link, "onName", q)
}

type Greeting struct{ T string }

func (*hero) greet(_ context.Context, q *Greet) (*Greeting, error) {
	return &Greeting{"hi " + q.Name}, nil
}

func TestAttachedProtocols(t *testing.T) {
	double := func(h *hero, _ context.Context, q *buyMessage) (*buyMessage, error) {
		return wrapperspb.Int64(2 * q.Value), gate.Protobuf.Push(h, &h.link, 9, q)
	}
	format := func(_ *hero, _ context.Context, q *buyMessage) (*textMessage, error) {
		return wrapperspb.String(fmt.Sprint(q.Value)), nil
	}
	leafIDs := func(m proto.Message) (uint32, bool) {
		id, ok := map[string]uint32{"Int64Value": 0, "StringValue": 1}[string(proto.MessageName(m).Name())]
		return id, ok
	}
	checksum := func(name string) string {
		return string(binary.LittleEndian.AppendUint32(nil, crc32.ChecksumIEEE([]byte(name))))
	}
	for name, c := range map[string]struct {
		framing gate.Framing
		router  *gate.Router[*hero]
		dialog  []string // what the client sends, and what it then receives
	}{
		"Pomelo": {pomelo, pomeloRouter, []string{
			"\x04\x00\x00\x1a\x00\xac\x02\x0ahero.greet" + `{"Name":"a"}`, "\x04\x00\x00\x0f\x04\xac\x02" + `{"T":"hi a"}`,
			"\x04\x00\x00\x0f\x03\x00\x01" + `{"Name":"b"}`, "\x04\x00\x00\x14\x06\x06onName" + `{"Name":"b"}`,
			"\x03\x00\x00\x00", "\x03\x00\x00\x00",
		}},
		"due": {due, gate.NewCodecRouter(gate.Protobuf, gate.HandleRoute(1, double), gate.HandleRoute(2, format)), []string{
			"\x00\x00\x00\x07\x00\x00\x01\x00\x05\x08\x03", "\x00\x00\x00\x07\x00\x00\x09\x00\x00\x08\x03" + "\x00\x00\x00\x07\x00\x00\x01\x00\x05\x08\x06",
			"\x00\x00\x00\x07\x00\x00\x02\x00\x06\x08\x03", "\x00\x00\x00\x08\x00\x00\x02\x00\x06\x0a\x013",
			"\x00\x00\x00\x01\x80", "\x00\x00\x00\x01\x80",
		}},
		"Leaf with protobuf": {leafProtobuf, gate.NewRouter(leafIDs, gate.Handle(format)), []string{
			"\x00\x04\x00\x00\x08\x03", "\x00\x05\x00\x01\x0a\x013",
		}},
		"Leaf with JSON": {leafJSON, gate.NewCodecRouter(leafCodec, gate.HandleRoute("Greet", (*hero).greet)), []string{
			"\x00\x16" + `{"Greet":{"Name":"a"}}`, "\x00\x19" + `{"Greeting":{"T":"hi a"}}`,
		}},
		"gonet": {gonet, gate.NewRouter(gonetIDs, gate.Handle(format)), []string{
			"\x04\x00\x00\x00" + checksum("heardpacket"), "",
			"\x06\x00\x00\x00" + checksum("int64value") + "\x08\x03", "\x07\x00\x00\x00" + checksum("stringvalue") + "\x0a\x013",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
				s.router.Store(c.router)
				near, far := memory.Pipe()
				defer near.Close()
				require.NoError(t, s.g.Attach(t.Context(), far, gate.Identity{Player: hero1, Device: "no welcome"}, c.framing))
				near.SetReadDeadline(time.Now().Add(time.Minute))
				for i := 0; i < len(c.dialog); i += 2 {
					io.WriteString(near, c.dialog[i])
					received := make([]byte, len(c.dialog[i+1]))
					_, err := io.ReadFull(near, received)
					require.NoError(t, err)
					require.Equal(t, c.dialog[i+1], string(received))
				}
			})
		})
	}
}
