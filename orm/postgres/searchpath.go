// SPDX-License-Identifier: MIT

// Checks that a start uses the schema and the database that has the documents.

package postgres

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// schemaChoice is what the DSN says about the schema.
type schemaChoice struct {
	// named is true if the DSN selects the schema. Other schemas are then ignored.
	named bool
	// expected is the schema that a pooler's sessions must use. They cannot be given one.
	expected string
}

// chooseSchema turns the parameter schema into search_path.
func chooseSchema(params map[string]string, pooled bool) schemaChoice {
	schema, path := params["schema"], params["search_path"]
	delete(params, "schema")
	switch {
	case schema == "" || path != "":
		return schemaChoice{named: path != "" || strings.Contains(params["options"], "search_path")}
	case pooled:
		return schemaChoice{named: true, expected: schema}
	case strings.Contains(schema, ","): // JDBC's currentSchema may be a list
		params["search_path"] = schema
	default:
		params["search_path"] = pgx.Identifier{schema}.Sanitize()
	}
	return schemaChoice{named: true}
}

// findHidden returns a table with rows that has the name of one of the tables $1, while that name
// resolves to an empty table or to none. A table may be a backup or another game's if the role
// cannot use it, or if it is outside of the path while the name does resolve. Such a table counts
// only if the store has no rows at all.
const findHidden = `WITH own AS (SELECT name, to_regclass(quote_ident(name))::oid AS id FROM unnest($1::text[]) AS name)
SELECT n.nspname::text, own.name
FROM own JOIN pg_class c ON c.relname = own.name::name JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE CASE WHEN c.oid = own.id OR c.relkind <> 'r' OR c.relpersistence = 't' THEN false
	WHEN NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = 'doc_key') THEN false
	WHEN pg_relation_size(own.id) > 0 OR pg_relation_size(c.oid) = 0 THEN false
	WHEN (SELECT relkind <> 'r' FROM pg_class WHERE oid = own.id) THEN false
	ELSE has_table_privilege(c.oid, 'UPDATE') AND (own.id IS NULL OR n.nspname = ANY (current_schemas(false)))
		OR NOT EXISTS (SELECT FROM own WHERE pg_relation_size(id) > 0) END
LIMIT 1`

// check refuses a start that would present stored documents as new.
func (c schemaChoice) check(ctx context.Context, conn *pgx.Conn, list []*sqldoc.Statements) error {
	if c.expected != "" {
		var current string
		if err := conn.QueryRow(ctx, "SELECT coalesce(current_schema()::text, '')").Scan(&current); err != nil || current == c.expected {
			return err
		}
		return fmt.Errorf("%w: the DSN names the schema %q, but the pooler's sessions use %q; set search_path with ALTER ROLE",
			orm.ErrConfig, c.expected, current)
	}
	if c.named || inEveryGame(list) {
		return nil
	}
	rows, err := conn.Query(ctx, findHidden, namesOf(list))
	if err != nil {
		return err
	}
	var schema, table string
	_, err = pgx.ForEachRow(rows, []any{&schema, &table}, func() error {
		return fmt.Errorf("%w: the table %[2]s.%[3]s has documents, but this role's search_path leads to an empty table or to none; "+
			"add schema=%[2]s to the DSN to use them (the role needs USAGE on the schema), or name another schema to start without them",
			orm.ErrConfig, schema, table)
	})
	return err
}

// inEveryGame reports whether list is a table that the library creates after the game's own, such as
// troupe_cluster. Another schema or database may have the same table for another game.
func inEveryGame(list []*sqldoc.Statements) bool {
	return len(list) == 1 && strings.HasPrefix(list[0].Table.Name, "troupe_")
}

func namesOf(list []*sqldoc.Statements) []string {
	names := make([]string, len(list))
	for i, st := range list {
		names[i] = st.Name
	}
	return names
}

// otherDatabases returns the role's other databases, unless this one has one of the tables $1.
const otherDatabases = `SELECT datname::text FROM pg_database
WHERE datallowconn AND NOT datistemplate AND datname <> current_database() AND has_database_privilege(oid, 'CONNECT')
	AND NOT EXISTS (SELECT FROM unnest($1::text[]) AS name WHERE to_regclass(quote_ident(name)) IS NOT NULL)`

// hasDocuments reports whether one of the tables $1 has rows, in any schema.
const hasDocuments = `SELECT EXISTS (SELECT FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
WHERE c.relname = ANY ($1::text[]) AND a.attname = 'doc_key' AND c.relkind = 'r' AND pg_relation_size(c.oid) > 0)`

// checkDatabase refuses a first start with a DSN that names no database, if another database has the
// documents. The server has then chosen the database with the role's name.
func (s *Store) checkDatabase(ctx context.Context, conn *pgx.Conn, list []*sqldoc.Statements) error {
	if conn.Config().Database != "" || inEveryGame(list) {
		return nil
	}
	names := namesOf(list)
	rows, err := conn.Query(ctx, otherDatabases, names)
	if err != nil {
		return err
	}
	databases, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return err
	}
	for _, database := range databases {
		other, err := s.connectOnce(ctx, database)
		if code(err) != "" { // the server does not admit the role there
			continue
		}
		if err != nil {
			return err
		}
		var found bool
		if err := errors.Join(other.QueryRow(ctx, hasDocuments, names).Scan(&found), other.Close(ctx)); err != nil {
			return err
		}
		if found {
			return fmt.Errorf("%w: the DSN names no database, and the default database has no tables, but the database %q has documents; "+
				"add the database after the host, as in postgres://host/game", orm.ErrConfig, database)
		}
	}
	return nil
}
