// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
	"github.com/troupe-go/troupe/internal/testlevel"
)

var release = flag.String("release", "4c534c84", "the `commit` or tag from which TestUpgrade upgrades")

// newcomer is a node with an empty disk and without a vote.
const newcomer = "n4"

// The last words of a node that meets a cluster of the other release.
const (
	newIsRefused = `no common protocol version.*stop all nodes and upgrade them together`
	oldIsRefused = `no common protocol version`
)

// TestUpgrade builds the starter of a release with that release's library. Under load, it stops all
// processes, and starts those of the working tree on the same data.
func TestUpgrade(t *testing.T) {
	testlevel.Long(t, "builds two versions of the library")
	old := buildRelease(t, *release)
	current, err := hosting.BuildStarter(t.Context(), t.TempDir())
	require.NoError(t, err)
	standalone := func(t *testing.T, database string) {
		u := startRelease(t, old, database, "n1")
		u.replaceAll(current)
		u.audit()
	}
	t.Run("standalone on its disk", func(t *testing.T) { standalone(t, "") })
	t.Run("standalone on postgres", func(t *testing.T) { standalone(t, proctest.Postgres(t, "")) })
	t.Run("three nodes", func(t *testing.T) {
		u := startRelease(t, old, proctest.Postgres(t, ""), "n1", "n2", "n3")
		u.expectRefusals(current, newIsRefused)
		u.replaceAll(current)
		u.expectRefusals(old, oldIsRefused)
		u.audit()
	})
}

func buildRelease(t *testing.T, commit string) (program string) {
	repository, err := filepath.Abs("../..")
	require.NoError(t, err)
	root, err := filepath.EvalSymlinks(t.TempDir()) // the go command matches the paths of an overlay literally
	require.NoError(t, err)
	archive := filepath.Join(t.TempDir(), "release.tar")
	proctest.Output(t, exec.Command("git", "-C", repository, "archive", "-o", archive, commit))
	proctest.Output(t, exec.Command("tar", "-C", root, "-xf", archive))
	program, err = hosting.BuildStarterOf(t.Context(), t.TempDir(), root, repository)
	require.NoError(t, err)
	return program
}

// upgrade is the state of the test for one deployment. All traffic goes to its first node.
type upgrade struct {
	*run
	nodes                   *proctest.Cluster
	members                 []string // the nodes except newcomer
	program                 string   // of the nodes that start next
	players                 []*player
	rivals                  []*rival
	stopPlayers, stopRivals func()
}

// startRelease starts the nodes and the load.
func startRelease(t *testing.T, program, database string, names ...string) *upgrade {
	group := proctest.ForTest(t)
	u := &upgrade{
		run:   &run{t: t, group: group, platform: hosting.NewPlatform(group, program, database)},
		nodes: proctest.NewCluster(t, group, append(names, newcomer)...), members: names, program: program,
	}
	t.Cleanup(u.platform.Close)
	u.nodes.Database = database
	if len(names) == 1 {
		u.nodes.Voters = nil
	}
	u.nodes.GameFlags = func(string) []string { return []string{"-admit-all", "-any-gate"} }
	u.nodes.Program = func(args ...string) *exec.Cmd {
		cmd := exec.Command(u.program, args...)
		cmd.Env = []string{"DEPLOYS_RIVALS=1", "PUBLIC_URL=" + u.platform.URL()}
		return cmd
	}
	for _, name := range names {
		u.instances = append(u.instances, &hosting.Instance{Name: name, Port: int(u.nodes.Addrs[name].Port()) + proctest.PlayerPort})
	}
	u.route(u.instances[0])
	u.up(names...)
	u.players, u.stopPlayers = startPlayers(t, u.platform.URL(), *seed, nearDatabase())
	u.steady = u.players[:steadyPlayers]
	u.rivals, u.stopRivals = startRivals(t, u.platform.URL())
	u.awaitLoad()
	u.checkLogs("the first start", false)
	return u
}

// up starts nodes, and waits until the cluster can lose one of them.
func (u *upgrade) up(names ...string) {
	u.nodes.Up(names...)
	u.nodes.Run(u.serving.Name, "check-restart")
}

func (u *upgrade) replaceAll(program string) {
	u.nodes.Down(u.members...)
	u.program = program
	u.up(u.members...)
	u.awaitLoad()
	u.checkLogs("the upgrade", false)
}

// expectRefusals makes the mistakes of a rolling upgrade or rollback: it starts the other program as a
// further node, and on the data of a voter. That voter must then run with its own program again.
func (u *upgrade) expectRefusals(other, pattern string) {
	const voter = "n3"
	own := u.program
	u.nodes.Down(voter)
	u.checkLogs("the stop of one voter", false)

	u.program = other
	refused := []string{newcomer, voter}
	for _, name := range refused {
		require.NoError(u.t, u.nodes.Launch(name))
	}
	for _, name := range refused {
		process := u.nodes.Process(name)
		require.NoError(u.t, process.Wait(waitLimit), "%s was not refused", name)
		require.False(u.t, process.State().Success())
		require.Regexp(u.t, pattern, u.nodes.Tail(name, 1))
	}
	u.t.Log(strings.Join(u.nodes.TakeLines(refused...), "\n")) // a refused node may log errors
	u.awaitLoad()

	u.program = own
	u.up(voter)
	u.awaitLoad()
	u.checkLogs("the refusals", false)
}

// awaitLoad waits until each steady player has received further messages and reminders, and each rival
// has traded, has been matched, and has scored. It needs two results of each kind, because the first can
// come from a process that has ended.
func (u *upgrade) awaitLoad() {
	receipts, counts := map[*player]receipt{}, map[*rival]rivalCounts{}
	for _, p := range u.steady {
		receipts[p] = p.latestReceipt()
	}
	for _, r := range u.rivals {
		counts[r], _ = r.progress()
	}
	require.NoError(u.t, u.group.Await(u.t.Context(), u.serving.Name, waitLimit, func() error {
		const deliveries = 10
		for p, before := range receipts {
			now := p.latestReceipt()
			if now.Mails < before.Mails+deliveries || now.Reminders < before.Reminders+deliveries {
				return fmt.Errorf("player %d makes no progress: from %+v to %+v", p.id, before, now)
			}
		}
		for r, before := range counts {
			now, lastError := r.progress()
			plays := now.trades >= before.trades+2 && now.seats >= before.seats+2
			if !plays || now.scores < before.scores+2 {
				return fmt.Errorf("%s makes no progress: from %+v to %+v; its last error: %w", r.name, before, now, lastError)
			}
		}
		return nil
	}))
}

// audit ends the load, and compares the database with all that the servers have confirmed.
func (u *upgrade) audit() {
	u.stopPlayers()
	u.stopRivals()
	u.awaitAudit(u.players, nil)
	require.NoError(u.t, u.group.Await(u.t.Context(), u.serving.Name, waitLimit, func() error {
		var stored []storedRival
		err := u.rivals[0].request(u.t.Context(), "stored", &stored)
		if err != nil {
			return err
		}
		return auditRivals(stored, u.rivals)
	}))
	u.checkLogs("the audit", false)
	logLoad(u.t, u.players)
	u.t.Logf("one of %d rivals: %+v", rivalCount, u.rivals[0].counts)
}
