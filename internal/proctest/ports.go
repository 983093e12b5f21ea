// SPDX-License-Identifier: MIT

package proctest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
)

// ReservePorts returns the first of count consecutive TCP ports that are free on 127.0.0.1. Until the
// test ends, this package returns them to no other caller in any process. The ports are below those
// that the system assigns to outgoing connections and to listeners on port 0, so they stay free
// while a server starts or restarts. The UDP ports with the same numbers are not available.
func ReservePorts(t testing.TB, count int) int {
	t.Helper()
	return reserve(t, consecutive(count))
}

func consecutive(count int) (offsets []int) {
	for offset := range count {
		offsets = append(offsets, offset)
	}
	return offsets
}

// reserve is ReservePorts for the ports at these offsets from the result.
func reserve(t testing.TB, offsets []int) int {
	t.Helper()
	first, locks, err := findPorts(offsets)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		err := locks.release()
		if err != nil {
			t.Error(err)
		}
	})
	return first
}

// FreePorts is ReservePorts without the reservation, for callers that have no testing.TB.
func FreePorts(count int) (first int, err error) {
	first, locks, err := findPorts(consecutive(count))
	if err != nil {
		return 0, err
	}
	return first, locks.release()
}

// Addr returns the address of a port on 127.0.0.1.
func Addr(port int) string { return fmt.Sprint("127.0.0.1:", port) }

// portLocks reserves TCP ports by binding the UDP ports with the same numbers. All processes see
// such a lock, and the system releases it if its process is killed.
type portLocks []net.PacketConn

func (locks portLocks) release() (err error) {
	for _, lock := range locks {
		err = errors.Join(err, lock.Close())
	}
	return err
}

func findPorts(offsets []int) (first int, locks portLocks, err error) {
	const lowest, highest = 10_000, 20_000 // the examples and benchmarks choose ports from 20,000 to 30,000
	for range 1000 {
		first = lowest + rand.N(highest-lowest-slices.Max(offsets))
		locks, err = lockPorts(first, offsets)
		if err == nil {
			return first, locks, nil
		}
	}
	return 0, nil, fmt.Errorf("find %d free ports: %w", len(offsets), err)
}

// lockPorts fails if one of the ports is reserved or in use.
func lockPorts(first int, offsets []int) (portLocks, error) {
	var locks portLocks
	for _, offset := range offsets {
		port := first + offset
		lock, err := net.ListenPacket("udp", Addr(port))
		if err == nil {
			locks = append(locks, lock)
			err = checkFree(port)
		}
		if err != nil {
			return nil, errors.Join(err, locks.release())
		}
	}
	return locks, nil
}

func checkFree(port int) error {
	l, err := net.Listen("tcp", Addr(port))
	if err != nil {
		return err
	}
	return l.Close()
}
