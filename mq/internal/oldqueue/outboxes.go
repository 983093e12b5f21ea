// SPDX-License-Identifier: MIT

// The saved outboxes, read without the types of their documents.

package oldqueue

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// outbox has the fields of orm.Outbox that an import needs.
type outbox struct {
	table  string
	sentAt int64
	// letters omits the reminders that are not due.
	letters []letter
}

type letter struct {
	Number uint64
	To     troupe.Ref
	Method string
	Args   []byte
	At     int64
	Trace  string

	// isStored is set if the earlier queue has stored the message.
	isStored bool
}

// outboxes caches the outboxes that have been read.
type outboxes struct {
	store orm.Store
	// tables has those with a column that may be Outbox.Due.
	tables []*orm.Table
	// byKey has nil for a document without an outbox.
	byKey map[string]*outbox
}

func isDueColumn(c orm.Column) bool {
	return c.Kind == orm.ColumnInt && strings.HasSuffix(c.Name, "_due")
}

func openOutboxes(ctx context.Context, store orm.Store) (*outboxes, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	tables, err := store.ListTables(ctx)
	o := &outboxes{store: store, byKey: make(map[string]*outbox)}
	for _, t := range tables {
		if slices.ContainsFunc(t.Columns, isDueColumn) {
			o.tables = append(o.tables, tableNamed(t.Name))
		}
	}
	return o, err
}

// loadUnsent reads all outboxes that have immediate messages. It uses no index, because that needs Migrate, and
// because an actor that saves meanwhile can move its row within the index.
func (o *outboxes) loadUnsent(ctx context.Context) error {
	for _, table := range o.tables {
		err := scan(ctx, o.store, table, "", func(row *orm.Row) error {
			if !bytes.Contains(row.Data, []byte(`"Method"`)) { // it has no letter
				return nil
			}
			box, err := outboxIn(table, row)
			if box != nil && len(box.letters) > 0 {
				o.byKey[row.Key] = box
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// load returns the outbox with a document key, or nil.
func (o *outboxes) load(ctx context.Context, key string) (*outbox, error) {
	box, isKnown := o.byKey[key]
	for i := 0; !isKnown && box == nil && i < len(o.tables); i++ {
		justAfter := &orm.Position{Key: key + "\x01"} // a key has no NUL
		rows, err := find(ctx, o.store, o.tables[i], orm.Query{Desc: true, After: justAfter, Limit: 1})
		if len(rows) > 0 && rows[0].Key == key {
			box, err = outboxIn(o.tables[i], &rows[0])
		}
		if err != nil {
			return nil, err
		}
	}
	o.byKey[key] = box
	return box, nil
}

// hasSent reports whether any actor has ever sent a message.
func (o *outboxes) hasSent(ctx context.Context) (hasSent bool, err error) {
	for i := 0; i < len(o.tables) && !hasSent && err == nil; i++ {
		err = scan(ctx, o.store, o.tables[i], "", func(row *orm.Row) error {
			box, err := outboxIn(o.tables[i], row)
			if hasSent = box != nil && box.sentAt != 0; hasSent {
				return errEndScan
			}
			return err
		})
	}
	return hasSent, err
}

// outboxIn returns nil if the document has no outbox.
func outboxIn(table *orm.Table, row *orm.Row) (*outbox, error) {
	encoded := findOutbox(row.Data)
	if encoded == nil {
		return nil, nil
	}
	var stored struct {
		SentAt int64
		Out    []letter
	}
	if err := json.Unmarshal(encoded, &stored); err != nil {
		return nil, fmt.Errorf("the outbox of %s in the table %s: %w; repair that document", row.Key, table.Name, err)
	}
	return &outbox{table.Name, stored.SentAt, slices.DeleteFunc(stored.Out, func(l letter) bool { return l.Number == 0 })}, nil
}

// findOutbox returns the nested object that has the members of an outbox, or nil. They include a number and an object,
// so a map cannot match, whichever keys a player has given it.
func findOutbox(value []byte) []byte {
	var members map[string]json.RawMessage
	if !bytes.Contains(value, []byte(`"SentAt"`)) || json.Unmarshal(value, &members) != nil {
		return nil
	}
	isNumber := func(name string) bool { return bytes.IndexAny(members[name], "-0123456789") == 0 }
	isObject := func(name string) bool { return bytes.HasPrefix(members[name], []byte("{")) }
	if isNumber("Due") && isNumber("Sent") && isNumber("SentAt") && isObject("Last") && isObject("In") {
		return value
	}
	for _, member := range members {
		if found := findOutbox(member); found != nil {
			return found
		}
	}
	return nil
}
