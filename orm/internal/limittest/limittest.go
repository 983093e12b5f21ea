// SPDX-License-Identifier: MIT

// Package limittest tests a store on a database server that allows few connections.
package limittest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// Account is a new user of a database server, with its own empty database.
type Account struct {
	// Addr is the server's address.
	Addr string
	// Open opens a store with default options on the server at addr.
	Open func(t *testing.T, addr string) orm.Store
	// Connections returns the number of the user's connections.
	Connections func() int
	// Occupy opens one connection of the user until the test ends.
	Occupy func()
}

const (
	waitLimit = time.Minute
	// latency makes requests overlap.
	latency = 5 * time.Millisecond
	refusal = "no free connection"
)

// Run runs all tests. newAccount returns a user who may open so many connections.
func Run(t *testing.T, newAccount func(t *testing.T, limit int) Account) {
	t.Run("a busy process leaves room for its successor", func(t *testing.T) {
		account := newAccount(t, 20)
		old := start(t, account)
		require.NoError(t, old.play(t.Context(), 200))
		require.LessOrEqual(t, account.Connections(), 12)
		next := start(t, account)

		identity.Of(old.db).CloseIdle()
		identity.Of(next.db).CloseIdle()
		onlyHeartbeats := func() bool { return account.Connections() <= 2 }
		require.Eventually(t, onlyHeartbeats, 5*time.Second, 10*time.Millisecond) // shorter than the pools' own idle times
		require.NoError(t, next.play(t.Context(), 200))
		require.NotContains(t, old.log.String()+next.log.String(), refusal)
	})
	t.Run("a high limit keeps the full pool", func(t *testing.T) {
		account := newAccount(t, 50)
		require.NoError(t, start(t, account).play(t.Context(), 200))
		require.Greater(t, account.Connections(), 16)
	})
	t.Run("requests wait while other clients have the connections", func(t *testing.T) {
		account := newAccount(t, 30)
		for range 22 {
			account.Occupy()
		}
		RunFull(t, account)
	})
	t.Run("requests wait while a proxy closes further connections", func(t *testing.T) {
		account := newAccount(t, 50)
		account.Addr = limitingProxy(t, account.Addr, 15)
		RunFull(t, account)
	})
	t.Run("processes compete for the lease", func(t *testing.T) { runCompetition(t, newAccount(t, 50)) })
	t.Run("heartbeats pass loads", func(t *testing.T) { RunHeartbeats(t, newAccount(t, 15)) })
}

// RunFull needs a server that has fewer free connections than the store expects.
func RunFull(t *testing.T, account Account) {
	p := start(t, account)
	require.NoError(t, p.play(t.Context(), 200))
	require.NoError(t, p.heartbeat(t.Context()))
	require.Regexp(t, refusal+".*pool_max_conns", p.log.String())
}

// RunHeartbeats checks that heartbeats and probes do not wait for loads and saves. It uses only Addr and Open.
func RunHeartbeats(t *testing.T, account Account) {
	const players = 5000
	p := start(t, account)
	ctx, cancel := context.WithCancel(t.Context())
	var playing sync.WaitGroup
	defer playing.Wait()
	defer cancel()
	playing.Go(func() { _ = p.play(ctx, players) }) // it is canceled
	require.Eventually(t, func() bool { return p.begun.Load() == players }, waitLimit, time.Millisecond)
	require.NoError(t, p.heartbeat(t.Context()))
	require.NoError(t, identity.Of(p.db).ProbeThoroughly(t.Context(), "n1"))
	require.Less(t, p.loaded.Load(), int64(players/2), "the heartbeat has waited for the loads")
}

// runCompetition lets processes count in the lease. Each successful swap must be counted once.
func runCompetition(t *testing.T, account Account) {
	const processes, swaps = 3, 10
	var all []identity.Database
	for range processes {
		all = append(all, identity.Of(start(t, account).db))
	}
	errs := make([]error, processes)
	var counting sync.WaitGroup
	for i, db := range all {
		counting.Go(func() { errs[i] = count(t.Context(), db, swaps) })
	}
	counting.Wait()
	require.NoError(t, errors.Join(errs...))
	last, err := all[0].Read(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, processes*swaps, last.Lease.Term)
}

func count(ctx context.Context, db identity.Database, swaps int) error {
	for swaps > 0 {
		was, err := db.Read(ctx)
		if err != nil {
			return err
		}
		next := &identity.Lease{Version: fmt.Sprint(rand.Uint64()), Term: was.Lease.Term + 1}
		swapped, err := db.Swap(ctx, was, identity.Record{Lease: next})
		if err != nil {
			return err
		}
		if swapped {
			swaps--
		}
		time.Sleep(rand.N(4 * latency))
	}
	return nil
}

// process is an open DB, and its store.
type process struct {
	store orm.Store
	db    *orm.DB
	table *orm.Table
	log   transcript
	// begun and loaded count the players of play.
	begun, loaded atomic.Int64
}

// start does what a server does before it is ready.
func start(t *testing.T, account Account) *process {
	proxy := ormtest.NewProxy(t, account.Addr)
	p := &process{store: account.Open(t, proxy.Addr()), table: ormtest.Table()}
	var err error
	p.db, err = orm.Open(t.Context(), p.store, orm.Config{Logger: slog.New(slog.NewTextHandler(&p.log, nil))})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, p.db.Close(context.Background())) })
	require.NoError(t, p.store.Migrate(t.Context(), []*orm.Table{p.table}))
	require.NoError(t, identity.Of(p.db).Create(t.Context()))
	require.NoError(t, p.heartbeat(t.Context()))
	proxy.Delay(latency)
	return p
}

func (p *process) heartbeat(ctx context.Context) error {
	db := identity.Of(p.db)
	for range 2 { // the second write needs no load
		was, err := db.Read(ctx)
		if err != nil {
			return err
		}
		swapped, err := db.Swap(ctx, was, identity.Record{Lease: &identity.Lease{Version: time.Now().String()}})
		if err != nil {
			return err
		}
		if !swapped {
			return errors.New("the heartbeat was refused")
		}
	}
	return nil
}

// play lets players load and save at once.
func (p *process) play(ctx context.Context, players int) error {
	errs := make([]error, players)
	var all sync.WaitGroup
	for i := range players {
		all.Go(func() { errs[i] = p.visit(ctx, fmt.Sprint("player/", i)) })
	}
	all.Wait()
	return errors.Join(errs...)
}

func (p *process) visit(ctx context.Context, key string) error {
	p.begun.Add(1)
	_, err := p.store.Find(ctx, p.table, orm.Query{Limit: 1})
	if err != nil {
		return err
	}
	row, err := p.store.LoadFence(ctx, p.table, key, orm.FirstToken(orm.Fence{}, 1))
	if err != nil {
		return err
	}
	if p.loaded.Add(1)%10 != 0 { // a DB combines its saves
		return nil
	}
	row.Token.Seq++
	w := orm.Write{Table: p.table, Key: key, Token: row.Token, Schema: 1, Data: []byte("{}"), Index: p.table.ZeroIndex()}
	_, err = p.store.Save(ctx, []orm.Group{{w}})
	return err
}

// transcript is a log that any goroutine may write.
type transcript struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *transcript) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *transcript) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}
