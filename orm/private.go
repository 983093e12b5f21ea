// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"reflect"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/txn"
)

type (
	privateMethods = private.DB[Store, Table, Row, Condition, FindOption]
	privateHolder  = private.Holder[privateMethods]
)

// privateDB implements private.DB.
type privateDB struct{ db *DB }

func (p privateDB) Store() Store { return p.db.store }

func (p privateDB) HasType(t reflect.Type) bool { return p.db.types[t] != nil }

func (p privateDB) Reserve(ctx context.Context) context.Context { return p.db.owner.conns.Reserve(ctx) }

func (p privateDB) Count(ctx context.Context, table *Table, where []Condition) (int64, error) {
	return p.db.countRows(ctx, table, where)
}

func (p privateDB) Journal() private.Journal[Table, Row] {
	j := private.Journal[Table, Row]{Links: p.db.links, Key: p.db.keyOf}
	for _, t := range p.db.cfg.Types {
		if t.records != nil {
			j.Types = append(j.Types, private.JournalType[Table, Row]{
				GoType: t.goType, Version: t.version, Documents: t.table, Records: t.records,
				State: t.storedState, Layout: historyLayoutOf(t.plan),
			})
		}
	}
	return j
}

func (p privateDB) Selector() txn.Selector[troupe.KindInfo, FindOption] { return selector(p) }
