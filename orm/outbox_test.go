// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

// tellerData has its outbox in a struct inside, behind other fields.
type tellerData struct {
	Gold  int64
	Notes []string
	Mail  struct{ Box orm.Outbox }
}

// teller sends gold to others of its kind.
type teller struct {
	troupe.Actor
	doc orm.Doc[tellerData]
}

func (t *teller) OnActivate(ctx context.Context) error { return t.doc.Load(ctx, t) }

type tellerArgs struct {
	To   int64
	Gold int64
	Note string
	At   time.Time
}

type tellerReply struct{ Data string }

type tellerMethod = troupe.Method[tellerArgs, tellerReply]

func tellerHandler(name string, number int32, durable bool, run func(context.Context, *teller, *tellerArgs) error) *tellerMethod {
	return &tellerMethod{
		Name: name, Number: number, Durable: durable, ArgNames: []string{"to", "gold", "note", "at"},
		Invoke: func(ctx context.Context, self any, a *tellerArgs, _ *tellerReply) error {
			return run(ctx, self.(*teller), a)
		},
	}
}

func tellerAt(from troupe.Caller, id int64) troupe.Handle {
	return troupe.HandleOf(from, troupe.ID("teller", id))
}

var errRefused = errors.New("this teller takes no notes")

var (
	tellerReceive = tellerHandler("Receive", 1, true, func(_ context.Context, t *teller, a *tellerArgs) error {
		if a.Note == "bad" {
			return errRefused
		}
		t.doc.Data.Gold += a.Gold
		t.doc.Data.Notes = append(t.doc.Data.Notes, a.Note)
		return nil
	})
	tellerSend = tellerHandler("Send", 2, false, func(_ context.Context, t *teller, a *tellerArgs) error {
		t.doc.Data.Gold -= a.Gold
		return troupe.PostDurable(tellerAt(t, a.To), tellerReceive, a.At, tellerArgs{Gold: a.Gold, Note: a.Note})
	})
	tellerPay = tellerHandler("Pay", 3, false, func(ctx context.Context, t *teller, a *tellerArgs) error {
		return errors.Join(tellerSend.Invoke(ctx, t, a, nil), t.doc.Save(ctx))
	})
	tellerCrash = tellerHandler("Crash", 4, false, func(ctx context.Context, t *teller, a *tellerArgs) error {
		_ = tellerSend.Invoke(ctx, t, a, nil)
		panic("boom")
	})
	tellerWithdraw = tellerHandler("Withdraw", 5, false, func(ctx context.Context, t *teller, a *tellerArgs) error {
		if n := troupe.WithdrawDurable(troupe.HandleOf(t, troupe.ID(t.Ref().Kind, a.To)), tellerReceive, tellerArgs{Gold: a.Gold, Note: a.Note}); n != 1 {
			return errors.New("nothing to withdraw")
		}
		t.doc.Data.Gold += a.Gold
		return t.doc.Save(ctx)
	})
	tellerReset = tellerHandler("Reset", 6, false, func(ctx context.Context, t *teller, a *tellerArgs) error {
		t.doc.Data = tellerData{Gold: a.Gold}
		return t.doc.Save(ctx)
	})
	tellerDelete = tellerHandler("Delete", 7, false, func(ctx context.Context, t *teller, a *tellerArgs) error {
		return errors.Join(tellerSend.Invoke(ctx, t, a, nil), t.doc.Delete(ctx))
	})
	// tellerForward sends what it gets on, and fails when it gets a note, too late.
	tellerForward = tellerHandler("Forward", 8, true, func(ctx context.Context, t *teller, a *tellerArgs) error {
		err := troupe.PostDurable(tellerAt(t, a.To), tellerReceive, time.Time{}, tellerArgs{Gold: a.Gold, Note: "forwarded"})
		if a.Note != "" {
			err = errors.New("too late")
		}
		return err
	})
	tellerAsk = tellerHandler("Ask", 9, false, func(_ context.Context, t *teller, a *tellerArgs) error {
		return troupe.PostDurable(tellerAt(t, a.To), tellerForward, time.Time{}, tellerArgs{To: a.To + 1, Gold: a.Gold, Note: a.Note})
	})
	// tellerSave saves by itself and returns what came of that.
	tellerSave = tellerHandler("SaveAndFail", 10, true, func(ctx context.Context, t *teller, a *tellerArgs) error {
		t.doc.Data.Gold += a.Gold
		return errors.Join(t.doc.Save(ctx), errors.New("after all"))
	})
	tellerAskSave = tellerHandler("AskSave", 11, false, func(_ context.Context, t *teller, a *tellerArgs) error {
		return troupe.PostDurable(tellerAt(t, a.To), tellerSave, time.Time{}, tellerArgs{Gold: a.Gold})
	})
)

