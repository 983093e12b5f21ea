// SPDX-License-Identifier: MIT

package compat

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/troupe-go/troupe"
	room "github.com/troupe-go/troupe/chaos/compat/3cb83bd7"
	"github.com/troupe-go/troupe/chaos/compat/3cb83bd7/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/server"
)

var (
	veterans  = []string{"Ann", "鲍勃", "Cid <3", "Dee"}
	newcomers = []string{"Eve", "Fay", "Gus", "Hal"}

	// clubMail says where each message was at shutdown.
	clubMail = []string{"processed", "retried", "waiting 世界"}

	// seasonSizes has the number of entries of each stored season. The first season fills pages and a batch of receipts.
	seasonSizes = []int{300, 3, 2}
)

const storedMoves = 6

// club is one run of the program of 3cb83bd7. Its methods use only the public API. In each stored club:
//
//   - The veterans have finished a game, whose points are in the ranking. They have seats in a second game, after storedMoves.
//   - The newcomers have accepted a match. The match is decided, but its room is not open.
//   - The league has two past seasons, which are paid. The third season has ended after the shutdown.
//   - The inbox writer has sent clubMail to addressee, who has processed only the first message. The queue has the others.
//   - deadMail is a dead letter.
type club struct{ running }

// A clubNode returns the server of a club, with its database and its directory.
type clubNode func(*harness, room.Config) server.Config

// runClub calls visit with a server that is not started.
func runClub(t *testing.T, node clubNode, cfg room.Config, visit func(club)) {
	t.Helper()
	w := club{running{harness: newHarness(t)}}
	cfg.Logger = w.logger()
	var err error
	w.Server, err = server.New(w.ctx, node(w.harness, cfg))
	w.check(err)
	defer w.close()
	visit(w)
}

// payments records the calls of leaderboard.Rules.SeasonEnded.
type payments struct {
	mu      sync.Mutex
	seasons []int64
}

func (p *payments) pay(_ context.Context, _ troupe.Caller, season leaderboard.Season) ([]troupe.Step, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seasons = append(p.seasons, season.Number)
	return nil, nil
}

func (p *payments) paid() []int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.seasons)
}

// continueClub runs a stored club twice. The second run checks that nothing is lost or repeated.
func continueClub(t *testing.T, node clubNode) {
	var rewards payments
	cfg := room.Config{League: leaderboard.Rules{
		Scoring: leaderboard.Sum, Reset: "@every 8760h", Keep: room.Retention, SeasonEnded: rewards.pay,
	}}
	runClub(t, node, cfg, func(w club) {
		w.expectStoredGames() // before the start, after which the timers make moves
		w.check(w.Start(w.ctx))
		w.expectSeasons()
		w.expectRanking(1)
		w.resumeMail()

		w.expectSeatIsKept(veterans[0])
		w.finishGame(veterans, 2)
		w.expectRanking(2)
		w.awaitSeats(newcomers)
		w.play(newcomers, 2)

		w.await("the end of the third season", func() bool { return len(rewards.paid()) > 0 })
		w.equal("the seasons that were paid after the upgrade", rewards.paid(), []int64{3})
	})
	runClub(t, node, cfg, func(w club) {
		w.check(w.Start(w.ctx))
		w.expectSeasons()
		w.expectRanking(2)
		w.exchange("after the upgrade", "after the restart")
		w.play(newcomers, w.gameOf(newcomers).Moves+1)
	})
}

func secretOf(name string) string { return "the very long secret of " + name }

// keyOf returns the key that the program derives from a player's secret.
func keyOf(name string) string {
	hash := sha256.Sum256([]byte(secretOf(name)))
	return hex.EncodeToString(hash[:12])
}

// connect logs a player in with its secret. The caller closes the session.
func (w club) connect(name string) *client.Client {
	w.t.Helper()
	session, err := client.Dial(w.ctx, client.Config{Login: func(ctx context.Context) (client.Ticket, error) {
		body := fmt.Sprintf(`{"secret": %q}`, secretOf(name))
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, w.ListenURL()+"/login", strings.NewReader(body))
		if err != nil {
			return client.Ticket{}, err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return client.Ticket{}, err
		}
		defer response.Body.Close()
		if err := client.CheckLogin(response); err != nil {
			return client.Ticket{}, err
		}
		var answer struct{ Token string }
		err = json.NewDecoder(response.Body).Decode(&answer)
		return client.Ticket{Addr: "ws" + strings.TrimPrefix(w.ListenURL(), "http") + "/gate", Token: answer.Token}, err
	}})
	w.check(err)
	return session
}

