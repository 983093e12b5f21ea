// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"fmt"
	"sync/atomic"
)

// attempts runs the attempts at one task, one at a time. Callers that wait while an attempt fails get its
// error. Otherwise each of thousands of senders would wait for its own timeout during an outage, and the
// reader and Queue.host would wait behind them all. Any goroutine may call run.
type attempts struct {
	running chan struct{} // has the capacity 1
	failure atomic.Pointer[error]
}

// run calls attempt, unless another attempt fails first. attempt must end with ctx.
func (a *attempts) run(ctx context.Context, attempt func() error) error {
	known := a.failure.Load()
	if err := acquire(ctx, a.running); err != nil {
		return err
	}
	defer func() { <-a.running }()
	if failure := a.failure.Load(); failure != known {
		return *failure
	}
	err := attempt()
	if err != nil && ctx.Err() == nil { // the end of one caller's context is no failure of the others
		a.failure.Store(&err)
	}
	return err
}

// acquire takes the only token of a channel.
func acquire(ctx context.Context, lock chan struct{}) error {
	select {
	case lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrNotReady, ctx.Err())
	}
}
