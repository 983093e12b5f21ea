// SPDX-License-Identifier: MIT

package gate

import (
	"log/slog"
	"sync"
	"time"
)

// refusalEvery is the minimum interval between log lines for one refusal
// reason. Refusals are logged because a refused client often cannot see the
// cause: browsers hide it from the page. They are rate-limited because any
// client can cause them.

const refusalEvery = time.Minute

// refusalLog remembers when each reason was last logged. The reasons are
// constants, so the map is bounded. The zero value is ready to use.
type refusalLog struct {
	mu   sync.Mutex
	last map[string]*refusalCount
}

type refusalCount struct {
	at      time.Time
	skipped int
}

// due reports whether to log a reason now, and how many refusals were not
// logged since the last time.
func (r *refusalLog) due(reason string, now time.Time) (skipped int, due bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last == nil {
		r.last = make(map[string]*refusalCount)
	}
	c := r.last[reason]
	if c != nil && now.Sub(c.at) < refusalEvery {
		c.skipped++
		return 0, false
	}
	if c != nil {
		skipped = c.skipped
	}
	r.last[reason] = &refusalCount{at: now}
	return skipped, true
}

// refused counts a client that was turned away, and logs what an operator can do about it.
func (g *Gate) refused(reason, hint string, args ...any) {
	g.metrics.Refused(reason)
	g.explain(slog.LevelWarn, reason, hint, args...)
}

func (g *Gate) explain(level slog.Level, reason, hint string, args ...any) {
	if skipped, due := g.refusals.due(reason, time.Now()); due {
		g.log.Log(g.ctx, level, "gate: client refused: "+hint, append(args, "reason", reason, "skipped", skipped)...)
	}
}
