// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

const allVoting = "n1 voting, n2 voting, n3 voting"

// startGame runs three voters with the certificates of operate/certificates.md, and connects players.
func startGame(t *testing.T, names ...string) (*fleet, *crowd) {
	f := newFleet(t, names...)
	f.follow("operate/certificates.md", "Creating certificates")
	f.Up(names[:3]...)
	f.awaitVoters(allVoting)
	f.awaitQueue()
	return f, f.connect(6)
}

func TestChangingVoters(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3", "n4", "n5")
	require.Contains(t, f.follow("operate/voters.md", "Listing the voters"), "The cluster can lose 1 more.")
	f.refused(`mygame voters remove n3 -why test`, `"n3" is running`)
	f.refused(`mygame voters remove n33 -why test`, `"n33" is not a voter`)
	f.refused(`mygame voters add n4`, "a reason is needed")
	f.run("rm certs/n[45].*; mygame certs issue n4 n5 -roles voter,game")

	f.signal(syscall.SIGTERM, "n3")
	require.NoError(t, os.WriteFile(filepath.Join(f.DataDir("n3"), "raft.db"), make([]byte, 1<<16), 0o600))
	require.ErrorContains(t, f.TryUp("n3"), "mygame voters replace n3 n3")
	f.follow("operate/voters.md", "A voter's data is damaged")
	f.awaitVoters(allVoting)
	require.NoError(t, players.settle())

	f.loseDisk("n3")
	f.awaitVoters("n1 voting, n2 voting, n3 down")
	require.ErrorContains(t, f.TryUp("n3"), "mygame voters replace n3 n3")
	t.Log("calls that the crash has failed:", players.settle())
	begun := time.Now()
	require.Regexp(t, `n4 +\S+ +voting`, f.follow("operate/voters.md", "Replacing a voter"))
	t.Log("the replacement took", time.Since(begun))
	require.Regexp(t, `action completed.* do="voters replace" why="disk lost" detail="n3 n4"`, f.Log("n1"))

	// The new voter keeps its vote through a restart, the old one gets none, and so any voter can restart.
	f.run("systemctl restart mygame # on n4\nsystemctl start mygame # on n3\nsystemctl restart mygame # on n2\nsystemctl start mygame # on n5")
	f.awaitVoters("n1 voting, n2 voting, n4 voting")
	require.NoError(t, players.settle())
	f.awaitQueue()

	addAndRemove := blocks(t, "operate/voters.md", "Adding and removing voters")
	f.run(addAndRemove[0])
	f.awaitVoters("n1 voting, n2 voting, n4 voting, n5 voting")
	f.run(addAndRemove[1])
	f.awaitVoters("n1 voting, n2 voting, n4 voting")
	f.Up("n5")
	f.awaitVoters("n1 voting, n2 voting, n4 voting")
	require.NoError(t, players.settle())

	// Through a node without a vote.
	hold := blocks(t, "operate/rolling-upgrade.md", "Rolling back")
	f.run(strings.TrimSpace(hold[0]) + " # on n5")
	out := f.run(hold[1])
	require.Contains(t, out, "held until the upgrade is confirmed")
	require.Contains(t, f.run("mygame upgrade"), "not held")

	f.follow("operate/certificates.md", "Renewing certificates")
	f.run("systemctl restart mygame # on n4\nmygame reindex -why test")
	f.run("mygame check-restart")
	f.refused("mygame queue remove-group mailer purchase -why test", "nothing was removed")
	f.awaitVoters("n1 voting, n2 voting, n4 voting")
	require.NoError(t, players.settle())
}

