// SPDX-License-Identifier: MIT

// Tombstones. A deleted document with an Outbox keeps its row until its messages are settled (Q5).
// The row has Outbox.Deleted and no other data. A store treats it as any other row, because DB.Due
// has to find it, so queries leave it out here.

package orm

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"unsafe"
)

// outboxAt returns the outbox of the document at ptr, or nil if the type has none.
func (t *Type) outboxAt(ptr unsafe.Pointer) *Outbox {
	if offset, _, ok := t.outbox(); ok {
		return (*Outbox)(unsafe.Add(ptr, offset))
	}
	return nil
}

// withoutOutbox calls f while the outbox of the document at ptr is zero. The type must have one.
func (t *Type) withoutOutbox(ptr unsafe.Pointer, f func()) {
	box := t.outboxAt(ptr)
	saved := *box
	defer func() { *box = saved }()
	*box = Outbox{}
	f()
}

// isTombstone reports whether the document at ptr was deleted and has not been filled again.
func (t *Type) isTombstone(ptr unsafe.Pointer) (is bool) {
	if box := t.outboxAt(ptr); box != nil && box.Deleted {
		t.withoutOutbox(ptr, func() { is = t.isZero(ptr) })
	}
	return is
}

// decodeRow is decode for queries. It also recognizes a tombstone that the type cannot decode.
func (t *Type) decodeRow(row *Row, ptr unsafe.Pointer) (tombstone bool, err error) {
	if _, err = t.decode(row.Schema, row.Data, ptr); err != nil {
		return isEncodedTombstone(row.Data), err
	}
	return t.isTombstone(ptr), nil
}

// isEncodedTombstone is isTombstone for a document of another version, whose type is not known.
func isEncodedTombstone(data []byte) bool {
	var doc any
	if !bytes.Contains(data, []byte(`"Deleted":true`)) || json.Unmarshal(data, &doc) != nil {
		return false
	}
	deleted := false
	var isZero func(v any) bool
	isZero = func(v any) bool {
		var parts []any
		switch v := v.(type) {
		case map[string]any:
			if v["Deleted"] == true && v["Due"] != nil && v["SentAt"] != nil { // the outbox
				deleted = true
				return true
			}
			parts = slices.Collect(maps.Values(v))
		case []any:
			parts = v
		default:
			return v == nil || v == false || v == 0.0 || v == "" || v == "0001-01-01T00:00:00Z"
		}
		// A nil map or slice is null, so an empty one was assigned.
		return len(parts) > 0 && !slices.ContainsFunc(parts, func(v any) bool { return !isZero(v) })
	}
	return isZero(doc) && deleted
}

// isDocument reports whether a row has data and is no tombstone. A damaged document counts.
func (t *Type) isDocument(row *Row) bool {
	if !bytes.Contains(row.Data, []byte(`"Deleted":true`)) {
		return row.Data != nil
	}
	tombstone, _ := t.decodeRow(row, t.newShadow()) // a load reports the damage
	return !tombstone
}

// tombstones returns the sorted keys of the tombstones that match where. It reads the rows that have
// pending messages and zero in all other columns.
func (db *DB) tombstones(ctx context.Context, typ *Type, where []Condition) (keys []string, err error) {
	_, due, ok := typ.outbox()
	if !ok {
		return nil, nil
	}
	q := Query{Where: append(slices.Clone(where), Condition{due, Gt, int64(0)}), OrderBy: due, Limit: countPage}
	for i, zero := range typ.index(reflect.New(typ.goType).UnsafePointer()) {
		column := typ.table.Columns[i].Name
		if column == due {
			continue
		}
		if slices.ContainsFunc(where, func(c Condition) bool { return c.Column == column && !c.holds(zero) }) {
			return nil, nil
		}
		q.Where = append(q.Where, Condition{column, Eq, zero})
	}
	for {
		rows, err := db.store.Find(ctx, typ.table, q)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			// Count includes other documents that it cannot decode.
			if tombstone, _ := typ.decodeRow(&row, reflect.New(typ.goType).UnsafePointer()); tombstone {
				keys = append(keys, row.Key)
			}
		}
		if len(rows) < q.Limit {
			slices.Sort(keys)
			return slices.Compact(keys), nil
		}
		q.After = positionOf(&rows[len(rows)-1])
	}
}
