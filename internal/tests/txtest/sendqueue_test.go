// SPDX-License-Identifier: MIT

package txtest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// fillSendQueues keeps the one-way space of the send queues to the accounts' nodes full until stop is called.
func (w *world) fillSendQueues() (stop func()) {
	for id := range int64(3) {
		require.NoError(w.t, w.run(id+3, func(_ context.Context, a *Account) error {
			_, err := troupe.Subscribe(a, "noise", func(context.Context, []byte) {})
			return err
		}))
	}
	time.Sleep(time.Second)
	w.Network().SetAll(memory.Faults{Delay: 20 * time.Millisecond})
	ctx, cancel := context.WithCancel(context.Background())
	var publishers sync.WaitGroup
	for i := range w.Size() {
		n, noise := w.Node(i), make([]byte, 16<<10)
		publishers.Go(func() {
			for ctx.Err() == nil {
				if errors.Is(troupe.Publish(n, "noise", noise), troupe.ErrBackpressure) {
					time.Sleep(2 * time.Millisecond)
				}
			}
		})
	}
	time.Sleep(50 * time.Millisecond)
	return func() {
		cancel()
		publishers.Wait()
	}
}

func TestTransactionAndDurableMessageWithFullSendQueues(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	shortQueue := func(_ int, cfg *troupe.Config) {
		inMemory := cfg.Cluster.Transport
		cfg.Cluster.Transport = func(tc transport.Config) transport.Config {
			tc.QueueFrames = 2
			return inMemory(tc)
		}
	}
	simulate(t, options{node: shortQueue}, func(t *testing.T, w *world) {
		require.NoError(t, w.atomically(w.transfer()...))
		delivered := make(chan struct{})
		receive := w.shared.Add(func(ctx context.Context, a *Account) error {
			close(delivered)
			return add(1)(ctx, a)
		})
		send := func(_ context.Context, a *Account) error { return AccountOf(a, 2).DurableDeliver(receive) }

		stop := w.fillSendQueues()
		defer stop()
		require.NoError(t, w.atomically(append(w.transfer(), w.step(0, send))...))
		select {
		case <-delivered:
		case <-time.After(time.Second):
			t.Fatal("the durable message has not arrived")
		}
		stop()
		w.requireGold(-20, 8, 13)
	})
}
