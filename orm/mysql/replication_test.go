// SPDX-License-Identifier: MIT

//go:build unix

package mysql

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// startPair starts two servers with the database game. The user ann has only the privileges for the tables.
func startPair(t *testing.T) (first, second *server) {
	first, second = newServer(t), newServer(t)
	for i, srv := range []*server{first, second} {
		srv.flags = []string{"--log-bin=game-log", fmt.Sprint("--server-id=", i+1)}
		srv.start()
		srv.exec("CREATE DATABASE game")
		srv.exec("CREATE USER ann@localhost")
		srv.exec("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, INDEX ON game.* TO ann@localhost")
	}
	return first, second
}

// status returns the first row of a statement.
func (s *server) status(inMySQL, inMariaDB string) resultRow {
	cfg, err := configOf(s.dsn())
	require.NoError(s.t, err)
	b := newBackend(cfg, func() {})
	defer b.watch.Close()
	session, err := sessions{b, cfg}.open(s.t.Context(), cfg)
	require.NoError(s.t, err)
	defer session.Close()
	rows, err := session.show(s.t.Context(), map[bool]string{true: inMySQL, false: inMariaDB}[s.oracle])
	require.NoError(s.t, err)
	return append(rows, nil)[0]
}

// follow makes s a replica that is not read-only, and waits until it is connected.
func (s *server) follow(source *server) {
	end := source.status("SHOW BINARY LOG STATUS", "SHOW MASTER STATUS")
	change := fmt.Sprintf("CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_PORT=%d, MASTER_USER='root', MASTER_CONNECT_RETRY=1, "+
		"MASTER_LOG_FILE='%s', MASTER_LOG_POS=%s", source.port, end["File"], end["Position"])
	if s.oracle {
		change = strings.NewReplacer("MASTER_", "SOURCE_", "MASTER", "REPLICATION SOURCE").Replace(change)
	}
	s.exec(change)
	s.exec("START REPLICA")
	s.await(func() bool {
		return source.status("SHOW REPLICAS", "SHOW SLAVE HOSTS") != nil &&
			s.status("SHOW REPLICA STATUS", "SHOW SLAVE STATUS").get("Replica_IO_Running", "Slave_IO_Running") == "Yes"
	})
}

func (s *server) await(done func() bool) {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		require.True(s.t, time.Now().Before(deadline), "timeout")
	}
}

// has reports whether the server has a row.
func (s *server) has(table *orm.Table, key string) bool {
	db, err := sql.Open("mysql", s.dsn())
	require.NoError(s.t, err)
	defer db.Close()
	return db.QueryRowContext(s.t.Context(), "SELECT doc_key FROM game.doc_"+table.Name+" WHERE doc_key = ?", key).Scan(&key) == nil
}

func openOn(t *testing.T, user, query string, servers ...*server) orm.Store {
	var hosts []string
	for _, srv := range servers {
		hosts = append(hosts, fmt.Sprint("127.0.0.1:", srv.port))
	}
	s, err := Open("mysql://"+user+"@"+strings.Join(hosts, ",")+"/game?"+query, Options{})
	require.NoError(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func insert(t *testing.T, s orm.Store, table *orm.Table, key string) error {
	w := orm.Write{Table: table, Key: key, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex(), Mode: orm.Insert}
	_, err := s.Save(t.Context(), []orm.Group{{w}})
	return err
}

func TestReplicaTakesNoWrites(t *testing.T) {
	ctx, users := t.Context(), []string{"root", "ann"}
	primary, replica := startPair(t)
	replica.follow(primary)
	table := ormtest.Table()
	var running []orm.Store
	for _, user := range users {
		for i, hosts := range [][]*server{{replica, primary}, {primary, replica}} {
			s, key := openOn(t, user, "", hosts...), fmt.Sprint(user, "/", i)
			require.NoError(t, s.Migrate(ctx, []*orm.Table{table}))
			require.NoError(t, insert(t, s, table, key))
			require.True(t, primary.has(table, key), key)
			replica.await(func() bool { return replica.has(table, key) })
			running = append(running, s)
		}
		alone := openOn(t, user, "", replica)
		require.NoError(t, alone.Migrate(ctx, []*orm.Table{table}), "a tool can read a replica")
		rows, err := alone.Find(ctx, table, orm.Query{Limit: 1})
		require.NoError(t, err)
		require.Len(t, rows, 1)
		require.ErrorIs(t, alone.Migrate(ctx, []*orm.Table{ormtest.Table()}), errReplica)
		require.ErrorIs(t, insert(t, alone, table, "a/1"), errReplica)
		require.NoError(t, insert(t, openOn(t, user, "allowReplica=1", replica), table, "allowed/"+user))
	}

	primary.kill()
	for _, restarted := range []bool{false, true} {
		if restarted {
			replica.exec("FLUSH LOGS")
			replica.kill()
			replica.start()
		}
		for _, s := range append(running, openOn(t, "ann", "", primary, replica)) {
			require.ErrorIs(t, insert(t, s, table, "a/1"), errReplica)
		}
	}
	replica.exec("STOP REPLICA SQL_THREAD")
	require.ErrorIs(t, insert(t, openOn(t, "root", "", replica), table, "a/1"), errReplica)
	require.False(t, replica.has(table, "a/1"))

	for _, promotion := range []string{"STOP REPLICA", "RESET REPLICA ALL"} {
		replica.exec(promotion)
		for _, s := range append(running, openOn(t, "root", "", primary, replica), openOn(t, "ann", "", replica)) {
			require.NoError(t, insert(t, s, table, "a/1"), promotion)
		}
	}

	primary.start()
	for _, user := range users {
		s := openOn(t, user, "", primary, replica)
		for range 2 {
			require.ErrorContains(t, insert(t, s, table, "a/2"), "former primary")
		}
		require.NoError(t, insert(t, openOn(t, user, "", replica, replica), table, "a/2"), "two ways to one server")
	}
	require.False(t, primary.has(table, "a/2"))
}

func TestPrimaryThatAlsoReplicates(t *testing.T) {
	first, second := startPair(t)
	table := ormtest.Table()
	first.follow(second)
	second.follow(first)
	s := openOn(t, "root", "", first, second)
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{table}))
	require.NoError(t, insert(t, s, table, "a/1"))
	second.await(func() bool { return second.has(table, "a/1") })
	first.kill()
	require.NoError(t, insert(t, s, table, "a/2"))
	require.True(t, second.has(table, "a/2"))

	second.exec("STOP REPLICA")
	second.exec(map[bool]string{true: "CHANGE REPLICATION FILTER REPLICATE_DO_DB = (shop)", false: "SET GLOBAL replicate_do_db = 'shop'"}[second.oracle])
	second.exec("START REPLICA")
	require.NoError(t, insert(t, openOn(t, "root", "", second), table, "a/3"), "it copies only another database")
}

func TestAllowReplicaIsASwitch(t *testing.T) {
	_, err := Open("mysql://db/game?allow_replica=perhaps", Options{})
	require.ErrorContains(t, err, "neither true nor false")
}
