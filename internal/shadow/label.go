// SPDX-License-Identifier: MIT

package shadow

import "strings"

// LabelPath returns the path of a Change below the struct p with the Label of each field, and the plan
// of the value there. path may name a field by Name or by Label. From the first part that p does not
// have, the path is returned unchanged, and the plan is nil.
func (p *Plan) LabelPath(path string) (string, *Plan) {
	var labeled strings.Builder
	rest := "." + path
	for rest != "" && p != nil {
		_, _, afterKey, isKey := cutKey(rest)
		field, afterField := p.cutField(rest)
		switch {
		case p.Form == FormPointer:
			p = p.Elem
		case field != nil:
			labeled.WriteString("." + field.Label)
			p, rest = field.Plan, afterField
		case isKey:
			labeled.WriteString(strings.TrimSuffix(rest, afterKey))
			p, rest = p.Elem, afterKey
		default:
			p = nil
		}
	}
	return (labeled.String() + rest)[1:], p
}

// cutField splits ".field" from a path. It takes the longest match, since a name may contain a dot.
func (p *Plan) cutField(path string) (found *Field, rest string) {
	rest = path
	for i := range p.Fields {
		f := &p.Fields[i]
		for _, name := range [...]string{f.Name, f.Label} {
			after, ok := strings.CutPrefix(path, "."+name)
			if ok && (after == "" || after[0] == '.' || after[0] == '[') && len(after) < len(rest) {
				found, rest = f, after
			}
		}
	}
	return found, rest
}
