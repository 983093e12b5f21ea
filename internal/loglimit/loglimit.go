// SPDX-License-Identifier: MIT

// Package loglimit bounds the rate at which a lasting condition is logged.
package loglimit

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"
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
	keys map[string]bucket
}

type bucket struct {
	full    time.Time // when the whole burst is available again
	dropped int
}

// Log logs a line unless its key has exceeded the rate. The key names the condition. The first line
// after dropped ones has their number in the attribute "suppressed". Debug lines are not limited.
func (l *Limiter) Log(log *slog.Logger, level slog.Level, key, msg string, args ...any) {
	if level >= slog.LevelInfo {
		dropped, ok := l.allow(key, time.Now())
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

func (l *Limiter) allow(key string, now time.Time) (dropped int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.keys == nil {
		l.keys = make(map[string]bucket)
	}
	if _, known := l.keys[key]; !known && len(l.keys) >= maxKeys {
		maps.DeleteFunc(l.keys, func(_ string, b bucket) bool { return !b.full.After(now) })
		if len(l.keys) >= maxKeys {
			key = ""
		}
	}
	b := l.keys[key]
	if b.full.Before(now) {
		b.full = now
	}
	if b.full.Sub(now) > (Burst-1)*Every {
		l.keys[key] = bucket{b.full, b.dropped + 1}
		return 0, false
	}
	l.keys[key] = bucket{full: b.full.Add(Every)}
	return b.dropped, true
}
