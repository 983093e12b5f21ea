// SPDX-License-Identifier: MIT

package gate

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/transport/memory"
)

// The numbers of RFC 6455.
const (
	wsFinal                               = 0x80
	wsContinued, wsText, wsBinary         = 0, 1, 2
	wsClose, wsPing, wsPong               = 8, 9, 10
	wsNormal, wsProtocolError, wsNoStatus = 1000, 1002, 1005
)

// wsRule is what a client does and what it hears. Requests that it sends are answered with
// what they carry.
type wsRule struct {
	name string
	sent []byte // frames, after the login
	// chop sends that many bytes at a time. Zero: all at once.
	chop int
	// echo is what the replies carry, one after the other, and pongs what the pongs do.
	echo  string
	pongs []string
	// end is the code of the closing frame, wsNoStatus for one without a code, or
	// saysGoodbye. Zero: the connection stays.
	end uint16
}

// saysGoodbye: the connection anEnd with a goodbye of ours, whose text says more than a code.
const saysGoodbye = 1

// ws makes a client's frame. first is its first byte.
func ws(first byte, payload string) []byte {
	b := appendWSFrame(nil, first&wsFinal != 0, first&^wsFinal, len(payload))
	at := len(b) - len(payload)
	mask := [4]byte{0xa1, 0x52, 0x03, 0xf4}
	copy(b[at-4:], mask[:])
	for i := range len(payload) {
		b[at+i] = payload[i] ^ mask[i%4]
	}
	return b
}

// First bytes of frames: of a whole message, of the parts of one, and of control frames.
const (
	aMessage   = wsFinal | wsBinary
	aBeginning = wsBinary
	aMiddle    = wsContinued
	anEnd      = wsFinal | wsContinued
	aPing      = wsFinal | wsPing
	aPong      = wsFinal | wsPong
	aClose     = wsFinal | wsClose
)

// asks is a request with that text, the n-th of its client.
func asks(n int, text string) string {
	return string((&frame.Request{Seq: uint64(n), Method: methodEcho, Args: []byte(text)}).Append(nil))
}

// asksIn returns requests that are size bytes long in all, and what they carry.
func asksIn(size int) (requests, text string) {
	for n := 1; size > 0; n++ {
		room := min(size, 20<<10)
		if left := size - room; left > 0 && left < 100 {
			room -= 100
		}
		args := strings.Repeat("x", room-len(asks(n, "")))
		requests += asks(n, args)
		text += args
		size -= room
	}
	return requests, text
}

func joined(frames ...[]byte) []byte { return slices.Concat(frames...) }

func code(n uint16, reason string) string {
	return string(binary.BigEndian.AppendUint16(nil, n)) + reason
}

