// SPDX-License-Identifier: MIT

package limittest

import (
	"io"
	"net"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// limitingProxy forwards up to limit connections to target, and closes any further one. It returns its address.
func limitingProxy(t *testing.T, target string, limit int) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var running sync.WaitGroup
	t.Cleanup(func() {
		require.NoError(t, listener.Close())
		running.Wait()
	})
	slots := make(chan struct{}, limit)
	running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() {
				defer client.Close()
				select {
				case slots <- struct{}{}:
					forward(client, target)
					<-slots
				default:
				}
			})
		}
	})
	return listener.Addr().String()
}

// forward returns when either side has closed its connection. The store reports any error.
func forward(client net.Conn, target string) {
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	var responding sync.WaitGroup
	responding.Go(func() {
		_, _ = io.Copy(client, server)
		_ = client.Close()
	})
	_, _ = io.Copy(server, client)
	_ = server.Close()
	responding.Wait()
}
