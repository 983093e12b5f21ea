// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// shardLife controls and counts the activations of the kind "shard", whose instances tick once a second.
type shardLife struct {
	cannotLoad      atomic.Bool
	attempts, ticks atomic.Int64
	ends            atomic.Int64 // calls of OnTerminated
}

func (l *shardLife) hooks() *probeHooks {
	return &probeHooks{
		activate: func(_ context.Context, p *probe) error {
			if p.Ref().Kind != "shard" {
				return nil
			}
			l.attempts.Add(1)
			if l.cannotLoad.Load() {
				return errors.New("the database is down")
			}
			_, err := p.Every(time.Second, func(context.Context) { l.ticks.Add(1) })
			return err
		},
		terminated: func(Ref, error) { l.ends.Add(1) },
	}
}

// requireTicking checks that a number of instances run for 10 s, and are not replaced.
func (l *shardLife) requireTicking(t *testing.T, instances int) {
	t.Helper()
	synctest.Wait()
	attempts, ticks := l.attempts.Load(), l.ticks.Load()
	time.Sleep(10 * time.Second)
	synctest.Wait()
	require.InDelta(t, 10*instances, l.ticks.Load()-ticks, float64(instances))
	require.Equal(t, attempts, l.attempts.Load())
}

const shardNews ActorTopic[int] = "news"

func TestStoppedShardStartsAgain(t *testing.T) {
	shard := ID("shard", 1)
	onTurn := func(end func(p *probe)) func(*testing.T, *Node) {
		return func(t *testing.T, n *Node) {
			require.NoError(t, do(t, n, shard, func(_ context.Context, p *probe) error { end(p); return nil }))
		}
	}
	panicking := func(times int) func(*testing.T, *Node) {
		return func(t *testing.T, n *Node) {
			for range times {
				require.ErrorIs(t, do(t, n, shard, panics), ErrPanic)
			}
		}
	}
	for name, test := range map[string]struct {
		supervision Supervision
		end         func(*testing.T, *Node)
	}{
		"restart limit":      {Supervision{MaxRestarts: 6}, panicking(7)},
		"directive Stop":     {Supervision{Directive: Stop}, panicking(1)},
		"directive Escalate": {Supervision{Directive: Escalate}, panicking(1)},
		"Stop":               {end: onTurn((*probe).Stop)},
		"Passivate":          {end: onTurn((*probe).Passivate)},
		"Fenced":             {end: onTurn((*probe).Fenced)},
		"Goexit": {Supervision{Directive: Stop}, onTurn(func(p *probe) {
			p.After(0, func(context.Context) { runtime.Goexit() })
		})},
		"Stop during a backoff": {Supervision{Backoff: time.Minute}, func(t *testing.T, n *Node) {
			panicking(2)(t, n)
			n.kindOf("shard").find(shard).stop(nil)
			time.Sleep(time.Minute)
		}},
		"Passivate with a subscriber": {end: func(t *testing.T, n *Node) {
			require.NoError(t, do(t, n, ID("player", 1), func(_ context.Context, p *probe) error {
				_, err := shardNews.Subscribe(p, shard, func(context.Context, int) {})
				return err
			}))
			onTurn((*probe).Passivate)(t, n)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				var life shardLife
				n := startWith(t, cfg, life.hooks(), Stub[probe]("shard", Shards(2), Supervise(test.supervision)), Virtual[probe]("player"))
				for range 2 {
					test.end(t, n)
					time.Sleep(time.Second)
					life.requireTicking(t, 2)
				}
			})
		})
	}
}

func TestShardThatCannotLoadIsRetried(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var life shardLife
		n := startWith(t, cfg, life.hooks(), Singleton[probe]("shard"))
		shard := ID("shard", 0)
		require.NoError(t, n.Call(bg, shard, "Log", nil))
		life.cannotLoad.Store(true)
		require.ErrorIs(t, do(t, n, shard, panics), ErrPanic)
		for range 100 { // none of them may start its own series of attempts
			require.ErrorIs(t, n.Call(bg, shard, "Log", nil), ErrActivation)
		}
		before := life.attempts.Load()
		time.Sleep(time.Minute)
		require.LessOrEqual(t, life.attempts.Load()-before, int64(time.Minute/shardPeriod)+1)

		life.cannotLoad.Store(false)
		time.Sleep(maxShardPause + time.Second)
		life.requireTicking(t, 1)
	})
}

func TestShardKeepsItsBackoff(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var life shardLife
		n := startWith(t, cfg, life.hooks(), Singleton[probe]("shard", Supervise(Supervision{Backoff: 20 * time.Second})))
		for range 2 {
			require.ErrorIs(t, do(t, n, ID("shard", 0), panics), ErrPanic)
		}
		time.Sleep(19 * time.Second)
		require.EqualValues(t, 2, life.attempts.Load())
		time.Sleep(2 * time.Second)
		life.requireTicking(t, 1)
	})
}

// A watcher that renews its watch in OnTerminated would otherwise be notified in a loop.
func TestWatchOfStoppedShardAppliesToNextInstance(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var life shardLife
		n := startWith(t, cfg, life.hooks(), Singleton[probe]("shard"), Virtual[probe]("player"))
		shard := ID("shard", 0)
		stop := func(_ context.Context, p *probe) error { p.Stop(); return nil }
		require.NoError(t, n.Call(bg, shard, "Log", nil))
		life.cannotLoad.Store(true)
		require.NoError(t, do(t, n, shard, stop))
		synctest.Wait()
		require.NoError(t, do(t, n, ID("player", 1), func(_ context.Context, p *probe) error { return p.Watch(shard) }))
		time.Sleep(time.Second)
		life.cannotLoad.Store(false)
		time.Sleep(10 * time.Second)
		require.Zero(t, life.ends.Load())

		require.NoError(t, do(t, n, shard, stop))
		synctest.Wait()
		require.EqualValues(t, 1, life.ends.Load())
	})
}

// In a cluster, the first activation follows Start. See TestStartFailsWithItsShards for a standalone node.
func TestFirstActivationInClusterIsRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var life shardLife
		life.cannotLoad.Store(true)
		startWith(t, onlyMember(), life.hooks(), Singleton[probe]("shard"))
		time.Sleep(10 * time.Second)
		life.cannotLoad.Store(false)
		time.Sleep(time.Second)
		life.requireTicking(t, 1)
	})
}
