// SPDX-License-Identifier: MIT

// The released names that internal interfaces have replaced. Only these tests still call them.

//nolint:staticcheck // the deprecated names are the subject
package private_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/examples/recipes/realms"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
)

func newServer(t *testing.T, cfg server.Config) *server.Server {
	t.Helper()
	cfg.DataDir = t.TempDir()
	cfg.HTTP, cfg.AdminHTTP = "off", "off"
	cfg.Node.Logger = slog.New(slog.DiscardHandler)
	cfg.Admin.Allow = func(*http.Request, admin.Act) (string, error) { return "ann", nil }
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Stop(context.Background())) })
	return s
}

// startRealms returns a server with the players 1 and 2 in realm 7, and player 3 in realm 8.
func startRealms(t *testing.T) *server.Server {
	t.Helper()
	s := newServer(t, realms.Config())
	require.NoError(t, s.Start(t.Context()))
	for id, realm := range map[int64]int32{1: 7, 2: 7, 3: 8} {
		require.NoError(t, realms.PlayerOf(s.Node(), id).JoinRealm(t.Context(), realm))
	}
	return s
}

func TestInspectorVisits(t *testing.T) {
	inspector := startRealms(t).Node().Inspect()
	call, err := inspector.DescribeStep(inspector.ParseStep("player", "MoveRealm", 7, 1))
	require.NoError(t, err)
	require.Equal(t, "from=7, to=1", call.Shown)
	for _, want := range []txn.Outcome{txn.Committed, txn.Repeated} {
		visited, err := inspector.Visit(t.Context(), troupe.ID("player", 1), txn.Visit{Method: call.Method, Args: call.Args, Job: 1})
		require.NoError(t, err)
		require.Equal(t, want, visited.Outcome)
	}
}

func TestSelector(t *testing.T) {
	s := startRealms(t)
	kinds := s.Node().Kinds()
	player := kinds[slices.IndexFunc(kinds, func(k troupe.KindInfo) bool { return k.Name == "player" })]
	selector := orm.Selector{DB: s.DB()}
	require.Equal(t, []string{"Realm"}, selector.Fields(player))
	require.Zero(t, selector.Lag())

	selection, err := selector.Select(player, nil, []orm.FindOption{orm.Where("Realm", orm.Eq, 7)})
	require.NoError(t, err)
	keys, _, err := selector.Next(t.Context(), selection, "1", 10)
	require.NoError(t, err)
	require.Equal(t, []string{"2"}, keys)
	count, err := selector.Count(t.Context(), selection)
	require.NoError(t, err)
	require.EqualValues(t, 2, count)
	stored, err := selector.Has(t.Context(), selection, "3")
	require.NoError(t, err)
	require.True(t, stored)
	ids, names, err := selector.KeyForms(t.Context(), selection)
	require.NoError(t, err)
	require.True(t, ids)
	require.False(t, names)
}

type minerData struct {
	Gold int64 `orm:"history"`
}

type miner struct {
	troupe.Actor
	doc orm.Doc[minerData]
}

func (m *miner) OnActivate(ctx context.Context) error { return m.doc.Load(ctx, m) }

func (m *miner) Dig(ctx context.Context) error {
	m.doc.Data.Gold++
	return m.doc.Save(ctx)
}

func startMine(t *testing.T) *server.Server {
	t.Helper()
	s := newServer(t, server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[miner]("miner")},
		Documents: []*orm.Type{orm.Document[minerData]("miner")},
		Parts:     []server.Part{history.Part(history.Config{Keep: 30 * 24 * time.Hour})},
	})
	require.NoError(t, s.Start(t.Context()))
	return s
}

func TestJournal(t *testing.T) {
	s, ref := startMine(t), troupe.ID("miner", 1)
	require.NoError(t, s.Node().Call(t.Context(), ref, "Dig", nil))
	journal := s.DB().Journal()
	require.NotNil(t, journal.Links)
	require.Len(t, journal.Types, 1)
	typ := journal.Types[0]
	require.Equal(t, reflect.TypeFor[minerData](), typ.GoType)

	records, err := journal.Count(t.Context(), typ.Records, nil)
	require.NoError(t, err)
	require.EqualValues(t, 1, records)
	rows, err := journal.Store.Find(t.Context(), typ.Documents, orm.Query{Limit: 1})
	require.NoError(t, err)
	key, err := journal.Key(ref)
	require.NoError(t, err)
	require.Equal(t, rows[0].Key, key)
	state, err := typ.State(rows[0])
	require.NoError(t, err)
	require.EqualValues(t, 1, state.Value().(*minerData).Gold)
}

// dueStore has two miners with overdue messages.
type dueStore struct{ orm.Store }

func (s dueStore) Find(ctx context.Context, table *orm.Table, q orm.Query) ([]orm.Row, error) {
	if q.OrderBy != "" {
		return []orm.Row{{Key: "miner/1"}, {Key: "miner/2"}}, nil
	}
	return s.Store.Find(ctx, table, q)
}

func TestDueAmong(t *testing.T) {
	store, err := bolt.Open(filepath.Join(t.TempDir(), "db"), bolt.Options{})
	require.NoError(t, err)
	db, err := orm.Open(t.Context(), dueStore{store}, orm.Config{Types: []*orm.Type{orm.Document[realms.PlayerData]("miner")}})
	require.NoError(t, err)
	defer db.Close(t.Context())
	second := troupe.ID("miner", 2)
	due, err := db.DueAmong(t.Context(), time.Now(), 10, func(ref troupe.Ref) bool { return ref == second })
	require.NoError(t, err)
	require.Equal(t, []troupe.Ref{second}, due)
}

func serve(s *server.Server, method, path, body string) string {
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	s.Admin().ServeHTTP(w, r)
	return w.Body.String()
}

func TestHandleCommand(t *testing.T) {
	s := startRealms(t)
	s.HandleCommand("queue partitions", func(_ context.Context, c server.Command) (string, error) {
		return fmt.Sprintf("%+v", c), nil
	})
	response := serve(s, http.MethodPost, "/_commands/run", `{"command":"queue partitions","args":["4"],"why":"more load"}`)
	require.Contains(t, response, "{Args:[4] User:ann Why:more load}")
}

func TestMountAPI(t *testing.T) {
	s := startRealms(t)
	s.Admin().MountAPI("echo", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.URL.Path) }))
	require.Equal(t, "/path", serve(s, http.MethodGet, "/_echo/path", ""))
}

func TestAddBaseline(t *testing.T) {
	s := newServer(t, server.Config{Documents: rollout.Documents()})
	set, err := rollout.Join(s.Node(), "rules")
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	require.NoError(t, set.AddBaseline(t.Context(), "abc"))
	baselines, err := set.Baselines(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"abc"}, baselines)
}
