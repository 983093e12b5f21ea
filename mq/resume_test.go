// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// TestHeldReceiverResumes: a partition delivers as soon as the earlier stream has nothing for the receiver.
func TestHeldReceiverResumes(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		w.faults.Store("b: 1", handlerFails)
		w.send("a", "b", "1")
		time.Sleep(15 * time.Second)
		w.raise(2).send("a", "b", "2")
		time.Sleep(time.Minute)
		w.faults.Clear()
		require.True(t, assertSoon(func() bool { return len(w.saved()["b"]) > 0 }))
		time.Sleep(2 * time.Second)
		require.Equal(t, []string{"1", "2"}, w.saved()["b"])
	})
}

// failingFinds is a store whose queries can fail.
type failingFinds struct {
	orm.Store
	down atomic.Bool
}

func (s *failingFinds) Find(ctx context.Context, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	if s.down.Load() {
		return nil, errors.New("the database restarts")
	}
	return s.Store.Find(ctx, table, q)
}

// TestResumeAfterOutage: senders and receivers that could not be activated do not wait for their backoff.
// A failing handler does, so that outages do not use up its tries.
func TestResumeAfterOutage(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Tries: 12})
		store := &failingFinds{Store: w.store}
		w.store = store
		require.NoError(t, w.start().try("sender", entry{To: "c", Text: "reminder", Delay: time.Minute}))
		w.stop()
		w.faults.Store("sender", cannotActivate)
		w.faults.Store("receiver", cannotActivate)
		w.faults.Store("faulty", handlerFails)
		w.start().send("a", "receiver", "1")
		w.send("a", "faulty", "1")
		time.Sleep(110 * time.Second)
		store.down.Store(true)
		time.Sleep(10 * time.Second)
		w.faults.Delete("sender")
		w.faults.Delete("receiver")
		store.down.Store(false)
		time.Sleep(4 * time.Second)
		require.Equal(t, []string{"1"}, w.saved()["receiver"])
		require.Equal(t, []string{"reminder"}, w.saved()["c"])
		require.Empty(t, w.dead())
	})
}

// electing drops the requests for a stream until it has a leader, which takes a second to respond.
type electing struct {
	jetstream.JetStream
	until time.Time
}

func (e electing) Stream(ctx context.Context, _ string) (jetstream.Stream, error) {
	if time.Now().Before(e.until) {
		<-ctx.Done()
	}
	sleep(ctx, nil, time.Second)
	return nil, ctx.Err()
}

func TestOpenDuringElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*apiTime)
		defer cancel()
		_, err := openOrCreate(ctx, electing{until: time.Now().Add(apiTime)}, jetstream.StreamConfig{}, replicasNone)
		require.NoError(t, err)
	})
}

// TestCursorsOnOtherServers: no cursor loses its first pull, or a message to awaitConsumer.
func TestCursorsOnOtherServers(t *testing.T) {
	testlevel.Long(t, "three servers")
	servers, _ := ownServers(t)
	p := newPlace(t, Config{Servers: addressesOf(servers), SyncLater: true})
	p.write(1, 2, "a")
	p.want(2, "a")
	s := p.ready()
	for range 50 {
		require.NoError(t, eachAtOnce(make([]int, 8), func(int) error {
			return s.scan(t.Context(), s.messages, jetstream.ConsumerConfig{}, 1, func(*jetstream.RawStreamMsg) error { return nil })
		}))
	}
}
