// SPDX-License-Identifier: MIT

// The fields of a document type as package history needs them: their current names, and which are recorded.

package orm

import (
	"slices"

	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm/internal/codec"
)

// historyLayout implements journal.Layout.
type historyLayout struct {
	plan    *shadow.Plan
	renamed bool // a field at any depth
}

func historyLayoutOf(p *shadow.Plan) historyLayout {
	isRenamed := func(f *shadow.Field) bool { return f.Label != f.Name }
	return historyLayout{p, findField(p, isRenamed, make(map[*shadow.Plan]bool)) != ""}
}

// Label implements journal.Layout.
func (l historyLayout) Label(path string) string {
	if l.renamed {
		path, _ = l.plan.LabelPath(path)
	}
	return path
}

// Relabel implements journal.Layout.
func (l historyLayout) Relabel(rec journal.Record) journal.Record {
	if !l.renamed {
		return rec
	}
	rec.Changes, rec.Items = slices.Clone(rec.Changes), slices.Clone(rec.Items)
	for i := range rec.Changes {
		c := &rec.Changes[i]
		path, p := l.plan.LabelPath(c.Path)
		c.Path, c.Before, c.After = path, appendLabeled(nil, p, c.Before), appendLabeled(nil, p, c.After)
	}
	for i := range rec.Items {
		rec.Items[i].Path = l.Label(rec.Items[i].Path)
	}
	return rec
}

// appendLabeled appends a stored value with the current names of its members. The value may be of an
// older type, so parts that do not fit p stay as they are. p may be nil.
func appendLabeled(b []byte, p *shadow.Plan, value []byte) []byte {
	parts := codec.Split(value)
	switch {
	case p == nil || len(parts) == 0:
		return append(b, value...)
	case p.Form == shadow.FormPointer:
		return appendLabeled(b, p.Elem, value)
	}
	b = append(b, value[0])
	for i, part := range parts {
		if i > 0 {
			b = append(b, ',')
		}
		if index, isField := p.ByName[part.Name]; isField {
			f := &p.Fields[index]
			b = appendLabeled(codec.AppendName(b, f.Label), f.Plan, part.Value)
		} else {
			b = appendLabeled(append(b, part.Prefix...), p.Elem, part.Value)
		}
	}
	return append(b, value[len(value)-1])
}

// Paths implements journal.Layout. The paths have no indexes or keys.
func (l historyLayout) Paths() (recorded, omitted []string) {
	var visit func(p *shadow.Plan, prefix string, marked bool, outer []*shadow.Plan)
	visit = func(p *shadow.Plan, prefix string, marked bool, outer []*shadow.Plan) {
		if p == nil || slices.Contains(outer, p) { // a recursive type
			return
		}
		outer = append(outer, p)
		visit(p.Elem, prefix, marked, outer)
		for i := range p.Fields {
			f := &p.Fields[i]
			switch path := prefix + f.Name; {
			case !f.Secret && (marked || f.History):
				recorded = append(recorded, path)
				visit(f.Plan, path+".", true, outer)
			case f.Plan.Form == shadow.FormStruct:
				visit(f.Plan, path+".", false, outer)
			default:
				omitted = append(omitted, path)
			}
		}
	}
	visit(l.plan, "", false, nil)
	return recorded, omitted
}