func (*teller) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{
		tellerReceive, tellerSend, tellerPay, tellerCrash, tellerWithdraw, tellerReset, tellerDelete, tellerForward, tellerAsk,
		tellerSave, tellerAskSave,
	}
}

// bank is a node with tellers, and what it stands on.
type bank struct {
	t     *testing.T
	store *ormtest.Memory
	queue *troupetest.Queue
	down  atomic.Bool
	node  *troupe.Node
	db    *orm.DB
	seen  *recorder
	log   strings.Builder // of db
}

func newBank(t *testing.T) *bank {
	b := &bank{t: t, store: ormtest.NewMemory(), queue: troupetest.NewQueue(t), seen: newRecorder()}
	b.queue.Before = func(troupe.Ref, []troupe.Letter) error {
		if b.down.Load() {
			return errDown
		}
		return nil
	}
	b.start()
	return b
}

func (b *bank) start() {
	b.db = openDB(b.t, b.store, orm.Config{
		Types: []*orm.Type{orm.Document[tellerData]("teller")}, Metrics: b.seen, Logger: slog.New(slog.NewTextHandler(&b.log, nil)),
	})
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.t.Fatal(err)
	}
	troupe.Provide(node, b.db)
	b.queue.Join(node)
	if err := errors.Join(node.Register(troupe.Virtual[teller]("teller", troupe.IdleAfter(time.Minute))), node.Start(b.t.Context())); err != nil {
		b.t.Fatal(err)
	}
	b.node = node
	b.t.Cleanup(node.Abort)
}

func (b *bank) call(id int64, m *tellerMethod, a tellerArgs) error {
	_, err := troupe.Invoke(b.t.Context(), tellerAt(b.node, id), m, a)
	return err
}

func (b *bank) must(id int64, m *tellerMethod, a tellerArgs) {
	b.t.Helper()
	if err := b.call(id, m, a); err != nil {
		b.t.Fatalf("%s: %v", m.Name, err)
	}
}

// stored returns what the database has of a teller.
func (b *bank) stored(id int64) tellerData {
	b.t.Helper()
	page, err := orm.Find[tellerData](b.t.Context(), b.db)
	if err != nil {
		b.t.Fatal(err)
	}
	key, _ := orm.Key(troupe.ID("teller", id))
	for _, item := range page.Items {
		if item.Key == key {
			return item.Data
		}
	}
	return tellerData{}
}

func (b *bank) want(id, gold int64, notes ...string) {
	b.t.Helper()
	got := b.stored(id)
	if got.Gold != gold || !slices.Equal(got.Notes, notes) {
		b.t.Errorf("teller %d: got %d gold and the notes %q, want %d and %q", id, got.Gold, got.Notes, gold, notes)
	}
}

// TestLetterGoesWithItsState: Q1, Q3 with and without Save; outboxes are empty in the end.
func TestLetterGoesWithItsState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.must(1, tellerPay, tellerArgs{To: 2, Gold: 5, Note: "a"})
		b.must(1, tellerSend, tellerArgs{To: 2, Gold: 1, Note: "b"})
		if err := b.call(1, tellerCrash, tellerArgs{To: 2, Gold: 100, Note: "lost"}); !errors.Is(err, troupe.ErrPanic) {
			t.Errorf("Crash: %v", err)
		}
		time.Sleep(2 * time.Second)
		b.must(1, tellerSend, tellerArgs{To: 2, Gold: 1, Note: "c"})
		b.must(1, tellerPay, tellerArgs{To: 2, Gold: 1, Note: "d"})
		time.Sleep(3 * time.Second)
		b.want(1, -8)
		b.want(2, 8, "a", "b", "c", "d") // b was not saved yet when the panic came
		if box := b.stored(1).Mail.Box; box.Due != 0 || len(box.Out) != 0 || box.Sent != 4 {
			t.Errorf("outbox: %+v", box)
		}
	})
}

