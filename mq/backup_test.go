// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// container is a standalone node with a database server.
type container struct {
	*place
	shared *storetest.Shared
}

func newContainer(t *testing.T, cfg Config) *container {
	cfg.DataDir, cfg.requestTimeout, cfg.SyncLater = t.TempDir(), patience/3, true
	shared := storetest.New()
	c := &container{&place{t: t, store: shared, cfg: cfg}, shared}
	c.start()
	t.Cleanup(c.stop)
	return c
}

// deploy ends the node, and starts another with an empty disk.
func (c *container) deploy(end func()) {
	end()
	c.cfg.DataDir = c.t.TempDir()
	c.start()
	c.ready()
}

func (c *container) deadLetters() []DeadLetter {
	c.t.Helper()
	c.ready()
	dead, err := c.queue.DeadLetters(c.t.Context(), 0, 100)
	require.NoError(c.t, err)
	return dead
}

// awaitStored waits until the saved outbox of a box is empty, so that only the queue has its messages.
func (c *container) awaitStored(id int64) {
	c.t.Helper()
	require.True(c.t, assertSoon(func() bool {
		box, _, err := c.db.StoredOutbox(c.t.Context(), troupe.ID("box", id))
		return err == nil && len(box.Out) == 0
	}))
}

func (c *container) sendAs(id string, to int64, text string) error {
	handle := troupe.HandleOf(c.node, troupe.ID("box", to)).With(c.queue.As(c.t.Context(), "shop", id))
	return troupe.PostDurable(handle, boxTake, time.Time{}, note{Text: text})
}

func (c *container) backupRows() int { return len(c.shared.Documents(backupTable)) - 1 }

// afterEachEnd runs a test with graceful stops, and with crashes.
func afterEachEnd(t *testing.T, cfg Config, test func(c *container, end func())) {
	t.Parallel()
	for name, end := range map[string]func(*place){"stop": (*place).stop, "crash": (*place).crash} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newContainer(t, cfg)
			test(c, func() { end(c.place) })
			require.NotContains(t, c.log.String(), "level=ERROR")
		})
	}
}

func TestEmptyDiskKeepsPendingMessages(t *testing.T) {
	afterEachEnd(t, Config{Tries: 1000}, func(c *container, end func()) {
		c.waiting.Store(true)
		c.ready()
		for _, text := range []string{"a", "wait", "b"} {
			c.write(1, 2, text)
		}
		c.write(1, 3, "processed")
		c.want(2, "a")
		c.awaitStored(1)
		require.NoError(c.t, c.sendAs("order 1", 2, "paid"))
		require.NoError(c.t, c.sendAs("order 2", 3, "paid"))
		c.deploy(end)
		c.deploy(end)
		require.NoError(c.t, c.sendAs("order 1", 2, "paid"), "the web hook is repeated")
		require.NoError(c.t, c.sendAs("order 2", 3, "paid"))
		c.waiting.Store(false)
		c.write(1, 2, "c")
		c.write(1, 3, "last")
		c.want(2, "a", "wait", "b", "paid", "c")
		require.True(c.t, assertSoon(func() bool { return slices.Contains(c.texts(3), "last") }))
		require.ElementsMatch(c.t, []string{"processed", "paid", "last"}, c.texts(3))
		require.Empty(c.t, c.deadLetters())
	})
}

// The senders cannot save that their messages are stored, for longer than the backup keeps other messages.
func TestSendersRepeatProcessedMessages(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	t.Parallel()
	for _, raise := range []bool{false, true} {
		t.Run(fmt.Sprint("raise=", raise), func(t *testing.T) {
			t.Parallel()
			c := newContainer(t, Config{})
			store := &forgetfulSenders{Shared: c.shared}
			c.deploy(func() {
				c.stop()
				c.store = store
			})
			c.write(1, 2, "once")
			c.write(3, 4, "once")
			c.write(5, 6, "other")
			c.want(2, "once")
			c.want(4, "once")
			require.True(t, assertSoon(func() bool { return c.backupRows() == 2 }), "only the rows of the overdue senders stay")
			c.deploy(c.crash)
			c.deploy(c.crash)
			if raise { // the main stream has only the internal messages that stand for the processed ones (M13)
				require.NoError(t, c.queue.RaisePartitions(t.Context(), 2))
			}
			c.crash()
			c.store = c.shared
			c.start()
			c.write(1, 2, "next")
			c.want(2, "once", "next")
			c.write(3, 4, "next")
			c.want(4, "once", "next")
			require.Empty(t, c.deadLetters())
			require.True(t, assertSoon(func() bool { return c.backupRows() == 0 }))
		})
	}
}

