// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Trouble is what a Relay does to packets.
type Trouble struct {
	// Lose is the share of packets that are dropped. Reset is the share whose sender gets a TCP reset.
	Lose, Reset float64
	// Delay applies to the other packets. It varies by Jitter in both directions, which reorders them.
	Delay, Jitter time.Duration
}

// A Relay passes Ethernet frames between two interfaces, like a bad cable. Many kernels have no netem.
type Relay struct {
	ends [2]int // packet sockets
	t    Trouble
	quit chan struct{}
	done sync.WaitGroup
}

// maxFrame holds a segment that the kernel has not split yet.
const maxFrame = 80 << 10

// vnetHeader is what the kernel puts before a frame, so that checksums and
// segments that it left to the network card stay its business.
const vnetHeader = 10

// OpenRelay connects the interfaces a and b.
func OpenRelay(a, b string, t Trouble) (*Relay, error) {
	r := &Relay{t: t, quit: make(chan struct{})}
	for i, device := range []string{a, b} {
		fd, err := packetSocket(device)
		if err != nil {
			if i == 1 {
				_ = unix.Close(r.ends[0])
			}
			return nil, fmt.Errorf("relay at %s: %w", device, err)
		}
		r.ends[i] = fd
	}
	for i := range r.ends {
		rng := rand.New(rand.NewPCG(uint64(i), 0x7e1a))
		r.done.Go(func() { r.pass(r.ends[i], r.ends[1-i], rng) })
	}
	return r, nil
}

// everyProtocol is ETH_P_ALL in network order.
const everyProtocol = unix.ETH_P_ALL<<8&0xff00 | unix.ETH_P_ALL>>8

func packetSocket(device string) (int, error) {
	card, err := net.InterfaceByName(device)
	if err != nil {
		return 0, err
	}
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, err
	}
	wait := unix.NsecToTimeval(int64(50 * time.Millisecond))
	for _, set := range []func() error{
		func() error { return unix.SetsockoptInt(fd, unix.SOL_PACKET, unix.PACKET_VNET_HDR, 1) },
		func() error { return unix.SetsockoptInt(fd, unix.SOL_PACKET, unix.PACKET_IGNORE_OUTGOING, 1) },
		func() error { return receiveBuffer(fd, 8<<20) },
		func() error { return unix.SetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &wait) },
		func() error {
			return unix.Bind(fd, &unix.SockaddrLinklayer{Protocol: everyProtocol, Ifindex: card.Index})
		},
	} {
		if err := set(); err != nil {
			_ = unix.Close(fd)
			return 0, err
		}
	}
	return fd, nil
}

// receiveBuffer asks for so many bytes. In a namespace of users there are no more
// than the system's limit.
func receiveBuffer(fd, size int) error {
	err := unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, size)
	if errors.Is(err, unix.EPERM) {
		err = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF, size)
	}
	return err
}

// pass moves frames from one end to the other.
func (r *Relay) pass(from, to int, rng *rand.Rand) {
	b := make([]byte, maxFrame)
	for {
		select {
		case <-r.quit:
			return
		default:
		}
		n, _, err := unix.Recvfrom(from, b, 0)
		if err != nil || n <= vnetHeader {
			continue
		}
		frame := b[:n]
		switch p := rng.Float64(); {
		case p < r.t.Lose:
		case p < r.t.Lose+r.t.Reset && r.refuse(from, frame):
		case r.t.Delay == 0:
			_, _ = unix.Write(to, frame)
		default:
			late := append([]byte(nil), frame...)
			wait := r.t.Delay + time.Duration((2*rng.Float64()-1)*float64(r.t.Jitter))
			r.done.Go(func() {
				time.Sleep(wait)
				_, _ = unix.Write(to, late)
			})
		}
	}
}

// refuse answers a TCP segment with a reset to its sender, and reports whether
// it was one that can be answered.
func (r *Relay) refuse(from int, frame []byte) bool {
	const ether, ip = 14, 20
	f := frame[vnetHeader:]
	if len(f) < ether+ip+20 || binary.BigEndian.Uint16(f[12:]) != unix.ETH_P_IP || f[ether] != 0x45 || f[ether+9] != unix.IPPROTO_TCP {
		return false
	}
	tcp := f[ether+ip:]
	if tcp[13]&0x10 == 0 { // without ACK: a connection that only begins
		return false
	}
	out := make([]byte, vnetHeader+ether+ip+20)
	o := out[vnetHeader:]
	copy(o, f[6:12])
	copy(o[6:], f[:6])
	copy(o[12:], f[12:14])
	head := o[ether : ether+ip]
	head[0], head[3], head[8], head[9] = 0x45, 40, 64, unix.IPPROTO_TCP
	copy(head[12:], f[ether+16:ether+20])
	copy(head[16:], f[ether+12:ether+16])
	binary.BigEndian.PutUint16(head[10:], checksum(0, head))
	t := o[ether+ip:]
	copy(t, tcp[2:4])
	copy(t[2:], tcp[:2])
	copy(t[4:], tcp[8:12]) // the sequence number that the sender expects
	t[12], t[13] = 5<<4, 0x04
	pseudo := uint32(unix.IPPROTO_TCP + 20)
	for i := 12; i < 20; i += 2 {
		pseudo += uint32(binary.BigEndian.Uint16(head[i:]))
	}
	binary.BigEndian.PutUint16(t[16:], checksum(pseudo, t))
	_, err := unix.Write(from, out)
	return err == nil
}

// checksum is that of IP and TCP.
func checksum(sum uint32, b []byte) uint16 {
	for i := 0; i+1 < len(b); i += 2 {
		sum += uint32(binary.BigEndian.Uint16(b[i:]))
	}
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	return ^uint16(sum)
}

// Close ends the relay; frames on their way arrive first.
func (r *Relay) Close() {
	close(r.quit)
	r.done.Wait()
	for _, fd := range r.ends {
		_ = unix.Close(fd)
	}
}
