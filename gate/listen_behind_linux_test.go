// SPDX-License-Identifier: MIT

// A server's listeners with and without a proxy. Linux has all of 127.0.0.0/8 for clients.

package gate

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pires/go-proxyproto"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/quota"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
)

type sitePlayer struct{ troupe.Actor }

// A route is how clients reach a server.
type route struct {
	tls       bool // the server has the certificate
	header    byte // the version of the PROXY protocol, or 0
	forwarded bool // X-Forwarded-For
}

var routes = map[string]route{
	"direct":       {tls: true},
	"forwarded":    {forwarded: true},
	"proxy v1":     {header: 1},
	"proxy v2 TLS": {header: 2, tls: true},
}

// A testSite is a server with a gate, and the clients of one of its listeners.
type testSite struct {
	route
	t        *testing.T
	g        *Gate
	log      *logBuffer
	http     string
	listener string // "http", "gate-ws" or "gate-tcp"
	addr     string
	logins   sync.Map // the address that the login function saw for each player
}

// eachSite runs a test for each route and listener.
func eachSite(t *testing.T, limits Limits, test func(t *testing.T, s *testSite)) {
	for name, r := range routes {
		for _, listener := range []string{"http", "gate-ws", "gate-tcp"} {
			if r.forwarded && listener == "gate-tcp" {
				continue
			}
			t.Run(name+"/"+listener, func(t *testing.T) {
				args := ""
				if r.header > 0 {
					args = "-proxies 127.0.0.1 -proxy-protocol"
				} else if r.forwarded {
					args = "-proxies 127.0.0.1"
				}
				test(t, startSite(t, r, listener, limits, args))
			})
		}
	}
}

func startSite(t *testing.T, r route, listener string, limits Limits, args string) *testSite {
	s := &testSite{route: r, t: t, log: new(logBuffer), listener: listener}
	var players atomic.Int64
	cfg := server.Config{
		HTTP: "127.0.0.1:0", AdminHTTP: server.Off, DataDir: t.TempDir(),
		Node:  troupe.Config{Logger: slog.New(slog.NewTextHandler(s.log, nil)), Late: -1}, // a busy machine refuses no login
		Kinds: []troupe.Kind{troupe.Virtual[sitePlayer]("player")},
		Parts: []server.Part{Part(PartConfig{
			Gate: Config{Keys: testKeys, Limits: limits, Timeouts: Timeouts{Handshake: time.Hour, Login: time.Hour}},
			Authenticate: func(ctx context.Context, r *http.Request) (Identity, error) {
				addr, known := server.ClientAddr(ctx)
				host, _, err := net.SplitHostPort(r.RemoteAddr)
				player := troupe.ID("player", players.Add(1))
				s.logins.Store(player, fmt.Sprint(addr, known, " ", host))
				return Identity{Player: player}, err
			},
		})},
	}
	if r.tls {
		cert, _ := testCertificate(t)
		key, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
		require.NoError(t, err)
		text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Certificate[0]}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
		cfg.TLSCert = filepath.Join(cfg.DataDir, "site.pem")
		cfg.TLSKey = cfg.TLSCert
		require.NoError(t, os.WriteFile(cfg.TLSCert, text, 0o600))
	}
	if listener != "http" {
		args += " -" + listener + " 127.0.0.1:0"
	}
	fs := flag.NewFlagSet("", flag.ContinueOnError)
	cfg.RegisterFlags(fs)
	require.NoError(t, fs.Parse(strings.Fields(args)))
	running, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, running.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, running.Stop(context.Background())) })
	s.g, _ = server.Shared[*Gate](running)
	_, s.http, _ = strings.Cut(running.ListenURL(), "://")
	if s.addr = s.http; listener != "http" {
		s.addr = running.Addresses()[0].Value
	}
	return s
}

