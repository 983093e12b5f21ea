// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var errNoQuote = errors.New("no quote")

// broker runs the test's functions as handlers.
type broker struct{ Actor }

type brokerFunc func(ctx context.Context, b *broker) (int64, error)

func (b *broker) Run(ctx context.Context, f brokerFunc) (int64, error) { return f(ctx, b) }

func (b *broker) Quote(_ context.Context, delay time.Duration) (int64, error) {
	time.Sleep(delay)
	if b.ID() < 0 {
		return 0, errNoQuote
	}
	return 10 * b.ID(), nil
}

func (b *broker) Nothing(context.Context) error { return nil }

func (b *broker) Pair(context.Context) (string, map[int]bool, error) {
	return "pair", map[int]bool{1: true}, nil
}

type pair struct {
	Text string
	Set  map[int]bool
}

func startBrokers(t *testing.T, cfg Config, options ...Option) *Node {
	return startNode(t, cfg, Virtual[broker]("broker", options...))
}

func onBroker(t *testing.T, n *Node, id int64, f func(ctx context.Context, b *broker)) {
	t.Helper()
	require.NoError(t, n.Call(bg, ID("broker", id), "Run", nil, brokerFunc(func(ctx context.Context, b *broker) (int64, error) {
		f(ctx, b)
		return 0, nil
	})))
}

type outcomeOf[R any] struct {
	result R
	err    error
}

func outcomes[R any](f Future[R]) chan outcomeOf[R] {
	ended := make(chan outcomeOf[R], 2)
	f.Then(func(_ context.Context, result R, err error) { ended <- outcomeOf[R]{result, err} })
	return ended
}

// askOn begins a call on the turn of broker 1.
func askOn[R any](t *testing.T, n *Node, ask func(ctx context.Context, b *broker) Future[R]) (ended chan outcomeOf[R]) {
	onBroker(t, n, 1, func(ctx context.Context, b *broker) { ended = outcomes(ask(ctx, b)) })
	return ended
}

func quoteOf(id int64, delay time.Duration) func(context.Context, *broker) Future[int64] {
	return func(ctx context.Context, b *broker) Future[int64] {
		return AskFrom[int64](ctx, b, ID("broker", id), "Quote", delay)
	}
}

func TestAskDoesNotBlockTheCaller(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startBrokers(t, cfg)
		ended := askOn(t, n, quoteOf(2, time.Second))
		onBroker(t, n, 1, func(context.Context, *broker) {})
		require.Empty(t, ended)
		require.Equal(t, outcomeOf[int64]{20, nil}, <-ended)
		require.Equal(t, outcomeOf[int64]{10, nil}, <-askOn(t, n, quoteOf(1, 0)), "a call to itself is no cycle")
		require.Empty(t, waitingCalls(n))
	})
}

func TestAskResultTypes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, other := startBrokers(t, Config{}), ID("broker", 2)
		require.NoError(t, (<-askOn(t, n, func(ctx context.Context, b *broker) Future[struct{}] {
			return AskFrom[struct{}](ctx, b, other, "Nothing")
		})).err)
		require.Equal(t, outcomeOf[pair]{pair{"pair", map[int]bool{1: true}}, nil}, <-askOn(t, n, func(ctx context.Context, b *broker) Future[pair] {
			return AskFrom[pair](ctx, b, other, "Pair")
		}))
		for _, method := range []string{"Nothing", "Pair"} {
			require.ErrorIs(t, (<-askOn(t, n, func(ctx context.Context, b *broker) Future[string] {
				return AskFrom[string](ctx, b, other, method)
			})).err, ErrBadArguments)
		}
		require.ErrorContains(t, (<-askOn(t, n, func(ctx context.Context, b *broker) Future[int] {
			return AskFrom[int](ctx, b, other, "Quote", time.Second)
		})).err, "Quote returns int64, not int")
	})
}

func TestInvokeAsync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[broker]("broker"), Virtual[doer]("doer"))
		got := <-askOn(t, n, func(ctx context.Context, b *broker) (f Future[struct{}]) {
			InvokeAsync(ctx, HandleOf(b, ID("doer", 1)), &doMethod, doArgs{func() error { return errNoQuote }}, &f)
			return f
		})
		require.ErrorIs(t, got.err, errNoQuote)
	})
}

func TestAskErrors(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startBrokers(t, cfg, MailboxLimit(1))
		var failed *CallError
		require.ErrorAs(t, (<-askOn(t, n, quoteOf(-1, 0))).err, &failed)
		require.ErrorIs(t, failed, errNoQuote)
		require.False(t, failed.SafeToRetry())

		begun := time.Now()
		require.ErrorIs(t, (<-askOn(t, n, func(ctx context.Context, b *broker) Future[int64] {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			return quoteOf(2, time.Minute)(ctx, b)
		})).err, ErrTimeout, "and not ErrCanceled")
		require.InDelta(t, time.Second, time.Since(begun), float64(2*sweepPeriod))

		queued := askOn(t, n, quoteOf(2, 0))
		require.ErrorAs(t, (<-askOn(t, n, quoteOf(2, 0))).err, &failed)
		require.ErrorIs(t, failed, ErrMailboxFull)
		require.True(t, failed.SafeToRetry())
		require.ErrorIs(t, (<-queued).err, ErrTimeout, "the default timeout")

		require.ErrorIs(t, (<-outcomes(AskFrom[int64](bg, n, ID("broker", 3), "Quote", time.Second))).err, errNotAnActor)
		require.ErrorIs(t, (<-outcomes(Future[int]{})).err, errNotAnActor)
		time.Sleep(time.Minute)
	})
}

func TestThenIsALaterTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startBrokers(t, Config{}, Supervise(Supervision{Directive: Resume}))
		var ended chan outcomeOf[int64]
		onBroker(t, n, 1, func(ctx context.Context, b *broker) {
			f := AskFrom[int64](ctx, b, ID("nothing", 1), "Quote")
			f.Then(func(context.Context, int64, error) { panic("a bug") })
			ended = outcomes(f)
			time.Sleep(time.Second)
			assert.Empty(t, ended)
		})
		require.ErrorIs(t, (<-ended).err, ErrUnknownKind)
		require.EqualValues(t, 1, n.Count("broker", CountPanics))
	})
}

func TestWhenAll(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startBrokers(t, cfg)
		gather := func(ids ...int64) outcomeOf[[]int64] {
			return <-askOn(t, n, func(ctx context.Context, b *broker) Future[[]int64] {
				var futures []Future[int64]
				for _, id := range ids {
					futures = append(futures, quoteOf(id, time.Second/time.Duration(id*id))(ctx, b))
				}
				defer clear(futures)
				return WhenAll(b, futures)
			})
		}
		require.Equal(t, outcomeOf[[]int64]{[]int64{}, nil}, gather())
		require.Equal(t, outcomeOf[[]int64]{[]int64{20, 30, 20, 40}, nil}, gather(2, 3, 2, 4))
		partial := gather(2, -1, 3)
		require.Equal(t, []int64{20, 0, 30}, partial.result)
		require.ErrorIs(t, partial.err, errNoQuote)

		var foreign Future[int64]
		onBroker(t, n, 5, func(ctx context.Context, b *broker) {
			foreign = quoteOf(2, time.Second)(ctx, b)
			_, err := foreign.Result()
			assert.ErrorIs(t, err, errNotEnded)
		})
		require.ErrorIs(t, (<-askOn(t, n, func(_ context.Context, b *broker) Future[[]int64] {
			return WhenAll(b, []Future[int64]{foreign})
		})).err, errOtherFuture)
	})
}

func TestManyAsksNeedNoGoroutinesAndAreNoOverload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const asks = 10_000
		var logs bytes.Buffer
		n := startBrokers(t, Config{Logger: slog.New(slog.NewTextHandler(&logs, nil))})
		var replies []Reply[int64]
		keep := brokerFunc(func(_ context.Context, b *broker) (int64, error) {
			reply, err := DeferReply[int64](b)
			replies = append(replies, reply)
			return 0, err
		})
		before := runtime.NumGoroutine()
		ended := askOn(t, n, func(ctx context.Context, b *broker) Future[[]int64] {
			futures := make([]Future[int64], asks)
			for i := range futures {
				futures[i] = AskFrom[int64](ctx, b, ID("broker", 2), "Run", keep)
			}
			return WhenAll(b, futures)
		})
		time.Sleep(time.Second)
		require.Less(t, runtime.NumGoroutine()-before, DefaultMaxParked)
		onBroker(t, n, 2, func(context.Context, *broker) {
			for i, reply := range replies {
				assert.NoError(t, reply.Send(int64(i)))
			}
		})
		got := <-ended
		require.NoError(t, got.err)
		for i, result := range got.result {
			require.EqualValues(t, i, result)
		}
		require.NotContains(t, logs.String(), "overloaded")
	})
}

func TestAskAndTheCallersLifecycle(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		cfg.CallTimeout = time.Hour
		n := startBrokers(t, cfg, IdleAfter(time.Second))
		require.NoError(t, (<-askOn(t, n, quoteOf(2, time.Minute))).err, "the caller is not passivated")

		for _, end := range []brokerFunc{
			func(_ context.Context, b *broker) (int64, error) { b.Stop(); return 0, nil },
			func(context.Context, *broker) (int64, error) { panic("a bug") },
		} {
			ended := askOn(t, n, quoteOf(2, time.Second))
			require.NoError(t, n.Send(ID("broker", 1), "Run", end))
			time.Sleep(time.Minute)
			require.Empty(t, ended)
			require.Zero(t, n.Active("broker"))
		}
	})
}

func TestWaitingIsRefusedBeforeACommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startBrokers(t, Config{})
		reply, responded := deferredCall(t, n, bg)
		for _, by := range []uncommittedBy{byStep, byAtomic} {
			require.ErrorIs(t, (<-askOn(t, n, func(ctx context.Context, b *broker) Future[int64] {
				b.cell.extra().uncommitted.Store(uint32(by))
				defer b.cell.extra().uncommitted.Store(uint32(byNothing))
				_, err := DeferReply[int64](b)
				assert.ErrorIs(t, err, ErrInStep)
				assert.ErrorIs(t, reply.Send(1), ErrInStep)
				return quoteOf(2, 0)(ctx, b)
			})).err, ErrInStep)
		}
		onBroker(t, n, 1, func(context.Context, *broker) { assert.NoError(t, reply.Send(2)) })
		require.Equal(t, outcomeOf[int64]{2, nil}, <-responded)
	})
}
