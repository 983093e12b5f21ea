// SPDX-License-Identifier: MIT

package mq_test

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/mq"
)

func TestFailedMessageIsADeadLetter(t *testing.T) {
	for reason, fault := range map[string]func() error{
		errBug.Error():            failing,
		"an error without a text": func() error { return errors.New("") },
		"panic":                   func() error { panic("no such item") },
	} {
		t.Run(reason, func(t *testing.T) {
			inWorld(t, mq.Config{Tries: 3}, func(t *testing.T, w *world) {
				calls, before := w.count("text bad", fault), numbered("", 20)
				w.start().send("a", "b", slices.Concat(before, []string{"bad", "after"})...)
				w.wantAfter(time.Minute, "b", append(before, "after")...)
				require.LessOrEqual(t, calls.Load(), int64(4), "a panic in a batch does not count as a try")
				dead := w.dead()
				require.Len(t, dead, 1)
				require.Contains(t, dead[0].Reason, reason)
				require.Equal(t, mq.DeadLetter{
					Number: dead[0].Number, At: dead[0].At, Reason: dead[0].Reason, Args: dead[0].Args,
					To: troupe.Name("ledger", "b"), Actor: "ledger/b", Method: "Record", From: "ledger/a", Tries: 3,
				}, dead[0])
				require.Contains(t, w.log.String(), "durable message dead-lettered")

				w.crash()
				w.faults.Clear()
				require.NoError(t, w.start().queue().SendAgain(t.Context(), dead[0].Number))
				w.wantAfter(time.Minute, "b", append(before, "after", "bad")...)
				wantEmptyTables(t, w.store)
			})
		})
	}
}

func TestUnreachableReceiverHasUntilGiveUp(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1, GiveUp: 5 * time.Minute}, func(t *testing.T, w *world) {
		w.faults.Store("activate b", failing)
		w.start().send("a", "b", "1", "2")
		time.Sleep(4 * time.Minute)
		require.Empty(t, w.dead())
		require.Contains(t, w.problem("receivers fail").Cause, "ledger/b")
		w.stop()

		time.Sleep(time.Hour) // the downtime does not count
		w.start().send("a", "b", "3")
		time.Sleep(4 * time.Minute)
		w.send("a", "b", "4")
		require.Empty(t, w.dead())
		time.Sleep(2 * time.Minute)
		require.Len(t, w.dead(), 3)
		w.faults.Clear()
		w.wantAfter(time.Minute, "b", "4")
		require.Empty(t, w.queue().Problems())
	})
}

func TestMessageParkedDuringItsDeliveryIsNoDeadLetter(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1}, func(t *testing.T, w *world) {
		w.faults.Store("text slow", taking(8*time.Second))
		w.faults.Store("text bad", failing)
		w.start().send("a", "b", "slow", "bad")
		time.Sleep(time.Minute)
		dead := w.dead()
		require.Len(t, dead, 1)
		require.Contains(t, string(dead[0].Args), "bad")
		w.wantAfter(0, "b", "slow")
	})
}

func TestProcessedMessageIsNoDeadLetterAfterGiveUp(t *testing.T) {
	inWorld(t, mq.Config{GiveUp: time.Minute}, func(t *testing.T, w *world) {
		w.start().send("a", "b", "1")
		w.wantAfter(moment, "b", "1")
		w.crash() // before the queue has recorded that the message is done
		w.faults.Store("activate b", failing)
		w.start().send("a", "b", "2")
		time.Sleep(3 * time.Minute)
		require.Len(t, w.dead(), 1)
		w.faults.Clear()
		require.NoError(t, w.queue().SendAgain(t.Context(), w.dead()[0].Number))
		w.wantAfter(moment, "b", "1", "2")
	})
}

// makeDead sends a message to each ledger, and waits until it is a dead letter. Config.Tries must be 1.
func (w *world) makeDead(keys ...string) {
	w.faults.Store("text dead", failing)
	for _, key := range keys {
		w.send("a", key, "dead")
	}
	time.Sleep(2 * time.Second)
	w.faults.Delete("text dead")
}

func TestDeadLetterIsResolvedOnce(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1}, func(t *testing.T, w *world) {
		w.start().makeDead("retried", "discarded")
		w.faults.Store("save "+logTable, taking(time.Second))
		for _, d := range w.dead() {
			resolve := w.queue().SendAgain
			if d.To.Name == "discarded" {
				resolve = w.queue().ThrowAway
			}
			errs := make([]error, 8)
			var operators sync.WaitGroup
			for i := range errs {
				operators.Go(func() { errs[i] = resolve(t.Context(), d.Number) })
			}
			operators.Wait()
			require.Equal(t, []error{nil}, slices.DeleteFunc(errs, func(err error) bool { return errors.Is(err, mq.ErrNoLetter) }))
			require.ErrorIs(t, w.queue().SendAgain(t.Context(), d.Number), mq.ErrNoLetter)
		}
		w.wantAfter(time.Minute, "retried", "dead")
		w.wantAfter(0, "discarded")
		require.Zero(t, overviewOf(t, w.server()).Dead)
		require.ErrorIs(t, w.queue().ThrowAway(t.Context(), 0), mq.ErrNoLetter)
	})
}

func TestDeadLettersOfAllPartitionsArePagedAndExpire(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1, KeepDead: 2 * time.Minute}, func(t *testing.T, w *world) {
		w.start().makeDead(numbered("before", 20)...)
		time.Sleep(time.Minute)
		w.raise(4)
		w.makeDead(numbered("after", 20)...)
		all := w.dead()
		require.Len(t, all, 40)
		require.EqualValues(t, 40, overviewOf(t, w.server()).Dead)
		require.True(t, slices.IsSortedFunc(all, func(a, b mq.DeadLetter) int { return a.At.Truncate(time.Second).Compare(b.At.Truncate(time.Second)) }))
		from := uint64(0)
		for want := range slices.Chunk(all, 7) {
			page, err := w.queue().DeadLetters(t.Context(), from, 7)
			require.NoError(t, err)
			require.Equal(t, want, page)
			from = page[len(page)-1].Number + 1
		}

		time.Sleep(90 * time.Second)
		require.Equal(t, all[20:], w.dead())
		require.EqualValues(t, 20, overviewOf(t, w.server()).Dead)
		time.Sleep(time.Minute)
		wantEmptyTables(t, w.store)
	})
}

func TestNothingExpiresByAClockThatIsAhead(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1, KeepDead: time.Minute, Keep: time.Minute}, func(t *testing.T, w *world) {
		w.start().makeDead("b")
		require.NoError(t, w.sendAs("order", "c", "1"))
		clock := clustertime.Of(w.server().Node())
		clock.Skew(365 * 24 * time.Hour)
		time.Sleep(45 * time.Second)
		require.Len(t, w.dead(), 1)
		require.NoError(t, w.sendAs("order", "c", "1"))
		w.wantAfter(moment, "c", "1")
		clock.Skew(0)
		time.Sleep(3 * time.Minute)
		wantEmptyTables(t, w.store)
	})
}
