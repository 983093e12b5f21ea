// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"context"
	"flag"
	"path/filepath"
	"strings"

	"github.com/troupe-go/troupe"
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
				cfg.Servers = strings.FieldsFunc(v, func(r rune) bool { return r == ',' || r == ' ' })
				return nil
			})
		},
		Setup: func(_ context.Context, s *server.Server) error { return setUp(s, cfg) },
	}
}

// testQueue is a troupetest.Queue.
type testQueue interface {
	troupe.Carrier
	Join(node *troupe.Node)
}

func setUp(s *server.Server, cfg Config) error {
	if len(cfg.Servers) == 0 {
		cfg.DataDir = cmp.Or(cfg.DataDir, filepath.Join(s.Config().DataDir, "queue"))
		if cc := s.Config().Node.Cluster; cc != nil {
			cfg.Credentials = cmp.Or(cfg.Credentials, cc.Credentials)
		}
	}
	if fake, ok := server.Shared[testQueue](s); ok {
		fake.Join(s.Node())
		_, err := cfg.withDefaults()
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
	s.Share(q)
	s.Admin().Mount("queue", Handler(q))
	return nil
}
