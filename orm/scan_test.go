// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

type hoardData struct {
	Items  string
	Outbox orm.Outbox
}

type hoard struct {
	troupe.Actor
	doc orm.Doc[hoardData]
}

func (h *hoard) OnActivate(ctx context.Context) error { return h.doc.Load(ctx, h) }

func (*hoard) Open(context.Context) error { return nil }

// resultMeter records the largest result of a query of the table "hoard".
type resultMeter struct {
	*storetest.Shared
	largest int
}

func (s *resultMeter) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	rows, err := s.Shared.Find(ctx, t, q)
	if t.Name == "hoard" && q.Limit > 1 {
		size := 0
		for _, row := range rows {
			size += len(row.Data)
		}
		s.largest = max(s.largest, size)
	}
	return rows, err
}

// withHoards runs test on a node with 100 stored hoards of 100 kB, whose outboxes are due.
func withHoards(t *testing.T, test func(t *testing.T, node *troupe.Node, db *orm.DB, store *resultMeter, refs []troupe.Ref)) {
	synctest.Test(t, func(t *testing.T) {
		ctx, store, quiet := t.Context(), &resultMeter{Shared: storetest.New()}, slog.New(slog.DiscardHandler)
		db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{orm.Document[hoardData]("hoard")}, Logger: quiet})
		require.NoError(t, err)
		defer db.Close(ctx)
		node, err := troupe.New(troupe.Config{Logger: quiet})
		require.NoError(t, err)
		require.NoError(t, node.Register(troupe.Virtual[hoard]("hoard")))
		troupe.Provide(node, db)
		require.NoError(t, node.Start(ctx))
		defer node.Abort()
		var refs []troupe.Ref
		for id := range int64(100) {
			doc := hoardData{Items: strings.Repeat("x", 100_000)}
			_, err = fmt.Sscan(fmt.Sprint(id+1), &doc.Outbox.Due) // its type is not exported
			require.NoError(t, err)
			refs = append(refs, troupe.ID("hoard", id))
			require.NoError(t, private.Of(db).Insert(ctx, refs[id], &doc))
		}
		test(t, node, db, store, refs)
	})
}

func TestDueReadsFewLargeDocumentsAtOnce(t *testing.T) {
	withHoards(t, func(t *testing.T, _ *troupe.Node, db *orm.DB, store *resultMeter, refs []troupe.Ref) {
		for _, limit := range []int{500, 100, 70, 1} {
			due, err := db.Due(t.Context(), time.Now(), limit)
			require.NoError(t, err)
			require.Equal(t, refs[:min(limit, len(refs))], due)
		}
		require.LessOrEqual(t, store.largest, 4<<20)
	})
}

func TestLoadsWaitForMemory(t *testing.T) {
	withHoards(t, func(t *testing.T, node *troupe.Node, _ *orm.DB, _ *resultMeter, refs []troupe.Ref) {
		troupe.Provide(node, memlimit.NewPacer(100<<20, 65<<20))
		began := time.Now()
		for i, ref := range refs {
			require.NoError(t, node.Call(t.Context(), ref, "Open", nil))
			if i == 10 {
				require.Zero(t, time.Since(began), "these documents fit")
			}
		}
		require.Greater(t, time.Since(began), 10*time.Second)
	})
}
