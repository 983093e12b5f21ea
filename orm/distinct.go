// SPDX-License-Identifier: MIT

package orm

import "slices"

// Distinct returns types without repeated declarations: of those with the same name and Go type, it
// keeps the first. Use it to combine the document types of several packages for Config.Types.
// Conflicting declarations remain, so that Open reports them.
func Distinct(types []*Type) []*Type {
	var distinct []*Type
	for _, t := range types {
		if !slices.ContainsFunc(distinct, func(d *Type) bool { return d.name == t.name && d.goType == t.goType }) {
			distinct = append(distinct, t)
		}
	}
	return distinct
}