// forgetfulSenders refuses the saves of the boxes 1 and 3, after the first of each.
type forgetfulSenders struct {
	*storetest.Shared
	saved sync.Map
}

func (s *forgetfulSenders) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, g := range groups {
		if _, again := s.saved.Load(g[0].Key); again {
			return nil, orm.ErrRefused
		}
	}
	for _, g := range groups {
		if key := g[0].Key; key == "box/1" || key == "box/3" {
			s.saved.Store(key, true)
		}
	}
	return s.Shared.Save(ctx, groups)
}

func TestEmptyDiskKeepsDeadLetters(t *testing.T) {
	afterEachEnd(t, Config{Tries: 1}, func(c *container, end func()) {
		t := c.t
		c.waiting.Store(true)
		for _, text := range []string{"wait", "bad", "bad", "good"} {
			c.write(1, 2, text)
		}
		c.want(2, "good")
		require.NoError(t, c.queue.ThrowAway(t.Context(), c.deadLetters()[2].Number))
		before := c.deadLetters()
		c.deploy(end)
		after := c.deadLetters()
		require.Len(t, after, 2)
		for i, d := range after {
			require.ErrorIs(t, c.queue.SendAgain(t.Context(), before[i].Number), ErrNoLetter, "an old number names no other dead letter")
			require.True(t, d.At.Equal(before[i].At))
			d.Number, d.At = before[i].Number, before[i].At
			require.Equal(t, before[i], d)
		}
		c.waiting.Store(false)
		require.NoError(t, c.queue.SendAgain(t.Context(), after[0].Number))
		c.deploy(end)
		c.write(1, 2, "last")
		c.want(2, "good", "wait", "last")
		require.Len(t, c.deadLetters(), 1)
	})
}

// purchases records the events that consumer groups have handled.
type purchases struct {
	mu      sync.Mutex
	handled map[string][]int64
}

func (p *purchases) work(c *container, group string, failing int64) {
	require.NoError(c.t, Work(c.queue, group, "purchase", func(_ context.Context, e purchase) error {
		if e.Item == failing {
			return errors.New("the mail server is down")
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.handled[group] = append(p.handled[group], e.Item)
		return nil
	}))
}

func (p *purchases) await(t *testing.T, group string, items ...int64) (handled []int64) {
	t.Helper()
	require.True(t, assertSoon(func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		handled = slices.Sorted(slices.Values(p.handled[group]))
		return !slices.ContainsFunc(items, func(item int64) bool { return !slices.Contains(handled, item) })
	}), "group %s has handled %v", group, handled)
	return handled
}

func TestEmptyDiskKeepsEvents(t *testing.T) {
	t.Parallel()
	c, p := newContainer(t, Config{Tries: 1000}), &purchases{handled: make(map[string][]int64)}
	buy := func(item int64) {
		_, err := troupe.Invoke(t.Context(), troupe.HandleOf(c.node, troupe.ID("box", 1)), boxBuy, note{To: item})
		require.NoError(t, err)
	}
	p.work(c, "mailer", 2)
	p.work(c, "ledger", 0)
	buy(1)
	buy(2)
	buy(3)
	p.await(t, "mailer", 1, 3)
	p.await(t, "ledger", 1, 2, 3)
	c.awaitStored(1)
	c.deploy(c.stop)
	p.work(c, "ledger", 0) // the mailer does not run in this version
	buy(4)
	require.Equal(t, []int64{1, 2, 3, 4}, p.await(t, "ledger", 4), "a graceful stop repeats no event")
	c.awaitStored(1)
	c.deploy(c.crash)
	p.work(c, "mailer", 0)
	p.work(c, "ledger", 0)
	require.Equal(t, []int64{1, 2, 3, 4}, p.await(t, "mailer", 2, 4))
	require.True(t, assertSoon(func() bool { return c.backupRows() == 0 }))
	require.NotContains(t, c.log.String(), "level=ERROR")
}

