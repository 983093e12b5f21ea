// SPDX-License-Identifier: MIT

package codec

import (
	"fmt"
	"strings"
)

// Error is why a value cannot be encoded or decoded. The functions of this package return it as a
// concrete type, because their callers convert it to an orm.FieldError.
type Error struct {
	// Path leads to the value, as in ".Bag[3].Name". It is empty for the outermost value.
	Path    string
	Problem string
}

func (e *Error) Error() string { return e.Path + ": " + e.Problem }

func refuse(format string, args ...any) *Error {
	return &Error{Problem: fmt.Sprintf(format, args...)}
}

// maxPathBytes bounds the path in an error: that of a cycle has a thousand steps.
const maxPathBytes = 200

// Under puts prefix before the path, and returns e.
func (e *Error) Under(prefix string) *Error {
	e.Path = prefix + e.Path
	if len(e.Path) > maxPathBytes {
		e.Path = strings.ToValidUTF8(e.Path[:maxPathBytes-len("...")], "") + "..."
	}
	return e
}
