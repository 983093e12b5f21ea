// SPDX-License-Identifier: MIT

package mq

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/loglimit"
)

func TestServerLogIsBounded(t *testing.T) {
	var out strings.Builder
	l := &natsLog{log: slog.New(slog.NewTextHandler(&out, nil))}
	for i := range 100 {
		l.Errorf("Error trying to connect to route (attempt %v): %v", i, syscall.ECONNREFUSED)
		l.Errorf(fmt.Sprint("127.0.0.1:7101 - rid:", i)+" - TLS route handshake error: %v", io.EOF)
	}
	require.Empty(t, out.String())
	for i := range 100 {
		l.Errorf(fmt.Sprint("127.0.0.1:7101 - rid:", i)+" - TLS route handshake error: %v", "bad certificate")
	}
	require.Equal(t, loglimit.Burst, strings.Count(out.String(), "level=WARN"))
}

func TestMissingRouteIsAFaultOnlyWhileItsNodeRuns(t *testing.T) {
	s, err := startServer(&server.Options{ServerName: "n1", DontListen: true, StoreDir: t.TempDir()}, &Config{MaxBytes: 1 << 30}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	defer stopServer(s)
	servers := []string{"n1", "n2", "n3"}
	queue := []string{kindName}
	require.NoError(t, unrouted(s, servers, []troupe.Member{{Name: "n1"}, {Name: "n2", Kinds: queue, Draining: true}, {Name: "n4", Kinds: queue}}))
	require.NoError(t, unrouted(s, servers, []troupe.Member{{Name: "n1"}, {Name: "n3"}}), "n3 runs a program without the queue")
	require.ErrorContains(t, unrouted(s, servers, []troupe.Member{{Name: "n1"}, {Name: "n3", Kinds: queue}}), "no route to the server on n3")
}
