// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package main

import (
	"database/sql"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	mysqldriver "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/internal/proctest"
)

const databasePassword = "secret"

// These functions create a database, and return the value of -db. Its user has only the privileges that the manual lists.

func newBolt(t *testing.T) string { return filepath.Join(t.TempDir(), "farm.db") }

func newSQLite(t *testing.T) string { return "sqlite://" + newBolt(t) }

func newPostgres(t *testing.T) string {
	owner := proctest.Postgres(t, "")
	u, err := url.Parse(owner)
	require.NoError(t, err)
	name := u.Path[1:]
	execute(t, "pgx", owner, "CREATE ROLE "+name+" LOGIN PASSWORD '"+databasePassword+"'")
	t.Cleanup(func() { execute(t, "pgx", owner, "DROP OWNED BY "+name, "DROP ROLE "+name) })
	execute(t, "pgx", owner, "REVOKE ALL ON DATABASE "+name+" FROM PUBLIC", "REVOKE ALL ON SCHEMA public FROM PUBLIC", grantsFor(t, "PostgreSQL", name))
	u.User = url.UserPassword(name, databasePassword)
	return u.String()
}

func newMySQL(t *testing.T) string {
	owner := strings.TrimPrefix(proctest.MySQL(t), "mysql://")
	cfg, err := mysqldriver.ParseDSN(owner)
	require.NoError(t, err)
	name := cfg.DBName
	execute(t, "mysql", owner, "CREATE USER "+name+" IDENTIFIED BY '"+databasePassword+"'")
	t.Cleanup(func() { execute(t, "mysql", owner, "DROP USER "+name) })
	execute(t, "mysql", owner, grantsFor(t, "MySQL", name))
	cfg.User, cfg.Passwd = name, databasePassword
	return "mysql://" + cfg.FormatDSN()
}

func newMongoDB(t *testing.T) string {
	return mongotest.StartReplicaSet(t).URL("farm", fromManual(t, "operate/mongodb.md", "needs the role `(\\w+)`"))
}

func newShardedMongoDB(t *testing.T) string {
	return mongotest.StartSharded(t, mongotest.Config{Shards: 2}).URL("farm")
}

// grantsFor returns the manual's statements for a database and a user that have the same name.
func grantsFor(t *testing.T, product, name string) string {
	grants := fromManual(t, "operate/databases.md", `(?m)^\| `+product+" \\|.*?`(GRANT [^`]+)`")
	return strings.NewReplacer("game", name, "ann", name).Replace(grants)
}

func fromManual(t *testing.T, page, pattern string) string {
	match := regexp.MustCompile(pattern).FindStringSubmatch(readSource(t, "docs/"+page))
	require.NotNil(t, match, "%s has no match for %s", page, pattern)
	return match[1]
}

func execute(t *testing.T, driver, dsn string, statements ...string) {
	db, err := sql.Open(driver, dsn)
	require.NoError(t, err)
	defer db.Close()
	for _, statement := range statements {
		_, err := db.Exec(statement)
		require.NoError(t, err, statement)
	}
}
