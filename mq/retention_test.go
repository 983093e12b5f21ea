// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// messagesIn returns how many messages a stream has.
func (w *world) messagesIn(suffix string) uint64 {
	found, err := w.stream().auxiliary(w.t.Context(), suffix, false)
	require.NoError(w.t, err)
	return found.CachedInfo().State.Msgs
}

// publish sends JSON as a program does.
func (w *world) publish(subject, data string) {
	_, err := w.stream().js.PublishMsg(w.t.Context(), &nats.Msg{Subject: subject, Data: []byte(data), Header: nats.Header{"content-type": {"application/json; charset=utf-8"}}})
	require.NoError(w.t, err)
}

// TestParking: pending messages leave the main stream, survive a crash and a renamed kind, and arrive
// once and in order, however a program has spelled their receiver (M11).
func TestParking(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute}).start()
		w.faults.Store("b.", cannotActivate)
		w.send("a", "b.", "1")
		time.Sleep(time.Second)
		w.publish("game.shop.eu.to.ledger.@=62=2e.Record", `{"text": "2"}`)
		time.Sleep(2 * time.Minute)
		w.send("a", "b.", "3")
		time.Sleep(time.Second)
		status := w.queue.Status(t.Context())
		require.Equal(t, []int{3, 2, 1}, []int{status.Waiting, status.Parked, status.InTrouble})
		require.InDelta(t, 2*time.Minute, time.Since(status.Oldest), float64(3*time.Second))
		require.Equal(t, 1, w.stream().count(t, "game.*.*.to.>"))
		require.Contains(t, w.problem(faultReceivers).Cause, "the document is damaged")
		require.Equal(t, 1, strings.Count(w.log.String(), "mq: receivers fail"))

		time.Sleep(3 * time.Second)
		w.crash()
		w.kind, w.former = "book", map[string]string{"book": "ledger"}
		w.start().send("a", "b.", "4")
		time.Sleep(10 * time.Second)
		w.faults.Clear()
		time.Sleep(time.Minute)
		require.Equal(t, []string{"1", "2", "3", "4"}, w.saved()["b."])
		require.Zero(t, w.messagesIn(parkedSuffix))
		require.Empty(t, w.dead())
		require.Empty(t, w.queue.Problems())
	})
}

// TestParkedStreamIsReused: a receiver that stays broken does not keep the space of those that recover.
func TestParkedStreamIsReused(t *testing.T) {
	testlevel.Long(t, "much traffic over minutes of virtual time")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute, MaxBytes: 1 << 20}).start()
		w.faults.Store("broken", cannotActivate)
		w.send("a", "broken", "1")
		for round := range 4 {
			to := fmt.Sprint("round ", round)
			w.faults.Store(to, cannotActivate)
			for range 10 {
				require.NoError(t, w.try("a", entry{To: to, Padding: make([]byte, 40<<10)}))
				time.Sleep(time.Second)
			}
			time.Sleep(90 * time.Second)
			require.Equal(t, 11, w.queue.Status(t.Context()).Parked, "round %d: %s", round, &w.log)
			w.faults.Delete(to)
			time.Sleep(time.Minute)
			require.Len(t, w.saved()[to], 10)
		}
		w.faults.Clear()
		time.Sleep(time.Minute)
		require.Equal(t, []string{"1"}, w.saved()["broken"])
	})
}

// TestFullParkedStream: when even the parked stream is full, the operator is told and nothing is lost.
func TestFullParkedStream(t *testing.T) {
	testlevel.Long(t, "much traffic over minutes of virtual time")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute, MaxBytes: 1 << 20}).start()
		w.faults.Store("b", cannotActivate)
		sent := 0
		for ; w.try("a", entry{To: "b", Padding: make([]byte, 40<<10)}) == nil; sent++ {
			time.Sleep(6 * time.Second)
		}
		time.Sleep(3 * time.Minute)
		require.Contains(t, w.problem(faultPurge).Remedy, "fix the receivers")
		require.Contains(t, w.problem(faultFull).Remedy, "MaxBytes")
		w.faults.Clear()
		time.Sleep(8 * time.Minute)
		require.Len(t, w.saved()["b"], sent)
		require.Empty(t, w.dead())
	})
}

// lossyClient can lose the requests for the parked stream.
type lossyClient struct {
	jetstream.JetStream
	isLosing atomic.Bool
}

func (c *lossyClient) Stream(ctx context.Context, name string) (jetstream.Stream, error) {
	if c.isLosing.Load() && strings.HasSuffix(name, parkedSuffix) {
		return nil, context.DeadlineExceeded
	}
	return c.JetStream.Stream(ctx, name)
}

