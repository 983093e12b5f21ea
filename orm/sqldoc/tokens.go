// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/internal/sqlquery"
)

// TokenPage returns the statement of orm.Store.Tokens. Its parameter is the preceding key,
// and ReadToken reads its rows.
func (s *Statements) TokenPage(limit int) string {
	return fmt.Sprintf("SELECT %s FROM %s AS d WHERE doc_key > %s ORDER BY doc_key LIMIT %d",
		sqlquery.TokenColumns, s.Quoted(), s.Dialect.Param(1), limit)
}

// ClearTokens returns the statement of orm.Store.ClearTokens. Its parameters are the two keys.
func (s *Statements) ClearTokens() string {
	return fmt.Sprintf("UPDATE %s SET generation = 0, epoch = 0, seq = 0 WHERE doc_key >= %s AND doc_key <= %s AND generation <> 0",
		s.Quoted(), s.Dialect.Param(1), s.Dialect.Param(2))
}

// Tokens implements orm.Store.
func (s *Store) Tokens(ctx context.Context, t *orm.Table, after string, limit int) (rows []orm.Row, err error) {
	st := s.statements(t)
	err = s.query(ctx, share.Tokens(t, limit), func(read func(...any) error) error {
		key, token, err := ReadToken(read)
		rows = append(rows, orm.Row{Key: key, Token: token})
		return err
	}, st.TokenPage(limit), after)
	return rows, s.fail(st, err)
}

// ClearTokens implements orm.Store.
func (s *Store) ClearTokens(ctx context.Context, t *orm.Table, first, last string) error {
	st := s.statements(t)
	_, err := s.saves.ExecContext(ctx, st.ClearTokens(), first, last)
	return s.fail(st, err)
}
