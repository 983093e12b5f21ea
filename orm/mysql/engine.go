// SPDX-License-Identifier: MIT

// The refusal of engines that cannot commit a group atomically: a sharded keyspace of Vitess, and the storage engines
// without transactions.

package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// engine checks the server of a store. It is safe for concurrent use.
type engine struct {
	conns.Engine
	// lacksShards is set when the server has not understood showShards.
	lacksShards atomic.Bool
	// tables has the names of the migrated tables.
	tables sync.Map
}

// showShards has a row KEYSPACE/SHARD for each shard of a Vitess cluster.
const showShards = "SHOW VITESS_SHARDS"

// addTo makes the store of d use the checks of e.
func (e *engine) addTo(d *sqldoc.Dialect) {
	statements := bulk.Of(d)
	statements.Catalog, statements.CheckEngine, statements.Refusal = e.readCatalog, e.check, e.Refusal
}

// noteVersion makes each start and each probe ask for the shards, if the server's version is that of Vitess.
func (e *engine) noteVersion(version string) {
	if strings.Contains(version, "Vitess") || strings.Contains(version, "PlanetScale") {
		e.lacksShards.Store(false)
		e.CanDistribute.Store(true)
	}
}

func (e *engine) remember(tables []string) {
	for _, name := range tables {
		e.tables.Store(name, true)
	}
}

// check is bulk.Statements.CheckEngine.
func (e *engine) check(ctx context.Context, conn *sql.Conn, tables []string) error {
	e.remember(tables)
	refusal, err := e.ask(ctx, conn, tables)
	if err != nil {
		return fmt.Errorf("check the engine: %w", err)
	}
	return refusal
}

// askForAll is conns.Engine.Ask.
func (e *engine) askForAll(ctx context.Context, q sqldoc.Querier) (refusal, err error) {
	var tables []string
	for name := range e.tables.Range {
		tables = append(tables, name.(string))
	}
	return e.ask(ctx, q, tables)
}

func (e *engine) ask(ctx context.Context, q sqldoc.Querier, tables []string) (refusal, err error) {
	ctx = unprepared(ctx)
	refusal, err = e.askForShards(ctx, q)
	if refusal != nil || err != nil || len(tables) == 0 {
		return refusal, err
	}
	from, args := withoutTransactions(tables)
	engines, err := sqldoc.Pairs(ctx, q, "SELECT table_name, engine"+from, args...)
	if err != nil || len(engines) == 0 {
		return nil, ignoreUnsupported(err)
	}
	table := slices.Min(slices.Collect(maps.Keys(engines)))
	return fmt.Errorf("%w: the table %s has the engine %s, which has no transactions, so a crash could save half of a trade; "+
		"run ALTER TABLE %[2]s ENGINE=InnoDB, also for the other tables of the game", orm.ErrConfig, table, engines[table]), nil
}

// withoutTransactions returns the clauses that select those of tables whose storage engine has no atomic commit.
func withoutTransactions(tables []string) (from string, args []any) {
	for _, name := range tables {
		args = append(args, name)
	}
	return " FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name IN (?" + strings.Repeat(", ?", len(tables)-1) + ")" +
		" AND UPPER(engine) IN ('MYISAM', 'MRG_MYISAM', 'ARIA', 'MEMORY', 'CSV', 'ARCHIVE', 'BLACKHOLE', 'FEDERATED', 'CONNECT')", args
}

func (e *engine) askForShards(ctx context.Context, q sqldoc.Querier) (refusal, err error) {
	if e.lacksShards.Load() {
		return nil, nil
	}
	shards, err := sqldoc.Strings(ctx, q, showShards)
	if number(err) == errSyntax {
		e.lacksShards.Store(true)
	}
	if err != nil {
		return nil, ignoreUnsupported(err)
	}
	e.CanDistribute.Store(true)
	database, err := sqldoc.Strings(ctx, q, "SELECT DATABASE()")
	if err != nil {
		return nil, err
	}
	keyspace, count := mostShards(shards, strings.Join(database, ""))
	if count < 2 {
		return nil, nil
	}
	return fmt.Errorf("%w: the Vitess keyspace %s has %d shards, which do not commit atomically, so a failure could save half of a trade; "+
		"keep the game in an unsharded keyspace, or %s", orm.ErrConfig, keyspace, count, conns.EngineRemedy), nil
}

// mostShards returns the keyspace that a database name selects, and its number of shards. A name such as
// @primary selects all keyspaces, and mostShards then returns the largest.
func mostShards(shards []string, database string) (keyspace string, count int) {
	counts := make(map[string]int)
	for _, shard := range shards {
		name, _, _ := strings.Cut(shard, "/")
		counts[name]++
		if counts[name] > count {
			keyspace, count = name, counts[name]
		}
	}
	own, _, _ := strings.Cut(database, "@")
	if counts[own] > 0 {
		return own, counts[own]
	}
	return keyspace, count
}