// dial connects for the client 127.0.0.last. A header is sent together with the first bytes.
func (s *testSite) dial(addr string, last byte) (net.Conn, error) {
	client := &net.TCPAddr{IP: net.IP{127, 0, 0, last}}
	var dialer net.Dialer
	if s.header == 0 && !s.forwarded {
		dialer.LocalAddr = client
	}
	conn, err := dialer.Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	s.t.Cleanup(func() { _ = conn.Close() })
	err = conn.SetDeadline(time.Now().Add(patience))
	wire := &prefixedConn{Conn: conn}
	if s.header > 0 && err == nil {
		wire.prefix, err = proxyproto.HeaderProxyFromAddrs(s.header, client, conn.RemoteAddr()).Format()
	}
	if s.tls {
		return tls.Client(wire, &tls.Config{InsecureSkipVerify: true, CurvePreferences: []tls.CurveID{tls.X25519}}), err
	}
	return wire, err
}

type prefixedConn struct {
	net.Conn
	prefix []byte
}

func (c *prefixedConn) Write(p []byte) (int, error) {
	_, err := c.Conn.Write(append(c.prefix, p...))
	c.prefix = nil
	return len(p), err
}

// ask sends an HTTP request without a body. The headers may replace Host.
func (s *testSite) ask(addr string, last byte, line string, headers ...string) (net.Conn, *http.Response, error) {
	conn, err := s.dial(addr, last)
	if err != nil {
		return nil, nil, err
	}
	if !strings.Contains(strings.Join(headers, "\n"), "Host: ") {
		headers = append(headers, "Host: "+addr)
	}
	if s.forwarded {
		headers = append(headers, fmt.Sprintf("X-Forwarded-For: 127.0.0.99, 127.0.0.%d", last))
	}
	if _, err := fmt.Fprintf(conn, "%s HTTP/1.1\r\n%s\r\n\r\n", line, strings.Join(headers, "\r\n")); err != nil {
		return nil, nil, err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	return conn, response, err
}

func (s *testSite) login(last byte, headers ...string) (reply LoginReply, err error) {
	conn, response, err := s.ask(s.http, last, "POST /login", headers...)
	if err != nil {
		return reply, err
	}
	defer conn.Close()
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return reply, fmt.Errorf("%s, retry after %s", response.Status, response.Header.Get("Retry-After"))
	}
	err = json.NewDecoder(response.Body).Decode(&reply)
	return reply, err
}

// open returns a connection on which the gate waits for a hello.
func (s *testSite) open(last byte, headers ...string) (net.Conn, error) {
	if s.listener == "gate-tcp" {
		conn, err := s.dial(s.addr, last)
		if err == nil {
			_, err = conn.Write(nil) // the header and the TLS handshake
		}
		return conn, err
	}
	conn, response, err := s.ask(s.addr, last, "GET /gate", append(headers, "Connection: upgrade", "Upgrade: websocket",
		"Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==", "Sec-WebSocket-Protocol: "+Subprotocol)...)
	if err != nil {
		return nil, err
	}
	if _ = response.Body.Close(); response.StatusCode != http.StatusSwitchingProtocols {
		_ = conn.Close()
		return nil, fmt.Errorf("status %s", response.Status)
	}
	return conn, nil
}

// play logs in and opens a session, with one attempt.
func (s *testSite) play(last byte) error {
	reply, err := s.login(last)
	if err != nil {
		return err
	}
	conn, err := s.open(last)
	if err != nil {
		return err
	}
	hello := (&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: reply.Token}).Append(nil)
	if s.listener != "gate-tcp" {
		if _, err := conn.Write(ws(aMessage, string(hello))); err != nil {
			return err
		}
		heard := wsHeard{r: conn}
		return heard.until(func() bool { return heard.welcome })
	}
	if _, err := conn.Write(hello); err != nil {
		return err
	}
	payload, err := (&frame.Reader{Src: conn, MaxBytes: maxHelloBytes}).Next()
	if err == nil && frame.Kind(payload[0]) != frame.KindWelcome {
		err = fmt.Errorf("frame %q instead of a welcome", payload)
	}
	return err
}

func (s *testSite) logged() string {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	return s.log.b.String()
}

