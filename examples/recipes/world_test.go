// SPDX-License-Identifier: MIT

// chaos/systemtest/launched also uses this file, for the tests that edit the recipes.

package recipes

import (
	"context"
	"encoding/json"
	"log/slog"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func gold(n int64) Goods { return Goods{"gold", n} }

var sword = Goods{"sword", 1}

// world is a standalone node whose database and queue survive its crashes.
type world struct {
	t     *testing.T
	store *ormtest.Memory
	queue *troupetest.Queue
	db    *orm.DB
	node  *troupe.Node
	// erased is the player whose returned goods may become dead letters, or zero.
	erased troupe.Ref
}

const day = 24 * time.Hour

// run runs a test in virtual time, which starts at midnight UTC.
func run(t *testing.T, test func(t *testing.T, w *world)) { runAt(t, nil, 0, test) }

// runAt is run with saved documents, and starts later. A second call can set the clock back.
func runAt(t *testing.T, saved documents, start time.Duration, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(start)
		w := &world{t: t, store: saved.restore(t), queue: troupetest.NewQueue(t)}
		w.start()
		defer w.crash()
		test(t, w)
		for _, dead := range w.queue.Dead() {
			require.True(t, dead.To == w.erased && dead.Method == "Receive", "dead letter: %+v", dead)
		}
	})
}

// documents is the content of a database, by type and key.
type documents map[string]map[string]json.RawMessage

// backup stops the node, and returns its documents.
func (w *world) backup() documents {
	w.stop()
	saved := documents{}
	for _, name := range []string{"player", "inbox", "guild"} {
		saved[name] = map[string]json.RawMessage{}
		for key, data := range w.store.Documents(name) {
			saved[name][key] = json.RawMessage(data)
		}
	}
	return saved
}

// era matches the era of an offset in an outbox.
var era = regexp.MustCompile(`"Era":\d+`)

func (d documents) restore(t *testing.T) *ormtest.Memory {
	ctx, store := t.Context(), ormtest.NewMemory()
	for name, byKey := range d {
		table := &orm.Table{Name: name}
		require.NoError(t, store.Migrate(ctx, []*orm.Table{table}))
		for key, data := range byKey {
			data = era.ReplaceAll(data, []byte(`"Era":0`)) // a new test queue numbers from 1 again, in the same era
			row, err := store.LoadFence(ctx, table, key, orm.FirstToken(orm.Fence{}, 1))
			require.NoError(t, err)
			row.Token.Seq++
			outcomes, err := store.Save(ctx, []orm.Group{{{Table: table, Key: key, Token: row.Token, Schema: 1, Data: data}}})
			require.NoError(t, err)
			require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
		}
	}
	return store
}

func (w *world) start() {
	quiet := slog.New(slog.DiscardHandler)
	var err error
	w.db, err = orm.Open(w.t.Context(), w.store, orm.Config{Types: Documents(), Logger: quiet})
	require.NoError(w.t, err)
	w.node, err = troupe.New(troupe.Config{Logger: quiet})
	require.NoError(w.t, err)
	troupe.Provide(w.node, w.db)
	if w.queue != nil {
		w.queue.Join(w.node)
	}
	require.NoError(w.t, w.node.Register(Kinds()...))
	require.NoError(w.t, w.node.Start(w.t.Context()))
}

// crash stops the node without saving.
func (w *world) crash() {
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	_ = w.db.Close(canceled)
	w.node.Abort()
}

// restart saves everything, and starts the node again after d.
func (w *world) restart(d time.Duration) {
	w.stop()
	time.Sleep(d)
	w.start()
}

func (w *world) stop() {
	require.NoError(w.t, w.node.Stop(w.t.Context()))
	require.NoError(w.t, w.db.Close(w.t.Context()))
}

// outage crashes the node and starts it again after d.
func (w *world) outage(d time.Duration) {
	w.crash()
	time.Sleep(d)
	w.start()
}

// settle waits for durable messages, including those that a crash has interrupted.
func settle() { time.Sleep(20 * time.Second) }

func (w *world) player(id int64) PlayerRef { return PlayerOf(w.node, id) }

func (w *world) status(id int64) Status {
	s, err := w.player(id).Status(w.t.Context())
	require.NoError(w.t, err)
	return s
}

func (w *world) create(ids ...int64) {
	for _, id := range ids {
		require.NoError(w.t, w.player(id).Create(w.t.Context()))
	}
}

// stored returns a player's saved document, and whether there is one.
func (w *world) stored(id int64) (d PlayerData, found bool) {
	found, err := w.db.Read(w.t.Context(), w.player(id).Ref(), &d)
	require.NoError(w.t, err)
	return d, found
}

// absent checks that the players have neither a document nor an inbox.
func (w *world) absent(ids ...int64) {
	w.t.Helper()
	for _, id := range ids {
		d, found := w.stored(id)
		require.False(w.t, found, "player %d: %+v", id, d)
		var inbox InboxData
		found, err := w.db.Read(w.t.Context(), InboxOf(w.node, id).Ref(), &inbox)
		require.NoError(w.t, err)
		require.False(w.t, found, "inbox %d: %+v", id, inbox)
	}
}

func (w *world) mails(id int64) map[int64]Mail {
	mails, err := w.player(id).Mails(w.t.Context())
	require.NoError(w.t, err)
	return mails
}

// shortenMailLifetime saves the virtual week in which the queue would poll.
func shortenMailLifetime(t *testing.T) {
	before := mailLifetime
	mailLifetime = 5 * time.Minute
	t.Cleanup(func() { mailLifetime = before })
}

// owns checks a player's gold and swords.
func (w *world) owns(id, gold, swords int64) {
	w.t.Helper()
	s := w.status(id)
	require.Equal(w.t, [2]int64{gold, swords}, [2]int64{s.Gold, s.Swords}, "gold and swords of player %d", id)
}

// hasStamina checks a player's points.
func (w *world) hasStamina(id, want int64) {
	w.t.Helper()
	points, _, err := w.player(id).Stamina(w.t.Context())
	require.NoError(w.t, err)
	require.Equal(w.t, want, points, "stamina of player %d", id)
}

// earnsOffline logs a player in, and checks the earnings that it claims.
func (w *world) earnsOffline(id, want int64) {
	w.t.Helper()
	w.create(id)
	earned, err := w.player(id).ClaimOffline(w.t.Context())
	require.NoError(w.t, err)
	require.Equal(w.t, want, earned, "offline earnings of player %d", id)
}
