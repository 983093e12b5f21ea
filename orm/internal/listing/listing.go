// SPDX-License-Identifier: MIT

// Package listing recognizes a store's tables and columns among those of a database, for orm.Store.ListTables.
package listing

import (
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

const columnPrefix = "ix_"

// isName reports whether a store can have created a name. Such a name is safe in a statement.
func isName(name string) bool {
	return name != "" && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_") == ""
}

// Tables returns the names of the tables that have a prefix, without that prefix and in order. It ignores the
// case of the prefix, as some servers do, so the caller must check that each table exists.
func Tables(inDatabase []string, prefix string) (names []string) {
	for _, full := range inDatabase {
		hasPrefix := len(full) > len(prefix) && strings.EqualFold(full[:len(prefix)], prefix)
		if hasPrefix && isName(full[len(prefix):]) {
			names = append(names, full[len(prefix):])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// IsColumn reports whether a name is that of an index column.
func IsColumn(name string) bool { return strings.HasPrefix(name, columnPrefix) && isName(name) }

// Column describes an index column whose field is unknown.
func Column(name string, kind orm.ColumnKind) orm.Column {
	return orm.Column{Name: name, Path: strings.TrimPrefix(name, columnPrefix), Kind: kind}
}
