// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
)

var (
	seeds    = flag.Int("seeds", 0, "number of seeds (default 1 or 2, or 20 in the long tests)")
	onlySeed = flag.Uint64("seed", 0, "run only this seed")
	onlySize = flag.Int("nodes", 0, "number of nodes (default both 1 and 3)")
	events   = flag.Bool("events", false, "print all events of a seed that fails")
)

const (
	people   = 9
	episodes = 4
	// settlesWithin bounds the time after a fault until each connected client shows its room and its party.
	settlesWithin = 45 * time.Second
	// endsWithin bounds the time until all rooms and parties are deleted, when all players stay away.
	endsWithin = 15 * time.Minute
)

func TestModel(t *testing.T) { testModel(t, inMemory) }

func testModel(t *testing.T, open func(*testing.T) database) { eachSeed(t, 2, open, (*model).run) }

// eachSeed calls run in virtual time, for each seed and each size of the cluster.
func eachSeed(t *testing.T, shortSeeds int, open func(*testing.T) database, run func(*model)) {
	first, count := uint64(1), *seeds
	switch {
	case *onlySeed != 0:
		first, count = *onlySeed, 1
	case count == 0 && !testlevel.IsLong():
		count = shortSeeds
	case count == 0:
		count = 20
	}
	sizes := []int{1, 3}
	if *onlySize != 0 {
		sizes = []int{*onlySize}
	}
	for _, nodes := range sizes {
		for seed := first; seed < first+uint64(count); seed++ {
			t.Run(fmt.Sprintf("nodes=%d/seed=%d", nodes, seed), func(t *testing.T) {
				t.Parallel()
				db := open(t)
				synctest.Test(t, func(t *testing.T) { run(newModel(newWorld(t, nodes, seed, db))) })
			})
		}
	}
}

// A model applies random actions and faults to a world. The seed selects them, but not the
// schedule of the goroutines, so a failure may need several runs to recur.
type model struct {
	*world
	random *rand.Rand // of the test's goroutine
	people [people]*person

	// The ledger's lock guards the remaining fields.
	accounts int64
	codes    []string      // of the parties, in the order of their creation
	invited  map[int64]int // the calls of room.Open that name a player
}

// A person takes one action at a time. Only that action uses the fields, except that others read id under the ledger's lock.
type person struct {
	id         int64
	device     *device // nil while the person is away
	invitation string  // the last code that the person has tried
	random     *rand.Rand
}

func newModel(w *world) *model {
	m := &model{world: w, random: rand.New(rand.NewPCG(w.seed, 0)), invited: map[int64]int{}}
	for i := range m.people {
		m.people[i] = &person{id: m.newAccount(), random: rand.New(rand.NewPCG(w.seed, uint64(i+1)))}
	}
	return m
}

func (m *model) start(assembly func() server.Config) {
	m.startServers(assembly)
	m.t.Cleanup(func() {
		m.everyone(action.stayAway)
		if m.t.Failed() && *events {
			m.t.Log(m.ledger.text())
		}
	})
}

func (m *model) newAccount() int64 {
	m.accounts++
	return m.accounts
}

func (m *model) run() {
	m.start(m.assembly)
	m.everyone(action.comeBack)
	for range episodes {
		m.episode(action.choices, m.fault)
		m.await(settlesWithin, time.Second, m.checkScreens)
		require.NoError(m.t, m.ledger.err())
	}

	m.everyone(action.stayAway)
	m.fault()
	m.await(endsWithin, 5*time.Second, m.checkNothingLeft)
	m.ledger.with(m.ledger.checkAllPaid)
	require.NoError(m.t, m.ledger.err())

	m.everyone(action.comeBack)
	m.await(settlesWithin, time.Second, m.checkAllFree)
	require.NoError(m.t, m.ledger.err())
	m.ledger.with(func() {
		m.t.Log(m.ledger.counts)
		for _, exercised := range []string{"results", "move", "step", "open", "counted"} {
			require.Positive(m.t, m.ledger.counts[exercised], exercised)
		}
	})
}

// episode lets all people act, before, during and after a fault.
func (m *model) episode(choices func(action) []choice, fault func()) {
	var over atomic.Bool
	defer m.background.Wait()
	defer over.Store(true)
	for _, p := range m.people {
		m.background.Go(func() {
			for !over.Load() {
				m.act(p, func(a action) { a.run(choices) })
				time.Sleep(pick(p.random, 0, 0, 3*time.Millisecond, 20*time.Millisecond, 300*time.Millisecond, time.Second, 2*time.Second, 4*time.Second))
			}
		})
	}
	time.Sleep(10*time.Second + time.Duration(m.random.Int64N(int64(10*time.Second))))
	fault()
	time.Sleep(pick(m.random, 0, 2*time.Second, 10*time.Second))
}

