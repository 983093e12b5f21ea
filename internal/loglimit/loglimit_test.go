// SPDX-License-Identifier: MIT

package loglimit

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLastingCondition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		var l Limiter
		log := slog.New(slog.NewTextHandler(&out, nil))
		for range 3600 {
			l.Warn(log, "down")
			time.Sleep(time.Second)
		}
		require.Equal(t, Burst+59, strings.Count(out.String(), "msg=down"))
		require.Equal(t, 58, strings.Count(out.String(), "suppressed=59"))

		out.Reset()
		l.Error(log, "another condition")
		require.Contains(t, out.String(), "another condition")

		time.Sleep(Burst * Every)
		for range 2 * Burst {
			l.Warn(log, "down")
		}
		require.Equal(t, Burst, strings.Count(out.String(), "msg=down"), "a new outage has a new burst")
	})
}

func TestManyKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		var l Limiter
		log := slog.New(slog.NewTextHandler(&out, nil))
		for i := range 10_000 {
			l.Log(log, slog.LevelWarn, fmt.Sprint(i), "rejected")
		}
		require.Equal(t, maxKeys+Burst, strings.Count(out.String(), "\n"))
		require.Len(t, l.keys, maxKeys+1)

		time.Sleep(Every)
		l.Warn(log, "new")
		require.Contains(t, l.keys, "new")
	})
}
