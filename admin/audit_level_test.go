// SPDX-License-Identifier: MIT

package admin

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

func TestLoggedActionHasShortTexts(t *testing.T) {
	long := strings.Repeat("金", 100_000)
	act := Act{Do: long, Ref: troupe.Name("player", long), Method: long, Detail: long, Why: long}
	for _, e := range []Entry{{User: long, Act: act, Done: true, Outcome: long}, {User: long, Act: act, Done: true, Error: long}} {
		var out bytes.Buffer
		require.NoError(t, logged(slog.New(slog.NewJSONHandler(&out, nil)))(t.Context(), e))
		require.Less(t, out.Len(), 8<<10)
		require.Equal(t, 7, strings.Count(out.String(), `金…"`))
	}
}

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
