// SPDX-License-Identifier: MIT

package gate

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/forwarded"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// PartConfig configures Part.
type PartConfig struct {
	// Authenticate checks a request to POST /login; see LoginConfig.Authenticate. It reaches actors
	// through server.FromContext(ctx).Node(), and server.ClientAddr(ctx) returns the client's
	// address. It defaults to that of an Authenticator, such as package account. With neither, there
	// is no login endpoint, and another program issues the tokens.
	Authenticate func(ctx context.Context, r *http.Request) (Identity, error)
	// AnyGate (-any-gate) makes tokens valid at every gate, for gates behind one shared address.
	AnyGate bool
	// KeepLogins makes the login endpoint send clients to this node's gate, unless it is draining. An
	// actor that the login activates with troupe.PlaceLocal then runs on the node of its gate. Set it
	// only if a load balancer spreads the logins. By default the endpoint spreads clients over all gates.
	KeepLogins bool
	// TCP (-gate-tcp) is the address of a listener for TCP clients. Defaults to none.
	TCP string
	// WebSocket (-gate-ws) is the address of a listener for WebSocket clients. By default they
	// connect to /gate on the server's HTTP listener.
	WebSocket string
	// Dialog is the login of clients that speak the game's own protocol. Clients (-clients) is the address of their TCP
	// listener; see Gate.AttachListener. It defaults to none. The flag exists only with a Dialog.
	Dialog  Dialog
	Clients string
	// OwnListener reports whether the game accepts clients on this node itself, as for KCP. The gate then starts even
	// if the server has no listener for players. It is called after the flags are parsed. Defaults to false.
	OwnListener func() bool
	// UDP (-gate-udp) is the address of a UDP socket for lanes, which hide packet loss; see package
	// lane. Defaults to none.
	UDP string
	// Lane configures the lanes. Its Addr (-gate-udp-addr) defaults to the port of UDP at the host of
	// the server's URL.
	Lane lane.Config
	// TokenKeys (-token-keys) is a file with a line "ID SECRET" for each key that verifies tokens. The
	// first line's key signs. The line "cluster" stands for the key that is stored in the database.
	// The file is read at startup. It cannot be combined with Gate.Keys.
	TokenKeys string
	// DrainTimeout bounds the wait for clients to move to other gates at shutdown. Defaults to 5 s.
	DrainTimeout time.Duration
	// Gate holds the other settings. The server supplies the defaults of TLS, PlainText, Logger,
	// Metrics, TCPAddr (-gate-tcp-addr) and WebSocketURL (-gate-ws-url). On a development server,
	// Origins defaults to the pages of the local machine. -origins adds to Origins. With TLS, a TCPAddr without a
	// scheme gets the scheme tls://. Proxies must be empty: the part uses those of the server. ProxyProtocol
	// (-proxy-protocol) and the limits per IP address also apply to the server's HTTP listener.
	// -gate-message-rate and -gate-byte-rate set Limits.MessagesPerSecond and BytesPerSecond.
	//
	// Without Keys and TokenKeys, the key is random. It is stored in the database, unless that is the embedded store.
	Gate Config
}

// Part returns the server part "gate": the client gateway and its login endpoint. At shutdown it
// moves the clients to other gates before the node stops. A node without a listener for players
// has no gate, but its actors can push to clients.
//
// The part shares its *Cluster, and from the phase Start its *Gate and *Keys; see server.Shared.
// Without PartConfig.Gate.Keys, it uses *Keys that a part before it has shared.
func Part(cfg PartConfig) server.Part {
	p := &part{cfg: cfg}
	result := server.Part{Name: "gate", Flags: p.flags, Configure: p.configure, Setup: p.setup, Start: p.start}
	if cfg.Gate.Keys == nil {
		result.Kinds = []troupe.Kind{troupe.Singleton[keyKeeper](kindKeys, troupe.Callers("gate"))}
		result.Documents = []*orm.Type{orm.Document[keyData](kindKeys)}
	}
	return result
}

