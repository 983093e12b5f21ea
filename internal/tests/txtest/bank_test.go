// SPDX-License-Identifier: MIT

package txtest

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/ormtest"
)

var seeds = flag.Int("seeds", 0, "number of seeds of TestGuildBank, and of TestBank per store (default 1, or 2 in the long tests)")

const bankAccounts = 12

// TestBank runs transfers while nodes crash, stop, pause and lose their network, and while a tenth
// of the commits and swaps are lost, late or unanswered.
func TestBank(t *testing.T) {
	testlevel.Landing(t, "a model")
	stores := map[string]func(t *testing.T) orm.Store{
		"memory": func(*testing.T) orm.Store { return ormtest.NewMemory().Late() },
		"bolt": func(t *testing.T) orm.Store {
			store, err := bolt.Open(filepath.Join(t.TempDir(), "db"), bolt.Options{})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, store.Close()) })
			return store
		},
	}
	count, faults := cmp.Or(*seeds, 2), 6
	if *seeds == 0 && !testlevel.IsLong() {
		delete(stores, "bolt")
		count, faults = 1, 2
	}
	for name, open := range stores {
		for seed := range uint64(count) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					b := &bank{world: newWorld(t, options{store: open(t), disk: true}), seed: seed, told: map[int64]map[int64]int64{}}
					b.run(faults)
				})
			})
		}
	}
}

type bank struct {
	*world
	seed   uint64
	number atomic.Int64
	stop   atomic.Bool

	mu   sync.Mutex
	told map[int64]map[int64]int64 // gold by account, of each transfer whose client was told "committed"
}

func (b *bank) run(faults int) {
	b.shakeDatabase()
	var work sync.WaitGroup
	for i := range uint64(8) {
		work.Go(func() {
			for r := rand.New(rand.NewPCG(b.seed, 2+i)); !b.stop.Load(); time.Sleep(50 * time.Millisecond) {
				b.pay(r)
			}
		})
	}
	work.Go(func() {
		for ; !b.stop.Load(); time.Sleep(100 * time.Millisecond) {
			var sum int64
			for _, d := range stored[Data](b.world) {
				sum += d.Gold
			}
			if sum != 0 {
				b.t.Errorf("X1: the database has a sum of %d", sum)
				return
			}
		}
	})
	func() {
		defer work.Wait()
		defer b.stop.Store(true)
		for r := rand.New(rand.NewPCG(b.seed, 0)); faults > 0; faults-- {
			b.injectFault(r)
		}
	}()
	b.audit()
}

func (b *bank) injectFault(r *rand.Rand) {
	pause := func(most time.Duration) { time.Sleep(time.Duration(r.Int64N(int64(most)))) }
	time.Sleep(2 * time.Second)
	pause(time.Second)
	switch i := r.IntN(3); r.IntN(4) {
	case 0:
		b.kill(i)
		b.Restart(i)
	case 1:
		b.Stop(i)
		b.Restart(i)
	case 2:
		b.Isolate(i)
		pause(6 * time.Second)
		b.Heal()
	case 3:
		b.Pause(i)
		pause(6 * time.Second)
		b.Resume(i)
	}
	b.WaitMembers(4)
}

func (b *bank) shakeDatabase() {
	var mu sync.Mutex
	r := rand.New(rand.NewPCG(b.seed, 1))
	// deliver reports whether the sender gets the reply.
	deliver := func(request func()) bool {
		mu.Lock()
		fault, delay := r.IntN(30), time.Duration(r.IntN(8000))*time.Microsecond
		mu.Unlock()
		time.Sleep(delay)
		switch fault {
		case 0:
		case 1:
			b.late.Go(func() { time.Sleep(3 * delay); request() })
		default:
			request()
		}
		return fault > 2
	}
	b.onCommit(func(_ context.Context, _ []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
		var out []orm.Outcome
		var err error
		if !deliver(func() { out, err = apply() }) {
			return nil, errNetwork
		}
		return out, err
	})
	b.onSwap(func(apply func() (orm.Token, error)) (orm.Token, error) {
		var now orm.Token
		var err error
		if !deliver(func() { now, err = apply() }) {
			return orm.Token{}, errNetwork
		}
		return now, err
	})
}