func TestRecoveringAndAdopting(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3", "n4")
	f.refused("mygame recover $FLAGS # on n1", "the node is running")
	f.refused("mygame adopt $FLAGS # on n4", "has a quorum")
	f.refused("mygame dev-copy -db "+f.Database, "is writing to the database")

	// n2 loses its disk. n3 is given up too, and comes back later with its old log.
	f.loseDisk("n2")
	f.signal(syscall.SIGKILL, "n3")
	f.awaitVoters("n1 voting, n2 down, n3 down")
	require.Contains(t, f.run("mygame voters"), "The quorum is lost")
	f.refused("mygame voters remove n2 -why test", "1 voters vote, and 2 are needed")
	f.refused("mygame recover $FLAGS # on n3", "still running, and could form a second cluster: n1")

	steps := strings.SplitAfterN(blocks(t, "incidents/recovery.md", "Recovering from a lost quorum")[0], "# on n1\n", 2)
	stop, _, _ := strings.Cut(steps[0], "\n")
	f.run(stop)
	out, err := f.try("mygame recover $FLAGS # on n1", "no")
	require.Error(t, err)
	require.Contains(t, out, "nothing was changed")
	f.refused("mygame recover $FLAGS </dev/null # on n1", "add -yes")
	require.Contains(t, f.run("mygame recover $FLAGS -dry-run # on n3"), "The Raft log of n3 ends at term")
	require.Contains(t, f.run(steps[0]), "The generation is 2.")
	f.refused("mygame recover $FLAGS # on n3", "already recovered on another node")
	f.refused("mygame adopt $FLAGS # on n2", "second cluster")
	f.run(steps[1])
	f.awaitVoters(allVoting)
	t.Log("calls that failed without a quorum:", players.settle() != nil)
	f.awaitQueue()
	f.run("systemctl restart mygame # on n1")
	require.NoError(t, players.settle())

	f.loseDisk(f.Names...)
	require.NoError(t, f.Launch("n1", "-join-timeout", "1s"))
	require.NoError(t, f.Launch("n2", "-join-timeout", "1s"))
	require.ErrorContains(t, f.Ready("n1"), "run the command adopt")
	require.Contains(t, f.follow("incidents/recovery.md", "Using a database with a new cluster"), "The generation is 3.")
	f.awaitVoters(allVoting)
	t.Log("calls that failed without a cluster:", players.settle() != nil)
	f.awaitQueue()

	players.stop()
	f.signal(syscall.SIGTERM, f.Names...)
	copied, dev := proctest.Postgres(t, f.Database), newFleet(t, "dev")
	lines := strings.Split(strings.ReplaceAll(blocks(t, "operate/staging.md", "Using a cluster's database on a standalone node")[0], "postgres://localhost/copy", copied), "\n")
	dev.run(lines[0])
	require.NoError(t, dev.Launch("dev", strings.Fields(lines[1])[1:]...))
	require.NoError(t, dev.Ready("dev"))
	gold, err := dev.dial("p0").Earn(t.Context())
	require.NoError(t, err)
	require.Greater(t, gold, players.players[0].gold.Load())
	dev.awaitQueue()
}

func TestBackingUpTheEmbeddedStore(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1")
	f.Up("n1")
	players := f.connect(3)
	before := players.players[0].gold.Load()
	f.follow("operate/backup.md", "Backing up the database")
	after := players.players[0].gold.Load()
	require.NoError(t, players.settle())
	f.refused("mygame backup n1/mygame.db", "exists")

	players.stop()
	f.run("systemctl stop mygame\ncp monday.db n1/mygame.db\nsystemctl start mygame")
	gold, err := f.dial("p0").Earn(t.Context())
	require.NoError(t, err)
	require.Greater(t, gold, before)
	require.LessOrEqual(t, gold, after+2, "one call may have been under way")
}