// wsRules are the groups of Autobahn's test suite for servers, of compression all but that it
// is refused. A gate takes binary messages only, so what is about text anEnd the connection,
// whether it is good text or not.
func wsRules() map[string][]wsRule {
	one := asks(1, "some bytes")
	half := len(one) / 2
	groups := map[string][]wsRule{
		"framing": {
			{name: "a message without content", sent: joined(ws(aMessage, ""), ws(aMessage, one)), echo: "some bytes"},
			{name: "one byte at a time", sent: ws(aMessage, one), chop: 1, echo: "some bytes"},
			{name: "two requests in a message", sent: ws(aMessage, one+asks(2, "!")), echo: "some bytes!"},
			{name: "a request in two messages", sent: joined(ws(aMessage, one[:half]), ws(aMessage, one[half:])), echo: "some bytes"},
			{name: "no mask", sent: append([]byte{aMessage, byte(len(one))}, one...), end: wsProtocolError},
			{name: "no mask on a ping", sent: []byte{aPing, 0}, end: wsProtocolError},
		},
		"pings": {
			{name: "without content", sent: ws(aPing, ""), pongs: []string{""}},
			{name: "with text", sent: ws(aPing, "Hello, world!"), pongs: []string{"Hello, world!"}},
			{name: "with bytes that are no text", sent: ws(aPing, "\x00\xff\xfe\xfd\xfc\xfb\x00\xff"), pongs: []string{"\x00\xff\xfe\xfd\xfc\xfb\x00\xff"}},
			{name: "of 125 bytes", sent: ws(aPing, strings.Repeat("\xfe", 125)), pongs: []string{strings.Repeat("\xfe", 125)}},
			{name: "of 126 bytes", sent: ws(aPing, strings.Repeat("\xfe", 126)), end: wsProtocolError},
			{name: "of 125 bytes, one at a time", sent: ws(aPing, strings.Repeat("\xfe", 125)), chop: 1, pongs: []string{strings.Repeat("\xfe", 125)}},
			{name: "a pong that nobody asked for", sent: ws(aPong, "")},
			{name: "the same with content", sent: ws(aPong, "unsolicited")},
			{name: "the same, then a ping", sent: joined(ws(aPong, "unsolicited"), ws(aPing, "ping")), pongs: []string{"ping"}},
			{name: "three", sent: joined(ws(aPing, "0"), ws(aPing, "1"), ws(aPing, "2")), pongs: []string{"0", "1", "2"}},
			{name: "three, one byte at a time", sent: joined(ws(aPing, "0"), ws(aPing, "1"), ws(aPing, "2")), chop: 1, pongs: []string{"0", "1", "2"}},
		},
		"fragments": {
			{name: "a ping", sent: joined(ws(wsPing, "a"), ws(anEnd, "b")), end: wsProtocolError},
			{name: "a pong", sent: joined(ws(wsPong, "a"), ws(anEnd, "b")), end: wsProtocolError},
			{name: "a close", sent: joined(ws(wsClose, code(1000, "")), ws(anEnd, "b")), end: wsProtocolError},
			{name: "two", sent: joined(ws(aBeginning, one[:half]), ws(anEnd, one[half:])), echo: "some bytes"},
			{name: "two, one byte at a time", sent: joined(ws(aBeginning, one[:half]), ws(anEnd, one[half:])), chop: 1, echo: "some bytes"},
			{name: "three, the first and the last empty", sent: joined(ws(aBeginning, ""), ws(aMiddle, one), ws(anEnd, "")), echo: "some bytes"},
			{name: "a ping in between", sent: joined(ws(aBeginning, one[:half]), ws(aPing, "?"), ws(anEnd, one[half:])), echo: "some bytes", pongs: []string{"?"}},
			{
				name: "pings between five, one byte at a time", chop: 1, echo: "some bytes", pongs: []string{"1", "2"},
				sent: joined(ws(aBeginning, one[:3]), ws(aMiddle, one[3:5]), ws(aPing, "1"), ws(aMiddle, one[5:6]), ws(aMiddle, one[6:7]), ws(aPing, "2"), ws(anEnd, one[7:])),
			},
			{name: "the end of nothing", sent: joined(ws(anEnd, "x"), ws(aMessage, one)), end: wsProtocolError},
			{name: "the middle of nothing", sent: joined(ws(aMiddle, "x"), ws(aMessage, one)), end: wsProtocolError},
			{name: "the end of a message that has ended", sent: joined(ws(aBeginning, one[:half]), ws(anEnd, one[half:]), ws(anEnd, "x")), echo: "some bytes", end: wsProtocolError},
			{name: "a message inside another", sent: joined(ws(aBeginning, ""), ws(aMessage, one)), end: wsProtocolError},
			{name: "a beginning inside another message", sent: joined(ws(aBeginning, ""), ws(aBeginning, one)), end: wsProtocolError},
			{name: "text inside another message", sent: joined(ws(aBeginning, ""), ws(wsFinal|wsText, "x")), end: saysGoodbye},
		},
		"text": {
			{name: "empty", sent: ws(wsFinal|wsText, ""), end: saysGoodbye},
			{name: "good", sent: ws(wsFinal|wsText, "Hello-µ@ßöäüàá-UTF-8!!"), end: saysGoodbye},
			{name: "bad", sent: ws(wsFinal|wsText, "\xce\xba\xed\xa0\x80edited"), end: saysGoodbye},
			{name: "in fragments that cut a letter", sent: joined(ws(wsText, "\xce"), ws(anEnd, "\xba")), end: saysGoodbye},
			{name: "after a message", sent: joined(ws(aMessage, one), ws(wsFinal|wsText, "x")), echo: "some bytes", end: saysGoodbye},
		},
		"closing": {
			{name: "without content", sent: ws(aClose, ""), end: wsNoStatus},
			{name: "with half a code", sent: ws(aClose, "\x03"), end: wsProtocolError},
			{name: "with a code", sent: ws(aClose, code(1000, "")), end: wsNormal},
			{name: "with a reason", sent: ws(aClose, code(1000, "Hello World!")), end: wsNormal},
			{name: "with a reason of 123 bytes", sent: ws(aClose, code(1000, strings.Repeat("*", 123))), end: wsNormal},
			{name: "with a reason of 124 bytes", sent: ws(aClose, code(1000, strings.Repeat("*", 124))), end: wsProtocolError},
			{name: "with a reason that is no text", sent: ws(aClose, code(1000, "\xce\xba\xed\xa0\x80")), end: wsProtocolError},
			{name: "after a message", sent: joined(ws(aMessage, one), ws(aClose, code(1000, ""))), echo: "some bytes", end: wsNormal},
			{name: "twice", sent: joined(ws(aClose, code(1000, "")), ws(aClose, code(1001, ""))), end: wsNormal},
			{name: "then a ping", sent: joined(ws(aClose, code(1000, "")), ws(aPing, "x")), end: wsNormal},
			{name: "then a message", sent: joined(ws(aClose, code(1000, "")), ws(aMessage, one)), end: wsNormal},
			{name: "inside a message", sent: joined(ws(aBeginning, one[:half]), ws(aClose, code(1000, "")), ws(anEnd, one[half:])), end: wsNormal},
		},
	}
	for bits := byte(1); bits < 8; bits++ {
		for name, first := range map[string]byte{"message": aMessage, "ping": aPing, "close": aClose} {
			groups["reserved bits"] = append(groups["reserved bits"], wsRule{name: fmt.Sprintf("%03b, %s", bits, name), sent: ws(first|bits<<4, ""), end: wsProtocolError})
		}
	}
	for _, opcode := range []byte{3, 4, 5, 6, 7, 11, 12, 13, 14, 15} {
		groups["opcodes"] = append(groups["opcodes"],
			wsRule{name: fmt.Sprint(opcode), sent: ws(wsFinal|opcode, ""), end: wsProtocolError},
			wsRule{name: fmt.Sprint(opcode, " after a message"), sent: joined(ws(aMessage, one), ws(wsFinal|opcode, "x"), ws(aPing, "")), echo: "some bytes", end: wsProtocolError})
	}
	for _, good := range []uint16{1000, 1001, 1002, 1003, 1007, 1008, 1009, 1010, 1011, 3000, 3999, 4000, 4999} {
		groups["closing"] = append(groups["closing"], wsRule{name: fmt.Sprint("code ", good), sent: ws(aClose, code(good, "")), end: good})
	}
	for _, bad := range []uint16{0, 999, 1004, 1005, 1006, 1016, 1100, 2000, 2999, 5000, 65535} {
		groups["closing"] = append(groups["closing"], wsRule{name: fmt.Sprint("code ", bad), sent: ws(aClose, code(bad, "")), end: wsProtocolError})
	}
	for _, size := range []int{125, 126, 127, 128, 65535, 65536, 65540} {
		requests, text := asksIn(size)
		groups["limits"] = append(groups["limits"], wsRule{name: fmt.Sprint(size, " bytes"), sent: ws(aMessage, requests), echo: text},
			wsRule{name: fmt.Sprint(size, " bytes, 997 at a time"), sent: ws(aMessage, requests), chop: 997, echo: text})
	}
	requests, text := asksIn(65536)
	var many []byte
	for i := 0; i < len(requests); i += 256 {
		first := byte(aMiddle)
		if i == 0 {
			first = aBeginning
		}
		if i+256 == len(requests) {
			first |= wsFinal
		}
		many = append(many, ws(first, requests[i:i+256])...)
	}
	groups["limits"] = append(groups["limits"],
		wsRule{name: "64 KiB in fragments of 256 bytes", sent: many, echo: text},
		wsRule{name: "more than a message may have", sent: ws(aMessage, strings.Repeat("x", 65541)), end: saysGoodbye},
		wsRule{name: "more than that in fragments", sent: joined(ws(aBeginning, requests), ws(anEnd, "12345")), echo: text, end: saysGoodbye},
		wsRule{name: "a length of 2^63", sent: append([]byte{aMessage, 0xff, 0x80}, make([]byte, 11)...), end: saysGoodbye},
	)
	return groups
}

