// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
)

const logTable, itemsTable = private.QueueLogTable, private.QueueItemsTable

// moment is enough for work that waits for no timer of the queue.
const moment = 50 * time.Millisecond

// wantEmptyTables checks that the queue has no rows but the heads of its partitions, and those with an allowed prefix.
func wantEmptyTables(t *testing.T, store orm.Store, allowed ...string) {
	t.Helper()
	for _, table := range []string{logTable, itemsTable} {
		rows, err := store.Find(t.Context(), &orm.Table{Name: table}, orm.Query{Limit: 1000})
		require.NoError(t, err)
		for _, row := range rows {
			isAllowed := slices.ContainsFunc(allowed, func(prefix string) bool { return strings.HasPrefix(row.Key, prefix) })
			require.True(t, isAllowed || strings.HasSuffix(row.Key, "/head"), "%s has the row %s: %s", table, row.Key, row.Data)
		}
	}
}

// useEmbeddedStore replaces the world's store with the embedded one. The server closes it.
func (w *world) useEmbeddedStore(file string) *bolt.Store {
	store, err := bolt.Open(file, bolt.Options{})
	require.NoError(w.t, err)
	w.store = store
	return store
}

func TestMessagesArriveInOrderAndLeaveNoRows(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		texts := numbered("", 600)
		w.start().send("a", "b", texts[0])
		w.wantAfter(moment, "b", texts[0])
		for turn := range slices.Chunk(texts[1:], 100) {
			w.send("a", "b", turn...)
			time.Sleep(moment)
		}
		w.wantAfter(time.Minute, "b", texts...)
		wantEmptyTables(t, w.store)
		require.Empty(t, w.log.String())
	})
}

func TestRepeatedMessageIsStoredOnce(t *testing.T) {
	for _, lost := range []string{"carried a", "save " + logTable, "saved " + logTable} {
		t.Run(lost, func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				w.start().send("a", "b", "1")
				time.Sleep(moment)
				w.faults.Store(lost, failing)
				w.send("a", "b", "2", "3")
				time.Sleep(time.Hour)
				w.crash()
				w.faults.Clear()
				w.start().send("a", "b", "4")
				w.wantAfter(2*time.Minute, "b", "1", "2", "3", "4")
				require.Empty(t, w.dead())
				wantEmptyTables(t, w.store)
			})
		})
	}
}

func TestPendingMessagesSurviveARestart(t *testing.T) {
	for name, end := range map[string]func(*world){"stop": (*world).stop, "crash": (*world).crash} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				w.faults.Store("activate b", failing)
				w.start().send("a", "b", "parked")
				for _, id := range numbered("", 20) {
					time.Sleep(time.Second)
					require.NoError(t, w.sendWith(w.queue().As(t.Context(), "shop", id), "b", entry{Text: "large", Padding: make([]byte, 20<<10)}))
				}
				w.send("a", "b", "recent")
				end(w)
				w.faults.Clear()
				want := slices.Concat([]string{"parked"}, slices.Repeat([]string{"large"}, 20), []string{"recent"})
				w.start().wantAfter(5*time.Second, "b", want...)
				require.Zero(t, w.queue().Status(t.Context()).Waiting)
			})
		})
	}
}

func TestTroubledReceiverDelaysNoOther(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.faults.Store("slow", taking(8*time.Second))
		w.faults.Store("failing", failing)
		w.faults.Store("activate damaged", failing)
		troubled := []string{"damaged", "failing", "slow"}
		w.start()
		var texts []string
		for _, text := range numbered("", 5) {
			for _, key := range troubled {
				w.send("a", key, text)
			}
			w.send("a", "healthy", text)
			texts = append(texts, text)
			w.wantAfter(moment, "healthy", texts...)
			time.Sleep(time.Second)
		}
		status := w.queue().Status(t.Context())
		require.Equal(t, []int{15, 3}, []int{status.Waiting, status.InTrouble})
		require.WithinDuration(t, time.Now().Add(-5*time.Second), status.Oldest, time.Second)
		for i, trouble := range status.Troubles {
			require.Equal(t, "ledger/"+troubled[i], trouble.Actor)
			require.Equal(t, i < 2, strings.Contains(trouble.Reason, errBug.Error()), trouble)
		}

		w.faults.Clear()
		time.Sleep(10 * time.Second)
		for _, key := range troubled {
			w.wantAfter(0, key, texts...)
		}
		require.Equal(t, mq.Status{Reader: status.Reader}, w.queue().Status(t.Context()))
	})
}

