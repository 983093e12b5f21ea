// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Options are the command's flags.
type Options struct {
	Accounts  int
	Transfers int
	Tellers   int // goroutines that order transfers
	Initial   int64
	Chaos     float64
	Pause     time.Duration // of a teller before each transfer
	Log       io.Writer     // nil: no log
}

// assembly returns the bank's server. Injected panics are far more frequent than real ones, so
// restarts have no limit and almost no delay. Only half of the accounts stay in memory, to show that
// passivation loses nothing either.
func assembly(o Options) server.Config {
	restart := troupe.Supervise(troupe.Supervision{MaxRestarts: -1, Backoff: time.Millisecond, MaxBackoff: time.Millisecond})
	logger := slog.New(slog.DiscardHandler)
	if o.Log != nil {
		logger = slog.New(slog.NewTextHandler(o.Log, nil))
	}
	return server.Config{
		Name: "bank", Offline: true, Node: troupe.Config{Logger: logger},
		Kinds:     []troupe.Kind{troupe.Virtual[Account]("account", restart, troupe.MaxActive(max(1, o.Accounts/2)))},
		Documents: []*orm.Type{orm.Document[AccountData]("account")},
		Parts: []server.Part{{Name: "options", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), o)
			return nil
		}}},
	}
}

// Summary is the result of a run.
type Summary struct {
	Counts
	Panics      int64
	Activations int64
	Elapsed     time.Duration
}

// run starts a server, lets the tellers work, and audits the accounts.
func run(ctx context.Context, cfg server.Config, o Options) (Summary, error) {
	s, err := server.New(ctx, cfg)
	if err != nil {
		return Summary{}, err
	}
	if err := s.Start(ctx); err != nil {
		return Summary{}, err
	}
	tellers, begin := &Tellers{Options: o, Node: s.Node}, time.Now()
	err = tellers.Run(ctx, nil)
	summary := Summary{
		Counts: tellers.Counts(), Elapsed: time.Since(begin),
		Panics: s.Node().Count("account", troupe.CountPanics), Activations: s.Node().Count("account", troupe.CountActivations),
	}
	if err == nil {
		err = tellers.Audit(ctx)
	}
	return summary, errors.Join(err, s.Stop(context.WithoutCancel(ctx)))
}
