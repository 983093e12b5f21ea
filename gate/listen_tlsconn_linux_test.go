// SPDX-License-Identifier: MIT

package gate

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/hex"
	"encoding/pem"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
	"github.com/troupe-go/troupe/server"
)

// heldConn collects the records that a TLS client writes after its handshake.
type heldConn struct {
	net.Conn
	hold    bool
	records []byte
}

func (c *heldConn) Write(p []byte) (int, error) {
	if !c.hold {
		return c.Conn.Write(p)
	}
	c.records = append(c.records, p...)
	return len(p), nil
}

// recordClient is a TLS client whose test decides how its records arrive.
type recordClient struct {
	*rawConn
	tls    *tls.Conn
	socket *heldConn
	keyLog bytes.Buffer
}

// newTLSGate returns a gate without rate limits or timeouts.
func newTLSGate(t *testing.T, b Backend, change func(*Config)) *Gate {
	cert, _ := testCertificate(t)
	return newTestGate(t, b, func(c *Config) {
		c.TLS = &tls.Config{Certificates: []tls.Certificate{cert}}
		c.Limits = Limits{ConnsPerIP: -1, HandshakesPerIP: -1, MessagesPerSecond: -1, BytesPerSecond: -1}
		c.Timeouts.Idle, c.Timeouts.Frame, c.Timeouts.Write = time.Hour, time.Hour, time.Hour
		if change != nil {
			change(c)
		}
	})
}

// dialRecords completes the handshake. From then on, flush sends what the client has written.
func dialRecords(t *testing.T, addr string, version uint16) *recordClient {
	conn, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	c := &recordClient{socket: &heldConn{Conn: conn}}
	c.tls = tls.Client(c.socket, &tls.Config{MinVersion: version, MaxVersion: version, InsecureSkipVerify: true, KeyLogWriter: &c.keyLog})
	require.NoError(t, c.tls.Handshake())
	c.rawConn, c.socket.hold = newRaw(t, c.tls), true
	return c
}

func (c *recordClient) take() (records []byte) {
	records, c.socket.records = c.socket.records, nil
	return records
}

func (c *recordClient) put(records []byte) {
	_, err := c.socket.Conn.Write(records)
	require.NoError(c.t, err)
}

func (c *recordClient) flush() { c.put(c.take()) }

func helloOf(player int64) []byte {
	return (&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(troupe.ID("player", player))}).Append(nil)
}

// welcomed reads the welcome, and returns the gate's side of the connection.
func (c *recordClient) welcomed(g *Gate) *tlsConn {
	w, err := frame.ParseWelcome(c.expect(frame.KindWelcome))
	require.NoError(c.t, err)
	s := g.find(w.Session)
	s.mu.Lock()
	defer s.mu.Unlock()
	require.NotNil(c.t, s.link.watched)
	return s.link.conn.(*streamConn).Conn.(*tlsConn)
}

func (c *recordClient) logIn(g *Gate, player int64) *tlsConn {
	c.send(helloOf(player))
	c.flush()
	return c.welcomed(g)
}

func eachTLSVersion(t *testing.T, test func(*testing.T, uint16)) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		t.Run(tls.VersionName(version)[len("TLS "):], func(t *testing.T) { test(t, version) })
	}
}

// TestTLSRequestsBehindTheHello: crypto/tls has taken them from the socket before the pool watches it.
func TestTLSRequestsBehindTheHello(t *testing.T) {
	eachTLSVersion(t, func(t *testing.T, version uint16) {
		g := newTLSGate(t, newFakeBackend(), nil)
		c := dialRecords(t, listenTCP(t, g), version)
		c.send(helloOf(1))
		c.request(1, methodEcho, "early")
		c.flush()
		c.welcomed(g)
		require.Equal(t, "early", string(c.expectReply(1).Data))
	})
}

// TestTLSPongWithoutThePool: a frame that begins with the hello leaves the connection a goroutine.
func TestTLSPongWithoutThePool(t *testing.T) {
	g := newTLSGate(t, newFakeBackend(), nil)
	c := dialRecords(t, listenTCP(t, g), tls.VersionTLS13)
	ping := new(frame.Ping).Append(nil)
	c.send(append(helloOf(1), ping[0]))
	c.flush()
	c.expect(frame.KindWelcome)
	require.False(t, watched(g, sessionOf(t, g, 1)))
	for _, rest := range [][]byte{ping[1:], ping} {
		c.send(rest)
		c.flush()
		c.expect(frame.KindPong)
	}
}

