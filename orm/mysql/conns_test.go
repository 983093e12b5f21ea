// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestFewConns: a save goes through when every connection that was asked for saves.
func TestFewConns(t *testing.T) {
	prefix := newPrefix()
	s, err := Open(dsn(t), Options{Prefix: prefix, MaxConns: 1, Writers: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = s.Close()
		dropTables(t, dsn(t), prefix)
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	table := ormtest.Table()
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	row, err := s.LoadFence(ctx, table, "a/1", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	if err != nil {
		t.Fatal(err)
	}
	row.Token.Seq++
	w := orm.Write{Table: table, Key: "a/1", Token: row.Token, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex()}
	if out, err := s.Save(ctx, []orm.Group{{w}}); err != nil || out[0] != orm.Saved {
		t.Errorf("Save: got %v, %v", out, err)
	}
}