func (m *model) act(p *person, do func(action)) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	do(action{model: m, person: p, random: p.random, ctx: ctx})
}

func (m *model) everyone(do func(action)) {
	for _, p := range m.people {
		m.background.Go(func() { m.act(p, do) })
	}
	m.background.Wait()
}

func (a action) comeBack() {
	a.invitation = ""
	a.login()
}

func (a action) stayAway() {
	if a.device != nil {
		a.depart()
	}
}

// invite chooses up to count players for room.Open. The game must not name an erased player, so
// they are not erased until release, and until a call with an unknown outcome has ended.
func (a action) invite(count int) (ids []int64, release func()) {
	l := a.ledger
	l.with(func() {
		for _, i := range a.random.Perm(people)[:count] {
			if id := a.people[i].id; !l.player(id).erasing {
				ids = append(ids, id)
				a.invited[id]++
			}
		}
	})
	return ids, func() {
		time.AfterFunc(callTimeout, func() {
			l.with(func() {
				for _, id := range ids {
					a.invited[id]--
				}
			})
		})
	}
}

// checkScreens compares the screens of the connected players with the database. Call it while no person acts.
func (m *model) checkScreens() (err error) {
	for _, p := range m.people {
		if p.device != nil {
			s := p.device.screen()
			m.ledger.with(func() { err = errors.Join(err, m.ledger.checkRoomScreen(p.id, s)) })
			err = errors.Join(err, m.checkParty(p.id, s))
		}
	}
	return err
}

func (l *ledger) checkRoomScreen(id int64, s screen) error {
	seats := l.seatsOf(id)
	seated := len(seats) > 0
	switch {
	case seated && (!s.playing || s.at != seats[0]):
		return fmt.Errorf("RM6: player %d has a seat in %v, but sees %+v", id, seats, s)
	case s.at.IsZero():
		return nil
	}
	h := l.room(s.at)
	missing := h.saved == nil || h.deleted
	if missing || s.playing && !h.seats(id) {
		return fmt.Errorf("RM9: player %d sees %+v, but the room does not have that player", id, s)
	}
	current := s.opening == h.saved.Opening && s.steps >= int64(h.saved.Steps)-1 && s.over == h.saved.Finished
	if !current || seated && !s.hasHand {
		return fmt.Errorf("RM6: player %d sees %+v, but its room has saved %+v", id, s, h.saved)
	}
	return nil
}

func (m *model) checkNothingLeft() (err error) {
	m.ledger.with(func() {
		for ref, h := range m.ledger.rooms {
			if h.saved != nil && !h.deleted {
				err = fmt.Errorf("RM9: %v is left: %+v", ref, h.saved)
			}
		}
		for key, record := range m.ledger.records {
			if strings.Contains(record, `"Player"`) { // a deleted room keeps a record without members for a day
				err = fmt.Errorf("RM9: the record of %s is left: %s", key, record)
			}
		}
	})
	return err
}

// checkAllFree checks the players who have returned after all rooms and parties were deleted.
func (m *model) checkAllFree() (err error) {
	for _, p := range m.people {
		s := p.device.screen()
		if s.playing || !s.at.IsZero() || s.party != noParty {
			err = fmt.Errorf("RM9: player %d still sees %+v", p.id, s)
		}
		m.ledger.with(func() {
			saved := m.ledger.player(p.id).saved
			if saved != nil && saved.At.Stored.Pass != 0 {
				err = fmt.Errorf("RM9: player %d still has a seat: %+v", p.id, saved.At)
			}
		})
	}
	return err
}

// checkErased runs after an erasure has succeeded. seats are those that the player had before.
func (l *ledger) checkErased(id int64, seats []troupe.Ref) {
	p := l.player(id)
	p.erased = true
	if p.saved != nil || len(l.seatsOf(id)) > 0 {
		l.violate("RM5: the erased player %d has the document %+v, and seats in %v", id, p.saved, l.seatsOf(id))
	}
	for key, record := range l.records {
		wasSeated := slices.ContainsFunc(seats, func(ref troupe.Ref) bool { return strings.HasSuffix(key, ref.Name) })
		if wasSeated && strings.Contains(record, NameOf(id)) {
			l.violate("RM5: %s still has the name of the erased player %d", key, id)
		}
	}
}
