// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "queue": durable messages, reminders and the queue's admin page.
// DataDir defaults to "queue" in the server's data directory, and Credentials to those of the node.
// The flag -nats sets Servers. The part shares its *Queue; see server.Shared.
//
// In package troupetest, the nodes join the in-memory troupetest.Queue instead.
func Part(cfg Config) server.Part {
	return server.Part{
		Name:      "queue",
		Documents: Documents(),
		Flags: func(fs *flag.FlagSet) {
			fs.Func("nats", "`URLs` of your own NATS servers, separated by commas (default: embedded servers)", func(v string) error {
				cfg.Servers = strings.FieldsFunc(v, func(r rune) bool { return r == ',' || r <= ' ' })
				return nil
			})
		},
		Configure: func(_ context.Context, s *server.Server) error {
			s.Share(backupReader{})
			s.Share(mover{cfg.withDataDir(s)})
			return nil
		},
		Setup: func(ctx context.Context, s *server.Server) error { return setUp(ctx, s, cfg) },
	}
}

// testQueue is implemented by troupetest.Queue, which this package does not import.
type testQueue interface {
	troupe.Carrier
	Join(node *troupe.Node)
}

// withDataDir returns c with the default of DataDir in a server.
func (c Config) withDataDir(s *server.Server) Config {
	if len(c.Servers) == 0 {
		c.DataDir = cmp.Or(c.DataDir, filepath.Join(s.Config().DataDir, "queue"))
	}
	return c
}

func setUp(ctx context.Context, s *server.Server, cfg Config) error {
	cfg = cfg.withDataDir(s)
	if cc := s.Config().Node.Cluster; cc != nil && len(cfg.Servers) == 0 {
		cfg.Credentials = cmp.Or(cfg.Credentials, cc.Credentials)
	}
	if fake, ok := server.Shared[testQueue](s); ok {
		fake.Join(s.Node())
		_, err := cfg.withDefaults()
		return err
	}
	if err := checkPorts(s, cfg); err != nil {
		return err
	}
	if cfg.Metrics == nil {
		cfg.Metrics, _ = server.Shared[Metrics](s)
	}
	q, err := Join(s.Node(), cfg)
	if err != nil {
		return err
	}
	s.OnStop(q.Stop)
	if c := s.Config(); !c.StartEmpty {
		if err := q.checkNotEmpty(ctx, c.Node.Cluster != nil); err != nil {
			return err
		}
	}
	s.Share(q)
	s.Share(restartCheck{q})
	s.Share(successorCheck{q})
	commands.Handle(s, "queue remove-group", q.removeGroupCommand)
	commands.Handle(s, "queue partitions", q.raiseCommand)
	s.Admin().Mount("queue", Handler(q))
	return nil
}

// successorCheck keeps a successor from reporting readiness while its queue could not start.
type successorCheck struct{ queue *Queue }

func (c successorCheck) CheckSuccessor() error {
	q := c.queue
	if len(q.cfg.Servers) > 0 {
		if err := q.notConnected(q.here().nc); err != nil {
			return fmt.Errorf("%w; check -nats", err)
		}
		return nil
	}
	probe, err := os.CreateTemp(q.cfg.DataDir, "probe")
	if err != nil {
		return fmt.Errorf("mq: %w; set -data to a writable directory", err)
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// removeGroupCommand implements the command "queue remove-group".
func (q *Queue) removeGroupCommand(ctx context.Context, c commands.Call) (string, error) {
	group, event := c.Args[0], c.Args[1]
	existed, err := q.removeGroup(ctx, group, event)
	if err != nil {
		return "", err
	}
	if !existed {
		return "", fmt.Errorf("nothing was removed: no group %q is subscribed to %q; check both names and their order", group, event)
	}
	return fmt.Sprintf("Removed the subscription of the group %s to %s.", group, event), nil
}

// checkPorts announces the ports of a voter's embedded server, and fails if one is taken. That server
// starts in the background, so the node would otherwise become ready without it.
func checkPorts(s *server.Server, cfg Config) error {
	c := s.Config()
	cc := c.Node.Cluster
	if cc == nil || !cc.Voter || cc.Transport != nil || c.Offline || len(cfg.Servers) > 0 {
		return nil
	}
	cfg, err := cfg.withDefaults()
	if err != nil {
		return err
	}
	self, err := hostOf(c.Node.Name, cmp.Or(cc.Advertise, cc.Listen))
	if err != nil || self.port == 0 {
		return nil //nolint:nilerr // Node.Start reports a bad address
	}
	bind := self.local(cc.Listen, &cfg)
	remedy := fmt.Sprintf("the queue needs the node's port plus %d and plus %d; choose another port in -peers, or set mq.Config.RoutePort and ClientPort",
		cfg.RoutePort, cfg.ClientPort)
	for _, offset := range []int{cfg.RoutePort, cfg.ClientPort} {
		for _, peer := range cc.Bootstrap {
			if peer.Addr == self.at(offset) {
				return fmt.Errorf("%w: node %s has the address %s: %s", server.ErrConfig, peer.Name, peer.Addr, remedy)
			}
		}
		l, err := net.Listen("tcp", bind.at(offset))
		if errors.Is(err, syscall.EADDRINUSE) {
			return fmt.Errorf("%w: %s", err, remedy)
		} else if err == nil {
			_ = l.Close() // it was only a probe
		}
	}
	s.Announce("Queue ports", bind.at(cfg.RoutePort)+", "+bind.at(cfg.ClientPort))
	return nil
}
