// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

type alarmData struct{ Outbox orm.Outbox }

// findCounter counts the queries of the table "alarm".
type findCounter struct {
	*storetest.Shared
	finds atomic.Int64
}

func (s *findCounter) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if t.Name == "alarm" {
		s.finds.Add(1)
	}
	return s.Shared.Find(ctx, t, q)
}

// TestPollingForDueOutboxes compares the poll of a standalone node with a query of the database.
func TestPollingForDueOutboxes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, store, quiet := t.Context(), &findCounter{Shared: storetest.New()}, slog.New(slog.DiscardHandler)
		db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{orm.Document[alarmData]("alarm")}, Logger: quiet})
		require.NoError(t, err)
		defer db.Close(ctx)
		node, err := troupe.New(troupe.Config{Logger: quiet})
		require.NoError(t, err)
		troupe.Provide(node, db)
		require.NoError(t, node.Start(ctx))
		defer node.Abort()
		poll := func() []troupe.Ref {
			refs, err := private.Of(db).DueAmong(ctx, time.Now(), 1000, func(troupe.Ref) bool { return true })
			require.NoError(t, err)
			return refs
		}

		for range 600 {
			time.Sleep(time.Second)
			require.Empty(t, poll())
		}
		require.LessOrEqual(t, store.finds.Load(), int64(21))

		random := rand.New(rand.NewPCG(1, 2))
		for id := range int64(30) {
			var doc alarmData
			due := time.Now().Add(time.Duration(random.IntN(80_000)) * time.Millisecond)
			_, err = fmt.Sscan(fmt.Sprint(due.UnixMicro()), &doc.Outbox.Due) // its type is not exported
			require.NoError(t, err)
			require.NoError(t, private.Of(db).Insert(ctx, troupe.ID("alarm", id), &doc))
			for time.Since(due) < 2*time.Second {
				time.Sleep(time.Second)
				want, err := db.Due(ctx, time.Now(), 1000)
				require.NoError(t, err)
				require.Equal(t, want, poll())
			}
			require.Len(t, poll(), 1)
			remove := orm.Write{Table: &orm.Table{Name: "alarm"}, Key: fmt.Sprint("alarm/", id), Mode: orm.Remove}
			_, err = store.Save(ctx, []orm.Group{{remove}})
			require.NoError(t, err)
			time.Sleep(time.Duration(random.IntN(40)) * time.Second)
			require.Empty(t, poll())
		}
	})
}
