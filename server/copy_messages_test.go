// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// scribe appends the digits that it receives to its number, which so shows a lost, repeated or reordered message.
type scribe struct {
	troupe.Actor
	number  orm.Doc[CounterData]
	mailbox orm.Doc[mailboxData]
}

func (s *scribe) OnActivate(ctx context.Context) error {
	return errors.Join(s.number.Load(ctx, s), s.mailbox.Load(ctx, s))
}

// lastDigit is a service that makes the scribes refuse greater digits.
type lastDigit int64

type digitArgs struct {
	Digit int64
	At    time.Time
}

var (
	scribeRef = troupe.ID("scribe", 0)

	scribeAppend = &troupe.Method[digitArgs, struct{}]{
		Name: "Append", Number: 1, Durable: true,
		Invoke: func(_ context.Context, self any, args *digitArgs, _ *struct{}) error {
			s := self.(*scribe)
			if last, ok := troupe.Service[lastDigit](s); ok && args.Digit > int64(last) {
				return errors.New("not yet")
			}
			s.number.Data.N = 10*s.number.Data.N + args.Digit
			return nil
		},
	}
	scribeDictate = &troupe.Method[digitArgs, struct{}]{
		Name: "Dictate", Number: 2,
		Invoke: func(ctx context.Context, self any, args *digitArgs, _ *struct{}) error {
			s := self.(*scribe)
			return errors.Join(troupe.PostDurable(troupe.HandleOf(s, scribeRef), scribeAppend, args.At, *args), s.mailbox.Save(ctx))
		},
	}
)

func (*scribe) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{scribeAppend, scribeDictate}
}

func withScribes(cfg server.Config, queue *troupetest.Queue) server.Config {
	cfg.Kinds = append(cfg.Kinds, troupe.Virtual[scribe]("scribe"))
	cfg.Parts = append(cfg.Parts, server.Part{
		Name: "scribes", Documents: []*orm.Type{mailboxType},
		Setup: func(_ context.Context, s *server.Server) error {
			queue.Join(s.Node())
			return nil
		},
	})
	return cfg
}

func dictate(t *testing.T, n *troupe.Node, digit int64, at time.Time) {
	t.Helper()
	_, err := troupe.Invoke(t.Context(), troupe.HandleOf(n, troupe.ID("scribe", 1)), scribeDictate, digitArgs{digit, at})
	require.NoError(t, err)
}

// crashWithPendingMessages leaves a cluster's database with the digits 1 to 5: processed, parked, recently
// stored, still in the sender's outbox, and as a reminder.
func crashWithPendingMessages(t *testing.T, store orm.Store) {
	synctest.Test(t, func(t *testing.T) {
		queue := troupetest.NewQueue(t)
		queue.Before = func(_ troupe.Ref, letters []troupe.Letter) error {
			if letters[len(letters)-1].Number >= 4 {
				return errors.New("the queue is unavailable")
			}
			return nil
		}
		c := troupetest.Start(t, troupetest.Config{
			Store:  store,
			Server: func(int) server.Config { return withScribes(game(""), queue) },
			Setup:  func(_ int, n *troupe.Node) { troupe.Provide(n, lastDigit(1)) },
		})
		for i, pause := range []time.Duration{time.Second, 20 * time.Second, 10 * time.Millisecond, 0} {
			dictate(t, c.Node(0), int64(i+1), time.Time{})
			time.Sleep(pause)
		}
		dictate(t, c.Node(0), 5, time.Now().Add(time.Minute))
		requireNumber(t, c.Server(0), 1)
		for i := range c.Size() {
			c.Crash(i)
		}
	})
}

func requireNumber(t *testing.T, s *server.Server, want int64) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		var number CounterData
		_, err := s.DB().Read(t.Context(), scribeRef, &number)
		require.NoError(c, err)
		require.Equal(c, want, number.N)
	}, time.Minute, 20*time.Millisecond)
}

func requireDelivery(t *testing.T, cfg server.Config) {
	queue := troupetest.NewQueue(t)
	s := start(t, withScribes(cfg, queue))
	requireNumber(t, s, 12345)
	dictate(t, s.Node(), 6, time.Time{})
	requireNumber(t, s, 123456)
	require.Empty(t, queue.Dead())
}

func TestStandaloneNodeDeliversTheMessagesOfACopiedCluster(t *testing.T) {
	testlevel.Landing(t, "waits for the silence of a cluster")
	t.Parallel()
	dir := t.TempDir()
	store, err := bolt.Open(filepath.Join(dir, "cluster.db"), bolt.Options{})
	require.NoError(t, err)
	crashWithPendingMessages(t, store)
	require.NoError(t, store.Close())

	requireTyped(t, dir, "copy-database cluster.db copy.db", 0, "Run dev-copy on the target")
	requireTyped(t, dir, "dev-copy -yes -db copy.db", 0, "removes the fencing tokens")
	requireDelivery(t, gameIn(dir, "copy.db"))
}

func TestAdoptingClusterDeliversPendingMessages(t *testing.T) {
	testlevel.Landing(t, "waits for the silence of a cluster")
	t.Parallel()
	store := storetest.New()
	crashWithPendingMessages(t, store.Connect())

	dir, addr := t.TempDir(), fmt.Sprint("127.0.0.1:", proctest.ReservePorts(t, 1))
	member := func() server.Config {
		cfg := game(dir)
		cfg.Dev, cfg.Store = true, store.Connect()
		cfg.Node.Name, cfg.Peers = "heir", []troupe.Server{{Name: "heir", Addr: addr}}
		return cfg
	}
	require.NoError(t, server.Adopt(t.Context(), withScribes(member(), nil)))
	requireDelivery(t, member())
}
