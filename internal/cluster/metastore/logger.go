// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/loglimit"
)

// logBridge takes raft's log lines and hands them to slog from a goroutine of
// its own. Raft's goroutines never wait for a log writer: when the buffer is
// full the line is dropped and counted.
type logBridge struct {
	lines   chan logLine
	dropped atomic.Uint64
	to      *slog.Logger
	limiter loglimit.Limiter // without a quorum, raft logs every failed election
	// hadLeader is set when this voter has led, or has lost a leader.
	hadLeader atomic.Bool
	// closing is set when Close begins. The node then needs no quorum.
	closing atomic.Bool
}

type logLine struct {
	level slog.Level
	msg   string
	args  []any
}

func newLogBridge(to *slog.Logger) *logBridge {
	return &logBridge{lines: make(chan logLine, 256), to: to.With(errorlog.FromRaft)}
}

// hclogger returns the logger to give to raft.
func (b *logBridge) hclogger() hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{Name: "raft", Output: io.Discard, Level: hclog.Off})
	l.RegisterSink(b)
	return l
}

// aboutPeers lists Raft's messages about the connection to one voter. They are logged at debug
// level, because the leader writes several per second while a voter is down, and the membership
// change is logged once anyway.
var aboutPeers = map[string]bool{
	"failed to appendEntries to": true, "failed to heartbeat to": true, "failed to contact": true,
	"failed to pipeline appendEntries": true, "failed to start pipeline replication to": true,
	"pipelining replication": true, "aborting pipeline replication": true,
	"failed to make requestVote RPC":    true,
	"failed to decode incoming command": true, "failed to flush response": true,
}

// isRoutine reports whether a warning of raft is a normal step of a start, of a leader change or of a voter
// that catches up. These are part of a graceful restart, and of the replacement of a voter.
func (b *logBridge) isRoutine(msg string, args []any) bool {
	switch msg {
	case "peer has newer term, stopping replication", "new leader elected, stepping down", "duplicate requestVote from",
		"appendEntries rejected, sending older logs", "failed to get previous log", "previous log term mis-match", "clearing log suffix",
		"skipping application of old log", "no known peers, aborting election", "not part of stable configuration, aborting election":
		return true
	case "failed to get log": // the entry is compacted, so the leader sends a snapshot
		return slices.Contains(args, any(raft.ErrLogNotFound))
	case "failed to contact quorum of nodes, stepping down": // the other voters have stopped first
		return b.closing.Load()
	case heartbeatTimeout:
		return !losesLeader(msg, args)
	case "Election timeout reached, restarting election": // the first voter waits for the others to start
		return !b.hadLeader.Load()
	}
	return strings.HasPrefix(msg, "rejecting ") && !strings.Contains(msg, "since node is not")
}

const heartbeatTimeout = "heartbeat timeout reached, starting election"

// losesLeader reports whether a line announces the loss of a leader. A voter that has just started knows none.
func losesLeader(msg string, args []any) bool {
	return msg == heartbeatTimeout && (len(args) < 2 || fmt.Sprint(args[1]) != "")
}

// Accept implements hclog.SinkAdapter.
func (b *logBridge) Accept(_ string, level hclog.Level, msg string, args ...any) {
	if msg == "entering leader state" || losesLeader(msg, args) {
		b.hadLeader.Store(true)
	}
	l := slogLevel(level)
	if aboutPeers[msg] {
		l = slog.LevelDebug
	} else if l > slog.LevelInfo && b.isRoutine(msg, args) {
		l = slog.LevelInfo
	}
	if !b.to.Enabled(context.Background(), l) {
		return
	}
	for i, a := range args { // raft may change what it passed once we return
		switch a := a.(type) {
		case string, int, int64, uint64, bool:
		case hclog.Format: // a format and its arguments
			format, _ := a[0].(string)
			args[i] = fmt.Sprintf(format, a[1:]...)
		default:
			args[i] = fmt.Sprint(a)
		}
	}
	select {
	case b.lines <- logLine{l, msg, args}:
	default:
		b.dropped.Add(1)
	}
}

func slogLevel(l hclog.Level) slog.Level {
	switch {
	case l >= hclog.Error:
		return slog.LevelError
	case l == hclog.Warn:
		return slog.LevelWarn
	case l == hclog.Info:
		return slog.LevelInfo
	}
	return slog.LevelDebug
}

func (b *logBridge) runLog(ctx context.Context) {
	for {
		select {
		case l := <-b.lines:
			if n := b.dropped.Swap(0); n > 0 {
				b.limiter.Warn(b.to, "metastore: raft log lines dropped", "count", n)
			}
			b.limiter.Log(b.to, l.level, l.msg, l.msg, l.args...)
		case <-ctx.Done():
			return
		}
	}
}
