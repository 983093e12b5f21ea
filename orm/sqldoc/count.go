// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

var _ orm.CountStore = (*Store)(nil)

// Count returns the SELECT statement that counts the matching rows, and its parameters.
func (s *Statements) Count(where []orm.Condition) (string, []any, error) {
	f := finder{s: s}
	f.sql.WriteString("SELECT COUNT(*)")
	err := f.from(where)
	return f.sql.String(), f.args, err
}

// Count implements orm.CountStore.
func (s *Store) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (n int64, err error) {
	st := s.statements(t)
	query, args, err := st.Count(where)
	if err != nil {
		return 0, err
	}
	err = s.query(ctx, share.Scan(t, where), func(read func(...any) error) error { return read(&n) }, query, args...)
	return n, s.fail(st, err)
}
