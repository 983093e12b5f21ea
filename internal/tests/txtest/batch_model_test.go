// SPDX-License-Identifier: MIT

package txtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// TestGuildBank lets bursts of deposits and withdrawals meet at one guild, under the faults of TestBank.
// The guild's Note is a ledger of transfer numbers. The model replays that ledger, one transfer at a
// time: every result, refusal and read must fit one of its states.
func TestGuildBank(t *testing.T) {
	testlevel.Landing(t, "a model")
	count, faults := cmp.Or(*seeds, 2), 4
	if *seeds == 0 && !testlevel.IsLong() {
		count, faults = 1, 1
	}
	for seed := range uint64(count) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := &guildBank{world: newWorld(t, options{disk: true}), seed: seed, orders: map[int64]guildOrder{}}
				g.run(faults)
			})
		})
	}
}

const (
	guildClients = 12
	burstEvery   = 100 * time.Millisecond
)

type guildBank struct {
	bank
	batches atomic.Int64 // attempts to commit more than one transfer

	// Guarded by bank.mu.
	orders   map[int64]guildOrder
	seen     []string // the states of the guild that refusals and reads have reported
	lastRead int
}

// guildOrder moves gold from an account to the guild. A negative amount is a withdrawal.
type guildOrder struct {
	account, gold int64
	result        error
}

// stateOf identifies a state of the guild.
func stateOf(ledger string) string { return fmt.Sprintf("<%x>", crc32.ChecksumIEEE([]byte(ledger))) }

func (g *guildBank) run(faults int) {
	g.shakeDatabase()
	shaken := g.commit
	g.onCommit(func(ctx context.Context, groups []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
		if accounts, _ := accountsIn(groups); len(accounts) > 1 {
			g.batches.Add(1)
		}
		return shaken(ctx, groups, apply)
	})
	var work sync.WaitGroup
	for i := range uint64(guildClients) {
		work.Go(func() {
			for r := rand.New(rand.NewPCG(g.seed, 2+i)); !g.stop.Load(); g.transfer(r) {
				time.Sleep(time.Until(time.Now().Truncate(burstEvery).Add(burstEvery + time.Duration(r.IntN(3000))*time.Microsecond)))
			}
		})
	}
	work.Go(func() {
		for n := 1; !g.stop.Load(); n++ {
			time.Sleep(burstEvery / 7)
			g.read(n)
		}
	})
	func() {
		defer work.Wait()
		defer g.stop.Store(true)
		for r := rand.New(rand.NewPCG(g.seed, 0)); faults > 0; faults-- {
			g.injectFault(r)
		}
	}()
	g.replay()
}

// read sends an ordinary message, which may be lost in a fault.
func (g *guildBank) read(n int) {
	_ = g.guild().SendRun(g.shared.Add(func(_ context.Context, a *Account) error {
		g.mu.Lock()
		defer g.mu.Unlock()
		if n < g.lastRead {
			g.t.Errorf("P1: message %d is handled after %d", n, g.lastRead)
		}
		g.lastRead, g.seen = n, append(g.seen, stateOf(a.doc.Data.Note))
		return nil
	}))
}

// transfer makes one attempt at a random order.
func (g *guildBank) transfer(r *rand.Rand) {
	number, o := g.number.Add(1), guildOrder{account: r.Int64N(2 * guildClients), gold: r.Int64N(21) - 12}
	panics := r.IntN(200) == 0
	steps := []troupe.Step{g.step(o.account, add(-o.gold)), g.guildStep(func(ctx context.Context, a *Account) error {
		d := &a.doc.Data
		before := stateOf(d.Note)
		d.Note += fmt.Sprint(number, " ")
		err := errors.Join(add(o.gold)(ctx, a), troupe.PublishDurable(a, "paid", number))
		switch d.Doomed = d.Doomed || panics || d.Gold < 0; {
		case panics:
			panic("as planned")
		case d.Gold < 0:
			return &troupe.UserError{Code: errRefused.Code, Text: "overdrawn at " + before}
		}
		return err
	})}
	switch patience := time.Duration(r.IntN(12_000)) * time.Microsecond; r.IntN(20) {
	case 0: // the account gives up, and resolves
		o.result = g.giveUp(o.account, patience, steps)
	case 1:
		ctx, cancel := context.WithTimeout(context.Background(), 4*patience)
		defer cancel()
		o.result = troupe.Atomically(ctx, g.Node(client), steps...)
	case 2: // the guild needs an account that may be waiting for it
		o.result = g.guild().Run(context.Background(), g.shared.Add(func(ctx context.Context, a *Account) error {
			return troupe.Atomically(ctx, a, steps...)
		}))
	case 3, 4, 5, 6, 7, 8:
		o.result = g.atomically(steps...)
	default:
		o.result = g.within(o.account, steps...)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.orders[number] = o
	if errors.Is(o.result, errRefused) {
		_, state, _ := strings.Cut(o.result.Error(), "overdrawn at ")
		g.seen = append(g.seen, state[:strings.IndexByte(state, '>')+1])
	}
}

// giveUp is world.within for a handler that cancels its transaction after a while.
func (g *guildBank) giveUp(id int64, patience time.Duration, steps []troupe.Step) error {
	result := make(chan error, 1)
	err := g.world.run(id, func(ctx context.Context, a *Account) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer time.AfterFunc(patience+time.Microsecond, cancel).Stop()
		result <- troupe.Atomically(ctx, a, steps...)
		return nil
	})
	if len(result) == 0 {
		return err
	}
	return <-result
}

// replay compares everything that the clients have seen with the stored ledger.
func (g *guildBank) replay() {
	time.Sleep(20 * time.Second)
	require.NoError(g.t, g.runInGuild(add(0))) // its outbox may have messages from a crashed node
	g.mu.Lock()
	defer g.mu.Unlock()
	numbers := strings.Fields(stored[Data](g.world)[guildKey].Note)
	ledger, total, gold := "", int64(0), make([]int64, 2*guildClients)
	states, booked := map[string]bool{stateOf(""): true}, map[int64]bool{}
	for _, text := range numbers {
		number, err := strconv.ParseInt(text, 10, 64)
		require.NoError(g.t, err)
		require.False(g.t, booked[number], "X1: transfer %d is booked twice", number)
		o := g.orders[number]
		ledger, total = ledger+text+" ", total+o.gold
		gold[o.account] -= o.gold
		states[stateOf(ledger)], booked[number] = true, true
		require.GreaterOrEqual(g.t, total, int64(0), "X1: transfer %d was refused, but is booked", number)
	}
	refused := 0
	for number, o := range g.orders {
		if o.result == nil || errors.Is(o.result, troupe.ErrNotCommitted) {
			require.Equal(g.t, o.result == nil, booked[number], "X2: transfer %d has returned %v", number, o.result)
		}
		if errors.Is(o.result, errRefused) {
			refused++
		}
	}
	for _, state := range g.seen {
		require.True(g.t, states[state], "X3: a refusal or a read has seen a state that was never committed")
	}
	g.requireGold(gold...)
	g.requireGuild(total)
	var published []string
	for _, e := range g.queue.Events() {
		published = append(published, e.JSON)
	}
	require.True(g.t, slices.Equal(numbers, published), "X3: %d events for %d transfers", len(published), len(numbers))
	require.Greater(g.t, g.batches.Load(), int64(10))
	require.Greater(g.t, refused, 10)
	g.t.Logf("%d of %d transfers committed, %d refused, %d batches", len(numbers), len(g.orders), refused, g.batches.Load())
}
