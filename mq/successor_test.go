// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	natsserver "github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/server"
)

func TestSuccessorIsReadyOnlyWithAUsableQueue(t *testing.T) {
	db := storetest.New()
	create := func(queue mq.Config) *server.Server {
		s, err := server.New(t.Context(), server.Config{
			Offline: true, DataDir: t.TempDir(), Store: db.Connect(), Parts: []server.Part{mq.Part(queue)},
			Node: troupe.Config{Logger: slog.New(slog.DiscardHandler)},
		})
		require.NoError(t, err)
		return s
	}
	// successor returns the health check of a server that waits for the database.
	successor := func(queue mq.Config) (isReady func() bool) {
		s, ended := create(queue), make(chan error)
		go func() { ended <- s.Start(t.Context()) }()
		t.Cleanup(func() { require.ErrorIs(t, <-ended, context.Canceled) })
		require.Eventually(t, func() bool { return s.Node().Health().Waiting != "" }, time.Minute, 10*time.Millisecond)
		return func() bool {
			w := httptest.NewRecorder()
			s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/ready", nil))
			return w.Code == http.StatusOK
		}
	}
	old := create(mq.Config{MaxBytes: 16 << 20})
	require.NoError(t, old.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, old.Stop(context.Background())) })

	dir := filepath.Join(t.TempDir(), "queue")
	isReady := successor(mq.Config{DataDir: dir})
	require.Eventually(t, isReady, time.Minute, 10*time.Millisecond)
	require.NoError(t, os.RemoveAll(dir)) // permissions do not stop root
	require.False(t, isReady())

	port := proctest.ReservePorts(t, 1)
	isReady = successor(mq.Config{Servers: []string{"nats://" + proctest.Addr(port)}})
	require.Never(t, isReady, 100*time.Millisecond, 10*time.Millisecond)
	nats, err := natsserver.NewServer(&natsserver.Options{Host: "127.0.0.1", Port: port, NoSigs: true, NoLog: true})
	require.NoError(t, err)
	nats.Start()
	defer nats.WaitForShutdown()
	defer nats.Shutdown()
	require.Eventually(t, isReady, time.Minute, 10*time.Millisecond)
}
