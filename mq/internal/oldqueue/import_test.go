// SPDX-License-Identifier: MIT

// The cases that no stored world of chaos/compat has.

package oldqueue

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// fixture is a database that a test fills with the rows of an earlier queue.
type fixture struct {
	t     *testing.T
	store orm.Store
}

func newFixture(t *testing.T) fixture {
	store, err := bolt.Open(filepath.Join(t.TempDir(), "game.db"), bolt.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, store.Close()) })
	return fixture{t, store}
}

func (f fixture) insert(table *orm.Table, key, data string, index ...any) {
	require.NoError(f.t, f.store.Migrate(f.t.Context(), []*orm.Table{table}))
	_, err := f.store.Save(f.t.Context(), []orm.Group{{{Table: table, Key: key, Schema: 1, Data: []byte(data), Index: index, Mode: orm.Insert}}})
	require.NoError(f.t, err)
}

// setOutbox gives player 1 unsent messages for player 2. The time of message n is 100*n.
func (f fixture) setOutbox(numbers ...uint64) {
	box := orm.Outbox{Due: 1}
	for _, n := range numbers {
		box.Sent, box.SentAt = n, 100*int64(n)
		box.Out = append(box.Out, troupe.Letter{Number: n, At: box.SentAt, To: troupe.ID("player", 2), Method: fmt.Sprint("Unsent", n)})
	}
	data, err := json.Marshal(map[string]any{"Outbox": box})
	require.NoError(f.t, err)
	table := tableNamed("player")
	table.Columns = []orm.Column{{Name: "ix_outbox_due", Path: "Outbox.Due", Kind: orm.ColumnInt}}
	f.insert(table, "player/1", string(data), int64(1))
}

func (f fixture) addRecords(p Partition, records []Record) {
	for i, r := range records {
		data, err := json.Marshal(r)
		require.NoError(f.t, err)
		f.insert(tableNamed(backupTable), fmt.Sprintf("%016x/%02x/%016x", 1, int(p-deadStream), i+1), string(data))
	}
}

// sent returns message n of player 1, with the rest of its subject.
func sent(n int, rest string) Record {
	return Record{Subject: "game.player.1." + rest, Header: natsmsg.Header{natsmsg.Number: {fmt.Sprint(n)}, natsmsg.At: {fmt.Sprint(100 * n)}}}
}

func TestImport(t *testing.T) {
	first, second := sent(1, "to.player.2.First"), sent(2, "to.player.2.Second")
	deadFirst := Record{Subject: "game_dead.player.2.First", Header: natsmsg.Header{headerID: {"5-1"}}}
	for name, c := range map[string]struct {
		reader, head  string // further members
		records, dead []Record
		outbox        []uint64

		want     Counts
		pending  []string
		receipts string
	}{
		"finished, except for a delayed receiver": {
			reader:  `,"Floor":3,"Late":[{"To":{"Kind":"player","ID":2},"Next":2}]`,
			records: []Record{first, second, sent(3, "to.player.3.Third")},
			want:    Counts{Messages: 1}, pending: []string{"player/2 Second"},
		},
		"renamed kind": {
			records: []Record{first, sent(2, "to.hero.2.Second")},
			want:    Counts{Messages: 2}, pending: []string{"player/2 First", "player/2 Second"},
		},
		"dead-lettered after the reader's last save": {
			records: []Record{first}, dead: []Record{deadFirst}, want: Counts{DeadLetters: 1},
		},
		"retried, but not deleted": {
			records: []Record{first, {Subject: "game.dead.5-1.to.player.2.Again", Header: natsmsg.Header{headerRetryOf: {"1"}}}}, dead: []Record{deadFirst},
			want: Counts{Messages: 1}, pending: []string{"player/2 Again"},
		},
		"purged, with a placeholder": {
			head: `,"forgotten":250`, records: []Record{sent(2, "troupe-sent")}, outbox: []uint64{1, 2, 3}, receipts: "[100,200]",
		},
		"possibly purged": {
			head: `,"forgotten":150`, outbox: []uint64{1, 2}, want: Counts{InDoubt: 1}, receipts: "[100]",
		},
		"dead-lettered by its sender": {
			head: `,"forgotten":150`, outbox: []uint64{1},
			dead: []Record{{Subject: deadFirst.Subject, Header: natsmsg.Header{headerID: {natsmsg.Escape("player.1 1 100")}, headerFrom: {"player.1"}}}},
			want: Counts{DeadLetters: 1}, receipts: "[100]",
		},
		"repeated after a loss of the files": {
			head: `,"doubt":100`, records: []Record{first, second},
			want: Counts{Messages: 1, InDoubt: 1}, pending: []string{"player/2 Second"},
		},
		"beyond the end of a raise": {
			reader: `,"Raises":[{"To":2,"Ends":[{"Era":5,"Seq":1}],"At":1}]`, records: []Record{first, second}, outbox: []uint64{1, 2},
			want: Counts{Messages: 1}, pending: []string{"player/2 First"}, receipts: "[100]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.insert(tableNamed(readersTable), mainReaderKey, `{"Era":5`+c.reader+`}`)
			f.insert(tableNamed(backupTable), headKey, `{"generation":1,"ends":{"-1":{"Seq":9},"0":{"Era":5,"Seq":9}}`+c.head+`}`)
			f.addRecords(Main, c.records)
			f.addRecords(deadStream, c.dead)
			f.setOutbox(c.outbox...)
			old, err := Read(t.Context(), f.store)
			require.NoError(t, err)
			storedKind := func(kind string) string { return map[string]string{"player": "player", "hero": "player"}[kind] }
			require.NoError(t, queue.Create(t.Context(), f.store, func(ctx context.Context, log *queue.Import) error {
				counts, err := old.Import(ctx, log, Options{StoredKind: storedKind})
				require.Equal(t, c.want, counts)
				return err
			}))

			var pending []string
			require.NoError(t, queue.EachPending(t.Context(), f.store, func(to troupe.Ref, a *troupe.Arrival) {
				pending = append(pending, fmt.Sprint(to, " ", a.Method))
			}))
			require.Equal(t, c.pending, pending)
			var receipts struct{ Sent map[string]json.RawMessage }
			require.NoError(t, scan(t.Context(), f.store, tableNamed("troupe_queue_log"), "", func(row *orm.Row) error {
				return json.Unmarshal(row.Data, &receipts)
			}))
			require.Equal(t, c.receipts, string(receipts.Sent["player/1"]))
		})
	}
}

