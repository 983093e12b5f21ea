// SPDX-License-Identifier: MIT

package gatetest

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// startServers starts the cluster, with parts that track the gate of each server.
func (c *Cluster) startServers(cfg troupetest.Config) {
	c.t.Helper()
	c.servers = true
	assemble := cfg.Server
	cfg.Server = func(node int) server.Config {
		sc := assemble(node)
		sc.Parts = append(slices.Clone(sc.Parts),
			server.Part{Name: "gatetest", After: []string{"gate"}, Start: c.track},
			// Shutdown is in reverse, so the gate stays reachable until it has drained.
			server.Part{Name: "gatetest cleanup", Before: []string{"gate"}, Start: c.prepare})
		return sc
	}
	c.Cluster = troupetest.Start(c.t, cfg)
}

func (c *Cluster) track(_ context.Context, s *server.Server) error {
	g, ok := server.Shared[*gate.Gate](s)
	if !ok {
		return nil // a node without clients
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.keys, _ = server.Shared[*gate.Keys](s)
	c.gates[s.Node().Name()] = &door{gate: g, conns: make(map[net.Conn]bool)}
	return nil
}

// prepare runs before the gate starts: it supplies the lanes, and untracks the gate at shutdown.
func (c *Cluster) prepare(_ context.Context, s *server.Server) error {
	udp, err := c.sockets.listen(s.Node().Name())
	if err != nil {
		return err
	}
	s.Share(udp)
	s.OnStop(func(context.Context) error {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.gates, s.Node().Name())
		return udp.Close()
	})
	return nil
}

// HTTPClient returns a client whose requests go to the routes of a running server, whatever their
// host, for example for client.Account. It needs troupetest.Config.Server.
func (c *Cluster) HTTPClient() *http.Client { return &http.Client{Transport: serverTransport{c}} }

type serverTransport struct{ *Cluster }

// RoundTrip implements http.RoundTripper.
func (c serverTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		defer r.Body.Close()
	}
	for i := range c.Size() {
		if s := c.Server(i); s != nil && c.Gate(i) != nil {
			request, w := httptest.NewRequestWithContext(r.Context(), r.Method, r.URL.RequestURI(), r.Body), httptest.NewRecorder()
			request.Header = r.Header.Clone()
			s.Handler().ServeHTTP(w, request)
			return w.Result(), nil
		}
	}
	return nil, errors.New("gatetest: no server is running")
}

// PostLogin returns a client.Config.Login function that posts body to /login of a running server,
// so that the test includes the game's Authenticate function. It needs troupetest.Config.Server.
func (c *Cluster) PostLogin(body string) func(context.Context) (client.Ticket, error) {
	return func(ctx context.Context) (client.Ticket, error) {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, "/login", strings.NewReader(body))
		if err != nil {
			return client.Ticket{}, err
		}
		r.Header.Set("Content-Type", "application/json")
		response, err := serverTransport{c}.RoundTrip(r)
		if err != nil {
			return client.Ticket{}, err
		}
		defer response.Body.Close()
		if err := client.CheckLogin(response); err != nil {
			return client.Ticket{}, err
		}
		var reply gate.LoginReply
		err = json.NewDecoder(response.Body).Decode(&reply)
		return client.Ticket{Addr: reply.Gate.Name, Token: reply.Token}, err
	}
}

// Connect is a client.Config.Dial function for a test that calls client.Dial itself, such as one that
// expects a refusal.
func (c *Cluster) Connect(ctx context.Context, addr string) (net.Conn, error) {
	return c.connect(ctx, addr)
}
