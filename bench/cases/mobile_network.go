// SPDX-License-Identifier: MIT

package cases

import (
	"context"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// The addresses exist only in the two namespaces. Player i has 10.26.1.(i+1).
const (
	serverIP   = "10.26.0.1"
	serverAddr = serverIP + ":7070"
	linkDelay  = 40 * time.Millisecond
)

// badLink describes the link of each player.
type badLink struct {
	loss           float64
	bursts, cut    bool
	bytesPerSecond int // behind a queue of 400 ms; 0: no limit
}

// A badNetwork relays IP packets between a namespace for the server and one for the clients.
type badNetwork struct {
	server, clients *namespace
	link            badLink

	mu            sync.Mutex
	random        *rand.Rand
	radios        [mobilePlayers]radio
	cutAt         time.Time
	old           map[[4]byte]bool // flows from before the cut
	bytes         [2]int           // down and up, before losses
	late, packets int
}

// A radio is the state of one player's link.
type radio struct {
	random   *rand.Rand
	from, to time.Time    // the present or next outage
	free     [2]time.Time // when each queue is empty
}

func newBadNetwork(b *compare.B, link badLink) *badNetwork {
	n := &badNetwork{link: link, random: rand.New(rand.NewPCG(1, 0)), old: make(map[[4]byte]bool)}
	for i := range n.radios {
		n.radios[i] = radio{random: rand.New(rand.NewPCG(2, uint64(i))), to: time.Now()}
	}
	var relays sync.WaitGroup
	b.Cleanup(relays.Wait)
	n.server = newNamespace(b, "addr add "+serverIP+"/16 dev tun0")
	n.clients = newNamespace(b, "addr add 10.26.0.2/16 dev tun0", "route add local 10.26.1.0/24 dev lo")
	relays.Go(func() { n.relay(0, n.server.tun, n.clients.tun, &relays) })
	relays.Go(func() { n.relay(1, n.clients.tun, n.server.tun, &relays) })
	return n
}

// dialer opens sockets of one player.
func (n *badNetwork) dialer(network string, player int) func(context.Context, string) (net.Conn, error) {
	ip := net.IPv4(10, 26, 1, byte(player+1))
	d := net.Dialer{LocalAddr: map[string]net.Addr{"tcp": &net.TCPAddr{IP: ip}, "udp": &net.UDPAddr{IP: ip}}[network]}
	return func(ctx context.Context, addr string) (conn net.Conn, err error) {
		err = n.clients.do(func() (err error) {
			conn, err = d.DialContext(ctx, network, addr)
			return err
		})
		return conn, err
	}
}

// relay carries one direction until from is closed. up is 0 or 1.
func (n *badNetwork) relay(up int, from, to *os.File, relays *sync.WaitGroup) {
	type packet struct {
		data []byte
		due  time.Time
	}
	var queues [mobilePlayers]chan packet
	for i := range queues {
		queues[i] = make(chan packet, 4096)
		defer close(queues[i])
		relays.Go(func() {
			for p := range queues[i] {
				time.Sleep(time.Until(p.due))
				_, _ = to.Write(p.data) // fails only at the end
				n.delivered(time.Since(p.due))
			}
		})
	}
	for buf := make([]byte, 2000); ; {
		size, err := from.Read(buf)
		if err != nil {
			return
		}
		ip, port := buf[16-4*up:], buf[22-2*up:] // the client's
		if player := int(ip[3]) - 1; size >= 28 && buf[0] == 0x45 && player >= 0 && player < mobilePlayers {
			if leaves, ok := n.pass(up, size, &n.radios[player], [4]byte{buf[9], ip[3], port[0], port[1]}); ok {
				queues[player] <- packet{slices.Clone(buf[:size]), leaves.Add(linkDelay)}
			}
		}
	}
}

// pass returns when a packet leaves, unless it is lost.
func (n *badNetwork) pass(up, size int, r *radio, flow [4]byte) (leaves time.Time, ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	n.bytes[up] += size
	if n.cutAt.IsZero() || now.Before(n.cutAt) {
		n.old[flow] = true
	} else if n.link.cut && n.old[flow] {
		return now, false
	}
	for mean := float64(60 * time.Millisecond); n.link.bursts && r.to.Before(now); {
		r.from = r.to.Add(time.Duration(r.random.ExpFloat64() * mean * 19))
		r.to = r.from.Add(time.Duration(r.random.ExpFloat64() * mean))
	}
	if n.link.bursts && now.After(r.from) {
		return now, false
	}
	if leaves = now; n.link.bytesPerSecond > 0 {
		queue := max(0, r.free[up].Sub(now))
		if queue > 400*time.Millisecond {
			return now, false
		}
		leaves = now.Add(queue + time.Duration(size)*time.Second/time.Duration(n.link.bytesPerSecond))
		r.free[up] = leaves
	}
	return leaves, n.random.Float64() >= n.link.loss
}

func (n *badNetwork) delivered(late time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.packets++; late > 10*time.Millisecond {
		n.late++
	}
}

// measure starts the measurement.
func (n *badNetwork) measure() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.bytes, n.late, n.packets, n.cutAt = [2]int{}, 0, 0, time.Now().Add(2*time.Second)
}

// report adds the traffic of one player with IP headers. A run is valid if less than 1 % of the
// packets were relayed late.
func (n *badNetwork) report(b *compare.B, length time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	b.Report("bytes_down_per_second", float64(n.bytes[0])/length.Seconds()/mobilePlayers)
	b.Report("bytes_up_per_second", float64(n.bytes[1])/length.Seconds()/mobilePlayers)
	b.Report("relayed_late_percent", 100*float64(n.late)/float64(n.packets))
}

// A namespace is a nameless network namespace with one tun device. It ends with the sample.
type namespace struct{ handle, tun *os.File }
