// SPDX-License-Identifier: MIT

package postgres

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// dialect returns the SQL syntax of PostgreSQL.
func dialect() *sqldoc.Dialect {
	d := &sqldoc.Dialect{
		Name:  "postgres",
		Quote: func(ident string) string { return `"` + ident + `"` },
		Param: func(n int) string { return "$" + strconv.Itoa(n) },
		Key:   `text COLLATE "C"`, Int: "bigint", Float: "double precision", Text: `text COLLATE "C"`, Data: "text",
		CompareRows: true,
		NotNull:     "SELECT attname::text FROM pg_attribute WHERE attrelid = " + resolved + " AND attnum > 0 AND attnotnull",
		Comment:     "SELECT coalesce(obj_description(" + resolved + ", 'pg_class'), '')",
		SetComment:  func(table, text string) string { return `COMMENT ON TABLE "` + table + `" IS '` + text + `'` },
	}
	*bulk.Of(d) = bulk.Statements{Digest: digest, Fill: fillSQL, MustSplit: busy}
	return d
}

// maxName is the length, in bytes, to which PostgreSQL truncates identifiers.
const maxName = 63

// Migrate implements orm.Store, following the rules of sqldoc.Migrator.
func (s *Store) Migrate(ctx context.Context, tables []*orm.Table) error {
	s.limit.Adopt(ctx)
	err := s.migrate(ctx, tables)
	if err == nil {
		return nil
	}
	if isPoolerError(err) {
		return fmt.Errorf("postgres: %w: %w%s", orm.ErrConfig, err, poolerRemedy)
	}
	if mayNotChangeSchema(err) {
		err = fmt.Errorf("%w: %w", orm.ErrRefused, err)
	}
	return fmt.Errorf("postgres: %w%s", err, s.remedy(err))
}

// mayNotChangeSchema reports a missing privilege, or a search path without a schema that the role may use.
func mayNotChangeSchema(err error) bool {
	connecting := errors.As(err, new(*pgconn.ConnectError))
	return !connecting && (code(err) == "42501" || code(err) == "3F000")
}

// remedy returns advice for the errors that a first start often meets.
func (s *Store) remedy(err error) string {
	var connect *pgconn.ConnectError
	switch c := code(err); {
	case c == "08P01" && strings.Contains(err.Error(), "unsupported startup parameter") && !s.opts.PgBouncer:
		return "; the server seems to be PgBouncer: add pgbouncer=true to the DSN"
	case (c == "42704" || c == "42602" || c == "08P01") && errors.As(err, &connect):
		return "; remove that parameter from the DSN"
	case c == "42501" || c == "3F000":
		return "; the role needs USAGE and CREATE on an existing schema, and must own the tables to change them (see docs/operate/databases.md)"
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "; set sslrootcert in the DSN to the PEM file of the server's CA"
	case errors.As(err, new(x509.HostnameError)):
		return "; use the host name in the certificate, or sslmode=verify-ca with sslrootcert"
	case closedAtOnce(err):
		return "; if a proxy limits the connections, lower " + conns.Setting + " in the DSN of each process"
	case c == "25006":
		return "; the server is read-only: connect to the primary"
	}
	return ""
}

// checkEncoding refuses a session in which the server would misread UTF-8. SQL_ASCII passes it on
// unchanged. The store does not set client_encoding, which would change how stored text is read.
func checkEncoding(conn *pgx.Conn) error {
	client, server := conn.PgConn().ParameterStatus("client_encoding"), conn.PgConn().ParameterStatus("server_encoding")
	if client == "UTF8" || client == "SQL_ASCII" {
		return nil
	}
	return fmt.Errorf("%w: documents are UTF-8, but the database has the encoding %s and client_encoding is %s; "+
		"use a database with ENCODING 'UTF8', and client_encoding=UTF8", orm.ErrConfig, server, client)
}

func (s *Store) migrate(ctx context.Context, tables []*orm.Table) error {
	var list []*sqldoc.Statements
	byName := make(map[string]string)
	for _, t := range tables {
		st := s.statements(t).Statements
		if other, taken := byName[st.Name]; taken && other != t.Name {
			return fmt.Errorf("%w: %s and %s would share the table %s, because PostgreSQL truncates names to %d bytes: choose a shorter Options.Prefix",
				orm.ErrConfig, other, t.Name, st.Name, maxName)
		}
		byName[st.Name] = t.Name
		list = append(list, st)
	}
	if s.areCurrent(ctx, list) {
		return nil
	}
	conn, err := s.connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx)) // end of the migration
	list, err = s.outdated(ctx, conn, list)
	if err != nil || len(list) == 0 {
		return err
	}
	if err := s.changeTables(ctx, conn, list); err != nil {
		return err
	}
	_, err = s.inspect(ctx, conn, list)
	return err
}

// changeTables creates what the tables lack.
func (s *Store) changeTables(ctx context.Context, conn *pgx.Conn, list []*sqldoc.Statements) error {
	if err := checkEncoding(conn); err != nil {
		return err
	}
	lock, err := s.connect(ctx)
	if err != nil {
		return err
	}
	return withSchemaLock(ctx, lock, func(ctx context.Context) error {
		for _, st := range list {
			if err := migrator(conn).Migrate(ctx, st); err != nil {
				return err
			}
		}
		return nil
	})
}

// connect opens a connection outside of the pools, which stay available for
// loads and saves.
func (s *Store) connect(ctx context.Context) (conn *pgx.Conn, err error) {
	err = s.limit.Connect(ctx, conns.ForOther, func() (err error) {
		conn, err = s.connectOnce(ctx, "")
		return err
	})
	return conn, err
}

