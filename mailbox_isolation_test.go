// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// blocking tells the blockers what to do, and counts their blocked turns.
type blocking struct {
	where string
	pause time.Duration
	done  atomic.Int64
}

// blocker blocks in the one kind of work that blocking names.
type blocker struct{ Actor }

func (b *blocker) block(where string) {
	if s, _ := Service[*blocking](b); s.where == where {
		time.Sleep(s.pause)
		s.done.Add(1)
	}
}

func (b *blocker) OnActivate(context.Context) error {
	b.block("activation")
	return nil
}

func (b *blocker) OnDeactivate(context.Context) error {
	b.block("deactivation")
	return nil
}

func (b *blocker) Handle(context.Context) error {
	b.block("handler")
	b.After(100*time.Millisecond, func(context.Context) {
		b.block("timer")
		_ = b.Do(func(context.Context) { // it fails only if the actor is gone, and the test counts the turns
			b.block("continuation")
			b.Passivate()
		})
	})
	return nil
}

// gameLoop wakes the blockers, and measures its own ticks and a message to an unrelated actor in each of them.
type gameLoop struct {
	Actor
	worst time.Duration
}

func (l *gameLoop) Run(_ context.Context, blockers int64) error {
	const period = 50 * time.Millisecond
	var last time.Time
	_, err := l.Every(period, func(context.Context) {
		if !last.IsZero() {
			l.worst = max(l.worst, time.Since(last)-period)
		}
		last = time.Now()
		for ; blockers > 0; blockers-- {
			if SendFrom(l, ID("blocker", blockers), "Handle") != nil {
				l.worst = time.Hour
			}
		}
		if SendFrom(l, ID("loop", 2), "Hear", last) != nil {
			l.worst = time.Hour
		}
	})
	return err
}

func (l *gameLoop) Hear(_ context.Context, sent time.Time) error {
	l.worst = max(l.worst, time.Since(sent))
	return nil
}

func (l *gameLoop) Worst(context.Context) (time.Duration, error) { return l.worst, nil }

// In virtual time, only the scheduler's own waiting counts.
func TestBlockingWorkDelaysNoOtherActor(t *testing.T) {
	const blockers = 300
	for _, procs := range []int{2, 32} {
		for _, where := range []string{"handler", "timer", "activation", "deactivation", "continuation"} {
			for _, pause := range []time.Duration{100 * time.Microsecond, 5 * time.Millisecond, time.Second} {
				t.Run(fmt.Sprintf("%s of %v on %d CPUs", where, pause, procs), func(t *testing.T) {
					defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(procs))
					synctest.Test(t, func(t *testing.T) {
						n := startNode(t, Config{}, Virtual[blocker]("blocker"), Virtual[gameLoop]("loop"))
						state := &blocking{where: where, pause: pause}
						Provide(n, state)
						require.NoError(t, n.Call(bg, ID("loop", 1), "Run", nil, blockers))
						time.Sleep(50*time.Millisecond + 100*time.Millisecond + pause + 15*time.Millisecond)
						require.EqualValues(t, blockers, state.done.Load(), "the blockers have waited for each other")

						time.Sleep(time.Second)
						for id := range int64(2) {
							var worst time.Duration
							require.NoError(t, n.Call(bg, ID("loop", 1+id), "Worst", &worst))
							require.LessOrEqual(t, worst, 2*time.Millisecond)
						}
					})
				})
			}
		}
	}
}
