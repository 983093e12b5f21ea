// SPDX-License-Identifier: MIT

package mysql

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// engineSite has the tables of one game on the test server.
type engineSite struct {
	t           *testing.T
	db          *sql.DB
	dsn, prefix string
	player      *orm.Type
}

func newEngineSite(t *testing.T) *engineSite {
	db, err := sql.Open("mysql", dsn(t))
	require.NoError(t, err)
	s := &engineSite{t: t, db: db, dsn: dsn(t), prefix: newPrefix(), player: orm.Document[struct{ Gold int }]("player")}
	t.Cleanup(func() {
		dropTables(t, dsn(t), s.prefix)
		require.NoError(t, db.Close())
	})
	return s
}

func (s *engineSite) exec(statement string, args ...any) {
	_, err := s.db.Exec(statement, args...)
	require.NoError(s.t, err)
}

// start opens a DB. With warm, the connection of the heartbeats is open, as in a server, and reads the catalog.
func (s *engineSite) start(warm bool) (*orm.DB, orm.Store, error) {
	store, err := Open(s.dsn, Options{Prefix: s.prefix})
	require.NoError(s.t, err)
	ctx := identity.WithPrecheck(s.t.Context(), func(db identity.Database) error {
		if warm {
			return db.CheckWritable(s.t.Context())
		}
		return nil
	})
	db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{s.player}})
	if err != nil {
		require.NoError(s.t, store.Close())
		return nil, nil, err
	}
	s.t.Cleanup(func() { require.NoError(s.t, db.Close(context.Background())) })
	return db, store, nil
}

func (s *engineSite) expectRefusal(pattern string) {
	s.t.Helper()
	for _, warm := range []bool{false, true} {
		_, _, err := s.start(warm)
		require.ErrorIs(s.t, err, orm.ErrConfig)
		require.Regexp(s.t, pattern, err.Error())
	}
}

func TestEngineWithoutTransactions(t *testing.T) {
	s := newEngineSite(t)
	_, _, err := s.start(false)
	require.NoError(t, err)
	s.exec("ALTER TABLE " + s.prefix + "player ENGINE=MyISAM")
	s.expectRefusal("player has the engine MyISAM.*ENGINE=InnoDB")
	s.exec("ALTER TABLE " + s.prefix + "player ENGINE=InnoDB")
	_, _, err = s.start(true)
	require.NoError(t, err)
}

// imitateVitess puts a proxy before the server that answers the two questions of the store as Vitess does. It
// returns a function that replaces the shards. The keyspace of the test's database is OWN.
func (s *engineSite) imitateVitess() (setShards func(...string)) {
	cfg, err := mysql.ParseDSN(s.dsn)
	require.NoError(s.t, err)
	if cfg.Net != "tcp" {
		s.t.Skip("the test needs a TCP address")
	}
	table := "v" + strings.ToLower(rand.Text()[:5])
	s.exec("CREATE TABLE " + table + " (shard VARCHAR(100))")
	s.t.Cleanup(func() { s.exec("DROP TABLE " + table) })
	cfg.Addr = startRewriter(s.t, cfg.Addr, showShards, "SELECT*FROM "+table, "@@version AS", "'-Vitess' AS")
	s.dsn = cfg.FormatDSN()
	return func(shards ...string) {
		s.exec("DELETE FROM " + table)
		for _, shard := range shards {
			s.exec("INSERT INTO "+table+" VALUES (?)", strings.Replace(shard, "OWN", cfg.DBName, 1))
		}
	}
}

// startRewriter returns the address of a proxy that replaces texts of requests with others of the same length.
func startRewriter(t *testing.T, target string, pairs ...string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var all sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close()
		all.Wait()
	})
	forward := func(to io.Writer, from net.Conn, other net.Conn) {
		_, _ = io.Copy(to, from) // the store reports a broken connection
		_ = other.Close()
	}
	all.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			database, err := net.Dial("tcp", target)
			if err != nil {
				_ = client.Close()
				continue
			}
			all.Go(func() { forward(rewriter{database, pairs}, client, database) })
			all.Go(func() { forward(client, database, client) })
		}
	})
	return listener.Addr().String()
}

type rewriter struct {
	to    io.Writer
	pairs []string
}

func (r rewriter) Write(request []byte) (int, error) {
	for i := 0; i < len(r.pairs); i += 2 {
		request = bytes.ReplaceAll(request, []byte(r.pairs[i]), []byte(r.pairs[i+1]))
	}
	return r.to.Write(request)
}

func TestVitess(t *testing.T) {
	const refusal = `keyspace \w+ has 2 shards.*unsharded keyspace.*sharded MongoDB`
	s := newEngineSite(t)
	setShards := s.imitateVitess()
	setShards("OWN/-80", "OWN/80-")
	s.expectRefusal(refusal)

	setShards("OWN/-", "billing/-80", "billing/80-")
	db, store, err := s.start(true)
	require.NoError(t, err)
	probe := func() error { return identity.Of(db).Probe(t.Context(), "n1") }
	require.NoError(t, probe())

	setShards("OWN/-80", "OWN/80-")
	s.expectRefusal(refusal)
	require.Regexp(t, refusal, probe())
	write := []orm.Group{{{Table: s.player.Table(), Key: "player/1", Data: []byte("{}"), Mode: orm.Insert}}}
	_, err = store.Save(t.Context(), write)
	require.ErrorIs(t, err, orm.ErrConfig)

	setShards("OWN/-")
	require.NoError(t, probe())
	_, err = store.Save(t.Context(), write)
	require.NoError(t, err)

	s.exec("ALTER TABLE " + s.prefix + "player ENGINE=MyISAM")
	require.ErrorContains(t, probe(), "has the engine MyISAM")
}

func TestMostShards(t *testing.T) {
	shards := []string{"game/-", "billing/-80", "billing/80-"}
	for database, want := range map[string]int{"game": 1, "game@primary": 1, "billing@primary": 2, "@primary": 2} {
		_, got := mostShards(shards, database)
		require.Equal(t, want, got, database)
	}
}
