// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// busyServer creates one stream at a time, slowly, and finishes also if the caller has given up.
type busyServer struct {
	jetstream.JetStream
	delay   time.Duration
	turn    chan struct{}
	deleted atomic.Int32
}

func (w *world) makeBusy(delay time.Duration) *busyServer {
	b := &busyServer{JetStream: w.stream().js, delay: delay, turn: make(chan struct{}, 1)}
	w.replaceClient(b)
	return b
}

func (b *busyServer) CreateStream(ctx context.Context, c jetstream.StreamConfig) (jetstream.Stream, error) {
	done := make(chan error, 1)
	go func() {
		b.turn <- struct{}{}
		defer func() { <-b.turn }()
		_, err := b.Stream(context.WithoutCancel(ctx), c.Name)
		if err != nil {
			time.Sleep(b.delay)
			_, err = b.JetStream.CreateStream(context.WithoutCancel(ctx), c)
		}
		done <- err
	}()
	select {
	case err := <-done:
		return nil, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (b *busyServer) DeleteStream(ctx context.Context, name string) error {
	b.deleted.Add(1)
	return b.JetStream.DeleteStream(ctx, name)
}

func (w *world) raiseWithin(limit time.Duration, count int) error {
	ctx, cancel := context.WithTimeout(w.t.Context(), limit)
	defer cancel()
	return w.queue.RaisePartitions(ctx, count)
}

// TestRaiseOnBusyServer: one call suffices although each creation outlasts its request, and messages
// arrive meanwhile.
func TestRaiseOnBusyServer(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		w.makeBusy(3 * apiTime)
		ended := make(chan error, 1)
		go func() { ended <- w.raiseWithin(raiseTime, 8) }()
		time.Sleep(10 * time.Second)
		w.send("a", "b", "1")
		time.Sleep(10 * time.Second)
		require.Equal(t, []string{"1"}, w.saved()["b"])
		require.Empty(t, ended)
		require.NoError(t, <-ended)
	})
}

// TestRaiseIsContinued: a repetition keeps the streams of its number, also under a new reader, and deletes others.
func TestRaiseIsContinued(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for count, deleted := range map[int]int32{4: 3, 8: 0, 16: 3} {
		inVirtualTime(t, func(t *testing.T) {
			w := newWorld(t, Config{}).start()
			w.makeBusy(2 * time.Second)
			err := w.raiseWithin(5*time.Second, 8)
			require.ErrorIs(t, err, ErrNotReady)
			require.ErrorContains(t, err, "2 of 8 new streams are ready")
			time.Sleep(5 * time.Second)
			w.crash()
			busy := w.start().makeBusy(time.Second)
			w.raise(count).send("a", "b", "1")
			time.Sleep(5 * time.Second)
			require.Equal(t, []string{"1"}, w.saved()["b"])
			require.Equal(t, deleted, busy.deleted.Load())
		})
	}
}

// TestConcurrentRaises: the second raise waits for the first.
func TestConcurrentRaises(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		busy := w.makeBusy(2 * time.Second)
		ended := make(chan error, 1)
		go func() { ended <- w.raiseWithin(raiseTime, 4) }()
		time.Sleep(time.Second)
		w.raise(8)
		require.NoError(t, <-ended)
		require.Zero(t, busy.deleted.Load())
	})
}