// TestWebSocketCodec sends the bytes of each rule to a gate, in virtual time: nobody is slow.
func TestWebSocketCodec(t *testing.T) {
	for group, rules := range wsRules() {
		t.Run(group, func(t *testing.T) {
			for _, rule := range rules {
				t.Run(rule.name, func(t *testing.T) { synctest.Test(t, rule.check) })
			}
		})
	}
}

func (rule wsRule) check(t *testing.T) {
	g, err := New(Config{Name: "g", Backend: newFakeBackend(), Keys: testKeys, Logger: quietLog(), Limits: Limits{BytesPerSecond: -1}})
	require.NoError(t, err)
	conn, far := memory.Pipe()
	defer func() {
		_ = conn.Close()
		require.NoError(t, g.Stop(context.Background()))
	}()
	g.WebSocketHandler().ServeHTTP(&hijacked{httptest.NewRecorder(), far}, upgrade(t))
	hello := frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7)}
	_, err = conn.Write(ws(aMessage, string(hello.Append(nil))))
	require.NoError(t, err)
	heard := wsHeard{r: afterUpgrade(t, conn)}
	require.NoError(t, heard.until(func() bool { return heard.welcome }))
	synctest.Wait()

	go func() {
		chop := rule.chop
		if chop == 0 {
			chop = len(rule.sent)
		}
		for piece := range slices.Chunk(rule.sent, chop) {
			if _, err := conn.Write(piece); err != nil {
				return // it has heard enough
			}
		}
		if rule.end == 0 {
			_, _ = conn.Write(ws(aPing, "still there?"))
		}
	}()
	if rule.end == 0 {
		require.NoError(t, heard.until(func() bool {
			return slices.Contains(heard.pongs, "still there?") && len(heard.echo) >= len(rule.echo)
		}))
		rule.pongs = append(rule.pongs, "still there?")
	} else {
		err := heard.until(func() bool { return false })
		require.True(t, errors.Is(err, io.EOF), "%v", err)
	}
	require.Equal(t, rule.end, heard.end)
	require.Equal(t, rule.end == saysGoodbye, heard.closed)
	require.Equal(t, rule.echo, heard.echo)
	require.Equal(t, rule.pongs, heard.pongs)
}

