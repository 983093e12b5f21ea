// SPDX-License-Identifier: MIT

package mq

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// TestAsTakesAnyID: ids and roles of any length and bytes work, and distinct ones stay distinct.
func TestAsTakesAnyID(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		w.stream()
		long := strings.Repeat(".", 5000)
		ids := []string{long + "1", long + "2", "\xff", "\xfe", "a\x00\r\n b", "*", ">", strings.Repeat("é", 100)}
		for range 2 {
			for _, id := range ids {
				require.NoError(t, w.as("shop", id, "b", entry{}))
				require.NoError(t, w.as(id, "1", "b", entry{}))
			}
		}
		require.ErrorIs(t, w.as("shop", "1", long, entry{}), troupe.ErrBadArguments)
		time.Sleep(time.Second)
		require.Len(t, w.saved()["b"], 2*len(ids))
		require.Empty(t, w.log.String())

		to := troupe.HandleOf(w.node, troupe.Name("ledger", "c")).With(w.queue.As(t.Context(), "shop", "order"))
		require.NoError(t, troupe.PostDurable(to, ledgerRecord, time.Time{}, entry{}))
		err := troupe.PostDurable(to, ledgerRecord, time.Time{}, entry{})
		require.ErrorIs(t, err, troupe.ErrBadArguments)
		require.ErrorContains(t, err, "give each an id of its own")
	})
}

// TestInvalidSubjects: whatever a program publishes ends as a dead letter with the reason.
func TestInvalidSubjects(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		subjects := map[string]string{
			"game.shop.eu.too.ledger.@b.Record": "no message's subject",
			"game.shop":                         "no message's subject",
			"game.shop.eu.to.=.1.Record":        "names no kind",
			"game.shop.eu.to.ledger.@" + strings.Repeat("x", 3000) + ".Record":    "the limit is 255",
			"game.shop.eu.to.ledger.@=FF.Record":                                  "not UTF-8",
			"game.shop.eu.to.ledger.@b." + strings.Repeat("\u3000", 1000) + "Rec": "the handler's name",
		}
		for subject, reason := range subjects {
			w.publish(subject, "{}")
			time.Sleep(time.Second)
			dead := w.dead()
			require.Len(t, dead, 1, subject)
			require.Contains(t, dead[0].Reason, reason)
			require.NoError(t, w.queue.ThrowAway(t.Context(), dead[0].Number))
		}
	})
}

// TestSenderAddresses: a sender that repeats a message stores it once, although another sender has a
// similar name or its kind was renamed in between.
func TestSenderAddresses(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		carry := func(from troupe.Ref, at int64) {
			w.stream()
			_, _, err := w.queue.Carry(t.Context(), from, troupe.Mark{}, []troupe.Letter{{Number: 1, At: at, To: troupe.Name("ledger", "b"), Method: "Record"}})
			require.NoError(t, err)
		}
		now := time.Now().UnixMicro()
		for range 2 {
			carry(troupe.Ref{Kind: "room", Node: "n1", ID: 1}, now+1)
			carry(troupe.Ref{Kind: "room", Node: "n2", ID: 1}, now+2)
			carry(troupe.Name("ledger", "a"), now+3)
			require.NoError(t, w.as("ledger", "a", "b", entry{}))
		}
		carry(troupe.Name("ledger", "renamed"), now+4)
		time.Sleep(time.Second) // an unread message without a stored outbox would prove a restore
		w.stop()
		w.kind, w.former = "book", map[string]string{"book": "ledger"}
		w.start()
		carry(troupe.Name("book", "renamed"), now+4)
		time.Sleep(time.Second)
		require.Len(t, w.saved()["b"], 5)
	})
}

// TestFloodOfInvalidMessages: they leave room for the dead letters of others, and for their messages.
func TestFloodOfInvalidMessages(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{MaxBytes: 1 << 20, Keep: time.Minute, Tries: 1}).start()
		for range 100 {
			w.publish("game.nonsense", strings.Repeat("x", 5<<10))
		}
		w.faults.Store("b", handlerFails)
		require.NoError(t, w.try("a", entry{To: "b", Padding: make([]byte, 50<<10)}))
		time.Sleep(2 * time.Minute)
		require.Zero(t, w.queue.Status(t.Context()).Waiting)
		require.Zero(t, w.stream().count(t, "game.nonsense"))
		require.True(t, slices.ContainsFunc(w.dead(), func(d DeadLetter) bool { return d.Actor == "ledger/b" }))
		require.Contains(t, w.problem(faultDropped).Cause, "invalid messages")
		require.ErrorIs(t, w.queue.ThrowAway(t.Context(), 1000), ErrNoLetter)
	})
}
