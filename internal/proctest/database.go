// SPDX-License-Identifier: MIT

package proctest

import (
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"strings"
	"testing"
)

// Missing skips a test that lacks a server or a program. With CI=true, the test fails instead.
func Missing(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("CI") == "true" {
		t.Fatal(reason)
	}
	t.Skip(reason)
}

// Postgres creates a database on TROUPE_TEST_POSTGRES for the duration of the test, and returns its URL.
// The database is a copy of the one at the URL template, if set. The caller imports the SQL driver pgx.
func Postgres(t testing.TB, template string) string {
	t.Helper()
	s, from := findServer(t, "pgx", "TROUPE_TEST_POSTGRES"), "template0"
	if template != "" {
		from = strings.TrimPrefix(parseURL(t, template).Path, "/")
	}
	u := parseURL(t, s.dsn)
	u.Path = "/" + s.create(t, "TEMPLATE "+from, "WITH (FORCE)")
	return u.String()
}

// MySQL creates a database on TROUPE_TEST_MYSQL for the duration of the test, and returns the value
// for the flag -db. The caller imports the SQL driver mysql.
func MySQL(t testing.TB) string {
	t.Helper()
	s := findServer(t, "mysql", "TROUPE_TEST_MYSQL")
	nameAt := strings.LastIndex(s.dsn, "/") + 1
	db := "mysql://" + s.dsn[:nameAt] + s.create(t, "", "")
	if _, parameters, ok := strings.Cut(s.dsn[nameAt:], "?"); ok {
		db += "?" + parameters
	}
	return db
}

type sqlServer struct{ driver, dsn string }

func findServer(t testing.TB, driver, variable string) sqlServer {
	t.Helper()
	dsn := os.Getenv(variable)
	if dsn == "" {
		Missing(t, variable+" is not set")
	}
	return sqlServer{driver, dsn}
}

func (s sqlServer) create(t testing.TB, createOptions, dropOptions string) (name string) {
	t.Helper()
	name = fmt.Sprint("proctest_", rand.Uint64())
	s.exec(t, "CREATE DATABASE "+name+" "+createOptions)
	t.Cleanup(func() { s.exec(t, "DROP DATABASE "+name+" "+dropOptions) })
	return name
}

func (s sqlServer) exec(t testing.TB, statement string) {
	t.Helper()
	db, err := sql.Open(s.driver, s.dsn)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec(statement)
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

func parseURL(t testing.TB, text string) *url.URL {
	t.Helper()
	u, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return u
}
