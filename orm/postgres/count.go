// SPDX-License-Identifier: MIT

package postgres

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Count implements orm.CountStore.
func (s *Store) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (n int64, err error) {
	st := s.statements(t)
	query, args, err := st.Count(where)
	if err != nil {
		return 0, err
	}
	err = s.query(ctx, share.Scan(t, where), func(p *pgxpool.Pool) error { return p.QueryRow(ctx, query, args...).Scan(&n) })
	return n, fail(st, err)
}
