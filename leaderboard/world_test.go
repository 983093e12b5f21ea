// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const board leaderboard.Board = "board"

var errDown = errors.New("the database is down")

func player(id int) troupe.Ref { return troupe.ID("player", int64(id)) }

func walletOf(id int) troupe.Ref { return troupe.ID("wallet", int64(id)) }

// wallet is an actor that receives rewards.
type wallet struct {
	troupe.Actor
	doc orm.Doc[walletData]
}

type walletData struct{ Seasons []int64 }

func (w *wallet) OnActivate(ctx context.Context) error { return w.doc.Load(ctx, w) }

func (*wallet) TroupeMethods() []troupe.AnyMethod { return walletMethods }

type rewardArgs struct{ Season int64 }

// refusedReward makes the step fail.
const refusedReward = -1

var rewardMethod = &troupe.Method[rewardArgs, struct{}]{
	Name: "Reward", Number: 1, Step: true,
	Invoke: func(_ context.Context, self any, args *rewardArgs, _ *struct{}) error {
		if args.Season == refusedReward {
			return errors.New("the wallet is full")
		}
		d := &self.(*wallet).doc.Data
		d.Seasons = append(d.Seasons, args.Season)
		return nil
	},
}

// blockMethod keeps a wallet busy.
var blockMethod = &troupe.Method[blockArgs, struct{}]{
	Name: "Block", Number: 2,
	Invoke: func(_ context.Context, _ any, args *blockArgs, _ *struct{}) error {
		time.Sleep(args.For)
		return nil
	},
}

type blockArgs struct{ For time.Duration }

var walletMethods = []troupe.AnyMethod{rewardMethod, blockMethod}

// reward is a Rules.SeasonEnded that records each season in wallet 1.
func reward(ctx context.Context, from troupe.Caller, s leaderboard.Season) ([]troupe.Step, error) {
	_, err := s.Top(ctx, from, 3)
	return []troupe.Step{troupe.StepOf(troupe.HandleOf(from, troupe.ID("wallet", 1)), rewardMethod, rewardArgs{s.Number})}, err
}

// store counts its requests, and injects faults.
type store struct {
	*ormtest.Memory
	requests, saves atomic.Int64
	// These count the rows of the package's tables.
	rowsRead, boardWrites, boardBytes atomic.Int64
	// The next saves fail before they apply, or lose their response.
	refuse, loseResponse atomic.Int64
	findsFail            atomic.Bool
	commitTime, findTime atomic.Int64
	// noDelete makes the store refuse the mode Remove, like a database whose user lacks that privilege.
	noDelete atomic.Bool
}

func newStore() *store {
	s := &store{Memory: ormtest.NewMemory()}
	fail := func(left *atomic.Int64) error {
		if left.Load() <= 0 {
			return nil
		}
		left.Add(-1)
		return errDown
	}
	s.OnLoad = func(context.Context, string) error {
		s.requests.Add(1)
		return nil
	}
	s.Before = func(_ context.Context, groups []orm.Group) error {
		for _, w := range slices.Concat(groups...) {
			if s.noDelete.Load() && w.Mode == orm.Remove {
				return fmt.Errorf("%w; %w", orm.ErrRefused, identity.ErrForbidden)
			}
			if strings.HasPrefix(w.Table.Name, "troupe_leaderboard") {
				s.boardWrites.Add(1)
				s.boardBytes.Add(int64(len(w.Data)))
			}
		}
		s.requests.Add(1)
		s.saves.Add(1)
		time.Sleep(time.Duration(s.commitTime.Load()))
		return fail(&s.refuse)
	}
	s.After = func(context.Context, []orm.Group) error { return fail(&s.loseResponse) }
	return s
}

func (s *store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if !strings.HasPrefix(t.Name, "troupe_leaderboard") {
		return s.Memory.Find(ctx, t, q)
	}
	s.requests.Add(1)
	if t.Name == "troupe_leaderboard_page" {
		time.Sleep(time.Duration(s.findTime.Load()))
		if s.findsFail.Load() {
			return nil, errDown
		}
	}
	rows, err := s.Memory.Find(ctx, t, q)
	s.rowsRead.Add(int64(len(rows)))
	return rows, err
}

// rows counts the rows of tables, with those that have no data.
func (s *store) rows(suffixes ...string) (count int) {
	for _, suffix := range suffixes {
		tokens := s.RowTokens("troupe_leaderboard" + suffix)
		delete(tokens, "troupe:CheckSave") // the node's probe after an outage
		count += len(tokens)
	}
	return count
}

// has reports whether a stored record contains a text.
func (s *store) has(t *testing.T, text string) bool {
	for _, name := range []string{"troupe_leaderboard", "troupe_leaderboard_page"} {
		for _, data := range s.Documents(name) {
			var doc struct{ Changes, Records []byte }
			require.NoError(t, json.Unmarshal([]byte(data), &doc))
			if bytes.Contains(append(doc.Changes, doc.Records...), []byte(text)) {
				return true
			}
		}
	}
	return false
}

