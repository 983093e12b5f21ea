// SPDX-License-Identifier: MIT

package jobs_test

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/troupetest"
)

var seeds = flag.Uint64("seeds", 2, "number of seeds for TestModel and TestDrill")

// model predicts the gold of each stored hero. It does not know that a hero has several documents.
type model struct {
	*world
	rand *rand.Rand
	want purses
	last int64 // the highest id
	jobs int
}

// forSeeds runs a test for each seed. With an even seed, OnActivate moves gold between the documents.
func forSeeds(t *testing.T, disk bool, test func(t *testing.T, seed uint64, m *model)) {
	for seed := uint64(1); seed <= *seeds; seed++ {
		var hooks heroHooks
		if seed%2 == 0 {
			hooks.activate = moveGold
		}
		o := withHeroes(hooks)
		o.disk = disk
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			simulate(t, o, func(t *testing.T, w *world) {
				test(t, seed, &model{world: w, rand: rand.New(rand.NewPCG(seed, 0)), want: purses{}})
			})
		})
	}
}

// add stores a hero that has only a wallet.
func (m *model) add() int64 {
	m.last++
	m.putHeroes(wallets, `{"Gold":50}`, m.last)
	m.want[m.last] = 50
	return m.last
}

// credit notes a message to a hero, which creates a deleted one again.
func (m *model) credit(id, gold int64) {
	if _, stored := m.want[id]; !stored {
		gold += startingGold
	}
	m.want[id] += gold
}

func (m *model) remind(id int64) {
	m.call(id, heroRemind, 3)
	m.credit(id, 3)
	time.Sleep(3 * time.Second)
}

func (m *model) erase(id int64) {
	m.call(id, heroErase, 0)
	delete(m.want, id)
}

func (m *model) startJob() {
	m.jobs++
	m.payHeroes(fmt.Sprint(m.jobs), 1000, jobs.All())
	for id := range m.want {
		m.want[id] += 1000
	}
}

func (m *model) awaitJob() { m.await(fmt.Sprint(m.jobs), jobs.Done) }

func (m *model) check(context.Context) error {
	if got := m.gold(); !maps.Equal(got, m.want) {
		return fmt.Errorf("the heroes have %v, want %v", got, m.want)
	}
	return nil
}

func TestModel(t *testing.T) {
	testlevel.Landing(t, "a model")
	forSeeds(t, false, func(t *testing.T, seed uint64, m *model) {
		m.add()
		for step := range 50 {
			id, operation := 1+m.rand.Int64N(m.last), m.rand.IntN(9)
			switch operation {
			case 0, 1:
				m.add()
			case 2:
				m.remind(id)
			case 3:
				m.erase(id)
				time.Sleep(3 * heroIdle) // only a new instance gets the starting gold
			case 4:
				m.startJob()
				m.awaitJob()
			case 5:
				require.EqualValues(t, len(m.want), m.tryHeroes(jobs.All()).Count)
			case 6:
				require.Error(t, troupe.Atomically(t.Context(), m.node(), payStep(m.node(), id, -1)))
				m.call(id, heroEarn, 1)
				m.credit(id, 1)
			case 7:
				m.deliver(id)
			case 8:
				if seed%2 == 1 { // the mailbox has no gold
					m.call(id, heroClear, 0)
					m.credit(id, 0)
				}
			}
			synctest.Wait() // the check reads one table after the other, so no save may be in progress
			require.NoError(t, m.check(t.Context()), "step %d: operation %d on hero %d", step, operation, id)
		}
		time.Sleep(70 * time.Second)
		require.NoError(t, m.check(t.Context()))
	})
}

// TestDrill: jobs and the queue's cleanup overlap with the operations of a cluster.
func TestDrill(t *testing.T) {
	testlevel.Landing(t, "a model")
	rounds := 2
	if !testlevel.IsLong() {
		rounds = 1
	}
	forSeeds(t, true, func(t *testing.T, seed uint64, m *model) {
		online := m.add()
		m.startJob()
		troupetest.Drill{
			Seed: seed, Rounds: rounds, Within: time.Minute, Check: m.check,
			Actors: func() []troupe.Ref {
				m.call(online, heroEarn, 0)
				return []troupe.Ref{heroRef(online)}
			},
			Operations: []troupetest.Operation{
				{Name: "job", Do: func(context.Context, int) error {
					m.awaitJob()
					for range 6 {
						m.add()
					}
					m.startJob()
					return nil
				}},
				{Name: "erase", Do: func(context.Context, int) error {
					id := m.add()
					m.remind(id)
					m.erase(id)
					return nil
				}},
			},
		}.Run(t, m)
		time.Sleep(70 * time.Second)
		require.NoError(t, m.check(t.Context()))
	})
}
