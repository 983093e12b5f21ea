// SPDX-License-Identifier: MIT

//go:build linux

package hosts

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

func TestMain(m *testing.M) {
	if proctest.IsChild() {
		runGame()
		return
	}
	flag.BoolVar(&enabled, "hosts", false, "run the tests, which need root")
	flag.Parse()
	if enabled {
		testbed.Enter()
	}
	os.Exit(m.Run())
}

var enabled bool

const (
	clusterName = "game"
	nodes       = 3
	players     = 12
	// patience bounds each wait that is not itself the subject of a test.
	patience = 90 * time.Second
)

// site is a database and three voters. Each node has its own /etc/hosts, which stands for its view of DNS.
type site struct {
	*proctest.Cluster
	bed     *testbed.Bed
	t       *testing.T
	primary *proctest.Process
	// flags are for the nodes that start next.
	flags []string
	// addresses has the number of each node's IP address.
	addresses [nodes]int
	// played has the last confirmed result of each player.
	played [players]state
}

// newSite starts the database. The nodes reach it by the name db.
func newSite(t *testing.T) *site {
	if !enabled {
		t.Skip("needs the flag -hosts, and root")
	}
	require.True(t, testbed.Isolated(), "the kernel allows no network namespaces")
	dir, err := testbed.TempDir("hosts")
	require.NoError(t, err)
	bed, err := testbed.New(t.Context(), dir, clusterName)
	require.NoError(t, err)
	s := &site{Cluster: proctest.NewCluster(t, bed.Group, name(0), name(1), name(2)), bed: bed, t: t}
	t.Cleanup(s.close)
	s.Database, s.Certs, s.Exec = testbed.PostgresURLOf("db"), dir, s.startOnHost
	s.GameFlags = func(string) []string { // as in docs/operate/cluster.md
		return append([]string{"-peers", "n0=n0:7000,n1=n1:7000,n2=n2:7000", "-http", ":7001", "-plain-text", "-admin", ":7002"}, s.flags...)
	}
	s.assign([nodes]int{0, 1, 2})
	s.primary, err = bed.StartPostgres(context.WithoutCancel(t.Context()), "primary")
	require.NoError(t, err)
	s.publish(testbed.DatabaseIP())
	for i := range nodes {
		require.NoError(t, bed.Issue(name(i), "voter"))
	}
	return s
}

func (s *site) close() {
	for i := range nodes {
		if s.t.Failed() {
			s.t.Logf("%s:\n%s", name(i), s.Tail(name(i), 30))
		}
	}
	s.Close()
	ctx := context.Background()
	assert.NoError(s.t, testbed.Run(ctx, "ip link del br0"))
	assert.NoError(s.t, testbed.Run(ctx, "nft flush ruleset"))
	assert.NoError(s.t, os.RemoveAll(s.Dir))
}

func name(i int) string { return fmt.Sprint("n", i) }

// assign gives the nodes that start next the IP addresses with these numbers.
func (s *site) assign(addresses [nodes]int) {
	s.addresses = addresses
	for i, number := range addresses {
		s.Addrs[name(i)] = netip.MustParseAddrPort(testbed.NodeIP(number) + ":7000")
	}
}

// publish writes the present addresses of the nodes and that of the database. As on Debian, a host's own name
// is a loopback address. The name all has the addresses of all nodes.
func (s *site) publish(database string) {
	for host := range nodes {
		text := fmt.Sprintf("127.0.0.1 localhost\n127.0.1.1 %s\n%s db\n", name(host), database)
		for i, number := range s.addresses {
			text += testbed.NodeIP(number) + " all\n"
			if i != host {
				text += testbed.NodeIP(number) + " " + name(i) + "\n"
			}
		}
		require.NoError(s.t, os.WriteFile(filepath.Join(s.Dir, name(host)+".hosts"), []byte(text), 0o600))
	}
}

// startOnHost starts a node with its own network and its own /etc/hosts.
func (s *site) startOnHost(game *exec.Cmd, name string) (*proctest.Process, error) {
	const withHosts = `mount --bind "$0" /etc/hosts && exec "$@"`
	cmd := exec.Command("unshare", append([]string{"--mount", "sh", "-c", withHosts, filepath.Join(s.Dir, name+".hosts")}, game.Args...)...)
	cmd.Env, cmd.Stdout = game.Env, io.Discard
	node, err := s.bed.StartNode(cmd, name)
	if err != nil {
		return nil, err
	}
	return node.Process, s.bed.Connect(s.t.Context(), node, "v"+name, s.addresses[slices.Index(s.Names, name)])
}

// start starts all nodes, and waits until the game works.
func (s *site) start() {
	s.Up(s.Names...)
	s.awaitReady(patience)
	s.awaitRewards(patience)
}

func (s *site) within(limit time.Duration, condition func(*assert.CollectT)) {
	s.t.Helper()
	require.EventuallyWithT(s.t, condition, limit, 200*time.Millisecond)
}

func (s *site) get(t require.TestingT, method, target string, into any) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Second)
	defer cancel()
	require.NoError(t, proctest.RequestJSON(ctx, method, target, into))
}

// health requires that /health succeeds.
func (s *site) health(t require.TestingT, i int) (h troupe.Health) {
	s.get(t, "GET", s.Addr(name(i), proctest.AdminPort)+"/health", &h)
	return h
}

func (s *site) awaitReady(limit time.Duration) {
	s.t.Helper()
	s.within(limit, func(t *assert.CollectT) {
		for i := range nodes {
			h := s.health(t, i)
			assert.True(t, h.Ready, "%+v", h)
		}
	})
}

// play sends one request of each player through the first node. It fails the test if a confirmed request was lost.
func (s *site) play(t require.TestingT) {
	for id := range players {
		var now state
		s.get(t, "POST", s.Addr(name(0), proctest.PlayerPort)+"/play?id="+strconv.Itoa(id), &now)
		assert.Greater(s.t, now.Played, s.played[id].Played, "a confirmed save is lost")
		assert.Less(s.t, now.Rewarded, now.Played, "a durable message has arrived twice")
		s.played[id] = now
	}
}

// awaitRewards waits until each player can play, and has received the message of a request from now on.
func (s *site) awaitRewards(limit time.Duration) {
	s.t.Helper()
	var first *[players]state
	s.within(limit, func(t *assert.CollectT) {
		s.play(t)
		if first == nil {
			first = new(s.played)
		}
		for id, now := range s.played {
			assert.GreaterOrEqual(t, now.Rewarded, first[id].Played)
		}
	})
}

// drop makes a node, or the database's host for -1, drop the incoming packets that match a rule of nftables.
func (s *site) drop(i int, rule string) {
	s.firewall(i, "add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in "+rule+" drop")
}

func (s *site) firewall(i int, commands string) {
	enter := ""
	if i >= 0 {
		enter = fmt.Sprintf("nsenter -t %d -n ", s.Process(name(i)).PID())
	}
	require.NoError(s.t, testbed.Run(s.t.Context(), "%snft %s", enter, commands))
}

// sql runs statements on the server at ip, and returns the first value of the last result.
func (s *site) sql(t require.TestingT, ip string, statements ...string) (value string) {
	ctx := s.t.Context()
	conn, err := pgx.Connect(ctx, testbed.PostgresURLOf(ip))
	require.NoError(t, err)
	defer conn.Close(ctx)
	for _, statement := range statements {
		results, err := conn.PgConn().Exec(ctx, statement).ReadAll()
		require.NoError(t, err)
		if rows := results[0].Rows; len(rows) > 0 {
			value = string(rows[0][0])
		}
	}
	return value
}
