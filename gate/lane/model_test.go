// SPDX-License-Identifier: MIT

package lane

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var update = flag.Bool("update", false, "rewrite the test vectors")

const (
	ms     = time.Millisecond
	oneWay = 40 * ms
	// start is the first position of both streams, so that every test crosses 2^32.
	start = math.MaxUint32 - 300
)

var home, away = netip.MustParseAddrPort("192.0.2.1:1"), netip.MustParseAddrPort("192.0.2.2:2")

func testOffer() *Offer {
	var b [idBytes + secretBytes]byte
	for i := range b {
		b[i] = byte(i)
	}
	return &Offer{ID: [idBytes]byte(b[:]), Secret: [secretBytes]byte(b[idBytes:])}
}

// A side is an endpoint with all that it has written, sent and read.
type side struct {
	endpoint
	other          *side
	written, got   []byte
	sent           []sentDatagram
	streamDue      time.Duration
	stopsReading   bool
	streamDelay    time.Duration
	datagramDelays func(size int) []time.Duration // none: lost; several: repeated
}

type sentDatagram struct {
	at   time.Duration
	to   netip.AddrPort
	size int
}

// A sim joins two endpoints by a connection and by datagrams, in steps of 1 ms.
type sim struct {
	now          time.Duration
	client, gate *side
	addr         netip.AddrPort // of the client
	events       map[time.Duration][]func()
	random       *rand.Rand
	trace        *bytes.Buffer // of the client; may be nil
}

func arrives(int) []time.Duration { return []time.Duration{oneWay} }
func blocked(int) []time.Duration { return nil }

func newSim(t testing.TB, seed uint64) *sim {
	s := &sim{client: new(side), gate: new(side), addr: home, events: map[time.Duration][]func(){}, random: rand.New(rand.NewPCG(seed, 0))}
	s.client.other, s.gate.other = s.gate, s.client
	s.gate.cookieOf = func(a netip.AddrPort) uint32 { return 1000 + uint32(a.Port()) }
	for _, e := range []*side{s.client, s.gate} {
		e.rate, e.count, e.streamDelay, e.datagramDelays = defaultBytesPerSecond, new(counters), oneWay, arrives
		e.send = func(d []byte, to netip.AddrPort) {
			e.sent = append(e.sent, sentDatagram{s.now, to, len(d)})
			s.record(e, "out", d)
			from := s.addr
			for _, delay := range e.datagramDelays(len(d)) {
				if d := slices.Clone(d); e == s.client || to == s.addr {
					s.at(s.now+delay, func() { s.record(e.other, "in", d); e.other.receive(s.now, d, from) })
				}
			}
		}
		require.NoError(t, e.init(testOffer(), start, start))
	}
	return s
}

func (s *sim) record(e *side, step string, data []byte) {
	if s.trace != nil && e == s.client {
		s.trace.Write(bytes.TrimSpace(fmt.Appendf(nil, "%d %s %x", s.now/ms, step, data)))
		s.trace.WriteByte('\n')
	}
}

func (s *sim) at(due time.Duration, f func()) { s.events[due] = append(s.events[due], f) }

func (s *sim) write(e *side, size int) {
	p := make([]byte, size)
	for i := range p {
		p[i] = byte(s.random.Uint32())
	}
	s.writeBytes(e, p)
}

func (s *sim) writeBytes(e *side, p []byte) {
	e.written = append(e.written, p...)
	s.record(e, "write", p)
	e.wrote(s.now, p)
	e.streamDue = max(e.streamDue, s.now+e.streamDelay)
	s.at(e.streamDue, func() { s.record(e.other, "stream", p); e.other.fromConnection(s.now, p) })
}

func (s *sim) pass(d time.Duration) {
	var buf [4096]byte
	for end := s.now + d; s.now < end; {
		s.now += ms
		for _, f := range s.events[s.now] {
			f()
		}
		delete(s.events, s.now)
		for _, e := range [...]*side{s.client, s.gate} {
			if e.next(s.now) == s.now {
				s.record(e, "tick", nil)
			}
			for e.tick(s.now); !e.stopsReading && !e.merger.empty(); {
				n := e.merger.read(buf[:])
				e.got = append(e.got, buf[:n]...)
				s.record(e, "read", buf[:n])
			}
		}
	}
}

// play lets both sides write that many bytes every 50 ms.
func (s *sim) play(d time.Duration, size int) {
	for range d / (50 * ms) {
		s.write(s.client, size)
		s.write(s.gate, size)
		s.pass(50 * ms)
	}
}

// lose drops the next datagram of e for sure.
func (s *sim) lose(e *side) { e.number++ }

// lossySim returns a lane that copies in both directions, and has no bytes under way.
func lossySim(t testing.TB) *sim {
	s := newSim(t, 1)
	s.pass(time.Second)
	s.lose(s.gate)
	s.pass(time.Second)
	require.Equal(t, []State{On, On}, s.states())
	return s
}

func (s *sim) states() []State { return []State{s.client.state(s.now), s.gate.state(s.now)} }

// since returns the number and bytes of the datagrams that e has sent from a time on.
func (e *side) since(at time.Duration) (n, size int) {
	for _, d := range e.sent {
		if d.at >= at {
			n, size = n+1, size+d.size
		}
	}
	return n, size
}

