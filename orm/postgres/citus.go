// SPDX-License-Identifier: MIT

// The refusal of the tables that Citus has placed on its workers. Citus commits each statement of a pipeline by
// itself, and a read can miss a commit that it has acknowledged.

package postgres

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// hasCitus is true if the database has the extension. Without it, selectDistributed would fail.
const hasCitus = "to_regclass('pg_dist_partition') IS NOT NULL"

// selectDistributed returns those of the tables $1 that are distributed by a column or by their schema, or are
// reference tables. The other rows of pg_dist_partition are local tables that Citus manages.
const selectDistributed = `SELECT DISTINCT name
FROM unnest($1::text[]) AS name JOIN pg_dist_partition p ON p.logicalrelid = to_regclass(quote_ident(name))
WHERE p.partmethod <> 'n' OR p.repmodel = 't' OR p.colocationid <> 0 ORDER BY name`

// askCitus returns a refusal if one of the tables, or that of the heartbeats, is distributed. The database must have Citus.
func (s *Store) askCitus(ctx context.Context, conn *pgx.Conn, list []*sqldoc.Statements) (refusal, err error) {
	s.engine.CanDistribute.Store(true)
	rows, err := conn.Query(ctx, selectDistributed, append(namesOf(list), s.opts.Prefix+identity.Table))
	if err != nil {
		return nil, err
	}
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil || len(names) == 0 {
		return nil, err
	}
	return fmt.Errorf("%w: Citus has distributed %s, so a failure could save half of a trade; keep the tables local, as with SELECT undistribute_table('%s'), or %s",
		orm.ErrConfig, strings.Join(names, ", "), names[0], conns.EngineRemedy), nil
}

// askEngine is conns.Engine.Ask.
func (s *Store) askEngine(ctx context.Context) (refusal, err error) {
	var list []*sqldoc.Statements
	for _, st := range s.tables.Range {
		list = append(list, st.(*statements).Statements)
	}
	err = s.repeat(ctx, s.reserved, func(conn *pgx.Conn) error {
		var citus bool
		err := conn.QueryRow(ctx, "SELECT "+hasCitus).Scan(&citus)
		if err == nil && citus {
			refusal, err = s.askCitus(ctx, conn, list)
		}
		return err
	})
	return refusal, err
}
