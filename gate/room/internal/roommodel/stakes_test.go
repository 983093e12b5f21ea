// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	// cashStates is the table of cash.State.
	cashStates = "cash"
	// runsForRareEvents is the number of runs that together must have each of the rareEvents.
	runsForRareEvents = 40
)

var (
	// Each run must have the commonEvents.
	commonEvents = []string{"seat by opening", "bet", "purchase", "payout"}
	rareEvents   = []string{
		"seat by key", "seat by code", "seat by list", "seat by JoinOrOpen", "seat by backfill", "seat with a party",
		"seat reused", "seat reused before its payout", "refund without a seat",
		"join refused: full", "join refused: locked", "join refused: banned", "join refused: paused", "join refused: no gold", "join refused: by the rules",
		"purchase refused: ended", "purchase refused: seat reused", "purchase refused: paused",
		"cash-out", "pot won in a table", "pot won in a match", "failed results", "command panicked",
		"abort with a pot", "abort after a cash-out", "abort after a purchase", "abort after a change of the fee",
		"resumed: panics", "resumed: unreadable state", "resumed: OnActivate",
		"pause expired: OnActivate", "pause expired: panics", "pause expired: unreadable state", "left during a pause",
		"resumed: command", "resumed: missing kind", "pause expired: missing kind",
		"bet taken back", "abort after a bet was taken back", "settlement", "settlement after an abort", "hold ended by the hand", "hold expired", "seat during a hold",
	}
)

func TestStakes(t *testing.T) { testStakes(t, inMemory) }

// TestZones is TestStakes with cash.Build.Zones. Every other seed deploys the broken command.
func TestZones(t *testing.T) {
	eachSeed(t, 1, inMemory, func(m *model) {
		s := newStakes(m)
		s.books.build.Zones = true
		s.run()
	})
}

func testStakes(t *testing.T, open func(*testing.T) database) {
	var mu sync.Mutex
	runs, total := 0, map[string]int{}
	t.Cleanup(func() {
		t.Logf("events of %d runs: %v", runs, total)
		if runs >= runsForRareEvents {
			for _, event := range rareEvents {
				assert.Positive(t, total[event], event)
			}
		}
	})
	eachSeed(t, 1, open, func(m *model) {
		newStakes(m).run()
		mu.Lock()
		defer mu.Unlock()
		runs++
		m.ledger.with(func() {
			for event, count := range m.ledger.counts {
				total[event] += count
			}
		})
	})
}

// stakes is the model with the game of package cash.
type stakes struct {
	*model
	books *books
	// invitations carries the codes of new parties.
	invitations chan string
	// The ledger's lock guards the keys and codes that players have shared.
	tableKeys, tableCodes []string
}

func newStakes(m *model) *stakes {
	return &stakes{model: m, books: newBooks(m.ledger), invitations: make(chan string)}
}

func (s *stakes) run() {
	s.store.observers = append(s.store.observers, s.books.committed)
	s.start(s.assembly)
	s.everyone(action.comeBack)
	for _, fault := range []func(){s.fault, s.badDeploy, s.fault} {
		s.episode(s.choices, fault)
		s.await(settlesWithin, time.Second, s.checkSeats)
		require.NoError(s.t, s.ledger.err())
	}

	if s.seed%4 >= 2 && s.defect() != missingKind { // the rooms must also end without a rollback; only their kind can delete their states
		s.ledger.with(s.books.badBuilds.begin)
		s.episode(s.choices, func() { s.deployBuild(s.defect()) })
	}
	s.everyone(action.stayAway)
	s.fault()
	s.await(endsWithin, 5*time.Second, s.checkNothingLeft)
	s.everyone(action.comeBack) // a player who has paid without getting a seat may need its heartbeat for the refund
	s.await(settlesWithin, time.Second, s.checkAllFree)
	s.await(settlesWithin, time.Second, s.checkSeats)
	s.ledger.with(s.books.checkTotal)
	require.NoError(s.t, s.ledger.err())
	panics := strings.Count(s.ledger.text(), "room: command panicked")
	s.ledger.with(func() {
		s.ledger.counts["command panicked"] = panics
		require.Empty(s.t, s.books.tables, "RM9: states are left")
		for _, event := range commonEvents {
			isRareInZones := s.books.build.Zones && event == "purchase"
			require.True(s.t, s.ledger.counts[event] > 0 || isRareInZones, event)
		}
	})
}

