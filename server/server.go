// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/forwarded"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport"
)

// Server is one node with its database, its listeners and its parts. Any goroutine may call its
// methods, but Stop and Abort only after Start has returned; cancel the context to end a Start.
type Server struct {
	cfg   Config
	parts []Part      // in order
	tls   *tls.Config // nil: plain text

	db       *orm.DB
	database string // for Addresses; empty without a database
	node     *troupe.Node
	desk     *admin.Desk
	clock    clockKeeper
	// ownerReports are the responses of other nodes from which checkOwner has decided.
	ownerReports []metastore.Report

	ownsProcess bool // Main runs the server

	process  *identity.Process // nil in a cluster
	handover *handover         // nil unless a standalone server has a shared database

	public, private site
	publicAdmin     http.ServeMux // see Config.AdminPublic
	players         http.Handler  // servePlayer within Config.Middleware
	ready           atomic.Bool

	done     chan struct{} // closed by Quit
	stopping atomic.Bool
	stopped  chan struct{} // closed when stopErr is set
	stopErr  error

	mu        sync.Mutex
	owner     string // the part that is being called, as errors name it
	started   bool
	cleanups  []cleanup
	shared    []any
	addresses []Address
	quitErr   error
	patterns  []string // of Handle

	purges bool // set by preparePurge
}

// site is an HTTP listener with its routes.
type site struct {
	mux      http.ServeMux
	listener net.Listener // nil: off
	tls      *tls.Config  // nil: plain text
	url      string
	clients  *forwarded.Resolver // nil: the headers of proxies are not read
	// takeListener returns the listener of a successor, whose first HTTP server then accepts no more
	// connections. It is nil unless the server has waited.
	takeListener func() net.Listener
}

// New opens the listeners and the database, creates the node, and runs the phases Configure and
// Setup of the parts. If it fails, it first closes everything that it has opened. Otherwise the
// caller must call Start, Stop or Abort. ctx limits only this call.
func New(ctx context.Context, cfg Config) (*Server, error) {
	s := &Server{cfg: cfg, done: make(chan struct{}), stopped: make(chan struct{})}
	err := s.assemble(ctx)
	if unused := s.cfg.Store; unused != nil {
		s.push("database", func(context.Context) error { return unused.Close() })
	}
	if err != nil {
		return nil, s.fail(err)
	}
	return s, nil
}

func (s *Server) assemble(ctx context.Context) (err error) {
	if s.parts, err = orderParts(s.cfg.Parts); err != nil {
		return err
	}
	byFlags := s.cfg.Node.Cluster == nil
	if err := s.cfg.complete(); err != nil {
		return err
	}
	flagged := s.cfg.Node.Cluster // a part may replace it
	if err := s.cfg.checkDev(); err != nil {
		return err
	}
	if err := s.loadSecrets(); err != nil {
		return err
	}
	// The listeners come first: a port in use must not cost a migration, or a change of membership.
	if err := s.openSites(ctx); err != nil {
		return err
	}
	if err := s.runPhase(ctx, func(p Part) phase { return p.Configure }); err != nil {
		return err
	}
	if s.cfg.AdminPublic && s.cfg.Admin.Allow == nil { // behind a proxy, every player looks like a local user
		return badConfig("-admin-public needs -admin-tokens, or Config.Admin.Allow")
	}
	if err := s.checkDatabaseLasts(); err != nil {
		return err
	}
	if err := s.applyMiddleware(); err != nil {
		return err
	}
	s.keepErrors()
	if s.cfg.Node.Cluster == nil {
		s.process = s.newProcess()
	}
	if err := s.openDB(ctx); err != nil {
		return err
	}
	s.prepareHandover()
	if byFlags && flagged != nil && s.cfg.Node.Cluster == flagged && !s.cfg.Offline {
		if err := s.settleRole(ctx); err != nil {
			return err
		}
	}
	if err := s.newNode(); err != nil {
		return err
	}
	if err := s.runPhase(ctx, func(p Part) phase { return p.Setup }); err != nil {
		return err
	}
	s.preparePurge()
	return s.checkPlannedRoutes()
}

type phase = func(context.Context, *Server) error

func (s *Server) runPhase(ctx context.Context, of func(Part) phase) error {
	defer s.setOwner("")
	for _, p := range s.parts {
		if run := of(p); run != nil {
			owner := fmt.Sprintf("part %q", p.Name)
			s.setOwner(owner)
			if err := s.protect(owner, func() error { return run(ctx, s) }); err != nil {
				return fmt.Errorf("%s: %w", owner, err)
			}
		}
	}
	return nil
}