// pieceSocket is a watched socket whose reads and writes take as many bytes as the test allows.
type pieceSocket struct {
	net.Conn
	poll.Socket
	arrived, sent []byte
	room          int // for TryWrite
	writeBy       time.Time
}

func (s *pieceSocket) Read(p []byte) (int, error) {
	if len(s.arrived) == 0 {
		return 0, poll.ErrNothing
	}
	n := copy(p, s.arrived)
	s.arrived = s.arrived[n:]
	return n, nil
}

func (s *pieceSocket) SetWriteDeadline(t time.Time) error {
	s.writeBy = t
	return nil
}

func (s *pieceSocket) Write(p []byte) (int, error) {
	if !s.writeBy.IsZero() && time.Until(s.writeBy) <= 0 {
		return 0, os.ErrDeadlineExceeded
	}
	s.sent = append(s.sent, p...)
	return len(p), nil
}

func (s *pieceSocket) TryWrite(p []byte) int {
	n, _ := s.Write(p[:min(len(p), s.room)])
	return n
}

// tlsPair returns both ends of a TLS connection after the handshake, each over a pieceSocket.
func tlsPair(t *testing.T, version uint16) (conn *tlsConn, near *pieceSocket, peer *tls.Conn, far *pieceSocket) {
	cert, _ := testCertificate(t)
	g := newTestGate(t, newFakeBackend(), func(c *Config) {
		c.TLS, c.Limits.BytesPerSecond = &tls.Config{Certificates: []tls.Certificate{cert}, SessionTicketsDisabled: true}, -1
	})
	a, b := net.Pipe()
	metered := &meteredConn{g: g, Conn: struct {
		net.Conn
		poll.Socket
	}{Conn: a}}
	below := &struct{ net.Conn }{b}
	peer = tls.Client(below, &tls.Config{MinVersion: version, MaxVersion: version, InsecureSkipVerify: true})
	done := make(chan error)
	go func() { done <- peer.Handshake() }()
	conn = g.secure(metered).(*tlsConn)
	require.NoError(t, <-done)
	near, far = &pieceSocket{Conn: a}, &pieceSocket{Conn: b}
	metered.Conn, below.Conn = near, far
	return conn, near, peer, far
}

// readArrived returns the plaintext up to poll.ErrNothing.
func readArrived(t *testing.T, r io.Reader, size int) (all []byte) {
	for buf := make([]byte, size); ; {
		n, err := r.Read(buf)
		if all = append(all, buf[:n]...); err != nil {
			require.Equal(t, poll.ErrNothing, err)
			return all
		}
	}
}

// TestTLSStreams checks that both directions deliver exactly what was written, wherever reads
// and writes of the socket end. Seed 0 splits the incoming records at every byte.
func TestTLSStreams(t *testing.T) {
	eachTLSVersion(t, func(t *testing.T, version uint16) {
		for seed := range uint64(6) {
			r := rand.New(rand.NewPCG(seed, 0))
			size := func(bits int) int { return 1 + r.IntN(1<<r.IntN(bits)) }
			text := func(bits int) []byte {
				b := make([]byte, size(bits))
				_, _ = rand.NewChaCha8([32]byte{byte(r.Uint32())}).Read(b)
				return b
			}
			conn, near, peer, far := tlsPair(t, version)
			var want, got []byte
			for range 30 {
				b := text(min(18, 8+4*int(seed)))
				want = append(want, b...)
				_, err := peer.Write(b)
				require.NoError(t, err)
			}
			for len(far.sent) > 0 {
				n := min(len(far.sent), size(1+3*int(seed)))
				near.arrived, far.sent = far.sent[:n], far.sent[n:]
				got = append(got, readArrived(t, conn, size(13))...)
			}
			require.True(t, bytes.Equal(want, got), "to the gate, seed %d", seed)

			want = nil
			for range 100 {
				if b := text(19); r.IntN(4) == 0 {
					_, err := conn.Write(b)
					require.NoError(t, err)
					want = append(want, b...)
				} else if near.room, b = r.IntN(60), b[:min(len(b), 20)]; conn.tryWrite(b) {
					want = append(want, b...)
				}
			}
			require.NoError(t, conn.CloseWrite())
			far.arrived = near.sent
			got, err := io.ReadAll(peer)
			require.NoError(t, err, "close_notify ends the stream")
			require.True(t, bytes.Equal(want, got), "to the client, seed %d", seed)
		}
	})
}