func (s *testSite) awaitLog(text string) {
	require.EventuallyWithT(s.t, func(t *assert.CollectT) { require.Contains(t, s.logged(), text) }, patience, time.Millisecond)
}

func TestClientAddress(t *testing.T) {
	eachSite(t, Limits{}, func(t *testing.T, s *testSite) {
		require.NoError(t, s.play(7))
		seen, _ := s.logins.Load(troupe.ID("player", 1))
		require.Equal(t, "127.0.0.7 true 127.0.0.7", seen)
		conn := s.g.openConns()[0]
		require.Equal(t, "127.0.0.7", remoteIP(conn.RemoteAddr()))
		require.True(t, watched(s.g, sessionOf(t, s.g, 1)), "the connection needs no goroutine")
		require.NotContains(t, s.logged(), "level=WARN")
	})
}

// TestIdleConnectionsOfOneAddress: the timeouts are an hour, so they free no place.
func TestIdleConnectionsOfOneAddress(t *testing.T) {
	limits, idle := Limits{}, 5000
	if !testlevel.IsLong() {
		limits, idle = Limits{Pending: 16}, 20
	}
	eachSite(t, limits, func(t *testing.T, s *testSite) {
		for range idle {
			_, _ = s.open(2) // most are refused
		}
		require.NoError(t, s.play(7))
		s.awaitLog("address=127.0.0.2")
		if testlevel.IsLong() { // replacing a connection takes evictAfter
			require.Eventually(t, func() bool { return s.play(2) == nil }, patience, 100*time.Millisecond, "a player at the same address")
		}
	})
}

func TestManyPlayersAtOneAddress(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	players := 500
	if !testlevel.IsLong() {
		players = 70
	}
	eachSite(t, Limits{}, func(t *testing.T, s *testSite) {
		var all sync.WaitGroup
		for range players {
			all.Go(func() { assert.NoError(t, s.play(7)) })
		}
		all.Wait()
		require.Equal(t, players, s.g.Sessions())
		conns, _ := s.g.ips.Usage()
		require.Equal(t, players, conns["127.0.0.7"], "each connection counts once")
	})
}

func TestSlotsAreFreed(t *testing.T) {
	eachSite(t, Limits{}, func(t *testing.T, s *testSite) {
		t.Run("clients", func(t *testing.T) { // their connections close with this test
			s.t = t
			require.NoError(t, s.play(7))
			_, err := s.open(7)
			require.NoError(t, err)
			if _, response, err := s.ask(s.addr, 7, "GET /gate"); err == nil {
				require.NoError(t, response.Body.Close())
			}
		})
		require.EventuallyWithT(t, func(t *assert.CollectT) {
			for _, table := range []*quota.Table{&s.g.ips, &s.g.logins, &s.g.httpConns} {
				table.Forget(time.Now().Add(time.Hour))
				conns, pending := table.Usage()
				assert.Empty(t, conns)
				assert.Zero(t, pending)
			}
			assert.Zero(t, s.g.open.Load())
		}, patience, time.Millisecond)
	})
}

func TestLoginsPerAddress(t *testing.T) {
	eachSite(t, Limits{HandshakesPerIP: 0.0001, HandshakeBurst: 3}, func(t *testing.T, s *testSite) {
		for range 3 {
			_, err := s.login(2)
			require.NoError(t, err)
		}
		_, err := s.login(2)
		require.EqualError(t, err, "429 Too Many Requests, retry after 1")
		require.NoError(t, s.play(7))
	})
}

// TestProxyIsNotLimited: its address is that of all players, whether it is named or not.
func TestProxyIsNotLimited(t *testing.T) {
	for _, args := range []string{"-plain-text", "-proxies 127.0.0.1"} {
		s := startSite(t, route{}, "http", Limits{ConnsPerIP: 1, HandshakesPerIP: 0.0001, HandshakeBurst: 1}, args)
		for range 10 {
			require.NoError(t, s.play(1))
		}
		seen, _ := s.logins.Load(troupe.ID("player", 1))
		require.Equal(t, "127.0.0.1 false 127.0.0.1", seen)
	}
}

