// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// TestModelOfRestores pays gold with durable messages and reminders on a standalone node, and makes backups at
// random moments. The node stops or crashes. It then restarts, or its database is restored from any of the backups,
// with the present, no, earlier or foreign files of the queue. Some restores follow a start on the wrong backup
// or on an empty database. Each gift that the database in use has paid takes effect exactly once, and no other does.
//
// A seed selects the actions, but not the schedule of the goroutines. A run that fails prints its actions. For PostgreSQL:
//
//	go test -overlay testdata/postgres.json -run TestPostgres
func TestModelOfRestores(t *testing.T) { testRestores(t, newEmbeddedDatabase, false) }

// TestModelOfRepairs is TestClusterRestores on one node in virtual time, where seeds are cheap and messages are purged.
func TestModelOfRepairs(t *testing.T) { testRestores(t, newEmbeddedDatabase, true) }

func testRestores(t *testing.T, newDatabase func(*testing.T) modelDatabase, asCluster bool) {
	testlevel.Landing(t, "a model")
	seeds := uint64(6)
	if testlevel.IsLong() {
		seeds = 48
	}
	for seed := range cmp.Or(*modelSeeds, seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			database := newDatabase(t)
			inVirtualTime(t, func(t *testing.T) {
				m := newRestoreModel(t, database, seed)
				m.game, m.isCluster = standaloneGame{m.world, asCluster}, asCluster
				if !asCluster {
					m.playForeignGame()
				}
				m.run()
			})
		})
	}
}

// TestClusterRestores is TestModelOfRestores on three voters. Their queue's files are either kept or lost. No gift
// takes effect twice, and the dead letters list each gift that the files took with them.
func TestClusterRestores(t *testing.T) {
	testlevel.Long(t, "three real nodes")
	for seed := range cmp.Or(*modelSeeds, 2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := newRestoreModel(t, newEmbeddedDatabase(t), seed)
			m.cfg.MaxBytes = 16 << 20
			m.game, m.isCluster, m.inRealTime = newClusterGame(m.world), true, true
			m.run()
		})
	}
}

const (
	restoreRounds = 5
	maxDelay      = 3 * time.Minute
	// shop is the program that sends gifts with Queue.As.
	shop = "shop"
)

var (
	players = []string{"ann", "bob", "cy", "dee"}
	// guests only pay, and often delete their documents.
	guests = []string{"guest1", "guest2", "guest3"}
)

type restoreModel struct {
	*world
	random     *rand.Rand
	database   modelDatabase
	game       deployment
	isCluster  bool // the database has no copy of the queue
	inRealTime bool
	began      time.Time
	raises     bool // the partitions are raised at random moments
	// raise numbers the raise of the database in use, and lastRaise the one whose streams the queue has. Both are 0 before it.
	raise, lastRaise int

	// accepted has the confirmed gifts of the database in use. A restore rolls it back.
	accepted []gift
	// lost has the IDs of the gifts that a cluster has listed as lost in the database in use.
	lost []int
	// soldWithFiles has the shop's gifts since the queue's files were last replaced. A restore of only the database keeps them.
	soldWithFiles []gift
	backups       []modelBackup
	lastID        int
	// These sets of IDs outlive a restore: the gifts of the shop, those that the operator has retried, and those
	// that were not sent in the order of their IDs.
	orders, retried, unordered map[int]bool

	// isRepaired is true if the model has settled since the last restore. reviewed has the dead letters of that moment,
	// and repairs the number of repairs in the log.
	isRepaired bool
	reviewed   map[string]bool
	repairs    int

	earlierFiles, foreignFiles string
}

type modelBackup struct {
	data     []byte
	accepted []gift
	lost     []int
	files    string // the queue's folder at the time
	raise    int
}

func newRestoreModel(t *testing.T, database modelDatabase, seed uint64) *restoreModel {
	cfg := Config{Keep: time.Minute, KeepDead: century, KeepHistory: century, Tries: 1000}
	if seed%2 == 1 {
		cfg.Tries = 6 // a failing handler produces dead letters
	}
	m := &restoreModel{
		world: newWorld(t, cfg), random: rand.New(rand.NewPCG(seed, 33)), database: database, began: time.Now(), raises: seed%3 == 2,
		orders: make(map[int]bool), retried: make(map[int]bool), unordered: make(map[int]bool),
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("actions and log:\n%s", &m.log)
		}
	})
	return m
}

func (m *restoreModel) run() {
	m.start()
	m.isRepaired = true
	for range restoreRounds {
		m.play(m.random.IntN(25))
		switch n := m.random.IntN(10); {
		case n < 3:
			if m.oneIn(2) {
				m.leaveUnreadOfDeleted()
			}
			m.end()
			m.note("restart")
			m.start()
		case n < 6:
			m.backUp()
			m.play(m.random.IntN(4))
			m.end()
			m.restore(len(m.backups) - 1)
		case n < 7 && len(m.backups) > 0:
			m.end()
			m.restore(m.random.IntN(len(m.backups)))
		case n < 9:
			m.restoreWrongBackupFirst()
		default:
			m.startOnEmptyDatabase()
		}
		if m.oneIn(2) {
			m.settle()
		}
	}
	m.settle()
	m.sleep(settleTime) // a rolled-back reminder would arrive
	m.settle()
}

