// SPDX-License-Identifier: MIT

package admin_test

import (
	"bytes"
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

func TestAuditAtAnyLogLevel(t *testing.T) {
	for _, level := range []slog.Level{slog.LevelInfo, slog.LevelWarn, slog.LevelError} {
		var out bytes.Buffer
		log := slog.New(slog.NewMultiHandler(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: level}))) // it filters in Handle
		n, err := troupe.New(troupe.Config{Logger: log})
		require.NoError(t, err)
		d, err := admin.Join(n, admin.Config{Dev: true})
		require.NoError(t, err)
		r := httptest.NewRequest("POST", "http://localhost/", nil)
		r.RemoteAddr = "127.0.0.1:1"
		act := admin.Act{Right: admin.Change, Do: "call", Ref: troupe.Name("player", "@ann"), Why: "ticket 5512"}
		require.NoError(t, d.Do(r, act, func(context.Context) (string, error) { return "", nil }))
		require.Equal(t, 2, strings.Count(out.String(), "ticket 5512"), level)
		require.Contains(t, out.String(), `actor="player/\"@ann\""`)
		require.Empty(t, n.Inspect().Faults(), "the audit is not on the faults page")
		require.NoError(t, n.Stop(bg))
	}
}

func TestOnlyChangesAreLoggedAsUnaudited(t *testing.T) {
	n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Stop(bg)) }()
	var out bytes.Buffer
	d, err := admin.Join(n, admin.Config{Dev: true, Logger: slog.New(slog.NewTextHandler(&out, nil))})
	require.NoError(t, err)
	d.Mount("careless", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := admin.ReadJSON(r, 100, &struct{}{}); err != nil {
			admin.WriteError(w, err)
		}
	}))
	for name, right := range map[string]admin.Right{"preview": admin.Look, "search": admin.Read, "unaudited": admin.Change} {
		d.Mount(name, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if _, err := d.Check(r, admin.Act{Right: right}); err != nil {
				admin.WriteError(w, err)
			}
		}))
	}
	post := func(page, body string) int {
		r, w := httptest.NewRequest("POST", "http://localhost/"+page+"/", strings.NewReader(body)), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("Content-Type", "application/json")
		d.ServeHTTP(w, r)
		return w.Code
	}
	require.Equal(t, http.StatusBadRequest, post("careless", `{"typo": 1}`))
	require.Equal(t, http.StatusOK, post("preview", `{}`))
	require.Equal(t, http.StatusOK, post("search", `{}`))
	require.Empty(t, out.String())
	require.Equal(t, http.StatusOK, post("careless", `{}`))
	require.Equal(t, http.StatusOK, post("unaudited", `{}`))
	require.Equal(t, 2, strings.Count(out.String(), "without Desk.Do"))
}
