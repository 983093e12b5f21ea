// SPDX-License-Identifier: MIT

// The addresses that Part gives to clients. A site that is served with TLS never gives out an
// unencrypted one, except a TCP address for which the operator has written tcp://.

package gate

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/gate/internal/websock"
	"github.com/troupe-go/troupe/server"
)

// setAddresses sets the addresses that clients are sent to. A standalone node may leave them
// unknown, because its clients have no other gate to choose.
func (p *part) setAddresses(cfg *Config, s *server.Server) error {
	if cfg.TCPAddr != "" && !isTCPAddr(cfg.TCPAddr) {
		return fmt.Errorf("%w: -gate-tcp-addr %q: want HOST:PORT or tls://HOST:PORT", server.ErrConfig, cfg.TCPAddr)
	}
	if p.tcp != nil {
		cfg.TCPAddr = cmp.Or(cfg.TCPAddr, publicAddr(p.tcp, s.Config().URL))
	}
	if cfg.TLS != nil && isBare(cfg.TCPAddr) {
		cfg.TCPAddr = "tls://" + cfg.TCPAddr // clients would send their tokens in plain text
	}
	switch {
	case cfg.WebSocketURL != "":
		if !strings.HasPrefix(cfg.WebSocketURL, "ws://") && !strings.HasPrefix(cfg.WebSocketURL, "wss://") {
			return fmt.Errorf("%w: -gate-ws-url %q: want ws://HOST/PATH or wss://HOST/PATH", server.ErrConfig, cfg.WebSocketURL)
		}
	case p.ws != nil:
		if addr := publicAddr(p.ws, s.Config().URL); addr != "" && cfg.TLS != nil {
			cfg.WebSocketURL = "wss://" + addr + "/"
		} else if addr != "" {
			cfg.WebSocketURL = "ws://" + addr + "/"
		}
	case s.URL() != "":
		cfg.WebSocketURL = "ws" + strings.TrimPrefix(s.URL(), "http") + "/gate"
	}
	if cfg.pageURL = s.URL(); cfg.pageURL == "" {
		if u, err := url.Parse(s.ListenURL()); err == nil && u.Host != "" {
			cfg.pageURL = u.Scheme + "://:" + u.Port()
		}
	}
	switch secure := servesTLS(s); {
	case s.TLS() != nil && strings.HasPrefix(s.URL(), "http://"):
		return fmt.Errorf("%w: -url %s: want https://, because -tls-cert is set", server.ErrConfig, s.URL())
	case secure && isPlainWebSocket(cfg.WebSocketURL):
		return fmt.Errorf("%w: the site uses TLS, but clients would be sent to %s; set -gate-ws-url to the wss:// address of the gateway or its proxy", server.ErrConfig, cfg.WebSocketURL)
	case secure && isBare(cfg.TCPAddr):
		return fmt.Errorf("%w: the site uses TLS, but clients would be sent to %s in plain text; set -gate-tcp-addr to the tls://HOST:PORT of the proxy, or to tcp://HOST:PORT to accept plain text", server.ErrConfig, cfg.TCPAddr)
	case s.Config().Node.Cluster != nil && cfg.TCPAddr == "" && cfg.WebSocketURL == "":
		return fmt.Errorf("%w: %w", server.ErrConfig, errNoAddress)
	}
	return nil
}

var errNoAddress = errors.New("the gateway listens on all interfaces, so other nodes cannot send clients to it; set -url")

func servesTLS(s *server.Server) bool {
	return s.TLS() != nil || strings.HasPrefix(s.URL(), "https://")
}

// isBare reports whether addr is a TCP address without a scheme, which clients dial in plain text.
func isBare(addr string) bool { return addr != "" && !strings.Contains(addr, "://") }

func isPlainWebSocket(addr string) bool { return strings.HasPrefix(addr, "ws://") }