// stored returns a document from the database, or its zero value.
func stored[T any](w club, kind, key string) (data T) {
	w.t.Helper()
	_, err := w.DB().Read(w.ctx, troupe.Name(kind, key), &data)
	w.check(err)
	return data
}

func (w club) profile(name string) room.PlayerData {
	return stored[room.PlayerData](w, "player", keyOf(name))
}

func (w club) gameOf(players []string) room.RoomData {
	return stored[room.RoomData](w, "room", w.profile(players[0]).Room)
}

func (w club) expectStoredGames() {
	w.t.Helper()
	w.expectSeats(veterans)
	game := w.gameOf(veterans)
	w.equal("the moves of the running game", game.Moves, int32(storedMoves))
	for i, seat := range game.Seats {
		w.equal("the fields of "+seat.Name, bytes.Count(game.Board.Owners, []byte{byte(i + 1)}), int(seat.Fields))
	}

	match := w.profile(newcomers[0]).Search.Offer
	for _, name := range newcomers {
		search := w.profile(name).Search
		if match == "" || search.Offer != match || search.Match != "" || !search.Waiting() {
			w.t.Fatalf("the search of %s: got %+v, want the offer %q", name, search, match)
		}
	}
}

// expectSeats checks that the players and their room agree on the seats.
func (w club) expectSeats(players []string) {
	w.t.Helper()
	id, game := w.profile(players[0]).Room, w.gameOf(players)
	w.equal("the number of seats", len(game.Guests), len(players))
	for _, name := range players {
		p := w.profile(name)
		w.equal("the room and the seat of "+name, []any{p.Room, p.Search.Match, p.Search.Seat}, []any{id, id, p.Seat})
		w.equal("the guest on the seat of "+name, game.Guests[p.Seat], room.Guest{Player: keyOf(name), Name: name})
	}
}

// awaitSeats waits until the players have their seats in one new game. It activates no player.
func (w club) awaitSeats(players []string) {
	w.t.Helper()
	w.await("the seats", func() bool {
		return !slices.ContainsFunc(players, func(name string) bool { return w.profile(name).Search.Match == "" })
	})
	w.expectSeats(players)
}

func (w club) expectSeatIsKept(name string) {
	w.t.Helper()
	session := w.connect(name)
	err := bots.NewPlayerClient(session).Play(w.ctx, name)
	w.check(session.Close())
	if status, ok := errors.AsType[*client.StatusError](err); !ok || status.User != matchmaking.ErrMatched.Code {
		w.t.Fatalf("a search during a game: got %v, want %v", err, matchmaking.ErrMatched)
	}
}

// play makes the best moves, until the game has that many or is over.
func (w club) play(players []string, moves int32) {
	w.t.Helper()
	for game := w.gameOf(players); game.Moves < moves && !game.Over; game = w.gameOf(players) {
		err := room.PlayerNamed(w.Node(), game.Guests[game.Turn].Player).Pick(w.ctx, game.Moves, game.BestColour())
		if !errors.Is(err, room.ErrTurn) { // the room has moved for a player whose time was up
			w.check(err)
		}
	}
}

// finishGame plays to the end, and waits until each player has been paid for that many games.
func (w club) finishGame(players []string, games int32) {
	w.t.Helper()
	before := make(map[string]int64)
	for _, name := range players {
		before[name] = w.profile(name).Points
	}
	w.play(players, 1000)
	for _, seat := range w.gameOf(players).Seats {
		w.await("the points of "+seat.Name, func() bool { return w.profile(seat.Name).Games == games })
		w.equal("the points of "+seat.Name, w.profile(seat.Name).Points, before[seat.Name]+int64(seat.Points))
	}
}

