// SPDX-License-Identifier: MIT

package postgres

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// loadRow returns a write that the new row key accepts.
func loadRow(t *testing.T, s orm.Store, table *orm.Table, key string) orm.Write {
	row, err := s.LoadFence(t.Context(), table, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	require.NoError(t, err)
	row.Token.Seq++
	return orm.Write{Table: table, Key: key, Token: row.Token, Schema: 1, Data: []byte("{}")}
}

// TestBudget counts the statements and round trips of the saves that orm.DB makes.
func TestBudget(t *testing.T) {
	for _, pooler := range []bool{false, true} {
		s := openWith(t, dsn(t), Options{PgBouncer: pooler})
		docs, history := &orm.Table{Name: "player"}, &orm.Table{Name: "player_history"}
		require.NoError(t, s.Migrate(t.Context(), []*orm.Table{docs, history}))
		var many []orm.Group
		for i := range maxRowStatements + 1 {
			many = append(many, orm.Group{loadRow(t, s, docs, fmt.Sprint(i))})
		}
		a, b := loadRow(t, s, docs, "a"), loadRow(t, s, docs, "b")
		entry := orm.Write{Table: history, Key: "a", Data: []byte("{}"), Mode: orm.Insert}
		saving := orm.WithNoLockWait(t.Context())
		committing := orm.WithLockLimit(saving, time.Minute)
		for _, c := range []struct {
			name       string
			ctx        context.Context
			groups     []orm.Group
			statements int
		}{
			{"save", saving, []orm.Group{{a}}, 1},
			{"many saves", saving, many, 1},
			{"save with history", saving, []orm.Group{{a, entry}}, 2},
			{"transfer", committing, []orm.Group{{a, b}}, 2},
			{"transfer with history", committing, []orm.Group{{a, b, entry}}, 3},
		} {
			if pooler {
				c.statements++ // noLockWait
			}
			t.Run(fmt.Sprintf("%s, pooler %v", c.name, pooler), func(t *testing.T) {
				save := func() {
					outcomes, err := s.Save(c.ctx, c.groups)
					require.NoError(t, err)
					require.NotContains(t, outcomes, orm.Fenced)
				}
				save() // prepares the statements
				messages := traceSaves(t, s, save)
				pings := strings.Count(messages, "EmptyQueryResponse") // of the pool, after a pause
				require.Equal(t, 1, strings.Count(messages, "ReadyForQuery")-pings, "round trips in\n%s", messages)
				require.Equal(t, c.statements, strings.Count(messages, "CommandComplete"), "statements in\n%s", messages)
				require.Equal(t, pooler, strings.Contains(messages, "ParseComplete"), "statements parsed again in\n%s", messages)
			})
		}
	}
}

// TestSmallSavesAreNotPlannedAgain needs a table with statistics, and too large for a sequential scan.
func TestSmallSavesAreNotPlannedAgain(t *testing.T) {
	s, docs, ctx := open(t, dsn(t)), &orm.Table{Name: "player"}, orm.WithNoLockWait(t.Context())
	require.NoError(t, s.Migrate(ctx, []*orm.Table{docs}))
	_, err := s.loads.Exec(ctx, fmt.Sprintf(
		"INSERT INTO %s SELECT i, 0, 0, 0, 1, '{}' FROM generate_series(1, 3000) i; ANALYZE %[1]s", s.statements(docs).Quoted()))
	require.NoError(t, err)
	transfer := []orm.Group{{loadRow(t, s, docs, "a"), loadRow(t, s, docs, "b")}}
	for range 20 {
		_, err := s.Save(ctx, transfer)
		require.NoError(t, err)
	}
	var plans int
	require.NoError(t, s.saves.QueryRow(ctx,
		"SELECT sum(custom_plans) FROM pg_prepared_statements WHERE statement LIKE 'WITH written%'").Scan(&plans))
	require.LessOrEqual(t, plans, 5, "the server plans only the first five runs of a statement")
}

// traceSaves returns the server's messages during save, which must use one connection at a time.
func traceSaves(t *testing.T, s *Store, save func()) string {
	conn, err := s.saves.Acquire(orm.WithNoLockWait(t.Context()))
	require.NoError(t, err)
	var messages bytes.Buffer
	frontend := conn.Conn().PgConn().Frontend()
	frontend.Trace(&messages, pgproto3.TracerOptions{SuppressTimestamps: true})
	defer frontend.Untrace()
	conn.Release()
	save()
	return messages.String()
}
