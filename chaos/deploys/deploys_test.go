// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"database/sql"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
	"github.com/troupe-go/troupe/internal/testlevel"
)

var (
	seed    = flag.Uint64("seed", 1, "selects the order of the deploys, their overlaps and the load")
	count   = flag.Int("deploys", 20, "deploys on each database")
	speedup = flag.Float64("speedup", 12, "divides the overlaps of 0 to 60 s")
	only    = flag.String("only", "", "run only the kinds of deploys whose names contain this text")
)

const (
	longestOverlap = time.Minute
	waitLimit      = 3 * time.Minute
)

// A kind is one way in which a platform replaces an instance.
type kind struct {
	name string
	// crashes is true if a serving process is killed. Only then may the next process log an error.
	crashes bool
	deploy  func(r *run, overlap time.Duration)
}

var kinds = []kind{
	{"traffic moves, SIGTERM follows", false, func(r *run, overlap time.Duration) {
		old, next := r.serving, r.start("")
		r.route(next)
		time.Sleep(overlap)
		r.terminate(old)
	}},
	{"SIGTERM as the traffic moves", false, func(r *run, overlap time.Duration) {
		old, next := r.serving, r.start("")
		time.Sleep(overlap)
		r.route(next)
		r.terminate(old)
	}},
	{"SIGTERM before the traffic moves", false, func(r *run, overlap time.Duration) {
		next := r.start("")
		time.Sleep(overlap)
		r.terminate(r.serving)
		r.route(next)
	}},
	{"stop, then start", false, func(r *run, _ time.Duration) {
		r.terminate(r.serving)
		r.route(r.start(""))
	}},
	{"failed deploy, SIGTERM", false, func(r *run, overlap time.Duration) { r.failDeploy(overlap, r.terminate) }},
	{"failed deploy, SIGKILL", false, func(r *run, overlap time.Duration) { r.failDeploy(overlap, r.kill) }},
	{"traffic moves and returns", false, func(r *run, overlap time.Duration) {
		old, next := r.serving, r.start("")
		r.route(next)
		r.awaitPlaying()
		time.Sleep(overlap)
		r.route(old)
		r.terminate(next)
	}},
	{"SIGKILL beside a successor", true, func(r *run, overlap time.Duration) {
		next := r.start("")
		time.Sleep(overlap)
		r.kill(r.serving)
		r.route(next)
	}},
	{"SIGKILL during the shutdown", true, func(r *run, _ time.Duration) {
		old, next := r.serving, r.start("")
		r.route(next)
		process := r.group.Process(old.Name)
		process.Signal(syscall.SIGTERM)
		time.Sleep(time.Duration(r.random.Int64N(int64(100 * time.Millisecond))))
		process.Kill() // it may have ended already
		r.killed = append(r.killed, int64(process.PID()))
	}},
	{"SIGKILL, then an empty disk", true, func(r *run, _ time.Duration) {
		r.kill(r.serving)
		r.route(r.start(""))
	}},
	{"SIGKILL, then the same disk", true, func(r *run, _ time.Duration) {
		r.kill(r.serving)
		r.route(r.start(r.serving.Disk))
	}},
}

// TestDeploys deploys the starter under load, and audits the database afterwards.
func TestDeploys(t *testing.T) {
	testlevel.Long(t, "takes minutes")
	program, err := hosting.BuildStarter(t.Context(), t.TempDir())
	require.NoError(t, err)
	t.Run("postgres", func(t *testing.T) { testDeploys(t, program, proctest.Postgres(t, ""), nearDatabase()) })
	t.Run("mysql", func(t *testing.T) { testDeploys(t, program, proctest.MySQL(t), nearDatabase()) })
	t.Run("small plan", func(t *testing.T) {
		link, err := hosting.NewLink(limitedPostgres(t, 20), 40*time.Millisecond)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, link.Close()) })
		testDeploys(t, program, link.URL, scenario{deploys: min(*count, len(kinds)), players: 500, pause: time.Second, crowdPause: 15 * time.Second})
	})
}

// A scenario is the load of a run.
type scenario struct {
	deploys, players int
	// pause is the longest time between two orders of a steady or casual player, and crowdPause that of any further player.
	pause, crowdPause time.Duration
	// admitsAll turns admission control off.
	admitsAll bool
}