type part struct {
	cfg     PartConfig
	cluster *Cluster
	tcp, ws net.Listener   // nil: none
	clients net.Listener   // of PartConfig.Clients, or nil
	keys    *Keys          // from TokenKeys; see readKeys
	udp     *lane.Listener // of PartConfig.UDP; nil until it is open
	// closing is the gate once its sessions have ended, while its connections may still be open.
	closing atomic.Pointer[Gate]
}

func (p *part) flags(fs *flag.FlagSet) {
	c := &p.cfg
	fs.StringVar(&c.TCP, "gate-tcp", c.TCP, "`address` to listen on for TCP clients")
	fs.StringVar(&c.WebSocket, "gate-ws", c.WebSocket, "`address` to listen on for WebSocket clients (default: /gate on -http)")
	fs.StringVar(&c.UDP, "gate-udp", c.UDP, "UDP `address` to listen on for lanes, which hide packet loss")
	fs.StringVar(&c.Lane.Addr, "gate-udp-addr", c.Lane.Addr, "`address` under which clients reach -gate-udp")
	fs.StringVar(&c.Gate.TCPAddr, "gate-tcp-addr", c.Gate.TCPAddr, "`address` under which clients reach -gate-tcp")
	fs.StringVar(&c.Gate.WebSocketURL, "gate-ws-url", c.Gate.WebSocketURL, "`URL` under which clients reach the WebSocket listener")
	fs.BoolVar(&c.Gate.ProxyProtocol, "proxy-protocol", c.Gate.ProxyProtocol, "read the client's address from the PROXY protocol header of connections from -proxies")
	fs.StringVar(&c.TokenKeys, "token-keys", c.TokenKeys, "`file` with a line ID SECRET for each key of login tokens; the first one signs (default: a key in the database)")
	fs.Func("gate-message-rate", "`messages` per second from one client above which the gateway delays it, or -1 for no limit (default 50)", setRate(&c.Gate.Limits.MessagesPerSecond, 1))
	fs.Func("gate-byte-rate", "`bytes` per second from one client above which the gateway delays it, or -1 for no limit (default 16777216)", setRate(&c.Gate.Limits.BytesPerSecond, minByteRate))
	fs.BoolVar(&c.AnyGate, "any-gate", c.AnyGate, "make login tokens valid at every gateway, for gateways behind one address")
	if c.Dialog != nil {
		fs.StringVar(&c.Clients, "clients", c.Clients, "`address` to listen on for clients with the game's own protocol, or off")
	}
}

// minByteRate is the least value of -gate-byte-rate. A smaller number is probably meant as KiB or MiB.
const minByteRate = 16 << 10

// setRate returns the parser of a flag for one of the rates in Limits.
func setRate(rate *float64, least int64) func(string) error {
	return func(text string) error {
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil || n == 0 || n < -1 {
			return errors.New("want a positive whole number, or -1 for no limit")
		}
		if n > 0 && n < least {
			return fmt.Errorf("want at least %d per second", least)
		}
		*rate = float64(n)
		return nil
	}
}

// configure registers the last step of the stop. It follows the saves, the handover to a successor, and the close of the database.
func (p *part) configure(_ context.Context, s *server.Server) error {
	s.OnStop(p.awaitConnections)
	return nil
}

