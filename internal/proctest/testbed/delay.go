// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"
)

// delayVariable is the environment variable that makes Enter run the delay line.
const delayVariable = "TROUPE_CHAOS_DELAY"

// Delay delays every packet between two nodes by d, and by up to 2 ms more on an idle machine. Clients
// and the database are not delayed. Call it once, inside Enter, and before the first Connect.
//
// The packets pass a router, the delay line, which keeps their order. It costs much less CPU than a
// Relay for each node. It is a separate process, so that a busy driver does not stall the network.
func (b *Bed) Delay(ctx context.Context, d time.Duration) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if err := ipBatch(ctx, 0, "link add delay0 type veth peer name delay1", "link set delay0 up", "link set delay1 master br0 up"); err != nil {
		return err
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), delayVariable+"="+d.String())
	_, err = b.Start(cmd, "delay")
	b.delayed = err == nil
	return err
}

// delayRoutes are the commands that send a node's packets for other nodes to the delay line.
func delayRoutes() []string {
	return []string{
		fmt.Sprintf("neigh add %s lladdr %s dev eth0", hostIP(delayHost), hostMAC(delayHost)),
		fmt.Sprintf("route add %s/30 dev eth0", hostIP(0)),
		fmt.Sprintf("route add %s/25 via %s", hostIP(0), hostIP(delayHost)),
		fmt.Sprintf("route add %s/25 via %s", hostIP(128), hostIP(delayHost)),
	}
}

// runDelayLine returns only after an error. It polls, because a wakeup for each packet costs more.
func runDelayLine(delay string) error {
	d, err := time.ParseDuration(delay)
	if err != nil {
		return err
	}
	socket, err := packetSocket("delay0")
	if err != nil {
		return err
	}
	type heldFrame struct {
		due  time.Time
		data []byte
	}
	const maxHeld = 4096 // further frames wait in the socket's buffer
	var held []heldFrame
	buffer := make([]byte, maxFrame)
	for ; ; time.Sleep(time.Millisecond) {
		for len(held) > 0 && time.Until(held[0].due) <= 0 {
			_, _ = unix.Write(socket, held[0].data) // a failure is a lost packet
			held = held[1:]
		}
		for len(held) < maxHeld {
			n, _, err := unix.Recvfrom(socket, buffer, unix.MSG_DONTWAIT)
			if errors.Is(err, unix.EAGAIN) {
				break
			} else if err != nil {
				return err
			}
			if n > vnetHeader && readdress(buffer[vnetHeader:n]) {
				held = append(held, heldFrame{time.Now().Add(d), bytes.Clone(buffer[:n])})
			}
		}
	}
}

// readdress turns an IPv4 frame for the delay line into one from the delay line to the packet's
// destination. It reports false for other frames.
func readdress(frame []byte) bool {
	const lastByteOfDestination = 14 + 19 // behind the Ethernet header, in the IPv4 header
	own := hostMAC(delayHost)
	if len(frame) <= lastByteOfDestination || !bytes.HasPrefix(frame, own) || binary.BigEndian.Uint16(frame[12:]) != unix.ETH_P_IP {
		return false
	}
	copy(frame, hostMAC(frame[lastByteOfDestination]))
	copy(frame[6:], own)
	return true
}
