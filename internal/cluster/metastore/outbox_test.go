// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

func TestFullOutboxRefusesOnlyNewRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 5
		o := newOutbox(limit, time.Minute, func(_ context.Context, _ []byte, count int) ([]core.Result, error) {
			time.Sleep(time.Second)
			return make([]core.Result, count), nil
		})
		go o.runOutbox(t.Context())
		write := func() error {
			_, err := o.do(t.Context(), core.KVWrite{Key: "key"})
			return err
		}
		var accepted sync.WaitGroup
		for range outboxInFlight + limit {
			accepted.Go(func() { assert.NoError(t, write()) })
			synctest.Wait()
		}
		require.ErrorIs(t, write(), ErrOverloaded)
		accepted.Wait()
		require.NoError(t, write())
	})
}
