// SPDX-License-Identifier: MIT

package admin_test

import (
	"bytes"
	"context"
	"log/slog"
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
		act := admin.Act{Right: admin.Change, Do: "call", Why: "ticket 5512"}
		require.NoError(t, d.Do(r, act, func(context.Context) (string, error) { return "", nil }))
		require.Equal(t, 2, strings.Count(out.String(), "ticket 5512"), level)
		require.Empty(t, n.Inspect().Faults(), "the audit is not on the faults page")
		require.NoError(t, n.Stop(bg))
	}
}
