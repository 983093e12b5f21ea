// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type pouch struct {
	currency string // it gives doc an offset
	doc      orm.Doc[player]
}

type embeddedPouch struct{ inherited orm.Doc[player] }

type satchel struct {
	size int // it gives doc an offset
	doc  orm.Doc[items]
}

// hoarder has no OnActivate.
type hoarder struct {
	troupe.Actor
	direct orm.Doc[player]
	nested pouch
	embeddedPouch
	behind *satchel
}

func (f *hoarder) Change(_ context.Context, field string) error {
	switch field {
	case "direct":
		f.direct.Data.Gold++
	case "nested.doc":
		f.nested.doc.Data.Gold++
	case "inherited":
		f.inherited.Data.Gold++
	case "behind.doc":
		f.behind = new(satchel)
		f.behind.doc.Data.Bag = map[int32]int64{1: 1}
	}
	return nil
}

func (f *hoarder) Load(ctx context.Context) error    { return f.direct.Load(ctx, f) }
func (f *hoarder) Save(ctx context.Context) error    { return f.direct.Save(ctx) }
func (f *hoarder) Release(ctx context.Context) error { return f.direct.Release(ctx) }

func TestChangeOfAnUnloadedDocumentFails(t *testing.T) {
	for _, field := range []string{"direct", "nested.doc", "inherited", "behind.doc"} {
		t.Run(field, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := startKind(t, ormtest.NewMemory(), troupe.Virtual[hoarder]("hoarder"))
				for id := range int64(2) {
					require.ErrorIs(t, node.Call(t.Context(), troupe.ID("hoarder", id), "Change", nil, field), troupe.ErrBadHandler)
				}
				require.Contains(t, node.Inspect().Faults()[0].About["err"], "if err := a."+field+".Load(ctx, a); err != nil { return err }")
				require.ErrorIs(t, node.Call(t.Context(), troupe.ID("hoarder", 0), "Save", nil), orm.ErrNotLoaded)
			})
		})
	}
}

func TestDocumentLoadedOnDemandIsReportedOnlyAfterItsRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := startKind(t, ormtest.NewMemory(), troupe.Virtual[hoarder]("hoarder"))
		call := func(method string, args ...any) error {
			defer synctest.Wait()
			return node.Call(t.Context(), troupe.ID("hoarder", 1), method, nil, args...)
		}
		require.NoError(t, errors.Join(call("Change", "nothing"), call("Load"), call("Change", "direct"), call("Release")))
		require.Empty(t, node.Inspect().Faults())
		require.ErrorIs(t, call("Change", "direct"), troupe.ErrBadHandler)
		require.Len(t, node.Inspect().Faults(), 1)
	})
}