// TestLettersWaitForTheQueue: Q6. A full outbox changes nothing; all arrive in order when the
// queue is back, although their sender has left memory.
func TestLettersWaitForTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.down.Store(true)
		for range orm.MaxLetters {
			b.must(1, tellerPay, tellerArgs{To: 2, Gold: 1})
		}
		if err := b.call(1, tellerPay, tellerArgs{To: 2}); !errors.Is(err, troupe.ErrOutboxFull) {
			t.Errorf("one more: got %v, want ErrOutboxFull", err)
		}
		if err := b.call(3, tellerPay, tellerArgs{To: 2, Note: strings.Repeat("x", orm.MaxLetterBytes)}); !errors.Is(err, troupe.ErrTooLarge) {
			t.Errorf("a large one: got %v, want ErrTooLarge", err)
		}
		time.Sleep(2 * time.Minute)
		b.want(2, 0)
		b.down.Store(false)
		time.Sleep(6 * time.Minute)
		if got := b.stored(2); got.Gold != orm.MaxLetters {
			t.Errorf("received %d of %d", got.Gold, orm.MaxLetters)
		}
	})
}

// TestLostAnswers: the queue has the letter, its sender does not hear of it and dies (Q2).
func TestLostAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.queue.After = func(troupe.Ref, []troupe.Letter) error {
			if b.down.Load() {
				return errDown
			}
			return nil
		}
		b.queue.Before = nil
		b.down.Store(true)
		b.must(1, tellerPay, tellerArgs{To: 2, Gold: 1, Note: "a"})
		b.must(1, tellerPay, tellerArgs{To: 2, Gold: 1, Note: "b"})
		time.Sleep(10 * time.Second)
		b.node.Abort()
		b.start()
		b.down.Store(false)
		time.Sleep(time.Minute)
		b.must(1, tellerPay, tellerArgs{To: 2, Gold: 1, Note: "c"})
		time.Sleep(time.Minute)
		b.want(2, 3, "a", "b", "c")
	})
}

// TestReminder: a letter for later wakes its target, although its sender has long left memory
// and its node is another process; it can be withdrawn before, once.
func TestReminder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		begin := time.Now()
		for _, note := range []string{"hour", "day", "never"} {
			after := map[string]time.Duration{"hour": time.Hour, "day": 5 * time.Hour, "never": 4 * time.Hour}[note]
			b.must(1, tellerPay, tellerArgs{To: 1, Note: note, At: begin.Add(after)})
		}
		b.must(1, tellerPay, tellerArgs{To: 1, Note: "soon", At: begin.Add(20 * time.Second)})
		b.must(1, tellerPay, tellerArgs{To: 1, Note: "now"})
		time.Sleep(19 * time.Second)
		b.want(1, 0, "now")
		time.Sleep(1100 * time.Millisecond)
		b.want(1, 0, "now", "soon")
		time.Sleep(30 * time.Minute)
		b.node.Abort()
		b.start()
		time.Sleep(30 * time.Minute)
		b.want(1, 0, "now", "soon", "hour")
		b.must(1, tellerWithdraw, tellerArgs{To: 1, Note: "never"})
		if err := b.call(1, tellerWithdraw, tellerArgs{To: 1, Note: "never"}); err == nil {
			t.Error("withdrawn twice")
		}
		time.Sleep(4 * time.Hour)
		b.want(1, 0, "now", "soon", "hour", "day")
	})
}

// TestFailedHandler: what it has sent is gone, it is repeated, and given up with the reason;
// letters behind it have their turn then, those to others at once (Q4, Q5).
func TestFailedHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.must(1, tellerAsk, tellerArgs{To: 2, Gold: 5, Note: "fail"})
		b.must(1, tellerAsk, tellerArgs{To: 2, Gold: 7})
		b.must(1, tellerPay, tellerArgs{To: 4, Note: "others"})
		time.Sleep(5 * time.Second)
		b.want(4, 0, "others")
		b.want(3, 0)
		time.Sleep(time.Hour)
		b.want(3, 7, "forwarded")
		dead := b.queue.Dead()
		if len(dead) != 1 || dead[0].Reason != "too late" || dead[0].Method != "Forward" || dead[0].Tries != 15 {
			t.Errorf("dead letters: %+v", dead)
		}
	})
}

