// SPDX-License-Identifier: MIT

package metastore

import (
	"io"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// TestLogBridge: what raft logs comes out as text that can be read.
func TestLogBridge(t *testing.T) {
	b := newLogBridge(slog.New(slog.NewTextHandler(io.Discard, nil)))
	b.hclogger().Info("configuration", "servers", hclog.Fmt("%+v of %d", []string{"n1"}, 3), "index", 7)
	line := <-b.lines
	if want := []any{"servers", "[n1] of 3", "index", 7}; line.msg != "configuration" || !reflect.DeepEqual(line.args, want) {
		t.Fatalf("got %q %v, want %v", line.msg, line.args, want)
	}
}

func TestOnlyALostLeaderIsAWarning(t *testing.T) {
	b := newLogBridge(slog.New(slog.NewTextHandler(io.Discard, nil)))
	for leader, want := range map[raft.ServerAddress]slog.Level{"": slog.LevelInfo, "127.0.0.1:7000": slog.LevelWarn} {
		b.hclogger().Warn("heartbeat timeout reached, starting election", "last-leader-addr", leader)
		if got := (<-b.lines).level; got != want {
			t.Errorf("last leader %q: got %v, want %v", leader, got, want)
		}
	}
}

func TestCatchingUpFromASnapshotIsNoError(t *testing.T) {
	b := newLogBridge(slog.New(slog.NewTextHandler(io.Discard, nil)))
	for err, want := range map[error]slog.Level{raft.ErrLogNotFound: slog.LevelInfo, io.ErrUnexpectedEOF: slog.LevelError} {
		b.hclogger().Error("failed to get log", "index", 1, "error", err)
		if got := (<-b.lines).level; got != want {
			t.Errorf("%v: got %v, want %v", err, got, want)
		}
	}
}

func TestFailedElectionIsAWarningOnlyAfterALeader(t *testing.T) {
	b := newLogBridge(slog.New(slog.NewTextHandler(io.Discard, nil)))
	levelOfFailure := func() (level slog.Level) {
		b.hclogger().Warn("Election timeout reached, restarting election")
		for len(b.lines) > 0 {
			level = (<-b.lines).level
		}
		return level
	}
	b.hclogger().Warn(heartbeatTimeout, "last-leader-addr", "")
	require.Equal(t, slog.LevelInfo, levelOfFailure())
	b.hclogger().Warn(heartbeatTimeout, "last-leader-addr", "n1:7000")
	require.Equal(t, slog.LevelWarn, levelOfFailure())
}

func TestLostQuorumIsNoWarningDuringClose(t *testing.T) {
	for staysOpen, want := range map[time.Duration]string{0: "INFO", 2 * time.Second: "WARN"} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			c := newClusterOf(t, 2, Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
			c.ready()
			leader := c.leader("")
			c.stop(map[string]string{"n1": "n2", "n2": "n1"}[leader])
			time.Sleep(staysOpen)
			c.stop(leader)
			require.Contains(t, log.String(), "level="+want+` msg="failed to contact quorum`)
		})
	}
}