// A gateChooser selects the gate for a login, with the addresses that suit the request.
type gateChooser struct {
	g      *Gate
	secure bool // the configuration says that the site uses TLS
	// byHost is set on a standalone node without a configured address, whose gate is /gate of the
	// host that the client has asked.
	byHost bool
	keep   bool // PartConfig.KeepLogins
}

func (p *part) chooser(g *Gate, s *server.Server) gateChooser {
	c := s.Config()
	return gateChooser{g, servesTLS(s), c.URL == "" && c.Node.Cluster == nil && p.ws == nil && p.cfg.Gate.WebSocketURL == "", p.cfg.KeepLogins}
}

func (c gateChooser) choose(r *http.Request, gates []Info) (Info, bool) {
	secure := c.secure || c.overTLS(r)
	best, ok := spread(gates, "")
	own := c.g.Info()
	avoided := slices.ContainsFunc(gates, func(g Info) bool { return g.Name == own.Name && g.Unable })
	if c.keep && !own.Draining && !avoided {
		best, ok = own, true
	}
	if ok && c.byHost && r.Host != "" && r.Context().Value(http.LocalAddrContextKey) != nil {
		if best.WebSocket = "ws://" + r.Host + "/gate"; secure {
			best.WebSocket = "wss://" + r.Host + "/gate"
		}
	}
	plain := func(g Info) bool { return isPlainWebSocket(g.WebSocket) || isBare(g.TCP) }
	if !ok || !secure || !plain(best) {
		return best, ok
	}
	if skipped, due := c.g.refusals.due("plain address", c.g.clock()); due {
		c.g.log.Warn("gate: unencrypted address withheld from a login over TLS; set -url, -gate-ws-url or -gate-tcp-addr on that node",
			slog.String("node", best.Name), slog.String("ws", best.WebSocket), slog.String("tcp", best.TCP), slog.Int("skipped", skipped))
	}
	if other, ok := spread(slices.DeleteFunc(slices.Clone(gates), plain), ""); ok {
		return other, true
	}
	if isPlainWebSocket(best.WebSocket) {
		best.WebSocket = ""
	}
	if isBare(best.TCP) {
		best.TCP = ""
	}
	return best, true
}

// overTLS reports whether the client has sent r with TLS. It trusts the headers of any sender,
// because a client that forges them only restricts its own response.
func (c gateChooser) overTLS(r *http.Request) bool {
	if r.TLS != nil || websock.Lists(r.Header, "X-Forwarded-Proto", "https") {
		return true
	}
	if standard := strings.ToLower(r.Header.Get("Forwarded")); strings.Contains(strings.ReplaceAll(standard, `"`, ""), "proto=https") {
		return true
	}
	// By default nginx sends neither header. A page that is not in Origins can only read its own site.
	origin := r.Header.Get("Origin")
	return strings.HasPrefix(origin, "https://") && (r.Header.Get("Sec-Fetch-Site") == "same-origin" || !originAllowed(c.g.cfg.Origins, origin))
}

// isTCPAddr reports whether addr is HOST:PORT, with an optional scheme that clients know.
func isTCPAddr(addr string) bool {
	if scheme, rest, ok := strings.Cut(addr, "://"); ok && (scheme == "tls" || scheme == "tcp") {
		addr = rest
	}
	host, port, err := net.SplitHostPort(addr)
	return err == nil && host != "" && port != "" && !strings.Contains(addr, "/")
}

// publicAddr returns the port of l at the host of the server's URL, or else the address of l. It
// is empty for a listener on all interfaces without a URL.
func publicAddr(l net.Listener, serverURL string) string {
	host, port, err := net.SplitHostPort(l.Addr().String())
	if u, bad := url.Parse(serverURL); bad == nil && u.Host != "" {
		host = u.Hostname()
	}
	if err != nil || net.ParseIP(host).IsUnspecified() {
		return ""
	}
	return net.JoinHostPort(host, port)
}
