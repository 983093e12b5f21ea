// SPDX-License-Identifier: MIT

package bots

import (
	"context"
	"time"
)

// A herd moves each of its bots once per moveEvery, on one goroutine. A ticker for each of 2,000 bots would
// take CPU time from the server that they measure.
//
// Actions that wait, such as a login or a purchase, run on other goroutines.
type herd []*bot

const (
	// herdSize is small, so that a blocked write delays few other bots.
	herdSize = 100
	// herdTurns is how often a herd wakes up in moveEvery.
	herdTurns = 10
)

// run moves the bots until the fleet ends. It starts after the given delay, which must be positive and
// staggers the herds. A late herd catches up by at most one round, so it moves no bot twice.
func (h herd) run(ctx context.Context, ending <-chan struct{}, after time.Duration) {
	const pause = moveEvery / herdTurns
	ticker := time.NewTicker(after)
	defer ticker.Stop()
	var begin time.Time
	for turn := 0; ; {
		select {
		case <-ctx.Done():
			return
		case <-ending:
			return
		case <-ticker.C:
		}
		if begin.IsZero() {
			begin = time.Now()
			ticker.Reset(pause)
		}
		due := int(time.Since(begin) / pause)
		for turn = max(turn, due-herdTurns); turn < due; turn++ {
			for i := turn % herdTurns; i < len(h); i += herdTurns {
				h[i].walk(ctx)
			}
		}
	}
}

// walk makes one step and starts the errand that is due, unless the bot is not walking.
func (b *bot) walk(ctx context.Context) {
	b.turn.Lock()
	defer b.turn.Unlock()
	if !b.walks {
		return
	}
	b.step(time.Now())
	if b.steps%5 == 0 && b.decodes {
		b.fight()
	}
	if errand := b.errand(b.steps); errand != nil && b.busy.TryLock() { // skipped while the last errand is running
		b.errands.Go(func() {
			defer b.busy.Unlock()
			errand(ctx)
		})
	}
	b.steps++
}

// setWalking starts or stops the bot's steps. It waits for a running step.
func (b *bot) setWalking(walks bool) {
	b.turn.Lock()
	defer b.turn.Unlock()
	b.walks = walks
}
