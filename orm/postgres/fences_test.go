// SPDX-License-Identifier: MIT

package postgres

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// TestBudgetOfLoads counts the round trips that give new documents their rows.
func TestBudgetOfLoads(t *testing.T) {
	s, docs := open(t, dsn(t)), &orm.Table{Name: "player"}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{docs}))
	keys := 0
	newKey := func() string {
		keys++
		return fmt.Sprint(keys)
	}
	trips := func(load func()) int {
		load() // prepares the statements
		conn, err := s.loads.Acquire(t.Context())
		require.NoError(t, err)
		var messages bytes.Buffer
		frontend := conn.Conn().PgConn().Frontend()
		frontend.Trace(&messages, pgproto3.TracerOptions{SuppressTimestamps: true})
		defer frontend.Untrace()
		conn.Release()
		load()
		pings := strings.Count(messages.String(), "EmptyQueryResponse")
		return strings.Count(messages.String(), "ReadyForQuery") - pings
	}
	require.Equal(t, 1, trips(func() { loadRow(t, s, docs, newKey()) }), "a new document in a cluster")
	require.Equal(t, 1, trips(func() {
		existing, token := insertRow(t, s, docs, newKey()), orm.FirstToken(orm.Fence{}, 7)
		outcomes, err := s.Install(orm.WithNoLockWait(t.Context()), []orm.Install{
			{Table: docs, Key: newKey(), Token: token},
			{Table: docs, Key: newKey(), Token: token},
			{Table: docs, Key: existing.Key, Was: existing.Token, Token: token},
		})
		require.NoError(t, err)
		require.NotContains(t, outcomes, orm.Fenced)
	}), "the fences of new and stored documents on a standalone node")
}

// insertRow creates a row without a connection for loads.
func insertRow(t *testing.T, s *Store, table *orm.Table, key string) orm.Write {
	w := orm.Write{Table: table, Key: key, Token: orm.Token{Seq: 1}, Data: []byte("{}"), Mode: orm.Insert}
	_, err := s.Save(t.Context(), []orm.Group{{w}})
	require.NoError(t, err)
	return w
}
