// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const (
	boardNodes, boardCount = 3, 6
	boardPatience          = 2 * time.Minute
)

// boardFleet is a cluster of testdata/boards, with the scores that it has confirmed.
type boardFleet struct {
	*proctest.Group
	t        *testing.T
	database string
	port     int

	mu        sync.Mutex
	sums      [boardCount]map[string]int64
	confirmed atomic.Int64
}

// TestBoardsUpgrade runs the leaderboards of 3cb83bd7 itself. Scores arrive on all nodes and seasons end, while
// one node after the other is upgraded, rolled back and upgraded again during a hold. After the confirmation,
// a rollback refuses the boards, and harms none.
func TestBoardsUpgrade(t *testing.T) {
	testlevel.Long(t, "builds 3cb83bd7, and runs real processes")
	f := &boardFleet{t: t, database: proctest.Postgres(t, ""), port: proctest.ReservePorts(t, 2*boardNodes)}
	old, current := buildBoards(t)
	f.Group = proctest.ForTest(t)
	for i := range f.sums {
		f.sums[i] = make(map[string]int64)
	}
	f.start(old, 0, 1, 2)
	for board := range boardCount {
		f.submit(board, "early", "once")
		f.submit(board, "erased", "once")
	}

	ctx, stop := context.WithCancel(t.Context())
	var players sync.WaitGroup
	defer players.Wait()
	defer stop()
	for player := range 12 {
		players.Go(func() {
			for id := 0; ctx.Err() == nil && !t.Failed(); id++ {
				f.submit(player%boardCount, fmt.Sprint("p", rand.N(3000)), fmt.Sprint(player, "-", id))
			}
		})
	}
	f.awaitScores(2000)
	run(t, f.Dir, old, "upgrade", "hold", "-why", "test", "-to", f.socket(0))
	for _, program := range []string{current, old, current} {
		for node, signal := range []os.Signal{syscall.SIGTERM, syscall.SIGKILL, syscall.SIGTERM} {
			f.check(f.Stop(signal, boardNode(node)))
			f.start(program, node)
			f.awaitScores(500)
		}
		for board := range boardCount {
			f.insist(nil, "submit", board, "early", "once")
			f.insist(nil, "submit", board, "visitor", fmt.Sprint(rand.Int()))
		}
		f.insist(nil, "erase", 0, "visitor", "-")
	}
	run(t, f.Dir, current, "check-restart", "-to", f.socket(0))
	run(t, f.Dir, current, "upgrade", "confirm", "-why", "test", "-to", f.socket(0))
	f.expectIndex()
	f.awaitScores(500)
	stop()
	players.Wait()
	f.expectSums()

	f.check(f.Stop(syscall.SIGTERM, "n0", "n1", "n2"))
	f.start(old, 0, 1, 2)
	for board := range boardCount {
		f.check(f.Await(t.Context(), "n0", boardPatience, func() error {
			err := f.request(0, nil, "submit", board, "early", "refused")
			if err == nil || !strings.Contains(err.Error(), "newer version") {
				return fmt.Errorf("a score for 3cb83bd7 after the rollback: %w", err)
			}
			return nil
		}))
	}
	f.check(f.Stop(syscall.SIGTERM, "n0", "n1", "n2"))
	f.start(current, 0, 1, 2)
	f.expectSums()
}

// buildBoards builds testdata/boards twice.
func buildBoards(t *testing.T) (old, current string) {
	dir := t.TempDir()
	run := func(dir, program string, args ...string) {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", cmd, err, out)
		}
	}
	if exec.CommandContext(t.Context(), "git", "cat-file", "-e", "3cb83bd7").Run() != nil {
		proctest.Missing(t, "the history of the repository, with 3cb83bd7")
	}
	archive := filepath.Join(t.TempDir(), "old.tar")
	run("../..", "git", "archive", "-o", archive, "3cb83bd7")
	run(dir, "tar", "-xf", archive)
	module := filepath.Join(dir, "internal/compat") // its folder in that commit
	if err := os.CopyFS(filepath.Join(module, "testdata/boards"), os.DirFS("testdata/boards")); err != nil {
		t.Fatal(err)
	}
	old, current = filepath.Join(dir, "old.exe"), filepath.Join(dir, "current.exe")
	run(module, "go", "build", "-trimpath", "-o", old, "./testdata/boards")
	run(".", "go", "build", "-trimpath", "-o", current, "./testdata/boards")
	return old, current
}

