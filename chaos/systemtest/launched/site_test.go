// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

// patience bounds each wait. Only a failing test reaches it.
const patience = time.Minute

// A site runs the game in real processes: one server with the embedded store, or a cluster with PostgreSQL.
type site struct {
	*proctest.Cluster
	programs
	t       *testing.T
	release string // of the processes that start next

	// A request holds balancer for reading, so a node leaves serving only between requests.
	balancer sync.RWMutex
	serving  []string
}

func newSite(t *testing.T, built programs, nodes int) *site {
	database := "game.db"
	if nodes > 1 {
		database = proctest.Postgres(t, "")
	}
	names := []string{"n1", "n2", "n3"}[:nodes]
	s := &site{Cluster: proctest.NewCluster(t, proctest.ForTest(t), names...), programs: built, t: t}
	s.Database = database
	s.Program = func(args ...string) *exec.Cmd {
		cmd := exec.Command(s.game, args...)
		cmd.Env = []string{"RELEASE=" + s.release}
		return cmd
	}
	return s
}

func (s *site) clustered() bool { return len(s.Voters) > 0 }

// start adds nodes to the balancer when they are ready.
func (s *site) start(nodes ...string) {
	s.Up(nodes...)
	if s.clustered() {
		s.Run(nodes[0], fmt.Sprint("check-restart -wait ", patience))
	}
	s.balancer.Lock()
	defer s.balancer.Unlock()
	s.serving = append(s.serving, nodes...)
}

func (s *site) stop(node string) {
	s.balancer.Lock()
	s.serving = slices.DeleteFunc(s.serving, func(name string) bool { return name == node })
	s.balancer.Unlock()
	s.Down(node)
}

// balance calls request with the address of a node that serves.
func (s *site) balance(request func(addr string) error) error {
	s.balancer.RLock()
	defer s.balancer.RUnlock()
	return request(s.Addr(s.serving[rand.N(len(s.serving))], proctest.PlayerPort))
}

// try performs an action of testdata/release.go as a player, and decodes its result.
func (s *site) try(player int, action string, other int, result any) error {
	return s.balance(func(addr string) error {
		return proctest.RequestJSON(context.Background(), http.MethodPost, fmt.Sprintf("%s/players/%d/%s?other=%d", addr, player, action, other), result)
	})
}

func (s *site) do(player int, action string, other int) {
	s.t.Helper()
	require.NoError(s.t, s.try(player, action, other, new(any)))
}

func (s *site) await(check func() error) {
	s.t.Helper()
	require.NoError(s.t, s.Await(s.t.Context(), s.Names[0], patience, check))
}
