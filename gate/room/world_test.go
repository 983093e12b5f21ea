// SPDX-License-Identifier: MIT

package room_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

const partyGrace = 5 * time.Minute

// assembly has the queues "table" for two players, and "race" for three. The queue "misspelled" has no kind of room.
// The queue "relay" has races of two teams with one player each.
func assembly(int) server.Config {
	rule := func(queue string, waiting []matchmaking.Party[cards.Ticket]) [][]matchmaking.Party[cards.Ticket] {
		if queue == "relay" {
			return matchmaking.ByRating[cards.Ticket](nil, matchmaking.RatingRule{Size: 2, Teams: 2})(queue, waiting)
		}
		size := map[string]int{"table": 2, "race": 3, "misspelled": 1}[queue]
		return matchmaking.ByRating[cards.Ticket](nil, matchmaking.RatingRule{Size: size})(queue, waiting)
	}
	begin := func(ctx context.Context, node *troupe.Node, match matchmaking.Match[cards.Ticket]) error {
		if match.Queue == "relay" {
			return room.Begin[cards.Ticket]("race")(ctx, node, match)
		}
		return room.Begin[cards.Ticket](match.Queue)(ctx, node, match)
	}
	limits := func(queue string) matchmaking.Limits {
		return map[string]matchmaking.Limits{"relay": {MaxParty: 1}}[queue]
	}
	return server.Config{
		Kinds: []troupe.Kind{troupe.Virtual[cards.Player]("player"), troupe.Virtual[cards.Table]("table"), troupe.Virtual[cards.Race]("race")},
		Documents: []*orm.Type{
			orm.Document[cards.PlayerData]("player"), orm.Document[cards.TableData]("cards"), orm.Document[cards.RaceData]("race", orm.ShortLived()),
		},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: noLogin}),
			room.Part(room.Config{MaxParty: 3, PartyGrace: partyGrace}),
			matchmaking.Part(matchmaking.Config[cards.Ticket]{Rule: rule, Begin: begin, MaxParty: 2, Limits: limits}),
		},
	}
}

// A world is a cluster with the games of package cards.
type world struct {
	*gatetest.Cluster
	t           *testing.T
	store       *ormtest.Memory
	down        atomic.Bool  // the database refuses writes
	ahead       atomic.Bool  // timeouts are stored as by a clock that is a year ahead
	commit      atomic.Int64 // the duration of a commit
	raceRows    atomic.Int64 // written states and records
	casinoSaves atomic.Int64 // written records
	// lateKey is the key of a document whose next save succeeds, but is confirmed only after a room has stopped waiting.
	lateKey atomic.Pointer[string]
	// brokenKey is the key of a document that cannot be loaded.
	brokenKey atomic.Pointer[string]
	log       logBuffer
}

// inWorld runs a test in virtual time.
func inWorld(t *testing.T, nodes int, test func(t *testing.T, w *world)) {
	t.Helper()
	inGame(t, nodes, assembly, test)
}

func inGame(t *testing.T, nodes int, game func(int) server.Config, test func(t *testing.T, w *world)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, store: ormtest.NewMemory()}
		w.store.Before, w.store.After, w.store.OnLoad = w.beforeSave, w.afterSave, w.beforeLoad
		w.Cluster = gatetest.Start(t, troupetest.Config{
			Nodes: nodes, Server: game, Store: w.store, Disk: true, TTL: ttlOf(nodes),
			Logger: slog.New(slog.NewTextHandler(&w.log, &slog.HandlerOptions{Level: slog.LevelWarn})),
		})
		t.Cleanup(func() {
			w.down.Store(false)
			if t.Failed() {
				t.Log(w.log.String())
			}
		})
		test(t, w)
	})
}

// ttlOf spares a single node the renewals of a short lease, which dominate long tests.
func ttlOf(nodes int) time.Duration {
	if nodes == 1 {
		return time.Minute
	}
	return troupe.DefaultTTL
}

func (w *world) beforeSave(_ context.Context, groups []orm.Group) error {
	time.Sleep(time.Duration(w.commit.Load()))
	for _, group := range groups {
		for i := range group {
			if strings.HasPrefix(group[i].Key, "race/") {
				w.raceRows.Add(1)
			}
			if strings.HasPrefix(group[i].Key, "casino/") && group[i].Table.Name == "troupe_room" {
				w.casinoSaves.Add(1)
			}
			if w.ahead.Load() && group[i].Data != nil {
				group[i].Data = bytes.ReplaceAll(group[i].Data, []byte(`"TimeoutSet":"2000`), []byte(`"TimeoutSet":"2001`))
			}
		}
	}
	if w.down.Load() {
		return errors.New("the database is down")
	}
	return nil
}

func (w *world) afterSave(_ context.Context, groups []orm.Group) error {
	late := w.lateKey.Load()
	isLate := func(write orm.Write) bool { return write.Key == *late }
	if late != nil && slices.ContainsFunc(slices.Concat(groups...), isLate) {
		w.lateKey.Store(nil)
		time.Sleep(12 * time.Second)
	}
	return nil
}

func (w *world) beforeLoad(_ context.Context, key string) error {
	if broken := w.brokenKey.Load(); broken != nil && *broken == key {
		return errors.New("the row is damaged")
	}
	return nil
}

