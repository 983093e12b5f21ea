// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/reads"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// Read implements orm.FenceLater. Concurrent reads of a table share a round trip.
func (s *Store) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	return s.batcher.Read(ctx, t, key)
}

func (s *Store) readOne(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	st := s.statements(t)
	var row orm.Row
	read := func(scan func(...any) error) (err error) {
		row, err = sqldoc.ReadRow(scan)
		return err
	}
	err := s.repeat(ctx, s.loads, func(conn *pgx.Conn) error { return s.queryRow(ctx, conn, read, st.read, key) })
	if errors.Is(err, pgx.ErrNoRows) {
		return orm.Row{Key: key}, nil
	}
	return row, fail(st, err)
}

// readManySQL has the keys and the size limit as its parameters. The subquery hides the number of keys, so that
// the server does not plan each call again. LIMIT makes it look up each key, instead of scanning the table.
func readManySQL(quotedTable string) string {
	return "SELECT d.* FROM unnest((SELECT $1::text[])) AS k, LATERAL (SELECT " + reads.Columns("$2") +
		" FROM " + quotedTable + " WHERE doc_key = k LIMIT 1) AS d"
}

func (s *Store) readMany(ctx context.Context, t *orm.Table, keys []string, maxSize int) (reads.Rows, error) {
	st, found := s.statements(t), make(reads.Rows, len(keys))
	err := s.repeat(ctx, s.loads, func(conn *pgx.Conn) error {
		clear(found)
		return s.exchange(ctx, conn, &command{sql: st.readMany, args: []any{keys, maxSize}, each: found.Add})
	})
	return found, fail(st, err)
}
