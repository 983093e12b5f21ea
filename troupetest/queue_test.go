// SPDX-License-Identifier: MIT

package troupetest_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

// accountData is the state of one who pays and is paid.
type accountData struct {
	Gold   int64
	Number int64           // the client's, of the last payment
	Seen   map[int64]int64 // the last number of each payer
	Wrong  []string        // letters that came twice or out of order
	Box    orm.Outbox
}

type account struct {
	troupe.Actor
	doc orm.Doc[accountData]
}

func (a *account) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

type payment struct{ Number, To, Gold, From int64 }

type nothing struct{}

var accountPay = &troupe.Method[payment, nothing]{
	Name: "Pay", Number: 1,
	Invoke: func(ctx context.Context, self any, p *payment, _ *nothing) error {
		a := self.(*account)
		if d := &a.doc.Data; p.Number > d.Number {
			to := troupe.HandleOf(a, troupe.ID("account", p.To))
			if err := troupe.PostDurable(to, accountReceive, time.Time{}, payment{Number: p.Number, Gold: p.Gold, From: a.ID()}); err != nil {
				return err
			}
			d.Gold, d.Number = d.Gold-p.Gold, p.Number
		}
		return a.doc.Save(ctx)
	},
}

var accountReceive = &troupe.Method[payment, nothing]{
	Name: "Receive", Number: 2, Durable: true,
	Invoke: func(_ context.Context, self any, p *payment, _ *nothing) error {
		d := &self.(*account).doc.Data
		if d.Seen[p.From] >= p.Number {
			d.Wrong = append(d.Wrong, fmt.Sprintf("number %d of %d after %d", p.Number, p.From, d.Seen[p.From]))
		}
		if d.Seen == nil {
			d.Seen = make(map[int64]int64)
		}
		d.Seen[p.From] = p.Number
		d.Gold += p.Gold
		return nil
	},
}

func (*account) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{accountPay, accountReceive}
}

var errLost = errors.New("the connection broke")

// chance returns an error with a probability, until it is told to stop.
type chance struct {
	mu     sync.Mutex
	random *rand.Rand
	over   bool
}

func (c *chance) fail(p float64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.over && c.random.Float64() < p {
		return errLost
	}
	return nil
}

// TestPaymentsSurvive pays among accounts of a cluster whose nodes crash, stand still and are
// cut off, with a database and a queue that lose questions and answers. A model counts: no
// payment is lost, doubled or out of order (Q1 to Q3).
func TestPaymentsSurvive(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	seeds := uint64(4)
	if !testlevel.IsLong() {
		seeds = 2
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { paymentsSurvive(t, seed) })
		})
	}
}

// upTo returns a random time below most.
func upTo(random *rand.Rand, most time.Duration) time.Duration {
	return time.Duration(random.Int64N(int64(most)))
}