// connectOnce is connect, but does not wait for a full server. An empty database selects that of the DSN.
func (s *Store) connectOnce(ctx context.Context, database string) (*pgx.Conn, error) {
	cfg := s.saves.Config().ConnConfig
	cfg.Database = cmp.Or(database, cfg.Database)
	if !s.opts.PgBouncer {
		cfg.RuntimeParams["statement_timeout"] = "0" // building an index can take any time
	}
	if err := s.beforeConnect(ctx, cfg); err != nil {
		return nil, err
	}
	return pgx.ConnectConfig(ctx, cfg)
}

// resolved is the SQL for the table that the name $1 resolves to in loads and
// saves. That table need not be in current_schema().
const resolved = "to_regclass(quote_ident($1::text))"

func migrator(conn *pgx.Conn) *sqldoc.Migrator {
	return &sqldoc.Migrator{
		Exec: func(ctx context.Context, query string, args ...any) (int64, error) {
			tag, err := conn.Exec(ctx, query, args...)
			return tag.RowsAffected(), err
		},
		Scan: func(ctx context.Context, each func(func(...any) error) error, query string, args ...any) error {
			return scan(ctx, conn, each, query, args...)
		},
		Columns: func(ctx context.Context, table string) (map[string]string, error) {
			types := make(map[string]string)
			rows, err := conn.Query(ctx, "SELECT attname::text, format_type(atttypid, NULL) FROM pg_attribute"+
				" WHERE attrelid = "+resolved+" AND attnum > 0 AND NOT attisdropped", table)
			if err != nil {
				return nil, err
			}
			var name, typ string
			_, err = pgx.ForEachRow(rows, []any{&name, &typ}, func() error {
				types[name] = typ
				return nil
			})
			return types, err
		},
		Indexed: func(ctx context.Context, table string) (map[string]bool, error) {
			columns := make(map[string]bool)
			list, err := indexes(ctx, conn, table)
			for _, ix := range list {
				columns[ix.column] = columns[ix.column] || ix.valid
			}
			return columns, err
		},
		Alter: func(ctx context.Context, sql string) error { return alter(ctx, conn, sql) },
		AddIndex: func(ctx context.Context, s *sqldoc.Statements, c orm.Column) error {
			return addIndex(ctx, conn, s, c)
		},
		Busy: busy,
	}
}

// scan calls each for every row of a query.
func scan(ctx context.Context, q querier, each func(func(...any) error) error, query string, args ...any) error {
	rows, err := q.Query(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if err := each(rows.Scan); err != nil {
			return err
		}
	}
	return rows.Err()
}

// busy reports whether a statement has failed because of a lock timeout or a
// deadlock.
func busy(err error) bool { return code(err) == "55P03" || deadlocked(err) }

// lockTimeout limits the wait of a schema change for its table lock. Loads and
// saves queue behind that wait.
const lockTimeout = "200ms"

// alter runs a schema change. It takes migrateLock, which nodes of the first
// release hold during their schema changes. The statements of one request form a transaction.
func alter(ctx context.Context, conn *pgx.Conn, sql string) error {
	_, err := conn.Exec(ctx, fmt.Sprintf("SET LOCAL lock_timeout = '%s'; SELECT pg_advisory_xact_lock(%d); %s", lockTimeout, int64(migrateLock), sql))
	return err
}

// index describes an index on a column and doc_key. name is quoted and
// qualified for use in SQL.
type index struct {
	name, column string
	valid        bool
}

func indexes(ctx context.Context, conn *pgx.Conn, table string) (list []index, err error) {
	rows, err := conn.Query(ctx, `SELECT x.indexrelid::regclass::text, c.attname::text, x.indisvalid AND x.indisready
FROM pg_index x
	JOIN pg_attribute c ON c.attrelid = x.indrelid AND c.attnum = x.indkey[0]
	JOIN pg_attribute k ON k.attrelid = x.indrelid AND k.attnum = x.indkey[1]
WHERE x.indrelid = `+resolved+` AND k.attname = 'doc_key' AND x.indnatts = 2 AND x.indpred IS NULL`, table)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, func(r pgx.CollectableRow) (ix index, err error) {
		err = r.Scan(&ix.name, &ix.column, &ix.valid)
		return ix, err
	})
}

// addIndex builds an index without blocking loads and saves. An existing
// invalid index is either abandoned, or still being built for another node,
// even if that node has died. addIndex waits for such a build, and replaces the
// index if it is still invalid.
func addIndex(ctx context.Context, conn *pgx.Conn, s *sqldoc.Statements, c orm.Column) error {
	for waited := false; ; waited = true {
		list, err := indexes(ctx, conn, s.Name)
		if err != nil {
			return err
		}
		var begun []string
		for _, ix := range list {
			switch {
			case ix.column == c.Name && ix.valid:
				return nil
			case ix.column == c.Name:
				begun = append(begun, ix.name)
			}
		}
		if len(begun) > 0 && !waited {
			// This lock waits for running index builds. It does not block loads
			// and saves.
			err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, "LOCK TABLE "+s.Quoted()+" IN SHARE UPDATE EXCLUSIVE MODE")
				return err
			})
			if err != nil {
				return err
			}
			continue
		}
		for _, name := range begun {
			if _, err := conn.Exec(ctx, "DROP INDEX CONCURRENTLY IF EXISTS "+name); err != nil {
				return err
			}
		}
		_, err = conn.Exec(ctx, strings.Replace(s.CreateIndex(c), "CREATE INDEX", "CREATE INDEX CONCURRENTLY", 1))
		return err
	}
}
