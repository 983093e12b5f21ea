// SPDX-License-Identifier: MIT

package compat

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib" // the driver pgx
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	mysqlstore "github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
)

// prefix is what the names of tables begin with in the dumps.
const prefix = "compat_"

// database is one that worlds are stored in.
type database struct {
	name     string
	variable string // has the address of the server
	// open returns a store, whose tables begin with prefix.
	open func(ctx context.Context, address, prefix string) (orm.Store, error)
	// driver is the name for database/sql, and schema is the SQL expression for the schema of the tables.
	driver, schema string
	run            func(ctx context.Context, address, text string) error
}

var databases = []database{
	{
		name: "bolt",
		open: func(_ context.Context, address, _ string) (orm.Store, error) {
			return bolt.Open(address, bolt.Options{})
		},
	},
	{
		name: "postgres", variable: "TROUPE_TEST_POSTGRES",
		open: func(ctx context.Context, address, prefix string) (orm.Store, error) {
			return postgres.Open(ctx, address, postgres.Options{Prefix: prefix})
		},
		driver: "pgx", schema: "current_schema()",
		run: runOnPostgres,
	},
	{
		name: "mariadb", variable: "TROUPE_TEST_MYSQL",
		open: func(_ context.Context, address, prefix string) (orm.Store, error) {
			return mysqlstore.Open(address, mysqlstore.Options{Prefix: prefix})
		},
		driver: "mysql", schema: "database()",
		run: func(ctx context.Context, address, text string) error {
			cfg, err := mysql.ParseDSN(address)
			if err != nil {
				return err
			}
			cfg.MultiStatements = true
			db, err := sql.Open("mysql", cfg.FormatDSN())
			if err != nil {
				return err
			}
			_, err = db.ExecContext(ctx, text)
			return errors.Join(err, db.Close())
		},
	},
}

func runOnPostgres(ctx context.Context, address, text string) error {
	conn, err := pgx.Connect(ctx, address)
	if err != nil {
		return err
	}
	_, err = conn.PgConn().Exec(ctx, text).ReadAll()
	return errors.Join(err, conn.Close(ctx))
}

// restore brings a stored database back and returns where it is.
func (d database) restore(t *testing.T, dir string) (address, tables string) {
	if d.variable == "" {
		address = filepath.Join(t.TempDir(), "world.db")
		if err := os.WriteFile(address, gunzip(t, filepath.Join(dir, d.name+".db.gz")), 0o644); err != nil {
			t.Fatal(err)
		}
		return address, ""
	}
	address = serverOf(t, d)
	tables = prefix + strings.ToLower(rand.Text()[:8]) + "_"
	t.Cleanup(func() { require.NoError(t, d.drop(address, tables)) })
	text, err := os.ReadFile(filepath.Join(dir, d.name+".sql"))
	if err == nil {
		err = d.run(t.Context(), address, strings.ReplaceAll(string(text), prefix, tables))
	}
	if err != nil {
		t.Fatal(err)
	}
	return address, tables
}

// drop removes all tables whose names begin with a prefix, including those that a later version has added.
func (d database) drop(address, prefix string) error {
	db, err := sql.Open(d.driver, address)
	if err != nil {
		return err
	}
	defer db.Close()
	rows, err := db.Query("select table_name from information_schema.tables where table_schema = " + d.schema + " and table_name like '" + prefix + "%'")
	if err != nil {
		return err
	}
	defer rows.Close()
	var tables []string
	for rows.Next() {
		var table string
		if err := rows.Scan(&table); err != nil {
			return err
		}
		tables = append(tables, table)
	}
	if err := rows.Err(); err != nil {
		return err
	}
	_, err = db.Exec("drop table " + strings.Join(tables, ", "))
	return err
}

func serverOf(t *testing.T, d database) string {
	address := os.Getenv(d.variable)
	if address == "" && os.Getenv("CI") != "" {
		t.Fatalf("%s is not set", d.variable)
	}
	if address == "" {
		t.Skipf("%s is not set", d.variable)
	}
	return address
}

func gunzip(t *testing.T, file string) []byte {
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func unpack(t *testing.T, file, dir string) {
	r := tar.NewReader(strings.NewReader(string(gunzip(t, file))))
	for {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.FileInfo().IsDir() {
			if err := os.MkdirAll(path, 0o755); err != nil {
				t.Fatal(err)
			}
			continue
		}
		data, err := io.ReadAll(r)
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

func storedVersions(t *testing.T, pattern string) []string {
	versions, err := filepath.Glob(pattern)
	if err != nil || len(versions) == 0 {
		t.Fatal("there is no stored world", err)
	}
	return versions
}

// isShared reports whether several processes can open the database. Only such a database has a lease and the queue's backup.
func (d database) isShared() bool { return d.variable != "" }