// TestTLSPongsDoNotPileUp while the socket is full.
func TestTLSPongsDoNotPileUp(t *testing.T) {
	conn, _, _, _ := tlsPair(t, tls.VersionTLS13)
	require.True(t, conn.tryWrite([]byte("pong")))
	require.False(t, conn.tryWrite([]byte("pong")))
}

// failingSocket takes half of the first write, and reports a timeout.
type failingSocket struct{ *pieceSocket }

func (s failingSocket) Write(p []byte) (int, error) {
	n, _ := s.pieceSocket.Write(p[:len(p)/2])
	return n, os.ErrDeadlineExceeded
}

// TestTLSFailedWriteIsTheLast checks GT2.
func TestTLSFailedWriteIsTheLast(t *testing.T) {
	conn, near, _, _ := tlsPair(t, tls.VersionTLS13)
	conn.Conn = failingSocket{near}
	_, err := conn.Write([]byte("first"))
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	conn.Conn, near.sent, near.room = near, nil, 1000
	_, err = conn.Write([]byte("second"))
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.False(t, conn.tryWrite([]byte("pong")))
	require.Error(t, conn.CloseWrite())
	require.NoError(t, conn.Close())
	require.Empty(t, near.sent)
}

// TestTLSLongRunCallsAReader: reads that complete no frame must not keep the only reader.
func TestTLSLongRunCallsAReader(t *testing.T) {
	conn, near, peer, far := tlsPair(t, tls.VersionTLS13)
	run := func(records int) {
		for range records {
			_, _ = peer.Write([]byte{0})
		}
		near.arrived, far.sent = far.sent, nil
		require.Len(t, readArrived(t, conn, 256), records)
	}
	conn.reads = 0 // of the handshake
	conn.g = newTestGate(t, newFakeBackend(), nil)
	requireCover(t, &conn.g.readers, func() {
		for range manyReads {
			run(1)
		}
	}, func() { run(manyReads) })

	conn.g = newTestGate(t, newFakeBackend(), nil)
	near.arrived = make([]byte, manyReads)
	requireCover(t, &conn.g.readers, func() {}, func() {
		for range manyReads { // crypto/tls may read for long without returning
			_, _ = (*tlsWire)(conn).Read(make([]byte, 1))
		}
	})
}

// TestTLSAlerts: Close sends the alert that Read has caused.
func TestTLSAlerts(t *testing.T) {
	eachTLSVersion(t, func(t *testing.T, version uint16) {
		for want, arrived := range map[string]string{
			"protocol version": "garbage",
			"record overflow":  "\x17\x03\x03\xff\xff",
			"bad record MAC":   "\x17\x03\x03\x00\x20" + strings.Repeat("x", 0x20),
		} {
			conn, near, peer, far := tlsPair(t, version)
			near.arrived, near.room = []byte(arrived), 1000
			_, err := conn.Read(make([]byte, 1))
			require.NotEqual(t, poll.ErrNothing, err)
			require.NoError(t, conn.Close())
			far.arrived = near.sent
			_, err = peer.Read(make([]byte, 1))
			require.ErrorContains(t, err, want)
		}
	})
}

// TestTLSEndings: the request before the end of a connection runs, and the gate closes its side.
func TestTLSEndings(t *testing.T) {
	eachTLSVersion(t, func(t *testing.T, version uint16) {
		for name, end := range map[string]func(c *recordClient){
			"close_notify": func(c *recordClient) {
				_ = c.tls.CloseWrite()
				_ = c.socket.SetDeadline(time.Time{})
				c.flush()
			},
			"FIN": func(c *recordClient) {
				c.flush()
				_ = c.socket.Conn.(*net.TCPConn).CloseWrite()
			},
			"FIN in a record": func(c *recordClient) {
				c.request(2, methodEcho, "cut")
				records := c.take()
				c.put(records[:len(records)-1])
				_ = c.socket.Conn.(*net.TCPConn).CloseWrite()
			},
			"reset": func(c *recordClient) {
				c.flush()
				c.expectReply(1)
				_ = c.socket.Conn.(*net.TCPConn).SetLinger(0)
				_ = c.socket.Close()
			},
			"changed record": func(c *recordClient) {
				c.request(2, methodEcho, "changed")
				c.socket.records[len(c.socket.records)-1]++
				c.flush()
			},
			"garbage": func(c *recordClient) { c.put(append(c.take(), "garbage"...)) },
		} {
			t.Run(name, func(t *testing.T) {
				b := newFakeBackend()
				g := newTLSGate(t, b, nil)
				c := dialRecords(t, listenTCP(t, g), version)
				c.logIn(g, 1)
				c.request(1, methodEcho, "last")
				end(c)
				require.Eventually(t, func() bool { return g.open.Load() == 0 && len(b.log()) > 0 }, patience, time.Millisecond)
				require.Equal(t, []string{"player/1 last"}, b.log())
			})
		}
	})
}

