// SPDX-License-Identifier: MIT

// The model of the queue: purses exchange gold in a cluster with faults. Each round ends with a check of the
// books, and the next one starts from a backup that was made during traffic.
//
// The seed selects the gifts and the faults. It does not determine how goroutines are scheduled.

package mq_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

var (
	modelSeeds = flag.Uint64("model.seeds", 0, "the number of seeds of the model; defaults to 1, or to 8 at the long level")
	firstSeed  = flag.Uint64("model.seed", 1, "the first seed of the model")
)

const modelNodes, modelRounds, modelTries = 3, 2, 6

func TestModel(t *testing.T) {
	testModel(t, func(t *testing.T) modelDatabase { return embeddedDatabase(filepath.Join(t.TempDir(), "db")) })
}

func testModel(t *testing.T, newDatabase func(*testing.T) modelDatabase) {
	testlevel.Landing(t, "a model")
	seeds := *modelSeeds
	if seeds == 0 {
		if seeds = 1; testlevel.IsLong() {
			seeds = 8
		}
	}
	for seed := *firstSeed; seed < *firstSeed+seeds; seed++ {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			database := newDatabase(t)
			synctest.Test(t, func(t *testing.T) {
				m := &model{
					t: t, seed: seed, database: database, random: rand.New(rand.NewPCG(seed, 1)), noise: rand.New(rand.NewPCG(seed, 2)),
					attempts: make(map[int64]int), handled: make(map[int64]bool),
				}
				m.store = database.open(t, m.aroundSave)
				t.Cleanup(func() { require.NoError(t, m.store.Close()) })
				m.cluster = troupetest.Start(t, troupetest.Config{Nodes: modelNodes, Disk: true, Seed: seed, Store: m.store, Server: m.assembly})
				for round := range modelRounds {
					if round > 0 {
						database.restore(t, m.store, m.backups[m.random.IntN(len(m.backups))])
						m.cluster.RestartAll()
					}
					m.playRound()
				}
			})
		})
	}
}

// modelDatabase is a database with its tools for backups.
type modelDatabase interface {
	// open returns a store that passes each Save through around.
	open(t *testing.T, around aroundSave) orm.Store
	backUp(t *testing.T, store orm.Store) []byte
	// restore reopens the store with the content of a backup. No node may run.
	restore(t *testing.T, store orm.Store, backup []byte)
}

type aroundSave func(save func() ([]orm.Outcome, error)) ([]orm.Outcome, error)

// embeddedDatabase is the name of a file.
type embeddedDatabase string

type embeddedStore struct {
	*bolt.Store
	around aroundSave
}

func (s *embeddedStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	return s.around(func() ([]orm.Outcome, error) { return s.Store.Save(ctx, groups) })
}

func (d embeddedDatabase) open(t *testing.T, around aroundSave) orm.Store {
	store, err := bolt.Open(string(d), bolt.Options{})
	require.NoError(t, err)
	return &embeddedStore{store, around}
}

func (embeddedDatabase) backUp(t *testing.T, store orm.Store) []byte {
	var backup bytes.Buffer
	require.NoError(t, store.(*embeddedStore).Backup(&backup))
	return backup.Bytes()
}

func (d embeddedDatabase) restore(t *testing.T, store orm.Store, backup []byte) {
	require.NoError(t, store.Close())
	require.NoError(t, os.WriteFile(string(d), backup, 0o600))
	s := store.(*embeddedStore)
	s.Store = d.open(t, nil).(*embeddedStore).Store
}

