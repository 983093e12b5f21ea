// SPDX-License-Identifier: MIT

package mongo

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestJudge(t *testing.T) {
	start := time.Now()
	for name, test := range map[string]struct {
		lastPing, silentFor time.Duration
		// otherAnswered is when the other shard's last answered ping began.
		otherAnswered time.Duration
		want          bool
	}{
		"silent":             {silentFor: time.Second, otherAnswered: 800 * time.Millisecond, want: true},
		"not for long":       {silentFor: 900 * time.Millisecond, otherAnswered: 800 * time.Millisecond},
		"known to be slow":   {lastPing: time.Second, silentFor: 3 * time.Second, otherAnswered: 2 * time.Second},
		"no shard responds":  {silentFor: time.Minute, otherAnswered: -time.Second},
		"the node has slept": {silentFor: time.Minute, otherAnswered: 0},
	} {
		suspect, other := newShard("suspect"), newShard("other")
		suspect.silentSince, suspect.answered.took = start, test.lastPing
		other.answered.begun = start.Add(test.otherAnswered)
		r := &router{log: slog.New(slog.DiscardHandler)}
		r.routes.Store(&routes{shards: []*shard{suspect, other}})
		r.judge(start.Add(test.silentFor))
		require.Equal(t, test.want, suspect.isDown(), name)
		require.False(t, other.isDown(), name)

		suspect.silentSince = time.Time{}
		r.judge(start.Add(test.silentFor))
		require.False(t, suspect.isDown(), name)
	}
}

// A node cannot tell a failed shard from a router that cannot reach it.
func TestReportNamesOtherCauses(t *testing.T) {
	var log strings.Builder
	r, s := &router{log: slog.New(slog.NewTextHandler(&log, nil))}, newShard("shard1")
	s.silentSince = time.Now()
	s.setDown(true)
	r.report(s, s.silentSince.Add(reportAfter))
	require.Regexp(t, "ERROR.*shard does not respond.*shard=shard1.*routers.*configuration servers", log.String())
}
