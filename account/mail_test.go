// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/server"
)

// newMailingServer runs the phases that precede the readiness of a successor.
func newMailingServer(t *testing.T, cfg server.Config, variables map[string]string) (*server.Server, *strings.Builder, error) {
	for _, name := range []string{"SMTP_ADDR", "SMTP_FROM", "SMTP_USER", "SMTP_PASSWORD"} {
		t.Setenv(name, variables[name])
	}
	log := new(strings.Builder)
	cfg.HTTP, cfg.Parts = "127.0.0.1:0", []server.Part{account.MailPart()}
	cfg.Node = troupe.Config{Logger: slog.New(slog.NewTextHandler(log, nil))}
	s, err := server.New(t.Context(), cfg)
	if err == nil {
		t.Cleanup(func() { require.NoError(t, s.Stop(context.Background())) })
	}
	return s, log, err
}

func TestMailPart(t *testing.T) {
	production := server.Config{URL: "https://game.example"}
	down := map[string]string{"SMTP_ADDR": proctest.Addr(proctest.ReservePorts(t, 1)), "SMTP_FROM": "g@game.example"}
	for name, c := range map[string]struct {
		cfg                  server.Config
		variables            map[string]string
		canMail, err, logged string
	}{
		"development":    {server.Config{Dev: true}, map[string]string{"SMTP_ADDR": "?"}, "true", "", "Mail to ann@mail.test: Reset: the link"},
		"no flags":       {server.Config{}, nil, "false", "set SMTP_ADDR", "players cannot confirm an address"},
		"no mail server": {production, nil, "false", "set SMTP_ADDR", "players cannot confirm an address"},
		"server is down": {production, down, "true", "check SMTP_ADDR", ""},
	} {
		s, log, err := newMailingServer(t, c.cfg, c.variables)
		require.NoError(t, err, name)
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/can-mail", nil))
		require.Equal(t, c.canMail, w.Body.String(), name)

		err = account.SendMail(server.NewContext(t.Context(), s), "ann@mail.test", "Reset", "the link")
		require.Contains(t, log.String(), c.logged, name)
		if c.err == "" {
			require.NoError(t, err, name)
			continue
		}
		require.ErrorContains(t, err, c.err, name)
		require.NotContains(t, log.String(), "the link", name)
	}
	require.ErrorContains(t, account.SendMail(t.Context(), "ann@mail.test", "", ""), "server.NewContext")
}

func TestBadMailSettingsEndNew(t *testing.T) {
	for want, variables := range map[string]map[string]string{
		"SMTP_ADDR":     {"SMTP_ADDR": "mail.example:smtp", "SMTP_FROM": "g@game.example"},
		"SMTP_FROM":     {"SMTP_ADDR": "mail.example"},
		"SMTP_PASSWORD": {"SMTP_ADDR": "mail.example", "SMTP_FROM": "g@game.example", "SMTP_USER": "game"},
		"PUBLIC_URL":    {"SMTP_ADDR": "mail.example", "SMTP_FROM": "g@game.example"},
	} {
		_, _, err := newMailingServer(t, server.Config{}, variables)
		require.ErrorIs(t, err, server.ErrConfig)
		require.ErrorContains(t, err, want)
	}
}