func (p *part) setup(ctx context.Context, s *server.Server) (err error) {
	switch {
	case len(p.cfg.Gate.Proxies) > 0:
		return fmt.Errorf("%w: set server.Config.Proxies instead of PartConfig.Gate.Proxies", server.ErrConfig)
	case p.cfg.Gate.ProxyProtocol && len(s.Config().Proxies) == 0:
		return fmt.Errorf("%w: -proxy-protocol needs -proxies, the addresses of the proxies that send the header", server.ErrConfig)
	case p.cfg.Clients != "" && p.cfg.Dialog == nil:
		return fmt.Errorf("%w: PartConfig.Clients needs a Dialog", server.ErrConfig)
	case p.cfg.TokenKeys != "" && p.cfg.Gate.Keys != nil:
		return fmt.Errorf("%w: -token-keys cannot be used, because the program sets Gate.Keys", server.ErrConfig)
	case p.cfg.TokenKeys != "":
		if p.keys, err = readKeys(p.cfg.TokenKeys); err != nil {
			return fmt.Errorf("%w: -token-keys: %w", server.ErrConfig, err)
		}
	}
	if p.cluster, err = Join(s.Node()); err != nil {
		return err
	}
	s.Share(p.cluster)
	s.OnStop(func(ctx context.Context) error { // after the node has stopped
		if g := p.cluster.local(); g != nil {
			g.storeLate(ctx)
		}
		if g := p.closing.Load(); g != nil && g.cfg.hasSuccessors {
			g.freePorts()
		}
		return nil
	})
	if p.cfg.Gate.ProxyProtocol {
		s.Share(successorGuard{s.Config().Proxies})
	}
	p.tcp, err = s.ListenPublic(ctx, "gate-tcp", p.cfg.TCP)
	if err != nil {
		return err
	}
	p.ws, err = s.ListenPublic(ctx, "gate-ws", p.cfg.WebSocket)
	if err != nil {
		return err
	}
	p.clients, err = s.ListenPublic(ctx, "clients", p.cfg.Clients)
	if err != nil {
		return err
	}
	if !p.hasGate(s) {
		s.Share(&absentGate{log: s.Node().Logger()})
		return nil
	}
	s.Share(routePlanner{p, s})
	return p.check(s)
}

func (p *part) hasGate(s *server.Server) bool {
	hasOwnListener := p.cfg.OwnListener != nil && p.cfg.OwnListener()
	return p.hasListener(s) || p.clients != nil || hasOwnListener
}

func (p *part) hasListener(s *server.Server) bool {
	return s.Config().HTTP != server.Off || p.tcp != nil || p.ws != nil || s.Config().Offline
}

// absentGate implements the server's absentGate.
type absentGate struct {
	log    *slog.Logger
	warned sync.Once
}

func (a *absentGate) WarnOfMissingRoutes() {
	a.warned.Do(func() {
		a.log.Warn("gate: Server.Handler has no /login and no /gate, because -http is off",
			"remedy", "let the server listen on -http, and wrap its routes with server.Config.Middleware")
	})
}

// check finds the errors of start that need no running node, before a successor reports readiness.
func (p *part) check(s *server.Server) error {
	cfg, err := p.gateConfig(s)
	if err != nil {
		return err
	}
	cfg.Lane, err = p.listenLane(s, cfg.Logger)
	if errors.Is(err, syscall.EADDRINUSE) && hasSuccessors(s) {
		// A predecessor frees the port before start runs. Another port serves to check the settings.
		host, _, _ := net.SplitHostPort(p.cfg.UDP) // listenLane has checked it
		cfg.Lane, err = p.openLane(s, net.JoinHostPort(host, "0"), cfg.Logger)
		if err == nil {
			defer cfg.Lane.Close()
		}
	}
	if err != nil {
		return err
	}
	if cfg.Keys == nil && p.keys == nil {
		cfg.Keys, _ = server.Shared[*Keys](s)
	}
	if cfg.Keys != nil && len(cfg.Keys.Secrets) == 0 { // the Start of an earlier part may fill them
		cfg.Keys = nil
	}
	cfg.Name, cfg.Backend = s.Node().Name(), NewNodeBackend(s.Node())
	return cfg.validate()
}

const (
	routeGate      = "GET /gate"
	routeLogin     = "POST /login"
	routePreflight = "OPTIONS /login"
)

// routePlanner tells package server the routes that start adds.
type routePlanner struct {
	part   *part
	server *server.Server
}

