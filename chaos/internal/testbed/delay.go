// SPDX-License-Identifier: MIT

package testbed

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// A delayLine is a router that holds each packet for a fixed time and keeps their order. It costs
// much less CPU than a Relay for each node, because only packets between nodes pass it, and only once.
type delayLine struct {
	socket int
	closed atomic.Bool
	done   sync.WaitGroup
}

type heldFrame struct {
	due  time.Time
	data []byte
}

// maxHeld bounds the frames in a delayLine. Further frames wait in the socket's buffer.
const maxHeld = 4096

// Delay delays every packet between two nodes by d. Clients and the database are not delayed. Call it
// once, inside Enter, and before the first Connect.
func (b *Bed) Delay(ctx context.Context, d time.Duration) error {
	err := ipBatch(ctx, 0, "link add delay0 type veth peer name delay1", "link set delay0 up", "link set delay1 master br0 up")
	if err != nil {
		return err
	}
	socket, err := packetSocket("delay0")
	if err != nil {
		return fmt.Errorf("open the delay line: %w", err)
	}
	l := &delayLine{socket: socket}
	held := make(chan heldFrame, maxHeld)
	l.done.Go(func() { l.receive(held, d) })
	l.done.Go(func() {
		for f := range held {
			time.Sleep(time.Until(f.due))
			_, _ = unix.Write(socket, f.data) // a failure is a lost packet
		}
	})
	b.delay = l
	return nil
}

// delayRoutes are the commands that send a node's packets for other nodes to the delayLine.
func delayRoutes() []string {
	return []string{
		fmt.Sprintf("neigh add %s lladdr %s dev eth0", hostIP(delayHost), hostMAC(delayHost)),
		fmt.Sprintf("route add %s/30 dev eth0", hostIP(0)),
		fmt.Sprintf("route add %s/25 via %s", hostIP(0), hostIP(delayHost)),
		fmt.Sprintf("route add %s/25 via %s", hostIP(128), hostIP(delayHost)),
	}
}

func (l *delayLine) receive(held chan<- heldFrame, d time.Duration) {
	defer close(held)
	const lastByteOfDestination = 14 + 19 // behind the Ethernet header, in the IPv4 header
	own := hostMAC(delayHost)
	buffer := make([]byte, maxFrame)
	for !l.closed.Load() {
		n, err := unix.Read(l.socket, buffer)
		if err != nil || n <= vnetHeader+lastByteOfDestination {
			continue
		}
		frame := buffer[vnetHeader:n]
		if !bytes.HasPrefix(frame, own) || binary.BigEndian.Uint16(frame[12:]) != unix.ETH_P_IP {
			continue
		}
		copy(frame, hostMAC(frame[lastByteOfDestination]))
		copy(frame[6:], own)
		held <- heldFrame{time.Now().Add(d), bytes.Clone(buffer[:n])}
	}
}

func (l *delayLine) close() {
	l.closed.Store(true)
	l.done.Wait()
	_ = unix.Close(l.socket)
}
