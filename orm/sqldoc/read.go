// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/reads"
)

// Read returns the statement that reads the row of one key.
func (s *Statements) Read() string {
	return "SELECT doc_key, generation, epoch, seq, schema_version, data FROM " + s.Quoted() +
		" WHERE doc_key = " + s.Dialect.Param(1)
}

// preparedRead is the key of Read among the prepared statements.
const preparedRead = -1

// Read implements orm.FenceLater. In the MySQL family, concurrent reads of a table share a round trip.
func (s LaterStore) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	if s.batcher != nil {
		return s.batcher.Read(ctx, t, key)
	}
	return s.readOne(ctx, t, key)
}

func (s *Store) readOne(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	if err := s.readers.enter(ctx); err != nil {
		return orm.Row{}, err
	}
	defer s.readers.leave(ctx)
	st := s.statements(t)
	row, err := s.readRow(ctx, st, key)
	if errors.Is(err, sql.ErrNoRows) {
		return orm.Row{Key: key}, nil
	}
	return row, s.fail(st, err)
}

func (s *Store) readRow(ctx context.Context, st *Statements, key string) (orm.Row, error) {
	if s.isHeartbeat(ctx) {
		return ReadRow(s.opts.Heartbeats.QueryRowContext(ctx, st.Read(), key).Scan)
	}
	stmt, err := st.preparedOn(ctx, s.reads, preparedRead, func(int) string { return st.Read() })
	if err != nil {
		return orm.Row{}, err
	}
	return ReadRow(stmt.QueryRowContext(ctx, key).Scan)
}

// newBatcher returns nil for a database that may not understand the SQL of readMany.
func (s *Store) newBatcher() *reads.Batcher {
	isMySQL := s.d.KeyHint != ""
	if !isMySQL {
		return nil
	}
	return reads.New(reads.Database{
		One: s.readOne, Many: s.readMany,
		Conns: func() int { return s.reads.Stats().MaxOpenConnections },
	})
}

// readMany sends the keys as literals, so that a connection does not prepare a statement for each number of keys.
func (s *Store) readMany(ctx context.Context, t *orm.Table, keys []string, maxSize int) (reads.Rows, error) {
	if err := s.readers.enter(ctx); err != nil {
		return nil, err
	}
	defer s.readers.leave(ctx)
	literals := make([]string, len(keys))
	for i, key := range keys {
		literals[i] = "x'" + hex.EncodeToString([]byte(key)) + "'"
	}
	st, found := s.statements(t), make(reads.Rows, len(keys))
	query := "SELECT " + reads.Columns(strconv.Itoa(maxSize)) + " FROM " + st.Quoted() + s.d.KeyHint +
		" WHERE doc_key IN (" + strings.Join(literals, ", ") + ")"
	err := scan(ctx, s.reads, found.Add, query)
	return found, s.fail(st, err)
}