type model struct {
	t        *testing.T
	seed     uint64
	database modelDatabase
	random   *rand.Rand // only for the test's goroutine
	backups  [][]byte
	lastID   int64

	store   orm.Store
	cluster *troupetest.Cluster
	// round ends before its nodes do, and requests has the goroutines that use it.
	round    context.Context
	requests sync.WaitGroup

	// isFaulty enables the faults of commits and requests, and isBroken those of fragile gifts.
	isFaulty, isBroken atomic.Bool
	// The purse troubled is slow and fails. The purse deaf gets no responses from the queue.
	troubled, deaf atomic.Int64

	mu              sync.Mutex
	noise           *rand.Rand
	attempts        map[int64]int
	handled         map[int64]bool
	confirmedPrizes []int64 // of this round
}

func (m *model) assembly(int) server.Config {
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[purse]("purse", troupe.IdleAfter(2*time.Second))},
		Documents: []*orm.Type{orm.Document[purseData]("purse")},
		Parts: []server.Part{mq.Part(mq.Config{Tries: modelTries}), {Name: "model", Needs: []string{"queue"}, Setup: func(_ context.Context, s *server.Server) error {
			carrier, _ := troupe.Service[troupe.Carrier](s.Node())
			troupe.Provide[troupe.Carrier](s.Node(), echo{carrier, m})
			troupe.Provide(s.Node(), m)
			return mq.Work(queueOf(s), "books", "gift", m.handleEvent)
		}}},
	}
}

// roll returns a number below n, on any goroutine.
func (m *model) roll(n int) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.noise.IntN(n)
}

func (m *model) strikes(oneIn int) bool { return m.isFaulty.Load() && m.roll(oneIn) == 0 }

var errLost = errors.New("connection lost")

func (m *model) aroundSave(save func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
	if m.strikes(40) {
		return nil, errLost
	}
	if m.strikes(10) {
		time.Sleep(time.Duration(1+m.roll(200)) * time.Millisecond)
	}
	outcomes, err := save()
	if m.strikes(40) {
		return nil, errLost
	}
	return outcomes, err
}

// echo loses responses, and repeats some requests much later, as a paused process does.
type echo struct {
	troupe.Carrier
	m *model
}

func (e echo) Carry(ctx context.Context, from troupe.Ref, letters []troupe.Letter) (uint64, error) {
	m := e.m
	if m.strikes(10) {
		time.AfterFunc(time.Duration(1+m.roll(20_000))*time.Millisecond, func() { _, _ = e.Carrier.Carry(ctx, from, letters) })
	}
	stored, err := e.Carrier.Carry(ctx, from, letters)
	if m.strikes(20) || from.ID == m.deaf.Load() {
		return 0, errLost
	}
	return stored, err
}

func (m *model) playRound() {
	var endRound context.CancelFunc
	m.round, endRound = context.WithCancel(m.t.Context())
	m.confirmedPrizes = nil
	defer func() {
		endRound()
		for node := range modelNodes {
			m.cluster.Crash(node)
		}
		m.requests.Wait()
		time.Sleep(time.Minute) // late requests end
	}()

	for _, step := range m.random.Perm(len(modelFaults)) {
		m.isFaulty.Store(true)
		m.isBroken.Store(m.random.IntN(2) == 0)
		m.troubled.Store(m.random.Int64N(purses + 1))
		m.deaf.Store(m.random.Int64N(purses + 1))
		m.play(2 * time.Second)
		if m.random.IntN(2) == 0 {
			m.raise()
		}
		m.play(time.Duration(m.random.IntN(3)) * giftEvery)
		m.backups = append(m.backups, m.database.backUp(m.t, m.store))
		victim := m.random.IntN(modelNodes)
		if nodes := queueNodes(m.cluster); len(nodes) > 0 && m.random.IntN(3) > 0 {
			victim = nodes[m.random.IntN(len(nodes))]
		}
		modelFaults[step](m, victim)
		m.retryDead()
	}
	m.settle()
	m.t.Logf("%d gifts, %d dead letters, %d partitions", m.checkBooks(), len(m.cluster.Queue().Dead()), overviewOf(m.t, m.anyServer()).Partitions)
}

