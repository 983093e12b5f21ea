// SPDX-License-Identifier: MIT

package table

import (
	"errors"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
)

// Lists returns the choices for flow.Config.Lists: for each named key type, the rows of its table in
// [Set.Active]. Join the tables before opening the charts, so that charts can use applied rows.
//
// The set then refuses a version or a rollback that lacks a row which the node's charts use. Until
// the node starts, the choices also have the built-in rows, so that the charts of a new build open
// while an older version of the tables is applied.
func (s *Set[T]) Lists() []flow.List {
	s.listed.Store(true)
	return s.lists(func(t *tableType) []flow.Choice {
		active := s.versionFor(nil)
		list := choices(t, t.in(active.value()))
		if active == s.builtIn || s.node.Health().State != "new" {
			return list
		}
		builtIn := choices(t, t.in(s.builtIn.value()))
		known := make(map[flow.Choice]bool, len(list))
		for _, c := range list {
			known[c] = true
		}
		return append(list, slices.DeleteFunc(builtIn, func(c flow.Choice) bool { return known[c] })...)
	})
}

func (s *Set[T]) lists(choices func(*tableType) []flow.Choice) (lists []flow.List) {
	for _, t := range s.builtIn.schema.tables {
		if t.ownsKey {
			lists = append(lists, flow.List{Type: t.key.elem.String(), Choices: func() []flow.Choice { return choices(t) }})
		}
	}
	return lists
}

// checkCharts refuses tables that lack a row which a chart uses.
func (s *Set[T]) checkCharts(v *version[T]) error {
	charts, ok := troupe.Service[*flow.Charts](s.node)
	if !ok || !s.listed.Load() {
		return nil
	}
	var errs []error
	for _, p := range charts.CheckLists(s.lists(func(t *tableType) []flow.Choice { return choices(t, t.in(v.value())) })) {
		errs = append(errs, fmt.Errorf("a chart is invalid with these tables: %s", p))
	}
	if errs == nil {
		return nil
	}
	return problemsOf(errors.Join(errs...))
}

func choices(t *tableType, rows store) []flow.Choice {
	list, uses := make([]flow.Choice, rows.Len()), map[string]int{}
	for i := range list {
		key := rows.row(i).FieldByIndex(t.key.index)
		list[i] = flow.Choice{Value: formatPlain(key), Name: format(key)}
		if t.label != nil {
			if label := format(rows.row(i).FieldByIndex(t.label.index)); label != "" {
				list[i].Name = label
			}
		}
		if uses[list[i].Value]++; list[i].Name != list[i].Value {
			uses[list[i].Name]++
		}
	}
	for i, c := range list { // a chart may use the name, so it must identify the row
		if uses[c.Name] > 1 && c.Name != c.Value {
			list[i].Name += " (" + c.Value + ")"
		}
	}
	return list
}