// pay makes one transfer between two or three accounts. It believes "not committed" of the first
// attempt, and repeats an unknown outcome until the transfer is committed.
func (b *bank) pay(r *rand.Rand) {
	number, ids, gold := b.number.Add(1), r.Perm(bankAccounts), 1+r.Int64N(99)
	payer, payee := int64(ids[0]), int64(ids[1])
	parts := map[int64]int64{payer: -2 * gold, payee: 2 * gold}
	if r.IntN(4) == 0 {
		parts[payee], parts[int64(ids[2])] = gold, gold
	}
	fails, panics := r.IntN(20) == 0, r.IntN(5) == 0
	var steps []troupe.Step
	for id, gold := range parts {
		steps = append(steps, b.step(id, func(ctx context.Context, a *Account) error {
			d := &a.doc.Data
			if d.Transfers[number] {
				return errDone
			}
			if d.Transfers == nil {
				d.Transfers = map[int64]bool{}
			}
			d.Transfers[number], d.Doomed = true, fails
			_ = add(gold)(ctx, a)
			switch {
			case id == payer:
				return troupe.PublishDurable(a, "paid", number)
			case fails && panics:
				panic("as planned")
			case fails:
				return errRefused
			}
			return nil
		}))
	}
	_ = b.account(payee).SendRun(b.shared.Add(func(_ context.Context, a *Account) error { a.doc.Data.Walked++; return nil }))
	attempt := func() error {
		switch r.IntN(3) {
		case 0:
			return b.within(payer, steps...)
		case 1:
			return b.within(bankAccounts+r.Int64N(3), steps...)
		}
		return b.atomically(steps...)
	}
	err := attempt()
	if fails || errors.Is(err, troupe.ErrNotCommitted) {
		return
	}
	for tries := 0; err != nil && !errors.Is(err, errDone); err = attempt() {
		if tries++; tries > 1000 {
			b.t.Errorf("transfer %d does not commit: %v", number, err)
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.told[number] = parts
}

// audit compares accounts and events with what the clients were told.
func (b *bank) audit() {
	time.Sleep(20 * time.Second)
	gold, transfers := make([]int64, bankAccounts), make([][]int64, bankAccounts)
	var events []string
	for _, number := range slices.Sorted(maps.Keys(b.told)) {
		events = append(events, fmt.Sprint(number))
		for id, part := range b.told[number] {
			gold[id], transfers[id] = gold[id]+part, append(transfers[id], number)
		}
	}
	for id := range int64(bankAccounts) { // activates senders whose node has crashed
		_ = b.world.run(id, func(ctx context.Context, a *Account) error { a.doc.MarkDirty(); return a.doc.Save(ctx) })
	}
	b.requireGold(gold...)
	docs := stored[Data](b.world)
	for id, want := range transfers {
		require.True(b.t, slices.Equal(want, slices.Sorted(maps.Keys(docs[fmt.Sprint("account/", id)].Transfers))), "X2: transfers of account %d", id)
	}
	var published []string
	for _, e := range b.queue.Events() {
		published = append(published, e.JSON)
	}
	slices.Sort(events)
	slices.Sort(published)
	require.True(b.t, slices.Equal(events, published), "%d events for %d transfers", len(published), len(events))
	var resolved int64
	for i := range 3 {
		resolved += b.Node(i).Transactions().Resolved
	}
	require.NotZero(b.t, resolved)
	require.Greater(b.t, len(b.told), 50)
	b.t.Logf("%d of %d transfers committed, %d outcomes resolved since the last restarts", len(b.told), b.number.Load(), resolved)
}