func (r routePlanner) PlannedRoutes() (patterns []string) {
	if r.part.ws == nil {
		patterns = append(patterns, routeGate)
	}
	_, hasAccounts := server.Shared[Authenticator](r.server)
	if hasAccounts || r.part.cfg.Authenticate != nil {
		patterns = append(patterns, routeLogin, routePreflight)
	}
	return patterns
}

func (p *part) start(ctx context.Context, s *server.Server) error {
	checkSessionHandlers(s.Node())
	if !p.hasGate(s) {
		s.Node().Logger().Info("gate: not started, because -http is off and the gateway has no listener of its own")
		return nil
	}
	cfg, err := p.gateConfig(s)
	if err != nil {
		return err
	}
	if cfg.Keys == nil {
		cfg.Keys, err = completeKeys(ctx, s, p.keys)
		if err != nil {
			return err
		}
	}
	if a, ok := server.Shared[Authenticator](s); ok {
		if p.cfg.Authenticate == nil {
			p.cfg.Authenticate = a.Authenticate
		}
		if cfg.Verify == nil {
			cfg.Verify = a.Verify
		}
	}
	if accounts, ok := server.Shared[playerVerifier](s); ok {
		cfg.verifyPlayer = accounts.VerifyPlayer
	}
	cfg.Lane, err = p.listenLane(s, cfg.Logger)
	if err != nil {
		return err
	}
	g, err := p.cluster.NewGate(cfg)
	if err != nil {
		return err
	}
	if platform, ok := server.Shared[forwarded.Platform](s); ok {
		g.clients.Header = platform.Header
	}
	s.Share(g)
	s.Share(cfg.Keys)
	s.Share(httpGuard{g, s.TLS() != nil})
	serve := func(l net.Listener, serve func(net.Listener) error, label string) {
		if l != nil {
			s.Announce(label, l.Addr().String())
			s.Go(func(context.Context) error {
				if err := serve(l); !g.stopped.Load() {
					return err
				}
				return nil
			})
		}
	}
	serve(p.tcp, g.ServeTCP, "Gateway (TCP)")
	serve(p.ws, g.ServeWebSocket, "Gateway (WebSocket)")
	s.OnStop(func(ctx context.Context) error { return p.stop(ctx, g) })
	if err := p.cluster.Listen(); err != nil { // now, because clients may come before the first announcement
		return err
	}
	if p.clients != nil {
		s.Announce("Clients", p.clients.Addr().String())
		if err := g.AttachListener(p.clients, p.cfg.Dialog); err != nil {
			return err
		}
	}
	if p.ws == nil {
		s.Handle(routeGate, g.webSocketHandler(true))
	}
	if p.cfg.Authenticate == nil {
		return nil
	}
	login, err := newLoginHandler(LoginConfig{
		Authenticate: p.cfg.Authenticate, AnyGate: p.cfg.AnyGate || cfg.hasSuccessors,
		Gates: p.cluster.Gates, Keys: cfg.Keys, Origins: cfg.Origins, Logger: cfg.Logger,
	})
	if err != nil {
		return err
	}
	if !s.Config().Offline {
		login.admit, login.leave, login.choose = g.queueLogin, g.loginQueue.Leave, p.chooser(g, s).choose
	}
	login.claimer, _ = troupe.Service[wakeup.Claimer[troupe.Ref]](s.Node())
	s.Handle(routeLogin, login)
	s.Handle(routePreflight, http.HandlerFunc(g.preflight))
	return nil
}

