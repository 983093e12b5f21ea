// SPDX-License-Identifier: MIT

package orm_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// TestReminderDoesNotKeepActor: an actor with a reminder is passivated like any other, and activated
// when the reminder is due.
func TestReminderDoesNotKeepActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.must(1, tellerPay, tellerArgs{To: 1, Note: "built", At: time.Now().Add(time.Hour)})
		time.Sleep(90 * time.Second)
		require.Zero(t, b.node.Active("teller"))
		time.Sleep(time.Hour - 88*time.Second)
		b.want(1, 0, "built")
	})
}

// TestReminderAfterOutage: a reminder that became due while no node ran fires right after the start.
func TestReminderAfterOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.must(1, tellerPay, tellerArgs{To: 1, Note: "built", At: time.Now().Add(time.Minute)})
		b.node.Abort()
		time.Sleep(20 * time.Minute)
		b.start()
		time.Sleep(3 * time.Second)
		b.want(1, 0, "built")
	})
}

// TestRemindersHaveOwnRoom: as many reminders as an outbox takes leave all room for immediate messages,
// and half of it when they are due while the queue is down. All arrive, in the order of their times.
func TestRemindersHaveOwnRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, due := newBank(t), time.Now().Add(10*time.Second)
		var notes []string
		for i := range orm.MaxReminders {
			notes = append(notes, fmt.Sprint(i))
			b.must(1, tellerSend, tellerArgs{To: 2, Note: notes[i], At: due.Add(time.Duration(i) * time.Microsecond)})
		}
		require.ErrorIs(t, b.call(1, tellerSend, tellerArgs{To: 2, At: due}), troupe.ErrOutboxFull)
		b.down.Store(true)
		time.Sleep(20 * time.Second)
		for range orm.MaxLetters / 2 {
			b.must(1, tellerSend, tellerArgs{To: 3})
		}
		b.down.Store(false)
		time.Sleep(6 * time.Second)
		b.want(2, 0, notes...)
		require.Len(t, b.stored(3).Notes, orm.MaxLetters/2)
	})
}

// TestDeleteDropsReminders: neither a waiting reminder, nor one that has left, nor a redelivery brings a
// deleted document back. Messages to others still leave.
func TestDeleteDropsReminders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, self := newBank(t), troupe.ID("teller", 1)
		b.must(2, tellerPay, tellerArgs{To: 1, Gold: 5})
		b.must(1, tellerPay, tellerArgs{To: 1, Note: "in a year", At: time.Now().AddDate(1, 0, 0)})
		time.Sleep(time.Second)
		processed := b.stored(1).Mail.Box.In
		b.down.Store(true)
		b.must(1, tellerPay, tellerArgs{To: 1, Note: "has left"})
		b.must(1, tellerDelete, tellerArgs{To: 3, Note: "farewell"})
		b.down.Store(false)
		time.Sleep(10 * time.Second)
		b.node.Abort()
		b.start()
		again := troupe.Arrival{At: processed, Method: "Receive", JSON: true, Args: []byte(`{"gold": 5}`)}
		taken, err := troupe.DeliverLetters(t.Context(), b.node, self, []troupe.Arrival{again})
		require.NoError(t, err)
		require.Equal(t, troupe.Taken{Done: processed}, taken)
		time.Sleep(2 * time.Minute)
		require.NotContains(t, b.store.Documents("teller"), "teller/1")
		b.want(3, 0, "farewell")
	})
}

// TestRemindersFollowRenamedKind: they arrive, and can be withdrawn, under the new name.
func TestRemindersFollowRenamedKind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		for _, note := range []string{"kept", "withdrawn"} {
			b.must(1, tellerPay, tellerArgs{To: 1, Note: note, At: time.Now().Add(time.Minute)})
		}
		require.NoError(t, b.node.Stop(t.Context()))
		db := openDB(t, b.store, orm.Config{Types: []*orm.Type{orm.Document[tellerData]("teller")}, FormerKinds: map[string]string{"clerk": "teller"}})
		node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		troupe.Provide(node, db)
		b.queue.Join(node)
		require.NoError(t, errors.Join(node.Register(troupe.Virtual[teller]("clerk")), node.Start(t.Context())))
		defer node.Abort()
		_, err = troupe.Invoke(t.Context(), troupe.HandleOf(node, troupe.ID("clerk", 1)), tellerWithdraw, tellerArgs{To: 1, Note: "withdrawn"})
		require.NoError(t, err)
		time.Sleep(2 * time.Minute)
		b.want(1, 0, "kept")
	})
}

// TestManyRemindersAtOnce: reminders of passivated actors do not wait for further sweeps.
func TestManyRemindersAtOnce(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		const actors = 3000
		b, due := newBank(t), time.Now().Add(90*time.Second)
		for id := range int64(actors) {
			b.must(id, tellerPay, tellerArgs{To: id, Note: "rung", At: due})
		}
		time.Sleep(time.Until(due) - time.Millisecond)
		require.Zero(t, b.node.Active("teller"))
		time.Sleep(2500 * time.Millisecond)
		rung := 0
		for _, doc := range b.store.Documents("teller") {
			rung += strings.Count(doc, `"rung"`)
		}
		require.Equal(t, actors, rung)
	})
}

// noOutbox is a teller whose document lacks the outbox.
type noOutbox struct{ troupe.Actor }

func (*noOutbox) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{tellerReceive} }

// TestReceiverWithoutOutbox: the log names the mistake at the first delivery, once, and the message fails
// as if its handler had.
func TestReceiverWithoutOutbox(t *testing.T) {
	var log strings.Builder
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	require.NoError(t, err)
	require.NoError(t, errors.Join(node.Register(troupe.Virtual[noOutbox]("vault")), node.Start(t.Context())))
	for id := range int64(2) {
		taken, err := troupe.DeliverLetters(t.Context(), node, troupe.ID("vault", id), []troupe.Arrival{{At: troupe.Mark{Seq: 1}, Method: "Receive"}})
		require.NoError(t, err)
		require.Contains(t, taken.Failed, "orm.Outbox")
	}
	require.NoError(t, node.Stop(t.Context()))
	require.Equal(t, 1, strings.Count(log.String(), "add a field of type orm.Outbox"))
}
