// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// setEnvironment leaves only these of the variables that WithEnvironment reads.
func setEnvironment(t *testing.T, variables map[string]string) {
	for _, name := range []string{"PORT", "DATABASE_URL", "PUBLIC_URL", "ALLOWED_ORIGINS", "ADMIN_TOKEN", "TROUPE_DEV", "TROUPE_DEV_DIR", "FLY_APP_NAME"} {
		value, isSet := variables[name]
		t.Setenv(name, value)
		if !isSet {
			require.NoError(t, os.Unsetenv(name))
		}
	}
}

// setupLog returns what a server logs before its Start.
func setupLog(t *testing.T, cfg server.Config) string {
	var log strings.Builder
	cfg.Offline, cfg.Node.Logger = true, slog.New(slog.NewTextHandler(&log, nil))
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, s.Stop(t.Context()))
	return log.String()
}

func TestWithEnvironment(t *testing.T) {
	setEnvironment(t, map[string]string{
		"PORT": " 3000\n", "DATABASE_URL": `"postgres://db/game"`, "PUBLIC_URL": "\ufeff“game.example” ", "ADMIN_TOKEN": "'0123456789abcdef'\r\n",
	})
	cfg := server.WithEnvironment(server.Config{URL: "https://old.example"})
	require.Equal(t, []any{":3000", true, 8 * time.Second, "postgres://db/game", "https://game.example", true},
		[]any{cfg.HTTP, cfg.PlainText, cfg.StopTimeout, cfg.Database, cfg.URL, cfg.AdminPublic})
	require.Equal(t, time.Minute, server.WithEnvironment(server.Config{StopTimeout: time.Minute}).StopTimeout)

	flags := flag.NewFlagSet("", flag.ContinueOnError)
	cfg.RegisterFlags(flags)
	require.NoError(t, flags.Parse([]string{"-http", ":4000"}))
	require.Equal(t, []string{":4000", "https://game.example"}, []string{cfg.HTTP, cfg.URL})

	t.Setenv("TROUPE_DEV", "1")
	_, err := server.New(t.Context(), server.WithEnvironment(server.Config{}))
	require.ErrorContains(t, err, "unset the environment variable TROUPE_DEV", "the variable was copied into a deploy")

	t.Setenv("TROUPE_DEV_DIR", t.TempDir())
	cfg = server.WithEnvironment(server.Config{})
	require.Empty(t, cfg.HTTP+cfg.Database+cfg.URL)
	require.Nil(t, cfg.Admin.Allow)
	require.Contains(t, setupLog(t, cfg), "[PORT DATABASE_URL PUBLIC_URL ADMIN_TOKEN]")
}

func TestOriginsInTheEnvironment(t *testing.T) {
	setEnvironment(t, map[string]string{"ALLOWED_ORIGINS": "\"https://*.itch.zone/\", 'HTTPS://Game.example:443',\r\nlocalhost:* null file:// http://[::1]:5173,"})
	require.Equal(t, []string{"https://*.itch.zone", "https://game.example", "localhost:*", "null", "file://", `http://\[::1\]:5173`},
		server.WithEnvironment(server.Config{}).Origins)
}

func TestEnvironmentIsReadOnlyByChoice(t *testing.T) {
	setEnvironment(t, map[string]string{"PORT": "http", "DATABASE_URL": "postgres://db/game"})
	require.NotContains(t, setupLog(t, game(t.TempDir())), "PORT")
}

