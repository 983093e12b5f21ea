// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
)

func isPostgres(db string) bool { return strings.HasPrefix(db, "postgres://") }

// watch makes the server check what it accepts, as dbServer does: tokens of a
// row only grow (I2, I3), and a repeated save writes what is there. The row of a
// violation is written in the transaction that commits it.
const watch = `
CREATE TABLE IF NOT EXISTS chaos_violations (what text);
CREATE OR REPLACE FUNCTION chaos_check() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	IF (NEW.generation, NEW.epoch, NEW.seq) < (OLD.generation, OLD.epoch, OLD.seq)
		OR (NEW.generation, NEW.epoch, NEW.seq) = (OLD.generation, OLD.epoch, OLD.seq) AND NEW.data IS DISTINCT FROM OLD.data THEN
		INSERT INTO chaos_violations VALUES (format('I2/I3: %s %s accepted %s.%s.%s after %s.%s.%s',
			TG_TABLE_NAME, NEW.doc_key, NEW.generation, NEW.epoch, NEW.seq, OLD.generation, OLD.epoch, OLD.seq));
	END IF;
	RETURN NULL;
END $$;
`

// watchTable puts the check on a table.
const watchTable = `CREATE OR REPLACE TRIGGER chaos_check AFTER UPDATE ON doc_%[1]s FOR EACH ROW EXECUTE FUNCTION chaos_check()`

// tables are where the documents are.
func tables() (list []*orm.Table) {
	for _, t := range documents() {
		list = append(list, t.Table())
	}
	return list
}

// prepare makes the tables and their check.
func prepare(ctx context.Context, o options) error {
	store, err := postgres.Open(ctx, o.db, postgres.Options{})
	if err != nil {
		return err
	}
	defer store.Close()
	if err := store.Migrate(ctx, tables()); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, o.db)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, watch)
	for _, t := range tables() {
		if err == nil {
			_, err = conn.Exec(ctx, fmt.Sprintf(watchTable, t.Name))
		}
	}
	return errors.Join(err, conn.Close(ctx))
}

// audit prints what the check found, as Stats. The server forgets its counters
// when it is killed, so that Writes is a lower bound.
func audit(ctx context.Context, o options) error {
	conn, err := pgx.Connect(ctx, o.db)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	var s Stats
	if err := conn.QueryRow(ctx, "SELECT coalesce(sum(n_tup_ins), 0)::bigint, coalesce(sum(n_tup_upd), 0)::bigint FROM pg_stat_user_tables WHERE relname LIKE 'doc\\_%'").Scan(&s.Loads, &s.Writes); err != nil {
		return err
	}
	rows, err := conn.Query(ctx, "SELECT what FROM chaos_violations")
	if err != nil {
		return err
	}
	if s.Violations, err = pgx.CollectRows(rows, pgx.RowTo[string]); err != nil {
		return fmt.Errorf("read violations: %w", err)
	}
	return json.NewEncoder(os.Stdout).Encode(s)
}

// counted is the PostgreSQL driver, with a tally of what it was asked for. It is
// an orm.FenceLater, as the driver is: that is the way that loads go.
type counted struct {
	*postgres.Store
	record *record
}

// Capabilities implements orm.Store. The node sends the same requests as without the wrapper.
func (c counted) Capabilities() orm.Capabilities {
	can := c.Store.Capabilities()
	can.Self = nil
	return can
}

var _ orm.FenceLater = counted{}

// Install implements orm.FenceLater.
func (c counted) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	out, err := c.Store.Install(ctx, fences)
	c.record.tally("fences", len(out))
	c.record.tally("fences-refused", refused(out))
	return out, err
}

// Save implements orm.Store.
func (c counted) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	out, err := c.Store.Save(ctx, groups)
	c.record.tally("writes-refused", refused(out))
	return out, err
}

// SwapToken implements orm.Store.
func (c counted) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	now, err := c.Store.SwapToken(ctx, t, key, was, next)
	c.record.swapped(now, next)
	return now, err
}

func refused(out []orm.Outcome) (n int) {
	for _, o := range out {
		if o != orm.Saved {
			n++
		}
	}
	return n
}