// assembly gives each node that starts a higher fee.
func (s *stakes) assembly() server.Config {
	var build cash.Build
	s.ledger.with(func() {
		s.books.build.Fee++
		build = s.books.build
	})
	build.OwnProtocol = s.hasAttachedClients
	movable := troupe.PlaceBy(troupe.PlaceLocal)
	kinds := []troupe.Kind{troupe.Virtual[cash.Player]("player", movable), troupe.Virtual[cash.Match]("match", movable)}
	if build.Broken != missingKind {
		kinds = append(kinds, troupe.Virtual[cash.Table]("table", movable))
	}
	var stateOptions []orm.TypeOption
	if build.Zones {
		stateOptions = append(stateOptions, orm.FlushEvery(5*time.Second))
	}
	return server.Config{
		Kinds:     kinds,
		Documents: []*orm.Type{orm.Document[cash.Wallet]("wallet"), orm.Document[cash.State](cashStates, stateOptions...)},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: noLogin}),
			room.Part(room.Config{MaxParty: 3, PartyGrace: partyGrace, PublicRooms: true}),
			matchmaking.Part(matchmaking.Config[cash.Ticket]{
				Rule: matchmaking.ByRating[cash.Ticket](nil, matchmaking.RatingRule{Size: 2}), Begin: room.Begin[cash.Ticket]("match"), MaxParty: 2,
			}),
			{Name: "build", After: []string{"room"}, Setup: func(_ context.Context, s *server.Server) error {
				troupe.Provide(s.Node(), &build)
				troupe.Provide(s.Node(), identity.Build(build.Broken))
				return nil
			}},
		},
	}
}

// These stand for a build that cannot read the states of rooms, and for one without tables. The other defects are values of cash.Build.Broken.
const (
	loading     = "loading"
	missingKind = "missing kind"
)

// defects has thirteen elements, so the seeds combine each with both types of store, and with all times of the rollback.
var defects = []string{"Tick", loading, "Timeout", "OnActivate", "Status", loading, "Result", "Finish", "OnActivate", "Wager", missingKind, "Wager", missingKind}

func (s *stakes) defect() string {
	if s.books.build.Zones && s.seed%2 == 1 {
		return "Wager"
	}
	return defects[s.seed%uint64(len(defects))]
}

// badDeploy deploys a defect. The rollback follows before or after cash.MaxPause.
func (s *stakes) badDeploy() {
	s.during(&s.books.badBuilds, func() {
		s.deployBuild(s.defect())
		time.Sleep(20 * time.Second)
		if s.random.IntN(2) == 0 {
			s.fault()
		}
		if s.seed%5 == 0 {
			time.Sleep(cash.MaxPause)
		}
		s.deployBuild("")
	})
}

func (s *stakes) deployBuild(defect string) {
	s.ledger.note("deploy with the defect %q", defect)
	s.ledger.with(func() { s.books.build.Broken = defect })
	s.store.newerStates.Store(defect == loading)
	s.during(&s.ledger.troubles, s.deploy)
}

// checkSeats compares the screens of the connected players with the books. Call it while no person acts.
func (s *stakes) checkSeats() (err error) {
	for _, p := range s.people {
		if p.device == nil {
			continue
		}
		shown := p.device.screen()
		s.ledger.with(func() {
			w := s.books.wallet(p.id)
			own := w.last
			showsSeat := own.plays() && !own.left && shown.playing && shown.at == own.room && shown.chips == own.chips
			mayHaveLeft := !own.plays() || own.left || !own.table.firstPause.IsZero() // a paused room without viewers resumes late
			matches := showsSeat || !shown.playing && mayHaveLeft
			switch {
			case shown.playing && shown.paused:
				err = fmt.Errorf("RM14: player %d still sees a pause: %+v", p.id, shown)
			case own.fee > 0 && own.table == nil && !own.decided:
				err = fmt.Errorf("RM11: player %d has neither a seat nor a refund for %+v", p.id, own)
			case shown.gold != w.gold || !matches:
				err = fmt.Errorf("RM6: player %d sees %+v, but has %d gold and %+v", p.id, shown, w.gold, own)
			}
		})
	}
	return err
}
