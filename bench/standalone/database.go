// SPDX-License-Identifier: MIT

// Package standalone has the code that the programs of the benchmark cases standalone/* and idle/* share.
// The programs are in its folders.
package standalone

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"

	"github.com/jackc/pgx/v5"
)

// WithPostgres calls f with the URL of a new database on TROUPE_TEST_POSTGRES, and then drops the
// database. It is proctest.Postgres for commands.
func WithPostgres(ctx context.Context, f func(database string) error) (err error) {
	server := os.Getenv("TROUPE_TEST_POSTGRES")
	if server == "" {
		return errors.New("TROUPE_TEST_POSTGRES is not set")
	}
	u, err := url.Parse(server)
	if err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, server)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	name := fmt.Sprint("bench_", rand.Uint64())
	_, err = conn.Exec(ctx, "CREATE DATABASE "+name+" TEMPLATE template0")
	if err != nil {
		return err
	}
	u.Path = "/" + name
	err = f(u.String())
	_, dropErr := conn.Exec(ctx, "DROP DATABASE "+name+" WITH (FORCE)")
	return errors.Join(err, dropErr)
}
