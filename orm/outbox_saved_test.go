// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

var tellerTables = []string{"teller"}

func outboxesOf(db *orm.DB) private.Outboxes { return private.Of(db).(private.Outboxes) }

func TestUnsentListsTheImmediateMessagesOfASavedOutbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.down.Store(true)
		b.must(1, tellerPay, tellerArgs{To: 2})
		b.must(1, tellerPay, tellerArgs{To: 2, At: time.Now().Add(time.Hour)})
		b.must(1, tellerPay, tellerArgs{To: 3})
		var immediate []int64
		for _, l := range b.stored(1).Mail.Box.Out {
			if l.Number != 0 {
				immediate = append(immediate, l.At)
			}
		}
		require.Len(t, immediate, 2)

		withoutType := openDB(t, b.store, orm.Config{})
		require.Equal(t, tellerTables, outboxesOf(b.db).OutboxTables())
		require.Empty(t, outboxesOf(withoutType).OutboxTables())
		requireUnsent := func(key string, want []int64) {
			t.Helper()
			for _, db := range []*orm.DB{b.db, withoutType} {
				times, err := outboxesOf(db).Unsent(t.Context(), []string{"dropped", "teller"}, key)
				require.NoError(t, err)
				require.Equal(t, want, times)
			}
		}
		requireUnsent("teller/1", immediate)
		requireUnsent("teller/0", nil)

		b.down.Store(false)
		time.Sleep(10 * time.Second)
		requireUnsent("teller/1", nil)
	})
}

func TestSendersUntilOmitsNoSender(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.down.Store(true)
		b.must(1, tellerPay, tellerArgs{To: 2})
		sent := b.stored(1).Mail.Box.Out[0].At
		time.Sleep(10 * time.Second)
		for id := int64(2); id < 40; id++ {
			b.must(id, tellerPay, tellerArgs{To: 1})
		}

		keys, ok := outboxesOf(b.db).SendersUntil(t.Context(), tellerTables, sent)
		require.True(t, ok)
		require.Equal(t, map[string]bool{"teller/1": true}, keys)

		_, ok = outboxesOf(b.db).SendersUntil(t.Context(), tellerTables, b.stored(39).Mail.Box.Out[0].At)
		require.False(t, ok, "too many senders for one query")
		_, ok = outboxesOf(openDB(t, b.store, orm.Config{})).SendersUntil(t.Context(), tellerTables, sent)
		require.False(t, ok, "only another node has the type")
	})
}

func TestNextDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, now := newBank(t), time.Now()
		b.must(1, tellerPay, tellerArgs{To: 1, At: now.Add(3 * time.Hour)})
		b.must(2, tellerPay, tellerArgs{To: 2, At: now.Add(time.Hour)})
		first, second := time.UnixMicro(int64(b.stored(2).Mail.Box.Due)), time.UnixMicro(int64(b.stored(1).Mail.Box.Due))
		end := now.Add(4 * time.Hour)
		for _, c := range []struct{ from, until, want time.Time }{
			{now, end, first},
			{first, end, first},
			{first.Add(time.Microsecond), end, second},
			{second.Add(time.Microsecond), end, end},
			{now, now.Add(time.Minute), now.Add(time.Minute)},
		} {
			next, err := outboxesOf(b.db).NextDue(t.Context(), c.from, c.until)
			require.NoError(t, err)
			require.WithinDuration(t, c.want, next, 0, "from %v until %v", c.from, c.until)
		}
	})
}

// watchedCarrier records the calls of Expect, and can change the result of Holds.
type watchedCarrier struct {
	troupe.Carrier
	holds, fails atomic.Bool

	mu       sync.Mutex
	expected []time.Time
}

// watchCarrier applies to the actors that become active afterward.
func watchCarrier(n *troupe.Node) *watchedCarrier {
	c := new(watchedCarrier)
	c.Carrier, _ = troupe.Service[troupe.Carrier](n)
	troupe.Provide[troupe.Carrier](n, c)
	return c
}

func (c *watchedCarrier) Holds(ctx context.Context, to troupe.Ref) (bool, error) {
	if c.fails.Load() {
		return false, errDown
	}
	holds, err := c.Carrier.Holds(ctx, to)
	return holds || c.holds.Load(), err
}

func (c *watchedCarrier) Expect(due time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expected = append(c.expected, due)
	c.Carrier.Expect(due)
}

func TestDeletedRowStaysWhileTheQueueMayRepeatAMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGrave(t)
		carrier := watchCarrier(g.node)
		carrier.holds.Store(true)
		time.Sleep(5 * time.Minute)
		require.Len(t, g.store.Documents("knight"), 1, "the queue holds a message")

		carrier.fails.Store(true)
		carrier.holds.Store(false)
		time.Sleep(5 * time.Minute)
		require.Len(t, g.store.Documents("knight"), 1, "the queue cannot tell")
		g.requireFound()

		carrier.fails.Store(false)
		time.Sleep(2 * time.Minute)
		require.Empty(t, g.store.Documents("knight"))
	})
}

func TestActorThatEndsWithAReminderTellsTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		carrier := watchCarrier(b.node)
		b.must(1, tellerPay, tellerArgs{To: 2})
		b.must(3, tellerPay, tellerArgs{To: 3, At: time.Now().Add(time.Hour)})
		time.Sleep(5 * time.Minute)
		require.Zero(t, b.node.Active("teller"))
		carrier.mu.Lock()
		defer carrier.mu.Unlock()
		require.Equal(t, []time.Time{time.UnixMicro(int64(b.stored(3).Mail.Box.Due))}, carrier.expected)
	})
}
