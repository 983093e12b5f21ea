// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"flag"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// TestBrokenPartLosesNoChange: only the shutdown saves the counter.
func TestBrokenPartLosesNoChange(t *testing.T) {
	panics := func(context.Context) error { panic("a bug") }
	for name, c := range map[string]struct {
		start func(s *server.Server, hangs func(context.Context) error)
		want  string
	}{
		"Start panics":  {func(*server.Server, func(context.Context) error) { panic("a bug") }, `part "shop": panic: a bug`},
		"Go panics":     {func(s *server.Server, _ func(context.Context) error) { s.Go(panics) }, `part "shop": panic: a bug`},
		"OnStop panics": {func(s *server.Server, _ func(context.Context) error) { s.OnStop(panics) }, `shutdown of part "shop": panic: a bug`},
		"Go hangs":      {(*server.Server).Go, `shutdown of part "shop": a goroutine did not end`},
		"OnStop hangs":  {(*server.Server).OnStop, `shutdown of part "shop": a function of OnStop did not end`},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				release := make(chan struct{})
				defer close(release)
				cfg := game(t.TempDir(),
					server.Part{Name: "healthy", Start: func(_ context.Context, s *server.Server) error {
						s.Go(func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() })
						return nil
					}},
					server.Part{Name: "shop", Start: func(_ context.Context, s *server.Server) error {
						add(t, s.Node(), 3)
						c.start(s, func(context.Context) error { <-release; return nil })
						return nil
					}})
				cfg.Offline, cfg.DB.FlushEvery = true, time.Hour
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				err := server.Run(ctx, cfg)
				require.ErrorContains(t, err, c.want)
				require.NotContains(t, err.Error(), "healthy")

				cfg = game(cfg.DataDir)
				cfg.Offline = true
				require.EqualValues(t, 3, add(t, start(t, cfg).Node(), 0))
			})
		})
	}
}

func TestBadRoutesAndDocuments(t *testing.T) {
	ok := http.NotFoundHandler()
	for want, part := range map[string]server.Part{
		`pattern "GET /" conflicts with pattern "/api/"`: server.Route("/api/", ok),
		`part "route shop"`:   server.Route("shop", ok),
		`part "route "`:       server.Route("", ok),
		"nil handler":         server.Route("/shop", nil),
		"in Documents is nil": {Name: "shop", Documents: []*orm.Type{nil}},
	} {
		err := server.Run(t.Context(), game(t.TempDir(), server.Route("GET /", ok), part))
		require.ErrorIs(t, err, server.ErrConfig)
		require.ErrorContains(t, err, want)
	}
}

func TestEmptyFlagsAreRefused(t *testing.T) {
	for _, arg := range []string{"-db=", "-peers=", "-peers=,"} {
		fs := flag.NewFlagSet("", flag.ContinueOnError)
		fs.SetOutput(io.Discard)
		new(server.Config).RegisterFlags(fs)
		require.ErrorContains(t, fs.Parse([]string{arg}), "the value is empty")
	}
}

func TestURLFlag(t *testing.T) {
	for _, url := range []string{"https://:443", "https://game.example/?a", "https://game.example#a"} {
		_, err := server.New(t.Context(), server.Config{Offline: true, URL: url})
		require.ErrorIs(t, err, server.ErrConfig, url)
	}
	require.Equal(t, "https://game.example/eu", start(t, server.Config{Offline: true, URL: "HTTPS://game.example/eu/"}).URL())
}

func TestBadAdminTokens(t *testing.T) {
	for text, want := range map[string]string{
		"# a comment\n": "has no operator",
		"ann look 0123456789abcdef\nbob operate 0123456789abcdef\n": ":2: an earlier line has the same token",
	} {
		file := filepath.Join(t.TempDir(), "tokens")
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		_, err := server.New(t.Context(), server.Config{Offline: true, AdminTokens: file})
		require.ErrorContains(t, err, want)
	}
}
