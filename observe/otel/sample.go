// SPDX-License-Identifier: MIT

// Sampling: which work starts a trace, and where a trace ends.

package otel

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// rootKey is a parsed key of Options.Ratios.
type rootKey struct {
	span         troupe.SpanKind
	kind, method string
}

func isShare(ratio float64) bool { return ratio >= 0 && ratio <= 1 }

func parseRatios(byName map[string]float64) (map[rootKey]float64, error) {
	ratios := make(map[rootKey]float64, len(byName))
	for name, ratio := range byName {
		key, ok := parseRoot(strings.Fields(name))
		if !ok {
			return nil, fmt.Errorf(`%w: otel.Options.Ratios has the name %q: use "kind/Method", "timer kind", "process kind/Method" or "process event"`,
				troupe.ErrBadConfig, name)
		}
		if !isShare(ratio) {
			return nil, fmt.Errorf("%w: otel.Options.Ratios[%q] is %v: use a share from 0 to 1", troupe.ErrBadConfig, name, ratio)
		}
		ratios[key] = ratio
	}
	return ratios, nil
}

func parseRoot(words []string) (rootKey, bool) {
	if len(words) == 0 || len(words) > 2 {
		return rootKey{}, false
	}
	kind, method, slash := strings.Cut(words[len(words)-1], "/")
	handler := kind != "" && method != ""
	switch {
	case len(words) == 1:
		return rootKey{troupe.SpanRequest, kind, method}, handler
	case words[0] == "timer":
		return rootKey{troupe.SpanTimer, kind, ""}, !slash
	case slash:
		return rootKey{troupe.SpanProcess, kind, method}, handler && words[0] == "process"
	}
	return rootKey{troupe.SpanProcess, "", kind}, words[0] == "process"
}

// Sample implements troupe.Tracer.
func (t *Tracer) Sample(s troupe.SpanInfo) bool {
	if s.Kind == troupe.SpanRequest && t.follows(s.From) {
		return true
	}
	ratio, named := t.ratios[rootKey{s.Kind, s.To.Kind, s.Method}]
	switch {
	case named && (ratio == 0 || !s.Link.IsValid()):
	case s.Link.IsValid():
		ratio = 1
	case s.Kind == troupe.SpanRequest && !s.OneWay:
		ratio = t.opts.Ratio
	}
	if ratio <= 0 || rand.Float64() >= ratio {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.budget.take(time.Now(), t.opts.PerSecond)
}

// budget counts the traces that have started in the current second.
type budget struct {
	since time.Time
	used  int
}

func (b *budget) take(now time.Time, perSecond int) bool {
	if now.Sub(b.since) >= time.Second {
		*b = budget{since: now}
	}
	b.used++
	return b.used <= perSecond
}

// keptTraces is the least number of recently active traces whose spans are counted.
const keptTraces = 10_000

// spanCounts has the number of spans by trace, in two generations, so that memory is bounded.
type spanCounts struct{ recent, older map[[16]byte]int }

// countSpan reports whether the trace may have another span.
func (t *Tracer) countSpan(id [16]byte) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := &t.spans
	count, ok := c.recent[id]
	if !ok {
		if count = c.older[id]; c.recent == nil || len(c.recent) >= keptTraces {
			c.older, c.recent = c.recent, make(map[[16]byte]int)
		}
	}
	c.recent[id] = min(count+1, t.opts.MaxSpans)
	return count < t.opts.MaxSpans
}

// following is one call of Follow.
type following struct {
	player troupe.Ref
	until  time.Time
}

// Follow traces every request of a player at this node's gate for the duration d, or until stop
// is called. That includes one-way requests. Ratio and PerSecond do not apply.
func (t *Tracer) Follow(player troupe.Ref, d time.Duration) (stop func()) {
	f := &following{player, time.Now().Add(d)}
	t.changeFollowed(f, nil)
	return func() { t.changeFollowed(nil, f) }
}

// changeFollowed also drops expired entries. add and remove may be nil.
func (t *Tracer) changeFollowed(add, remove *following) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var list []*following
	if old := t.followed.Load(); old != nil {
		now := time.Now()
		list = slices.DeleteFunc(slices.Clone(*old), func(f *following) bool { return f == remove || !now.Before(f.until) })
	}
	if add != nil {
		list = append(list, add)
	}
	t.followed.Store(&list)
}

func (t *Tracer) follows(player troupe.Ref) bool {
	list := t.followed.Load()
	return list != nil && slices.ContainsFunc(*list, func(f *following) bool { return f.player == player && time.Now().Before(f.until) })
}