func paymentsSurvive(t *testing.T, seed uint64) {
	const payers, payees, payments = 6, 3, 40
	faults := &chance{random: rand.New(rand.NewPCG(seed, 1))}
	store := ormtest.NewMemory()
	store.Before = func(context.Context, []orm.Group) error { return faults.fail(0.05) }
	store.After = store.Before
	queue := troupetest.NewQueue(t)
	queue.Before = func(troupe.Ref, []troupe.Letter) error { return faults.fail(0.1) }
	queue.After = queue.Before
	types := func() orm.Config {
		return orm.Config{Types: []*orm.Type{orm.Document[accountData]("account")}, Logger: slog.New(slog.DiscardHandler)}
	}
	c := troupetest.Start(t, troupetest.Config{
		Nodes: 4, Voters: 1, Seed: seed + 1,
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[account]("account", troupe.IdleAfter(5*time.Second))}
		},
		Setup: func(_ int, n *troupe.Node) {
			db, err := orm.Open(bg, store, types())
			require.NoError(t, err)
			t.Cleanup(func() {
				ctx, cancel := context.WithCancel(bg)
				cancel()
				_ = db.Close(ctx) // a crashed node's has nothing to say
			})
			troupe.Provide(n, db)
			queue.Join(n)
		},
	})

	var clients sync.WaitGroup
	for payer := range int64(payers) {
		random := rand.New(rand.NewPCG(seed, uint64(payer)+10))
		clients.Go(func() {
			for number := range int64(payments) {
				p := payment{Number: number + 1, To: 100 + random.Int64N(payees), Gold: 1}
				for {
					ctx, cancel := context.WithTimeout(bg, 2*time.Second)
					_, err := troupe.Invoke(ctx, troupe.HandleOf(c.Node(0), troupe.ID("account", payer)), accountPay, p)
					cancel()
					if err == nil {
						break
					}
					time.Sleep(50 * time.Millisecond)
				}
				time.Sleep(upTo(random, time.Second))
			}
		})
	}
	random := rand.New(rand.NewPCG(seed, 2))
	for range 6 {
		time.Sleep(upTo(random, 4*time.Second))
		node := 1 + random.IntN(3)
		switch random.IntN(3) {
		case 0:
			c.Crash(node)
			time.Sleep(upTo(random, 5*time.Second))
			c.Restart(node)
		case 1:
			c.Pause(node)
			time.Sleep(upTo(random, 8*time.Second))
			c.Resume(node)
		case 2:
			c.Isolate(node)
			time.Sleep(upTo(random, 8*time.Second))
			c.Heal()
		}
	}
	clients.Wait()
	faults.mu.Lock()
	faults.over = true
	faults.mu.Unlock()
	time.Sleep(5 * time.Minute)

	db, err := orm.Open(bg, store, types())
	require.NoError(t, err)
	defer db.Close(bg)
	page, err := orm.Find[accountData](bg, db)
	require.NoError(t, err)
	received := int64(0)
	for _, item := range page.Items {
		require.Empty(t, item.Data.Wrong, item.Key)
		require.Empty(t, item.Data.Box.Out, item.Key)
		received += max(item.Data.Gold, 0)
	}
	require.Equal(t, int64(payers*payments), received)
	require.Empty(t, queue.Dead())
}

// A message that is waiting when a node joins must not reach the node before Start, because
// Register may not run at the same time as a send. The race detector reports a violation.
func TestQueueWaitsForStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, store, queue := slog.New(slog.DiscardHandler), ormtest.NewMemory(), troupetest.NewQueue(t)
		start := func() (*troupe.Node, *orm.DB) {
			db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[accountData]("account")}, Logger: log})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, db.Close(context.Background())) })
			n, err := troupe.New(troupe.Config{Logger: log})
			require.NoError(t, err)
			troupe.Provide(n, db)
			queue.Join(n)
			time.Sleep(5 * time.Second)
			require.NoError(t, n.Register(troupe.Virtual[account]("account")))
			require.NoError(t, n.Start(t.Context()))
			t.Cleanup(n.Abort)
			return n, db
		}
		var isRestarted atomic.Bool
		store.OnLoad = func(_ context.Context, key string) error {
			if key == "account/2" && !isRestarted.Load() {
				return errLost
			}
			return nil
		}
		first, _ := start()
		_, err := troupe.Invoke(t.Context(), troupe.HandleOf(first, troupe.ID("account", 1)), accountPay, payment{Number: 1, To: 2, Gold: 5})
		require.NoError(t, err)
		time.Sleep(time.Second)
		require.NoError(t, first.Stop(t.Context()))
		isRestarted.Store(true)

		_, db := start()
		var receiver accountData
		time.Sleep(time.Minute)
		found, err := db.Read(t.Context(), troupe.ID("account", 2), &receiver)
		require.NoError(t, err)
		require.True(t, found)
		require.EqualValues(t, 5, receiver.Gold, "the receiver has processed the message")
	})
}
