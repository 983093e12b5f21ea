// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

type accountData struct {
	Gold      int64 `orm:"index"`
	Transfers []int64
}

type account struct {
	troupe.Actor
	doc orm.Doc[accountData]
}

type bookArgs struct{ Transfer, Gold int64 }

// book is a step, as the generator would declare it.
var book = &troupe.Method[bookArgs, struct{}]{
	Name: "Book", Number: 1, Step: true,
	Invoke: func(_ context.Context, self any, args *bookArgs, _ *struct{}) error {
		d := &self.(*account).doc.Data
		d.Gold, d.Transfers = d.Gold+args.Gold, append(d.Transfers, args.Transfer)
		return nil
	},
}

// TroupeMethods implements troupe.Dispatcher.
func (*account) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{book} }

// OnActivate loads the document.
func (a *account) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

// bank runs transfers between accounts, and remembers their results.
type bank struct {
	t    *testing.T
	typ  *orm.Type
	kind troupe.Kind

	commits atomic.Int64

	mu      sync.Mutex
	results []error // by number of the transfer
}

const (
	bankAccounts = 6
	bankClients  = 3
)

func newBank(t *testing.T) *bank {
	return &bank{t: t, typ: orm.Document[accountData]("b_" + randomName()), kind: troupe.Virtual[account]("account")}
}

func (b *bank) transfer(ctx context.Context, node *troupe.Node) error {
	b.mu.Lock()
	number := len(b.results)
	b.results = append(b.results, nil)
	b.mu.Unlock()
	step := func(id int, gold int64) troupe.Step {
		return troupe.StepOf(troupe.HandleOf(node, troupe.ID("account", int64(id))), book, bookArgs{int64(number), gold})
	}
	ids, gold := rand.Perm(bankAccounts), 1+rand.Int64N(1000)
	err := troupe.Atomically(ctx, node, step(ids[0], -gold), step(ids[1], gold))
	if err == nil {
		b.commits.Add(1)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.results[number] = err
	return err
}

// hasCommitted reports whether a transfer has succeeded.
func (b *bank) hasCommitted() bool { return b.commits.Load() > 0 }

// run lets each client commit count transfers, or fewer if ctx ends.
func (b *bank) run(ctx context.Context, node *troupe.Node, count int) {
	var clients sync.WaitGroup
	for range bankClients {
		clients.Go(func() {
			for left := count; left > 0 && ctx.Err() == nil; {
				if b.transfer(ctx, node) == nil {
					left--
				} else {
					time.Sleep(time.Millisecond)
				}
			}
		})
	}
	clients.Wait()
}

// check compares the stored accounts with the results, and returns the number of commits.
func (b *bank) check(store orm.Store) (committed int) {
	migrate(b.t, store, b.typ)
	rows, err := store.Find(b.t.Context(), b.typ.Table(), orm.Query{Limit: 2 * bankAccounts})
	if err != nil {
		b.t.Fatal(err)
	}
	gold, booked := int64(0), make([]int, len(b.results))
	for _, row := range rows {
		var d accountData
		if err := json.Unmarshal(row.Data, &d); err != nil {
			b.t.Fatal(err)
		}
		gold += d.Gold
		for _, number := range d.Transfers {
			booked[number]++
		}
	}
	if gold != 0 {
		b.t.Errorf("the accounts add up to %d, want 0", gold)
	}
	for number, err := range b.results {
		allowed := []int{0, 2}
		if err == nil {
			allowed, committed = []int{2}, committed+1
		} else if errors.Is(err, troupe.ErrNotCommitted) {
			allowed = []int{0}
		}
		if !slices.Contains(allowed, booked[number]) {
			b.t.Errorf("transfer %d returned %v, and is in %d accounts", number, err, booked[number])
		}
	}
	b.t.Logf("%d of %d transfers committed", committed, len(b.results))
	return committed
}

// lossyStore loses every second commit of transactions: the reply, or the request, which may still
// arrive later.
type lossyStore struct {
	orm.Store
	commits atomic.Int64
	late    sync.WaitGroup
}

var errLost = errors.New("ormtest: connection lost")

// Save implements orm.Store.
func (s *lossyStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if orm.LockLimit(ctx) == 0 {
		return s.Store.Save(ctx, groups)
	}
	save := func() { _, _ = s.Store.Save(context.WithoutCancel(ctx), groups) } // no reply arrives
	switch s.commits.Add(1) % 6 {
	case 1:
		save()
	case 3:
		s.late.Go(save)
	case 5:
	default:
		return s.Store.Save(ctx, groups)
	}
	return nil, errLost
}

// Close implements orm.Store. The test closes the underlying store.
func (s *lossyStore) Close() error {
	s.late.Wait()
	return nil
}

// testTransactions runs transfers between actors.
func testTransactions(t *testing.T, open Open) {
	b, store := newBank(t), open(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	db, err := orm.Open(ctx, &lossyStore{Store: store}, orm.Config{Types: []*orm.Type{b.typ}, Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	node, err := troupe.New(troupe.Config{Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	troupe.Provide(node, db)
	if err := errors.Join(node.Register(b.kind), node.Start(ctx)); err != nil {
		t.Fatal(err)
	}
	const each = 8
	const want = each * bankClients
	b.run(ctx, node, each)
	if err := errors.Join(node.Stop(ctx), db.Close(ctx)); err != nil {
		t.Error(err)
	}
	if got := b.check(store); got != want {
		t.Errorf("got %d commits, want %d", got, want)
	}
	if node.Transactions().Resolved == 0 {
		t.Error("no actor had to resolve a transaction")
	}
}