// TestModel checks LN1: under any loss, repetition, order and delay of datagrams, the bytes read are
// the bytes written.
func TestModel(t *testing.T) {
	seeds, early := uint64(300), uint64(0)
	if !testlevel.IsLong() {
		seeds = 30
	}
	for seed := range seeds {
		s := newSim(t, seed)
		r := s.random
		loss, jitter, largest := r.Float64()*0.6, 1+r.IntN(1<<r.IntN(9)), 1<<(4+r.IntN(12))
		sides := []*side{s.client, s.gate}
		for _, e := range sides {
			e.datagramDelays = func(int) (delays []time.Duration) {
				for p := 1 - loss; r.Float64() < p; p = 0.1 {
					delays = append(delays, time.Duration(1+r.IntN(jitter))*ms)
				}
				return delays
			}
		}
		for range 300 {
			e := sides[r.IntN(2)]
			e.streamDelay, e.stopsReading = time.Duration(1+r.IntN(500))*ms, r.IntN(10) == 0
			if r.IntN(100) == 0 {
				s.addr = netip.AddrPortFrom(home.Addr(), s.addr.Port()+1)
			}
			s.write(e, 1+r.IntN(1+r.IntN(largest)))
			s.pass(time.Duration(r.IntN(40)) * ms)
		}
		s.client.stopsReading, s.gate.stopsReading = false, false
		s.pass(time.Second)
		for _, e := range sides {
			require.True(t, bytes.Equal(e.written, e.other.got), "seed %d", seed)
			require.False(t, e.ended, "seed %d", seed)
			early += e.count.bytesFirst.Load()
		}
	}
	require.Greater(t, early, 1000*seeds, "the lane delivers")
}

// TestVectors records what a client's endpoint does. The C# client replays the file.
func TestVectors(t *testing.T) {
	const file = "../../clients/testdata/lane.txt"
	s, o := newSim(t, 7), testOffer()
	s.trace = bytes.NewBufferString("# A client's lane, step by step; see \"Lanes\" in gate/PROTOCOL.md. Written by TestVectors in gate/lane.\n")
	fmt.Fprintf(s.trace, "0 offer %x%x %d %d\n", o.ID, o.Secret, uint32(start), uint32(start))
	delay := oneWay
	for _, e := range []*side{s.client, s.gate} {
		e.streamDelay = 300 * ms
		e.datagramDelays = func(int) []time.Duration { return slices.Repeat([]time.Duration{delay}, min(1, s.random.IntN(3))) }
	}
	s.play(3*time.Second, 9)
	s.write(s.client, 1300)
	s.write(s.gate, 600)
	s.pass(300 * ms)
	delay += 100 * ms
	s.play(time.Second, 3)
	require.Equal(t, []State{Resting, Resting}, s.states())
	s.pass(7 * time.Second)
	if *update {
		require.NoError(t, os.WriteFile(file, s.trace.Bytes(), 0o644))
	}
	want, err := os.ReadFile(file)
	require.NoError(t, err)
	require.True(t, bytes.Equal(want, s.trace.Bytes()), "the lane behaves differently; if that is intended, run with -update and change Lane.cs")
}

// TestDatagramFollowsTheSpecification builds a datagram as PROTOCOL.md describes it (LN5).
func TestDatagramFollowsTheSpecification(t *testing.T) {
	o, data := testOffer(), bytes.Repeat([]byte("abc"), 385)
	keys, err := hkdf.Key(sha256.New, o.Secret[:], o.ID[:], "troupe lane gate", 48)
	require.NoError(t, err)
	block, err := aes.NewCipher(keys[:16])
	require.NoError(t, err)
	want := slices.Concat(o.ID[:], []byte{0, 0, 1, 2, 3, 0, 0, 0, 4, 0, 0, 0, 5, 0, 0, 0, 6, 0, 7}, data)
	cipher.NewCTR(block, append([]byte{0, 0, 1, 2}, make([]byte, 12)...)).XORKeyStream(want[12:], want[12:])
	mac := hmac.New(sha256.New, keys[16:])
	mac.Write(want)
	want = append(want, mac.Sum(nil)[:16]...)
	require.Equal(t, want, forge(newSim(t, 0).gate, header{258, 3, 4, 5, 6, 7}, data))
}

// forge returns an authentic datagram of e with any content. Number 0 stands for the next one.
func forge(e *side, h header, data []byte) []byte {
	if h.number == 0 {
		e.number++
		h.number = e.number
	}
	return e.out.seal(append(make([]byte, headBytes), data...), h)
}

// FuzzDatagram gives both ends raw bytes, and the same bytes with a right tag.
func FuzzDatagram(f *testing.F) {
	f.Add([]byte("short"), uint32(99), byte(0), uint32(0), uint32(0), uint32(0))
	f.Add(make([]byte, minDatagram), uint32(99), byte(flagGap|flagLossy), uint32(1001), uint32(start), uint32(start))
	f.Add(make([]byte, 1157), uint32(math.MaxUint32), byte(255), uint32(1002), uint32(1<<31), uint32(1<<31))
	f.Fuzz(func(t *testing.T, data []byte, number uint32, flags byte, cookie, have, position uint32) {
		s := lossySim(t)
		s.write(s.gate, 2000)
		s.write(s.client, 2000)
		for _, e := range []*side{s.client, s.gate} {
			require.False(t, e.receive(s.now, slices.Clone(data), away))
			d, before := forge(e.other, header{number, flags, cookie, have, position, 0}, data), len(e.sent)
			e.receive(s.now, d, away)
			require.LessOrEqual(t, len(e.merger.unread), len(data))
			if answers := e.sent[before:]; e == s.gate && cookie != e.cookieOf(away) && len(answers) > 0 {
				require.Equal(t, []sentDatagram{{s.now, away, minDatagram}}, answers, "LN6")
			}
		}
		s.play(200*ms, 100)
	})
}
