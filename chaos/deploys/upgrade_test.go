// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

var release = flag.String("release", "", "the `commit` or tag from which TestUpgrade upgrades")

const (
	// firstBoardFormat is the release that refuses a leaderboard after a later one has hosted it without a hold.
	firstBoardFormat = "3cb83bd7"
	// newerVersion is a part of the text of orm.ErrNewer.
	newerVersion = "newer version"
)

// TestUpgrade builds the starter of a release with that release's library. Under load, it upgrades to
// the working tree, rolls back, and upgrades again.
func TestUpgrade(t *testing.T) {
	if *release == "" {
		t.Skip("needs -release, which make upgrade passes")
	}
	old := buildRelease(t, *release)
	current, err := hosting.BuildStarter(t.Context(), t.TempDir())
	require.NoError(t, err)
	t.Run("three nodes", func(t *testing.T) { upgradeCluster(newUpgrade(t, old, current, proctest.Postgres(t, ""))) })
	t.Run("standalone on postgres", func(t *testing.T) {
		u := newUpgrade(t, old, current, proctest.Postgres(t, ""))
		upgradeStandalone(u, func() { kindNamed(t, "traffic moves, SIGTERM follows").deploy(u.run, time.Second) })
	})
	t.Run("standalone on its disk", func(t *testing.T) {
		u := newUpgrade(t, old, current, "")
		upgradeStandalone(u, func() {
			u.terminate(u.serving)
			u.route(u.start(u.serving.Disk))
		})
	})
}

func buildRelease(t *testing.T, commit string) (program string) {
	root, err := filepath.EvalSymlinks(t.TempDir()) // the go command matches the paths of an overlay literally
	require.NoError(t, err)
	archive := filepath.Join(t.TempDir(), "release.tar")
	runCommand(t, "git", "-C", "../..", "archive", "-o", archive, commit)
	runCommand(t, "tar", "-C", root, "-xf", archive)
	added, err := filepath.Abs("testdata")
	require.NoError(t, err)
	program, err = buildStarter(t.Context(), t.TempDir(), root, added)
	require.NoError(t, err)
	return program
}

func runCommand(t *testing.T, program string, args ...string) {
	output, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	require.NoError(t, err, "%s %q: %s", program, args, output)
}

// A phase replaces all processes with one program.
type phase struct {
	name, program string
	refusesBoards bool
}

// upgrade is the state of the test for one deployment.
type upgrade struct {
	*run
	phases                  []phase
	players                 []*player
	rivals                  []*rival
	stopPlayers, stopRivals func()
}

func newUpgrade(t *testing.T, old, current, database string) *upgrade {
	group := proctest.ForTest(t)
	r := &run{t: t, group: group, platform: hosting.NewPlatform(group, old, database), checked: map[string]int{}}
	r.platform.Env = []string{"DEPLOYS_RIVALS=1"}
	r.flags = func(i *hosting.Instance) []string { return []string{"-admit-all", "-http", i.Addr()} }
	t.Cleanup(r.platform.Close)
	return &upgrade{run: r, phases: []phase{
		{name: "the upgrade", program: current},
		{name: "the rollback", program: old, refusesBoards: strings.HasPrefix(*release, firstBoardFormat)},
		{name: "the second upgrade", program: current},
	}}
}

func upgradeStandalone(u *upgrade, deploy func()) {
	u.route(u.start(""))
	u.startLoad()
	for _, p := range u.phases {
		u.begin(p)
		deploy()
		u.finish(p)
	}
	u.audit()
}

// upgradeCluster follows "Rolling upgrades" in docs/operate/rolling-upgrade.md.
func upgradeCluster(u *upgrade) {
	const nodes, queuePorts = 3, 200 // the queue listens at offsets from the node's port
	t, firstPort := u.t, proctest.ReservePorts(u.t, queuePorts+nodes)
	var peers []string
	for n := range nodes {
		i := &hosting.Instance{Name: fmt.Sprint("n", n+1), Port: proctest.ReservePorts(t, 1)}
		u.instances = append(u.instances, i)
		peers = append(peers, i.Name+"="+proctest.Addr(firstPort+n))
	}
	socket := func(i *hosting.Instance) string { return filepath.Join(u.group.Dir, i.Name+".sock") }
	launch := func(i *hosting.Instance) {
		flags := append(u.flags(i), "-name", i.Name, "-peers", strings.Join(peers, ","), "-any-gate", "-admin-socket", socket(i))
		require.NoError(t, u.platform.launch(i, flags...))
	}
	operate := func(args ...string) { runCommand(t, u.platform.Program, append(args, "-to", socket(u.serving))...) }
	admit := func(i *hosting.Instance) {
		require.NoError(t, u.group.AwaitReady(t.Context(), i.Name, waitLimit, i.Addr()))
		u.route(i)
		operate("check-restart")
	}

	for _, i := range u.instances {
		launch(i)
	}
	for _, i := range u.instances {
		admit(i)
	}
	u.startLoad()
	operate("upgrade", "hold", "-why", "test")
	for _, p := range u.phases {
		p.refusesBoards = false // the hold keeps their format
		u.begin(p)
		for _, i := range u.instances { // the traffic is at the node before i
			u.terminate(i)
			launch(i)
			admit(i)
			u.awaitLoad(scored)
		}
		u.finish(p)
	}
	operate("upgrade", "confirm", "-why", "test")
	u.awaitLoad(scored)
	u.audit()
}

func (u *upgrade) startLoad() {
	u.players, u.stopPlayers = startPlayers(u.t, u.platform.URL(), *seed, nearDatabase())
	u.steady = u.players[:steadyPlayers]
	u.rivals, u.stopRivals = startRivals(u.t, u.platform.URL())
	u.finish(phase{name: "the first start"})
}

func (u *upgrade) begin(p phase) {
	u.t.Logf("%s %s begins", time.Now().Format(time.TimeOnly), p.name)
	u.platform.Program = p.program
	if p.refusesBoards {
		u.expectedError = regexp.MustCompile("troupe_leaderboard.*" + newerVersion)
	}
}

func (u *upgrade) finish(p phase) {
	if p.refusesBoards {
		u.awaitLoad(refused)
	} else {
		u.awaitLoad(scored)
	}
	u.checkLogs(p.name, false)
}

// The conditions need two results, because the first can come from a process that has ended.
func scored(before, now rivalCounts) bool  { return now.scores >= before.scores+2 }
func refused(before, now rivalCounts) bool { return now.refusals >= before.refusals+2 }

// awaitLoad waits until each steady player has received further messages and reminders, and each rival
// has traded, has been matched, and meets the condition for the leaderboard.
func (u *upgrade) awaitLoad(board func(before, now rivalCounts) bool) {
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
			if !plays || !board(before, now) {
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