// protect returns a panic of f as an error, so that the server still saves its actors and stops.
func (s *Server) protect(owner string, f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			s.cfg.Node.Logger.Error("server: panic in a part", "part", owner, "panic", v, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v; the log has the stack trace", v)
		}
	}()
	return f()
}

func (s *Server) setOwner(owner string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owner = owner
}

// linger is the default of ClusterConfig.Linger. In a stop of the whole cluster, a gateway with
// players looks for another gateway for 2.5 s before its node begins to stop.
const linger = 5 * time.Second

func (s *Server) newNode() (err error) {
	if cc := s.cfg.Node.Cluster; cc != nil {
		cc.Linger = cmp.Or(cc.Linger, linger)
		onFatal := cc.OnFatal
		cc.OnFatal = func(err error) {
			if onFatal != nil {
				onFatal(err)
			}
			s.Quit(fmt.Errorf("%w: %w", errFatal, err))
		}
	}
	if s.node, err = troupe.New(s.cfg.Node); err != nil {
		return err
	}
	if s.db != nil {
		troupe.Provide(s.node, s.db)
	}
	if s.process != nil {
		troupe.Provide(s.node, s.process)
	}
	troupe.Provide(s.node, s)
	if s.cfg.Dev && s.cfg.Admin.Allow == nil {
		s.cfg.Admin.Dev = true
	}
	if s.desk, err = admin.Join(s.node, s.cfg.Admin); err != nil {
		return err
	}
	s.addAdminRoutes()
	s.mountCommands()
	s.provideClock()
	if err := s.node.Register(s.cfg.Kinds...); err != nil {
		return err
	}
	return s.runPhase(context.Background(), func(p Part) phase {
		return func(context.Context, *Server) error { return s.node.Register(p.Kinds...) }
	})
}

var errFatal = errors.New("the node's metadata store has failed")

// Start starts the node, runs the phase Start of the parts, and begins to serve players. /ready
// then reports the health of the node. In a cluster, Start waits for a majority of the voters. A
// standalone server waits while another one uses its database, and later hands that database to its own
// successor; see docs/operate/update.md. If Start fails, it first stops the server. ctx limits only this call.
func (s *Server) Start(ctx context.Context) error {
	s.mu.Lock()
	again := s.started
	s.started = true
	s.mu.Unlock()
	if again {
		return fmt.Errorf("%w: a server can start only once, create another with New", troupe.ErrStarted)
	}
	err := s.start(ctx)
	if h := s.handover; h != nil {
		h.finishStart(err == nil)
	}
	if err != nil {
		return s.fail(err)
	}
	return nil
}

func (s *Server) start(ctx context.Context) error {
	s.serveSite(&s.private)() // probes and operators get an answer while the node joins
	if s.handover == nil {
		if err := s.serveSocket(); err != nil {
			return err
		}
	}
	memory := s.guardMemory(os.DirFS("/"))
	if err := s.clock.load(ctx); err != nil {
		return err
	}
	if err := s.startNode(ctx); err != nil {
		return withRemedy(err, &s.cfg)
	}
	s.pushNode()
	if s.handover != nil { // on a shared volume, the predecessor had the socket until now
		if err := s.serveSocket(); err != nil {
			return err
		}
		s.handover.inherit()
	}
	s.clock.start(ctx)
	s.startPurge()
	if s.db != nil && s.cfg.Node.Cluster != nil {
		s.Go(s.fillClusterIndexes)
	}
	// Players are served last, but until the gateway has drained: its clients log in again.
	begin := s.serveSite(&s.public)
	if err := s.runPhase(ctx, func(p Part) phase { return p.Start }); err != nil {
		if s.handover.isSuccessor() && ctx.Err() == nil {
			return fmt.Errorf("%w; this successor had already passed the health check, so move checks from Part.Start to Part.Setup", err)
		}
		return err
	}
	if memory != nil {
		memory.Started()
	}
	begin()
	s.announceOwn()
	s.ready.Store(true)
	return nil
}

func (s *Server) serveSocket() error {
	if s.cfg.AdminSocket == "" || s.cfg.Offline {
		return nil
	}
	err := s.createSocketFolder()
	if err == nil {
		err = s.desk.ServeUnix(s.cfg.AdminSocket)
	}
	if err != nil {
		return fmt.Errorf("%w; check -admin-socket", err)
	}
	return nil
}

