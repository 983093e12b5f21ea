// SPDX-License-Identifier: MIT

package txn

// Selection names the stored actors of a kind that match all filters. Jobs store it.
type Selection struct {
	Kind string
	// Document is the name of the document type that is searched.
	Document string
	Filters  []Filter
}

// Filter compares an indexed field with a value.
type Filter struct {
	Path string
	Op   uint8 // an orm.Op
	// Value is the column's value as text. Shown is the whole filter as an operator would type it.
	Value, Shown string
}