// TestSavedAndFailed: a handler that saves and then fails has no effect, and its message is a dead letter (Q2).
func TestSavedAndFailed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.must(1, tellerAskSave, tellerArgs{To: 2, Gold: 5})
		time.Sleep(time.Hour)
		b.want(2, 0)
		if dead := b.queue.Dead(); len(dead) != 1 {
			t.Errorf("dead letters: %+v", dead)
		}
	})
}

// TestNewStateKeepsTheOutbox: a game that assigns a whole new state, or deletes the document,
// loses no letter by that and takes none in twice.
func TestNewStateKeepsTheOutbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		b.down.Store(true)
		b.must(1, tellerPay, tellerArgs{To: 2, Gold: 5, Note: "a"})
		b.must(1, tellerReset, tellerArgs{Gold: 50})
		b.must(3, tellerDelete, tellerArgs{To: 2, Gold: 5, Note: "b"})
		if box, _, err := b.db.StoredOutbox(t.Context(), troupe.ID("teller", 3)); err != nil || box.Sent != 1 {
			t.Errorf("deleted with a letter in it: %+v, %v", box, err)
		}
		b.down.Store(false)
		time.Sleep(10 * time.Second)
		b.want(1, 50)
		if got := b.stored(2); got.Gold != 10 {
			t.Errorf("received: %+v", got)
		}
		if box, _, err := b.db.StoredOutbox(t.Context(), troupe.ID("teller", 3)); err != nil || box.Sent != 1 {
			t.Errorf("the row of the deleted sender has not stayed: %+v, %v", box, err)
		}
		time.Sleep(time.Minute)
		if doc := b.store.Documents("teller")["teller/3"]; doc != "" {
			t.Errorf("still there: %s", doc)
		}
		b.must(3, tellerPay, tellerArgs{To: 2, Gold: 1, Note: "c"}) // number 1 again
		time.Sleep(10 * time.Second)
		if got := b.stored(2); got.Gold != 11 {
			t.Errorf("received: %+v", got)
		}
	})
}

// TestStoredOutbox: the one of that actor, not of one whose key is next to it.
func TestStoredOutbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		for id := range int64(12) {
			for range id {
				b.must(id, tellerPay, tellerArgs{To: 20})
			}
		}
		for id := range int64(13) {
			box, ok, err := b.db.StoredOutbox(t.Context(), troupe.ID("teller", id))
			if want := id > 0 && id < 12; err != nil || ok != want || want && box.Sent != uint64(id) {
				t.Errorf("teller %d: %+v, %v, %v", id, box, ok, err)
			}
		}
	})
}

func TestMissingQueueNamesThePart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		troupe.Provide(node, openDB(t, ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[tellerData]("teller")}}))
		if err := errors.Join(node.Register(troupe.Virtual[teller]("teller")), node.Start(t.Context())); err != nil {
			t.Fatal(err)
		}
		defer node.Abort()
		_, err = troupe.Invoke(t.Context(), tellerAt(node, 1), tellerSend, tellerArgs{To: 2})
		if !errors.Is(err, orm.ErrConfig) || !strings.Contains(err.Error(), "mq.Part") {
			t.Errorf("got %v, want ErrConfig with its remedy", err)
		}
	})
}

// TestNoOutbox: senders without an outbox, or without a queue, hear that at once.
func TestNoOutbox(t *testing.T) {
	store := ormtest.NewMemory()
	node := startNode(t, store)
	if err := troupe.PostDurable(tellerAt(node, 1), tellerReceive, time.Time{}, tellerArgs{}); !errors.Is(err, troupe.ErrUnknownKind) {
		t.Errorf("to an unknown kind: %v", err)
	}
	synctest.Test(t, func(t *testing.T) {
		b := newBank(t)
		if err := troupe.PostDurable(tellerAt(b.node, 1), tellerReceive, time.Time{}, tellerArgs{}); !errors.Is(err, troupe.ErrNoOutbox) {
			t.Errorf("from a node: %v", err)
		}
	})
}
