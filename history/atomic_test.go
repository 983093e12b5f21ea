// SPDX-License-Identifier: MIT

package history_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// asAtomic runs scripts in one atomic handler.
func asAtomic(scripts ...script) script {
	return func(ctx context.Context, p *player) error {
		return troupe.RunAtomic(ctx, p, func(ctx context.Context) error {
			for _, s := range scripts {
				if err := s(ctx, p); err != nil {
					return err
				}
			}
			return nil
		})
	}
}

func TestAtomicHandlerRecordsOnlyCommittedChanges(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		errSoldOut := errors.New("sold out")
		soldOut := func(context.Context, *player) error { return errSoldOut }
		remove := func(ctx context.Context, p *player) error { return p.doc.Delete(ctx) }
		because := func(reason string) script {
			return func(_ context.Context, p *player) error {
				p.doc.Because(reason)
				return nil
			}
		}
		w.run(1, earn(1))
		require.ErrorIs(t, w.call(1, asAtomic(because("a"), earn(10), because("b"), earn(10), remove, soldOut)), errSoldOut)

		refuse := func([]orm.Group) error { return orm.ErrRefused }
		w.before.Store(&refuse)
		require.ErrorIs(t, w.call(1, asAtomic(earn(100))), orm.ErrRefused)
		w.before.Store(nil)

		w.run(1, asAtomic(because("shop"), earn(2), func(ctx context.Context, p *player) error {
			if err := asAtomic(earn(1000), soldOut)(ctx, p); !errors.Is(err, errSoldOut) {
				t.Errorf("the nested handler returned %v", err)
			}
			return nil
		}))
		require.Equal(t, []string{"handler Run Gold:0>1", "handler Run shop Gold:1>3"}, w.lines(1))
	})
}
