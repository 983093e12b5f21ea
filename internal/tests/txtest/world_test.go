// SPDX-License-Identifier: MIT

package txtest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	errRefused = &troupe.UserError{Code: 1, Text: "refused"}
	errDone    = &troupe.UserError{Code: 2, Text: "already booked"}
	errNetwork = errors.New("connection lost")
	quiet      = slog.New(slog.DiscardHandler)
)

// client is the node that hosts no account. Account i lives on node i%3 while that node is up.
const client = 3

// world is a cluster with one database, in virtual time.
type world struct {
	*troupetest.Cluster
	t       *testing.T
	options options
	shared  Shared
	queue   *troupetest.Queue
	// recovery is how long the cluster needs until everything is saved.
	recovery time.Duration
	late     sync.WaitGroup // requests that arrive after their connection broke

	mu     sync.Mutex
	stores map[int]*store // of the present process of each node
	dbs    map[int]*orm.DB
	commit func(ctx context.Context, groups []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error)
	// save intercepts all writes but those of transactions.
	save func(apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error)
	swap func(apply func() (orm.Token, error)) (orm.Token, error)
}

type options struct {
	store orm.Store // defaults to a Memory with FenceLater
	kind  []troupe.Option
	guild []troupe.Option
	node  func(i int, cfg *troupe.Config)
	roles func(i int) []string
	// stepsLast selects the nodes that register "a-guild" with StepsLast. Defaults to all.
	stepsLast func(i int) bool
	// noGuild selects the nodes that do not register "a-guild".
	noGuild []int
	// db changes the configuration of a node's DB, and may return another store for it.
	db   func(i int, cfg *orm.Config) orm.Store
	disk bool
}

// types compiles the document types once, since every node and every check opens a DB.
var types = sync.OnceValue(func() []*orm.Type {
	return []*orm.Type{orm.Document[Data]("account"), orm.Document[Side]("side")}
})

func placeByID(ref troupe.Ref, hosts []troupe.Host, _ int) int {
	return max(0, slices.IndexFunc(hosts, func(h troupe.Host) bool { return h.Node == fmt.Sprint("n", ref.ID%3) }))
}

// simulate runs test in a new world.
func simulate(t *testing.T, o options, test func(t *testing.T, w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, newWorld(t, o)) })
}

func newWorld(t *testing.T, o options) *world {
	if o.store == nil {
		o.store = ormtest.NewMemory().Late()
	}
	if o.roles == nil {
		o.roles = func(i int) []string { return map[bool][]string{false: {"game"}}[i == client] }
	}
	w := &world{t: t, options: o, recovery: 1500 * time.Millisecond, stores: map[int]*store{}, dbs: map[int]*orm.DB{}}
	var all []*orm.DB
	t.Cleanup(func() {
		for _, db := range all {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			_ = db.Close(ctx) // crashed nodes have unsaved changes
			cancel()
		}
		w.late.Wait()
	})
	w.queue = troupetest.NewQueue(t)
	w.Cluster = troupetest.Start(t, troupetest.Config{
		Nodes: 4, Disk: o.disk, Node: o.node, Roles: o.roles,
		Kinds: func(i int) []troupe.Kind {
			common := []troupe.Option{troupe.Role("game"), troupe.PlaceBy(placeByID), troupe.Supervise(troupe.Supervision{MaxRestarts: -1, MaxBackoff: 100 * time.Millisecond})}
			guild := slices.Concat(common, o.guild)
			if o.stepsLast == nil || o.stepsLast(i) {
				guild = append(guild, troupe.StepsLast())
			}
			kinds := []troupe.Kind{
				troupe.Virtual[Account]("account", append(common, o.kind...)...),
				troupe.Virtual[Account]("vault", append(common, troupe.Callers("game"))...),
			}
			if slices.Contains(o.noGuild, i) {
				return kinds
			}
			return append(kinds, troupe.Virtual[Account]("a-guild", guild...))
		},
		Setup: func(i int, n *troupe.Node) {
			db := w.openDB(i)
			all = append(all, db)
			troupe.Provide(n, db)
			troupe.Provide(n, &w.shared)
			w.queue.Join(n)
		},
	})
	t.Cleanup(func() { require.Zero(t, w.shared.Doomed.Load(), "X3: a view has seen uncommitted state") })
	return w
}

