// SPDX-License-Identifier: MIT

// The model of stakes, in which players also travel from one table to another. It adds these guarantees:
//
//	RJ1 A traveler is never in two rooms. It enters only after the result of its last stay, unless that room could not run.
//	RJ2 A journey to a missing room changes nothing.
//	RJ3 The journey of a connected player ends.

package roommodel

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash/bots"
	"github.com/troupe-go/troupe/orm"
)

const (
	missingTable = "missing"
	// journeyEndsWithin allows for a result that is held, and then fails for 30 s.
	journeyEndsWithin = cash.HeldFor + 2*settlesWithin
)

// TestJourneys has large rooms in every other seed.
func TestJourneys(t *testing.T) {
	eachSeed(t, 1, inMemory, func(m *model) {
		j := &journeys{stakes: newStakes(m), destinations: map[int64]room.Destination{}, stays: map[int64]*stay{}}
		j.books.build.Zones = m.seed%2 == 0
		j.run()
	})
}

type journeys struct {
	*stakes
	// The ledger's lock guards these fields.
	destinations map[int64]room.Destination // of the saved journeys, by player
	stays        map[int64]*stay            // the last one of each player, as of its last commit
}

func (j *journeys) run() {
	j.store.observers = append(j.store.observers, j.books.committed, j.committed)
	j.start(j.assembly)
	j.everyone(action.comeBack)
	for _, fault := range []func(){j.fault, j.badDeploy, j.fault} {
		j.episode(j.choices, fault)
		j.await(journeyEndsWithin, time.Second, func() error { return errors.Join(j.checkArrivals(), j.checkSeats()) })
		require.NoError(j.t, j.ledger.err())
	}

	j.everyone(action.stayAway)
	j.fault()
	j.await(endsWithin, 5*time.Second, j.checkNothingLeft)
	j.everyone(action.comeBack)
	j.await(journeyEndsWithin, time.Second, j.checkArrivals)
	j.await(endsWithin, 5*time.Second, func() error {
		j.everyone(j.cashOut)
		return j.checkNothingLeft()
	})
	j.await(settlesWithin, time.Second, j.checkSeats)
	j.ledger.with(j.books.checkTotal)
	require.NoError(j.t, j.ledger.err())
	j.ledger.with(func() {
		j.t.Log(j.ledger.counts)
		require.Positive(j.t, j.ledger.counts["entry by a journey"])
	})
}

func (j *journeys) choices(a action) []choice {
	if a.device == nil {
		return j.stakes.choices(a)
	}
	return append(j.stakes.choices(a), choice{40, j.travel})
}

func (j *journeys) travel(a action) {
	key := pick(a.random, "", "", "dungeon", a.recent(&j.tableKeys), missingTable)
	mayOpen, isStored := key == "dungeon", a.random.IntN(3) == 0 && key != missingTable
	err := bots.NewPlayerClient(a.device.session).ChangeTable(a.ctx, key, mayOpen, isStored)
	a.report(fmt.Sprintf("travel to %q, stored: %t", key, isStored), err)
	refusal, isKnown := joinRefusals[codeOf(err)]
	a.ledger.with(func() {
		a.ledger.countIf(isKnown, "journey refused: "+refusal)
		if key == missingTable && err == nil {
			a.ledger.violate("RJ2: player %d has traveled to a missing table", a.id)
		}
	})
}

// committed follows books.committed.
func (j *journeys) committed(group orm.Group) {
	b := j.books
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, w := range group {
		id, err := strconv.ParseInt(strings.TrimPrefix(w.Key, "player/"), 10, 64)
		if w.Table.Name != "wallet" || err != nil || w.Data == nil {
			continue
		}
		saved := decode[cash.Wallet](b.ledger, w.Data).At.Stored
		previous := j.stays[id]
		j.stays[id] = b.wallet(id).last
		delete(j.destinations, id)
		if saved.Journey == nil {
			continue
		}
		j.destinations[id] = saved.Journey.To
		if saved.Journey.To.Key == missingTable {
			b.violate("RJ2: player %d has begun a journey to a missing table", id)
		}
		if saved.Pass != 0 && saved.Pass == saved.Journey.Arriving && previous != j.stays[id] {
			b.countIf(saved.Journey.Returning, "return after a refusal")
			j.checkEntry(id, previous)
		}
	}
}

// checkEntry checks the commit in which a traveler has paid for its next seat. previous is the stay before it.
func (j *journeys) checkEntry(id int64, previous *stay) {
	b := j.books
	b.counts["entry by a journey"]++
	if !slices.Contains(b.wallet(id).unpaid, previous) {
		return
	}
	t := previous.table
	couldNotRun := t == nil || b.badBuilds.overlap(t.opened, forever) || b.player(id).aborts.overlap(t.opened, forever)
	b.countIf(couldNotRun, "journey without a result")
	if !couldNotRun {
		b.violate("RJ1: player %d enters %v without the result of %+v", id, b.wallet(id).last.room, previous)
	}
}

// checkArrivals runs while no person acts.
func (j *journeys) checkArrivals() (err error) {
	j.ledger.with(func() {
		for _, p := range j.people {
			to, isTraveling := j.destinations[p.id]
			if isTraveling && p.device != nil {
				err = fmt.Errorf("RJ3: player %d is still on its way to %+v", p.id, to)
			}
		}
	})
	return err
}
