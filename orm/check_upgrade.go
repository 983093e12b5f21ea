// SPDX-License-Identifier: MIT

package orm

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm/internal/codec"
)

// An upgradeProbe finds the fields that an upgrade function ignores. It calls the function again with other values
// in one field. If the result stays the same for all documents, the upgrade drops that field's values. The probing
// of a field ends at the first document whose result changes.
type upgradeProbe struct {
	typ  *Type
	from int
	root probedField

	found []*probedField // the fields that have spans in the current document
}

// A probedField is a field of the old version, at one path.
type probedField struct {
	path   string
	plan   *shadow.Plan // nil if the upgrade works on JSON; only top-level members are probed then
	zero   []byte       // the encoded zero value
	parent *probedField
	fields map[string]*probedField // of its struct, or of its elements

	used    bool // the upgrade's result depends on the field
	ignored problemCount
	spans   [][]byte // the field's non-zero values, as subslices of the current document
}

func newUpgradeProbe(typ *Type, from int) *upgradeProbe {
	p := &upgradeProbe{typ: typ, from: from}
	p.root = probedField{plan: typ.upgrades[from].old, used: true, fields: make(map[string]*probedField)}
	if p.root.plan != nil {
		p.addFields(&p.root, nil)
	}
	return p
}

// addFields adds the fields below parent. It does not descend into a recursive struct.
func (p *upgradeProbe) addFields(parent *probedField, outer []*shadow.Plan) {
	plan := codec.Innermost(parent.plan)
	if plan == nil || slices.Contains(outer, plan) {
		return
	}
	for _, f := range plan.Fields {
		if f.Plan.Type == reflect.TypeFor[Outbox]() {
			continue
		}
		zero, _ := p.typ.codec.Append(nil, f.Plan, reflect.New(f.Plan.Type).UnsafePointer()) // a zero value has no cycle
		child := &probedField{path: parent.elemPath() + "." + f.Name, plan: f.Plan, zero: zero, parent: parent, fields: make(map[string]*probedField)}
		// The library copies an Outbox itself, so only the other fields of the enclosing struct are probed.
		child.used = outboxPathOf(f.Plan) != nil
		parent.fields[f.Name] = child
		p.addFields(child, append(outer, plan))
	}
}

func (f *probedField) elemPath() string {
	path := f.path
	for p := f.plan; p.Elem != nil; p = p.Elem {
		if p.Form != shadow.FormPointer {
			path += "[]"
		}
	}
	return path
}

// observe probes one document, which the upgrade has converted to result.
func (p *upgradeProbe) observe(key string, data, result []byte) {
	p.found = p.found[:0]
	if p.root.plan == nil {
		p.collectMembers(data)
	} else {
		p.collect(&p.root, p.root.plan, data)
	}
	for _, f := range p.found { // a parent precedes its fields
		if f.parent.used {
			f.used = p.typ.upgrades[p.from].dependsOn(data, result, f.spans, f.zero)
		}
		f.ignored.add(key)
		f.spans = nil
	}
}

// collect records the values of those fields below parent that are not known to be used.
func (p *upgradeProbe) collect(parent *probedField, plan *shadow.Plan, value []byte) {
	if parent.fieldsUsed() {
		return
	}
	if plan.Form == shadow.FormPointer {
		plan = plan.Elem
	}
	for _, part := range codec.Split(value) {
		if plan.Form != shadow.FormStruct {
			p.collect(parent, plan.Elem, part.Value)
		} else if f := parent.fields[part.Name]; f != nil {
			p.note(f, part.Value)
			p.collect(f, f.plan, part.Value)
		}
	}
}

// collectMembers is collect for an upgrade without a frozen struct.
func (p *upgradeProbe) collectMembers(data []byte) {
	outbox, _ := findOutbox(data)
	for _, member := range codec.Members(data) {
		if len(outbox) > 0 && member.Name == outbox[0] || slices.Contains(p.typ.plan.Removed, member.Name) {
			continue
		}
		if p.root.fields[member.Name] == nil && len(p.root.fields) < maxCheckProblems {
			p.root.fields[member.Name] = &probedField{path: member.Name, zero: []byte("null"), parent: &p.root}
		}
		if f := p.root.fields[member.Name]; f != nil {
			p.note(f, member.Value)
		}
	}
}

func (p *upgradeProbe) note(f *probedField, value []byte) {
	isPointer := f.plan != nil && f.plan.Form == shadow.FormPointer // a pointer to zero is a value
	if f.used || bytes.Equal(value, f.zero) || isZeroJSON(value) && !isPointer {
		return
	}
	if len(f.spans) == 0 {
		p.found = append(p.found, f)
	}
	f.spans = append(f.spans, value)
}

// fieldsUsed reports whether nothing below f remains to be probed.
func (f *probedField) fieldsUsed() bool {
	for _, child := range f.fields {
		if !child.used || !child.fieldsUsed() {
			return false
		}
	}
	return true
}

// problems returns the outermost fields that have values, and that no result depends on.
func (p *upgradeProbe) problems() (found []CheckProblem) {
	where := "the frozen struct"
	if p.root.plan == nil {
		where = "the current struct"
	}
	var visit func(f *probedField)
	visit = func(f *probedField) {
		if !f.used && f.ignored.Documents > 0 {
			problem := f.ignored.CheckProblem
			problem.Field = strings.TrimPrefix(f.path, ".")
			problem.Cause = fmt.Sprintf("the upgrade from version %d does not use it; copy it, or declare it with removed= in %s", p.from, where)
			found = append(found, problem)
			return
		}
		for _, child := range f.fields {
			visit(child)
		}
	}
	visit(&p.root)
	return found
}
