// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/troupetest"
)

var seeds = flag.Uint64("seeds", 1, "number of seeds for TestDrill")

const (
	modelPlayers = 12
	// modelMaxWait exceeds expiry, so that searches end in both ways.
	modelMaxWait = 2 * expiry
)

// TestDrill is the model test. Players search, cancel, disconnect and leave at random, while actors
// move, nodes crash, and the database and Begin fail. The model checks MM1 to MM5, MM7, Limits and Waiting.
func TestDrill(t *testing.T) {
	testlevel.Landing(t, "a model")
	for seed := uint64(1); seed <= *seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { runModel(t, seed) })
		})
	}
}

// searchID identifies a search.
type searchID struct {
	player int64
	serial int
}

// model has what the players and the game have been told.
type model struct {
	t      *testing.T
	faulty atomic.Bool

	mu       sync.Mutex
	begun    map[searchID]string // the match of a search
	aborted  map[searchID]bool   // a match of the search was aborted by Begin
	refused  map[searchID]bool   // Begin has named the party of the search
	canceled map[searchID]bool
	seats    map[int64]string // the match that a player has not left
	since    map[searchID]time.Time
	latest   string // the match of the last call of Begin
}

func runModel(t *testing.T, seed uint64) {
	m := &model{
		t: t, begun: map[searchID]string{}, aborted: map[searchID]bool{}, canceled: map[searchID]bool{},
		refused: map[searchID]bool{}, seats: map[int64]string{}, since: map[searchID]time.Time{},
	}
	w := startWorld(t, setup{
		cluster: troupetest.Config{Nodes: 3, Seed: seed, Disk: true},
		rule:    byRating(matchmaking.RatingRule{Size: 4, Teams: 2, MinSize: 2, FewerAfter: time.Second}),
		limits:  matchmaking.Limits{MaxParty: 2, MaxWait: modelMaxWait},
		begin:   m.begin,
		save:    func(context.Context, []string) error { return m.fault(150 * time.Millisecond) },
		saved:   func() error { return m.fault(50 * time.Millisecond) },
	})
	m.faulty.Store(true)
	var users []*user
	for id := range int64(modelPlayers) {
		users = append(users, &user{model: m, w: w, rand: rand.New(rand.NewPCG(seed, uint64(id))), search: searchID{player: id}})
	}
	troupetest.Drill{
		Seed: seed, Rounds: 2,
		Workload: func(ctx context.Context) error {
			var all sync.WaitGroup
			for _, u := range users {
				all.Go(func() { u.play(ctx) })
			}
			all.Wait()
			return nil
		},
		Actors: m.actors,
		Check:  func(context.Context) error { return nil }, // the users and Begin check all the time
		Operations: []troupetest.Operation{{Name: "crash", Do: func(_ context.Context, node int) error {
			time.Sleep(settle)
			w.Crash(node)
			time.Sleep(settle)
			w.Restart(node)
			return nil
		}}, {Name: "play", Do: func(context.Context, int) error {
			time.Sleep(3 * settle)
			return nil
		}}},
	}.Run(t, w)

	// Without faults, every search ends: with a seat, by the expiry of an incomplete party, or by its time limit.
	m.faulty.Store(false)
	w.absent.Clear()
	for _, u := range users {
		u.observe()
	}
	time.Sleep(3 * expiry)
	for _, u := range users {
		state := u.observe()
		require.False(t, state.Waiting(), "hero %d", u.search.player)
		require.Equal(t, m.seats[u.search.player], state.Match, "MM3: hero %d", u.search.player)
	}
	require.Zero(t, w.waiting())
	require.Empty(t, w.store.Documents("troupe_match"))
	require.Greater(t, len(w.matches()), 10)
	require.NotEmpty(t, m.canceled)
	t.Logf("%d matches, %d seats, %d cancellations, %d aborted seats, %d refused", len(w.matches()), len(m.begun), len(m.canceled), len(m.aborted), len(m.refused))
}

