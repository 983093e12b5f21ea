// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// serverOffline and storageTooSmall are two reasons for which a cluster does not create a stream.
func serverOffline() *jetstream.APIError {
	return &jetstream.APIError{Code: 400, ErrorCode: codeNoPeers, Description: "no suitable peers for placement, peer offline"}
}

func storageTooSmall() *jetstream.APIError {
	return &jetstream.APIError{Code: 400, ErrorCode: codeNoPeers, Description: "no suitable peers for placement, insufficient storage"}
}

// historyRefuser can refuse to create a history stream, and to write to it.
type historyRefuser struct {
	jetstream.JetStream
	creation, write atomic.Pointer[jetstream.APIError]
}

func (c *historyRefuser) CreateStream(ctx context.Context, cfg jetstream.StreamConfig) (jetstream.Stream, error) {
	if err := c.creation.Load(); err != nil && strings.HasSuffix(cfg.Name, historySuffix) {
		return nil, err
	}
	return c.JetStream.CreateStream(ctx, cfg)
}

func (c *historyRefuser) PublishMsg(ctx context.Context, m *nats.Msg, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	if err := c.write.Load(); err != nil && strings.Contains(m.Subject, historySuffix+".") {
		return nil, err
	}
	return c.JetStream.PublishMsg(ctx, m, opts...)
}

// historyWorld is a queue with two partitions, whose readers use a historyRefuser.
type historyWorld struct {
	*world
	client *historyRefuser
}

// historyPurgeEvery is the time between two purges of a historyWorld.
const historyPurgeEvery = 6 * time.Second

func newHistoryWorld(t *testing.T) historyWorld {
	w := newWorld(t, Config{Keep: 10 * historyPurgeEvery, MaxBytes: 1 << 20}).start()
	client := &historyRefuser{JetStream: w.stream().js}
	w.replaceClient(client)
	w.raise(2)
	time.Sleep(historyPurgeEvery / 2)
	return historyWorld{w, client}
}

// deliveries returns those of the partitions.
func (w historyWorld) deliveries() (all []*delivery) {
	w.queue.mu.Lock()
	readers := w.queue.readers
	w.queue.mu.Unlock()
	for _, r := range readers {
		if r != nil && r.part != mainStream {
			all = append(all, r.current())
		}
	}
	require.Len(w.t, all, 2)
	return all
}

// archived returns how many messages the histories of the partitions have.
func (w historyWorld) archived() (count int) {
	for _, d := range w.deliveries() {
		err := d.s.scanHistory(w.t.Context(), headerSpan, func(span) bool { return true }, func(_ span, records []*record) error {
			count += len(records)
			return nil
		})
		require.NoError(w.t, err)
	}
	return count
}

// storedBytes returns the size of the partitions' streams.
func (w historyWorld) storedBytes() (bytes int64) {
	for _, d := range w.deliveries() {
		state, _, err := d.s.state(w.t.Context())
		require.NoError(w.t, err)
		bytes += int64(state.Bytes)
	}
	return bytes
}

// Messages that are purged without a copy in the history would be lost by a database restore.
func TestPurgeWaitsForRestartingServer(t *testing.T) {
	testlevel.Landing(t, "minutes of virtual time")
	for name, refuse := range map[string]func(*historyRefuser){
		"creation": func(c *historyRefuser) { c.creation.Store(serverOffline()) },
		"write":    func(c *historyRefuser) { c.write.Store(&jetstream.APIError{Code: 503, ErrorCode: codeUnavailable}) },
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				w := newHistoryWorld(t)
				refuse(w.client)
				w.send("a", "b", "1")
				time.Sleep(20 * historyPurgeEvery)
				require.NotEmpty(t, w.problem(faultPurge).Cause)

				w.client.creation.Store(nil)
				w.client.write.Store(nil)
				time.Sleep(2 * historyPurgeEvery)
				require.Equal(t, 1, w.archived())
				require.Empty(t, w.queue.Problems())
				require.NotContains(t, w.log.String(), faultHistory.what)
			})
		})
	}
}

func TestPurgeOmitsHistoryBeforeQueueFills(t *testing.T) {
	testlevel.Landing(t, "minutes of virtual time")
	const messageBytes = 30 << 10
	for name, c := range map[string]struct {
		refusal  *jetstream.APIError
		messages int
	}{
		"storage too small":                    {storageTooSmall(), 1},
		"server offline, and stream half full": {serverOffline(), 20},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				w := newHistoryWorld(t)
				w.client.creation.Store(c.refusal)
				for range c.messages {
					w.send("a", "b", strings.Repeat("x", messageBytes))
					time.Sleep(100 * time.Millisecond)
				}
				time.Sleep(20 * historyPurgeEvery)
				require.Len(t, w.saved()["b"], c.messages)
				require.Less(t, w.storedBytes(), int64(max(c.messages/2, 1)*messageBytes))
				require.Contains(t, w.log.String(), faultHistory.what)
			})
		})
	}
}

// A reader moves during a deploy, when the server of its former node restarts.
func TestReaderStartsWhileServerRestarts(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newHistoryWorld(t)
		w.send("a", "b", "1")
		time.Sleep(time.Second)
		w.client.creation.Store(serverOffline())
		for _, d := range w.deliveries() {
			require.ErrorIs(t, d.noteResume(t.Context()), errTooFew)
		}
		require.Empty(t, w.log.String())
	})
}

// TestRefusalsOfCluster checks isServerMissing against real servers, because it depends on their text.
func TestRefusalsOfCluster(t *testing.T) {
	testlevel.Long(t, "three servers")
	servers, open := ownCluster(t)
	open(0)
	open(1)
	nc, err := nats.Connect(servers[0].ClientURL())
	require.NoError(t, err)
	defer nc.Close()
	js, err := jetstream.New(nc)
	require.NoError(t, err)
	create := func(maxBytes int64) error {
		ctx, cancel := context.WithTimeout(t.Context(), apiTime)
		defer cancel()
		_, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "history", Replicas: 3, MaxBytes: maxBytes})
		return err
	}
	require.Eventually(t, func() bool { return isServerMissing(create(1 << 20)) }, patience, poll)

	open(2)
	require.Eventually(t, func() bool {
		err := create(1 << 60)
		return isRefused(err, codeNoPeers) && !isServerMissing(err)
	}, patience, poll)
}