// A server that restarts during a deploy can lose the requests of one purge.
func TestOneLostPurgeIsNoProblem(t *testing.T) {
	testlevel.Landing(t, "minutes of virtual time")
	inVirtualTime(t, func(t *testing.T) {
		const purgeEvery = 30 * time.Second
		w := newWorld(t, Config{Keep: 10 * purgeEvery}).start()
		client := &lossyClient{JetStream: w.stream().js}
		w.replaceClient(client)
		w.raise(2) // the readers of the new partitions use the client
		time.Sleep(purgeEvery / 2)

		for range 2 {
			client.isLosing.Store(true)
			time.Sleep(purgeEvery)
			client.isLosing.Store(false)
			time.Sleep(purgeEvery)
		}
		require.NotContains(t, w.log.String(), faultPurge.what)

		client.isLosing.Store(true)
		time.Sleep(2 * purgeEvery)
		require.Equal(t, checkServer, w.problem(faultPurge).Remedy)
	})
}

// TestFullStreamCausesNoDoubt: messages that wait for room for longer than Keep are not dead-lettered.
func TestFullStreamCausesNoDoubt(t *testing.T) {
	testlevel.Long(t, "much traffic over minutes of virtual time")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute, MaxBytes: 1 << 20}).start()
		for i := range 80 {
			require.NoError(t, w.try(fmt.Sprint(i), entry{To: "b", Padding: make([]byte, 40<<10)}))
		}
		time.Sleep(15 * time.Minute)
		require.Empty(t, w.dead())
		require.Len(t, w.saved()["b"], 80)
	})
}

// TestEventsArePurged: a game that only publishes events does not fill the stream.
func TestEventsArePurged(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute, MaxBytes: 1 << 20}).start()
		for range 60 {
			require.NoError(t, w.try("a", entry{Event: true, To: "tick", Padding: make([]byte, 30<<10)}))
			time.Sleep(6 * time.Second)
		}
		time.Sleep(2 * time.Minute)
		require.Zero(t, w.stream().count(t, "game.*.*.event.*"))
		require.Empty(t, w.log.String())
	})
}

// TestMoreReceiversThanPlaces: the reader's document does not list all failing receivers. Its successor
// finds the others in the parked stream.
func TestMoreReceiversThanPlaces(t *testing.T) {
	testlevel.Long(t, "10,000 actors")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute}).start()
		const receivers = postman.MaxAside + 100
		for i := range receivers {
			w.faults.Store(fmt.Sprint(i), handlerFails)
			w.publish(fmt.Sprintf("game.shop.eu.to.ledger.@%d.Record", i), `{"text": "gift"}`)
		}
		w.send("a", "b", "payment")
		time.Sleep(time.Second)
		require.Equal(t, []string{"payment"}, w.saved()["b"])
		time.Sleep(15 * time.Second)
		w.send("a", "chest", "delete") // it will be redelivered, so the chest must keep its offset
		time.Sleep(63 * time.Second)
		require.Equal(t, receivers, w.queue.Status(t.Context()).Parked)
		chest, kept := w.outbox("chest")
		require.True(t, kept && chest.Deleted && chest.In.Seq > receivers, "%+v", chest)
		w.crash()
		w.faults.Clear()
		w.start()
		time.Sleep(10 * time.Second)
		require.Zero(t, w.queue.Status(t.Context()).Waiting)
		time.Sleep(3 * time.Minute)
		saved := w.saved()
		require.EqualValues(t, 1, w.deletions.Load())
		_, kept = w.outbox("chest")
		require.False(t, kept)
		for i := range receivers {
			require.Equal(t, []string{"gift"}, saved[fmt.Sprint(i)])
		}
	})
}

// TestDeadLetteredOnce: the successor of a reader that crashed right after it dead-lettered a message
// neither processes that message nor dead-letters it again.
func TestDeadLetteredOnce(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		w.faults.Store("b", cannotActivate)
		w.send("a", "b", "1")
		time.Sleep(5 * time.Second)
		s := w.stream()
		m, err := s.messages.GetLastMsgForSubject(t.Context(), "game.*.*.to.>")
		require.NoError(t, err)
		l := s.messageOf(recordOf(m))
		require.NoError(t, s.addDeadLetter(t.Context(), deadLetterOf(&l, "by the predecessor", 1)))
		w.crash()
		time.Sleep(10 * time.Minute) // beyond the server's duplicate window
		w.faults.Clear()
		w.start().send("a", "b", "2")
		time.Sleep(10 * time.Second)
		require.Equal(t, []string{"2"}, w.saved()["b"])
		require.Len(t, w.dead(), 1)
	})
}