// fault takes a random time, which widens the races, and fails now and then.
func (m *model) fault(delay time.Duration) error {
	if !m.faulty.Load() {
		return nil
	}
	time.Sleep(time.Millisecond + rand.N(delay))
	if rand.N(20) == 0 {
		return errInjected
	}
	return nil
}

func (m *model) actors() []troupe.Ref {
	m.mu.Lock()
	defer m.mu.Unlock()
	return []troupe.Ref{heroRef(0), heroRef(5), troupe.Name("troupe.matchmaking.queue", "duel"), troupe.Name("troupe.matchmaking.match", m.latest)}
}

// begin aborts 1/4 of the matches, and names a player in half of those. It can fail before and after its effect.
func (m *model) begin(_ context.Context, game match) error {
	if err := m.fault(500 * time.Millisecond); err != nil {
		return err
	}
	sizes := teamSizes(game.Parties, 2)
	assert.Equal(m.t, sizes[0], sizes[1], "MM7: %+v", game)
	dice := crc32.ChecksumIEEE([]byte(game.ID)) % 8
	m.record(game, dice < 2)
	switch dice {
	case 0:
		return matchmaking.ErrAbort
	case 1:
		return m.refuse(game.Parties[1])
	}
	return m.fault(100 * time.Millisecond)
}

// refuse names one member of a party.
func (m *model) refuse(atFault party) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, p := range atFault.Players {
		m.refused[searchID{p.Ref.ID, p.Ticket.Serial}] = true
	}
	return &matchmaking.AbortError{Players: []troupe.Ref{atFault.Players[0].Ref}}
}

func (m *model) record(game match, abort bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.latest = game.ID
	for _, p := range game.Players() {
		search := searchID{p.Ref.ID, p.Ticket.Serial}
		if abort {
			m.aborted[search] = true
			continue
		}
		if m.begun[search] == game.ID {
			continue
		}
		assert.Empty(m.t, m.begun[search], "MM1: %v is in two matches", search)
		assert.Empty(m.t, m.seats[p.Ref.ID], "MM1: %v has two seats", search)
		assert.False(m.t, m.canceled[search], "MM2: %v was canceled", search)
		assert.False(m.t, m.refused[search], "%v was refused", search)
		assert.Contains(m.t, idsOf(game.Parties), p.Ticket.Partner, "MM4: %v", search)
		m.begun[search], m.seats[p.Ref.ID] = game.ID, game.ID
	}
}

// user is the client of a hero. It repeats each request until the outcome is known.
type user struct {
	*model
	w    *world
	rand *rand.Rand

	search  searchID
	ticket  ticket
	open    bool      // the user has seen no end of the search
	tooLate bool      // Cancel has returned ErrMatched
	begin   time.Time // before the search was requested
}

func (u *user) play(ctx context.Context) {
	id := u.search.player
	for ctx.Err() == nil {
		time.Sleep(time.Duration(1+u.rand.IntN(700)) * time.Millisecond)
		state := u.observe()
		switch dice := u.rand.IntN(100); {
		case dice < 3:
			u.w.absent.Store(id, true)
		case dice < 20:
			u.w.absent.Delete(id)
		case dice < 30:
			u.cancel()
		case dice < 35:
			u.count()
		case dice < 37:
			assert.Error(u.t, u.w.search(id, ticket{}, id+1, id+2), "the party exceeds Limits.MaxParty")
		case state.Match != "" && dice < 70:
			u.leave(state.Match)
		case u.open:
			u.searchAgain()
		default:
			u.searchAnew()
		}
	}
}

