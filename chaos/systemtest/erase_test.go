// SPDX-License-Identifier: MIT

package systemtest

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

func command(t *testing.T, input string, name string, args ...string) string {
	t.Helper()
	var errs bytes.Buffer
	cmd := exec.Command(name, args...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), &errs
	out, err := cmd.Output()
	require.NoError(t, err, "%s\n%s%s", name, out, &errs)
	return string(out)
}

// need skips a test that cannot run, except in CI.
func need(t *testing.T, what string, have bool) {
	t.Helper()
	testlevel.Long(t, "uses "+what)
	if !have && os.Getenv("CI") != "true" {
		t.Skip("needs " + what)
	}
	require.True(t, have, "the test needs %s", what)
}

func psql(t *testing.T, url, sql string) string {
	t.Helper()
	return command(t, sql, "psql", "-qAt", "-v", "ON_ERROR_STOP=1", url)
}

// newDatabase returns the URL of an empty database on PostgreSQL.
func newDatabase(t *testing.T) string {
	t.Helper()
	admin := os.Getenv("TROUPE_TEST_POSTGRES")
	need(t, "TROUPE_TEST_POSTGRES", admin != "")
	name := fmt.Sprint("accounts_", time.Now().UnixNano())
	address, query, _ := strings.Cut(admin, "?")
	psql(t, admin, "CREATE DATABASE "+name)
	t.Cleanup(func() { psql(t, admin, "DROP DATABASE "+name+" WITH (FORCE)") })
	return address[:strings.LastIndex(address, "/")+1] + name + "?" + query
}

// TestDumpAfterDeletion searches a dump of PostgreSQL and the log, also after a restore.
func TestDumpAfterDeletion(t *testing.T) {
	database, dir := newDatabase(t), t.TempDir()
	run := func() *game {
		return start(t, account.Config{Grace: time.Second}, func(cfg *server.Config) {
			cfg.Database, cfg.DataDir = database, dir
			cfg.Admin.Audit = skipEdits(cfg.Node.Logger)
			cfg.Parts = append(cfg.Parts, postgres.Part(postgres.Options{}), mq.Part(mq.Config{}), history.Part(history.Config{}), console.Part(console.Config{}))
		})
	}
	dump := func() string { return strings.ToLower(command(t, "", "pg_dump", "--clean", database)) }
	erased := func(g *game) {
		until(t, "the erasure", func() bool { return g.admin("GET", "accounts/erased", nil) != "[]" })
		g.stop()
		require.Contains(t, dump(), "bystander")
		for where, text := range map[string]string{"database": dump(), "log": g.out.String()} {
			for _, personal := range []string{"zebulon", "quagga", "mail.test"} {
				require.False(t, strings.Contains(strings.ToLower(text), personal), "the %s has %q", where, personal)
			}
		}
	}

	g := run()
	device := g.device()
	id := g.do(device, "register", request{Name: "Zebulon", Email: "quagga@mail.test", Password: password}).ID
	g.introduce(id)
	g.introduce(g.do(g.device(), "register", request{Name: "Bystander", Password: password}).ID)
	require.GreaterOrEqual(t, strings.Count(dump(), "zebulon"), 3, "the account, the player and the history")
	edit := fields{"ref": fmt.Sprint("player/", id), "field": "Name", "old": "Zebulon", "new": "Zebulon II"}
	require.Equal(t, "{}", g.admin("POST", "api/edit", edit), "puts the name into the audit table")
	backup := command(t, "", "pg_dump", "--clean", database)
	session := g.play(device)
	g.do(device, "delete", request{Password: password})
	<-session.Done()
	erased(g)

	var lines string
	for line := range strings.Lines(g.out.String()) {
		if strings.Contains(line, "account: erased") {
			lines += line
		}
	}
	psql(t, database, backup)
	g = run()
	g.do(g.device(), "signin", request{Name: "zebulon", Password: password})
	require.JSONEq(t, `{"deleted":1,"gone":0}`, g.admin("POST", "accounts/erase-again", fields{"list": lines}))
	erased(g)
}

// skipEdits logs the audit entries except for edits, whose values no erasure can remove from a log.
func skipEdits(log *slog.Logger) func(context.Context, admin.Entry) error {
	return func(_ context.Context, e admin.Entry) error {
		if e.Do != "edit" {
			log.Info("audit", "entry", e)
		}
		return nil
	}
}