// The queue's files are those of a version without a backup, or of an earlier deploy.
func TestBackupAndFilesDisagree(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{Tries: 1000})
	withoutBackup := func(text string) {
		c.stop()
		c.store = c.shared.Memory
		c.start()
		c.write(1, 2, text)
		c.write(1, 3, text)
		c.awaitStored(1)
		require.True(t, assertSoon(func() bool { return slices.Contains(c.texts(3), text) }))
		c.stop()
		c.store = c.shared
		c.start()
		c.ready()
	}
	c.waiting.Store(true)
	c.write(1, 2, "wait")
	c.awaitStored(1)
	withoutBackup("a")
	first := c.cfg.DataDir
	c.deploy(c.stop)
	c.write(1, 2, "b")
	c.awaitStored(1)
	c.stop()
	c.cfg.DataDir = first
	c.start()
	c.ready()

	copied := t.TempDir()
	c.stop()
	require.NoError(t, os.CopyFS(copied, os.DirFS(first)))
	c.start()
	c.write(1, 2, "c")
	c.awaitStored(1)
	c.stop()
	c.cfg.DataDir = copied
	c.waiting.Store(false)
	c.start()
	c.want(2, "wait", "a", "b", "c")
	c.want(3, "a")
	require.NotContains(t, c.log.String(), "level=ERROR")
}

func TestRollbackWithAnEmptyDisk(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{Tries: 1000})
	c.waiting.Store(true)
	c.write(1, 2, "wait")
	c.awaitStored(1)
	c.deploy(func() {
		c.stop()
		c.store = c.shared.Memory // a version without the backup
	})
	c.write(3, 4, "a")
	c.want(4, "a")
	c.deploy(func() {
		c.stop()
		c.store = c.shared
	})
	dead := withoutLostList(c.deadLetters())
	require.Len(t, dead, 1)
	require.Equal(t, reasonOutdated, dead[0].Reason)
	c.waiting.Store(false)
	require.NoError(t, c.queue.SendAgain(t.Context(), dead[0].Number))
	c.want(2, "wait")
}

// The backlog exceeds what the server buffers for a connection.
func TestRestoreOfLargeMessages(t *testing.T) {
	testlevel.Long(t, "copies 120 MB")
	t.Parallel()
	c := newContainer(t, Config{Tries: 1000})
	c.waiting.Store(true)
	const small, large = 3000, 120
	for i := range small + large {
		text := "wait"
		if i >= small {
			text = strings.Repeat("x", 1_000_000)
		}
		require.NoError(t, c.sendAs(fmt.Sprint(i), 2, text))
	}
	c.deploy(c.stop)
	require.Equal(t, small+large, c.ready().count(t, "game.*.*.to.box.2.>"))
	require.NotContains(t, c.log.String(), "cannot run")
}

func TestAsWaitsForTheStart(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{})
	require.NoError(t, c.sendAs("order 1", 2, "a"))
	c.want(2, "a")
}

func TestMessageWaitsForItsBackup(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{})
	c.ready()
	require.NoError(t, c.sendAs("order 1", 2, "first"))
	c.want(2, "first")
	c.shared.ReadOnly.Store(true)
	sent := make(chan error, 1)
	go func() { sent <- c.sendAs("order 2", 2, "second") }()
	select {
	case err := <-sent:
		require.Error(t, err, "the database does not have the message")
	case <-time.After(500 * time.Millisecond):
	}
	c.shared.ReadOnly.Store(false)
	c.want(2, "first", "second")
}

func TestClusterInheritsTheBackup(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{Tries: 1000})
	c.waiting.Store(true)
	c.write(1, 2, "a")
	c.write(1, 2, "wait")
	c.want(2, "a")
	c.awaitStored(1)
	c.stop()
	m := startMemberNode(t, c.shared, t.TempDir(), freePorts(t, 1), 0, Config{requestTimeout: patience / 3})
	defer m.stop(t)
	require.NoError(t, m.node.Start(t.Context()))
	require.True(t, assertSoon(func() bool { return len(textsOf(t, m.db, 2)) >= 2 }))
	require.Equal(t, []string{"a", "wait"}, textsOf(t, m.db, 2))
	require.True(t, assertSoon(func() bool { return len(c.shared.Documents(backupTable)) == 0 }))
}

// Every confirmed message arrives once and in order, whenever the node ends and whichever disk the next one has.
func TestDeploysUnderLoad(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	t.Parallel()
	deploysUnderLoad(t, newContainer(t, Config{}))
}

