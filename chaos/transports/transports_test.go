// SPDX-License-Identifier: MIT

package transports

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
	"github.com/xtaci/kcp-go/v5"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
)

const patience = time.Minute

// A world is a server with all transports. Its clients use one of them.
type world struct {
	t         *testing.T
	transport string
	server    *server.Server
	events    events
	sockets   []net.Conn // of the clients
}

func overEachTransport(t *testing.T, timeouts gate.Timeouts, test func(*testing.T, *world)) {
	t.Parallel()
	for _, transport := range []string{"tcp", "coder", "gorilla", "kcp"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			const anyPort = "127.0.0.1:0"
			w := &world{t: t, transport: transport, events: make(events, 100)}
			s, err := server.New(t.Context(), server.Config{
				DataDir: t.TempDir(), HTTP: anyPort, AdminHTTP: server.Off,
				Node:  troupe.Config{Logger: slog.New(slog.DiscardHandler)},
				Kinds: []troupe.Kind{troupe.Virtual[player]("player")},
				Parts: []server.Part{
					gate.Part(gate.PartConfig{Dialog: dialog, Clients: anyPort, Gate: gate.Config{Timeouts: timeouts}}),
					server.Route("GET /coder", http.HandlerFunc(serveCoder)),
					server.Route("GET /gorilla", http.HandlerFunc(serveGorilla)),
					kcpPart(anyPort),
				},
			})
			require.NoError(t, err)
			defer func() { require.NoError(t, s.Stop(context.Background())) }()
			troupe.Provide(s.Node(), w.events)
			require.NoError(t, s.Start(t.Context()))
			w.server = s
			test(t, w)
		})
	}
}

func (w *world) await(event any) {
	w.t.Helper()
	for deadline := time.After(patience); ; {
		select {
		case got := <-w.events:
			if got == fmt.Sprint(event) {
				return
			}
		case <-deadline:
			w.t.Fatalf("the player has not reported %q", event)
		}
	}
}

func (w *world) address(label string) string {
	all := w.server.Addresses()
	return all[slices.IndexFunc(all, func(a server.Address) bool { return a.Label == label })].Value
}

type client struct {
	t      *testing.T
	socket net.Conn // TCP, also below a WebSocket, or KCP
	writer io.Writer
	lines  *bufio.Reader
}

// messageReader reads the messages of a WebSocket as a stream.
type messageReader struct {
	ws     *websocket.Conn
	unread []byte
}

func (r *messageReader) Read(p []byte) (n int, err error) {
	if len(r.unread) == 0 {
		_, r.unread, err = r.ws.ReadMessage()
	}
	n = copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, err
}

func (w *world) dial() *client {
	c := &client{t: w.t}
	var err error
	switch w.transport {
	case "tcp":
		c.socket, err = net.Dial("tcp", w.address("Clients"))
	case "kcp":
		c.socket, err = kcp.Dial(w.address("KCP"))
	default:
		ws, _, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(w.server.ListenURL(), "http")+"/"+w.transport, nil)
		require.NoError(w.t, err)
		c.socket, c.writer, c.lines = ws.NetConn(), gorillaConn{ws.NetConn(), ws}, bufio.NewReader(&messageReader{ws: ws})
	}
	require.NoError(w.t, err)
	if c.writer == nil {
		c.writer, c.lines = c.socket, bufio.NewReader(c.socket)
	}
	w.sockets = append(w.sockets, c.socket)
	w.t.Cleanup(func() { c.socket.Close() })
	require.NoError(w.t, c.socket.SetReadDeadline(time.Now().Add(patience)))
	return c
}

func (w *world) login(login string) *client {
	c := w.dial()
	c.send(login)
	c.expect("welcome")
	return c
}

func (c *client) send(text string) {
	_, err := io.WriteString(c.writer, text)
	require.NoError(c.t, err)
}

func (c *client) expect(lines ...string) {
	c.t.Helper()
	for _, want := range lines {
		line, err := c.lines.ReadString('\n')
		require.NoError(c.t, err, "instead of %q", want)
		require.Equal(c.t, want+"\n", line)
	}
}

func TestLoginAndLogout(t *testing.T) {
	overEachTransport(t, gate.Timeouts{}, func(_ *testing.T, w *world) {
		refused := w.dial()
		refused.send("bad\n")
		refused.expect("refused")

		c := w.dial()
		c.send(ordinary + "echo\nec")
		c.send("ho\nquit\n")
		c.expect("welcome", "echo", "echo", "quit", "bye kicked")
	})
}

func TestIdleClient(t *testing.T) {
	overEachTransport(t, gate.Timeouts{Idle: 2 * time.Second}, func(_ *testing.T, w *world) {
		w.login(ordinary).expect("bye timeout")
	})
}

func TestReplacedClient(t *testing.T) {
	overEachTransport(t, gate.Timeouts{}, func(_ *testing.T, w *world) {
		first, second := w.login(ordinary), w.login(ordinary)
		first.expect("bye replaced")
		second.send("echo\n")
		second.expect("echo")
	})
}

func TestSilentClient(t *testing.T) {
	overEachTransport(t, gate.Timeouts{}, func(_ *testing.T, w *world) {
		c := w.login(beating)
		w.await(gate.Offline)
		c.send("echo\n")
		c.expect("echo")
		w.await(gate.Online)
	})
}

func TestHalfClosedClient(t *testing.T) {
	overEachTransport(t, gate.Timeouts{}, func(t *testing.T, w *world) {
		c := w.login(ordinary)
		c.send("slow\nslow\n")
		w.await("began")
		if tcp, ok := c.socket.(*net.TCPConn); ok {
			require.NoError(t, tcp.CloseWrite())
		}
		w.await("finished")
		w.await("finished")
		c.expect("slow", "slow")
	})
}

func TestClientOfAStoppingServer(t *testing.T) {
	overEachTransport(t, gate.Timeouts{}, func(t *testing.T, w *world) {
		c := w.login(ordinary)
		c.send("slow\n")
		w.await("began")
		require.NoError(t, w.server.Stop(t.Context()))
		c.expect("slow", "bye shutdown")
	})
}

func TestNoClientDelaysTheSaves(t *testing.T) {
	// A Close of coder/websocket waits 5 s for its peer, and Linger and the other timeouts are longer.
	const shortestWait = 5 * time.Second
	for name, connect := range map[string]func(*world){
		"silent":   func(w *world) { w.login(ordinary) },
		"in login": func(w *world) { w.login(ordinary); w.dial().send("o") },
		"in frame": func(w *world) { w.login(ordinary).send("ec") },
		"never reads": func(w *world) {
			w.login(ordinary).send("large\n")
			w.await("large")
		},
	} {
		t.Run(name, func(t *testing.T) {
			overEachTransport(t, gate.Timeouts{Linger: patience}, func(t *testing.T, w *world) {
				connect(w)
				begun, stopped := time.Now(), make(chan error, 1)
				go func() { stopped <- w.server.Stop(context.Background()) }()
				w.await("saved")
				require.Less(t, time.Since(begun), shortestWait)
				for _, socket := range w.sockets {
					socket.Close()
				}
				require.NoError(t, <-stopped)
			})
		})
	}
}
