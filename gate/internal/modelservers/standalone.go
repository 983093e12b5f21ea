// SPDX-License-Identifier: MIT

package modelservers

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

// standalone is a server without a cluster, whose processes share a database.
type standalone struct {
	t   *testing.T
	cfg Config
	dir string

	mu     sync.Mutex
	server *server.Server // nil while it is down
	conns  []net.Conn
}

func startStandalone(t *testing.T, cfg Config) *standalone {
	s := &standalone{t: t, cfg: cfg, dir: t.TempDir()}
	s.Restart(0)
	t.Cleanup(func() { s.Stop(0) })
	return s
}

func (s *standalone) Size() int { return 1 }

func (s *standalone) running() *server.Server {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.server
}

func (s *standalone) Server(int) *server.Server { return s.running() }

func (s *standalone) Node(int) *troupe.Node {
	if running := s.running(); running != nil {
		return running.Node()
	}
	return nil
}

func (s *standalone) Login(who gate.Claims) func(context.Context) (client.Ticket, error) {
	return func(context.Context) (client.Ticket, error) {
		running := s.running()
		if running == nil {
			return client.Ticket{}, errors.New("the server is down")
		}
		keys, _ := server.Shared[*gate.Keys](running)
		claims := gate.Claims{Purpose: gate.PurposeLogin, Player: who.Player, Issued: time.Now().UnixMilli(), Expires: time.Now().Add(time.Minute)}
		return client.Ticket{Addr: Name(0), Token: keys.Sign(claims)}, nil
	}
}

func (s *standalone) Connect(context.Context, string) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.server == nil {
		return nil, errors.New("connection refused")
	}
	g, _ := server.Shared[*gate.Gate](s.server)
	near, far := memory.Pipe()
	s.conns = append(s.conns, near)
	go g.ServeConn(far)
	return near, nil
}

func (s *standalone) takeDown() (running *server.Server, conns []net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	running, conns = s.server, s.conns
	s.server, s.conns = nil, nil
	return running, conns
}

func (s *standalone) Stop(int) {
	if running, _ := s.takeDown(); running != nil {
		require.NoError(s.t, running.Stop(context.Background()))
	}
}

func (s *standalone) Crash(int) {
	running, conns := s.takeDown()
	running.Node().Abort() // first, so that no actor learns of the lost connections
	for _, conn := range conns {
		_ = conn.Close()
	}
	running.Abort()
}

func (s *standalone) Restart(int) {
	cfg := s.cfg.Server()
	cfg.Offline, cfg.Store, cfg.DataDir, cfg.Output = true, s.cfg.Store, s.dir, io.Discard
	cfg.Node.Name, cfg.Node.Logger = Name(0), s.cfg.Logger
	next, err := server.New(context.Background(), cfg)
	require.NoError(s.t, err)
	require.NoError(s.t, next.Start(context.Background()))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.server = next
}
