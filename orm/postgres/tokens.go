// SPDX-License-Identifier: MIT

package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// Tokens implements orm.Store.
func (s *Store) Tokens(ctx context.Context, t *orm.Table, after string, limit int) (found []orm.Row, err error) {
	st := s.statements(t)
	err = s.query(ctx, share.Tokens(t, limit), func(conn *pgx.Conn) error {
		rows, err := conn.Query(ctx, st.TokenPage(limit), after)
		if err != nil {
			return err
		}
		found, err = pgx.CollectRows(rows, func(r pgx.CollectableRow) (row orm.Row, err error) {
			row.Key, row.Token, err = sqldoc.ReadToken(r.Scan)
			return row, err
		})
		return err
	})
	return found, fail(st, err)
}

// ClearTokens implements orm.Store.
func (s *Store) ClearTokens(ctx context.Context, t *orm.Table, first, last string) error {
	st := s.statements(t)
	return fail(st, s.repeat(ctx, s.saves, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, st.ClearTokens(), first, last)
		return err
	}))
}