// createSocketFolder creates the data directory if the socket is in it. A server with a database may have no other use for it.
func (s *Server) createSocketFolder() error {
	folder, err := filepath.Abs(filepath.Dir(s.cfg.AdminSocket))
	if err != nil {
		return err
	}
	data, err := filepath.Abs(s.cfg.DataDir)
	if err != nil || folder != data {
		return err
	}
	return os.MkdirAll(folder, 0o700)
}

// withRemedy adds the flags to check to an error of Node.Start.
func withRemedy(err error, c *Config) error {
	switch {
	case c.Node.Cluster == nil || errors.Is(err, context.Canceled) || errors.Is(err, troupe.ErrVersion):
		return err
	case needsReplacing(err):
		return fmt.Errorf(`%w; check -data, or if this voter's directory is lost, run "%s voters replace %s %[3]s" with another node's admin server, and start again`,
			err, programName(), c.Node.Name)
	case errors.Is(err, syscall.EADDRINUSE):
		return fmt.Errorf("%w; stop the program that uses the port, or change -listen or -peers", err)
	case c.Certs != "" && isCredentialError(err):
		return fmt.Errorf("%w; -certs needs the CA of the other nodes, and a certificate for this cluster, -name and -roles (and the role voter on a voter)", err)
	case errors.Is(err, context.DeadlineExceeded) || errors.Is(err, troupe.ErrNoQuorum):
		return fmt.Errorf("%w; start a majority of the voters, and check -peers and -certs on all of them", err)
	}
	return err
}

func isCredentialError(err error) bool {
	return errors.Is(err, transport.ErrIdentity) || errors.Is(err, transport.ErrWrongCluster) || errors.Is(err, transport.ErrRoleForbidden)
}

// fail stops a server that could not start.
func (s *Server) fail(err error) error {
	ctx, cancel := context.WithTimeout(context.Background(), max(s.cfg.StopTimeout, cleanupTimeout))
	defer cancel()
	return errors.Join(err, s.Stop(ctx))
}

// Config returns the configuration with its defaults. Config().Node.Cluster is nil on a standalone
// node. Only Part.Configure may change it.
func (s *Server) Config() *Config { return &s.cfg }

// Node returns the node, or nil during Part.Configure.
func (s *Server) Node() *troupe.Node { return s.node }

// DB returns the database. It is nil during Part.Configure, and on a server without document types.
func (s *Server) DB() *orm.DB { return s.db }

// Admin returns the admin server, or nil during Part.Configure. Mount pages in Part.Setup.
func (s *Server) Admin() *admin.Desk { return s.desk }

// Dev reports whether the server is in development mode; see Config.Dev.
func (s *Server) Dev() bool { return s.cfg.Dev }

// Of returns the server of a node or of an actor's node, or nil if New did not create that node.
func Of(from troupe.Caller) *Server {
	s, _ := troupe.Service[*Server](from)
	return s
}

type contextKey struct{}

// NewContext returns a context for which FromContext returns s.
func NewContext(ctx context.Context, s *Server) context.Context {
	return context.WithValue(ctx, contextKey{}, s)
}

// FromContext returns the server that handles an HTTP request, or nil. A login function or a route
// calls actors through FromContext(ctx).Node().
func FromContext(ctx context.Context) *Server {
	s, _ := ctx.Value(contextKey{}).(*Server)
	return s
}

// Address is a place where a server listens or keeps its data.
type Address struct{ Label, Value string }

// Announce adds a line to the addresses that Run prints, such as "Play" and a URL.
func (s *Server) Announce(label, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addresses = append(s.addresses, Address{label, value})
}

// Addresses returns the announcements of the parts, followed by the server's own after Start.
func (s *Server) Addresses() []Address {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.addresses)
}

func (s *Server) announceOwn() {
	if s.public.listener != nil {
		s.Announce("HTTP", s.public.url)
	}
	if s.private.listener != nil {
		s.Announce("Health", s.private.url+"/health, "+s.private.url+"/ready")
	}
	if s.cfg.AdminSocket != "" && !s.cfg.Offline {
		s.Announce("Admin socket", s.cfg.AdminSocket)
	}
	if cc := s.cfg.Node.Cluster; cc != nil {
		s.Announce("Cluster", fmt.Sprintf("%s, node %s on %s", cc.Name, s.node.Name(), s.node.ListenAddr()))
	}
	if s.database != "" {
		s.Announce("Database", s.database)
	}
	if s.cfg.Dev {
		s.Announce("Mode", "development")
	}
}
