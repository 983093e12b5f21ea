// SPDX-License-Identifier: MIT

//go:build linux

package hosts

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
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
	*testbed.Bed
	t       *testing.T
	primary *proctest.Process
	// url and flags are for the nodes that start next.
	url   string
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
	s := &site{t: t, url: testbed.PostgresURLOf("db"), addresses: [nodes]int{0, 1, 2}}
	s.Bed, err = testbed.New(t.Context(), dir, clusterName)
	require.NoError(t, err)
	t.Cleanup(s.close)
	s.primary, err = s.StartPostgres(context.WithoutCancel(t.Context()), "primary")
	require.NoError(t, err)
	s.publish(testbed.DatabaseIP())
	for i := range nodes {
		require.NoError(t, s.Issue(name(i), "voter"))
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

func (s *site) addr(i, port int) string { return fmt.Sprint(testbed.NodeIP(s.addresses[i]), ":", port) }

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

// launch starts a node with the flags of docs/operate/cluster.md.
func (s *site) launch(i int) {
	base := filepath.Join(s.Dir, name(i))
	game := proctest.Child(append([]string{
		"-name", name(i), "-peers", "n0=n0:7000,n1=n1:7000,n2=n2:7000", "-certs", s.Dir, "-data", base, "-db", s.url,
		"-http", ":8080", "-plain-text", "-admin", ":8180", "-admin-socket", base + ".sock",
	}, s.flags...)...)
	const withHosts = `mount --bind "$0" /etc/hosts && exec "$@"`
	cmd := exec.Command("unshare", append([]string{"--mount", "sh", "-c", withHosts, base + ".hosts"}, game.Args...)...)
	cmd.Env, cmd.Stdout = game.Env, io.Discard
	node, err := s.StartNode(cmd, name(i))
	require.NoError(s.t, err)
	require.NoError(s.t, s.Connect(s.t.Context(), node, "v"+name(i), s.addresses[i]))
}

// start starts all nodes, and waits until the game works.
func (s *site) start() {
	for i := range nodes {
		s.launch(i)
	}
	s.awaitReady(patience)
	s.awaitRewards(patience)
}

func (s *site) stop() {
	require.NoError(s.t, s.Shutdown(syscall.SIGTERM, name(0), name(1), name(2)))
}

func (s *site) within(limit time.Duration, condition func(*assert.CollectT)) {
	s.t.Helper()
	require.EventuallyWithT(s.t, condition, limit, 200*time.Millisecond)
}

func (s *site) get(t require.TestingT, method, target string, into any) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Second)
	defer cancel()
	body, err := proctest.Request(ctx, method, target)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(body, into))
}

// health requires that /health succeeds.
func (s *site) health(t require.TestingT, i int) (h troupe.Health) {
	s.get(t, "GET", s.addr(i, 8180)+"/health", &h)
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
		s.get(t, "POST", s.addr(0, 8080)+"/play?id="+strconv.Itoa(id), &now)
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

// logLines returns the lines of all nodes that contain text.
func (s *site) logLines(text string) (lines []string) {
	for i := range nodes {
		for line := range strings.Lines(s.Log(name(i))) {
			if strings.Contains(line, text) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}
