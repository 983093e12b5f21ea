// SPDX-License-Identifier: MIT

package orm_test

import (
	"errors"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestCount(t *testing.T) {
	db := openDB(t, ormtest.NewMemory(), orm.Config{Types: []*orm.Type{rankedType}, FlushEvery: time.Hour})
	const players = 1003
	for i := range players {
		o := newOwner(int64(i), 1, 1)
		var doc orm.Doc[ranked]
		doc.Use(db)
		o.run(func() {
			err := doc.Load(t.Context(), o)
			doc.Data.Level = level(i%10 + 1) // zero documents are not saved
			if err = errors.Join(err, doc.Save(t.Context())); err != nil {
				t.Fatal(err)
			}
		})
	}
	for _, c := range []struct {
		want    int64
		options []orm.FindOption
	}{
		{players, nil},
		{100, []orm.FindOption{orm.Where("Level", orm.Gt, 9)}},
		{202, []orm.FindOption{orm.Where("Level", orm.Gt, 1), orm.Where("Level", orm.Lt, 4), orm.Limit(5), orm.OrderBy("Level")}},
		{0, []orm.FindOption{orm.Where("Level", orm.Gt, 10)}},
	} {
		if got, err := orm.Count[ranked](t.Context(), db, c.options...); err != nil || got != c.want {
			t.Errorf("got %d, %v, want %d", got, err, c.want)
		}
	}
	if _, err := orm.Count[ranked](t.Context(), db, orm.Where("Quiet", orm.Eq, "")); !errors.Is(err, orm.ErrQuery) {
		t.Errorf("a field without an index: %v", err)
	}
}