// TestNoIPLimits: a load balancer passes TLS through, and reports no addresses.
func TestNoIPLimits(t *testing.T) {
	for _, listener := range []string{"http", "gate-ws"} {
		s := startSite(t, route{tls: true}, listener, Limits{ConnsPerIP: 1, HandshakesPerIP: 0.0001, HandshakeBurst: 1}, "-no-ip-limits")
		for range 10 {
			require.NoError(t, s.play(1))
		}
		seen, _ := s.logins.Load(troupe.ID("player", 1))
		require.Equal(t, "127.0.0.1 false 127.0.0.1", seen)
	}
}

// TestHTTPConnectionsPerAddress, which never send a request.
func TestHTTPConnectionsPerAddress(t *testing.T) {
	testlevel.Long(t, "opens 5,000 connections")
	s := startSite(t, route{tls: true}, "http", Limits{}, "")
	for range 5000 {
		_, err := s.dial(s.http, 2)
		require.NoError(t, err)
	}
	require.NoError(t, s.play(7))
	conns, _ := s.g.httpConns.Usage()
	held := conns["127.0.0.2"]
	require.InDelta(t, 1, float64(held)/(2*defaultPending), 0.5)
	require.LessOrEqual(t, held, 2*defaultPending)
	require.Eventually(t, func() bool { return s.play(2) == nil }, patience, 100*time.Millisecond)
}

// TestHandshakesOfOneAddressTakeTurns: a handshake that computes delays only its own address, and one
// that waits for its client or fails delays none.
func TestHandshakesOfOneAddressTakeTurns(t *testing.T) {
	for _, listener := range []string{"http", "gate-tcp"} {
		s := startSite(t, route{tls: true}, listener, Limits{}, "")
		for _, begun := range []string{"\x16\x03\x01\x01\x00half a hello", "not a TLS record"} {
			conn, err := s.dial(s.addr, 2)
			require.NoError(t, err)
			_, err = io.WriteString(conn.(*tls.Conn).NetConn(), begun)
			require.NoError(t, err)
		}
		require.NoError(t, s.play(2))

		table := map[string]*quota.Table{"http": &s.g.httpConns, "gate-tcp": &s.g.ips}[listener]
		slot, _ := table.Enter("127.0.0.2", time.Now())
		var computing quota.HandshakeTurn
		computing.Begin(slot)
		computing.AfterRead()
		done := make(chan error, 1)
		go func() { _, err := s.open(2); done <- err }()
		for range 5 {
			assert.NoError(t, s.play(7))
		}
		assert.Empty(t, done)
		computing.End()
		require.NoError(t, <-done)
	}
}

func TestUnexpectedProxyHeaders(t *testing.T) {
	for name, r := range map[string]route{"v1": {header: 1}, "v2": {header: 2}, "v1 TLS": {header: 1, tls: true}} {
		for _, listener := range []string{"http", "gate-ws", "gate-tcp"} {
			for _, args := range []string{"", "-proxies 127.0.0.1", "-proxies 127.0.0.9 -proxy-protocol"} {
				t.Run(name+"/"+listener+"/"+args, func(t *testing.T) {
					s := startSite(t, r, listener, Limits{}, args)
					for range 3 {
						if conn, err := s.open(7); err == nil {
							_, err = io.Copy(io.Discard, conn)
							require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
							require.NoError(t, conn.Close())
						}
					}
					require.Equal(t, 1, strings.Count(s.logged(), "set -proxy-protocol and add it to -proxies"), s.logged())
				})
			}
		}
	}
	for _, listener := range []string{"http", "gate-ws"} {
		s := startSite(t, route{forwarded: true}, listener, Limits{}, "-proxies 127.0.0.9")
		_, err := s.open(7)
		require.NoError(t, err)
		s.awaitLog("add it to -proxies")
		require.Eventually(t, func() bool { return len(s.g.openConns()) == 1 }, patience, time.Millisecond)
		require.Equal(t, "127.0.0.1", remoteIP(s.g.openConns()[0].RemoteAddr()))
	}
}

