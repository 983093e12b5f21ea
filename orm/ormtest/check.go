// SPDX-License-Identifier: MIT

package ormtest

import (
	"fmt"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// RunCheck tests orm.Check. It writes documents to store, and then calls reopen, which returns a store
// of the same database as a new process would open it to read.
func RunCheck(t *testing.T, store orm.Store, reopen func() orm.Store) {
	type before struct{ Copper, Level int }
	type after struct {
		Level int `orm:"index"`
	}
	const count = 40 // more than the first page
	name := "c_" + randomName()
	table := orm.Document[before](name).Table()
	if err := store.Migrate(t.Context(), []*orm.Table{table}); err != nil {
		t.Fatalf("Migrate: %v", err)
	}
	var groups []orm.Group
	for i := range count + 1 {
		row, err := store.LoadFence(t.Context(), table, fmt.Sprint("player/", i), orm.FirstToken(orm.Fence{}, 1))
		if err != nil {
			t.Fatalf("LoadFence: %v", err)
		}
		data := fmt.Appendf(nil, `{"Copper":%d,"Level":1}`, i%2)
		groups = append(groups, orm.Group{{Table: table, Key: row.Key, Token: next(row.Token), Schema: 1, Data: data}})
	}
	if _, err := store.Save(t.Context(), groups[:count]); err != nil { // the last row has no document
		t.Fatalf("Save: %v", err)
	}
	types := []*orm.Type{orm.Document[after](name), orm.Document[before](name + "_new")}
	reports, err := orm.Check(t.Context(), reopen(), orm.Config{Types: types}, nil)
	if err != nil {
		t.Fatalf("Check: %v", err)
	}
	if r := reports[0]; r.Documents != count || len(r.Problems) != 1 || r.Problems[0].Documents != count/2 {
		t.Errorf("got %+v, want %d documents, half of which leave Copper behind", r, count)
	}
	if !reports[1].NoTable {
		t.Errorf("got %+v for a new type, want no table", reports[1])
	}
}