// TestLimitsFollowConfig: a restart applies new limits, and a lower one deletes no message.
func TestLimitsFollowConfig(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{MaxBytes: 1 << 20}).start()
		w.stream()
		w.faults.Store("b", cannotActivate)
		sent := 0
		send := func() error { return w.as("shop", fmt.Sprint(sent), "b", entry{Padding: make([]byte, 50<<10)}) }
		for ; send() == nil; sent++ {
		}
		w.stop()
		w.cfg.MaxBytes, w.cfg.Keep, w.cfg.KeepDead, w.cfg.KeepEvents = 64<<20, 2*time.Minute, time.Minute, time.Hour
		w.start()
		time.Sleep(3 * time.Second)
		for range 10 {
			require.NoError(t, send())
			sent++
		}
		s := w.stream()
		for _, suffix := range []string{"", deadSuffix, eventsSuffix} {
			found, err := s.js.Stream(t.Context(), s.name+suffix)
			require.NoError(t, err)
			is, want := found.CachedInfo().Config, w.queue.cfg.streamConfig(mainStream, suffix)
			require.Equal(t, []any{want.MaxBytes, want.MaxAge}, []any{is.MaxBytes, is.MaxAge}, suffix)
			require.True(t, suffix != "" || is.Duplicates == 2*time.Minute)
		}
		w.stop()
		w.cfg.MaxBytes = 1 << 20
		w.start()
		time.Sleep(3 * time.Second)
		require.Contains(t, w.problem(faultLimits).Cause, "keeps its limit")
		w.faults.Clear()
		time.Sleep(4 * time.Minute)
		require.Len(t, w.saved()["b"], sent)
		info, err := w.stream().messages.Info(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, 1<<20, info.Config.MaxBytes)
	})
}

// TestSendersAreLimited: while a node has its limit of requests at the server, further senders wait
// in the node, and so does the sweep for reminders.
func TestSendersAreLimited(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		const senders = 2 * maxSenders
		w := newWorld(t, Config{}).start()
		s := w.stream()
		var reader *reading
		require.True(t, assertSoon(func() bool { // the reader can begin a second after the stream has opened
			w.queue.mu.Lock()
			reader = w.queue.readers[mainStream]
			w.queue.mu.Unlock()
			return reader != nil && reader.current() != nil
		}))
		for range cap(s.senders) {
			s.senders <- struct{}{}
		}
		for i := range senders {
			w.send(fmt.Sprint(i), "b", "")
		}
		time.Sleep(time.Second)
		require.EqualValues(t, senders, s.waiting.Load())
		woken := make(chan error, 1)
		go func() {
			done, err := reader.Admit(t.Context(), troupe.Name("ledger", "c"))
			if err == nil {
				done()
			}
			woken <- err
		}()
		time.Sleep(time.Second)
		require.Empty(t, woken)
		for range cap(s.senders) {
			<-s.senders
		}
		require.NoError(t, <-woken)
		time.Sleep(time.Second)
		require.Len(t, w.saved()["b"], senders)
	})
}

// TestFullDeadLetterStream: a message that cannot become a dead letter stays pending.
func TestFullDeadLetterStream(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		const sent = 8
		w := newWorld(t, Config{Keep: time.Minute, MaxBytes: 1 << 20, Tries: 1}).start()
		w.faults.Store("b", handlerFails)
		for range sent {
			require.NoError(t, w.try("a", entry{To: "b", Padding: make([]byte, 50<<10)}))
			time.Sleep(2 * time.Second)
		}
		w.send("a", "c", "not delayed")
		time.Sleep(10 * time.Second)
		require.Contains(t, w.problem(faultDead).Remedy, "discard dead letters")
		require.Equal(t, []string{"not delayed"}, w.saved()["c"])
		require.Less(t, len(w.dead()), sent)
		w.faults.Clear()
		w.retryAll()
		require.Len(t, w.saved()["b"], sent)
	})
}

func TestShortHistoryIsLoggedOnce(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		const warning = "history is full"
		w := newWorld(t, Config{Keep: time.Minute, MaxBytes: 1 << 20}).start()
		send := func(count int) {
			for range count {
				padding := make([]byte, 40<<10)
				_, _ = rand.Read(padding) // the history is compressed
				require.NoError(t, w.try("a", entry{To: "b", Padding: padding}))
				time.Sleep(4 * time.Second)
			}
			time.Sleep(80 * time.Second)
		}
		send(5)
		require.NotContains(t, w.log.String(), warning)
		send(15)
		require.Equal(t, 1, strings.Count(w.log.String(), warning))
	})
}
