// SPDX-License-Identifier: MIT

package history

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/audit"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
)

// Erase removes the entries of all documents of an actor, also from the trails of items, and returns
// their number. After an error, call it again. It also removes the arguments, values and results from
// the console's audit entries about the actor.
//
// Erase sees only saved entries, and a deletion is an entry too. To remove an account, first delete
// its documents with orm.Doc.Delete. The entries of other actors still name the actor as a party.
func Erase(ctx context.Context, db *orm.DB, ref troupe.Ref) (entries int, err error) {
	b, err := open(db)
	if err == nil {
		err = audit.Redact(ctx, db, ref)
	}
	if err != nil || b.Links == nil {
		return 0, err
	}
	owner, err := b.Key(ref)
	if err != nil {
		return 0, err
	}
	docs, err := b.documentsOf(ctx, owner)
	if err != nil {
		return 0, err
	}
	// Without the mark, At would take the lack of entries for a lack of changes.
	now := time.Now()
	mark := orm.Write{Table: b.Links, Key: journal.ErasedKey(owner, now), Data: []byte("{}"), Index: []any{now.UnixMicro()}, Mode: orm.Insert}
	if err := b.save(ctx, orm.Group{mark}); err != nil {
		return 0, err
	}
	for _, doc := range docs {
		for n := batchRows; n == batchRows; entries += n {
			if n, err = b.eraseSome(ctx, doc); err != nil {
				return entries, err
			}
		}
	}
	return entries, nil
}

// eraseSome removes the newest entries of a document together with their links.
func (b *book) eraseSome(ctx context.Context, doc document) (int, error) {
	prefix, typ := journal.Prefix(doc.key), doc.typ.Documents.Name
	rows, err := b.newest(ctx, doc.typ.Records, prefix, journal.End, batchRows)
	if err != nil || len(rows) == 0 {
		return 0, err
	}
	var group orm.Group
	for _, row := range rows {
		group = append(group, removal(doc.typ.Records, row.Key))
		var rec Record
		if json.Unmarshal(row.Data, &rec) != nil {
			continue // a damaged entry must not stop an erasure; its links expire
		}
		id := row.Key[len(prefix):]
		for _, m := range rec.Items {
			group = append(group, removal(b.Links, journal.ItemKey(m.Item, typ, doc.key, id, rec.Time)))
		}
		if rec.Owner != "" {
			group = append(group, removal(b.Links, journal.OwnerKey(rec.Owner, typ, doc.key, id)))
		}
	}
	return len(rows), b.save(ctx, group)
}

func removal(table *orm.Table, key string) orm.Write {
	return orm.Write{Table: table, Key: key, Mode: orm.Remove}
}

// save applies a group of inserts and removals, which cannot be fenced.
func (b *book) save(ctx context.Context, group orm.Group) error {
	if _, err := b.store.Save(ctx, []orm.Group{group}); err != nil {
		return fmt.Errorf("history: write %s: %w", group[0].Table.Name, err)
	}
	return nil
}
