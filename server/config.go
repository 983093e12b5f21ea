// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/forwarded"
	"github.com/troupe-go/troupe/orm"
)

const defaultDataDir = "data"

// defaultName is the default of Config.Name.
const defaultName = "game"

// Off is the address of a listener that is not opened.
const Off = "off"

// Defaults of Config.
const (
	DefaultHTTP        = "127.0.0.1:8080"
	DefaultStopTimeout = 30 * time.Second
)

// adminOffset is the distance from the HTTP port to the default admin port.
const adminOffset = 100

// ErrConfig means that a Config, a flag value or the list of parts is invalid.
var ErrConfig = errors.New("bad configuration")

// Config describes a server. Kinds and parts hold state, so a Config serves one node, once. Write
// a function that returns the Config, and call it in main and in tests.
//
// The comments name the flag that sets a field; see RegisterFlags.
type Config struct {
	// Name is the name of the game and of its cluster. Defaults to "game".
	Name string
	// Kinds are the game's actor kinds.
	Kinds []troupe.Kind
	// Documents are the game's document types. Parts add their own. A server without any document
	// type opens no database.
	Documents []*orm.Type
	// Parts are the optional parts, in any order.
	Parts []Part
	// Dev (-dev) turns on development mode: mail goes to the log, pages on localhost may connect, and without an admin
	// login, local users have all admin permissions. "troupe dev" and package troupetest set it, and so does the
	// environment variable TROUPE_DEV=1. Elsewhere it is an ErrConfig together with a setting for other machines, such as PlainText.
	Dev bool

	// HTTP (-http) is the address for players: the login, the gateway and the routes of
	// Server.Handle. Defaults to DefaultHTTP. An address that is not loopback needs TLSCert or
	// PlainText.
	HTTP string
	// Middleware wraps the routes for players: those of the game and of all parts, such as /login and
	// /gate. It does not see the server's /health and /ready, and sees other requests only while the
	// server serves, not while it waits for a handover or after one. New calls it once, after Part.Configure.
	// For WebSockets, a wrapper of the http.ResponseWriter needs a method Unwrap or Hijack. Defaults to none.
	Middleware func(next http.Handler) http.Handler
	// URL (-url) is the address under which players reach this node's HTTP listener, such as
	// "https://game-1.example". Defaults to the listener's address, unless that is all interfaces.
	URL string
	// FormerURL (-former-url) is the URL that the game had before. A standalone server refuses a database
	// that was last used under another host than that of URL or FormerURL.
	FormerURL string
	// TLSCert and TLSKey (-tls-cert, -tls-key) are the PEM files of the certificate for players.
	// They are read again every 5 s.
	TLSCert, TLSKey string
	// PlainText (-plain-text) allows listeners for players without TLS on any address. Use it
	// behind a proxy that terminates TLS.
	PlainText bool
	// Proxies (-proxies) are the networks of the proxies in front of the listeners for players. Only
	// they may report a client's address; see ClientAddr. Each must set X-Forwarded-For or send a
	// header of the PROXY protocol, or else its clients can claim any address. Defaults to none, or to
	// the proxy of a hosting platform; see WithEnvironment.
	Proxies []netip.Prefix
	// Origins (-origins) are the sites of further web pages that may log in and connect, such as
	// "https://*.itch.zone". The gateway adds them to gate.Config.Origins, which describes the patterns.
	Origins []string
	// NoIPLimits (-no-ip-limits) turns off all limits per IP address, and ClientAddr reports no
	// address as known. Use it behind a load balancer that hides the clients' addresses.
	NoIPLimits bool

	// AdminHTTP (-admin) is the address for operators: /health, /ready, /admin/ and the routes of
	// Server.HandleAdmin. It defaults to loopback, with the port of HTTP plus 100.
	AdminHTTP string
	// AdminTLS (-admin-tls) serves AdminHTTP with TLSCert.
	AdminTLS bool
	// AdminPublic (-admin-public) also serves /admin/ on HTTP, for a platform that offers only one port.
	// It needs AdminTokens or Admin.Allow. Browsers are forwarded to a path with a key, which the scripts of the game's
	// pages cannot read. With your own Admin.Allow, that key differs in each process.
	AdminPublic bool
	// AdminSocket (-admin-socket) is the path of a Unix socket for the CLI. Defaults to none.
	AdminSocket string
	// AdminTokens (-admin-tokens) is a file with a line "USER PERMISSION TOKEN" for each operator.
	// It replaces Admin.Allow; see admin.Token.
	AdminTokens string

	// DataDir (-data) is the directory for this node's files: the Raft log and the embedded store.
	// Defaults to "data", and to "data/NODE" in a cluster.
	DataDir string
	// Database (-db) is the file of the embedded store, or a URL whose scheme belongs to a part,
	// such as "postgres://game@db/game". Defaults to NAME.db in DataDir. A cluster needs a URL.
	// In a container, a file must be on a volume, unless Database is its absolute path.
	Database string
	// StartEmpty (-start-empty) allows a start on an empty Database although the embedded store in DataDir has
	// the game's data. The command copy-database moves that data instead.
	StartEmpty bool

	// Peers (-peers) are the initial voters of a cluster. Give every node the same list, and never
	// change it. A server with Peers, Cluster.Join or Cluster.Discover is a cluster member.
	Peers []troupe.Server
	// Voters (-voters) are the nodes that ask for a vote at their first start. Defaults to the names
	// in Peers. For a node that the cluster knows, the cluster's record decides instead.
	Voters []string
	// Certs (-certs) is the directory with ca.pem, NODE.pem and NODE.key, for mutual TLS between
	// nodes. The files are read again every 5 s. Without it, all nodes must be on loopback.
	Certs string
	// Cluster holds the other settings of a cluster member. The server sets Name, Voter,
	// Bootstrap, DataDir and Dev. For a node in Peers, Listen and Advertise default to its entry.
	Cluster troupe.ClusterConfig

	// Node configures the node. Its Logger is also the default of the database and the parts. If
	// Node.Cluster is set, it replaces Peers, Voters, Certs and Cluster.
	Node troupe.Config
	// DB configures the database. The server adds all document types to DB.Types.
	DB orm.Config
	// Admin configures the admin server. In development mode without Admin.Allow, the server sets Admin.Dev.
	Admin admin.Config
	// StopTimeout (-stop-timeout) bounds the draining of clients and the saving of actors in Run.
	// Defaults to DefaultStopTimeout.
	StopTimeout time.Duration
	// MemoryLimit (-memory-limit) is the memory in bytes that the process may use. Near the limit, the server
	// passivates idle actors and refuses logins; -1 turns that off. A lower limit of the cgroup still applies.
	// Defaults to the limit of the cgroup, or else to the machine's memory.
	MemoryLimit int64
	// Output receives the addresses that Run prints. Defaults to os.Stdout.
	Output io.Writer

	// Store, if set, is used instead of Database. New takes ownership of it, also when New fails.
	Store orm.Store
	// Network opens the listeners of Server.Listen. Defaults to TCP.
	Network interface {
		Listen(ctx context.Context, addr string) (net.Listener, error)
	}
	// Offline makes the server and its parts open no listeners. Package troupetest sets it.
	Offline bool

	// WithEnvironment sets these.
	environmentErr      error
	environmentDatabase string              // the value of DATABASE_URL
	platform            *forwarded.Platform // nil without PORT

	adminSecret string // the operators' tokens, if the server knows them
}