func (w *world) openDB(i int) *orm.DB {
	cfg, inner := orm.Config{Types: types(), Logger: quiet, Writers: 2}, w.options.store
	if w.options.db != nil {
		if other := w.options.db(i, &cfg); other != nil {
			inner = other
		}
	}
	s := &store{Store: inner, world: w}
	var wrapped orm.Store = s
	if later, ok := inner.(orm.FenceLater); ok {
		wrapped = laterStore{store: s, later: later}
	}
	db, err := orm.Open(context.Background(), wrapped, cfg)
	require.NoError(w.t, err)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stores[i], w.dbs[i] = s, db
	return db
}

// store is the connection of one process to the database.
type store struct {
	orm.Store
	world *world
	down  atomic.Bool
}

func (s *store) Close() error { return nil }

func (s *store) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	if s.down.Load() {
		return orm.Row{}, errNetwork
	}
	return s.Store.LoadFence(ctx, t, key, first)
}

func (s *store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.down.Load() {
		return nil, errNetwork
	}
	rows := map[string]bool{}
	for _, write := range slices.Concat(groups...) {
		if row := write.Table.Name + " " + write.Key; rows[row] {
			s.world.t.Errorf("one Save has %s twice", row)
		} else {
			rows[row] = true
		}
	}
	apply := func() ([]orm.Outcome, error) { return s.Store.Save(context.WithoutCancel(ctx), groups) }
	s.world.mu.Lock()
	hook, save := s.world.commit, s.world.save
	s.world.mu.Unlock()
	if save != nil && orm.LockLimit(ctx) == 0 {
		return save(apply)
	}
	if hook == nil || orm.LockLimit(ctx) == 0 {
		return apply()
	}
	return hook(ctx, groups, apply)
}

func (s *store) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	if s.down.Load() {
		return orm.Token{}, errNetwork
	}
	apply := func() (orm.Token, error) { return s.Store.SwapToken(context.WithoutCancel(ctx), t, key, was, next) }
	s.world.mu.Lock()
	hook := s.world.swap
	s.world.mu.Unlock()
	if hook == nil {
		return apply()
	}
	return hook(apply)
}

func (s *store) Purge(ctx context.Context, t *orm.Table, rows []orm.Row) error {
	if s.down.Load() {
		return errNetwork
	}
	return s.Store.Purge(ctx, t, rows)
}

type laterStore struct {
	*store
	later orm.FenceLater
}

func (s laterStore) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	if s.down.Load() {
		return orm.Row{}, errNetwork
	}
	return s.later.Read(ctx, t, key)
}

func (s laterStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	if s.down.Load() {
		return nil, errNetwork
	}
	return s.later.Install(ctx, fences)
}

