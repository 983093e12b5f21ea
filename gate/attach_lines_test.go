// SPDX-License-Identifier: MIT

// A protocol with routes, tags and JSON, whose frames are lines of text: "TAG ROUTE BODY", or "ping".
// A request with the tag 0 is a notification.

package gate_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/transport/memory"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func lineFraming() gate.Framing {
	return gate.Framing{
		Size:   func(start []byte) int { return bytes.IndexByte(start, '\n') + 1 },
		Decode: decodeLine,
		Encode: func(b []byte, m gate.Frame) []byte {
			var said textMessage
			if m.ID == idText && proto.Unmarshal(m.Body, &said) == nil {
				return fmt.Appendln(b, said.Value)
			}
			return fmt.Appendf(b, "%d %s %s\n", m.Tag, m.Route, m.Body)
		},
		Failed: func(b []byte, request gate.Frame, status *gate.StatusError) []byte {
			return fmt.Appendf(b, "%d %s failed: %s\n", request.Tag, request.Route, codeNames[status.Code])
		},
		Welcome: func(b []byte) []byte { return append(b, "hello\n"...) },
		Goodbye: func(b []byte, why *gate.Goodbye) []byte { return fmt.Appendln(b, "bye", why.Reason) },
		Pong:    func(b []byte, _ gate.Frame) []byte { return append(b, "pong\n"...) },
	}
}

var codeNames = map[uint32]string{
	gate.CodeNotDone: "not done", gate.CodeUnknown: "unknown", gate.CodeNoRoute: "no route", gate.CodeBadBody: "bad body",
	uint32(troupe.CodeUser): "refused",
}

func decodeLine(line []byte) (gate.Frame, error) {
	words := strings.SplitN(strings.TrimSuffix(string(line), "\n"), " ", 3)
	if words[0] == "ping" {
		return gate.Frame{Heartbeat: true}, nil
	}
	if len(words) != 3 {
		return gate.Frame{}, errors.New("too few words")
	}
	tag, err := strconv.ParseUint(words[0], 10, 64)
	return gate.Frame{Tag: tag, OneWay: tag == 0, Route: words[1], Body: []byte(words[2])}, err
}

var lineRouter = gate.NewCodecRouter(gate.JSON,
	gate.HandleRoute("do", (*hero).do),
	gate.HandleRouteAtomic("atomic", (*hero).do),
	gate.HandleRoute("quit", (*hero).quit),
	gate.HandleRouteAtomic("atomicQuit", (*hero).quit),
)

// do is hero.command for JSON.
func (h *hero) do(ctx context.Context, command *string) (*string, error) {
	reply, err := h.command(ctx, wrapperspb.String(*command))
	if reply == nil {
		return nil, err
	}
	return &reply.Value, err
}

func (h *hero) quit(context.Context, *struct{}) (string, error) {
	err := h.link.Session().Kick(h, "")
	time.Sleep(time.Second)
	return "done", err
}

type lineClient struct {
	net.Conn
	t     *testing.T
	lines *bufio.Reader
}

func newLineClient(t *testing.T, conn net.Conn) lineClient {
	t.Cleanup(func() { conn.Close() })
	return lineClient{conn, t, bufio.NewReader(conn)}
}

// loginWithLines attaches a client of hero1.
func (s *studio) loginWithLines(framing gate.Framing) lineClient {
	s.t.Helper()
	s.router.Store(lineRouter)
	near, far := memory.Pipe()
	require.NoError(s.t, s.g.Attach(s.t.Context(), far, gate.Identity{Player: hero1}, framing))
	c := newLineClient(s.t, near)
	c.expect("hello", "welcome")
	return c
}

func (c lineClient) send(lines ...string) {
	c.t.Helper()
	_, err := fmt.Fprintln(c, strings.Join(lines, "\n"))
	require.NoError(c.t, err)
}

// next returns the next line, or the text of the read error.
func (c lineClient) next() string {
	c.SetReadDeadline(time.Now().Add(2 * time.Minute))
	line, err := c.lines.ReadString('\n')
	if err != nil {
		return err.Error()
	}
	return strings.TrimSuffix(line, "\n")
}

func (c lineClient) expect(lines ...string) {
	c.t.Helper()
	for _, line := range lines {
		require.Equal(c.t, line, c.next())
	}
}
