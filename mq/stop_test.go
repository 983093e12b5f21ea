// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestStopWhileCatchingUp: two of three servers lack messages, and the one that has them is away.
func TestStopWhileCatchingUp(t *testing.T) {
	testlevel.Long(t, "three servers")
	servers, open := ownServers(t)
	p := newPlace(t, Config{Servers: addressesOf(servers), requestTimeout: apiTime})
	p.write(1, 2, "a")
	p.want(2, "a")
	var messages []string
	for _, s := range servers[1:] {
		require.True(t, assertSoon(func() bool {
			info, err := s.Jsz(nil)
			return err == nil && info.Messages > 0 && info.Streams == 3
		}))
		messages = append(messages, filepath.Join(s.StoreDir(), server.DEFAULT_GLOBAL_ACCOUNT, "streams", "game", "msgs"))
	}
	p.stop()
	for _, s := range servers {
		stopServer(s)
	}
	for i, dir := range messages {
		require.DirExists(t, dir)
		require.NoError(t, os.RemoveAll(dir))
		open(i + 1)
	}
	for _, s := range servers[1:] { // NATS does not close the files of a stream that it opens during Shutdown
		require.True(t, assertSoon(func() bool {
			info, err := s.Jsz(nil)
			groups := s.Raftz(&server.RaftzOptions{AccountFilter: server.DEFAULT_GLOBAL_ACCOUNT})
			return err == nil && info.Streams == 3 && len((*groups)[server.DEFAULT_GLOBAL_ACCOUNT]) >= 3
		}))
	}
	require.True(t, assertSoon(func() bool { return catchingUp(servers[2]) }))

	// The server ignores Shutdown for 5 s from now.
	q := &Queue{log: slog.New(slog.DiscardHandler), cancel: func() {}, site: site{server: servers[2]}}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	require.NoError(t, q.Stop(ctx))
}

// TestStopWhileCreatingStreams stops nodes at different moments of their first start. TestMain finds the
// goroutines of streams that stay open.
func TestStopWhileCreatingStreams(t *testing.T) {
	testlevel.Long(t, "240 servers")
	for i := range 240 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			p := newPlace(t, Config{})
			require.True(t, assertSoon(func() bool { return p.queue.here().nc != nil }))
			time.Sleep(time.Duration(i%30) * time.Millisecond)
			p.stop()
		})
	}
}
