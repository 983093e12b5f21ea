// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// deferredCall calls broker 1 from a goroutine, and returns when its handler has deferred the reply.
func deferredCall(t *testing.T, n *Node, ctx context.Context) (Reply[int64], chan outcomeOf[int64]) {
	deferred, responded := make(chan Reply[int64]), make(chan outcomeOf[int64], 1)
	go func() {
		var got outcomeOf[int64]
		got.err = n.Call(ctx, ID("broker", 1), "Run", &got.result, brokerFunc(func(_ context.Context, b *broker) (int64, error) {
			reply, err := DeferReply[int64](b)
			assert.NoError(t, err)
			deferred <- reply
			return -1, nil
		}))
		responded <- got
	}()
	defer synctest.Wait()
	return <-deferred, responded
}

// inEveryKind runs a test for each path on which a call reaches its handler. Broker 1 is active and idle.
func inEveryKind(t *testing.T, test func(t *testing.T, n *Node)) {
	for name, options := range map[string][]Option{"plain": nil, "Inline": {Inline()}, "Reentrant": {Reentrant()}, "DropOldest": {OnFull(DropOldest)}} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n := startBrokers(t, cfg, options...)
				onBroker(t, n, 1, func(context.Context, *broker) {})
				synctest.Wait()
				test(t, n)
				synctest.Wait()
				require.Empty(t, waitingCalls(n))
			})
		})
	}
}

func TestDeferredReplies(t *testing.T) {
	inEveryKind(t, func(t *testing.T, n *Node) {
		first, toFirst := deferredCall(t, n, bg)
		second, toSecond := deferredCall(t, n, bg)
		time.Sleep(time.Second)
		require.Empty(t, toFirst)
		onBroker(t, n, 1, func(context.Context, *broker) {
			assert.True(t, first.Waiting())
			assert.ErrorIs(t, second.Fail(nil), ErrBadArguments)
			assert.NoError(t, second.Fail(errNoQuote))
			assert.NoError(t, first.Send(7))
			assert.False(t, first.Waiting())
			assert.ErrorIs(t, first.Send(8), ErrCanceled)
			assert.ErrorIs(t, Reply[int64]{}.Send(8), ErrCanceled)
		})
		require.Equal(t, outcomeOf[int64]{7, nil}, <-toFirst)
		require.ErrorIs(t, (<-toSecond).err, errNoQuote)
	})
}

func TestHandlerThatDefersAndThen(t *testing.T) {
	for name, test := range map[string]struct {
		then func(Reply[int64]) error
		want outcomeOf[int64]
	}{
		"responds":           {func(r Reply[int64]) error { return r.Send(7) }, outcomeOf[int64]{7, nil}},
		"fails":              {func(Reply[int64]) error { return errNoQuote }, outcomeOf[int64]{0, errNoQuote}},
		"responds and fails": {func(r Reply[int64]) error { _ = r.Send(7); return errNoQuote }, outcomeOf[int64]{0, errNoQuote}},
		"panics":             {func(Reply[int64]) error { panic("a bug") }, outcomeOf[int64]{0, ErrPanic}},
	} {
		t.Run(name, func(t *testing.T) {
			inEveryKind(t, func(t *testing.T, n *Node) {
				var reply Reply[int64]
				var result int64
				err := n.Call(bg, ID("broker", 1), "Run", &result, brokerFunc(func(_ context.Context, b *broker) (int64, error) {
					reply, _ = DeferReply[int64](b)
					return -1, test.then(reply)
				}))
				require.ErrorIs(t, err, test.want.err)
				require.Equal(t, test.want.result, result)
				onBroker(t, n, 1, func(context.Context, *broker) { assert.ErrorIs(t, reply.Send(8), ErrCanceled) })
			})
		})
	}
}

func TestHandlerThatDefersAndExits(t *testing.T) {
	inEveryKind(t, func(t *testing.T, n *Node) {
		go func() {
			assert.ErrorIs(t, n.Call(bg, ID("broker", 1), "Run", nil, brokerFunc(func(_ context.Context, b *broker) (int64, error) {
				_, err := DeferReply[int64](b)
				assert.NoError(t, err)
				runtime.Goexit()
				return 0, nil
			})), ErrPanic)
		}()
		synctest.Wait()
		require.EqualValues(t, 1, n.Count("broker", CountRestarts))
	})
}

func TestDeferredReplyKeepsTheCallersDeadline(t *testing.T) {
	inEveryKind(t, func(t *testing.T, n *Node) {
		timed, cancel := context.WithTimeout(bg, time.Second)
		defer cancel()
		expectTimeout(t, n, timed, time.Second)
		expectTimeout(t, n, bg, n.cfg.CallTimeout)
	})
}

