// SPDX-License-Identifier: MIT

package orm

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
)

func sampleWrite(table, column string) Write {
	return Write{
		Table: &Table{Name: table, Columns: []Column{{Name: column, Kind: ColumnInt}, {Name: "ix_b", Kind: ColumnFloat}, {Name: "ix_c", Kind: ColumnText}}},
		Key:   "player/1", Token: Token{1, 2, 3}, Schema: 4, Data: []byte(`{}`), Index: []any{int64(-5), 1.5, "x"},
	}
}

func TestPreparedWritesRoundTrip(t *testing.T) {
	db, w := new(DB), sampleWrite("player", "ix_a")
	deleted := w
	deleted.Key, deleted.Data = "player/2", nil
	group, err := db.parseGroup([][]byte{appendWrite(nil, &w), appendWrite(nil, &deleted)})
	if err != nil || !reflect.DeepEqual(group, Group{w, deleted}) || group[0].Table != group[1].Table {
		t.Fatalf("got %+v, %v", group, err)
	}
	inserted, removed := w, w
	inserted.Mode, removed.Mode = Insert, Remove
	if group, err = db.parseGroup([][]byte{appendWrite(nil, &inserted)}); err != nil || !reflect.DeepEqual(group, Group{inserted}) {
		t.Fatalf("an insert: got %+v, %v", group, err)
	}
	if _, err := db.parseGroup([][]byte{appendWrite(nil, &removed)}); !errors.Is(err, errMalformedWrite) {
		t.Errorf("a removal: got %v", err)
	}
	// Stores put these names into statements.
	for _, bad := range []Write{sampleWrite(`a"; --`, "ix_a"), sampleWrite("player", "ix_a = 1, b"), sampleWrite("player", "seq")} {
		if _, err := db.parseGroup([][]byte{appendWrite(nil, &bad)}); !errors.Is(err, errMalformedWrite) {
			t.Errorf("%+v: got %v", bad.Table, err)
		}
	}
}

func FuzzPreparedWrites(f *testing.F) {
	w := sampleWrite("player", "ix_a")
	f.Add(appendWrite(nil, &w))
	f.Fuzz(func(t *testing.T, b []byte) {
		db := new(DB)
		group, _ := db.parseGroup([][]byte{b})
		for _, w := range group {
			encoded := appendWrite(nil, &w)
			again, err := db.parseGroup([][]byte{encoded})
			if err != nil || len(w.Index) != len(w.Table.Columns) || !bytes.Equal(encoded, appendWrite(nil, &again[0])) {
				t.Errorf("%+v became %+v, %v", w, again, err)
			}
		}
	})
}