// modelFaults end with the node running.
var modelFaults = []func(m *model, node int){
	func(m *model, node int) {
		m.cluster.Crash(node)
		m.restartLater(node)
	},
	func(m *model, node int) {
		m.cluster.Stop(node)
		m.restartLater(node)
	},
	func(m *model, node int) {
		m.cluster.Isolate(node)
		m.playDuringFault()
		m.cluster.Heal()
	},
	func(m *model, node int) {
		m.cluster.Pause(node)
		m.playDuringFault()
		m.cluster.Resume(node)
	},
}

func (m *model) restartLater(node int) {
	m.playDuringFault()
	m.isFaulty.Store(false) // a start fails with its database
	m.cluster.Restart(node)
}

// playDuringFault lasts shorter or longer than a node's lease.
func (m *model) playDuringFault() { m.play(time.Duration(1+m.random.IntN(10)) * time.Second) }

const giftEvery = 150 * time.Millisecond

func (m *model) play(d time.Duration) {
	for range d / giftEvery {
		m.lastID++
		sorts := []giftSort{ordered, ordered, ordered, ordered, ordered, delayed, fragile, prize}
		g := gift{
			ID: m.lastID, From: 1 + m.random.Int64N(purses), To: 1 + m.random.Int64N(purses),
			Sort: sorts[m.random.IntN(len(sorts))], HasEvent: m.random.IntN(4) == 0,
		}
		if g.Sort == prize {
			m.requests.Go(func() { m.grant(g) })
		} else {
			_ = troupe.Post(purseOf(m.anyServer().Node(), g.From), give, g) // a gift counts only if its sender saves it
		}
		time.Sleep(giftEvery)
	}
}

// anyServer returns a server that runs, on any goroutine.
func (m *model) anyServer() *server.Server {
	first := m.roll(modelNodes)
	for i := range modelNodes {
		if s := m.cluster.Server((first + i) % modelNodes); s != nil {
			return s
		}
	}
	return nil
}

// grant sends a prize until the queue has confirmed it twice.
func (m *model) grant(g gift) {
	for confirmations := 0; confirmations < 2; {
		s := m.anyServer()
		if s != nil && troupe.PostDurable(purseOf(s.Node(), g.To).With(queueOf(s).As(m.round, "contest", fmt.Sprint(g.ID))), receive, time.Time{}, g) == nil {
			confirmations++
		}
		if !sleep.For(m.round, time.Second) {
			return
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.confirmedPrizes = append(m.confirmedPrizes, g.ID)
}

// raise asks for more partitions. The request can fail, or be for too few.
func (m *model) raise() {
	q, count := queueOf(m.anyServer()), 2<<m.random.IntN(3)
	m.requests.Go(func() {
		ctx, cancel := context.WithTimeout(m.round, 5*time.Second)
		defer cancel()
		_ = q.RaisePartitions(ctx, count)
	})
}

// retryDead retries each dead letter from two nodes at once. A failed retry leaves the dead letter for the next call.
func (m *model) retryDead() {
	dead, err := queueOf(m.anyServer()).DeadLetters(m.round, 0, 1000)
	require.NoError(m.t, err)
	for _, d := range dead {
		for range 2 {
			q := queueOf(m.anyServer())
			m.requests.Go(func() { _ = q.SendAgain(m.round, d.Number) })
		}
	}
}

// settle ends the faults, and waits until the queue has nothing left.
func (m *model) settle() {
	m.isFaulty.Store(false)
	m.isBroken.Store(false)
	m.troubled.Store(0)
	m.deaf.Store(0)
	time.Sleep(40 * time.Second)
	m.retryDead()
	m.requests.Wait()
	time.Sleep(40 * time.Second)
	o := overviewOf(m.t, m.anyServer())
	require.Equal(m.t, mq.Overview{Status: mq.Status{Reader: o.Reader}, Ready: true, Partitions: o.Partitions}, o)
	wantEmptyTables(m.t, m.store, "id/")
}
