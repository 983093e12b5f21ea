// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
)

// TestStored4f85915 opens the worlds of this package's program twice, with the Raft log of their node.
func TestStored4f85915(t *testing.T) {
	for _, dir := range storedVersions(t, "testdata/v*") {
		for _, d := range databases {
			t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
				log := filepath.Join(t.TempDir(), "log")
				unpack(t, filepath.Join(dir, d.name+".log.tar.gz"), log)
				address, tables := d.restore(t, dir)
				for range 2 { // what is written today opens, too
					visit(t, log, func() (orm.Store, error) { return d.open(t.Context(), address, tables) })
				}
			})
		}
	}
}

// visit opens a world, compares it with what was stored, and changes it and back.
func visit(t *testing.T, log string, open func() (orm.Store, error)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	s, err := open()
	if err != nil {
		t.Fatal(err)
	}
	w, err := Open(ctx, log, s)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := w.Close(ctx); err != nil {
			t.Error(err)
		}
	}()
	for id, name := range map[int64]string{1: "Ann", 2: "鲍勃"} {
		p := PlayerOf(w.Node, id)
		sheet, diary, err := p.Show(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if want := Full(name, 100*id); !reflect.DeepEqual(normal(sheet), normal(want)) {
			t.Errorf("player %d has\n%+v, want\n%+v", id, sheet, want)
		}
		want := []string{name + " was born", "世界，你好"}
		if id == 2 {
			want = nil // it was deleted
		}
		if !reflect.DeepEqual(diary, want) {
			t.Errorf("the diary of player %d is %q, want %q", id, diary, want)
		}
		for _, price := range []int64{5, -5} { // saved over what the old node wrote last
			if _, _, err := p.Trade(ctx, []Item{{Name: "rope", Count: 1}}, map[string]int64{"rope": price}, &Item{}, time.Now(), []byte{1}); err != nil {
				t.Fatal(err)
			}
		}
	}
	if n, err := GuildOf(w.Node).Join(ctx, "Ann"); err != nil || n != 1 {
		t.Error("the guild has", n, err)
	}
	rich, err := orm.Find[Sheet](ctx, w.DB, orm.Where("Gold", orm.Ge, 150), orm.Where("Played", orm.Gt, time.Hour))
	if err != nil || len(rich.Items) != 1 || rich.Items[0].Key != "player/2" {
		t.Errorf("found %+v, %v", rich, err)
	}
	if id, err := w.IDs.Next(); err != nil || id == 0 {
		t.Error("no id:", id, err)
	}
}

// normal makes times comparable: their zone counts by its offset, not its pointer.
func normal(s Sheet) Sheet {
	_, offset := s.Local.Zone()
	s.Local = s.Local.In(time.FixedZone("", offset))
	s.Created = s.Created.UTC()
	return s
}