// TestTLSPartialRecord: a record that arrives in pieces counts as a frame that has begun, although
// crypto/tls returns none of it.
func TestTLSPartialRecord(t *testing.T) {
	t.Run("times out", func(t *testing.T) {
		g := newTLSGate(t, newFakeBackend(), func(c *Config) { c.Timeouts.Frame = 20 * time.Millisecond })
		for player, size := range []int{1, recordHeaderBytes, recordHeaderBytes + 1} {
			c := dialRecords(t, listenTCP(t, g), tls.VersionTLS13)
			c.logIn(g, int64(player))
			c.request(1, methodEcho, "cut")
			c.put(c.take()[:size])
			c.expectGoodbye(frame.ReasonTimeout)
		}
	})
	t.Run("gets unsolicited pongs", func(t *testing.T) {
		g := newTLSGate(t, newFakeBackend(), nil)
		c := dialRecords(t, listenTCP(t, g), tls.VersionTLS13)
		c.logIn(g, 1)
		l := linkOf(t, g, 1)
		c.request(1, methodEcho, strings.Repeat("x", 1000))
		record := c.take()
		require.Eventually(t, func() bool {
			c.put(record[:1])
			record = record[1:]
			return l.delayed.Load() || len(record) == 1
		}, patience, 5*time.Millisecond)
		require.True(t, l.delayed.Load())
	})
	t.Run("without data leaves the connection idle", func(t *testing.T) {
		g := newTLSGate(t, newFakeBackend(), func(c *Config) { c.Timeouts.Idle = 100 * time.Hour })
		c, s, conn := dialSealed(t, g, 1)
		socket := conn.Conn.(interface{ ReadDeadline() time.Time })
		idle := func() bool { return time.Until(socket.ReadDeadline()) > time.Hour }
		update := s.keyUpdate()
		c.put(update[:7])
		require.Eventually(t, func() bool { return !idle() }, patience, time.Millisecond)
		c.put(update[7:])
		require.Eventually(t, idle, patience, time.Millisecond)
	})
}

func linkOf(t *testing.T, g *Gate, player int64) *link {
	s := g.find(sessionOf(t, g, player))
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.link
}

// A sealer encrypts the records of a TLS 1.3 client that crypto/tls cannot be made to send.
type sealer struct {
	t      *testing.T
	secret []byte
	seq    uint64
}

// Content types of RFC 8446, section 5.1.
const (
	tlsHandshake = 22
	tlsData      = 23
)

// newSealer replaces the writing half of a client that has written nothing yet.
func newSealer(t *testing.T, c *recordClient) *sealer {
	if c.tls.ConnectionState().CipherSuite != tls.TLS_AES_128_GCM_SHA256 {
		t.Skip("without AES instructions crypto/tls chooses ChaCha20, which the standard library does not export")
	}
	_, line, _ := strings.Cut(c.keyLog.String(), "CLIENT_TRAFFIC_SECRET_0")
	secret, err := hex.DecodeString(strings.Fields(line)[1])
	require.NoError(t, err)
	return &sealer{t: t, secret: secret}
}

func (s *sealer) expand(label string, size int) []byte {
	key, err := hkdf.Expand(sha256.New, s.secret, string([]byte{0, byte(size), byte(6 + len(label))})+"tls13 "+label+"\x00", size)
	require.NoError(s.t, err)
	return key
}

