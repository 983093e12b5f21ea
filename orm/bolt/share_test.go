// SPDX-License-Identifier: MIT

package bolt

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestScansWaitForASlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := Open(filepath.Join(t.TempDir(), "docs.db"), Options{})
		require.NoError(t, err)
		defer s.Close()
		table := ormtest.Table()
		require.NoError(t, s.Migrate(t.Context(), []*orm.Table{table}))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for err == nil {
			err = s.share.Enter(ctx, share.Scan(table, nil))
		}

		_, err = s.Count(ctx, table, nil)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		_, err = s.Find(ctx, table, orm.Query{Limit: 100_000})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		_, err = s.Find(t.Context(), table, orm.Query{Limit: 100})
		require.NoError(t, err)
	})
}