func expectTimeout(t *testing.T, n *Node, ctx context.Context, limit time.Duration) {
	begun := time.Now()
	reply, responded := deferredCall(t, n, ctx)
	require.ErrorIs(t, (<-responded).err, ErrTimeout)
	require.InDelta(t, limit, time.Since(begun), float64(2*sweepPeriod))
	onBroker(t, n, 1, func(context.Context, *broker) {
		assert.False(t, reply.Waiting())
		assert.ErrorIs(t, reply.Send(1), ErrCanceled)
	})
}

func TestCallerLearnsAtOnceThatTheActorHasEnded(t *testing.T) {
	for name, end := range map[string]func(b *broker){
		"Stop": (*broker).Stop, "Passivate": (*broker).Passivate, "Fenced": (*broker).Fenced, "panic": func(*broker) { panic("a bug") },
	} {
		t.Run(name, func(t *testing.T) {
			inEveryKind(t, func(t *testing.T, n *Node) {
				_, responded := deferredCall(t, n, bg)
				begun := time.Now()
				require.NoError(t, n.Send(ID("broker", 1), "Run", brokerFunc(func(_ context.Context, b *broker) (int64, error) {
					end(b)
					return 0, nil
				})))
				var failed *CallError
				require.ErrorAs(t, (<-responded).err, &failed)
				require.ErrorIs(t, failed, ErrCanceled)
				require.False(t, failed.SafeToRetry())
				require.Zero(t, time.Since(begun))
			})
		})
	}
}

func TestActorWithWaitingCallersStaysInMemory(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startBrokers(t, cfg, IdleAfter(time.Second), MaxActive(1))
		ctx, cancel := context.WithTimeout(bg, time.Minute)
		defer cancel()
		_, responded := deferredCall(t, n, ctx)
		onBroker(t, n, 2, func(context.Context, *broker) {})
		require.ErrorIs(t, (<-responded).err, ErrTimeout)
		time.Sleep(5 * time.Second)
		require.Zero(t, n.Active("broker"))
	})
}

func TestClosedRepliesAreNotKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startBrokers(t, Config{})
		for range 1000 {
			reply, responded := deferredCall(t, n, bg)
			onBroker(t, n, 1, func(_ context.Context, b *broker) {
				assert.NoError(t, reply.Send(1))
				assert.Less(t, len(b.cell.extra().replies), 8)
			})
			<-responded
		}
	})
}

func TestDeferReplyIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, refusals := startBrokers(t, Config{}, Reentrant()), make(chan error, 10)
		try := func(b *broker) {
			_, err := DeferReply[int64](b)
			refusals <- err
		}
		onBroker(t, n, 1, func(ctx context.Context, b *broker) {
			_, err := DeferReply[string](b)
			assert.ErrorContains(t, err, "Run returns int64, not string")
			b.After(time.Second, func(context.Context) { try(b) })
			assert.NoError(t, b.Do(func(context.Context) { try(b) }))
			_, err = Subscribe(b, "news", func(context.Context, string) { try(b) })
			assert.NoError(t, err)
			assert.NoError(t, Publish(b, "news", "text"))
			callBack := brokerFunc(func(_ context.Context, b *broker) (int64, error) { try(b); return 0, nil })
			assert.NoError(t, CallFrom(ctx, b, b.Ref(), "Run", nil, callBack))

			reply, err := DeferReply[int64](b)
			assert.NoError(t, err)
			try(b)
			assert.NoError(t, reply.Send(0))
		})
		for range 5 {
			require.ErrorIs(t, <-refusals, ErrBadHandler)
		}
	})
}

func TestOneWayMessageHasNoCaller(t *testing.T) {
	inEveryKind(t, func(t *testing.T, n *Node) {
		waiting := make(chan bool)
		for range 2 {
			require.NoError(t, n.Send(ID("broker", 1), "Run", brokerFunc(func(_ context.Context, b *broker) (int64, error) {
				reply, err := DeferReply[int64](b)
				assert.NoError(t, err)
				waiting <- reply.Waiting()
				return 0, nil
			})))
			require.False(t, <-waiting)
		}
	})
}

func TestStopDoesNotWaitLongForDeferredReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, responded := startBrokers(t, Config{CallTimeout: time.Hour}), make(chan error, 1)
		keep := brokerFunc(func(_ context.Context, b *broker) (int64, error) {
			_, err := DeferReply[int64](b)
			return 0, err
		})
		require.NoError(t, n.Send(ID("broker", 1), "Run", brokerFunc(func(ctx context.Context, b *broker) (int64, error) {
			responded <- CallFrom(ctx, b, ID("broker", 2), "Run", nil, keep)
			return 0, nil
		})))
		synctest.Wait()
		begun := time.Now()
		require.NoError(t, n.Stop(bg))
		require.Equal(t, deferredReplyGrace, time.Since(begun))
		require.ErrorIs(t, <-responded, ErrCanceled)
	})
}