// TestKubernetes checks the effects on the game. TestControlPlane in docs checks those on Kubernetes.
func TestKubernetes(t *testing.T) {
	t.Parallel()
	const voting = "game-0 voting, game-1 voting, game-2 voting"
	f := newFleet(t, "game-0", "game-1", "game-2", "game-3", "game-4")
	f.follow("operate/kubernetes.md", "Certificates")
	f.run("kubectl scale statefulset game --replicas=5")
	require.NoError(t, f.Ready(f.Names...))
	players := f.connect(6)
	f.run("touch game.yaml")
	f.follow("operate/kubernetes.md", "Rolling upgrades")
	require.NoError(t, players.settle())

	f.loseDisk("game-1")
	f.awaitVoters("game-0 voting, game-1 down, game-2 voting")
	t.Log("calls that the crash has failed:", players.settle())
	f.follow("operate/kubernetes.md", "A volume is lost")
	f.awaitVoters(voting)
	require.NoError(t, players.settle())
	f.awaitQueue()

	f.loseDisk("game-1", "game-2")
	require.Contains(t, f.follow("operate/kubernetes.md", "The quorum is lost"), "The generation is 2.")
	require.NoError(t, f.Ready(f.Names...))
	f.awaitVoters(voting)
	t.Log("calls that failed without a quorum:", players.settle() != nil)
	f.awaitQueue()

	// Another voter survives, and the operator repeats a script that has stopped after the command.
	f.run("kubectl exec game-2 -- mygame check-restart")
	f.loseDisk("game-0", "game-1")
	script := strings.Replace(blocks(t, "operate/kubernetes.md", "The quorum is lost")[0], "survivor=0", "survivor=2", 1)
	interrupted, _, _ := strings.Cut(script, "kubectl logs")
	f.run(interrupted)
	f.run(script)
	require.NoError(t, f.Ready(f.Names...))
	f.awaitVoters(voting)
	t.Log("calls that failed without a quorum:", players.settle() != nil)
	f.awaitQueue()
}

// TestRecoveringOnNewMachines: the lost voters do not come back.
func TestRecoveringOnNewMachines(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3", "n4", "n5")
	f.run("rm certs/n[45].*; mygame certs issue n4 n5 -roles voter,game")
	f.loseDisk("n2", "n3")
	f.run(`systemctl stop mygame # on n1
mygame recover $FLAGS -yes # on n1
systemctl start mygame # on n1
mygame voters replace n2 n4 -why test
mygame voters replace n3 n5 -why test
systemctl start mygame # on n4
systemctl start mygame # on n5`)
	f.awaitVoters("n1 voting, n4 voting, n5 voting")
	t.Log("calls that failed without a quorum:", players.settle() != nil)
	f.awaitQueue()

	f.loseDisk(f.Names...)
	f.run(`mygame adopt $FLAGS -yes # on n2
systemctl start mygame # on n2
mygame voters remove n1 -why test
systemctl start mygame # on n3`)
	f.awaitVoters("n2 voting, n3 voting")
	t.Log("calls that failed without a cluster:", players.settle() != nil)
	f.awaitQueue()
}

// TestRotatingTheTokenKey gives the nodes the files of the table in operate/security.md.
func TestRotatingTheTokenKey(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3")
	guide, err := os.ReadFile(filepath.Join("..", "..", "docs", "operate/security.md"))
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(guide), "## Rotating the token key\n")
	steps := regexp.MustCompile(`(?m)^\| \d \|(.*)\|$`).FindAllStringSubmatch(section, -1)
	require.Len(t, steps, 3)
	toFile := strings.NewReplacer("`", "", "|", "\n", "SECRET", strings.TrimSpace(f.run("openssl rand -hex 32")))
	for _, step := range steps {
		require.NoError(t, os.WriteFile(filepath.Join(f.Dir, "keys"), []byte(toFile.Replace(step[1])), 0o600))
		for _, name := range f.Names {
			f.signal(syscall.SIGTERM, name)
			require.NoError(t, f.Launch(name, "-token-keys", "keys"))
			f.run("mygame check-restart # on " + name)
		}
		require.NoError(t, players.settle())
	}
	_, err = f.dial("late").Earn(t.Context())
	require.NoError(t, err)
}
