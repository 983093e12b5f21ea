// SPDX-License-Identifier: MIT

package identitytest

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

type wallet struct{ Gold int }

type player struct {
	troupe.Actor
	doc orm.Doc[wallet]
}

// hiddenDB gives actors a database that the node does not know, and so does not check.
type hiddenDB struct{ db *orm.DB }

func (p *player) OnActivate(ctx context.Context) error {
	if hidden, ok := troupe.Service[hiddenDB](p); ok {
		p.doc.Use(hidden.db)
	}
	return p.doc.Load(ctx, p)
}

func (p *player) Earn(ctx context.Context) (int, error) {
	p.doc.Data.Gold++
	return p.doc.Data.Gold, p.doc.Save(ctx)
}

func (p *player) Epoch(context.Context) (int64, error) { return int64(p.Fence().Epoch), nil }

// database is a shared store in memory.
type database struct{ *storetest.Shared }

func newDatabase() *database { return &database{storetest.New()} }

// connect returns another connection, with its own faults.
func (d *database) connect() *database { return &database{d.Connect()} }

func (d *database) open(t *testing.T) *orm.DB {
	db, err := orm.Open(t.Context(), d, orm.Config{Types: []*orm.Type{orm.Document[wallet]("wallet")}, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // the connection may be down
		defer cancel()
		db.Close(ctx)
	})
	return db
}

func (d *database) dump(t *testing.T) *database {
	copied := newDatabase()
	for _, table := range []*orm.Table{{Name: "wallet"}, {Name: identity.Table}} {
		rows, err := d.Find(t.Context(), table, orm.Query{Limit: 1000})
		if errors.Is(err, orm.ErrSchema) {
			continue
		}
		require.NoError(t, errors.Join(err, copied.Migrate(t.Context(), []*orm.Table{table})))
		for _, r := range rows {
			_, err := copied.Save(t.Context(), []orm.Group{{{Table: table, Key: r.Key, Token: r.Token, Schema: r.Schema, Data: r.Data, Mode: orm.Insert}}})
			require.NoError(t, err)
		}
	}
	return copied
}

// site is a cluster of one voter on its own network, or a standalone node if dir is empty.
type site struct {
	t    *testing.T
	dir  string
	old  bool // behave like a version without identities
	node *troupe.Node
	logs errorLines
}

// errorLines collects the logged errors of a node.
type errorLines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *errorLines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *errorLines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func newSite(t *testing.T) *site { return &site{t: t, dir: t.TempDir()} }

func (s *site) config() troupe.Config {
	cfg := troupe.Config{Name: "n1", Logger: slog.New(slog.NewTextHandler(&s.logs, &slog.HandlerOptions{Level: slog.LevelError}))}
	if s.dir != "" {
		begin := time.Now()
		cfg.Cluster = &troupe.ClusterConfig{
			Name: "game", Listen: "n1", Advertise: "n1", Dev: true, Voter: true, DataDir: s.dir, LowDisk: -1, Ballast: -1,
			Bootstrap: []troupe.Server{{Name: "n1", Addr: "n1"}},
			Clock:     func() int64 { return int64(time.Since(begin)) },
			Transport: func(tc transport.Config) transport.Config { return memory.New(1).Config("n1", tc) },
		}
	}
	return cfg
}

// start restarts the site on d.
func (s *site) start(d *database) error {
	s.create(d)
	return s.node.Start(s.t.Context())
}

// create replaces the site's node with one that has not started.
func (s *site) create(d *database) {
	s.stop()
	node, err := troupe.New(s.config())
	require.NoError(s.t, err)
	require.NoError(s.t, node.Register(troupe.Virtual[player]("player")))
	if s.old {
		troupe.Provide(node, hiddenDB{d.open(s.t)})
	} else {
		troupe.Provide(node, d.open(s.t))
	}
	s.node = node
	s.t.Cleanup(node.Abort)
}

func (s *site) stop() {
	if s.node != nil {
		ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
		defer cancel()
		require.NoError(s.t, s.node.Stop(ctx))
	}
}

func (s *site) earn(id int64) (gold int, err error) {
	err = s.node.Call(s.t.Context(), troupe.ID("player", id), "Earn", &gold)
	return gold, err
}

// serve restarts the site on d, and returns the gold of a player after one more call.
func (s *site) serve(d *database, id int64) int {
	s.t.Helper()
	require.NoError(s.t, s.start(d))
	gold, err := s.earn(id)
	require.NoError(s.t, err)
	return gold
}

func (s *site) recover() uint64 {
	s.stop()
	generation, err := troupe.Recover(s.config())
	require.NoError(s.t, err)
	return generation
}

// clone stops the site and copies its disk.
func (s *site) clone() *site {
	s.stop()
	copied := newSite(s.t)
	require.NoError(s.t, os.CopyFS(copied.dir, os.DirFS(s.dir)))
	return copied
}

func (s *site) requireRefused(d *database, text string) {
	s.t.Helper()
	err := s.start(d)
	require.True(s.t, identity.IsRefusal(err), "got %v", err)
	for _, want := range []string{text, "-db", "adopt", "dev-copy"} {
		require.Regexp(s.t, want, err.Error())
	}
}

func (s *site) requireServing(want bool) {
	s.t.Helper()
	time.Sleep(3 * identity.Silence)
	_, err := s.earn(7)
	health := s.node.Health()
	require.Equal(s.t, []bool{want, want, want}, []bool{err == nil, health.Ready, health.Superseded == ""}, "%v, %+v", err, health)
}
