// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/wire"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/troupetest"
)

// The last gambler never logs in.
const (
	gamblers = players + 1
	absentee = gamblers - 1
)

func TestSlips(t *testing.T) {
	testlevel.Landing(t, "a model")
	directives := []troupe.Directive{troupe.Stop, troupe.Restart, troupe.Resume}
	first, count := uint64(1), cmp.Or(*seeds, 21)
	if *onlySeed != 0 {
		first, count = *onlySeed, 1
	} else if *seeds == 0 && !testlevel.IsLong() {
		count = len(directives)
	}
	for _, nodes := range []int{1, 3} {
		for seed := first; seed < first+uint64(count); seed++ {
			t.Run(fmt.Sprintf("nodes=%d/seed=%d", nodes, seed), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					m := &slipModel{book: &book{crashes: make(map[*troupe.Node]time.Time)}, queue: troupetest.NewQueue(t)}
					m.world = startGame(t, nodes, seed, casino(m.book, m.queue, directives[seed%3]))
					m.random = rand.New(rand.NewPCG(seed, 0))
					m.run()
				})
			})
		}
	}
}

// A slipModel adds bets to the steps of a model.
type slipModel struct {
	model
	book  *book
	queue *troupetest.Queue
	deck  []scenario // the scenarios of the next bets
}

func scenarios() (all []scenario) {
	for _, p := range places {
		for _, s := range slips {
			all = append(all, scenario{p, s})
		}
	}
	return all
}

func (m *slipModel) run() {
	for _, restart := range []func(){m.deployAll, m.crashOne, m.deployAll, m.crashOne} {
		restartAt := m.random.IntN(steps)
		for step := range steps {
			if step == restartAt {
				m.betAroundRestart()
				restart()
			}
			m.betLater(m.draw(), m.random.IntN(gamblers), m.pause())
			m.showLater(m.random.IntN(players), m.pause())
			m.step(m.random.IntN(players))
			time.Sleep(m.pause())
		}
		m.audit()
	}
	// Faults can cancel all bets of a scenario. Without faults, a bet must reach its slip.
	for _, s := range scenarios() {
		if !m.book.hasTested(s) {
			m.betLater(s, absentee, 0)
			time.Sleep(3 * time.Second)
		}
	}
	m.audit()
	for _, s := range scenarios() {
		require.True(m.t, m.book.hasTested(s), "no bet has tested that %v", s)
	}
}

// betAroundRestart leaves unsaved turns, and bets that begin during the restart.
func (m *slipModel) betAroundRestart() {
	for range 3 * gamblers {
		m.betLater(m.draw(), m.random.IntN(gamblers), m.pause()*time.Duration(1+m.random.IntN(3)))
	}
	time.Sleep(m.pause())
}

func (m *slipModel) deployAll() {
	for node := range m.Size() {
		m.deploy(node, m.pause())
	}
}

func (m *slipModel) crashOne() {
	node := m.node()
	m.book.noteCrash(m.Node(node))
	m.crash(node, m.pause())
}

func (m *slipModel) draw() (next scenario) {
	if len(m.deck) == 0 {
		m.deck = scenarios()
		m.random.Shuffle(len(m.deck), reflect.Swapper(m.deck))
	}
	next, m.deck = m.deck[0], m.deck[1:]
	return next
}

// later calls f on a random node after a delay, while the model goes on. It does nothing if that node is down.
func (m *slipModel) later(delay time.Duration, f func(ctx context.Context, via *troupe.Node)) {
	node := m.node()
	m.background.Go(func() {
		time.Sleep(delay)
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		if via := m.Node(node); via != nil {
			f(ctx, via)
		}
	})
}

func (m *slipModel) betLater(s scenario, winner int, delay time.Duration) {
	loser := (winner + 1 + m.random.IntN(gamblers-1)) % gamblers
	b := &bet{
		scenario: s, winner: playerRef(winner), loser: playerRef(loser),
		delay: time.Millisecond + m.pause(), failedAttempts: 1 + m.random.IntN(3),
	}
	m.book.addBet(b)
	m.later(delay, func(ctx context.Context, via *troupe.Node) { m.book.noteResult(b, b.begin(ctx, via, m.book)) })
}

// showLater gets a map of a player's document, through a node or through the player's client, and clears it.
func (m *slipModel) showLater(i int, delay time.Duration) {
	d := m.devices[i]
	byClient := d != nil && m.random.IntN(2) == 0
	m.later(delay, func(ctx context.Context, via *troupe.Node) {
		var shown statement
		var err error
		if byClient {
			shown, err = m.showClient(ctx, d)
		} else {
			shown, err = show(ctx, via, playerRef(i))
		}
		if sum := sumOf(shown.Bets); err == nil && sum != shown.Gold {
			m.book.noteViolation("SP5: %v has shown %d gold, and bets of %d", playerRef(i), shown.Gold, sum)
		}
		clear(shown.Bets)
	})
}

func show(ctx context.Context, via *troupe.Node, ref troupe.Ref) (statement, error) {
	return troupe.Invoke(ctx, troupe.HandleOf(via, ref), showMethod, nothing{})
}

func (m *slipModel) showClient(ctx context.Context, d *device) (shown statement, err error) {
	reply, err := d.Call(ctx, showMethod.Number, nil)
	if err != nil {
		return shown, err
	}
	codec, err := new(wire.Cache).For(showMethod.ReplyType())
	if err == nil {
		err = codec.Parse(reply, reflect.ValueOf(&shown).Elem())
	}
	if err != nil {
		m.book.noteViolation("SP5: the reply to %s cannot be decoded: %w", d.name, err)
	}
	return shown, err
}

// audit waits for the durable messages, and compares the database with the book and with the actors' memory.
func (m *slipModel) audit() {
	m.settle()
	violations := m.book.check(m.storedPurses())
	for deadline := time.Now().Add(time.Minute); len(violations) > 0 && time.Now().Before(deadline); {
		time.Sleep(10 * time.Second) // a restart lengthens the pauses between the attempts
		violations = m.book.check(m.storedPurses())
	}
	require.NoError(m.t, errors.Join(violations[:min(len(violations), 10)]...), "the first of %d violations", len(violations))
	require.Empty(m.t, m.queue.Dead())
	for ref, stored := range m.storedPurses() {
		shown, err := show(m.t.Context(), m.Node(0), ref)
		require.NoError(m.t, err)
		require.Equal(m.t, stored.Gold, shown.Gold, "gold in the memory of %v", ref)
		require.Len(m.t, shown.Bets, len(stored.Bets), "bets in the memory of %v", ref)
	}
}

func (m *slipModel) storedPurses() map[troupe.Ref]purse {
	db, _ := troupe.Service[*orm.DB](m.Node(0))
	purses := make(map[troupe.Ref]purse)
	for i := range gamblers {
		var stored purse
		_, err := db.Read(m.t.Context(), playerRef(i), &stored)
		require.NoError(m.t, err)
		purses[playerRef(i)] = stored
	}
	return purses
}
