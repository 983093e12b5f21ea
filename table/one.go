// SPDX-License-Identifier: MIT

package table

// One is a table with exactly one row R and no key, such as a game's constants. Its sheet usually
// has the option vertical. Like [Of], it never changes after it is loaded.
type One[R any] struct{ rows Of[struct{}, R] }

// Get returns the row. It does not allocate.
func (t *One[R]) Get() (row R) {
	if len(t.rows.rows) > 0 {
		return t.rows.rows[0]
	}
	return row
}

// Errorf returns an error with the place of a cell, like [Of.Errorf].
func (t *One[R]) Errorf(column, format string, args ...any) error {
	return t.rows.Errorf(struct{}{}, column, format, args...)
}

func (t *One[R]) store() store { return &t.rows }
