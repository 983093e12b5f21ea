// SPDX-License-Identifier: MIT

package gatetest

import (
	"cmp"
	"context"
	"math/rand/v2"
	"net"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/transport/memory"
)

// LinkConfig describes a bad network between players and the gates. The values apply to each
// direction. The zero value is a perfect link.
type LinkConfig struct {
	// RoundTrip is the latency of both directions together.
	RoundTrip time.Duration
	// Loss is the share of packets that are lost independently, from 0 to 0.9.
	Loss float64
	// Bursts is the share of time in which all packets are lost, from 0 to 0.9.
	Bursts float64
	// BurstLength is the length of one such outage. Defaults to 60 ms.
	BurstLength time.Duration
	// BytesPerSecond limits the bandwidth, including packet headers. Defaults to no limit.
	BytesPerSecond int
	// Lane makes the clients ask for a lane; see package lane. Every gate of a Cluster offers one.
	Lane bool
	// BlockUDP drops all datagrams, as some firewalls do.
	BlockUDP bool
	// Seed selects the lost packets.
	Seed uint64
}

// A Link is a simulated network between players and the gates. A connection loses no bytes: like
// TCP, it resends a lost packet after a delay and holds back the bytes behind it. Congestion control
// is not simulated. Any goroutine may call the methods.
type Link struct {
	c     *Cluster
	begun time.Time

	mu           sync.Mutex
	cfg          LinkConfig
	random       *rand.Rand
	free         [2]time.Time // when each direction has sent its queue
	lastDatagram [2]time.Time // when it arrives
	path         int          // counts the cuts
}

// The directions of a link.
const (
	up = iota
	down
)

// Link returns a new link. Its clients share the bandwidth.
func (c *Cluster) Link(cfg LinkConfig) *Link {
	c.t.Helper()
	l := &Link{c: c, begun: time.Now(), random: rand.New(rand.NewPCG(cfg.Seed, 0))}
	l.Set(cfg)
	return l
}

// Set changes the link for the packets that are sent from now on.
func (l *Link) Set(cfg LinkConfig) {
	l.c.t.Helper()
	if !(min(cfg.Loss, cfg.Bursts) >= 0 && max(cfg.Loss, cfg.Bursts) <= 0.9) || min(cfg.RoundTrip, cfg.BurstLength) < 0 || cfg.BytesPerSecond < 0 {
		l.c.t.Errorf("gatetest: invalid link %+v: Loss and Bursts must be from 0 to 0.9, and no value may be negative", cfg)
		return
	}
	cfg.BurstLength = cmp.Or(cfg.BurstLength, 60*time.Millisecond)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cfg = cfg
}

// Cut silences the open connections without closing them, as when a phone leaves Wi-Fi. New
// connections work.
func (l *Link) Cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.path++
}

// Dial is Cluster.Dial over the link.
func (l *Link) Dial(player troupe.Ref, cfg client.Config) *client.Client {
	l.c.t.Helper()
	cfg.Dial = l.connect
	if _, link := l.present(); link.Lane {
		cfg.Lane = l.dialLane
	}
	return l.c.dial(player, cfg)
}

func (l *Link) present() (path int, cfg LinkConfig) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.path, l.cfg
}

func (l *Link) isCut(path int) bool {
	now, _ := l.present()
	return now != path
}

const (
	segmentBytes = 1400
	tcpHeaders   = 52
	minRTO       = 200 * time.Millisecond
)

// sendLocked queues a packet and returns when it has left.
func (l *Link) sendLocked(direction, size int) time.Time {
	at := time.Now()
	if l.cfg.BytesPerSecond > 0 {
		if l.free[direction].After(at) {
			at = l.free[direction]
		}
		at = at.Add(time.Duration(size) * time.Second / time.Duration(l.cfg.BytesPerSecond))
		l.free[direction] = at
	}
	return at
}

func (l *Link) lostLocked(at time.Time) bool {
	if l.cfg.Bursts > 0 && rand.New(rand.NewPCG(l.cfg.Seed, uint64(at.Sub(l.begun)/l.cfg.BurstLength))).Float64() < l.cfg.Bursts {
		return true
	}
	return l.random.Float64() < l.cfg.Loss
}

// segment returns when a TCP segment arrives. The first loss costs a fast retransmit, and further
// ones a timeout that doubles.
func (l *Link) segment(direction, size int) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, roundTrip := l.sendLocked(direction, size+tcpHeaders), l.cfg.RoundTrip
	for wait := roundTrip + roundTrip/4 + 30*time.Millisecond; l.lostLocked(at); wait = min(max(2*wait, roundTrip+minRTO), 2*time.Minute) {
		at = at.Add(wait)
	}
	return at.Add(roundTrip / 2)
}

// connect opens a connection to a gate, after a round trip for the handshake.
func (l *Link) connect(ctx context.Context, addr string) (net.Conn, error) {
	path, cfg := l.present()
	if !sleep.For(ctx, cfg.RoundTrip) {
		return nil, ctx.Err()
	}
	gate, err := l.c.connect(ctx, addr)
	if err != nil {
		return nil, err
	}
	near, far := memory.Pipe()
	ctx = l.c.links.ctx
	l.c.links.Go(func() {
		stop := context.AfterFunc(ctx, func() { _, _ = far.Close(), gate.Close() })
		defer stop()
		var both sync.WaitGroup
		both.Go(func() { l.carry(ctx, path, up, far, gate) })
		l.carry(ctx, path, down, gate, far)
		both.Wait()
	})
	return near, nil
}

// carry moves one direction of a connection, and then its end.
func (l *Link) carry(ctx context.Context, path, direction int, from, to net.Conn) {
	type segment struct {
		data []byte // empty: the end of the stream
		due  time.Time
	}
	flight := make(chan segment, 1024)
	var reader sync.WaitGroup
	defer reader.Wait()
	reader.Go(func() {
		defer close(flight)
		for buf := make([]byte, segmentBytes); ; {
			n, err := from.Read(buf)
			if !l.isCut(path) {
				flight <- segment{append([]byte(nil), buf[:n]...), l.segment(direction, n)}
			}
			if err != nil {
				return
			}
		}
	})
	for s := range flight {
		if !sleep.For(ctx, time.Until(s.due)) || l.isCut(path) {
			continue
		}
		if _, err := to.Write(s.data); err != nil || len(s.data) == 0 {
			_ = to.Close()
		}
	}
}

// links owns the goroutines of a cluster's links, which end with the test.
type links struct {
	sync.WaitGroup
	ctx context.Context
}