type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logBuffer) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func (w *world) loggedError(message string) bool {
	return strings.Contains(w.log.String(), `level=ERROR msg="`+message+`"`)
}

// within waits until a condition holds.
func (w *world) within(limit time.Duration, what string, holds func() bool) {
	w.t.Helper()
	step := max(limit/200, 10*time.Millisecond)
	for begun := time.Now(); !holds(); time.Sleep(step) {
		require.Less(w.t, time.Since(begun), limit, what)
	}
}

func (w *world) call(ref troupe.Ref, method string, args ...any) error {
	return w.Node(0).Call(w.t.Context(), ref, method, nil, args...)
}

// open opens a room by the game's own call.
func (w *world) open(kind, key, mode string, players ...int64) error {
	var refs []troupe.Ref
	for _, id := range players {
		refs = append(refs, playerRef(id))
	}
	return room.Open(w.t.Context(), w.Node(0), troupe.Name(kind, key), mode, refs...)
}

// stored returns a player's saved document.
func (w *world) stored(id int64) (data cards.PlayerData) {
	_, err := w.Server(0).DB().Read(w.t.Context(), playerRef(id), &data)
	require.NoError(w.t, err)
	return data
}

// rooms returns the number of stored states of rooms.
func (w *world) rooms() int { return len(w.store.Documents("race")) + len(w.store.Documents("cards")) }

func playerRef(id int64) troupe.Ref { return troupe.ID("player", id) }

// A bot is a player's client.
type bot struct {
	bots.PlayerClient
	id      int64
	session *client.Client
	table   bots.TableClient
	race    bots.RaceClient

	mu      sync.Mutex
	mirrors struct {
		player live.Mirror[bots.PlayerDataState]
		table  live.Mirror[bots.TableDataState]
		race   live.Mirror[bots.RaceDataState]
		quiz   live.Mirror[bots.QuizDataState]
		casino live.Mirror[bots.CasinoDataState]
		cars   live.SpaceMirror[bots.CarState]
	}
}

func (w *world) connect(id int64) *bot { return w.connectWith(id, nil) }

// connectAt logs in at the gate of a node, and later at any gate.
func (w *world) connectAt(id int64, node int) *bot {
	claims := gate.Claims{Player: playerRef(id), Gate: w.Name(node)}
	return w.connectWith(id, func(ctx context.Context) (client.Ticket, error) {
		login := w.Login(claims)
		claims.Gate = ""
		return login(ctx)
	})
}

func (w *world) connectWith(id int64, login func(context.Context) (client.Ticket, error)) *bot {
	return w.newBot(id, func(cfg client.Config) *client.Client {
		cfg.Login = login
		return w.Dial(playerRef(id), cfg)
	})
}

func (w *world) newBot(id int64, dial func(client.Config) *client.Client) *bot {
	b := &bot{id: id}
	b.session = dial(client.Config{OnPush: func(push client.Push) {
		b.mu.Lock()
		defer b.mu.Unlock()
		m := &b.mirrors
		for _, take := range []func(int32, []byte) (bool, error){m.player.Take, m.table.Take, m.race.Take, m.cars.Take, m.quiz.Take, m.casino.Take} {
			_, err := take(push.Event, push.Data)
			assert.NoError(w.t, err)
		}
	}})
	b.PlayerClient, b.table, b.race = bots.NewPlayerClient(b.session), bots.NewTableClient(b.session), bots.NewRaceClient(b.session)
	return b
}

// seat connects players, and opens a room for them.
func (w *world) seat(kind, mode string, ids ...int64) (players []*bot) {
	w.t.Helper()
	for _, id := range ids {
		players = append(players, w.connect(id))
	}
	require.NoError(w.t, w.open(kind, "first", mode, ids...))
	time.Sleep(500 * time.Millisecond)
	return players
}

// copyOf returns a deep copy of a mirror's state, whose collections change in place.
func copyOf[T any](b *bot, state *T) (out T) {
	b.mu.Lock()
	defer b.mu.Unlock()
	data, _ := json.Marshal(state) // the states have only plain values
	_ = json.Unmarshal(data, &out)
	return out
}

func (b *bot) me() bots.PlayerDataState       { return copyOf(b, &b.mirrors.player.State) }
func (b *bot) seesTable() bots.TableDataState { return copyOf(b, &b.mirrors.table.State) }
func (b *bot) seesRace() bots.RaceDataState   { return copyOf(b, &b.mirrors.race.State) }

// cars returns the positions that the client sees, by seat.
func (b *bot) cars() map[int32]float32 {
	b.mu.Lock()
	defer b.mu.Unlock()
	positions := map[int32]float32{}
	for car := range b.mirrors.cars.All() {
		positions[car.State.Seat] = car.State.X
	}
	return positions
}

// status returns the presence of a seat in a race.
func (b *bot) status(seat int) room.Status {
	return room.Status(b.seesRace().Room.Members[seat].Status)
}

// requireRefused checks the code that a client has received.
func requireRefused(t *testing.T, err error, want *troupe.UserError) {
	t.Helper()
	var status *client.StatusError
	require.ErrorAs(t, err, &status)
	require.Equal(t, want.Code, status.User, "got %v, want %v", err, want)
	require.Equal(t, want.Text, status.Text)
}

func noLogin(context.Context, *http.Request) (gate.Identity, error) {
	return gate.Identity{}, errors.New("the tests sign their own tokens")
}
