// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/forwarded"
)

// RegisterFlags defines the flags of the server and of c.Parts on fs. Parsing fs then writes to c.
// The values that c has now are the defaults. A flag that fs already has is skipped, so a game can
// keep a name for its own use. docs/reference/server.md lists the flags.
func (c *Config) RegisterFlags(fs *flag.FlagSet) {
	addFlags(fs, c.defineFlags)
	for _, p := range c.Parts {
		if p.Flags != nil {
			addFlags(fs, p.Flags)
		}
	}
	addFlags(fs, c.defineLaterFlags) // last, because a part of a released game may have these names
}

// addFlags copies the flags that define creates to fs, except those whose names fs has.
func addFlags(fs *flag.FlagSet, define func(*flag.FlagSet)) {
	own := flag.NewFlagSet("", flag.ContinueOnError)
	define(own)
	own.VisitAll(func(f *flag.Flag) {
		if fs.Lookup(f.Name) == nil {
			fs.Var(f.Value, f.Name, f.Usage)
		}
	})
}

func (c *Config) defineFlags(fs *flag.FlagSet) {
	text := func(p *string, name, usage string) { fs.StringVar(p, name, *p, usage) }
	list := func(p *[]string, name, usage string) {
		fs.Func(name, usage, func(v string) error { *p = splitList(v); return nil })
	}
	fs.StringVar(&c.HTTP, "http", cmp.Or(c.HTTP, DefaultHTTP), "`address` for players, or off")
	text(&c.URL, "url", "`URL` under which players reach this node (default: from -http)")
	text(&c.FormerURL, "former-url", "`URL` that the game had before, for the deploy of a standalone server that changes -url")
	text(&c.TLSCert, "tls-cert", "certificate `file` for players")
	text(&c.TLSKey, "tls-key", "key `file` of -tls-cert")
	fs.BoolVar(&c.PlainText, "plain-text", c.PlainText, "serve players without TLS on any address, behind a proxy that terminates TLS")
	fs.Func("proxies", "IP addresses or `networks` of the proxies that may report a client's address, separated by commas", func(v string) (err error) {
		c.Proxies, err = forwarded.Parse(v)
		return err
	})
	var origins string // of all -origins so far
	fs.Func("origins", "`origins` of web pages on other sites that may log in and connect, separated by commas, such as https://*.itch.zone", func(v string) error {
		origins += "," + v
		return applyOrigins(c, origins)
	})
	fs.BoolVar(&c.NoIPLimits, "no-ip-limits", c.NoIPLimits, "turn off the limits per IP address, behind a load balancer that hides the clients' addresses or for a load test")
	text(&c.AdminHTTP, "admin", "`address` for health checks, metrics and the console, or off (default: loopback, port of -http + 100)")
	fs.BoolVar(&c.AdminTLS, "admin-tls", c.AdminTLS, "serve -admin with -tls-cert")
	fs.BoolVar(&c.AdminPublic, "admin-public", c.AdminPublic, "also serve /admin/ on -http, for a platform with one port; needs -admin-tokens")
	text(&c.AdminSocket, "admin-socket", "`path` of a Unix socket for the troupe command")
	text(&c.AdminTokens, "admin-tokens", "`file` with a line USER PERMISSION TOKEN for each operator")
	text(&c.DataDir, "data", "`directory` for this node's files (default: data, or data/NAME in a cluster)")
	database := cmp.Or(c.Database, "a file in -data")
	if notFile.MatchString(database) {
		database = "set by the program" // it may have a password
	}
	fs.Func("db", "`database`: "+databaseForms(c.Parts)+" (default: "+database+")", func(v string) error {
		if c.Database = v; v == "" {
			return errEmpty
		}
		return nil
	})
	fs.DurationVar(&c.StopTimeout, "stop-timeout", cmp.Or(c.StopTimeout, DefaultStopTimeout), "time to drain clients and save actors at shutdown")

	text(&c.Node.Name, "name", "`name` of this node, unique in its cluster")
	fs.Func("peers", "initial voters of the cluster, the same on all nodes: `NAME=HOST:PORT,...`", func(v string) (err error) {
		c.Peers, err = parsePeers(v)
		return err
	})
	list(&c.Voters, "voters", "`names` of the nodes that ask for a vote at their first start (default: those in -peers); the command voters adds, replaces and removes voters")
	text(&c.Cluster.Advertise, "advertise", "`address` that other nodes dial (default: from -peers, or -listen)")
	text(&c.Cluster.Listen, "listen", "`address` to listen on for other nodes (default: from -advertise)")
	list(&c.Cluster.Join, "join", "`addresses` of running nodes, in addition to -peers")
	fs.Func("discover", "find running nodes at all addresses of a DNS name: `HOST:PORT`", func(v string) error {
		host, port, err := splitAddr(v)
		c.Cluster.Discover = troupe.DiscoverDNS(host, port)
		return err
	})
	list(&c.Cluster.Roles, "roles", "`roles` of this node, separated by commas")
	text(&c.Certs, "certs", "`directory` with ca.pem, NAME.pem and NAME.key, for mutual TLS between nodes")
	fs.DurationVar(&c.Cluster.StartTimeout, "join-timeout", c.Cluster.StartTimeout, "time to wait for a majority of the voters at startup (default 30s)")
}

func (c *Config) defineLaterFlags(fs *flag.FlagSet) {
	fs.BoolVar(&c.Dev, "dev", c.Dev, "development mode, as under troupe dev: log mail instead of sending it, and give local users all admin permissions")
	fs.BoolVar(&c.StartEmpty, "start-empty", c.StartEmpty, "start on an empty -db although -data has the game's embedded store")
	fs.Func("memory-limit", "memory that this process may use: a `size` such as 512MiB, or off (default: that of the container or machine)", func(v string) (err error) {
		c.MemoryLimit, err = parseMemoryLimit(v)
		return err
	})
}

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}

// errEmpty refuses the value of an unset shell variable, which would select an empty database or a
// standalone node.
var errEmpty = errors.New("the value is empty: set it, or omit the flag")

var errAddress = errors.New("want HOST:PORT, with a port up to 65535")

func splitAddr(addr string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(addr)
	number, bad := strconv.ParseUint(text, 10, 16)
	if err != nil || bad != nil {
		return "", 0, errAddress
	}
	return host, int(number), nil
}

func parsePeers(text string) ([]troupe.Server, error) {
	var peers []troupe.Server
	for _, entry := range splitList(text) {
		name, addr, _ := strings.Cut(entry, "=")
		if host, port, err := splitAddr(addr); err != nil || name == "" || host == "" || port == 0 {
			return nil, fmt.Errorf("%q: want NAME=HOST:PORT", entry)
		}
		if slices.ContainsFunc(peers, func(p troupe.Server) bool { return p.Name == name || p.Addr == addr }) {
			return nil, fmt.Errorf("%q: each name and address may appear only once", entry)
		}
		peers = append(peers, troupe.Server{Name: name, Addr: addr})
	}
	if len(peers) == 0 {
		return nil, errEmpty
	}
	return peers, nil
}