func boardNode(i int) string { return fmt.Sprint("n", i) }

func (f *boardFleet) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *boardFleet) address(node int) string { return proctest.Addr(f.port + boardNodes + node) }

func (f *boardFleet) socket(node int) string { return filepath.Join(f.Dir, boardNode(node)+".sock") }

func (f *boardFleet) start(program string, nodes ...int) {
	var peers []string
	for i := range boardNodes {
		peers = append(peers, boardNode(i)+"="+proctest.Addr(f.port+i))
	}
	for _, i := range nodes {
		name := boardNode(i)
		_, err := f.Start(exec.Command(program, "-name", name, "-peers", strings.Join(peers, ","), "-db", f.database,
			"-data", filepath.Join(f.Dir, name), "-http", f.address(i), "-admin", "off", "-admin-socket", f.socket(i)), name)
		f.check(err)
	}
	for _, i := range nodes {
		f.check(f.AwaitReady(f.t.Context(), boardNode(i), boardPatience, f.address(i)))
	}
}

func (f *boardFleet) request(node int, result any, do string, board int, player, id string) error {
	body, err := proctest.Request(f.t.Context(), http.MethodPost, fmt.Sprintf("%s/boards/%s/b%d/%s/%s", f.address(node), do, board, player, id))
	if err != nil || result == nil {
		return err
	}
	return json.Unmarshal(body, result)
}

// insist repeats a request on random nodes until it succeeds, as a game does.
func (f *boardFleet) insist(result any, do string, board int, player, id string) {
	for start := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		err := f.request(rand.N(boardNodes), result, do, board, player, id)
		if err == nil {
			return
		}
		if time.Since(start) > boardPatience || f.t.Failed() {
			f.t.Errorf("%s for %s on board %d: %v", do, player, board, err)
			return
		}
	}
}

func (f *boardFleet) submit(board int, player, id string) {
	f.insist(nil, "submit", board, player, id)
	if rand.N(10) == 0 {
		f.insist(nil, "submit", board, player, id) // perhaps on a node of the other version
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sums[board][player]++
	f.confirmed.Add(1)
}

func (f *boardFleet) awaitScores(count int64) {
	want := f.confirmed.Load() + count
	f.check(f.Await(f.t.Context(), "n0", boardPatience, func() error {
		if got := f.confirmed.Load(); got < want {
			return fmt.Errorf("%d of %d scores are confirmed", got, want)
		}
		return nil
	}))
}

func (f *boardFleet) expectSums() {
	for board, want := range f.sums {
		var got map[string]int64
		f.insist(&got, "sums", board, "-", "-")
		if !maps.Equal(got, want) {
			f.t.Errorf("board %d has the sums %v, want %v", board, got, want)
		}
	}
	f.t.Logf("%d scores", f.confirmed.Load())
}

// expectIndex checks that the index gets the entries of 3cb83bd7, and that an erasure finds them through it.
func (f *boardFleet) expectIndex() {
	db, err := sql.Open("pgx", f.database)
	f.check(err)
	defer db.Close()
	expectNone := func(what, from string) error {
		var count int
		if err := db.QueryRowContext(f.t.Context(), "SELECT count(*) FROM "+from).Scan(&count); err != nil || count == 0 {
			return err
		}
		return fmt.Errorf("%d %s", count, what)
	}
	f.check(f.Await(f.t.Context(), "n0", boardPatience, func() error {
		return expectNone("boards are not indexed", "doc_troupe_leaderboard WHERE ix_due = 0")
	}))
	var sum int64
	f.insist(&sum, "export", 0, "early", "-")
	if sum != boardCount {
		f.t.Errorf("the export has %d points, want %d", sum, boardCount)
	}
	f.insist(nil, "erase", 0, "erased", "-")
	f.mu.Lock()
	for _, sums := range f.sums {
		delete(sums, "erased")
	}
	f.mu.Unlock()
	f.check(expectNone("pages have the erased player",
		"doc_troupe_leaderboard_page WHERE position('erased'::bytea IN decode(data::json->>'Records', 'base64')) > 0"))
}