// request returns nil or an error of package matchmaking.
func (u *user) request(do func() error) error {
	for range 1000 {
		err := do()
		if err == nil || errors.Is(err, matchmaking.ErrMatched) || errors.Is(err, matchmaking.ErrSearching) {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
	u.t.Errorf("hero %d does not respond: %v", u.search.player, do())
	return nil
}

func (u *user) searchAnew() {
	u.search.serial++
	u.ticket = ticket{Serial: u.search.serial, Partner: u.search.player}
	if u.search.player < 6 && u.rand.IntN(3) > 0 {
		u.ticket.Partner ^= 1
	}
	u.open, u.tooLate, u.begin = true, false, time.Now()
	err := u.request(func() error { return u.w.search(u.search.player, u.ticket, u.ticket.Partner) })
	assert.NotErrorIs(u.t, err, matchmaking.ErrSearching, "%v", u.search)
}

// searchAgain asks for another ticket while a search or a seat is open (MM1).
func (u *user) searchAgain() {
	if u.tooLate || time.Since(u.begin) > expiry/2 {
		return // the search may end before the request arrives
	}
	other := ticket{Serial: -1, Partner: u.search.player}
	assert.Error(u.t, u.w.call(u.search.player, "SearchUnlessRefused", nil, other), "%v", u.search)
}

func (u *user) cancel() {
	err := u.request(func() error { return u.w.cancel(u.search.player) })
	u.mu.Lock()
	defer u.mu.Unlock()
	if err != nil {
		assert.True(u.t, u.open, "%v: a player without a search is matched", u.search)
		u.tooLate = true
	} else if u.open {
		assert.Empty(u.t, u.model.begun[u.search], "MM2: %v is canceled although its match has begun", u.search)
		u.canceled[u.search], u.open = true, false
	}
}

func (u *user) count() {
	var players int
	assert.NoError(u.t, u.request(func() error { return u.w.call(u.search.player, "Waiting", &players) }))
	assert.True(u.t, 0 <= players && players <= modelPlayers, "%d players wait", players)
}

func (u *user) leave(match string) {
	u.mu.Lock()
	delete(u.seats, u.search.player)
	u.mu.Unlock()
	assert.NoError(u.t, u.request(func() error { return u.w.call(u.search.player, "Leave", nil, match) }))
	u.open = false
}

// observe compares the hero's state with the model.
func (u *user) observe() (state matchmaking.State) {
	assert.NoError(u.t, u.request(func() error { return u.w.call(u.search.player, "SavedState", &state) }))
	seat := u.seatIn(state.Match)
	u.mu.Lock()
	defer u.mu.Unlock()
	switch {
	case !u.open:
		assert.False(u.t, state.Waiting() || state.Match != "", "%v has ended, but the state is %+v", u.search, state)
	case state.Match != "":
		assert.Equal(u.t, u.model.begun[u.search], state.Match, "MM3: %v", u.search)
		assert.EqualValues(u.t, seat, state.Seat, "%v", u.search)
	case state.Waiting():
		if _, known := u.since[u.search]; !known {
			u.since[u.search] = state.Since
		}
		assert.WithinDuration(u.t, u.since[u.search], state.Since, 0, "MM3: %v has lost its waiting time", u.search)
	default:
		expired := state.Expired && time.Since(u.begin) >= expiry
		if state.TimedOut {
			expired = time.Since(u.begin) >= modelMaxWait
		}
		if state.Refused {
			expired = u.refused[u.search]
		}
		abortedAfterCancel := u.tooLate && u.aborted[u.search]
		assert.True(u.t, expired || abortedAfterCancel, "MM3: %v is lost: %+v", u.search, state)
		u.canceled[u.search], u.open = true, false
		assert.Empty(u.t, u.model.begun[u.search], "MM3: %v has no seat in its match", u.search)
	}
	return state
}

// seatIn returns the user's index among the players of a match that has begun, or -1.
func (u *user) seatIn(id string) int {
	for _, game := range u.w.matches() {
		if game.ID == id {
			return slices.Index(idsOf(game.Parties), u.search.player)
		}
	}
	return -1
}

// SearchUnlessRefused fails if Begin has ended the search, which it can do at any time.
func (h *hero) SearchUnlessRefused(ctx context.Context, t ticket) error {
	if h.doc.Data.Search.Refused {
		return errInjected
	}
	return h.Search(ctx, "duel", t, nil)
}

func (h *hero) Waiting(ctx context.Context) (int, error) { return matchmaking.Waiting(ctx, h, "duel") }

// SavedState returns a state that no crash can undo.
func (h *hero) SavedState(ctx context.Context) (matchmaking.State, error) {
	return h.doc.Data.Search, h.doc.Save(ctx)
}
