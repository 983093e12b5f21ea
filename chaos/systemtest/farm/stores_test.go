// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package main

import (
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	mysqldriver "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"
	mongodriver "go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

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

// newMongoDB starts a replica set with one member and with access control.
func newMongoDB(t *testing.T) string {
	program := os.Getenv("TROUPE_TEST_MONGOD")
	if program == "" {
		t.Skip("TROUPE_TEST_MONGOD is not set")
	}
	dir, port := t.TempDir(), proctest.ReservePorts(t, 1)
	group, addr, keyFile := proctest.ForTest(t), proctest.Addr(port), filepath.Join(dir, "key")
	require.NoError(t, os.WriteFile(keyFile, []byte(databasePassword), 0o600))
	_, err := group.Start(exec.Command(program, "--dbpath", dir, "--bind_ip", "127.0.0.1", "--port", fmt.Sprint(port), "--nounixsocket",
		"--replSet", "farm", "--keyFile", keyFile), "mongod")
	require.NoError(t, err)
	run := func(login string, command bson.D) {
		client, err := mongodriver.Connect(options.Client().ApplyURI("mongodb://" + login + addr).SetDirect(true))
		require.NoError(t, err)
		defer client.Disconnect(context.Background())
		require.NoError(t, group.Await(t.Context(), "mongod", patience, func() error {
			return client.Database("admin").RunCommand(t.Context(), command).Err()
		}))
	}
	createUser := func(name string, role any) bson.D {
		return bson.D{{Key: "createUser", Value: name}, {Key: "pwd", Value: databasePassword}, {Key: "roles", Value: bson.A{role}}}
	}
	run("", bson.D{{Key: "replSetInitiate", Value: bson.M{"_id": "farm", "members": bson.A{bson.M{"_id": 0, "host": addr}}}}})
	run("", createUser("owner", "root"))
	run("owner:"+databasePassword+"@", createUser("ann", bson.M{"role": fromManual(t, "operate/mongodb.md", "needs the role `(\\w+)`"), "db": "farm"}))
	return "mongodb://ann:" + databasePassword + "@" + addr + "/farm?replicaSet=farm&authSource=admin"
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