// expectRanking compares the ranking that a client gets with the documents of the veterans.
func (w club) expectRanking(games int32) {
	w.t.Helper()
	want := make(map[string]bots.Standing)
	for _, name := range veterans {
		p := w.profile(name)
		w.equal("the games of "+name, p.Games, games)
		if p.Points > 0 {
			want[name] = bots.Standing{Player: keyOf(name), Name: name, Points: p.Points}
		}
	}
	session := w.connect(veterans[0])
	ranking, err := bots.NewPlayerClient(session).Ranking(w.ctx)
	w.check(errors.Join(err, session.Close()))
	got := make(map[string]bots.Standing)
	for _, s := range ranking.Top {
		got[s.Name] = s
	}
	w.equal("the ranking", got, want)
	w.equal("the number of ranked players", ranking.Players, int64(len(veterans)))
}

// leagueScores returns the submissions of a stored season, in order. Many scores are equal.
func leagueScores(season int64) []leaderboard.Score {
	scores := make([]leaderboard.Score, seasonSizes[season-1])
	for i := range scores {
		scores[i] = leaderboard.Score{
			Player: troupe.ID("guild", int64(i+1)), ID: fmt.Sprint("season ", season), Value: season + int64(i%7), Label: fmt.Sprint("公会 ", i+1),
		}
	}
	return scores
}

// expectSeasons checks the entries of the past seasons with their order, and the receipts of their submissions.
func (w club) expectSeasons() {
	w.t.Helper()
	seasons, err := room.League.Seasons(w.ctx, w.Node())
	w.check(err)
	w.equal("the number of seasons", len(seasons), len(seasonSizes)+1)
	for i, season := range seasons[1:] {
		w.equal("the end of a season", season.End, seasons[i].Start)
		scores := leagueScores(season.Number)
		_, err := room.League.Submit(w.ctx, w.Node(), scores[0]) // a repetition
		w.check(err)

		slices.SortStableFunc(scores, func(a, b leaderboard.Score) int { return cmp.Compare(b.Value, a.Value) })
		var want []leaderboard.Entry
		for i, s := range scores {
			want = append(want, leaderboard.Entry{Rank: int64(i + 1), Player: s.Player, Score: s.Value, Label: s.Label})
		}
		got, err := season.Top(w.ctx, w.Node(), 1000)
		w.check(err)
		w.equal(fmt.Sprint("the entries of season ", season.Number), got.Entries, want)
	}
	current, err := room.League.Top(w.ctx, w.Node(), 1)
	w.check(err)
	w.equal("the number of repeated scores that have counted", current.Total, int64(0))
}

func (w club) queue() *mq.Queue { return shared[*mq.Queue](w.running) }

func (w club) write(to int64, text string) {
	w.t.Helper()
	w.check(room.InboxOf(w.Node(), writer).Write(w.ctx, to, text))
}

func (w club) expectMail(inbox int64, want ...string) {
	w.t.Helper()
	var got []string
	w.poll(func() bool {
		var err error
		got, err = room.InboxOf(w.Node(), inbox).Mail(w.ctx)
		w.check(err)
		return len(got) >= len(want)
	})
	w.equal(fmt.Sprint("the mail of inbox ", inbox), got, want)
}

func (w club) deadLetters() []mq.DeadLetter {
	w.t.Helper()
	w.check(w.queue().Wait(w.ctx))
	dead, err := w.queue().DeadLetters(w.ctx, 0, 10)
	w.check(err)
	return dead
}

func (w club) resumeMail() {
	w.t.Helper()
	var sender room.InboxData
	_, err := w.DB().Read(w.ctx, troupe.ID("inbox", writer), &sender)
	w.check(err)
	w.equal("the messages that the outbox could repeat", len(sender.Outbox.Out), 0)
	w.expectMail(addressee, clubMail...)

	dead := w.deadLetters()
	if len(dead) != 1 || dead[0].To != troupe.ID("inbox", cursed) || !strings.Contains(dead[0].Reason, deadReason) {
		w.t.Fatalf("dead letters: got %+v, want one for inbox %d", dead, cursed)
	}
	w.check(w.queue().SendAgain(w.ctx, dead[0].Number))
	w.expectMail(cursed, deadMail)
	w.exchange("after the upgrade")
}

// exchange is town.exchange for a club.
func (w club) exchange(texts ...string) {
	w.t.Helper()
	w.write(addressee, texts[len(texts)-1])
	w.write(cursed, texts[len(texts)-1])
	w.expectMail(addressee, slices.Concat(clubMail, texts)...)
	w.expectMail(cursed, slices.Concat([]string{deadMail}, texts)...)
	w.equal("the number of dead letters", len(w.deadLetters()), 0)
}