func nearDatabase() scenario {
	return scenario{deploys: *count, players: steadyPlayers + casualPlayers, pause: 300 * time.Millisecond, admitsAll: true}
}

// limitedPostgres returns the URL of a new database whose role may open so many connections.
func limitedPostgres(t *testing.T, connections int) string {
	role := fmt.Sprint("deploys_", rand.Uint64())
	exec := func(database, statement string) {
		db, err := sql.Open("pgx", database)
		require.NoError(t, err)
		defer db.Close()
		_, err = db.Exec(statement)
		require.NoError(t, err)
	}
	database := proctest.Postgres(t, "")
	u, err := url.Parse(database)
	require.NoError(t, err)
	exec(database, fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD 'secret' CONNECTION LIMIT %d; GRANT ALL ON SCHEMA public TO %[1]s", role, connections))
	t.Cleanup(func() { exec(database, fmt.Sprintf("DROP OWNED BY %s; DROP ROLE %[1]s", role)) })
	u.User = url.UserPassword(role, "secret")
	return u.String()
}

func testDeploys(t *testing.T, program, database string, s scenario) {
	group := proctest.ForTest(t)
	r := &run{
		t: t, group: group, platform: hosting.NewPlatform(group, program, database),
		random: rand.New(rand.NewPCG(*seed, 0)),
	}
	r.flags = func(i *hosting.Instance) []string {
		return []string{fmt.Sprint("-admit-all=", s.admitsAll), "-id-file", r.idFile(i)}
	}
	t.Cleanup(r.platform.Close)
	r.route(r.start(""))
	players, stopPlayers := startPlayers(t, r.platform.URL(), *seed, s)
	r.steady = players[:steadyPlayers]
	r.awaitPlaying()
	r.checkLogs("the first start", false)

	for i, step := range schedule(t, r.random, s.deploys) {
		began, name := time.Now(), fmt.Sprintf("deploy %d (%s, overlap %v)", i+1, step.name, step.overlap)
		t.Logf("%s %s replaces %s", began.Format(time.TimeOnly), name, r.serving.Name)
		step.deploy(r, time.Duration(float64(step.overlap) / *speedup))
		r.awaitPlaying()
		r.checkLogs(name, step.crashes)
	}

	// The last reminders are due after a further deploy, so the new process must activate their players.
	stopPlayers()
	r.terminate(r.serving)
	r.route(r.start(""))
	issued := r.issuedIDs(r.instances...)
	require.NotEmpty(t, issued)
	r.awaitAudit(players, issued)
	// A further start repeats any delivery that the queue still has.
	r.terminate(r.serving)
	r.route(r.start(""))
	time.Sleep(3 * time.Second)
	r.awaitAudit(players, r.issuedIDs(r.instances...))
	r.terminate(r.serving)
	r.checkLogs("the deploys without players", false)
	logLoad(t, players)
}

type step struct {
	kind
	overlap time.Duration
}

// schedule returns the kinds in turn, shuffled. One deploy has the longest overlap, one has none, and
// the other overlaps are random.
func schedule(t *testing.T, random *rand.Rand, deploys int) []step {
	selected := slices.DeleteFunc(slices.Clone(kinds), func(k kind) bool { return !strings.Contains(k.name, *only) })
	require.NotEmpty(t, selected, "-only matches no kind")
	steps := make([]step, deploys)
	for i := range steps {
		steps[i] = step{selected[i%len(selected)], time.Duration(random.Int64N(int64(longestOverlap))).Round(time.Second)}
		switch i {
		case 0:
			steps[i].overlap = longestOverlap
		case 1:
			steps[i].overlap = 0
		}
	}
	random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	return steps
}

// run is the state of the test on one database.
type run struct {
	t         *testing.T
	group     *proctest.Group
	platform  *hosting.Platform
	random    *rand.Rand
	flags     func(*hosting.Instance) []string // of the program
	steady    []*player
	instances []*hosting.Instance
	serving   *hosting.Instance // has the traffic
	killed    []int64           // process IDs
}

// start starts an instance on the disk of an earlier one, or on an empty disk.
func (r *run) start(disk string) *hosting.Instance {
	i := &hosting.Instance{Name: fmt.Sprintf("game%02d", len(r.instances)), Port: proctest.ReservePorts(r.t, 1), Disk: disk}
	r.instances = append(r.instances, i)
	require.NoError(r.t, r.platform.Start(r.t.Context(), i, r.flags(i)...))
	return i
}

func (r *run) route(i *hosting.Instance) {
	r.serving = i
	r.platform.Route(i)
}

func (r *run) terminate(i *hosting.Instance) {
	require.NoError(r.t, r.group.Shutdown(syscall.SIGTERM, i.Name))
}

func (r *run) kill(i *hosting.Instance) {
	require.NoError(r.t, r.group.Crash(i.Name))
	r.killed = append(r.killed, int64(r.group.Process(i.Name).PID()))
}

// failDeploy starts an instance that gets no traffic, and ends it.
func (r *run) failDeploy(overlap time.Duration, end func(*hosting.Instance)) {
	failed := r.start("")
	time.Sleep(overlap)
	end(failed)
	assert.Empty(r.t, r.issuedIDs(failed), "%s has served without traffic", failed.Name)
}

// awaitPlaying waits until the serving instance has confirmed an order of each steady player, and has
// then delivered a message and a reminder to each.
func (r *run) awaitPlaying() {
	pid := r.group.Process(r.serving.Name).PID()
	first := make([]receipt, len(r.steady))
	require.NoError(r.t, r.group.Await(r.t.Context(), r.serving.Name, waitLimit, func() (err error) {
		for i, p := range r.steady {
			latest := p.latestReceipt()
			if first[i].PID != pid {
				first[i] = latest
			}
			delivered := latest.Mails > first[i].Mails && latest.Reminders > first[i].Reminders
			if latest.PID != pid || !delivered {
				err = fmt.Errorf("player %d makes no progress on process %d: from %+v to %+v", p.id, pid, first[i], latest)
			}
		}
		return err
	}))
}

// setupWarning matches the warnings of every start without a mail server.
var setupWarning = regexp.MustCompile(`WARN (account|mail): players cannot confirm`)

// checkLogs reads the lines that were logged since its last call.
func (r *run) checkLogs(during string, errorsAllowed bool) {
	for _, i := range r.instances {
		for _, line := range r.group.TakeLines(i.Name) {
			if strings.Contains(line, "no free connection") {
				r.t.Errorf("a process has met the database's connection limit during %s: %s", during, line)
			}
			isError := strings.Contains(line, " ERROR ")
			isWarning := strings.Contains(line, " WARN ") && !setupWarning.MatchString(line)
			if isError && !errorsAllowed {
				r.t.Errorf("a process has logged an error during %s: %s", during, line)
			} else if isError || isWarning {
				r.t.Log(line)
			}
		}
	}
}

func (r *run) idFile(i *hosting.Instance) string { return filepath.Join(r.group.Dir, i.Name+".ids") }

// issuedIDs returns the IDs that instances have issued in addition to those of orders.
func (r *run) issuedIDs(instances ...*hosting.Instance) (ids []int64) {
	for _, i := range instances {
		text, err := os.ReadFile(r.idFile(i))
		if os.IsNotExist(err) {
			continue // the instance has never served
		}
		require.NoError(r.t, err)
		lines := strings.Split(string(text), "\n")
		for _, line := range lines[:len(lines)-1] { // the last line is empty or incomplete
			id, err := strconv.ParseInt(line, 10, 64)
			require.NoError(r.t, err)
			ids = append(ids, id)
		}
	}
	return ids
}

// awaitAudit waits until the pending messages and reminders have taken effect.
func (r *run) awaitAudit(players []*player, issued []int64) {
	require.NoError(r.t, r.group.Await(r.t.Context(), r.serving.Name, waitLimit, func() error {
		stored, err := r.platform.Stored(r.t.Context())
		if err != nil {
			return err
		}
		violations := audit(stored, players, r.killed, issued)
		if len(violations) > 0 {
			time.Sleep(time.Second) // an audit costs much CPU time
			return fmt.Errorf("%d violations:\n%s", len(violations), strings.Join(violations[:min(len(violations), 30)], "\n"))
		}
		return nil
	}))
}

func logLoad(t *testing.T, players []*player) {
	attempts, failures := 0, map[string]int{}
	for _, p := range players {
		attempts += len(p.attempts)
		for text, n := range p.failures {
			failures[text] += n
		}
	}
	t.Logf("%d orders; failed calls: %v", attempts, failures)
}