// afterUpgrade reads the response to an upgrade, and returns the rest of the stream.
func afterUpgrade(t *testing.T, conn io.Reader) io.Reader {
	r := bufio.NewReader(conn)
	response, err := http.ReadResponse(r, nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusSwitchingProtocols, response.StatusCode)
	return r
}

// wsHeard is what a client has heard.
type wsHeard struct {
	r       io.Reader
	welcome bool
	echo    string
	pongs   []string
	end     uint16
	closed  bool // a Close frame has followed the goodbye
}

// until reads frames, which a server does not mask, until done or the end.
func (h *wsHeard) until(done func() bool) error {
	for !done() {
		var head [2]byte
		if _, err := io.ReadFull(h.r, head[:]); err != nil {
			return err
		}
		length := uint64(head[1])
		if length >= 126 {
			long := make([]byte, 2+6*(length-126))
			if _, err := io.ReadFull(h.r, long); err != nil {
				return err
			}
			length = binary.BigEndian.Uint64(append(make([]byte, 8-len(long)), long...))
		}
		payload := make([]byte, length)
		if _, err := io.ReadFull(h.r, payload); err != nil {
			return err
		}
		if err := h.hear(head[0], payload); err != nil {
			return err
		}
	}
	return nil
}

func (h *wsHeard) hear(first byte, payload []byte) error {
	switch {
	case h.end == saysGoodbye && first == aClose && !h.closed:
		h.closed = true
	case h.end != 0:
		return fmt.Errorf("%x %q after the end", first, payload)
	case first == aPong:
		h.pongs = append(h.pongs, string(payload))
	case first == aClose && len(payload) == 0:
		h.end = wsNoStatus
	case first == aClose:
		h.end = binary.BigEndian.Uint16(payload)
	case first != aMessage:
		return fmt.Errorf("%x %q", first, payload)
	default:
		return h.messages(payload)
	}
	return nil
}

func (h *wsHeard) messages(payload []byte) error {
	r := frame.Reader{Src: bytes.NewReader(payload), MaxBytes: 1 << 20}
	for {
		b, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		switch kind, body, _ := frame.Split(b); kind {
		case frame.KindWelcome:
			h.welcome = true
		case frame.KindGoodbye:
			h.end = saysGoodbye
		case frame.KindReply:
			reply, err := frame.ParseReply(body)
			if err != nil || reply.Code != CodeOK {
				return fmt.Errorf("reply %+v: %w", reply, err)
			}
			h.echo += string(reply.Data)
		}
	}
}
