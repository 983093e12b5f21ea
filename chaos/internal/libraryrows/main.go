// SPDX-License-Identifier: MIT

// Libraryrows plays a short game with each part that has tables, and prints the saved rows as JSON. A test of
// orm/mongo computes their shard keys. That module cannot import the modules of those parts.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/wire"
)

// levels is a family, because the names of its boards can have slashes.
const levels leaderboard.Family = "level"

// report is the output.
type report struct {
	Account int64
	Match   string
	Board   leaderboard.Board
	// Rows has the writes of each table. A table without writes has an empty list.
	Rows map[string][]row
}

type row struct {
	Key  string
	Mode orm.WriteMode
	Data []byte
}

// recorder is a store that records its tables and writes. It is shared, because the library then has more tables.
type recorder struct {
	*storetest.Shared
	mu   sync.Mutex
	rows map[string][]row
}

func (r *recorder) Migrate(ctx context.Context, tables []*orm.Table) error {
	for _, t := range tables {
		r.add(t)
	}
	return r.Shared.Migrate(ctx, tables)
}

func (r *recorder) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, w := range slices.Concat(groups...) {
		r.add(w.Table, row{w.Key, w.Mode, slices.Clone(w.Data)})
	}
	return r.Shared.Save(ctx, groups)
}

func (r *recorder) add(t *orm.Table, rows ...row) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rows[t.Name] = append(r.rows[t.Name], rows...)
}

type playerData struct {
	Search matchmaking.State
	Bag    []item `orm:"history"`
}

type item struct {
	ID int64 `orm:"item"`
}

type player struct {
	troupe.Actor
	doc    orm.Doc[playerData]
	seeker matchmaking.Seeker[int]
}

func (p *player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return p.seeker.Start(p, matchmaking.Options{State: &p.doc.Data.Search, Save: p.doc.Save, Present: func() bool { return true }})
}

func (p *player) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return p.seeker.Handle(ctx, e)
}

func (p *player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }

func (p *player) Play(ctx context.Context) error {
	p.doc.Data.Bag = []item{{ID: 7}}
	return p.seeker.Search(ctx, "solo", 0)
}

// greet is a durable message. The queue gives its ID a row, whether or not the player has such a handler.
var greet = &troupe.Method[wire.Empty, wire.Empty]{
	MethodInfo: troupe.MethodInfo{Name: "Greet", Number: 1, Durable: true},
	Invoke:     func(context.Context, any, *wire.Empty, *wire.Empty) error { return nil },
	AppendArgs: wire.AppendEmpty, ParseArgs: wire.ParseEmpty, AppendReply: wire.AppendEmpty, ParseReply: wire.ParseEmpty,
}

func sendFromOutside(ctx context.Context, queue *mq.Queue, node *troupe.Node, to troupe.Ref) error {
	return troupe.PostDurable(troupe.HandleOf(node, to).With(queue.As(ctx, "shop", "order")), greet, time.Time{}, wire.Empty{})
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "libraryrows:", err)
		os.Exit(1)
	}
}

func run() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "libraryrows")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	store, matches := &recorder{Shared: storetest.New(), rows: map[string][]row{}}, make(chan string, 1)
	s, err := server.New(ctx, assembly(dir, store, matches))
	if err != nil {
		return err
	}
	if err := s.Start(ctx); err != nil {
		return err
	}
	out, err := play(ctx, s, matches)
	if err := errors.Join(err, s.Stop(ctx)); err != nil {
		return err
	}
	out.Rows = store.rows
	return json.NewEncoder(os.Stdout).Encode(out)
}

func assembly(dir string, store orm.Store, matches chan<- string) server.Config {
	begin := func(_ context.Context, _ *troupe.Node, m matchmaking.Match[int]) error {
		select {
		case matches <- m.ID:
		default: // a repetition
		}
		return nil
	}
	return server.Config{
		DataDir: dir, Store: store, HTTP: "127.0.0.1:0", AdminHTTP: "off",
		Node:      troupe.Config{Logger: slog.New(slog.NewTextHandler(os.Stderr, nil))},
		Kinds:     []troupe.Kind{troupe.Virtual[player]("player")},
		Documents: []*orm.Type{orm.Document[playerData]("player")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{}),
			mq.Part(mq.Config{}),
			leaderboard.Part(leaderboard.Config{Families: map[leaderboard.Family]leaderboard.Rules{levels: {Scoring: leaderboard.Sum}}}),
			matchmaking.Part(matchmaking.Config[int]{Rule: matchmaking.ByRating[int](nil, matchmaking.RatingRule{Size: 1}), Begin: begin}),
		},
	}
}

func play(ctx context.Context, s *server.Server, matches <-chan string) (report, error) {
	node := s.Node()
	accounts, _ := troupe.Service[*account.Accounts](node)
	login, err := accounts.Register(ctx, account.Credentials{Name: "ann", Password: "seven lanterns below"})
	if err != nil {
		return report{}, err
	}
	ann := login.Identity.Player
	out := report{Account: ann.ID, Board: levels.Board("a/1")}

	const scores = 100 // more than a board keeps in its own row
	for i := range int64(scores) {
		_, err := out.Board.Submit(ctx, node, leaderboard.Score{Player: troupe.ID("player", ann.ID+i), ID: "first", Value: i})
		if err != nil {
			return report{}, err
		}
	}
	queue, _ := server.Shared[*mq.Queue](s)
	if err := errors.Join(queue.Wait(ctx), queue.RaisePartitions(ctx, 2), sendFromOutside(ctx, queue, node, ann), node.Call(ctx, ann, "Play", nil)); err != nil {
		return report{}, err
	}
	select {
	case out.Match = <-matches:
		return out, nil
	case <-ctx.Done():
		return report{}, fmt.Errorf("wait for the match: %w", ctx.Err())
	}
}
