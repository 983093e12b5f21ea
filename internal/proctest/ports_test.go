// SPDX-License-Identifier: MIT

package proctest

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReservedPortsAreNotReturnedAgain(t *testing.T) {
	const count = 3
	first := ReservePorts(t, count)
	for port := first; port < first+count; port++ {
		_, err := lockPorts(port, 1)
		require.Error(t, err, "a second reservation of port %d", port)
		require.NoError(t, checkFree(port), "the owner can listen")
	}
}

func TestPortInUseIsNotReserved(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	_, err = lockPorts(l.Addr().(*net.TCPAddr).Port, 1)
	require.Error(t, err)
}