// TestClientCannotForward: a proxy that passes TLS through cannot remove the client's own header.
func TestClientCannotForward(t *testing.T) {
	s := startSite(t, route{header: 2, tls: true}, "http", Limits{}, "-proxies 127.0.0.1 -proxy-protocol")
	_, err := s.login(7, "X-Forwarded-For: 127.0.0.99")
	require.NoError(t, err)
	seen, _ := s.logins.Load(troupe.ID("player", 1))
	require.Equal(t, "127.0.0.7 true 127.0.0.7", seen)
}

// TestLateHeaderDelaysNoOther, and does not hold up the shutdown.
func TestLateHeaderDelaysNoOther(t *testing.T) {
	for _, listener := range []string{"http", "gate-tcp"} {
		s := startSite(t, route{header: 1}, listener, Limits{}, "-proxies 127.0.0.1 -proxy-protocol")
		late := dialRaw(t, s.addr)
		late.send([]byte("PROXY TCP4 127.0"))
		require.NoError(t, s.play(7))
		stopGate(t, s.g)
	}
}

func TestHealthChecksAreQuiet(t *testing.T) {
	eachSite(t, Limits{}, func(t *testing.T, s *testSite) {
		for i := range 20 {
			conn, err := net.Dial("tcp", s.addr)
			require.NoError(t, err)
			require.NoError(t, conn.(*net.TCPConn).SetLinger(i%2-1)) // HAProxy ends a check with a reset
			require.NoError(t, conn.Close())
		}
		require.NoError(t, s.play(7))
		require.NotContains(t, s.logged(), "level=WARN")
	})
	s := startSite(t, route{tls: true}, "http", Limits{}, "")
	for range 50 {
		c := dialRaw(t, s.http)
		c.send([]byte("not a TLS record"))
		_, _ = io.Copy(io.Discard, c)
	}
	require.InDelta(t, 3, strings.Count(s.logged(), "TLS handshake failed"), 2)
}

func TestOwnPagesAreAllowed(t *testing.T) {
	for _, row := range []struct{ listener, args, allowed, refused string }{
		{"http", "-url https://Game.Example:443/dig/", "https://game.example", "http://game.example https://game.example:8443 https://other.example null"},
		{"http", "-url https://game.example", "weapp://wechat-game-runtime 127.0.0.1", "https://html.itch.zone other.example"},
		{"http", "-origins https://*.itch.zone/,http://[::1]:81", "https://html.itch.zone http://[::1]:81", "https://html.itch.zone.example http://localhost:7456"},
		{"http", "-dev -origins https://*.itch.zone/", "https://html.itch.zone http://localhost:7456", "https://html.itch.zone.example"},
		{"gate-ws", "-url https://game.example -gate-ws-url wss://game.example:9000/", "https://game.example", "https://other.example"},
		{"gate-ws", "-url https://game.example -gate-ws-url wss://ws.example/", "https://game.example https://ws.example", "http://ws.example"},
		{"gate-ws", "-plain-text -gate-ws-url ws://game.example:9000/", "http://game.example:PORT http://127.0.0.1:PORT", "http://other.example:PORT file://"},
	} {
		s := startSite(t, route{}, row.listener, Limits{}, row.args)
		ask := func(origin string) error {
			_, port, _ := net.SplitHostPort(s.http)
			_, err := s.open(1, "Origin: "+strings.Replace(origin, "PORT", port, 1))
			return err
		}
		for origin := range strings.FieldsSeq(row.allowed) {
			require.NoError(t, ask(origin), "%s: %s", row.args, origin)
		}
		for origin := range strings.FieldsSeq(row.refused) {
			require.ErrorContains(t, ask(origin), "403", "%s: %s", row.args, origin)
		}
	}
}

// TestPagesOfOtherNodes: the login of one node sends its page to the gate of another.
func TestPagesOfOtherNodes(t *testing.T) {
	own, gates := parseSite("https://n1.example"), []Info{{WebSocket: "wss://n2.example:9000/"}, {WebSocket: "wss://n3.example:8443/gate"}, {}}
	for origin, want := range map[string]bool{
		"https://n2.example": true, "https://n3.example:8443": true,
		"http://n2.example": false, "https://n2.example:8443": false, "https://n4.example": false,
	} {
		require.Equal(t, want, servesPage(gates, own, parseSite(origin)), origin)
	}
}

