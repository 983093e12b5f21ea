// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"database/sql"

	"github.com/troupe-go/troupe/orm/internal/bulk"
)

// withoutCurrent removes the tables that need no migration from list, with one request on the open connection of the
// heartbeats. Without that connection, or after an error, it returns list: the migration repeats the checks, and reports the error.
func (s *Store) withoutCurrent(ctx context.Context, list []*Statements) []*Statements {
	read, pool := bulk.Of(s.d).Catalog, s.opts.Heartbeats
	if read == nil || pool == nil || pool.Stats().OpenConnections == 0 {
		return list
	}
	catalog, err := read(ctx, pool, namesOf(list))
	if err != nil {
		return list
	}
	m := Migrator{Columns: catalog.Columns, Indexed: catalog.Indexed}
	outdated, err := m.Outdated(ctx, list)
	if err != nil {
		return list
	}
	for _, st := range list {
		st.empty.InspectCatalog(catalog)
	}
	return outdated
}

// checkEngine is bulk.Statements.CheckEngine, if the dialect has that.
func (s *Store) checkEngine(ctx context.Context, conn *sql.Conn, list []*Statements) error {
	check := bulk.Of(s.d).CheckEngine
	if check == nil || len(list) == 0 {
		return nil
	}
	return check(ctx, conn, namesOf(list))
}

func namesOf(list []*Statements) []string {
	names := make([]string, len(list))
	for i, st := range list {
		names[i] = st.Name
	}
	return names
}