func deploysUnderLoad(t *testing.T, c *container) {
	const senders, receivers = 6, 4
	rounds := 30
	if !testlevel.IsLong() {
		rounds = 8
	}
	seed := rand.Uint64()
	t.Log("seed", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	var confirmed [senders][]int
	var next [senders]int
	for round := range rounds {
		if round == rounds/3 || round == 2*rounds/3 && testlevel.IsLong() {
			c.ready()
			require.NoError(t, c.queue.RaisePartitions(t.Context(), 2<<(round/(2*rounds/3))))
		}
		var writing sync.WaitGroup
		for s := range senders {
			node := c.node
			writing.Go(func() {
				for ; ; time.Sleep(5 * time.Millisecond) {
					next[s]++
					n := note{To: int64(100 + next[s]%receivers), Text: fmt.Sprint(s, " ", next[s])}
					_, err := troupe.Invoke(t.Context(), troupe.HandleOf(node, troupe.ID("box", int64(s))), boxWrite, n)
					if err == nil {
						confirmed[s] = append(confirmed[s], next[s])
					} else if !errors.Is(err, troupe.ErrOutboxFull) {
						return
					}
				}
			})
		}
		time.Sleep(time.Duration(random.IntN(700)) * time.Millisecond)
		[]func(){c.stop, c.crash, c.crash}[random.IntN(3)]()
		writing.Wait()
		if random.IntN(4) > 0 {
			c.cfg.DataDir = t.TempDir()
		}
		c.start()
	}
	arrived := func() (got [senders]map[int]bool) {
		for s := range got {
			got[s] = make(map[int]bool)
		}
		for r := range int64(receivers) {
			var last [senders]int
			for _, text := range c.texts(100 + r) {
				var s, n int
				_, err := fmt.Sscan(text, &s, &n)
				require.NoError(t, err)
				require.Greater(t, n, last[s], "a message of sender %d is repeated or out of order", s)
				last[s], got[s][n] = n, true
			}
		}
		return got
	}
	require.True(t, assertSoon(func() bool {
		time.Sleep(100 * time.Millisecond)
		got := arrived()
		for s := range confirmed {
			if slices.ContainsFunc(confirmed[s], func(n int) bool { return !got[s][n] }) {
				return false
			}
		}
		return true
	}), "confirmed messages are missing")
	require.True(t, assertSoon(func() bool { return c.backupRows() == 0 }), "%d rows stay", c.backupRows())
	arrived()
	require.Empty(t, c.deadLetters())
	require.NotContains(t, c.log.String(), `level=ERROR msg="mq`)
}

// A failed deploy of a version without a lease loads the reader's document, and ends.
func TestFencedReaderStartsAgain(t *testing.T) {
	t.Parallel()
	c := newContainer(t, Config{})
	c.write(1, 2, "a")
	c.want(2, "a")
	_, err := c.shared.LoadFence(t.Context(), &orm.Table{Name: kindName}, "mq/0", orm.Token{})
	require.NoError(t, err)
	c.write(1, 2, "b")
	require.True(t, assertSoon(func() bool { return strings.Contains(c.log.String(), "fenced by a newer one") }))
	c.write(1, 2, "c")
	c.want(2, "a", "b", "c")
}

// withoutDelete is a database whose user lacks the privilege DELETE.
type withoutDelete struct{ *storetest.Shared }

func (s withoutDelete) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if slices.ContainsFunc(slices.Concat(groups...), func(w orm.Write) bool { return w.Mode == orm.Remove }) {
		return nil, orm.ErrRefused
	}
	return s.Shared.Save(ctx, groups)
}

func TestQueueRunsWithoutThePrivilegeToDelete(t *testing.T) {
	t.Parallel()
	p := &place{t: t, store: withoutDelete{storetest.New()}, cfg: Config{DataDir: t.TempDir(), requestTimeout: patience / 3}}
	p.start()
	defer p.stop()
	p.write(1, 2, "a")
	p.want(2, "a")
	require.Contains(t, p.log.String(), "including DELETE")
}

// withoutCreate is a database that has only the tables of a version without the backup.
type withoutCreate struct {
	*storetest.Shared
	result error // of Migrate for the backup
}

func (s withoutCreate) Migrate(ctx context.Context, tables []*orm.Table) error {
	if tables[0].Name == backupTable {
		return s.result
	}
	return s.Shared.Migrate(ctx, tables)
}

func TestQueueRunsWithoutItsTable(t *testing.T) {
	t.Parallel()
	for name, result := range map[string]error{"no privilege": orm.ErrRefused, "a wrapper skips Migrate": nil} {
		t.Run(name, func(t *testing.T) {
			p := &place{t: t, store: withoutCreate{storetest.New(), result}, cfg: Config{DataDir: t.TempDir(), requestTimeout: patience / 3}}
			p.start()
			defer p.stop()
			p.write(1, 2, "a")
			p.want(2, "a")
			require.Contains(t, p.log.String(), "DELETE and CREATE")
		})
	}
}

func TestStoreInMemoryHasNoBackup(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{})
	p.write(1, 2, "a")
	p.want(2, "a")
	require.Empty(t, p.store.(*ormtest.Memory).Documents(backupTable))
}
