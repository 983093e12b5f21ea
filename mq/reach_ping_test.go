// SPDX-License-Identifier: MIT

package mq

import (
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

func TestOnlyTheFirstPingOfAConnectionIsLarge(t *testing.T) {
	own, err := startServer(&server.Options{ServerName: "alone", DontListen: true, StoreDir: t.TempDir()}, &Config{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	defer stopServer(own)
	nc, err := nats.Connect("", inProcess(own))
	require.NoError(t, err)
	defer nc.Close()
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(time.Minute))
	require.NoError(t, err)
	q := &Queue{ctx: t.Context(), cfg: Config{Name: "game", requestTimeout: time.Minute}}
	pingIsLarge := func(wantErr error) bool {
		before := nc.Stats().OutBytes
		require.ErrorIs(t, q.ping(nc), wantErr)
		return nc.Stats().OutBytes-before > pingPadding
	}

	require.True(t, pingIsLarge(ErrNotReady), "the stream is missing")
	_, err = js.CreateStream(t.Context(), jetstream.StreamConfig{Name: mainStream.name("game"), Storage: jetstream.MemoryStorage})
	require.NoError(t, err)
	require.True(t, pingIsLarge(nil))
	require.False(t, pingIsLarge(nil))

	require.NoError(t, nc.ForceReconnect())
	require.Eventually(t, func() bool { return nc.Stats().Reconnects == 1 && nc.IsConnected() }, time.Minute, time.Millisecond)
	require.True(t, pingIsLarge(nil))
	require.False(t, pingIsLarge(nil))
}
