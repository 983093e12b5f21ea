// SPDX-License-Identifier: MIT

package admin

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestActionIsNotLoggedAsAnError(t *testing.T) {
	for _, level := range []slog.Level{slog.LevelInfo, slog.LevelWarn, slog.LevelError, slog.LevelError + 4} {
		var out bytes.Buffer
		options := &slog.HandlerOptions{Level: level}
		for _, h := range []slog.Handler{slog.NewTextHandler(&out, options), slog.NewJSONHandler(&out, options)} {
			out.Reset()
			require.NoError(t, logged(slog.New(h))(t.Context(), Entry{Done: true}))
			require.Regexp(t, "INFO.*action completed", out.String(), level)
		}
	}
}
