// SPDX-License-Identifier: MIT

package websock

import (
	"encoding/binary"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// TestFragmentCount: whatever the lengths and however the bytes arrive, a message of maxFragments
// passes, and further fragments pass only if the message has brought enough bytes.
func TestFragmentCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		lengths := rapid.SampledFrom([]int{0, 1, 125, 126, 127, 1 << 16})
		fragments := maxFragments + 50 - rapid.IntRange(0, maxFragments+49).Draw(t, "fewer fragments")
		size, tooMany := 0, false
		f := wsFrames{cfg: &Config{MessageBytes: 1 << 30}, now: func() time.Time { return time.Unix(1, 0) }}
		var stream []byte
		for range rapid.IntRange(0, 3).Draw(t, "messages before") {
			stream = appendWSFrame(stream, true, 2, lengths.Draw(t, "length"))
		}
		for i := range fragments {
			if i == fragments/2 {
				stream = appendWSFrame(stream, true, 9, 3) // a ping may come in between
			}
			opcode := byte(0)
			if i == 0 {
				opcode = 2
			}
			length := 0
			if i%64 == 0 {
				length = lengths.Draw(t, "length")
			}
			tooMany = tooMany || i >= maxFragments+size/fragmentBytes
			size += length
			stream = appendWSFrame(stream, i == fragments-1, opcode, length)
		}
		var err error
		for len(stream) > 0 && err == nil {
			n := min(rapid.SampledFrom([]int{1, 2, 7, 512, 1 << 16}).Draw(t, "piece"), len(stream))
			_, err = f.decode(stream[:n])
			stream = stream[n:]
		}
		if (err != nil) != tooMany {
			t.Fatalf("%d fragments: %v", fragments, err)
		}
	})
}

// TestWebSocketAnswers: what RFC 6455 wants to be said to a client's control frames, and to
// frames that no client may send.
func TestWebSocketAnswers(t *testing.T) {
	frameOf := func(first byte, payload string) []byte {
		b := append([]byte{first, 0x80 | byte(len(payload)), 1, 2, 3, 4}, payload...)
		for i := range payload {
			b[6+i] ^= byte(i%4 + 1)
		}
		return b
	}
	closed := func(code uint16) string {
		return string(binary.BigEndian.AppendUint16([]byte{0x88, 2}, code))
	}
	for name, row := range map[string]struct {
		in   []byte
		data string
		out  string
		err  error
	}{
		"a message":                       {frameOf(0x82, "some bytes"), "some bytes", "", nil},
		"in two fragments, with a ping":   {slices.Concat(frameOf(0x02, "some "), frameOf(0x89, "?"), frameOf(0x80, "bytes")), "some bytes", "\x8a\x01?", nil},
		"two pings":                       {slices.Concat(frameOf(0x89, ""), frameOf(0x89, "again")), "", "\x8a\x00\x8a\x05again", nil},
		"a pong that nobody asked for":    {frameOf(0x8a, "pong"), "", "", nil},
		"a close":                         {frameOf(0x88, "\x03\xe8bye"), "", closed(1000), io.EOF},
		"a close without a code":          {frameOf(0x88, ""), "", "\x88\x00", io.EOF},
		"nothing counts after a close":    {slices.Concat(frameOf(0x88, ""), frameOf(0x82, "late")), "", "\x88\x00", io.EOF},
		"a close with half a code":        {frameOf(0x88, "\x03"), "", closed(1002), errWSFrame},
		"a code that is never sent":       {frameOf(0x88, "\x03\xed"), "", closed(1002), errWSFrame},
		"a reason that is no text":        {frameOf(0x88, "\x03\xe8\xff"), "", closed(1002), errWSFrame},
		"a continuation of nothing":       {frameOf(0x80, "x"), "", closed(1002), errWSFrame},
		"a message inside a message":      {slices.Concat(frameOf(0x02, "a"), frameOf(0x82, "b")), "a", closed(1002), errWSFrame},
		"a reserved bit":                  {frameOf(0xc2, "x"), "", closed(1002), errWSFrame},
		"a reserved opcode":               {frameOf(0x83, "x"), "", closed(1002), errWSFrame},
		"a reserved control opcode":       {frameOf(0x8b, "x"), "", closed(1002), errWSFrame},
		"a ping in fragments":             {frameOf(0x09, "x"), "", closed(1002), errWSFrame},
		"text, after some bytes":          {slices.Concat(frameOf(0x82, "some"), frameOf(0x81, "text")), "some", "", errTextMessage},
		"a length of 2^63, after a while": {append([]byte{0x82, 0xff, 0x80}, make([]byte, 11)...), "", "", violationError("message too large")},
	} {
		t.Run(name, func(t *testing.T) {
			f := wsFrames{cfg: &Config{MessageBytes: 1 << 20}, now: time.Now}
			n, err := f.decode(row.in)
			require.Equal(t, row.err, err)
			require.Equal(t, row.data, string(row.in[:n]))
			require.Equal(t, row.out, string(f.answers))
		})
	}
}

// TestLargeMessageInSmallFragments: the number of fragments grows with Limits.FrameBytes.
func TestLargeMessageInSmallFragments(t *testing.T) {
	const fragments, size = 8000, 125
	f := wsFrames{cfg: &Config{MessageBytes: 1 << 20}, now: time.Now}
	stream := appendWSFrame(nil, false, wsBinary, size)
	for i := 2; i <= fragments; i++ {
		stream = appendWSFrame(stream, i == fragments, wsContinued, size)
	}
	n, err := f.decode(stream)
	require.NoError(t, err)
	require.Equal(t, fragments*size, n)
}

// appendWSFrame appends a masked frame of that length with payload zero.
func appendWSFrame(b []byte, final bool, opcode byte, length int) []byte {
	if final {
		opcode |= 0x80
	}
	b = append(b, opcode)
	switch {
	case length < 126:
		b = append(b, 0x80|byte(length))
	case length < 1<<16:
		b = binary.BigEndian.AppendUint16(append(b, 0x80|126), uint16(length))
	default:
		b = binary.BigEndian.AppendUint64(append(b, 0x80|127), uint64(length))
	}
	return append(b, make([]byte, 4+length)...)
}
