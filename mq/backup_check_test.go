// SPDX-License-Identifier: MIT

package mq

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/internal/undelivered"
	"github.com/troupe-go/troupe/orm"
)

func TestCheckCountsQueuedMessages(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{Tries: 1000})
	c.waiting.Store(true)
	c.ready()
	require.NoError(t, c.sendAs("order 1", 2, "processed, but kept for its id"))
	c.want(2, "processed, but kept for its id")
	c.write(1, 2, "wait")
	c.write(1, 2, "behind it")
	c.awaitStored(1)

	tally := undelivered.NewTally(c.node.Kinds(), nil)
	found, err := backupReader{}.ReadQueued(t.Context(), c.shared, tally)
	require.NoError(t, err)
	require.True(t, found)
	_, err = orm.Check(undelivered.With(t.Context(), tally), c.shared, orm.Config{Types: []*orm.Type{orm.Document[boxData]("box")}}, nil)
	require.NoError(t, err)
	require.Equal(t, []*undelivered.Handler{{Name: "box.Take", Queued: 2}}, tally.Finish())

	found, err = backupReader{}.ReadQueued(t.Context(), storetest.New(), tally)
	require.NoError(t, err)
	require.False(t, found)
}