func (s *sealer) seal(kind byte, data []byte) []byte {
	block, err := aes.NewCipher(s.expand("key", 16))
	require.NoError(s.t, err)
	aead, err := cipher.NewGCM(block)
	require.NoError(s.t, err)
	nonce := s.expand("iv", 12)
	binary.BigEndian.PutUint64(nonce[4:], binary.BigEndian.Uint64(nonce[4:])^s.seq)
	s.seq++
	header := binary.BigEndian.AppendUint16([]byte{tlsData, 3, 3}, uint16(len(data)+1+aead.Overhead()))
	return aead.Seal(slices.Clone(header), nonce, append(slices.Clone(data), kind), header)
}

// keyUpdate returns a KeyUpdate that asks the gate to update its key too. It has two records.
func (s *sealer) keyUpdate() []byte {
	records := append(s.seal(tlsHandshake, []byte{24, 0}), s.seal(tlsHandshake, []byte{0, 1, 1})...)
	s.secret, s.seq = s.expand("traffic upd", sha256.Size), 0
	return records
}

func dialSealed(t *testing.T, g *Gate, player int64) (*recordClient, *sealer, *tlsConn) {
	c := dialRecords(t, listenTCP(t, g), tls.VersionTLS13)
	s := newSealer(t, c)
	c.put(s.seal(tlsData, helloOf(player)))
	return c, s, c.welcomed(g)
}

// TestTLSKeyUpdates: any number of them works while the gate writes now and then.
func TestTLSKeyUpdates(t *testing.T) {
	g := newTLSGate(t, newFakeBackend(), nil)
	c, s, _ := dialSealed(t, g, 1)
	for n := 1; n <= 200; n++ {
		update := s.keyUpdate()
		c.put(update[:n%len(update)])
		c.put(update[n%len(update):])
		if n%2 == 0 {
			c.put(s.seal(tlsData, []byte(asks(n/2, "new key"))))
			require.Equal(t, "new key", string(c.expectReply(uint64(n/2)).Data))
		} else {
			c.put(s.seal(tlsData, new(frame.Ping).Append(nil)))
			c.expect(frame.KindPong)
		}
	}
}

// TestTLSRecordFloods end the connection of the sender only.
func TestTLSRecordFloods(t *testing.T) {
	for name, next := range map[string]func(*sealer) []byte{
		"empty records": func(s *sealer) []byte { return s.seal(tlsData, nil) },
		"key updates":   (*sealer).keyUpdate,
		// The byte belongs to a long frame, so the gate has no reason to write.
		"key updates between bytes": func(s *sealer) []byte { return append(s.keyUpdate(), s.seal(tlsData, []byte{0})...) },
	} {
		t.Run(name, func(t *testing.T) {
			g := newTLSGate(t, newFakeBackend(), nil)
			c, s, _ := dialSealed(t, g, 1)
			other := dialRecords(t, listenTCP(t, g), tls.VersionTLS13)
			other.logIn(g, 2)
			flood := s.seal(tlsData, []byte{0, 0, 0xff, 0xff})
			for range 200 {
				flood = append(flood, next(s)...)
			}
			_, _ = c.socket.Conn.Write(flood) // the gate may close the connection before the end
			require.Eventually(t, func() bool { return g.open.Load() == 1 }, patience, time.Millisecond)
			other.request(1, methodEcho, "still here")
			other.flush()
			other.expectReply(1)
		})
	}
}

// TestTLSKeyUpdateDuringABlockedWrite checks GT1: the reader needs the write lock of crypto/tls.
func TestTLSKeyUpdateDuringABlockedWrite(t *testing.T) {
	b := newFakeBackend()
	g := newTLSGate(t, b, func(c *Config) { c.Limits.WindowBytes, c.Limits.QueueBytes = 64<<20, 64<<20 })
	c, s, _ := dialSealed(t, g, 1)
	const pushes = 180 // more than the buffers of a loopback connection hold
	data := make([]byte, 100<<10)
	for range pushes {
		_, err := g.Deliver(Push{Event: 1, Data: data}, sessionOf(t, g, 1))
		require.NoError(t, err)
	}
	require.Eventually(t, func() bool { return waitsIn("(*polledConn).writeOn") }, patience, time.Millisecond)
	c.put(append(s.keyUpdate(), s.seal(tlsData, []byte(asks(1, "behind")))...))
	require.Eventually(t, func() bool { return len(b.log()) == 1 }, patience, time.Millisecond)
	for range pushes {
		c.expect(frame.KindPush)
	}
	require.Equal(t, "behind", string(c.expectReply(1).Data))
}