// badConfig returns an ErrConfig.
func badConfig(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrConfig, fmt.Errorf(format, args...))
}

// complete fills in the defaults and checks the settings that the server itself uses.
func (c *Config) complete() error {
	if c.environmentErr != nil {
		return c.environmentErr
	}
	c.Name, c.Dev = cmp.Or(c.Name, defaultName), c.Dev || hasDevVariable()
	c.HTTP = cmp.Or(c.HTTP, DefaultHTTP)
	c.AdminHTTP = cmp.Or(c.AdminHTTP, defaultAdmin(c.HTTP))
	c.StopTimeout = cmp.Or(c.StopTimeout, DefaultStopTimeout)
	c.Node.Logger = cmp.Or(c.Node.Logger, slog.Default())
	if c.DataDir == "" {
		c.DataDir = defaultDataDir
		if c.clustered() {
			c.DataDir = filepath.Join(defaultDataDir, c.Node.Name)
		}
	}
	switch {
	case c.StopTimeout < 0:
		return badConfig("-stop-timeout is negative")
	case (c.TLSCert == "") != (c.TLSKey == ""):
		return badConfig("-tls-cert and -tls-key must be set together")
	case c.AdminTLS && c.TLSCert == "":
		return badConfig("-admin-tls needs -tls-cert and -tls-key")
	}
	if err := forwarded.Proxies(c.Proxies).Validate(); err != nil {
		return badConfig("-proxies %w", err)
	}
	if err := cmp.Or(checkURL("url", &c.URL), checkURL("former-url", &c.FormerURL)); err != nil {
		return err
	}
	if err := c.checkMemoryLimit(); err != nil {
		return err
	}
	return c.completeCluster()
}

// checkURL checks the value of a flag, if it is set, and writes its scheme in lower case.
func checkURL(flagName string, value *string) error {
	if *value == "" {
		return nil
	}
	u, err := url.Parse(*value)
	hasHost := err == nil && u.Hostname() != ""
	isWebAddress := hasHost && (u.Scheme == "http" || u.Scheme == "https")
	if !isWebAddress || strings.ContainsAny(*value, "?#") {
		return badConfig("-%s %q: want http://HOST or https://HOST, without a query", flagName, *value)
	}
	*value = u.String()
	return nil
}

// defaultAdmin derives the admin address from the HTTP address, so that a second process on a
// machine needs one flag less.
func defaultAdmin(httpAddr string) string {
	if httpAddr == Off {
		httpAddr = DefaultHTTP
	}
	_, text, _ := net.SplitHostPort(httpAddr) // Listen reports a bad address
	port, _ := strconv.Atoi(text)
	if port != 0 && port+adminOffset <= 65535 {
		return "127.0.0.1:" + strconv.Itoa(port+adminOffset)
	}
	return "127.0.0.1:0"
}

func isLoopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	return err == nil && (host == "localhost" || net.ParseIP(host).IsLoopback())
}
