// SPDX-License-Identifier: MIT

package ormtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/unclosed"
	"github.com/troupe-go/troupe/orm"
)

type member struct {
	Gold   int64     `orm:"index"`
	Guild  string    `orm:"index"`
	Seen   time.Time `orm:"index"`
	Note   string
	Outbox orm.Outbox
}

// testFindDeleted checks that orm.Find, orm.Count and DB.Read omit the rows that deleted documents
// keep for their outboxes.
func testFindDeleted(t *testing.T, open Open) {
	typ := orm.Document[member]("m_" + randomName())
	f := &fixture{t: t, ctx: t.Context(), store: open(t), table: typ.Table()}
	db, err := orm.Open(f.ctx, unclosed.Store(f.store), orm.Config{Types: []*orm.Type{typ}, Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(f.ctx)
	const deleted = `{"Outbox":{"Due":5,"Deleted":true}}`
	for id, data := range []string{
		deleted, deleted, `{"Gold":7}`, deleted,
		`{"Outbox":{"Due":5}}`, // empty, but not deleted
		`{"Note":"created again","Outbox":{"Due":5,"Deleted":true}}`,
		deleted, `{"Gold":-1}`, deleted,
	} {
		key := fmt.Sprint("member/", id)
		index, err := f.table.Extract(1, []byte(data))
		if err != nil {
			t.Fatal(err)
		}
		token := next(f.load(key, fence(1, 1)).Token)
		f.saveOne(orm.Write{Table: f.table, Key: key, Token: token, Schema: 1, Data: []byte(data), Index: index}, orm.Saved)
	}
	for id, want := range map[int64]bool{-1: false, 0: false, 2: true, 20: false, 3: false, 4: true, 5: true, 7: true, 9: false} {
		var m member
		if found, err := db.Read(f.ctx, troupe.ID("member", id), &m); err != nil || found != want || (m.Gold == 7) != (id == 2) {
			t.Errorf("Read of member/%d returns %t, %v, %+v", id, found, err, m)
		}
	}
	for name, c := range map[string]struct {
		query []orm.FindOption
		want  []int64
	}{
		"by key":     {nil, []int64{2, 4, 5, 7}},
		"ascending":  {[]orm.FindOption{orm.OrderBy("Gold")}, []int64{7, 4, 5, 2}},
		"descending": {[]orm.FindOption{orm.OrderBy("Gold"), orm.Descending()}, []int64{2, 5, 4, 7}},
		"with zero":  {[]orm.FindOption{orm.Where("Gold", orm.Ge, 0), orm.Where("Guild", orm.Eq, "")}, []int64{2, 4, 5}},
		"above zero": {[]orm.FindOption{orm.Where("Gold", orm.Gt, 0)}, []int64{2}},
	} {
		if n, err := orm.Count[member](f.ctx, db, c.query...); err != nil || n != int64(len(c.want)) {
			t.Errorf("%s: Count returns %d, %v, want %d", name, n, err, len(c.want))
		}
		for _, limit := range []int{1, 3} {
			if got := findIDs(t, db, limit, c.query); !slices.Equal(got, c.want) {
				t.Errorf("%s, limit %d: got %v, want %v", name, limit, got, c.want)
			}
		}
	}
}

// findIDs reads all pages of a query. Each page but the last must be full.
func findIDs(t *testing.T, db *orm.DB, limit int, query []orm.FindOption) (ids []int64) {
	var after *orm.Position
	for {
		page, err := orm.Find[member](t.Context(), db, append(slices.Clip(query), orm.Limit(limit), orm.After(after))...)
		if err != nil || len(page.Items) > limit || page.Next != nil && len(page.Items) < limit {
			t.Fatalf("a page of limit %d has %d documents: %v", limit, len(page.Items), err)
		}
		for _, found := range page.Items {
			if found.Ref != troupe.ID("member", found.Ref.ID) {
				t.Errorf("%s belongs to %v", found.Key, found.Ref)
			}
			ids = append(ids, found.Ref.ID)
		}
		if after = page.Next; after == nil {
			return ids
		}
	}
}
