// SPDX-License-Identifier: MIT

//go:build unix

package mysql

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestURLWithSeveralHosts(t *testing.T) {
	cfg, err := parseDSN("mysql://ann:p,w@db1,db2:3307,[::1]/game?ssl-mode=VERIFY_IDENTITY")
	require.NoError(t, err)
	require.Equal(t, "db1:3306,db2:3307,[::1]:3306", cfg.Addr)
	require.Equal(t, "p,w", cfg.Passwd)
	second := configFor(cfg, "db2:3307")
	require.Equal(t, []string{"db2:3307", "db2", "db1"}, []string{second.Addr, second.TLS.ServerName, cfg.TLS.ServerName})
}

// The user root can write on a read-only server, so only the store's own check keeps it off the replica.
func TestFailoverToAnotherHost(t *testing.T) {
	ctx, table := t.Context(), ormtest.Table()
	open := func(url string) orm.Store {
		s, err := Open(url, Options{})
		require.NoError(t, err)
		t.Cleanup(func() { _ = s.Close() })
		require.NoError(t, s.Migrate(ctx, []*orm.Table{table}))
		return s
	}
	// write stores a row on one server only, by which a query shows which server has answered.
	write := func(s orm.Store, key string) error {
		w := orm.Write{Table: table, Key: key, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex(), Mode: orm.Insert}
		_, err := s.Save(ctx, []orm.Group{{w}})
		return err
	}
	firstKey := func(s orm.Store) string {
		rows, err := s.Find(ctx, table, orm.Query{Limit: 1})
		require.NoError(t, err)
		return rows[0].Key
	}
	primary, replica := newServer(t), newServer(t)
	for key, srv := range map[string]*server{"a/primary": primary, "a/replica": replica} {
		srv.start()
		require.NoError(t, write(open(srv.dsn()), key))
	}
	replica.exec("SET GLOBAL read_only = ON")
	require.Equal(t, "a/replica", firstKey(open(replica.dsn())), "a tool can read a replica")

	s := open(fmt.Sprintf("mysql://root@127.0.0.1:%d,127.0.0.1:%d/mysql", replica.port, primary.port))
	require.NoError(t, write(s, "b/1"))
	require.Equal(t, "a/primary", firstKey(s))

	primary.kill()
	require.ErrorIs(t, write(s, "b/2"), errReadOnly)
	_, err := s.Find(ctx, table, orm.Query{Limit: 1})
	require.ErrorIs(t, err, errReadOnly)

	replica.exec("SET GLOBAL read_only = OFF")
	require.NoError(t, write(s, "b/2"))
	require.Equal(t, "a/replica", firstKey(s))
}
