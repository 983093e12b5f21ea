// SPDX-License-Identifier: MIT

// Package server runs the game: the nodes of this process with their gateways, the
// database, and the HTTP server for the web client, login and the console.
package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/flow"
)

// Config configures a Server.
type Config struct {
	// Nodes is how many nodes run in this process. Defaults to 1.
	Nodes int
	// Node, if not 0, makes this process the node with that number in a cluster of processes. The node
	// listens on Listen. It is one of Bootstrap, or joins through the addresses of Join.
	Node      int
	Listen    string
	Join      []string
	Bootstrap []troupe.Server
	// DataDir holds the nodes' Raft logs and addresses. Keep it as long as the database: without the log, the
	// documents belong to another cluster. It defaults to a directory next to a database file, and to a
	// temporary directory for "memory:" and for a standalone node. A cluster on a database server must set
	// it.
	DataDir string
	// TTL is the lease of a node. Defaults to 3 s.
	TTL time.Duration
	// CallTimeout bounds one request of a client. Defaults to 2 s.
	CallTimeout time.Duration
	// Database is a postgres:// or mysql:// URL, a file, or "memory:" for a file that is removed at
	// the end, which is the default.
	Database string
	// ContentDir overrides embedded tables and charts; see content.Open. Defaults to none.
	ContentDir string
	// HTTP is the page's address. Defaults to 127.0.0.1:8080.
	HTTP string
	// GateTLS enables TLS on the gateways. Defaults to plain text.
	GateTLS *tls.Config
	// FixKey is the public key that verifies hot fixes. Defaults to none.
	FixKey string
	// FullAt is that of troupe.Config.
	FullAt time.Duration
	// Page is the built web page.
	Page fs.FS
	// Logger defaults to discarding.
	Logger *slog.Logger
}

// Server is the game in one process.
type Server struct {
	cfg      Config
	log      *slog.Logger
	content  *content.Content
	charts   func() (*flow.Charts, error)
	file     *sharedFile // nil: the database is a URL
	begun    time.Time
	ctx      context.Context // ends with Stop
	cancel   context.CancelFunc
	page     *http.Server
	url      string
	pageDone chan error
	logins   http.Transport // the connections of Login

	mu        sync.Mutex
	instances []*Instance // nil while a node is down
	takeovers []time.Duration
	closing   bool
	rolling   bool

	kills      atomic.Int64
	background sync.WaitGroup // restarts
	addresses  []string
	dataDir    string
	tempDir    string // empty: none
}

// ErrDown means that no node of this process is running.
var ErrDown = errors.New("no node is up; try again")

// Start starts the game. After an error, nothing is left running.
func Start(ctx context.Context, cfg Config) (*Server, error) {
	s := &Server{cfg: cfg, log: cfg.Logger, begun: time.Now()}
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.cfg.Nodes = max(s.cfg.Nodes, 1)
	if s.cfg.Node > 0 {
		s.cfg.Nodes = 1
	}
	if s.cfg.CallTimeout == 0 {
		s.cfg.CallTimeout = 2 * time.Second
	}
	if s.cfg.TTL == 0 {
		s.cfg.TTL = 3 * time.Second
	}
	if s.cfg.Database == "" {
		s.cfg.Database = temporary
	}
	if s.cfg.HTTP == "" {
		s.cfg.HTTP = "127.0.0.1:8080"
	}
	if err := s.open(ctx); err != nil {
		return nil, errors.Join(err, s.Stop(ctx), s.Close())
	}
	return s, nil
}

func (s *Server) open(ctx context.Context) (err error) {
	if s.content, err = content.Open(s.cfg.ContentDir); err != nil {
		return err
	}
	s.charts = game.LazyCharts(s.content)
	if err := s.chooseFiles(); err != nil {
		return err
	}
	if err := s.chooseAddresses(); err != nil {
		return err
	}
	s.instances = make([]*Instance, s.cfg.Nodes)
	if err := s.startNodes(ctx); err != nil {
		return err
	}
	return s.startPage()
}

func (s *Server) startNodes(ctx context.Context) error {
	errs := make(chan error, s.cfg.Nodes)
	for index := range s.cfg.Nodes {
		go func() {
			i, err := s.start(ctx, index)
			if err != nil {
				err = fmt.Errorf("node %d: %w", index+1, err)
			}
			s.mu.Lock()
			s.instances[index] = i
			s.mu.Unlock()
			errs <- err
		}()
	}
	var all error
	for range s.cfg.Nodes {
		all = errors.Join(all, <-errs)
	}
	return all
}

func (s *Server) startPage() error {
	l, err := net.Listen("tcp", s.cfg.HTTP)
	if err != nil {
		return fmt.Errorf("page: %w", err)
	}
	s.url = "http://" + l.Addr().String()
	s.page = &http.Server{Handler: s.handler(), ReadHeaderTimeout: 5 * time.Second, IdleTimeout: time.Minute}
	s.pageDone = make(chan error, 1)
	go func() { s.pageDone <- s.page.Serve(l) }()
	return nil
}

// URL is the page's address.
func (s *Server) URL() string { return s.url }

// ConsoleURL is the address of the console, for operators and game masters.
func (s *Server) ConsoleURL() string { return s.url + "/admin/" }

// Instances returns the nodes that are up.
func (s *Server) Instances() []*Instance {
	s.mu.Lock()
	defer s.mu.Unlock()
	var up []*Instance
	for _, i := range s.instances {
		if i != nil {
			up = append(up, i)
		}
	}
	return up
}

// node returns some node that is up.
func (s *Server) node() (*Instance, error) {
	up := s.Instances()
	if len(up) == 0 {
		return nil, ErrDown
	}
	return up[int(time.Now().UnixNano()/1000)%len(up)], nil
}

// Stop closes the HTTP server, and then stops the nodes gracefully. All acknowledged changes are in the
// database afterward. If the cluster has other processes, the clients first move to their gates.
func (s *Server) Stop(ctx context.Context) error {
	var err error
	if s.page != nil {
		_ = s.page.Close() // streams of the console do not end by themselves
		<-s.pageDone
		s.logins.CloseIdleConnections()
	}
	s.mu.Lock()
	s.closing = true
	s.mu.Unlock()
	s.cancel()
	s.background.Wait()
	up := s.Instances()
	errs := make(chan error, len(up))
	for _, i := range up {
		go func() { errs <- i.stop(ctx, s.cfg.Node > 0) }()
	}
	for range up {
		// When all nodes stop at once, the last ones have no quorum to record that they have left. Their
		// documents are saved nevertheless.
		if e := <-errs; !errors.Is(e, troupe.ErrNoQuorum) {
			err = errors.Join(err, e)
		}
	}
	s.mu.Lock()
	clear(s.instances)
	s.mu.Unlock()
	return err
}

// Close removes the temporary database and Raft logs. Audit works until then.
func (s *Server) Close() error {
	return os.RemoveAll(s.tempDir)
}

// Tables are the game's tables.
func (s *Server) Tables() *content.Tables { return s.content.Tables() }

// Teleport calls the handler Player.Teleport by name, as a console does.
func (s *Server) Teleport(ctx context.Context, player, zone int64, x, y float32) error {
	i, err := s.node()
	if err != nil {
		return err
	}
	return i.Node.Call(ctx, troupe.ID(game.KindPlayer, player), "Teleport", nil, zone, x, y)
}
