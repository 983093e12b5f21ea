// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

// meetingStore holds the reads of boxes until several are in progress.
type meetingStore struct {
	*storetest.Shared
	waiting atomic.Int64
	met     context.Context
	meet    context.CancelCauseFunc
	timeout sync.Once
}

func (s *meetingStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if q.After != nil && q.OrderBy == "" && strings.HasPrefix(q.After.Key, "box/") {
		s.timeout.Do(func() { time.AfterFunc(backupTimeout/2, func() { s.meet(context.DeadlineExceeded) }) })
		if s.waiting.Add(1) == 10 {
			s.meet(nil)
		}
		<-s.met.Done()
	}
	return s.Shared.Find(ctx, t, q)
}

func TestRestoreReadsReceiversConcurrently(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{Tries: 1000})
	c.waiting.Store(true)
	c.ready()
	const receivers = 20
	for to := range int64(receivers) {
		c.write(1, 100+to, "wait")
	}
	c.awaitStored(1)
	store := &meetingStore{Shared: c.shared}
	store.met, store.meet = context.WithCancelCause(t.Context())
	c.deploy(func() {
		c.crash()
		c.store = store
	})
	require.ErrorIs(t, context.Cause(store.met), context.Canceled)
	c.waiting.Store(false)
	for to := range int64(receivers) {
		c.want(100+to, "wait")
	}
}