// The number exceeds all limits of internal/queue/delivery.go.
func TestManyFailingReceiversDelayNoOther(t *testing.T) {
	testlevel.Long(t, "much traffic")
	const receivers = 21_000
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.useEmbeddedStore(filepath.Join(t.TempDir(), "db"))
		keys := numbered("r", receivers)
		for _, key := range keys {
			w.faults.Store("activate "+key, failing)
		}
		w.start()
		for turn := range slices.Chunk(keys, 200) {
			w.do("to "+turn[0], func(_ context.Context, l *ledger) (err error) {
				for _, key := range turn {
					err = errors.Join(err, l.post(key, 0, entry{Text: "1"}))
				}
				return err
			})
		}
		for _, key := range numbered("healthy", 4) {
			w.send("a", key, "1")
			w.wantAfter(moment, key, "1")
			time.Sleep(time.Second)
		}
		require.Equal(t, receivers, w.queue().Status(t.Context()).Waiting)

		w.faults.Clear()
		w.send("a", keys[receivers-1], "2")
		w.wantAfter(40*time.Second, keys[receivers-1], "1", "2")
		for _, key := range keys[:receivers-1] {
			require.Equal(t, []string{"1"}, w.got(key), key)
		}
		status := w.queue().Status(t.Context())
		require.Equal(t, mq.Status{Reader: status.Reader}, status)
	})
}

func TestRetriesOfManyFailingReceiversArePaced(t *testing.T) {
	const receivers, period = 1000, 2 * time.Second
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var attempts atomic.Int64
		w.start()
		for _, key := range numbered("r", receivers) {
			w.faults.Store("activate "+key, func() error {
				attempts.Add(1)
				return errBug
			})
			require.NoError(t, w.sendAs(key, key, "1"))
		}
		time.Sleep(period)
		require.Greater(t, attempts.Load(), int64(receivers))
		require.Less(t, attempts.Load(), int64(receivers+700*period.Seconds()))
	})
}

func TestDamagedRowDelaysNoOtherReceiver(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		keys := numbered("r", 40)
		w.start()
		for _, key := range keys {
			w.faults.Store("activate "+key, failing)
			w.send("a", key, "1")
		}
		time.Sleep(10 * time.Second)
		w.stop()
		var damaged orm.Group
		for bucket := range 32 {
			key := fmt.Sprintf("parked/%02d/0", bucket)
			damaged = append(damaged, orm.Write{Table: &orm.Table{Name: "troupe_queue_items"}, Key: key, Data: []byte(`"x"`), Mode: orm.Insert})
		}
		_, err := w.memory.Save(t.Context(), []orm.Group{damaged})
		require.NoError(t, err)

		w.faults.Clear()
		w.faults.Store("activate "+keys[0], failing) // its bucket is scanned again
		w.start()
		time.Sleep(3 * time.Minute)
		for _, key := range keys[1:] {
			require.Equal(t, []string{"1"}, w.got(key), key)
		}
		require.Contains(t, w.problem("parked messages cannot be read").Cause, "parked/")
	})
}

func TestReceiverSlowerThanTheTimeoutOfItsBatch(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		calls, texts := w.count("b", taking(1500*time.Millisecond)), numbered("", 40)
		w.start().send("a", "b", texts...)
		w.wantAfter(2*time.Minute, "b", texts...)
		require.EqualValues(t, len(texts), calls.Load())
		require.Empty(t, w.dead())
	})
}

func TestDeliveryResumesAfterAnOutageOfTheDatabase(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.faults.Store("activate b", failing)
		w.start().send("a", "b", "1")
		time.Sleep(time.Minute)
		w.faults.Store("save "+logTable, failing)
		w.send("a", "c", "1")
		time.Sleep(2 * time.Minute)
		require.Contains(t, w.problem("delivery stopped").Cause, errBug.Error())
		require.NotZero(t, w.problem("queue unavailable"))
		require.Equal(t, 1, strings.Count(w.log.String(), "mq: delivery stopped"))

		w.faults.Clear()
		w.wantAfter(3*time.Second, "b", "1")
		w.wantAfter(10*time.Second, "c", "1")
		require.Empty(t, w.queue().Problems())
	})
}

func TestDeletedSenderStillSends(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.start().send("a", "b", "1")
		time.Sleep(moment)
		w.faults.Store("save "+logTable, failing)
		w.do("a", func(ctx context.Context, l *ledger) error {
			return errors.Join(l.post("b", 0, entry{Text: "2"}), l.post("a", time.Minute, entry{Text: "dropped"}), l.doc.Delete(ctx))
		})
		w.crash()
		w.faults.Clear()
		w.start().wantAfter(5*time.Minute, "b", "1", "2")
		require.False(t, w.hasRow("a"))

		w.send("a", "b", "3") // its outbox numbers the messages from 1 again
		w.wantAfter(moment, "b", "1", "2", "3")
		w.wantAfter(0, "a")
	})
}

