// SPDX-License-Identifier: MIT

//go:build unix

package postgres

import (
	"context"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestStandbyAway: while the synchronous standby is away, no repeat says that a write is
// safe because it finds it in the database: the standby has not confirmed it.
func TestStandbyAway(t *testing.T) {
	srv := newServer(t)
	srv.start()
	ctx := t.Context()
	s, err := Open(ctx, srv.dsn(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	table := ormtest.Table()
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	load := func(key string, fence orm.Fence) orm.Row {
		t.Helper()
		row, err := s.LoadFence(ctx, table, key, orm.FirstToken(fence, 1))
		if err != nil {
			t.Fatal(err)
		}
		return row
	}
	write := func(key string) orm.Write {
		token := load(key, orm.Fence{Generation: 1, Epoch: 1}).Token
		token.Seq++
		return orm.Write{Table: table, Key: key, Token: token, Schema: 1, Data: []byte(`{}`), Index: table.ZeroIndex()}
	}
	single := []orm.Group{{write("a/1")}}
	group := []orm.Group{{write("a/2"), write("a/3")}}
	was := load("a/4", orm.Fence{}).Token
	fence := []orm.Install{{Table: table, Key: "a/4", Was: was, Token: orm.LoadToken(was, orm.FirstToken(orm.Fence{}, 2))}}
	create := []orm.Install{{Table: table, Key: "a/5", Token: orm.FirstToken(orm.Fence{}, 2)}}
	for name, try := range map[string]func(context.Context) ([]orm.Outcome, error){
		"one document": func(ctx context.Context) ([]orm.Outcome, error) { return s.Save(ctx, single) },
		"a group":      func(ctx context.Context) ([]orm.Outcome, error) { return s.Save(ctx, group) },
		"a fence":      func(ctx context.Context) ([]orm.Outcome, error) { return s.Install(ctx, fence) },
		"a new row":    func(ctx context.Context) ([]orm.Outcome, error) { return s.Install(ctx, create) },
	} {
		t.Run(name, func(t *testing.T) {
			srv.standby(ctx, "away")
			for i := range 3 {
				patience, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
				out, err := try(patience)
				cancel()
				if err == nil {
					t.Fatalf("try %d: got %v, and no standby has confirmed it", i, out)
				}
			}
			srv.standby(ctx, "")
			if out, err := try(ctx); err != nil || out[0] != orm.Saved {
				t.Errorf("without a standby: got %v, %v, want %v", out, err, orm.Saved)
			}
		})
	}
}

// standby sets the name of the standby that must confirm commits, empty for none.
func (s *server) standby(ctx context.Context, name string) {
	s.t.Helper()
	s.exec(ctx, "ALTER SYSTEM SET synchronous_standby_names = '"+name+"'")
	s.exec(ctx, "SELECT pg_reload_conf()")
	for s.query(ctx, "SHOW synchronous_standby_names") != name {
		<-time.After(10 * time.Millisecond)
	}
	<-time.After(100 * time.Millisecond) // other processes of the server hear of it by themselves
}
