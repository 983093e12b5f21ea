// SPDX-License-Identifier: MIT

package mq

import (
	"net"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"
)

// A closedClient is a connection that has closed before the server authenticates it.
type closedClient struct{ server.ClientAuthentication }

func (closedClient) RemoteAddress() net.Addr { return nil }

func TestClosedConnectionIsNotAuthenticated(t *testing.T) {
	require.False(t, new(authenticator).Check(closedClient{}))
}
