// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

// leaderless drops requests, as NATS servers do until they have elected their first leader.
type leaderless struct {
	jetstream.JetStream
	deletions int
}

func (*leaderless) Stream(ctx context.Context, _ string) (jetstream.Stream, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func (l *leaderless) DeleteStream(ctx context.Context, _ string) error {
	l.deletions++
	<-ctx.Done()
	return ctx.Err()
}

// TestMoveRetriesDroppedRequests: no single request may use up the time of the whole move.
func TestMoveRetriesDroppedRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), moveTime)
		defer cancel()
		servers, begun := new(leaderless), time.Now()
		err := new(Queue).moveStream(ctx, nil, site{js: servers}, "game", 1, maxServers)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.Less(t, time.Since(begun), time.Minute)
		require.Greater(t, servers.deletions, 1)
	})
}

// TestMoveNoticesMissingCopy: the files of the single server are deleted after a successful move.
func TestMoveNoticesMissingCopy(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		js := newWorld(t, Config{}).start().stream().js
		require.ErrorIs(t, awaitCopies(t.Context(), js, "deleted"), jetstream.ErrStreamNotFound)
	})
}
