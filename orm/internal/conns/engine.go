// SPDX-License-Identifier: MIT

// The periodic check that the engine behind a store's connections commits a group atomically.

package conns

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// EngineRemedy names the alternatives to an engine that a store refuses.
const EngineRemedy = "use one PostgreSQL or MySQL server, or a sharded MongoDB; the command copy-database moves a game (see docs/reference/stores.md)"

// engineCheckEvery is the time between two checks of an engine that cannot distribute tables. These requests
// must fit into the budget of an idle hour.
const engineCheckEvery = 3 * time.Minute

// Engine has the result of the last check. It is safe for concurrent use.
type Engine struct {
	// Ask returns the reason to refuse the engine, or nil. An error means that there is no result.
	Ask func(ctx context.Context) (refusal, err error)
	// CanDistribute is set by the store if one command of an operator can distribute its tables. Each probe then asks.
	CanDistribute atomic.Bool

	refusal atomic.Pointer[error]

	mu    sync.Mutex
	asked time.Time // or the time of the first probe, because Migrate has checked the engine
}

// Refusal returns the result of the last check. While it is not nil, the store must save nothing but heartbeats.
func (e *Engine) Refusal() error {
	if refusal := e.refusal.Load(); refusal != nil {
		return *refusal
	}
	return nil
}

// check updates and returns Refusal.
func (e *Engine) check(ctx context.Context) error {
	if !e.claimCheck() {
		return nil
	}
	refusal, err := e.Ask(ctx)
	if err == nil { // the other requests report an outage
		e.refusal.Store(&refusal)
	}
	return e.Refusal()
}

// claimCheck reports whether a check is due, and if so begins the next period.
func (e *Engine) claimCheck() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.asked.IsZero() {
		e.asked = time.Now()
	}
	isDue := e.CanDistribute.Load() || e.Refusal() != nil || time.Since(e.asked) >= engineCheckEvery
	if isDue {
		e.asked = time.Now()
	}
	return isDue
}

// CheckEngine returns the refusal of the store's Engine, after a check if one is due.
func (o *Owner) CheckEngine(ctx context.Context) error {
	for _, l := range o.allLimits() {
		if l.cfg.Engine == nil {
			continue
		}
		if err := l.cfg.Engine.check(ctx); err != nil {
			return err
		}
	}
	return nil
}