func TestDeletedRowsGoOnEveryNode(t *testing.T) {
	testlevel.Landing(t, "a cluster")
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.startCluster(2)
		keys := []string{w.ledgerOn(0), w.ledgerOn(1)}
		w.broadcast(keys, "delete")
		time.Sleep(70 * time.Second)
		require.False(t, w.hasRow(keys[0]) || w.hasRow(keys[1]))
	})
}

// hasRow also finds the row of a deleted document.
func (w *world) hasRow(key string) bool {
	_, found, err := w.server().DB().StoredOutbox(w.t.Context(), troupe.Name(w.kind, key))
	require.NoError(w.t, err)
	return found
}

func TestDeletedReceiverGetsNoMessageAgain(t *testing.T) {
	for _, partitions := range []int{1, 4} {
		t.Run(fmt.Sprint(partitions), func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				w.start().raise(partitions)
				calls := w.count("b", func() error {
					w.faults.Store("save "+logTable, failing) // the queue cannot record that the messages are done
					return nil
				})
				w.send("a", "b", "1", "delete")
				time.Sleep(10 * time.Minute)
				require.True(t, w.hasRow("b"))
				w.crash()
				w.faults.Delete("save " + logTable)
				w.start().wantAfter(5*time.Minute, "b")
				require.EqualValues(t, 2, calls.Load())
				require.False(t, w.hasRow("b"))
			})
		})
	}
}

// The time of a message is from its sender's clock. The test replaces it in the saved outbox.
func TestSenderWithAWrongClock(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, skew := range map[string]time.Duration{"behind": -year, "ahead": year} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				w.start().send("a", "b", "1")
				time.Sleep(time.Minute) // the queue releases the receipt
				w.faults.Store("save "+logTable, failing)
				w.send("wrong", "b", "2")
				w.crash()
				w.faults.Clear()
				w.shiftOutbox("wrong", skew)

				w.faults.Store("carried wrong", failing)
				w.start().wantAfter(time.Minute, "b", "1", "2")
				w.faults.Clear()
				time.Sleep(2 * time.Minute)
				w.send("a", "b", "3")
				w.wantAfter(moment, "b", "1", "2", "3")
				w.send("wrong", "b", "4")
				w.wantAfter(2*time.Minute, "b", "1", "2", "3", "4")
				require.Empty(t, w.dead())
				wantEmptyTables(t, w.store)
			})
		})
	}
}

// shiftOutbox moves the time of the only message in a saved outbox. No server may run.
func (w *world) shiftOutbox(key string, skew time.Duration) {
	ctx, table, rowKey := w.t.Context(), &orm.Table{Name: "ledger"}, "ledger/@"+key
	var data ledgerData
	stored := w.memory.Documents("ledger")[rowKey]
	require.NoError(w.t, json.Unmarshal([]byte(stored), &data))
	sent, token := data.Outbox.SentAt, w.memory.RowTokens("ledger")[rowKey]
	token.Seq++
	outcomes, err := w.memory.Save(ctx, []orm.Group{{{
		Table: table, Key: rowKey, Token: token, Schema: 1, Index: []any{int64(1)},
		Data: []byte(strings.ReplaceAll(stored, fmt.Sprint(sent), fmt.Sprint(sent+skew.Microseconds()))),
	}}})
	require.NoError(w.t, err)
	require.Equal(w.t, []orm.Outcome{orm.Saved}, outcomes)
}

func TestRenamedKindKeepsItsMessages(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1}, func(t *testing.T, w *world) {
		w.faults.Store("activate b", failing)
		w.faults.Store("c", failing)
		w.faults.Store("carried a", failing)
		w.start().send("a", "b", "1")
		w.send("d", "c", "dead")
		w.remind("d", time.Minute, "reminder")
		time.Sleep(10 * time.Second)
		w.stop()

		w.kind = "book"
		w.configure = func(_ int, cfg *server.Config) { cfg.DB.FormerKinds = map[string]string{"book": "ledger"} }
		w.faults.Clear()
		w.start().send("a", "b", "2")
		dead := w.dead()[0]
		require.Equal(t, []string{"book/d", "book/c"}, []string{dead.From, dead.Actor})
		require.NoError(t, w.queue().SendAgain(t.Context(), dead.Number))
		w.wantAfter(time.Minute, "b", "1", "2")
		w.wantAfter(0, "c", "dead")
		w.wantAfter(0, "d", "reminder")
	})
}

