// SPDX-License-Identifier: MIT

package conversations

import (
	"encoding/binary"
	"encoding/hex"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/internal/clientprobe"
	"github.com/troupe-go/troupe/troupetest"
)

// A world is two gates, n0 and n1, with the actors behind them.
type world struct {
	*gatetest.Cluster
	t     *testing.T
	ports []*port
	tape  *tape

	speak atomic.Uint32 // the version in the next hello, if not 0
}

// newWorld starts the gates. resume is how long they wait for a client that is away.
func newWorld(t *testing.T, resume time.Duration, change ...func(int, *gate.Config)) *world {
	t.Helper()
	w := &world{t: t, tape: new(tape)}
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[talk.Player]("player")} }
	// This cluster runs on the real clock. No script waits for a lease, and a stall must not end one.
	w.Cluster = gatetest.Start(t, troupetest.Config{Nodes: 2, Voters: 1, TTL: patience, Kinds: kinds}, func(i int, cfg *gate.Config) {
		name := "n" + strconv.Itoa(i)
		cfg.TCPAddr, cfg.WebSocketURL = url(name, false), url(name, true)
		cfg.Timeouts.Resume = resume
		cfg.Timeouts.Linger = 10 * time.Second // also the deadline for writing a goodbye
		udp, err := lane.Listen("127.0.0.1:0", lane.Config{Addr: "127.0.0.1:0"})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, udp.Close()) })
		cfg.Lane = udp
		for _, f := range change {
			f(i, cfg)
		}
	})
	for i := range 2 {
		g := w.Gate(i)
		w.ports = append(w.ports, open(t, g.Name(), func(conn net.Conn) {
			w.tape.add(line{"connect", []string{g.Name()}})
			g.ServeConn(&tapped{Conn: conn, w: w})
		}, g.WebSocketHandler()))
	}
	return w
}

// token returns a login token for a player, which is good for as long as the recording.
func (w *world) token(id int64) string {
	if id == 0 {
		return "t1.nonsense"
	}
	ticket, err := w.Login(gate.Claims{Player: troupe.ID("player", id)})(w.t.Context())
	require.NoError(w.t, err)
	return ticket.Token
}

// run plays a script and returns it with what happened on the wire.
func (w *world) run(s script, p *player, web bool) script {
	t := w.t
	var counted []*mutable
	var before int
	for _, l := range s.lines {
		if l.recorded() {
			continue
		}
		if l.verb == "ticket" {
			id, err := strconv.ParseInt(l.rest[1], 10, 64)
			require.NoError(t, err)
			token := w.token(id)
			l.rest = []string{l.rest[0], l.rest[1], token}
			p.login("ticket " + url(l.rest[0], web) + " " + token)
		}
		if l.verb != "see" {
			w.tape.add(l)
		}
		switch l.verb {
		case "ticket", "heartbeat": // above, and in script.configure
		case "mute":
			for _, conn := range w.connections() {
				conn.muted.Store(true)
			}
		case "count":
			counted = w.connections()
			before = pingsOf(counted)
		case "pings":
			pings := func() string { return strconv.Itoa(pingsOf(counted) - before) }
			require.EventuallyWithT(t, func(t *assert.CollectT) { assert.Equal(t, l.rest[0], pings()) }, patience, time.Millisecond)
		case "probe":
			id, err := strconv.ParseInt(l.rest[0], 10, 64)
			require.NoError(t, err)
			prober, ok := troupe.Service[clientprobe.Prober](w.Node(1))
			require.True(t, ok)
			require.False(t, prober.Silent(t.Context(), troupe.ID("player", id)))
		case "left":
			require.Eventually(t, func() bool { return w.Gate(0).Sessions()+w.Gate(1).Sessions() == 0 }, patience, time.Millisecond, "the session has not ended")
		case "see":
			p.see(l.text(0))
			w.tape.add(l)
		case "cut":
			for _, at := range w.ports {
				at.cut()
			}
		case "down", "up":
			for _, at := range w.ports {
				at.set(l.verb == "down")
			}
		case "drain":
			go func() { _ = w.Gate(int(l.rest[0][1] - '0')).Drain(t.Context()) }()
			require.Eventually(t, func() bool { return w.Gate(int(l.rest[0][1] - '0')).Info().Draining }, patience, time.Millisecond)
		case "speak":
			version, err := strconv.ParseUint(l.rest[0], 10, 7)
			require.NoError(t, err)
			w.speak.Store(uint32(version))
		case "other":
			id, err := strconv.ParseInt(l.rest[0], 10, 64)
			require.NoError(t, err)
			w.replaceSession(troupe.ID("player", id))
		case "wait":
			ms, err := strconv.Atoi(l.rest[0])
			require.NoError(t, err)
			time.Sleep(time.Duration(ms) * time.Millisecond)
		default:
			p.obey(s, l, w.ports, web)
		}
	}
	s.lines = w.tape.stop()
	return s
}

