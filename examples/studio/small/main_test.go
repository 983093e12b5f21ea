// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

// clientLimit is the largest message that the client accepts.
const clientLimit = 4096

// A world is the program, with one transport for its clients.
type world struct {
	t           *testing.T
	isWebSocket bool
	server      *server.Server
	dial        func(ctx context.Context, network, addr string) (net.Conn, error)

	mu  sync.Mutex
	log strings.Builder
}

func (w *world) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(p)
}

func (w *world) logged() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.String()
}

func (w *world) run(cfg server.Config, test func(*testing.T, *world)) {
	cfg.DataDir, cfg.Store, cfg.AdminHTTP = w.t.TempDir(), ormtest.NewMemory(), server.Off
	cfg.Node.Logger = slog.New(slog.NewTextHandler(w, nil))
	s, err := server.New(w.t.Context(), cfg)
	require.NoError(w.t, err)
	w.t.Cleanup(func() { require.NoError(w.t, s.Stop(context.WithoutCancel(w.t.Context()))) })
	require.NoError(w.t, s.Start(w.t.Context()))
	w.server = s
	test(w.t, w)
}

var transports = map[string]bool{"TCP": false, "WebSocket": true}

// freePorts is a network that replaces the program's ports.
type freePorts struct{}

func (freePorts) Listen(ctx context.Context, _ string) (net.Listener, error) {
	return new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
}

func overSockets(t *testing.T, test func(*testing.T, *world)) {
	t.Parallel()
	for name, isWebSocket := range transports {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := assembly()
			cfg.Network = freePorts{}
			w := &world{t: t, isWebSocket: isWebSocket, dial: new(net.Dialer).DialContext}
			w.run(cfg, test)
		})
	}
}

type memoryNetwork struct{ *memory.Network }

func (n memoryNetwork) Listen(ctx context.Context, addr string) (net.Listener, error) {
	return n.Host(addr).Listen(ctx, addr)
}

func (n memoryNetwork) dial(ctx context.Context, _, addr string) (net.Conn, error) {
	return n.Host("client").Dial(ctx, addr)
}

func inVirtualTime(t *testing.T, test func(*testing.T, *world)) {
	for name, isWebSocket := range transports {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, network := assembly(), memoryNetwork{memory.New(1)}
				cfg.Network = network
				w := &world{t: t, isWebSocket: isWebSocket, dial: network.dial}
				w.run(cfg, test)
			})
		})
	}
}

// A client sends a size only over TCP, has no heartbeat, and fails at a message over clientLimit.
type client struct {
	t     *testing.T
	write func(body []byte) error
	read  func() ([]byte, error)
	close func() error
}

func (w *world) connect() *client {
	c := &client{t: w.t}
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Hour)
	w.t.Cleanup(cancel)
	if w.isWebSocket {
		options := websocket.DialOptions{HTTPClient: &http.Client{Transport: &http.Transport{DialContext: w.dial}}}
		ws, _, err := websocket.Dial(ctx, w.server.ListenURL(), &options)
		require.NoError(w.t, err)
		ws.SetReadLimit(clientLimit)
		c.write = func(body []byte) error { return ws.Write(ctx, websocket.MessageBinary, body) }
		c.read = func() ([]byte, error) {
			_, body, err := ws.Read(ctx)
			return body, err
		}
		c.close = ws.CloseNow
	} else {
		all := w.server.Addresses()
		conn, err := w.dial(ctx, "tcp", all[slices.IndexFunc(all, func(a server.Address) bool { return a.Label == "Clients" })].Value)
		require.NoError(w.t, err)
		require.NoError(w.t, conn.SetDeadline(time.Now().Add(time.Hour)))
		c.write = func(body []byte) error {
			_, err := conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(body))), body...))
			return err
		}
		c.read, c.close = func() ([]byte, error) { return readSized(conn) }, conn.Close
	}
	w.t.Cleanup(func() { c.close() })
	return c
}

func readSized(r io.Reader) ([]byte, error) {
	var n uint16
	if err := binary.Read(r, binary.BigEndian, &n); err != nil {
		return nil, err
	}
	if n > clientLimit {
		return nil, fmt.Errorf("a message of %d bytes is too large", n)
	}
	body := make([]byte, n)
	_, err := io.ReadFull(r, body)
	return body, err
}

func (c *client) ask(request string, responses ...string) {
	c.t.Helper()
	require.NoError(c.t, c.write([]byte(request)))
	for _, want := range responses {
		got, err := c.read()
		require.NoError(c.t, err)
		require.Equal(c.t, want, string(got))
	}
}

func (c *client) login() *client {
	c.t.Helper()
	c.ask(`{"Login":{"Player":1}}`, `{"Welcome":{}}`)
	return c
}

func TestClientPlays(t *testing.T) {
	overSockets(t, func(_ *testing.T, w *world) {
		c := w.connect().login()
		c.ask(`{"Add":{"Item":"sword"}}`, `{"Bag":{"Items":["sword"]}}`, `{"Added":{"Count":1}}`)
		c.ask(`{"Fly":{}}`, `{"Refused":{"Text":"no such route"}}`)
		w.connect().login().ask(`{"Look":{}}`, `{"Bag":{"Items":["sword"]}}`)
	})
}

func TestLargeMessagesKeepTheConnection(t *testing.T) {
	overSockets(t, func(t *testing.T, w *world) {
		c := w.connect().login()
		item := strings.Repeat("x", clientLimit-len(`{"Bag":{"Items":[""]}}`))
		add := `{"Add":{"Item":"` + item + `"}}`
		c.ask(add, `{"Bag":{"Items":["`+item+`"]}}`, `{"Added":{"Count":1}}`)
		for count := 2; count <= 17; count++ { // the last size does not fit into 2 bytes
			c.ask(add, fmt.Sprintf(`{"Added":{"Count":%d}}`, count))
			c.ask(`{"Look":{}}`, `{"Refused":{"Text":"the reply is too large"}}`)
		}
		require.Contains(t, w.logged(), "message exceeds Framing.MaxBodyBytes")
	})
}

// waitAndPlay waits longer than the defaults of Timeouts.Login and Timeouts.Idle.
func waitAndPlay(_ *testing.T, w *world) {
	c := w.connect()
	time.Sleep(15 * time.Second)
	c.login()
	time.Sleep(80 * time.Second)
	c.ask(`{"Look":{}}`, `{"Bag":{"Items":null}}`)
}

func TestLoginScreenAndNoHeartbeat(t *testing.T) { inVirtualTime(t, waitAndPlay) }

func TestLoginScreenAndNoHeartbeatOverSockets(t *testing.T) {
	testlevel.Long(t, "it waits 95 s")
	overSockets(t, waitAndPlay)
}

func TestFailedLoginsAreLogged(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, w *world) {
		require.NoError(t, w.connect().close())
		time.Sleep(time.Minute)
		require.NotContains(t, w.logged(), "login dialog failed", "a health check")

		for login, cause := range map[string]string{
			`{"Login":{"Password":"hunter2"}}`: "denied: invalid login",
			`hunter2`:                          "*json.SyntaxError",
			"":                                 "no login within Timeouts.Login",
		} {
			c := w.connect()
			if login != "" {
				c.ask(login)
			}
			_, err := c.read()
			require.Error(t, err)
			synctest.Wait()
			require.Contains(t, w.logged(), cause)
		}
		require.NotContains(t, w.logged(), "hunter2")
	})
}
