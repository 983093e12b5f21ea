// SPDX-License-Identifier: MIT

package txn

import "reflect"

// Selection names the stored actors of a kind that match all filters. Jobs store it.
type Selection struct {
	Kind string
	// Document is the name of the document type that the filters apply to.
	Document string
	Filters  []Filter
	// Types are the document types of the kind in this version of the program.
	Types []reflect.Type `orm:"-" troupe:"-"`
}

// Filter compares an indexed field with a value.
type Filter struct {
	Path string
	Op   uint8 // an orm.Op
	// Value is the column's value as text. Shown is the whole filter as an operator would type it.
	Value, Shown string
}
