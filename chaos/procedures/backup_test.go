// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"fmt"
	"net"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

func TestRestoringPostgreSQL(t *testing.T) {
	t.Parallel()
	needProgram(t, "pg_restore")
	db, restored := proctest.Postgres(t, ""), proctest.Postgres(t, "")
	testRestore(t, "PostgreSQL", db, restored, strings.NewReplacer(
		"postgres://ann@db.example/game2", "'"+restored+"'", "postgres://ann@db.example/game", "'"+db+"'"))
}

func TestRestoringMySQL(t *testing.T) {
	t.Parallel()
	needProgram(t, "mysqldump")
	db, restored := proctest.MySQL(t), proctest.MySQL(t)
	arguments := func(url string) string {
		c, err := mysql.ParseDSN(strings.TrimPrefix(url, "mysql://"))
		require.NoError(t, err)
		host, port, err := net.SplitHostPort(c.Addr)
		require.NoError(t, err)
		return fmt.Sprintf("-h %s -P %s -u %s --password='%s' %s", host, port, c.User, c.Passwd, c.DBName)
	}
	testRestore(t, "MySQL", db, restored, strings.NewReplacer(
		"-h db.example -u admin -p game2", arguments(restored), "-h db.example -u ann -p game", arguments(db)))
}

func TestRestoringSQLite(t *testing.T) {
	t.Parallel()
	needProgram(t, "sqlite3")
	testRestore(t, "SQLite", "sqlite://game.db", "sqlite://game.db", strings.NewReplacer())
}

func needProgram(t *testing.T, name string) {
	skipIfShort(t)
	if _, err := exec.LookPath(name); err != nil {
		proctest.Missing(t, name+" is not installed")
	}
}

// testRestore types the two blocks under a heading of operate/backup.md: the backup while the game runs, and
// the restore after a crash. local puts the test's databases into the commands.
func testRestore(t *testing.T, heading, db, restored string, local *strings.Replacer) {
	f := newFleet(t, "n1")
	commands := blocks(t, "operate/backup.md", heading)
	require.Len(t, commands, 2)
	startOn := func(db string) {
		require.NoError(t, f.Launch("n1", "-db", db))
		require.NoError(t, f.Ready("n1"))
	}
	earn := func(player string) int64 {
		gold, err := f.dial(player).Earn(t.Context())
		require.NoError(t, err)
		return gold
	}

	startOn(db)
	require.EqualValues(t, 1, earn("ann"))
	load := f.startPayments(1)
	f.run("mygame queue partitions 4 -why test")
	backup := load.backUp(func() { f.run(local.Replace(commands[0])) })
	load.abandon()
	require.EqualValues(t, 2, earn("ann"))
	require.EqualValues(t, 1, earn("bob"))

	f.signal(syscall.SIGKILL, "n1")
	f.run(local.Replace(commands[1]))
	startOn(restored)
	require.EqualValues(t, 2, earn("ann"), "the backup has 1 gold")
	require.EqualValues(t, 1, earn("bob"), "the backup has no such player")
	require.Contains(t, f.run("mygame actor player/ann"), "Gold")
	backup.requireRestored()
}

// TestMachine types the commands of operate/systemd.md that follow the installation, and the first ones for an incident.
func TestMachine(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1")
	local := strings.NewReplacer(
		"/run/mygame/admin.sock", f.Socket("n1"), "/var/lib/mygame", f.DataDir("n1"), "/var/backups/mygame", "backups",
		"/usr/local/bin/mygame", "mygame", "2027-01-31-062500", "*")
	follow := func(guide, heading string) string { return f.run(local.Replace(blocks(t, guide, heading)[0])) }
	earn := func() int64 {
		gold, err := f.dial("ann").Earn(t.Context())
		require.NoError(t, err)
		return gold
	}

	f.Up("n1")
	require.Contains(t, follow("operate/systemd.md", "Check the server"), "uptime")
	require.EqualValues(t, 1, earn())
	load := f.startPayments(1)
	f.run("mygame queue partitions 4 -why test")
	backup := load.backUp(func() { follow("operate/systemd.md", "Back up") })
	load.abandon()
	require.EqualValues(t, 2, earn())
	follow("operate/systemd.md", "Restore")
	require.EqualValues(t, 2, earn(), "the backup has 1 gold")
	backup.requireRestored()
	f.run("mygame faults\nmygame calls\nmygame unsaved\nmygame restart player/ann -why test")
}
