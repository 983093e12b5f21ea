// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/forwarded"
)

// requestGrace is how long HTTP requests may continue at shutdown. Streams never end by themselves.
const requestGrace = time.Second

// Handle adds a route for players, on Config.HTTP. Patterns are those of http.ServeMux, and a
// conflict panics as it does there. The routes are served after all parts have started.
//
// Under "troupe dev", an http.FileServerFS of an embedded folder serves that folder from disk, and its
// pages reload when a file changes.
func (s *Server) Handle(pattern string, handler http.Handler) {
	s.public.mux.Handle(pattern, withDevPage(handler, &s.stopping, s.cfg.Node.Logger))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.patterns = append(s.patterns, pattern)
}

// HandleAdmin adds a route for operators, on Config.AdminHTTP. The route has no authentication.
// Mount a page on Admin to get permissions and the audit log.
func (s *Server) HandleAdmin(pattern string, handler http.Handler) {
	s.private.mux.Handle(pattern, handler)
}

// Handler returns the routes for players, for tests and for a program with its own HTTP server.
// To wrap the routes, set Config.Middleware instead. A server without any listener for players has
// no gateway, and therefore neither /login nor /gate.
func (s *Server) Handler() http.Handler {
	if gate, ok := Shared[absentGate](s); ok {
		gate.WarnOfMissingRoutes()
	}
	return s.handlerOf(&s.public)
}

// An absentGate is shared by package gate on a server that gets no gateway.
type absentGate interface {
	// WarnOfMissingRoutes logs once why the routes of the gateway do not exist.
	WarnOfMissingRoutes()
}

// AdminHandler is Handler for the routes of operators.
func (s *Server) AdminHandler() http.Handler { return s.handlerOf(&s.private) }

func (s *Server) handlerOf(t *site) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if t.clients != nil {
			r, _ = t.clients.Resolve(r)
		}
		r = r.WithContext(NewContext(r.Context(), s))
		switch {
		case t != &s.public:
			t.mux.ServeHTTP(w, r)
		case s.servePublicHealth(w, r):
		case s.handover != nil:
			s.handover.servePlayer(w, r, s.players)
		default:
			s.players.ServeHTTP(w, r)
		}
	})
}

// ClientAddr returns the IP address of the client whose request has the context ctx, in a route for
// players or a login function. Behind Config.Proxies it is the address that the proxy reports, as is
// the request's RemoteAddr.
//
// known is false if addr may belong to a proxy, which all players share: do not limit such an address.
// That is the case with neither TLS nor Config.Proxies, if a named proxy reports no address or only those
// of named proxies, and with Config.NoIPLimits.
func ClientAddr(ctx context.Context) (addr netip.Addr, known bool) {
	c, _ := forwarded.FromContext(ctx)
	return c.Addr, c.Known
}

// URL returns the address under which players reach the server, without a final slash. It is empty
// if the server listens on all interfaces or not at all, and has no Config.URL.
func (s *Server) URL() string {
	if s.cfg.URL != "" || s.public.listener == nil || isWildcard(s.public.listener.Addr()) {
		return strings.TrimSuffix(s.cfg.URL, "/")
	}
	return s.public.url
}

// ListenURL returns the address of the listener for players, to print it. It is empty if there is
// none.
func (s *Server) ListenURL() string { return s.public.url }

// AdminURL returns the address of the listener for operators. It is empty if there is none.
func (s *Server) AdminURL() string { return s.private.url }

// TLS returns the TLS configuration of listeners for players, or nil without Config.TLSCert.
func (s *Server) TLS() *tls.Config { return s.tls.Clone() }

// isWildcard reports whether addr means all interfaces, so that clients cannot dial it.
func isWildcard(addr net.Addr) bool {
	tcp, ok := addr.(*net.TCPAddr)
	return ok && tcp.IP.IsUnspecified()
}

// Listen opens a TCP listener for a part, and closes it at shutdown. flagName is the flag that sets
// addr, for errors. Listen returns nil and no error if addr is empty or Off, or with Config.Offline.
func (s *Server) Listen(ctx context.Context, flagName, addr string) (l net.Listener, err error) {
	if addr == "" || addr == Off || s.cfg.Offline {
		return nil, nil //nolint:nilnil // documented
	}
	if _, _, err := splitAddr(addr); err != nil {
		return nil, badConfig("-%s %q: %w", flagName, addr, err)
	}
	if s.cfg.Network != nil {
		l, err = s.cfg.Network.Listen(ctx, addr)
	} else {
		l, err = new(net.ListenConfig).Listen(ctx, "tcp", addr)
	}
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("%w; stop the program that uses the port, or choose another with -%s", err, flagName)
	case err != nil:
		return nil, fmt.Errorf("%w; choose another address with -%s", err, flagName)
	}
	s.OnStop(func(context.Context) error {
		_ = l.Close() // its server has usually closed it
		return nil
	})
	return l, nil
}

// ListenPublic is Listen for a listener of players. Without TLS and Config.PlainText, it refuses an
// address that is not loopback. The caller applies TLS.
func (s *Server) ListenPublic(ctx context.Context, flagName, addr string) (net.Listener, error) {
	if _, _, err := splitAddr(addr); err == nil && !isLoopback(addr) && s.tls == nil && !s.cfg.PlainText && !s.cfg.Offline {
		return nil, badConfig("-%s %s is not loopback; set -tls-cert and -tls-key, or -plain-text behind a proxy that terminates TLS", flagName, addr)
	}
	return s.Listen(ctx, flagName, addr)
}