func (m *restoreModel) note(format string, args ...any) {
	fmt.Fprintf(&m.log, "%9.3f %s\n", time.Since(m.began).Seconds(), fmt.Sprintf(format, args...))
}

// scale shortens a duration in real time.
func (m *restoreModel) scale(d time.Duration) time.Duration {
	if m.inRealTime {
		return min(d/5, 4*time.Second)
	}
	return d
}

func (m *restoreModel) sleep(d time.Duration) { time.Sleep(m.scale(d)) }

func (m *restoreModel) oneIn(n int) bool { return m.random.IntN(n) == 0 }

func anyOf[T any](m *restoreModel, from ...T) T { return from[m.random.IntN(len(from))] }

// playForeignGame leaves the queue's files of another game with the same actors, and with pending gifts.
func (m *restoreModel) playForeignGame() {
	m.note("another game")
	m.start()
	m.faults.Store(players[0], handlerFails)
	for _, to := range slices.Concat(players, players) {
		m.pay(payment{Gift: m.newGift(anyOf(m, players...), to)})
	}
	time.Sleep(anyOf(m, 0, 2500*time.Millisecond))
	m.game.stop()
	m.faults.Clear()
	m.database.restore(m.t, nil)
	m.foreignFiles, m.cfg.DataDir, m.accepted = m.cfg.DataDir, m.t.TempDir(), nil
	m.note("this game")
}

func (m *restoreModel) backUp() {
	m.note("backup %d", len(m.backups))
	var running orm.Store
	if m.node != nil {
		running = m.store
	}
	m.backups = append(m.backups, modelBackup{m.database.backUp(m.t, running), slices.Clone(m.accepted), slices.Clone(m.lost), m.cfg.DataDir, m.raise})
}

// end stops or crashes the node.
func (m *restoreModel) end() {
	if m.oneIn(2) {
		m.note("stop")
		m.game.stop()
	} else {
		m.note("crash")
		m.game.crash()
	}
	if !m.isCluster && (m.earlierFiles == "" || m.oneIn(3)) {
		m.earlierFiles = m.copyFiles(m.cfg.DataDir)
	}
}

func (m *restoreModel) copyFiles(from string) string {
	to := m.t.TempDir()
	require.NoError(m.t, os.CopyFS(to, os.DirFS(from)))
	return to
}

// restore replaces the database, and chooses the queue's files.
func (m *restoreModel) restore(backup int) {
	files := anyOf(m, "present", "present", "present", "present", "no", "no", "earlier", "foreign")
	if m.isCluster {
		files = anyOf(m, "present", "present", "no")
	}
	m.note("restore backup %d with %s files", backup, files)
	m.database.restore(m.t, m.backups[backup].data)
	m.accepted, m.lost, m.isRepaired = slices.Clone(m.backups[backup].accepted), slices.Clone(m.backups[backup].lost), false
	if files != "present" {
		m.soldWithFiles = nil
	}
	switch files {
	case "no":
		m.cfg.DataDir = m.t.TempDir()
	case "earlier":
		m.cfg.DataDir = m.copyFiles(m.earlierFiles)
	case "foreign":
		m.cfg.DataDir = m.copyFiles(m.foreignFiles)
	}
	m.start()
	m.raise = m.backups[backup].raise
	lacksPartitions := m.raise != 0 && m.raise != m.lastRaise
	if m.isCluster && (m.cfg.DataDir != m.backups[backup].files || lacksPartitions) {
		m.writeOffLosses()
	}
}

// restoreWrongBackupFirst runs the game on an older backup, until the operator notices.
func (m *restoreModel) restoreWrongBackupFirst() {
	m.backUp()
	m.play(m.random.IntN(8))
	if m.oneIn(2) {
		m.leavePending()
	}
	if m.oneIn(2) {
		m.backUp()
		m.end()
	} else { // the right data is the database as the node has left it
		m.end()
		m.backUp()
	}
	right := len(m.backups) - 1
	m.restore(m.random.IntN(right))
	m.pause()
	m.play(m.random.IntN(6))
	m.end()
	m.restore(right)
}

// startOnEmptyDatabase must be refused, and destroy nothing if the operator insists. The operator then returns to the game's database.
func (m *restoreModel) startOnEmptyDatabase() {
	m.leavePending()
	m.end()
	m.backUp()
	m.database.restore(m.t, nil)
	for range 1 + m.random.IntN(2) { // a supervisor restarts the process
		m.note("start on an empty database")
		require.ErrorIs(m.t, m.setUp(), errEmptyDatabase)
		m.game.stop()
	}
	if m.oneIn(2) && !m.isCluster {
		m.note("start with -start-empty")
		require.ErrorIs(m.t, m.setUp(), errEmptyDatabase)
		m.game.start()
		m.pause()
		m.end()
	}
	m.note("return to the game's database")
	m.database.restore(m.t, m.backups[len(m.backups)-1].data)
	m.isRepaired = false
	m.start()
}

func (m *restoreModel) start() {
	require.NoError(m.t, m.setUp())
	m.game.start()
}

func (m *restoreModel) setUp() error {
	m.store = m.database.open(m.t)
	return m.game.setUp()
}
