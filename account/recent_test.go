// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// standalone is a server without a cluster, in virtual time.
type standalone struct {
	*server.Server
	t        *testing.T
	accounts *account.Accounts
	gate     *gate.Gate
}

func startStandalone(t *testing.T, store orm.Store, changes ...func(*server.Config)) *standalone {
	t.Helper()
	cfg := testgame.Server(account.Config{})
	cfg.Offline, cfg.Store, cfg.DataDir, cfg.DB.CheckNoHistory = true, store, t.TempDir(), true
	cfg.Node.Logger = slog.New(slog.DiscardHandler)
	for _, change := range changes {
		change(&cfg)
	}
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(s.Abort)
	troupetest.NewQueue(t).Join(s.Node())
	require.NoError(t, s.Start(t.Context()))
	a := &standalone{Server: s, t: t}
	a.accounts, _ = server.Shared[*account.Accounts](s)
	a.gate, _ = server.Shared[*gate.Gate](s)
	return a
}

func (s *standalone) post(path string, body any) reply {
	return send(s.Handler(), "POST", path, "", body)
}

func (s *standalone) must(path string, body any) reply {
	s.t.Helper()
	r := s.post(path, body)
	require.Equal(s.t, 200, r.Status, r.Body)
	return r
}

// ticket returns the login token of a device.
func (s *standalone) ticket(device reply) string {
	s.t.Helper()
	return s.must("/login", fields{"token": device.Token}).Token
}

// dial tries the handshake for a second.
func (s *standalone) dial(ticket string) (*client.Client, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Second)
	defer cancel()
	session, err := client.Dial(ctx, client.Config{
		Login: func(context.Context) (client.Ticket, error) { return client.Ticket{Addr: "gate", Token: ticket}, nil },
		Dial: func(context.Context, string) (net.Conn, error) {
			near, far := net.Pipe()
			go s.gate.ServeConn(far)
			return near, nil
		},
	})
	if err == nil {
		s.t.Cleanup(func() { _ = session.Close() })
	}
	return session, err
}

func (s *standalone) ban(device reply) error {
	return s.accounts.Ban(s.t.Context(), device.Account.ID, account.Ban{Reason: "spam"})
}

// watchedStore counts the requests for accounts and players. Like PostgreSQL, it installs fences after the loads.
type watchedStore struct {
	orm.FenceLater
	requests atomic.Int64
	// afterRead runs once, between the next read of the table pauseAt and its response.
	afterRead atomic.Pointer[func()]
	pauseAt   string
}

func newWatchedStore() (*watchedStore, *ormtest.Memory) {
	memory := ormtest.NewMemory()
	return &watchedStore{FenceLater: memory.Late()}, memory
}

// count counts one request if it has a key of an account or a player.
func (s *watchedStore) count(keys ...string) {
	isWatched := func(key string) bool {
		return strings.HasPrefix(key, "troupe_account/") || strings.HasPrefix(key, "player/")
	}
	if slices.ContainsFunc(keys, isWatched) {
		s.requests.Add(1)
	}
}

func (s *watchedStore) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	s.count(key)
	row, err := s.FenceLater.Read(ctx, t, key)
	if t.Name == s.pauseAt {
		if run := s.afterRead.Swap(nil); run != nil {
			(*run)()
		}
	}
	return row, err
}

func (s *watchedStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if q.After != nil && q.Limit == 1 {
		s.count(q.After.Key)
	}
	return s.FenceLater.Find(ctx, t, q)
}

func (s *watchedStore) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	s.count(key)
	return s.FenceLater.LoadFence(ctx, t, key, first)
}

func (s *watchedStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	var keys []string
	for _, f := range fences {
		keys = append(keys, f.Key)
	}
	s.count(keys...)
	return s.FenceLater.Install(ctx, fences)
}

func (s *watchedStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	var keys []string
	for _, g := range groups {
		keys = append(keys, g[0].Key)
	}
	s.count(keys...)
	return s.FenceLater.Save(ctx, groups)
}

// TestBudgetOfStandaloneSignIn counts the database requests of one guest. Guests who sign in at the same time
// share the writes.
func TestBudgetOfStandaloneSignIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, _ := newWatchedStore()
		s := startStandalone(t, store)
		ann := s.must("/account/guest", nil)
		session, err := s.dial(s.ticket(ann))
		require.NoError(t, err)
		_, err = testgame.Earn(t.Context(), session)
		require.NoError(t, err)
		require.EqualValues(t, 5, store.requests.Load(), "insert and read the account; read, fence and save the player")

		require.NoError(t, s.Stop(t.Context()))
		s = startStandalone(t, store)
		store.requests.Store(0)
		_, err = s.dial(s.ticket(ann))
		require.NoError(t, err)
		require.EqualValues(t, 2, store.requests.Load(), "read the account and the player")
		time.Sleep(time.Minute)
		require.EqualValues(t, 3, store.requests.Load(), "and fence the player, in a batch")
	})
}

func TestBudgetOfClusterSignIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, _ := newWatchedStore()
		w := &world{t: t}
		w.Cluster = gatetest.Start(t, troupetest.Config{
			Nodes: 1, Store: store, Server: func(int) server.Config { return testgame.Server(account.Config{}) },
			Setup: func(_ int, n *troupe.Node) { troupetest.NewQueue(t).Join(n) },
		})
		w.earn(w.play(w.device("")))
		require.EqualValues(t, 9, store.requests.Load(), "insert the account and read it 5 times; read, fence and save the player")
	})
}

// TestRevocationDuringStandaloneSignIn revokes at each step of a sign-in that reads the account only once.
func TestRevocationDuringStandaloneSignIn(t *testing.T) {
	revocations := map[string]func(s *standalone, device reply) error{
		"spam": (*standalone).ban,
		"signed out": func(s *standalone, device reply) error {
			return s.accounts.SignOut(s.t.Context(), device.Account.ID, "")
		},
	}
	for why, revoke := range revocations {
		for _, step := range []string{"troupe_account", "ticket in hand", "player", "connected"} {
			t.Run(fmt.Sprint(why, "/", step), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					store, _ := newWatchedStore()
					store.pauseAt = step
					s := startStandalone(t, store)
					ann := s.must("/account/register", fields{"name": "ann", "password": password})
					revoked := false
					now := func() {
						assert.NoError(t, revoke(s, ann))
						revoked = true
					}
					store.afterRead.Store(&now)
					ticket := s.ticket(ann)
					if step == "ticket in hand" {
						now()
					}
					session, err := s.dial(ticket)
					if step == "connected" {
						require.NoError(t, err)
						now()
						synctest.Wait()
						err = session.Err()
					}
					require.True(t, revoked)
					require.ErrorContains(t, err, why)
					require.Contains(t, s.post("/login", fields{"token": ann.Token}).Body, why)
				})
			})
		}
	}
}

func TestUnbanTakesEffectAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startStandalone(t, ormtest.NewMemory())
		ann := s.must("/account/guest", nil)
		require.NoError(t, s.ban(ann))
		require.Contains(t, s.post("/login", fields{"token": ann.Token}).Body, "spam")
		require.NoError(t, s.accounts.Unban(t.Context(), ann.Account.ID))
		s.ticket(ann)
	})
}

// TestBanBySuccessor cuts a server off from its database while a player has its ticket.
func TestBanBySuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		database := storetest.New()
		old := startStandalone(t, database)
		ann := old.must("/account/guest", nil)
		began := time.Now()
		require.NoError(t, old.Node().Call(t.Context(), troupe.ID("player", ann.Account.ID), "Earn", nil))
		ticket := old.ticket(ann)
		database.Down.Store(true)
		require.NoError(t, startStandalone(t, database.Connect()).ban(ann))
		require.Less(t, time.Since(began), 4*time.Second, "the old server must still have the record")
		_, err := old.dial(ticket)
		require.Error(t, err)
	})
}

// TestSignInWithLeaseReadsOnce makes a further read of the account fail.
func TestSignInWithLeaseReadsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		database := storetest.New()
		s := startStandalone(t, database)
		ann := s.must("/account/guest", nil)
		database.Down.Store(true)
		s.ticket(ann)
	})
}

// withoutLeaseTable is a database whose role may not create the table of the lease.
type withoutLeaseTable struct{ *storetest.Shared }

func (s withoutLeaseTable) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if t.Name == identity.Table {
		return nil, orm.ErrSchema
	}
	return s.Shared.Find(ctx, t, q)
}

func TestBanByServerWithoutLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := withoutLeaseTable{storetest.New()}
		first, second := startStandalone(t, store), startStandalone(t, store)
		ann := first.must("/account/guest", nil)
		ticket := first.ticket(ann)
		require.NoError(t, second.ban(ann))
		_, err := first.dial(ticket)
		require.ErrorContains(t, err, "spam")
	})
}

func TestGuestWhoseIDIsTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, memory := newWatchedStore()
		s := startStandalone(t, store)
		memory.Before = func(ctx context.Context, groups []orm.Group) error {
			other := groups[0][0]
			other.Data, memory.Before = []byte(`{"Version":1}`), nil
			_, err := memory.Save(ctx, []orm.Group{{other}})
			return err
		}
		r := s.post("/account/guest", nil)
		require.Equal(t, 503, r.Status)
		require.Empty(t, r.Token)
	})
}

func TestGuestIsNotAcknowledgedWithoutItsCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, memory := newWatchedStore()
		s := startStandalone(t, store)
		memory.After = func(context.Context, []orm.Group) error { return errors.New("the standby has not confirmed") }
		require.Equal(t, 503, s.post("/account/guest", nil).Status)
	})
}
