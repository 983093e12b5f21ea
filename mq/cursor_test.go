// SPDX-License-Identifier: MIT

package mq

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

// TestCursorOfSlowReader: every second batch arrives completely before the reader continues. The client's buffer
// may then also hold the status message that ended the previous batch.
func TestCursorOfSlowReader(t *testing.T) {
	const total = 24 * pullMessages
	own, err := startServer(&server.Options{ServerName: "alone", DontListen: true, StoreDir: t.TempDir()}, &Config{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	defer stopServer(own)
	nc, err := nats.Connect("", inProcess(own))
	require.NoError(t, err)
	defer nc.Close()
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(time.Minute))
	require.NoError(t, err)
	from, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "numbers", Storage: jetstream.MemoryStorage})
	require.NoError(t, err)
	for range total {
		_, err = js.PublishAsync("numbers", nil, jetstream.WithStallWait(time.Minute))
		require.NoError(t, err)
	}
	<-js.PublishAsyncComplete()

	s := &stream{js: js, timeout: time.Minute}
	cur, err := s.openCursor(t.Context(), from, jetstream.ConsumerConfig{})
	require.NoError(t, err)
	defer cur.close()
	for read := range uint64(total) {
		var m *jetstream.RawStreamMsg
		if read%(2*pullMessages) == pullMessages {
			m, err = cur.next(time.Nanosecond) // requests the next batch, and usually returns without it
			// The client does not report the arrival of a batch. A pause that is too short cannot fail the test.
			time.Sleep(30 * time.Millisecond)
		}
		if m == nil && (err == nil || errors.Is(err, nats.ErrTimeout)) {
			m, err = cur.next(20 * time.Second)
		}
		require.NoError(t, err, "message %d", read+1)
		require.Equal(t, read+1, m.Sequence)
	}
}