func TestIsSelfContained(t *testing.T) {
	const stopped, backup = `{"Era":5,"Floor":2}`, `{"generation":1,"ends":{"0":{"Era":5,"Seq":9}}}`
	for name, c := range map[string]struct {
		reader, pause, head string
		outbox              []uint64
		want                bool
	}{
		"unused":                          {reader: `{"Era":5}`, pause: stopped, want: true},
		"unused until a crash":            {reader: `{"Era":5}`, pause: `{"Era":5}`},
		"used after the reader's stop":    {reader: `{"Era":5}`, pause: stopped, outbox: []uint64{1}},
		"used":                            {reader: `{"Era":5,"Read":1}`, pause: stopped},
		"complete copy":                   {reader: `{"Era":5,"Read":9}`, head: backup, want: true},
		"reader beyond the copy":          {reader: `{"Era":5,"Read":10}`, head: backup},
		"other streams since the copy":    {reader: `{"Era":6}`, head: backup},
		"cluster has taken over the copy": {reader: `{"Era":5,"Layout":{"Servers":["n1"]}}`, head: backup},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.insert(tableNamed(readersTable), mainReaderKey, c.reader)
			if c.pause != "" {
				f.insert(tableNamed(readersTable), "mq/0/paused", c.pause)
			} else {
				f.insert(tableNamed(backupTable), headKey, c.head)
			}
			f.setOutbox(c.outbox...)
			old, err := Read(t.Context(), f.store)
			require.NoError(t, err)
			got, err := old.IsSelfContained(t.Context())
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
}

func TestGroupOf(t *testing.T) {
	require.Equal(t, "ledger", groupOf("ledger-gold-spent", "gold-spent"))
	require.Equal(t, "my-ledger", groupOf("my-ledger-spent~0123", "spent"))
}

func TestRefusalHasNoSecrets(t *testing.T) {
	for url, want := range map[string]string{
		"postgres://game:hunter2@db/game?sslmode=require":     "postgres://game:PASSWORD@db/game?sslmode=require",
		"postgres://game@db/game?password=hunter2&x=1":        "postgres://game@db/game?password=PASSWORD&x=1",
		"postgres://db/game?password=hunter2@":                "postgres://...",
		"mysql://game:a@hunter2@tcp(db)/game":                 "mysql://game:PASSWORD@tcp(db)/game",
		"mongodb://db/game?authMechanismProperties=X:hunter2": "mongodb://db/game?authMechanismProperties=PASSWORD",
		"nats://hunter2@broker":                               "nats://PASSWORD@broker",
	} {
		text := new(Database).Refusal(Site{Database: url, Servers: Servers{URLs: []string{url}, Name: "eu"}}).Error()
		require.Contains(t, text, fmt.Sprintf("import-queue -db %[1]s -nats %[1]s -name eu ", quote(want)))
		require.NotContains(t, text, "hunter2")
	}
}