// world is a cluster in virtual time, which begins at midnight UTC.
type world struct {
	*troupetest.Cluster
	t     *testing.T
	store *store
	board leaderboard.Board // of the requests
	// boards and formerKinds apply at the next start of a node.
	boards      map[leaderboard.Board]leaderboard.Rules
	formerKinds map[string]string
	logBuffer
}

func run(t *testing.T, nodes int, rules leaderboard.Rules, test func(t *testing.T, w *world)) {
	runOn(t, newStore(), nodes, rules, test)
}

func runOn(t *testing.T, db *store, nodes int, rules leaderboard.Rules, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, store: db, board: board, boards: map[leaderboard.Board]leaderboard.Rules{board: rules}}
		w.Cluster = troupetest.Start(t, troupetest.Config{
			Nodes: nodes, Disk: true, Store: w.store, Logger: slog.New(slog.NewTextHandler(w, nil)),
			Server: func(int) server.Config {
				return server.Config{
					Kinds:     []troupe.Kind{troupe.Virtual[wallet]("wallet")},
					Documents: []*orm.Type{orm.Document[walletData]("wallet")},
					Admin:     admin.Config{Dev: true},
					DB:        orm.Config{FormerKinds: w.formerKinds},
					Parts:     []server.Part{leaderboard.Part(leaderboard.Config{Boards: w.boards, Families: withRules(rules).Families})},
				}
			},
		})
		test(t, w)
	})
}

type logBuffer struct {
	mu  sync.Mutex
	log strings.Builder
}

func (w *logBuffer) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(b)
}

func (w *logBuffer) logged() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.String()
}

// node returns a node that is running.
func (w *world) node() *troupe.Node {
	for i := 0; ; i++ {
		if n := w.Node(i % w.Size()); n != nil {
			return n
		}
		time.Sleep(time.Millisecond)
	}
}

func (w *world) boardRef() troupe.Ref { return troupe.Name("troupe_leaderboard", string(w.board)) }

// host returns the index of the board's node, or 0.
func (w *world) host() int {
	name, _ := w.node().Inspect().Where(w.boardRef())
	for i := range w.Size() {
		if w.Name(i) == name {
			return i
		}
	}
	return 0
}

// crash crashes the board's node, and starts it again after a time.
func (w *world) crash(down time.Duration) {
	host := w.host()
	w.Crash(host)
	time.Sleep(down)
	w.Restart(host)
}

// injectPanic makes the board panic as soon as it is active. After an earlier fault, the board may still be
// moving back to a node that has rejoined the cluster.
func (w *world) injectPanic() {
	w.t.Helper()
	must(w, func(ctx context.Context, from troupe.Caller) (any, error) {
		_, err := w.board.Seasons(ctx, from) // activates the board
		if err != nil {
			return nil, err
		}
		return nil, w.Node(w.host()).Inspect().Panic(ctx, w.boardRef())
	})
}

// retry repeats a request until it succeeds, as a game does after an unknown outcome.
func retry[T any](w *world, request func(context.Context, troupe.Caller) (T, error)) (T, error) {
	for start := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		result, err := request(w.t.Context(), w.node())
		if err == nil || time.Since(start) > time.Minute {
			return result, err
		}
	}
}

func must[T any](w *world, request func(context.Context, troupe.Caller) (T, error)) T {
	w.t.Helper()
	result, err := retry(w, request)
	require.NoError(w.t, err)
	return result
}

func (w *world) submit(score leaderboard.Score) leaderboard.Entry {
	w.t.Helper()
	return must(w, func(ctx context.Context, from troupe.Caller) (leaderboard.Entry, error) {
		return w.board.Submit(ctx, from, score)
	})
}

// all returns all entries of a season.
func (w *world) all(season int64) []leaderboard.Entry {
	w.t.Helper()
	entries := []leaderboard.Entry{}
	for {
		page := must(w, func(ctx context.Context, from troupe.Caller) (leaderboard.Ranking, error) {
			return w.board.Season(season).Page(ctx, from, int64(len(entries))+1, 1000)
		})
		entries = append(entries, page.Entries...)
		if len(page.Entries) == 0 {
			require.EqualValues(w.t, len(entries), page.Total)
			return entries
		}
	}
}

func (w *world) seasons() []leaderboard.Season {
	w.t.Helper()
	return must(w, w.board.Seasons)
}

// paid returns the seasons that reward has recorded.
func (w *world) paid() []int64 { return w.rewardsOf(1) }

func (w *world) rewardsOf(id int) []int64 {
	var d walletData
	_, err := w.Server(0).DB().Read(w.t.Context(), walletOf(id), &d)
	require.NoError(w.t, err)
	return d.Seasons
}