func (w *world) connections() []*mutable {
	return append(w.ports[0].connections(), w.ports[1].connections()...)
}

func pingsOf(conns []*mutable) (n int) {
	for _, conn := range conns {
		n += conn.pings()
	}
	return n
}

// replaceSession logs the only player in on another device, and waits until the old session has ended.
// The gate of that session is told asynchronously, so it could otherwise still accept a resume.
func (w *world) replaceSession(player troupe.Ref) {
	w.Dial(player, client.Config{Device: "other"})
	require.Eventually(w.t, func() bool {
		return len(w.Gate(0).List())+len(w.Gate(1).List()) == 1
	}, patience, time.Millisecond, "the old session has not ended")
}

// obey does a step that is the same with real gates and with recorded ones.
func (p *player) obey(s script, l line, ports []*port, web bool) {
	p.t.Helper()
	number := methods()
	switch l.verb {
	case "start":
		p.do("start", l.rest[0], strconv.FormatInt(s.callTimeout().Milliseconds(), 10), ports[0].host(web), ports[1].host(web))
	case "answer":
		p.login(l.String())
	case "call":
		require.Contains(p.t, number, l.rest[1])
		p.do("call", l.rest[0], strconv.Itoa(int(number[l.rest[1]])), encode(l.text(2)))
	case "send":
		require.Contains(p.t, number, l.rest[0])
		p.do("send", strconv.Itoa(int(number[l.rest[0]])), encode(l.text(1)))
	case "silence":
		p.do(l.verb, l.rest[0])
	case "mirror", "break", "close":
		p.do(l.verb)
	default:
		require.Failf(p.t, "no such step", "%v", l)
	}
}

// A tape notes the steps of a script and the frames between them.
type tape struct {
	mu    sync.Mutex
	lines []line
	over  bool
}

func (r *tape) add(l line) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.over {
		r.lines = append(r.lines, l)
	}
}

func (r *tape) stop() []line {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.over = true
	return r.lines
}

// tapped is the gate's end of a TCP connection, with its frames on tape.
type tapped struct {
	net.Conn
	w       *world
	in, out []byte // of a frame that is not complete
}

func (c *tapped) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.in = c.frames("c", append(c.in, b[:n]...))
	if v := byte(c.w.speak.Load()); v != 0 && n > 6 {
		c.w.speak.Store(0)
		b[5], b[6] = v, v
	}
	return n, err
}

func (c *tapped) Write(b []byte) (int, error) {
	c.out = c.frames("g", append(c.out, b...)) // before: what comes of it is on tape behind it
	return c.Conn.Write(b)
}

// frames notes complete frames and returns the rest.
func (c *tapped) frames(from string, b []byte) []byte {
	for len(b) >= 4 && len(b)-4 >= int(binary.BigEndian.Uint32(b)) {
		size := 4 + int(binary.BigEndian.Uint32(b))
		if raw := b[:size]; !dependsOnClock(raw[frame.HeaderBytes:]) {
			c.w.tape.add(line{from, []string{hex.EncodeToString(withoutGateTime(raw))}})
		}
		b = b[size:]
	}
	return b
}

// speaks is how a client is connected.
type speaks struct {
	name string
	play func(*testing.T) *player
	web  bool
}

// TestWithGates plays each script with each client and real gates.
func TestWithGates(t *testing.T) {
	t.Parallel()
	for _, s := range scripts(t) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			for _, c := range clients(t) {
				if c.web && s.has("speak") {
					continue // the tape does not know the frames of a WebSocket
				}
				t.Run(c.name, func(t *testing.T) {
					t.Parallel()
					newWorld(t, s.resume(), s.configure).run(s, c.play(t), c.web)
				})
			}
		})
	}
}