// courier is a kind of a newer version, with a document type of its own.
type courier struct {
	troupe.Actor
	doc orm.Doc[courierData]
}

type courierData struct{ Outbox orm.Outbox }

func (c *courier) OnActivate(ctx context.Context) error { return c.doc.Load(ctx, c) }

func (c *courier) Send(ctx context.Context, text string) error {
	err := troupe.PostDurable(troupe.HandleOf(c, troupe.Name("ledger", "b")), record, time.Time{}, entry{Text: text})
	return errors.Join(err, c.doc.Save(ctx))
}

func TestQueueOnANodeWithoutTheSendersType(t *testing.T) {
	testlevel.Landing(t, "a cluster")
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		c := w.startCluster(1)
		w.configure = func(_ int, cfg *server.Config) {
			cfg.Kinds = append(cfg.Kinds, troupe.Virtual[courier]("courier"))
			cfg.Documents = append(cfg.Documents, orm.Document[courierData]("courier"))
		}
		newer := c.Node(c.Add())
		c.WaitMembers(2)
		w.faults.Store("carried new", failing)
		require.NoError(t, newer.Call(t.Context(), troupe.Name("courier", "new"), "Send", nil, "1"))
		w.wantAfter(time.Minute, "b", "1")
		require.Equal(t, []int{0}, queueNodes(c))
		w.faults.Clear()
		w.wantAfter(time.Minute, "b", "1")
		wantEmptyTables(t, w.store)
	})
}

func TestTraceReachesHandlersAndGroups(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		trace := troupe.TraceContext{TraceID: [16]byte{0xab}, SpanID: [8]byte{0xcd}, Flags: 1}
		ctx, consumed := troupe.WithTrace(t.Context(), trace), make(chan troupe.TraceContext, 2)
		require.NoError(t, mq.Work(w.start().queue(), "group", "tick", func(ctx context.Context, _ entry) error {
			got, _ := troupe.TraceOf(ctx)
			consumed <- got
			return nil
		}))
		w.faults.Store("activate parked", failing)
		require.NoError(t, w.try(ctx, "a", func(_ context.Context, l *ledger) error {
			return errors.Join(l.post("actor", 0, entry{}), l.post("parked", 0, entry{}), troupe.PublishDurable(l, "tick", entry{}))
		}))
		require.NoError(t, w.sendWith(w.queue().As(ctx, "shop", "1"), "as", entry{}))
		w.send("a", "untraced", "1")
		time.Sleep(10 * time.Second)
		w.crash()
		w.faults.Clear()
		w.start().wantAfter(time.Second, "untraced", "1")
		for _, key := range []string{"actor", "parked", "as"} {
			w.wantAfter(0, key, trace.Traceparent())
		}
		require.Equal(t, trace, <-consumed)
	})
}

// The memory stays too full for wakeups, and has room for loads.
func TestDeliveryWhileMemoryIsLow(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, delay := range map[string]time.Duration{"messages": 0, "reminders": 2 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				w.setup = func(_ int, s *server.Server) { troupe.Provide(s.Node(), memlimit.NewPacer(100<<20, 65<<20)) }
				keys := numbered("offline", 200)
				w.start()
				for _, key := range keys {
					if delay == 0 {
						w.send("sender", key, "1")
					} else {
						w.remind(key, delay, "1")
					}
				}
				time.Sleep(delay + 2*time.Second)
				require.Less(t, w.server().Node().Active(w.kind), len(keys)*3/4)
				w.send("online", "online", "1")
				w.wantAfter(time.Second, "online", "1")
				time.Sleep(time.Minute)
				for _, key := range keys {
					w.wantAfter(0, key, "1")
				}
			})
		})
	}
}

func TestIdleQueueDoesNotPoll(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		w.start().raise(2)
		c.work(w.server(), "group", "tick", nil)
		w.publish("tick", entry{})
		w.send("a", "b", "1")
		w.remind("a", 24*time.Hour, "later")
		require.NoError(t, w.sendAs("1", "b", "2"))
		time.Sleep(20 * time.Minute)
		wantEmptyTables(t, w.store)

		requests := []*atomic.Int64{w.count("find "+logTable, nil), w.count("find "+itemsTable, nil), w.count("save "+logTable, nil)}
		sweeps := w.count("find ledger", nil)
		const periods = 20
		time.Sleep(periods * 30 * time.Second)
		for _, count := range requests {
			require.Zero(t, count.Load())
		}
		require.Positive(t, sweeps.Load())
		require.LessOrEqual(t, sweeps.Load(), int64(2*periods))
	})
}