// onCommit intercepts the commits of transactions.
func (w *world) onCommit(hook func(ctx context.Context, groups []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.commit = hook
}

func (w *world) onSave(hook func(apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.save = hook
}

func (w *world) onSwap(hook func(apply func() (orm.Token, error)) (orm.Token, error)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.swap = hook
}

// heldCommit is a commit on its way to the database.
type heldCommit struct {
	// apply lets it reach the database.
	apply func() ([]orm.Outcome, error)
	// reply ends the wait of its sender with nil, which means Saved, or with an error.
	reply chan error
}

// holdCommit intercepts the next commit. The test decides when it arrives and what its sender learns.
func (w *world) holdCommit() <-chan heldCommit {
	held := make(chan heldCommit, 1)
	w.onCommit(func(ctx context.Context, _ []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
		w.onCommit(nil)
		h := heldCommit{apply, make(chan error, 1)}
		held <- h
		select {
		case err := <-h.reply:
			return []orm.Outcome{orm.Saved}, err
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	})
	return held
}

func (w *world) arrive(h heldCommit, want orm.Outcome) {
	w.t.Helper()
	got, err := h.apply()
	require.NoError(w.t, err)
	require.Equal(w.t, []orm.Outcome{want}, got)
}

// setDown cuts nodes off from the database, or connects them again.
func (w *world) setDown(down bool, nodes ...int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, i := range nodes {
		w.stores[i].down.Store(down)
	}
}

// kill is SIGKILL: the node reaches neither its peers nor the database.
func (w *world) kill(i int) {
	w.setDown(true, i)
	w.Crash(i)
	w.recovery = 8 * time.Second
}

func (w *world) db(i int) *orm.DB {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.dbs[i]
}

func (w *world) account(id int64) AccountRef { return AccountOf(w.Node(client), id) }

func (w *world) step(id int64, script Script) troupe.Step {
	return w.account(id).StepApply(w.shared.Add(script))
}

func (w *world) run(id int64, script Script) error {
	return w.account(id).Run(context.Background(), w.shared.Add(script))
}

func (w *world) atomically(steps ...troupe.Step) error {
	return troupe.Atomically(context.Background(), w.Node(client), steps...)
}

// within runs a transaction in a handler of an account, and returns the error that the handler got.
func (w *world) within(id int64, steps ...troupe.Step) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	result := make(chan error, 1)
	err := w.account(id).Run(ctx, w.shared.Add(func(ctx context.Context, a *Account) error {
		ctx, cancel := context.WithTimeout(ctx, troupe.DefaultCallTimeout)
		defer cancel()
		result <- troupe.Atomically(ctx, a, steps...)
		return nil
	}))
	if len(result) == 0 {
		return err
	}
	return <-result
}

// background starts f, and returns a function that waits for its result.
func background(f func() error) func() error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	return func() error { return <-result }
}

func add(gold int64) Script {
	return func(_ context.Context, a *Account) error {
		a.doc.Data.Gold += gold
		a.side.Data.Gold += gold
		return nil
	}
}

// doomed is add for a transaction that must not commit.
func doomed(gold int64) Script {
	return func(ctx context.Context, a *Account) error {
		a.doc.Data.Doomed = true
		return errors.Join(add(gold)(ctx, a), troupe.PublishDurable(a, "doomed", gold))
	}
}

// then runs two scripts.
func then(first, second Script) Script {
	return func(ctx context.Context, a *Account) error {
		if err := first(ctx, a); err != nil {
			return err
		}
		return second(ctx, a)
	}
}

func refuse(context.Context, *Account) error { return errRefused }

func sleep(d time.Duration) Script {
	return func(context.Context, *Account) error { time.Sleep(d); return nil }
}

// transfer moves 10 from account 0 to the accounts 1 and 2.
func (w *world) transfer() []troupe.Step {
	return []troupe.Step{w.step(0, add(-10)), w.step(1, add(4)), w.step(2, add(6))}
}

// stored returns the documents of one type in the database.
func stored[T any](w *world) map[string]T {
	db, err := orm.Open(context.Background(), &store{Store: w.options.store, world: w}, orm.Config{Types: types()})
	require.NoError(w.t, err)
	defer db.Close(context.Background())
	page, err := orm.Find[T](context.Background(), db)
	require.NoError(w.t, err)
	docs := map[string]T{}
	for _, item := range page.Items {
		docs[item.Key] = item.Data
	}
	return docs
}

// requireStored compares the gold of the accounts from 0 on in the database.
func (w *world) requireStored(gold ...int64) {
	w.t.Helper()
	docs, sides := stored[Data](w), stored[Side](w)
	for id, want := range gold {
		key := fmt.Sprint("account/", id)
		require.Equal(w.t, []int64{want, want}, []int64{docs[key].Gold, sides[key].Gold}, "stored documents of %s", key)
	}
}

// requireGold lets the cluster recover and then compares memory, views and the database. It also
// checks that each account can still save, and that no event of a doomed step has left.
func (w *world) requireGold(gold ...int64) {
	w.t.Helper()
	time.Sleep(w.recovery)
	w.requireStored(gold...)
	for id, want := range gold {
		var got []int64
		require.NoError(w.t, w.run(int64(id), func(ctx context.Context, a *Account) error {
			a.doc.MarkDirty()
			err := a.doc.Save(ctx)
			got = []int64{a.doc.Data.Gold, a.side.Data.Gold, a.view.gold}
			return err
		}))
		require.Equal(w.t, []int64{want, want, want}, got, "account %d", id)
	}
	synctest.Wait()
	w.requireStored(gold...)
	require.False(w.t, slices.ContainsFunc(w.queue.Events(), func(e troupetest.Event) bool { return e.Name == "doomed" }), "X3: an uncommitted event was published")
}

func requireNotCommitted(t *testing.T, err, cause error) {
	t.Helper()
	require.ErrorIs(t, err, troupe.ErrNotCommitted)
	require.ErrorIs(t, err, cause)
}

func requireUnknown(t *testing.T, err error) {
	t.Helper()
	require.Error(t, err)
	require.NotErrorIs(t, err, troupe.ErrNotCommitted)
}
