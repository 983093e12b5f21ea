// SPDX-License-Identifier: MIT

package nats

import (
	"context"
	"net"
)

// dialer opens connections that end with a context, so that a silent server does not delay the node's stop.
type dialer struct{ ctx context.Context }

// Dial implements the client's CustomDialer.
func (d dialer) Dial(network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: requestTimeout}).DialContext(d.ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &boundConn{conn, context.AfterFunc(d.ctx, func() { _ = conn.Close() })}, nil
}

type boundConn struct {
	net.Conn
	unbind func() bool
}

func (c *boundConn) Close() error {
	c.unbind()
	return c.Conn.Close()
}
