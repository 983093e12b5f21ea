// SPDX-License-Identifier: MIT

package conns

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/sleep"
)

// Setting is the parameter of a database URL that limits the connections of a store.
const Setting = "pool_max_conns"

const (
	// headroom is the number of the server's connections that a store leaves unused. A successor needs up to five
	// of them before the handover, and an operator the others. A server with a small limit keeps 2/5 free.
	headroom = 8
	// refitAfter is the age of a reported limit at which a new connection reads it again.
	refitAfter = 10 * time.Minute

	// After a refusal, a store gives up spare connections, but keeps minKept if it has them.
	spare, minKept = 4, 4
	// The store tries its full size again after minHold. That time doubles up to maxHold while refusals continue.
	minHold, maxHold = 10 * time.Second, 5 * time.Minute

	// A refused request pauses for minPause at first, and fails after maxWait.
	minPause, maxPause = 20 * time.Millisecond, 500 * time.Millisecond
	maxWait            = 30 * time.Second

	tickEvery = 5 * time.Second
)

// Config describes the pools of a store. Only the connections for loads, queries and fences vary in number.
// The Limit makes one call of Resize, CloseIdle and Tick at a time.
type Config struct {
	// Loads is the most connections for loads, queries and fences. Others is the number of all other connections.
	Loads, Others int
	// Fits is false if the limit that the server reports must not lower Loads, as when the user has chosen it.
	Fits bool
	// IsRefusal reports whether the server has refused a connection because it has too many. It may block briefly.
	IsRefusal func(context.Context, error) bool
	// Open returns the number of connections for loads, including those that are being opened.
	Open func() int
	// Resize sets the limit of the connections for loads, and closes the idle ones above it.
	Resize func(loads int)
	// CloseIdle implements Owner.CloseIdle.
	CloseIdle func()
	// Tick, unless it is nil, is called every 5 s.
	Tick func()
	// Preconnect has a function for each connection of Owner.Preconnect. They run concurrently.
	Preconnect []func(context.Context) error
	// Engine, unless it is nil, implements Owner.CheckEngine.
	Engine *Engine
}

// Limit sizes the pools of one store. It runs one goroutine from New to Close, and is safe for concurrent use.
type Limit struct {
	cfg     Config
	owner   atomic.Pointer[Owner]
	repeats loglimit.Limiter
	cancel  context.CancelFunc
	done    chan struct{}
	// wantsConns holds a token after Owner.Preconnect.
	wantsConns chan struct{}

	mu sync.Mutex
	// fitted is the number of loads that the server's limit allows, as read at fittedAt. size is lower after a refusal.
	fitted, size int
	fittedAt     time.Time
	hasHeadroom  bool
	// The size stays low for hold after refusedAt.
	refusedAt time.Time
	hold      time.Duration
}

// New starts a Limit.
func New(cfg Config) *Limit {
	ctx, cancel := context.WithCancel(context.Background())
	l := &Limit{cfg: cfg, cancel: cancel, done: make(chan struct{}), fitted: cfg.Loads, size: cfg.Loads}
	l.wantsConns = make(chan struct{}, 1)
	go l.run(ctx)
	return l
}

