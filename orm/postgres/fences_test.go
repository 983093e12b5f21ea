// SPDX-License-Identifier: MIT

package postgres

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/querytest"
)

// TestBudgetOfLoads counts the round trips that give new documents their rows, also on a new connection.
func TestBudgetOfLoads(t *testing.T) {
	s, docs, guilds := open(t, dsn(t)), &orm.Table{Name: "player"}, &orm.Table{Name: "guild"}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{docs, guilds}))
	keys := 0
	newKey := func() string {
		keys++
		return fmt.Sprint(keys)
	}
	trips := func(load func()) int {
		conn, err := s.loads.Acquire(t.Context())
		require.NoError(t, err)
		var messages bytes.Buffer
		frontend := conn.Conn().PgConn().Frontend()
		frontend.Trace(&messages, pgproto3.TracerOptions{SuppressTimestamps: true})
		defer frontend.Untrace()
		conn.Release()
		load()
		pings := strings.Count(messages.String(), "EmptyQueryResponse")
		first := strings.Count(messages.String(), "ReadyForQuery") - pings
		messages.Reset()
		load()
		require.NotContains(t, messages.String(), "ParseComplete", "the first use prepares the statements")
		return first
	}
	require.Equal(t, 1, trips(func() {
		_, err := s.Read(t.Context(), docs, newKey())
		require.NoError(t, err)
	}), "a read")
	require.Equal(t, 1, trips(func() { loadRow(t, s, docs, newKey()) }), "a new document in a cluster")
	require.Equal(t, 1, trips(func() {
		existing, token := insertRow(t, s, docs, newKey()), orm.FirstToken(orm.Fence{}, 7)
		outcomes, err := s.Install(orm.WithNoLockWait(t.Context()), []orm.Install{
			{Table: docs, Key: newKey(), Token: token},
			{Table: docs, Key: newKey(), Token: token},
			{Table: guilds, Key: newKey(), Token: token},
			{Table: docs, Key: existing.Key, Was: existing.Token, Token: token},
		})
		require.NoError(t, err)
		require.NotContains(t, outcomes, orm.Fenced)
	}), "the fences of new and stored documents on a standalone node")
}

func TestFencesOfAllTablesFailTogether(t *testing.T) {
	s, docs, missing := open(t, dsn(t)), &orm.Table{Name: "guild"}, &orm.Table{Name: "player"}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{docs}))
	token := orm.FirstToken(orm.Fence{}, 7)
	_, err := s.Install(t.Context(), []orm.Install{{Table: docs, Key: "a", Token: token}, {Table: missing, Key: "a", Token: token}})
	require.ErrorIs(t, err, orm.ErrSchema)
	require.NotContains(t, err.Error(), "guild")
	row, err := s.Read(t.Context(), docs, "a")
	require.NoError(t, err)
	require.Zero(t, row.Token)
}

func TestFencesPassWaitingLoads(t *testing.T) {
	s, docs := openWith(t, dsn(t), Options{LoadConns: 1}), &orm.Table{Name: "player"}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{docs}))
	require.NoError(t, s.slots.Enter(t.Context()))
	token := orm.FirstToken(orm.Fence{}, 7)
	var calls sync.WaitGroup
	querytest.StartWaiting(t.Context(), &calls, func(ctx context.Context) {
		row, err := s.Read(ctx, docs, "a")
		assert.NoError(t, err)
		assert.Equal(t, token, row.Token)
	})
	querytest.StartWaiting(t.Context(), &calls, func(ctx context.Context) {
		_, err := s.Install(ctx, []orm.Install{{Table: docs, Key: "a", Token: token}})
		assert.NoError(t, err)
	})
	s.slots.Leave()
	calls.Wait()
}

// insertRow creates a row without a connection for loads.
func insertRow(t *testing.T, s *Store, table *orm.Table, key string) orm.Write {
	w := orm.Write{Table: table, Key: key, Token: orm.Token{Seq: 1}, Data: []byte("{}"), Mode: orm.Insert}
	_, err := s.Save(t.Context(), []orm.Group{{w}})
	require.NoError(t, err)
	return w
}