func TestContainerNeedsALastingDatabase(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	file := filepath.Join(dir, "game.db")
	open := func(context.Context, string) (orm.Store, error) { return storetest.New(), nil }
	for _, c := range []struct {
		databaseURL, args string
		starts            bool
	}{
		{"", "", false},
		{"", "-data " + dir, false},
		{"", "-db game.db", false},
		{"", "-db sqlite://game.db", false},
		{"sqlite://game.db", "", false},
		{"sqlite://" + file, "", false},
		{"postgres://db/game", "-db game.db", false},
		{"postgres://db/game", "", true},
		{"", "-db " + file, true},
		{"", "-db sqlite://" + file, true},
	} {
		setEnvironment(t, map[string]string{"PORT": "3000"})
		if c.databaseURL != "" {
			t.Setenv("DATABASE_URL", c.databaseURL)
		}
		cfg := server.WithEnvironment(game("data", server.StorePart("postgres", open), server.StorePart("sqlite", open)))
		s, err := server.New(t.Context(), parse(t, cfg, "-http off -admin off "+c.args))
		if c.starts {
			require.NoError(t, err, "%+v", c)
			require.NoError(t, s.Stop(t.Context()))
			continue
		}
		require.ErrorIs(t, err, server.ErrConfig, "%+v", c)
		require.ErrorContains(t, err, "set DATABASE_URL")
		require.NoFileExists(t, file)
	}

	setEnvironment(t, map[string]string{"PORT": "3000"})
	onlyGateway := server.Config{DataDir: t.TempDir(), Documents: []*orm.Type{orm.Document[CounterData]("gate_keys")}}
	require.Contains(t, setupLog(t, server.WithEnvironment(onlyGateway)), "PORT is set")
	setEnvironment(t, map[string]string{"PORT": "", "PUBLIC_URL": `""`, "ADMIN_TOKEN": " "})
	require.NotContains(t, setupLog(t, server.WithEnvironment(game(t.TempDir()))), "PORT is set")
}

func TestClientAddrOnAPlatform(t *testing.T) {
	show := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		addr, known := server.ClientAddr(r.Context())
		fmt.Fprint(w, addr, known)
	})
	for _, c := range []struct{ flyApp, args, want string }{
		{"", "", "203.0.113.7 true"},
		{"game", "", "203.0.113.8 true"},
		{"game", "-proxies 10.0.0.1,203.0.113.7", "192.0.2.1 true"},
		{"", "-no-ip-limits", "203.0.113.7 false"},
	} {
		setEnvironment(t, map[string]string{"PORT": "3000", "FLY_APP_NAME": c.flyApp})
		cfg := game(t.TempDir(), server.Route("/", show))
		cfg.Offline, cfg.Store = true, storetest.New()
		s := start(t, parse(t, server.WithEnvironment(cfg), c.args))
		r, w := httptest.NewRequest(http.MethodPost, "/", nil), httptest.NewRecorder()
		r.RemoteAddr = "10.0.0.1:5"
		r.Header.Set("X-Forwarded-For", "192.0.2.1, 203.0.113.7")
		r.Header.Set("Fly-Client-IP", "203.0.113.8")
		s.Handler().ServeHTTP(w, r)
		require.Equal(t, c.want, w.Body.String(), "%+v", c)
		require.NotEmpty(t, s.Config().Proxies, "the gateway's limits need them")
	}
}

func TestBadEnvironment(t *testing.T) {
	for name, values := range map[string][]string{
		"PORT":            {"0", "65536", ":8080", "$PORT"},
		"DATABASE_URL":    {"", "${{Postgres.DATABASE_URL}}", "psql 'postgres://ann:secret@db/game'"},
		"PUBLIC_URL":      {"https://", "https:/game.example", "wss://game.example", "${{DOMAIN}}"},
		"ALLOWED_ORIGINS": {"https://ann.itch.io/game", "https://", "a.example;b.example", "[", "${{SITE}}", ".itch.zone", "wss://game.example", "游戏.example"},
		"ADMIN_TOKEN":     {"secret", "          secret"},
	} {
		for _, value := range values {
			setEnvironment(t, map[string]string{name: value})
			_, err := server.New(t.Context(), server.WithEnvironment(server.Config{Offline: true}))
			require.ErrorIs(t, err, server.ErrConfig, value)
			require.ErrorContains(t, err, name)
			require.NotContains(t, err.Error(), "secret")
		}
	}
}
