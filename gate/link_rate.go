// SPDX-License-Identifier: MIT

// The rate limits of a connection that has a session: frames and their bytes.
//
// The gate pauses only between frames, so no rate can keep a frame from arriving within Timeouts.Frame.

package gate

import (
	"maps"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/tokenbucket"
)

const (
	// maxFrameCost is the most that one frame, or chargeBytes of smaller frames, counts, in seconds of
	// Limits.BytesPerSecond. Clients abandon a call, and a blocked write, after 10 s.
	maxFrameCost = 3
	// chargeBytes is how much a link reads before it charges its player. Small frames therefore
	// rarely take the lock of the budgetTable.
	chargeBytes = 4 << 10
	// sweepEvery is the least interval at which a budgetTable forgets its full buckets.
	sweepEvery = 10 * time.Second
)

// A budgetTable has the byte buckets of the players who have sent data recently. A bucket outlives
// its connection and its session, so neither a resume nor a login refills it. The zero value is ready to use.
type budgetTable struct {
	mu      sync.Mutex
	buckets map[troupe.Ref]tokenbucket.Bucket
	swept   time.Time
}

// charge counts n bytes of a player, and returns how long the player's reader must pause.
func (t *budgetTable) charge(player troupe.Ref, n uint32, now time.Time, lim *Limits) time.Duration {
	at := tokenbucket.At(now)
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Sub(t.swept) > sweepEvery {
		t.swept = now
		maps.DeleteFunc(t.buckets, func(_ troupe.Ref, b tokenbucket.Bucket) bool { return b.UntilFull(at, lim.BytesPerSecond) == 0 })
	}
	b, known := t.buckets[player]
	if !known && n == 0 {
		return 0
	}
	if t.buckets == nil {
		t.buckets = make(map[troupe.Ref]tokenbucket.Bucket)
	}
	pause := b.Take(at, min(float64(n), maxFrameCost*lim.BytesPerSecond), lim.BytesPerSecond, lim.ByteBurst)
	t.buckets[player] = b
	return pause
}

// linkRates is the state of a link's rate limits. The reader owns it.
type linkRates struct {
	frames tokenbucket.Bucket
	// readAt is when the byte rate allows the next frame, measured from the gate's start; 0: at once.
	readAt time.Duration
	// framed and charged are positions like frame.Reader.Total: the end of the last whole frame,
	// and of the bytes that the budgetTable has counted.
	framed, charged uint32
	limitsBytes     bool
	logged          [len(rateLimits)]bool
}

// A rateLimit is an index of rateLimits.
type rateLimit int

const (
	messageRate rateLimit = iota
	byteRate
	overheadRate
)

// rateLimits has the texts for the log.
var rateLimits = [...]struct{ name, remedy string }{
	messageRate:  {"messages", "raise -gate-message-rate, or Limits.MessagesPerSecond"},
	byteRate:     {"bytes", "raise -gate-byte-rate, or Limits.BytesPerSecond"},
	overheadRate: {"overhead", "send larger TLS records and WebSocket fragments, or raise -gate-byte-rate, or Limits.BytesPerSecond"},
}

// logDelay logs each limit at most once per refusalEvery.
func (g *Gate) logDelay(limit rateLimit, perSecond float64, args ...any) {
	texts := rateLimits[limit]
	skipped, due := g.refusals.due(texts.name, time.Now())
	if due {
		args = append(args, "limit", texts.name, "per_second", int64(perSecond), "remedy", texts.remedy, "skipped", skipped)
		g.log.Warn("gate: client delayed by a rate limit", args...)
	}
}

// beginRates makes a new link wait for the bytes of its player's earlier connections.
func (l *link) beginRates() {
	m := meterOf(l.conn)
	l.rates.limitsBytes = m != nil && !m.anyRate && l.g.cfg.Limits.limitsBytes()
	l.rates.framed = l.reader.Total - uint32(l.reader.Unread())
	l.rates.charged = l.rates.framed
	l.chargeUpTo(l.rates.framed)
}

// chargeUpTo charges the player for the bytes before a position.
func (l *link) chargeUpTo(position uint32) {
	r, g := &l.rates, l.g
	if !r.limitsBytes {
		return
	}
	pause := g.budgets.charge(l.s.who.Player, position-r.charged, g.clock(), &g.cfg.Limits)
	r.charged = position
	if pause > 0 {
		r.readAt = time.Since(g.begun) + pause
	}
}

// countBytes counts the frame that the reader has just returned.
func (l *link) countBytes() {
	r := &l.rates
	r.framed = l.reader.Total - uint32(l.reader.Unread())
	if r.framed-r.charged >= chargeBytes {
		l.chargeUpTo(r.framed)
	}
}

// awaitByteRate pauses until the byte rate allows the next frame.
func (l *link) awaitByteRate() error {
	pause := l.rates.readAt - time.Since(l.g.begun)
	l.rates.readAt = 0
	if pause <= 0 {
		return nil
	}
	return l.delay(pause, byteRate, l.g.cfg.Limits.BytesPerSecond)
}

// throttle counts a frame. Above the message rate it pauses or, with FloodClose, ends the connection.
func (l *link) throttle() error {
	lim := &l.g.cfg.Limits
	pause := l.rates.frames.Take(tokenbucket.Now(), 1, lim.MessagesPerSecond, lim.MessageBurst)
	if pause == 0 {
		return nil
	}
	if l.g.cfg.OnFlood == FloodClose {
		l.g.warnLimit(floodLimit, "player", l.s.who.Player)
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonFlood, RetryMillis: 1000}}
	}
	return l.delay(pause, messageRate, lim.MessagesPerSecond)
}

// delay pauses the reader for a limit. It logs the limit once per connection.
func (l *link) delay(pause time.Duration, limit rateLimit, perSecond float64) error {
	s := l.s
	if !l.rates.logged[limit] {
		l.rates.logged[limit] = true
		l.g.logDelay(limit, perSecond, "player", s.who.Player, "remote", l.conn.RemoteAddr())
	}
	s.mu.Lock()
	l.pauseLocked()
	s.mu.Unlock()
	err := l.g.pause(pause)
	s.mu.Lock()
	l.paused = false
	s.mu.Unlock()
	return err
}