// TestTLSClientThatDoesNotRead exceeds the limit of its queue: tlsConn hides no backlog.
func TestTLSClientThatDoesNotRead(t *testing.T) {
	g := newTLSGate(t, newFakeBackend(), func(c *Config) {
		c.Limits.WindowBytes, c.Limits.BurstBytes, c.Timeouts.Linger = 1<<30, 1, 50*time.Millisecond
	})
	dialRecords(t, listenTCP(t, g), tls.VersionTLS13).logIn(g, 1)
	session, data, pushed := sessionOf(t, g, 1), make([]byte, 100<<10), 0
	for ; g.Sessions() > 0; pushed += len(data) {
		require.Less(t, pushed, 64<<20)
		_, _ = g.Deliver(Push{Event: 1, Data: data}, session)
		time.Sleep(100 * time.Microsecond) // lets the writer keep up while the socket has room
	}
	require.Eventually(t, func() bool { return g.open.Load() == 0 }, patience, time.Millisecond)
}

// TestTLSBehindAProxyHeader: a wrapped connection cannot be watched, and uses crypto/tls directly.
func TestTLSBehindAProxyHeader(t *testing.T) {
	g := newTLSGate(t, newFakeBackend(), nil)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	serve(t, g, func() error { return g.ServeTCP(headerListener{Listener: l}) })
	plain := dialRaw(t, l.Addr().String())
	plain.send([]byte("192.0.2.1\n"))
	c := newRaw(t, tls.Client(plain.Conn, &tls.Config{InsecureSkipVerify: true}))
	require.False(t, watched(g, c.login(player7).Session))
	c.send(new(frame.Ping).Append(nil))
	c.expect(frame.KindPong)
}

// TestWebSocketsOverTLSAreWatched, and a client's closing frame is answered.
func TestWebSocketsOverTLSAreWatched(t *testing.T) {
	eachTLSVersion(t, func(t *testing.T, version uint16) {
		g := newTLSGate(t, newFakeBackend(), nil)
		c := dialRecords(t, strings.Trim(strings.TrimPrefix(listenWebSocket(t, g), "ws://"), "/"), version)
		require.NoError(t, upgrade(t).Write(c.tls))
		c.flush()
		require.NoError(t, c.SetReadDeadline(time.Now().Add(patience)))
		head := make([]byte, 1024)
		n, err := c.Read(head)
		require.NoError(t, err)
		require.Contains(t, string(head[:n]), " 101 ")

		c.send(ws(aMessage, string(helloOf(1))))
		c.send(joined(ws(aPing, "there?"), ws(aMessage, asks(1, "early"))))
		c.flush()
		heard := wsHeard{r: c.tls}
		require.NoError(t, heard.until(func() bool { return heard.echo == "early" && len(heard.pongs) == 1 }))
		require.True(t, watched(g, sessionOf(t, g, 1)))
		c.send(ws(aClose, code(wsNormal, "")))
		c.flush()
		require.ErrorIs(t, heard.until(func() bool { return false }), io.EOF)
		require.EqualValues(t, wsNormal, heard.end)
	})
}

// TestServerFlagsLeadToWatchedTLS on both listeners of the gate.
func TestServerFlagsLeadToWatchedTLS(t *testing.T) {
	cert, roots := testCertificate(t)
	key, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "site.pem")
	require.NoError(t, os.WriteFile(file, append(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Certificate[0]}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...), 0o600))
	s, err := server.New(t.Context(), server.Config{
		HTTP: server.Off, AdminHTTP: server.Off, TLSCert: file, TLSKey: file, DataDir: t.TempDir(), Output: io.Discard,
		Node:  troupe.Config{Logger: quietLog()},
		Kinds: []troupe.Kind{troupe.Virtual[nodePlayer]("player")},
		Parts: []server.Part{Part(PartConfig{TCP: "127.0.0.1:0", WebSocket: "127.0.0.1:0", Gate: Config{Keys: testKeys}})},
	})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, s.Stop(context.Background())) })
	g, _ := server.Shared[*Gate](s)
	for i, addr := range []string{g.Info().TCP, g.Info().WebSocket} {
		dialClient(t, addr, troupe.ID("player", int64(i)), func(c *client.Config) { c.TLS = &tls.Config{RootCAs: roots} })
		require.True(t, watched(g, sessionOf(t, g, int64(i))), addr)
	}
}
