// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/internal/querytest"
)

func TestConcurrentReads(t *testing.T) {
	testConcurrentReads(t, openWith(t, dsn(t), Options{LoadConns: 4}))
}

func testConcurrentReads(t *testing.T, s *Store) {
	session, err := pgx.Connect(t.Context(), dsn(t))
	require.NoError(t, err)
	defer session.Close(context.Background())
	querytest.Reads{
		Store: s,
		Exec: func(statement string) {
			_, err := session.Exec(t.Context(), strings.ReplaceAll(statement, "%s", s.opts.Prefix+"player"))
			require.NoError(t, err)
		},
		Lock: "BEGIN; LOCK TABLE %s", Unlock: "COMMIT", AllowNull: "ALTER TABLE %s ALTER seq DROP NOT NULL",
		Requests: func() int64 { return s.loads.Stat().AcquireCount() },
	}.Run(t)
}
