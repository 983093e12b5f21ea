// SPDX-License-Identifier: MIT

package proctest

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The ports of a node, as offsets from its address in Cluster.Addrs.
const (
	NodePort   = 0
	PlayerPort = 1
	AdminPort  = 2
	// SparePort is for a listener that the test configures.
	SparePort = 3
)

// readyLimit bounds the start of a node. Only a failing test waits that long.
const readyLimit = 2 * time.Minute

// A Cluster launches the nodes of a game that has the flags and commands of package server. The processes run
// in Dir. A test may change the exported fields, which apply to the processes that start next.
type Cluster struct {
	*Group
	// Names has all nodes that the test may start.
	Names []string
	// Voters are the nodes in -peers. Without voters, each node is a standalone server.
	// They default to the first three names, or to none if there is only one name.
	Voters []string
	// Addrs has each node's address for other nodes. The defaults are reserved ports on loopback.
	Addrs map[string]netip.AddrPort
	// Database and Certs are the values of -db and -certs. An empty value omits its flag.
	Database, Certs string
	// Program returns a command of the game. It defaults to Child.
	Program func(args ...string) *exec.Cmd
	// GameFlags returns further flags of a node, which override the others. It may be nil.
	GameFlags func(name string) []string
	// Exec starts the process of a node in the group. It defaults to Group.Start.
	Exec func(cmd *exec.Cmd, name string) (*Process, error)

	t testing.TB
}

// NewCluster starts no node. It closes g when the test ends, so create the database first.
func NewCluster(t testing.TB, g *Group, names ...string) *Cluster {
	t.Helper()
	c := &Cluster{Group: g, Names: names, Addrs: make(map[string]netip.AddrPort), Program: Child, Exec: g.Start, t: t}
	if len(names) > 1 {
		c.Voters = names[:min(len(names), 3)]
	}
	for _, name := range names {
		first := reserve(t, []int{NodePort, PlayerPort, AdminPort, SparePort})
		c.Addrs[name] = netip.MustParseAddrPort(Addr(first))
	}
	t.Cleanup(g.Close) // before the ports are released
	return c
}

// Addr returns the address of one of a node's ports, such as PlayerPort.
func (c *Cluster) Addr(name string, port uint16) string {
	first := c.Addrs[name]
	return netip.AddrPortFrom(first.Addr(), first.Port()+port).String()
}

// DataDir returns the value of a node's flag -data.
func (c *Cluster) DataDir(name string) string { return filepath.Join(c.Dir, name) }

// Socket returns the value of a node's flag -admin-socket.
func (c *Cluster) Socket(name string) string { return filepath.Join(c.Dir, name+".sock") }

// Flags returns the flags with which Launch starts a node.
func (c *Cluster) Flags(name string) []string {
	flags := []string{
		"-name", name, "-data", c.DataDir(name), "-http", c.Addr(name, PlayerPort),
		"-admin", c.Addr(name, AdminPort), "-admin-socket", c.Socket(name),
	}
	if c.Database != "" {
		flags = append(flags, "-db", c.Database)
	}
	if len(c.Voters) > 0 {
		flags = append(flags, c.memberFlags(name)...)
	}
	if c.GameFlags != nil {
		flags = append(flags, c.GameFlags(name)...)
	}
	return flags
}

func (c *Cluster) memberFlags(name string) []string {
	var peers []string
	for _, voter := range c.Voters {
		peers = append(peers, voter+"="+c.Addr(voter, NodePort))
	}
	flags := []string{"-peers", strings.Join(peers, ",")}
	if !slices.Contains(c.Voters, name) {
		flags = append(flags, "-advertise", c.Addr(name, NodePort))
	}
	if c.Certs != "" {
		flags = append(flags, "-certs", c.Certs)
	}
	return flags
}

// Launch starts a node unless it runs, and does not wait for it. flags override those of Flags.
func (c *Cluster) Launch(name string, flags ...string) error {
	if c.Running(name) {
		return nil
	}
	cmd := c.Program(append(c.Flags(name), flags...)...)
	cmd.Dir = c.Dir
	_, err := c.Exec(cmd, name)
	return err
}

// Ready waits until the nodes are ready. It fails as soon as the node that it waits for has ended.
func (c *Cluster) Ready(names ...string) error {
	for _, name := range names {
		if err := c.AwaitReady(c.t.Context(), name, readyLimit, c.Addr(name, AdminPort)); err != nil {
			return err
		}
	}
	return nil
}

// TryUp launches the nodes together, and waits until they are ready.
func (c *Cluster) TryUp(names ...string) (err error) {
	for _, name := range names {
		err = errors.Join(err, c.Launch(name))
	}
	if err != nil {
		return err
	}
	return c.Ready(names...)
}

// Up is TryUp, but fails the test.
func (c *Cluster) Up(names ...string) {
	c.t.Helper()
	if err := c.TryUp(names...); err != nil {
		c.t.Fatal(err)
	}
}

// Down sends SIGTERM to running nodes, all at once. It fails the test unless they shut down cleanly.
func (c *Cluster) Down(names ...string) {
	c.t.Helper()
	if err := c.Shutdown(syscall.SIGTERM, names...); err != nil {
		c.t.Fatal(err)
	}
}

// On makes cmd run in Dir, and send its admin requests to a node. It returns cmd.
func (c *Cluster) On(name string, cmd *exec.Cmd) *exec.Cmd {
	cmd.Dir = c.Dir
	cmd.Env = append(cmd.Environ(), "TROUPE_TO="+c.Socket(name))
	return cmd
}

// Run runs a command of the game on a node, and returns its output. It splits line at spaces.
// It fails the test if the command fails.
func (c *Cluster) Run(name, line string) string {
	c.t.Helper()
	return Output(c.t, c.On(name, c.Program(strings.Fields(line)...)))
}

// Admin is Request for a GET on a node's admin socket. A path is, for example, /queue/overview.
func (c *Cluster) Admin(ctx context.Context, name, path string) ([]byte, error) {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", c.Socket(name))
	}
	return request(ctx, &http.Transport{DialContext: dial, DisableKeepAlives: true}, http.MethodGet, "localhost"+path)
}
