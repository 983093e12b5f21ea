// SPDX-License-Identifier: MIT

package gate

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRemoteIP(t *testing.T) {
	for addr, want := range map[net.Addr]string{
		&net.TCPAddr{IP: net.ParseIP("::ffff:127.0.0.7"), Port: 1}: "127.0.0.7",
		&net.TCPAddr{IP: net.IP{127, 0, 0, 7}}:                     "127.0.0.7",
		&net.TCPAddr{IP: net.IPv6loopback, Zone: "lo"}:             "::",
		&net.UnixAddr{Name: "node:5"}:                              "node",
	} {
		require.Equal(t, want, remoteIP(addr))
	}
}