func (s *Server) openSites(ctx context.Context) error {
	l, err := s.ListenPublic(ctx, "http", s.cfg.HTTP)
	if err != nil {
		return err
	}
	s.public.open(l, s.tls)
	s.public.clients = s.newResolver()
	if l, err = s.Listen(ctx, "admin", s.cfg.AdminHTTP); err != nil {
		return err
	}
	if s.cfg.AdminTLS {
		s.private.open(l, s.tls)
	} else {
		s.private.open(l, nil)
	}
	return nil
}

// newResolver trusts the proxy of a hosting platform, unless the operator has named proxies, or the server terminates TLS itself.
func (s *Server) newResolver() *forwarded.Resolver {
	c := &s.cfg
	resolver := &forwarded.Resolver{Proxies: c.Proxies, Hidden: c.NoIPLimits, Log: c.Node.Logger}
	if c.platform != nil && len(c.Proxies) == 0 && c.TLSCert == "" {
		c.Proxies, resolver.Proxies, resolver.Header = c.platform.Proxies, c.platform.Proxies, c.platform.Header
		s.Share(*c.platform) // with the gateway, for its own listeners
	}
	return resolver
}

func (t *site) open(l net.Listener, secure *tls.Config) {
	switch {
	case l == nil:
	case secure == nil:
		t.listener, t.url = l, "http://"+l.Addr().String()
	default:
		t.listener, t.tls, t.url = l, secure, "https://"+l.Addr().String()
	}
}

func (s *Server) addAdminRoutes() {
	s.HandleAdmin("/admin/", http.StripPrefix("/admin", s.desk))
	s.publicAdmin.Handle("/admin/", newPublicAdmin(s.desk, s.cfg.adminSecret)) // without the routes of HandleAdmin, which have no authentication
	s.HandleAdmin("GET /{$}", http.RedirectHandler("admin/", http.StatusFound))
	s.HandleAdmin("GET /health", s.healthHandler(s.isAlive))
	s.HandleAdmin("GET /ready", s.healthHandler(isReady))
}

func (s *Server) applyMiddleware() error {
	s.players = http.HandlerFunc(s.servePlayer)
	if s.cfg.Middleware != nil {
		s.players = s.cfg.Middleware(s.players)
	}
	if s.players == nil {
		return badConfig("Config.Middleware returned no handler")
	}
	return nil
}

// servePlayer serves the routes for players.
func (s *Server) servePlayer(w http.ResponseWriter, r *http.Request) {
	isAdmin := r.URL.Path == "/admin" || strings.HasPrefix(r.URL.Path, "/admin/")
	if isAdmin && s.cfg.AdminPublic {
		s.publicAdmin.ServeHTTP(w, r)
		return
	}
	s.public.mux.ServeHTTP(w, r)
}

// A listenerGuard is shared by package gate, which reads the PROXY protocol and limits the
// connections per address on the listener for players.
type listenerGuard interface {
	// GuardListener returns the listener to serve instead of l, below TLS. It may set web.ConnState.
	GuardListener(l net.Listener, web *http.Server) net.Listener
}

// idleTimeout must exceed that of a load balancer, which otherwise reuses a connection that the server is
// closing, and responds with status 502. AWS keeps idle connections for 60 s, and Google Cloud for 600 s.
func (s *Server) idleTimeout() time.Duration {
	if len(s.cfg.Proxies) > 0 {
		return 620 * time.Second
	}
	return 75 * time.Second
}

// serveSite registers the shutdown of a site's HTTP server, and returns the function that starts it.
func (s *Server) serveSite(t *site) (begin func()) {
	if t.listener == nil {
		return func() {}
	}
	web, serve := s.newWebServer(t)
	return func() {
		l := t.listener
		if t.takeListener != nil {
			l = t.takeListener()
		}
		if guard, ok := Shared[listenerGuard](s); ok && t == &s.public {
			l = guard.GuardListener(l, web)
		}
		serve(l)
	}
}

// newWebServer returns an HTTP server for a site, and the function that starts it. It registers the shutdown.
func (s *Server) newWebServer(t *site) (web *http.Server, serve func(net.Listener)) {
	web = &http.Server{
		Handler:           s.handlerOf(t),
		ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute, IdleTimeout: s.idleTimeout(),
		ErrorLog: slog.NewLogLogger(&httpLog{Handler: s.node.Logger().Handler()}, slog.LevelWarn),
	}
	var serving sync.WaitGroup
	s.pushSite(t, func(ctx context.Context) (err error) {
		ctx, cancel := context.WithTimeout(ctx, requestGrace)
		defer cancel()
		if web.Shutdown(ctx) != nil {
			err = web.Close()
		}
		serving.Wait()
		return err
	})
	return web, func(l net.Listener) {
		if t.tls != nil {
			l = tls.NewListener(l, t.tls)
		}
		serving.Go(func() {
			err := web.Serve(l)
			if !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, errBranchClosed) {
				s.Quit(fmt.Errorf("serve %s: %w", t.url, err))
			}
		})
	}
}
