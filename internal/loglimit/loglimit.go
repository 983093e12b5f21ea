// SPDX-License-Identifier: MIT

// Package loglimit bounds the rate at which a lasting condition is logged.
package loglimit

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/tokenbucket"
)

const (
	// Burst lines with one key are logged at once. After that, one line is logged per Every.
	Burst = 5
	Every = time.Minute
	// maxKeys bounds the memory and the total rate. Further keys share one limit.
	maxKeys = 64
)

// Limiter drops repeated log lines. The zero value is ready, and safe for concurrent use.
type Limiter struct {
	mu   sync.Mutex
	keys map[string]condition
}

// A condition is the state of one key.
type condition struct {
	lines   tokenbucket.Bucket
	dropped int
}

// Log logs a line unless its key has exceeded the rate. The key names the condition. The first line
// after dropped ones has their number in the attribute "suppressed". Debug lines are not limited.
func (l *Limiter) Log(log *slog.Logger, level slog.Level, key, msg string, args ...any) {
	if level >= slog.LevelInfo {
		dropped, ok := l.allow(key)
		if !ok {
			return
		}
		if dropped > 0 {
			args = append(args[:len(args):len(args)], "suppressed", dropped)
		}
	}
	log.Log(context.Background(), level, msg, args...)
}

// Warn is Log with the message as the key.
func (l *Limiter) Warn(log *slog.Logger, msg string, args ...any) {
	l.Log(log, slog.LevelWarn, msg, msg, args...)
}

// Error is Log with the message as the key.
func (l *Limiter) Error(log *slog.Logger, msg string, args ...any) {
	l.Log(log, slog.LevelError, msg, msg, args...)
}

func (l *Limiter) allow(key string) (dropped int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, rate := tokenbucket.Now(), tokenbucket.Every(Every)
	if l.keys == nil {
		l.keys = make(map[string]condition)
	}
	if _, known := l.keys[key]; !known && len(l.keys) >= maxKeys {
		maps.DeleteFunc(l.keys, func(_ string, c condition) bool { return c.lines.UntilFull(now, rate) == 0 })
		if len(l.keys) >= maxKeys {
			key = ""
		}
	}
	c := l.keys[key]
	if !c.lines.Allow(now, 1, rate, Burst) {
		c.dropped++
		l.keys[key] = c
		return 0, false
	}
	l.keys[key] = condition{lines: c.lines}
	return c.dropped, true
}