func TestLoginRefusesForeignPage(t *testing.T) {
	s := startSite(t, route{}, "http", Limits{}, "-plain-text")
	_, err := s.login(1, "Origin: https://other.example", "Sec-Fetch-Site: cross-site")
	require.ErrorContains(t, err, "403")
	_, err = s.login(1, "Origin: https://game.example", "Sec-Fetch-Site: same-origin")
	require.NoError(t, err)
}

// TestLoginOverTLS without -url: only the request shows that the site uses TLS.
func TestLoginOverTLS(t *testing.T) {
	own, separate := startSite(t, route{}, "http", Limits{}, "-plain-text"), startSite(t, route{}, "gate-ws", Limits{}, "-plain-text -gate-tcp 127.0.0.1:0")
	for header, scheme := range map[string]string{
		"X-Forwarded-Proto: http":                "ws",
		"X-Forwarded-Proto: HTTPS, http":         "wss",
		`Forwarded: for=127.0.0.7;proto="https"`: "wss",
		"Origin: https://game.example":           "wss",
	} {
		reply, err := own.login(1, "Host: game.example", header)
		require.NoError(t, err)
		require.Equal(t, scheme+"://game.example/gate", reply.Gate.WebSocket)
		reply, err = separate.login(1, header)
		require.NoError(t, err)
		require.Equal(t, scheme == "wss", reply.Gate.WebSocket == "")
		require.Equal(t, scheme == "wss", reply.Gate.TCP == "")
	}
	separate.awaitLog("set -url, -gate-ws-url or -gate-tcp-addr")

	gates := []Info{{Name: "plain", WebSocket: "ws://n1.example/"}, {Name: "secure", WebSocket: "wss://n2.example/"}}
	for range 50 {
		chosen, _ := gateChooser{g: own.g, secure: true}.choose(&http.Request{}, gates)
		require.Equal(t, gates[1], chosen)
	}
}

// FuzzProxyHeader: the bytes after a header reach the gate unchanged, however they arrive.
func FuzzProxyHeader(f *testing.F) {
	v2, err := proxyproto.HeaderProxyFromAddrs(2, &net.TCPAddr{IP: net.IPv6loopback}, &net.TCPAddr{IP: net.IPv6loopback}).Format()
	require.NoError(f, err)
	headers := [][]byte{v2, []byte("PROXY TCP4 127.0.0.7 127.0.0.1 1 2\r\n"), []byte("PROXY UNKNOWN\r\n")}
	for _, piece := range []uint8{0, 3, 255} {
		f.Add([]byte("POST /login"), piece)
		f.Add(v2[:20], piece)
	}
	g := &Gate{log: quietLog(), metrics: noMetrics{}}
	f.Fuzz(func(t *testing.T, payload []byte, piece uint8) {
		for _, header := range append(headers, nil) {
			sent := append(bytes.Clone(header), payload...)
			conn := &piecesConn{rest: sent, piece: int(piece) + 1}
			var p preface
			usable := p.readHeader(g, conn)
			got := append(bytes.Clone(p.early), conn.rest...)
			if header != nil {
				require.True(t, usable)
				require.Equal(t, string(payload), string(got))
			} else if usable {
				require.True(t, bytes.HasSuffix(sent, got))
			}
		}
	})
}

// piecesConn is read in pieces of one size.
type piecesConn struct {
	net.Conn
	rest  []byte
	piece int
}

func (c *piecesConn) RemoteAddr() net.Addr { return new(net.TCPAddr) }

func (c *piecesConn) Read(p []byte) (int, error) {
	if len(c.rest) == 0 {
		return 0, io.EOF
	}
	n := copy(p, c.rest[:min(c.piece, len(c.rest))])
	c.rest = c.rest[n:]
	return n, nil
}