func (l *Limit) run(ctx context.Context) {
	defer close(l.done)
	ticker := time.NewTicker(tickEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			l.tick()
		case <-l.wantsConns:
			l.preconnect(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// optionalKey marks a connection that no request needs yet. Its refusal does not shrink the store.
type optionalKey struct{}

func (l *Limit) preconnect(ctx context.Context) {
	l.mu.Lock()
	hasRoom := l.hasHeadroom && l.size == l.fitted
	l.mu.Unlock()
	if !hasRoom {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, optionalKey{}, true), tickEvery)
	defer cancel()
	var all sync.WaitGroup
	for _, connect := range l.cfg.Preconnect {
		all.Go(func() {
			if err := connect(ctx); err != nil {
				l.log(slog.LevelDebug, "orm: failed to open a connection in advance", "err", err)
			}
		})
	}
	all.Wait()
}

// Close stops the Limit. It closes no connection.
func (l *Limit) Close() {
	l.cancel()
	<-l.done
}

// Adopt records the Owner that ctx introduces, if there is one.
func (l *Limit) Adopt(ctx context.Context) {
	owner, ok := ctx.Value(ownerKey{}).(*Owner)
	if !ok {
		return
	}
	previous := l.owner.Swap(owner)
	if previous != owner {
		owner.add(l)
	}
}

// NoteStall calls Owner.Stalled.
func (l *Limit) NoteStall() {
	if owner := l.owner.Load(); owner != nil && owner.Stalled != nil {
		owner.Stalled()
	}
}

func (l *Limit) log(level slog.Level, msg string, args ...any) {
	if owner := l.owner.Load(); owner != nil {
		l.repeats.Log(owner.Log, level, msg, msg, args...)
	}
}

// NeedsFit reports whether a new connection should read the server's limit, and call Fit.
func (l *Limit) NeedsFit() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cfg.Fits && (l.fittedAt.IsZero() || time.Since(l.fittedAt) >= refitAfter)
}

// Fit sizes the store for a server that allows so many connections. Zero means that the limit is unknown.
func (l *Limit) Fit(allowed int) {
	loads := l.cfg.Loads
	if allowed > 0 {
		usable := allowed - min(headroom, allowed*2/5)
		loads = min(loads, max(usable-l.cfg.Others, 1))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.fittedAt = time.Now()
	l.hasHeadroom = allowed-loads-l.cfg.Others >= headroom
	if loads == l.fitted {
		return
	}
	l.log(slog.LevelInfo, "orm: connection pool sized for the limit of the database server",
		"limit", allowed, "pool", loads+l.cfg.Others, "setting", Setting)
	wasReduced := l.size < l.fitted
	l.fitted = loads
	if !wasReduced || loads < l.size {
		l.resize(loads)
	}
}

// Need says what a connection is for.
type Need int

const (
	// ForLoad is a load, a query or a fence, which can use any connection for loads.
	ForLoad Need = iota
	// ForOther is a save or a schema change. The loads give up a connection for it.
	ForOther
	// ForHeartbeat is a reserved request. All idle connections are closed for it.
	ForHeartbeat
)

// Connect calls attempt until the server accepts the connection, or for 30 s. Each refusal shrinks the store, so
// that an attempt can succeed while the server stays full. An attempt that takes an open connection is allowed.
func (l *Limit) Connect(ctx context.Context, need Need, attempt func() error) error {
	refusal := attempt()
	if refusal == nil || ctx.Value(optionalKey{}) != nil || !l.cfg.IsRefusal(ctx, refusal) {
		return refusal
	}
	began := time.Now()
	pauses := backoff.Backoff{Min: minPause, Max: maxPause}
	for time.Since(began) < maxWait {
		l.shrink(need, refusal)
		if !sleep.For(ctx, backoff.Jitter(pauses.Next())) {
			break
		}
		err := attempt()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			break
		}
		if !l.cfg.IsRefusal(ctx, err) {
			return err
		}
		refusal = err
	}
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %w; %w", ctx.Err(), refusal, identity.ErrFull)
	}
	return fmt.Errorf("%w; %w", refusal, identity.ErrFull)
}

func (l *Limit) shrink(need Need, refusal error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	open := l.cfg.Open()
	size := max(open-spare, min(open, minKept))
	if need != ForLoad {
		size = min(size, open-1)
	}
	isFirst := l.size == l.fitted && time.Since(l.refusedAt) >= minHold
	if isFirst {
		l.hold = l.nextHold()
		l.log(slog.LevelWarn, "orm: database server has no free connection, requests wait", "err", refusal, "remedy", identity.FullRemedy)
	}
	l.refusedAt = time.Now()
	l.resize(min(l.size, max(size, 1)))
	if need == ForHeartbeat {
		l.cfg.CloseIdle()
	}
}

// nextHold doubles the hold if the full size has lasted only a short time.
func (l *Limit) nextHold() time.Duration {
	if time.Since(l.refusedAt) > 2*l.hold+tickEvery {
		return minHold
	}
	return min(2*l.hold, maxHold)
}

func (l *Limit) resize(size int) {
	if size != l.size {
		l.size = size
		l.cfg.Resize(size)
	}
}

func (l *Limit) tick() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.refusedAt) >= l.hold {
		l.resize(l.fitted)
	}
	if l.cfg.Tick != nil {
		l.cfg.Tick()
	}
}

func (l *Limit) closeIdle() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cfg.CloseIdle()
}
