// SPDX-License-Identifier: MIT

package lane

import (
	"math"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// loseNext drops the next n datagrams with bytes.
func loseNext(n int) func(int) []time.Duration {
	return func(size int) []time.Duration {
		if size > minDatagram {
			if n--; n >= 0 {
				return nil
			}
		}
		return arrives(size)
	}
}

func TestBytesAreCopiedTwiceAndRepaired(t *testing.T) { // LN2
	s := lossySim(t)
	s.gate.streamDelay, s.gate.datagramDelays = time.Minute, loseNext(1)
	s.write(s.gate, 100)
	s.pass(secondCopy + oneWay)
	require.Equal(t, s.gate.written, s.client.got)

	s.gate.datagramDelays = loseNext(2)
	s.write(s.gate, 100)
	s.pass(200 * ms)
	require.Len(t, s.client.got, 100, "there is no third copy")
	s.write(s.gate, 100)
	s.pass(3 * oneWay)
	require.Equal(t, s.gate.written, s.client.got)
}

func TestCopiesOnlyWhileThereIsLoss(t *testing.T) { // LN3
	s := newSim(t, 1)
	s.play(4*time.Second, 100)
	n, size := s.gate.since(time.Second)
	require.Equal(t, []int{10, 10 * minDatagram}, []int{n, size})
	s.lose(s.client)
	s.play(29*time.Second, 100)
	require.Equal(t, []State{On, On}, s.states())
	s.play(2*time.Second, 100)
	require.Equal(t, []State{Idle, Idle}, s.states())

	s.pass(activeFor + time.Second)
	quiet := s.now
	s.writeBytes(s.client, new(frame.Ping).Append(nil))
	s.writeBytes(s.gate, new(frame.Pong).Append(nil))
	s.pass(20 * time.Second)
	for _, e := range []*side{s.client, s.gate} {
		n, _ = e.since(quiet)
		require.Zero(t, n, "pings do not wake a lane")
	}
	require.Equal(t, []State{Idle, Idle}, s.states(), "the last datagram needs no answer")
	s.lose(s.gate)
	s.write(s.gate, 10)
	s.pass(time.Second)
	require.Equal(t, []State{On, On}, s.states(), "a frame does")
}

func TestCopiesRestWhenTheyQueue(t *testing.T) { // LN4
	s := lossySim(t)
	s.gate.datagramDelays = func(size int) []time.Duration {
		s.lose(s.gate)
		return []time.Duration{oneWay + time.Duration(min(size-minDatagram, 100))*ms}
	}
	for _, rest := range []time.Duration{time.Minute, 2 * time.Minute} {
		s.play(time.Second, 100)
		from := s.now
		s.play(rest-2*time.Second, 100)
		require.Equal(t, []State{Resting, Resting}, s.states())
		n, size := s.gate.since(from)
		require.Equal(t, n*minDatagram, size)
		s.play(2*time.Second, 100)
		n, size = s.gate.since(from)
		require.Greater(t, size, n*minDatagram)
	}
}

func TestCopiesHaveARateAndNeedAPeer(t *testing.T) { // LN4
	s := lossySim(t)
	s.gate.rate = 10_000
	from := s.now
	s.play(10*time.Second, 1000)
	_, size := s.gate.since(from)
	require.InDelta(t, 100_000, size, 10_000)

	s.client.datagramDelays, from = blocked, s.now
	s.play(20*time.Second, 100)
	n, size := s.gate.since(from + silentAfter + 100*ms)
	require.Equal(t, n*minDatagram, size)
	n, _ = s.gate.since(from + goneAfter + time.Second)
	require.Zero(t, n)
}

func TestBlockedUDP(t *testing.T) {
	s := newSim(t, 1)
	s.client.datagramDelays = blocked
	s.play(59*time.Second, 20)
	require.Len(t, s.client.sent, 17, "it tries for 5 s")
	require.Empty(t, s.gate.sent)
	require.Equal(t, []State{None, None}, s.states())
	require.Equal(t, s.gate.written, s.client.got)
	s.play(time.Minute, 20)
	require.Len(t, s.client.sent, 21, "and then once a minute")
	s.client.datagramDelays = arrives
	s.play(2*time.Second, 20)
	require.Equal(t, []State{Idle, Idle}, s.states())
}

func TestAPathThatDropsLargeDatagrams(t *testing.T) {
	s := lossySim(t)
	s.gate.streamDelay = 300 * ms
	s.play(2*time.Second, 600)
	require.True(t, slices.ContainsFunc(s.gate.sent[len(s.gate.sent)-5:], func(d sentDatagram) bool { return d.size > smallDatagram }))
	s.gate.datagramDelays = func(size int) []time.Duration { return arrives(size)[:min(1, smallDatagram/size)] }
	s.play(4*time.Second, 600)
	for _, d := range s.gate.sent[len(s.gate.sent)-20:] {
		require.LessOrEqual(t, d.size, smallDatagram)
	}
	s.pass(time.Second)
	s.write(s.gate, 800)
	s.pass(oneWay)
	require.Equal(t, s.gate.written, s.client.got)
}

func TestTheClientsAddressChanges(t *testing.T) {
	s := lossySim(t)
	s.addr, s.gate.streamDelay = away, time.Minute
	s.write(s.client, 10)
	s.pass(3 * oneWay)
	require.Equal(t, away, s.gate.peer)
	s.write(s.gate, 10)
	s.pass(oneWay)
	require.Equal(t, s.gate.written, s.client.got)
}

func TestAForgedAddressGetsNoMoreThanWasSent(t *testing.T) { // LN6
	s := lossySim(t)
	sent, got := 0, 0
	for range 100 {
		s.play(50*ms, 1000)
		d := forge(s.client, header{flags: flagGap | flagLossy, cookie: s.client.cookie, have: start}, nil)
		sent += len(d)
		require.True(t, s.gate.receive(s.now, d, away))
	}
	for _, d := range s.gate.sent {
		if d.to == away {
			got += d.size
		}
	}
	require.Equal(t, sent, got)
	require.Equal(t, home, s.gate.peer)
}

func TestRepeatedOvertakenAndReflectedDatagrams(t *testing.T) { // LN5
	s := lossySim(t)
	h := header{cookie: s.client.cookie, have: start, position: start}
	first, second := forge(s.client, h, []byte("first")), forge(s.client, h, []byte("2nd"))
	require.True(t, s.gate.receive(s.now, slices.Clone(second), home))
	require.False(t, s.gate.receive(s.now, second, home))
	require.False(t, s.gate.receive(s.now, first, home))
	h.number = 999
	require.False(t, s.gate.receive(s.now, forge(s.gate, h, []byte("own key")), home))
	require.Equal(t, "2nd", string(s.gate.merger.unread))
}

func TestImpossiblePositions(t *testing.T) {
	s := lossySim(t)
	require.True(t, s.gate.receive(s.now, forge(s.client, header{cookie: s.client.cookie, have: start, position: 1 << 30}, []byte("far")), home))
	require.Empty(t, s.gate.merger.unread)
	require.False(t, s.gate.receive(s.now, forge(s.client, header{cookie: s.client.cookie, have: start + 1}, nil), home))
	s.play(3*time.Second, 10)
	require.Equal(t, []State{None, None}, s.states())
	require.Equal(t, s.client.written, s.gate.got, "the connection goes on")
}

func TestTheFirstCopyCounts(t *testing.T) {
	s := lossySim(t)
	s.gate.receive(s.now, forge(s.client, header{cookie: s.client.cookie, have: start, position: start}, []byte("lane")), home)
	s.gate.fromConnection(s.now, []byte("conn and more"))
	require.Equal(t, "lane and more", string(s.gate.merger.unread))
}

func TestFloods(t *testing.T) {
	s := lossySim(t)
	s.write(s.gate, 10_000)
	from, accepted := s.now, 0
	for range 3000 {
		if s.gate.receive(s.now, forge(s.client, header{flags: flagGap, cookie: s.client.cookie, have: start}, nil), home) {
			accepted++
		}
		s.now += ms
	}
	require.InDelta(t, 4*receiveRate, accepted, 5)
	n, size := s.gate.since(from)
	require.LessOrEqual(t, n, min(3000/30*repairMost+3, 3*sendRate+sendBurst))
	require.LessOrEqual(t, size, 13*defaultBytesPerSecond/4+maxDatagram)

	s = lossySim(t) // an honest sender stays below the limit
	for range 3000 {
		s.write(s.client, 5)
		s.pass(ms)
	}
	require.Zero(t, s.gate.count.lost.Load())
	require.Equal(t, s.gate.count.received.Load(), uint64(s.gate.highest))
}

func TestTheLaneCannotRunFarAhead(t *testing.T) {
	for _, reads := range []bool{false, true} { // a full inbox; a connection held back by the rate limit
		s := lossySim(t)
		s.gate.stopsReading, s.client.streamDelay = !reads, 10*time.Second
		s.play(8*time.Second, 1000)
		require.InDelta(t, maxAhead-500, len(s.gate.got)+len(s.gate.merger.unread), 500)
		s.gate.stopsReading = false
		s.pass(10 * time.Second)
		require.Equal(t, s.client.written, s.gate.got)
	}
}

func TestNumbersRunOut(t *testing.T) {
	s := lossySim(t)
	s.gate.number = math.MaxUint32 - 2
	before := len(s.gate.sent)
	s.play(3*time.Second, 100)
	require.Len(t, s.gate.sent, before+2)
	require.Equal(t, []State{None, None}, s.states())
	require.Equal(t, s.gate.written, s.client.got)
}

func TestDatagramsDoNotAllocate(t *testing.T) {
	s := lossySim(t)
	s.client.send = func([]byte, netip.AddrPort) {}
	s.gate.send = func(d []byte, _ netip.AddrPort) { s.client.receive(s.now, d, netip.AddrPort{}) }
	p := make([]byte, 200)
	require.Zero(t, testing.AllocsPerRun(100, func() {
		s.now += 10 * ms
		s.gate.wrote(s.now, p)
		s.client.merger.read(p)
	}))
	require.EqualValues(t, 101*len(p), s.client.count.bytesFirst.Load())
}
