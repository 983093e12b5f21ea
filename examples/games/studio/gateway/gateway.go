// SPDX-License-Identifier: MIT

// Package gateway accepts the shipped clients, and passes their connections to troupe's gate after the login.
package gateway

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/games/studio/protocol"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
)

// Connect runs the login dialog and opens the session. The gate then reads, writes and closes conn.
func Connect(ctx context.Context, s *server.Server, conn net.Conn, key protocol.Key) error {
	player, err := login(ctx, conn, key)
	if err != nil {
		return errors.Join(err, conn.Close())
	}
	g, _ := server.Shared[*gate.Gate](s)
	return g.Attach(ctx, conn, gate.Identity{Player: troupe.ID("player", player)}, framing)
}

// Listen accepts clients until the server stops. It does nothing if addr is "off".
func Listen(ctx context.Context, s *server.Server, addr string, key protocol.Key) error {
	listener, err := s.ListenPublic(ctx, "clients", addr)
	if listener == nil {
		return err
	}
	if s.TLS() != nil {
		listener = tls.NewListener(listener, s.TLS())
	}
	s.Announce("Clients", listener.Addr().String())
	s.Go(func(ctx context.Context) error {
		var logins sync.WaitGroup
		defer logins.Wait()
		context.AfterFunc(ctx, func() { listener.Close() })
		for {
			conn, err := listener.Accept()
			switch {
			case errors.Is(err, net.ErrClosed):
				return nil
			case err != nil: // such as too many open files
				s.Node().Logger().Warn("gateway: accept failed", "err", err)
				time.Sleep(100 * time.Millisecond)
			default:
				logins.Go(func() { s.Node().Logger().Debug("gateway: login ended", "err", Connect(ctx, s, conn, key)) })
			}
		}
	})
	return nil
}
