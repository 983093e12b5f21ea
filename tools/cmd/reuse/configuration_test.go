// SPDX-License-Identifier: MIT

//go:build linux && amd64

package main

import (
	"crypto/rand"
	"database/sql"
	"net/url"
	"os"
	"strings"
	"testing"
)

func server(t *testing.T, variable string) string {
	address := os.Getenv(variable)
	if address == "" && os.Getenv("CI") == "true" {
		t.Fatal(variable, "is not set")
	}
	if address == "" {
		t.Skip(variable, "is not set")
	}
	return address
}

// The server is real. A function in a schema of the test's own takes the place of its version.
func TestNewServerVersionRunsTheCheckAgain(t *testing.T) {
	t.Parallel()
	address, err := url.Parse(server(t, "TROUPE_TEST_POSTGRES"))
	if err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("pgx", address.String())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	schema := "reuse_" + strings.ToLower(rand.Text())
	execute := func(statement string) {
		if _, err := db.Exec(statement); err != nil {
			t.Fatal(err)
		}
	}
	execute("CREATE SCHEMA " + schema)
	defer execute("DROP SCHEMA " + schema + " CASCADE")
	query := address.Query()
	query.Set("search_path", schema+",pg_catalog")
	address.RawQuery = query.Encode()

	p := newProject(t, nil)
	p.env = append(p.env, "TROUPE_TEST_POSTGRES="+address.String(), "TROUPE_TEST_MYSQL="+server(t, "TROUPE_TEST_MYSQL"))
	p.expect(passed, "run", "true")
	p.expect(reused, "run", "true")
	execute("CREATE FUNCTION " + schema + ".version() RETURNS text AS $$ SELECT 'PostgreSQL 99' $$ LANGUAGE sql")
	p.expect(passed, "run", "true")
	p.expect(reused, "run", "true")
}

func TestUnknownServerVersionReusesNothing(t *testing.T) {
	t.Parallel()
	for _, variable := range []string{"TROUPE_TEST_MYSQL=root@unix(" + t.TempDir() + "/socket)/test", "TROUPE_TEST_MONGO=mongodb://127.0.0.1"} {
		p := newProject(t, nil)
		p.env = append(p.env, variable)
		p.expect(passed, "run", "true")
		contains(t, p.expect(passed, "run", "true"), "cannot reuse results")
	}
}
