// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// buyIn is the stake of each seat. Players begin without gold, and may have debts, so their gold adds up to 0.
const buyIn = 100

type (
	gameRules     = room.Rules[cards.Ticket, cards.Prize]
	playerOptions = room.Options[cards.Ticket, cards.Prize]
)

// A release is one build of the casino.
type release struct {
	rules func(c *cards.Casino, r *gameRules)
	enter func(p *cards.Player) error // by default, it pays buyIn
	move  func(c *cards.Casino, seat room.Seat, n int64) error
	state []orm.TypeOption
	// options changes the options of a player.
	options func(p *cards.Player, opts *playerOptions)
	// startingGold is that of a new player.
	startingGold int64
	// executable is empty for a release that only a restart with another configuration brings.
	executable identity.Build

	cannotStart, cannotActivate, lacksKind, lacksResult, movable bool
}

// A casino is a world with public rooms and stakes.
type casino struct {
	*world
	nodes   int
	release release
	build   cards.Build
	queue   *troupetest.Queue // for the next deploy
	audit   logBuffer
}

func inCasino(t *testing.T, nodes int, first release, test func(t *testing.T, w *casino)) {
	t.Helper()
	c := &casino{nodes: nodes, release: first}
	c.build.OnCasino, c.build.OnPlayer = make(chan func(*cards.Casino) error, 1), make(chan func(context.Context, *cards.Player) error, 1)
	inGame(t, nodes, c.assembly, func(t *testing.T, w *world) {
		c.world = w
		test(t, c)
	})
}

func payBuyIn(p *cards.Player) error {
	p.Doc.Data.Gold -= buyIn
	return p.PayIn(buyIn)
}

func (w *casino) assembly(node int) server.Config {
	cfg, build, enter := withOperators(&w.audit)(node), w.build, w.release.enter
	if enter == nil {
		enter = payBuyIn
	}
	build.Rules, build.PanicsAfterStart = w.release.rules, w.release.cannotActivate
	build.StartingGold = w.release.startingGold
	build.Move, build.PanicsBeforeStart = w.release.move, w.release.cannotStart
	lacksResult, executable, options := w.release.lacksResult, w.release.executable, w.release.options
	build.Options = func(p *cards.Player, opts *playerOptions) {
		opts.Enter = func(context.Context, room.Entry) error { return enter(p) }
		if lacksResult {
			opts.Result = nil
		}
		if options != nil {
			options(p, opts)
		}
	}
	casinos := troupe.Virtual[cards.Casino]("casino")
	if w.release.movable {
		casinos = troupe.Virtual[cards.Casino]("casino", troupe.PlaceBy(troupe.PlaceLocal))
	}
	if !w.release.lacksKind {
		cfg.Kinds = append(cfg.Kinds, casinos, troupe.Virtual[cards.Quiz]("quiz"))
	}
	cfg.Documents = append(cfg.Documents, orm.Document[cards.CasinoData]("casino", w.release.state...), orm.Document[cards.QuizData]("quiz"))
	cfg.Parts[1] = room.Part(room.Config{MaxParty: 3, PublicRooms: true})
	cfg.Parts = append(cfg.Parts, server.Part{Name: "build", After: []string{"room"}, Setup: func(_ context.Context, s *server.Server) error {
		troupe.Provide(s.Node(), &build)
		troupe.Provide(s.Node(), executable)
		if w.queue != nil {
			w.queue.Join(s.Node())
		}
		return nil
	}})
	return cfg
}

// deploy restarts one node after the other.
func (w *casino) deploy(next release) {
	w.release = next
	if w.nodes == 1 {
		w.RestartAll()
		return
	}
	for node := range w.nodes {
		w.Stop(node)
		w.Restart(node)
		time.Sleep(time.Second)
	}
}

// onRoom runs a function on the turn of a casino, and waits for its effects.
func (w *casino) onRoom(key string, run func(c *cards.Casino)) {
	w.t.Helper()
	w.build.OnCasino <- func(c *cards.Casino) error {
		run(c)
		return nil
	}
	require.NoError(w.t, w.call(troupe.Name("casino", key), "Run"))
	time.Sleep(200 * time.Millisecond)
}

func (w *casino) onPlayer(id int64, run func(ctx context.Context, p *cards.Player) error) error {
	w.build.OnPlayer <- run
	return w.call(playerRef(id), "Run")
}

// gamble connects players, and lets them join or open. It returns the room of the last.
func (w *casino) gamble(ids ...int64) (players []*bot, key string) {
	w.t.Helper()
	for _, id := range ids {
		b := w.connect(id)
		require.NoError(w.t, b.Gamble(w.t.Context()))
		time.Sleep(200 * time.Millisecond)
		players, key = append(players, b), b.me().At.Room
	}
	return players, key
}

// buy runs a step of a casino together with a payment.
func (w *casino) buy(id, gold int64, step troupe.Step) error {
	return troupe.Atomically(w.t.Context(), w.Node(0), cards.PlayerAt(w.Node(0), playerRef(id)).StepSpend(gold), step)
}

func (w *casino) at(key string) cards.CasinoRef {
	return cards.CasinoAt(w.Node(0), troupe.Name("casino", key))
}

func (w *casino) list() []room.Listing {
	rooms, err := room.List(w.t.Context(), w.Node(0), "casino", "low")
	require.NoError(w.t, err)
	return rooms
}

// requireGold checks the saved gold of the players 1, 2 and so on.
func (w *casino) requireGold(want ...int64) {
	w.t.Helper()
	time.Sleep(2 * time.Second)
	got := make([]int64, len(want))
	for i := range got {
		got[i] = w.stored(int64(i + 1)).Gold
	}
	require.Equal(w.t, want, got)
}

func (b *bot) seesCasino() bots.CasinoDataState { return copyOf(b, &b.mirrors.casino.State) }
func (b *bot) seesQuiz() bots.QuizDataState     { return copyOf(b, &b.mirrors.quiz.State) }

func (b *bot) bet(amount int64) error {
	return bots.NewCasinoClient(b.session).Bet(context.Background(), amount)
}

func (b *bot) move(n int64) error {
	_, err := bots.NewCasinoClient(b.session).Move(context.Background(), n)
	return err
}

// pairs opens a casino for the players 1 and 2, another for 3 and 4, and so on. The keys are "pair0", "pair1" and so on.
func (w *casino) pairs(count int) (players []*bot) {
	w.t.Helper()
	for i := range int64(count) {
		players = append(players, w.connect(2*i+1), w.connect(2*i+2))
		require.NoError(w.t, w.open("casino", fmt.Sprint("pair", i), "low", 2*i+1, 2*i+2))
	}
	time.Sleep(time.Second)
	return players
}