// listenLane returns the listener for Config.Lane, or nil. It opens the port only once.
func (p *part) listenLane(s *server.Server, log *slog.Logger) (*lane.Listener, error) {
	shared, _ := server.Shared[*lane.Listener](s) // by package gatetest
	if p.cfg.UDP == "" && p.cfg.Lane.Addr != "" {
		return nil, fmt.Errorf("%w: -gate-udp-addr needs -gate-udp, the address to listen on", server.ErrConfig)
	}
	if given := cmp.Or(p.cfg.Gate.Lane, shared, p.udp); given != nil || p.cfg.UDP == "" || s.Config().Offline {
		return given, nil
	}
	udp, err := p.openLane(s, p.cfg.UDP, log)
	if err != nil {
		return nil, err
	}
	p.udp = udp
	s.OnStop(func(context.Context) error { return udp.Close() })
	s.Announce("Gateway (UDP lanes)", udp.LocalAddr().String())
	return udp, nil
}

func (p *part) openLane(s *server.Server, address string, log *slog.Logger) (*lane.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("%w: -gate-udp is %q, want HOST:PORT", server.ErrConfig, address)
	}
	cfg := p.cfg.Lane
	if u, err := url.Parse(s.Config().URL); err == nil && u.Host != "" {
		host = u.Hostname()
	}
	cfg.Addr, cfg.Logger = cmp.Or(cfg.Addr, net.JoinHostPort(host, "0")), cmp.Or(cfg.Logger, log)
	udp, err := lane.Listen(address, cfg)
	if errors.Is(err, lane.ErrConfig) {
		return nil, fmt.Errorf("%w: -gate-udp needs -url or -gate-udp-addr: %w", server.ErrConfig, err)
	} else if err != nil {
		return nil, fmt.Errorf("-gate-udp: %w", err)
	}
	return udp, nil
}

func (p *part) stop(ctx context.Context, g *Gate) error {
	limit := cmp.Or(p.cfg.DrainTimeout, 5*time.Second)
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	if limit > 0 && ctx.Err() == nil {
		moving, cancel := context.WithTimeout(ctx, limit)
		_ = g.Drain(moving) // Stop tells the remaining clients to retry later
		cancel()
	}
	if err := g.endSessions(ctx); err != nil {
		return err
	}
	p.closing.Store(g)
	return nil
}

// awaitConnections does not fail, because a client must not change the server's exit status.
func (p *part) awaitConnections(ctx context.Context) error {
	g := p.closing.Load()
	if g == nil {
		return nil
	}
	if err := g.awaitConnections(ctx); err != nil {
		g.log.Info("gate: stopped waiting for the last connections to close", "error", err)
	}
	return nil
}

// gateConfig completes PartConfig.Gate from the server, except for the keys and the lanes.
func (p *part) gateConfig(s *server.Server) (Config, error) {
	cfg := p.cfg.Gate
	cfg.TLS = cmp.Or(cfg.TLS, s.TLS())
	cfg.PlainText = cfg.PlainText || s.Config().PlainText
	cfg.Proxies, cfg.hasSuccessors = s.Config().Proxies, hasSuccessors(s)
	cfg.storesLate = true
	cfg.withServer = func(ctx context.Context) context.Context { return server.NewContext(ctx, s) }
	if s.Config().NoIPLimits {
		cfg.Limits.ConnsPerIP, cfg.Limits.HandshakesPerIP = -1, -1
	}
	cfg.Logger = errorlog.Of(s.Node().Logger()).Watch(cmp.Or(cfg.Logger, s.Config().Node.Logger))
	if cfg.Metrics == nil {
		cfg.Metrics, _ = server.Shared[Metrics](s)
	}
	if cfg.Origins == nil && s.Dev() {
		cfg.Origins = []string{"127.0.0.1:*", "localhost:*"}
	}
	cfg.Origins = slices.Concat(cfg.Origins, s.Config().Origins)
	if !p.hasListener(s) {
		return cfg, nil
	}
	if s.Config().Offline {
		cfg.TCPAddr, cfg.WebSocketURL = s.Node().Name(), "" // package gatetest dials nodes by name
	} else if err := p.setAddresses(&cfg, s); err != nil {
		return cfg, err
	}
	return cfg, nil
}
