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
		_, err := lockPorts(port, []int{0})
		require.Error(t, err, "a second reservation of port %d", port)
		require.NoError(t, checkFree(port), "the owner can listen")
	}
}

func TestPortInUseIsNotReserved(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	_, err = lockPorts(l.Addr().(*net.TCPAddr).Port, []int{0})
	require.Error(t, err)
}

func TestClusterReservesThePortsOfANode(t *testing.T) {
	first := int(NewCluster(t, ForTest(t), "n1").Addrs["n1"].Port())
	for _, offset := range []int{NodePort, PlayerPort, AdminPort, SparePort} {
		_, err := lockPorts(first, []int{offset})
		require.Error(t, err, "a second reservation of the offset %d", offset)
	}
}
