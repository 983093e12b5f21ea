// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

// patience bounds each wait. Only a failing test reaches it.
const patience = time.Minute

const adminToken = "the-token-of-the-test"

// The ports of a node. The queue has the two that follow.
const (
	nodePort = iota
	playerPort
	adminPort
	portsPerNode = 5
)

// A site runs the game in real processes: one server with the embedded store, or a cluster with PostgreSQL.
type site struct {
	*proctest.Group
	programs
	t        *testing.T
	nodes    []string
	ports    map[string]int // the first one of each node
	database string

	// A request holds balancer for reading, so a node leaves serving only between requests.
	balancer sync.RWMutex
	serving  []string
}

func newSite(t *testing.T, built programs, nodes int) *site {
	s := &site{programs: built, t: t, ports: map[string]int{}, database: "game.db"}
	if nodes > 1 {
		s.database = proctest.Postgres(t, "")
	}
	for i := range nodes {
		name := fmt.Sprint("n", i+1)
		s.nodes, s.ports[name] = append(s.nodes, name), proctest.ReservePorts(t, portsPerNode)
	}
	s.Group = proctest.ForTest(t)
	require.NoError(t, os.WriteFile(filepath.Join(s.Dir, "tokens"), []byte("ann operate "+adminToken), 0o600))
	return s
}

func (s *site) clustered() bool { return len(s.nodes) > 1 }

func (s *site) addr(node string, port int) string { return proctest.Addr(s.ports[node] + port) }

// command prepares a command whose requests go to node. No argument can contain a space.
func (s *site) command(program, release, node, line string) *exec.Cmd {
	cmd := exec.Command(program, strings.Fields(line)...)
	cmd.Dir = s.Dir
	cmd.Env = []string{"RELEASE=" + release, "TROUPE_TO=http://" + s.addr(node, adminPort) + "/admin", "TROUPE_TOKEN=" + adminToken}
	return cmd
}

func (s *site) run(program, release, node, line string) string {
	s.t.Helper()
	output, err := s.command(program, release, node, line).CombinedOutput()
	require.NoError(s.t, err, "%s, on %s with the release %q:\n%s", line, node, release, output)
	return string(output)
}

func (s *site) start(release string, nodes ...string) {
	for _, node := range nodes {
		flags := fmt.Sprintf("-name %s -data %[1]s -db %s -http %s -admin %s -admin-tokens tokens",
			node, s.database, s.addr(node, playerPort), s.addr(node, adminPort))
		if s.clustered() {
			var peers []string
			for _, peer := range s.nodes {
				peers = append(peers, peer+"="+s.addr(peer, nodePort))
			}
			flags += " -peers " + strings.Join(peers, ",") + " -listen " + s.addr(node, nodePort)
		}
		_, err := s.Start(s.command(s.game, release, node, flags), node)
		require.NoError(s.t, err)
	}
	for _, node := range nodes {
		require.NoError(s.t, s.AwaitReady(s.t.Context(), node, patience, s.addr(node, adminPort)))
	}
	if s.clustered() {
		s.run(s.game, release, nodes[0], fmt.Sprint("check-restart -wait ", patience))
	}
	s.balancer.Lock()
	defer s.balancer.Unlock()
	s.serving = append(s.serving, nodes...)
}

func (s *site) stop(node string) {
	s.balancer.Lock()
	s.serving = slices.DeleteFunc(s.serving, func(name string) bool { return name == node })
	s.balancer.Unlock()
	require.NoError(s.t, s.Shutdown(syscall.SIGTERM, node))
}

// balance calls request with the address of a node that serves.
func (s *site) balance(request func(addr string) error) error {
	s.balancer.RLock()
	defer s.balancer.RUnlock()
	return request(s.addr(s.serving[rand.N(len(s.serving))], playerPort))
}

// try performs an action of testdata/release.go as a player, and decodes its result.
func (s *site) try(player int, action string, other int, result any) error {
	return s.balance(func(addr string) error {
		body, err := proctest.Request(context.Background(), http.MethodPost, fmt.Sprintf("%s/players/%d/%s?other=%d", addr, player, action, other))
		if err != nil {
			return fmt.Errorf("%s of player %d: %w: %s", action, player, err, body)
		}
		return json.Unmarshal(body, result)
	})
}

func (s *site) do(player int, action string, other int) {
	s.t.Helper()
	require.NoError(s.t, s.try(player, action, other, new(any)))
}

func (s *site) await(check func() error) {
	s.t.Helper()
	require.NoError(s.t, s.Await(s.t.Context(), s.nodes[0], patience, check))
}

// checkLogs finds the failures of background work.
func (s *site) checkLogs() {
	failure := regexp.MustCompile(`ERROR|panic`)
	for _, node := range s.nodes {
		for line := range strings.Lines(s.Log(node)) {
			if failure.MatchString(line) {
				s.t.Errorf("%s logged: %s", node, line)
			}
		}
	}
}
