// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// heldBackup delays the writes of the backup while hold is locked.
type heldBackup struct {
	*storetest.Shared
	hold sync.Mutex
}

func (s *heldBackup) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if groups[0][0].Table.Name == backupTable {
		s.hold.Lock()
		defer s.hold.Unlock()
	}
	return s.Shared.Save(ctx, groups)
}

func TestBackupReadsBacklogWithFewRequests(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	t.Parallel()
	const senders = backupRows + 100
	const firstSender = 300 // its key sorts after the receiver's, so that texts finds the receiver
	c := newContainer(t, Config{Tries: 1000})
	store := &heldBackup{Shared: c.shared}
	c.deploy(func() {
		c.stop()
		c.store = store
	})
	s := c.ready()
	c.waiting.Store(true)
	c.write(1, 2, "wait")
	c.awaitStored(1)
	stored := func() uint64 {
		info, err := s.messages.Info(t.Context())
		require.NoError(t, err)
		return info.State.LastSeq
	}
	messagesBefore, requestsBefore := stored(), s.backup.nc.Stats().OutMsgs

	store.hold.Lock()
	release := sync.OnceFunc(store.hold.Unlock)
	defer release()
	want := []string{"wait"}
	for i := range int64(senders) {
		want = append(want, fmt.Sprint(i))
		c.write(firstSender+i, 2, fmt.Sprint(i))
	}
	require.True(t, assertSoon(func() bool { return stored() >= messagesBefore+senders }))
	release()
	require.True(t, assertSoon(func() bool { return c.backupRows() >= len(want) }))
	require.Less(t, s.backup.nc.Stats().OutMsgs-requestsBefore, uint64(senders/2))

	for i := range int64(senders) {
		c.awaitStored(firstSender + i)
	}
	c.deploy(c.crash)
	c.waiting.Store(false)
	require.True(t, assertSoon(func() bool { return len(c.texts(2)) >= len(want) }))
	require.ElementsMatch(t, want, c.texts(2))
}
