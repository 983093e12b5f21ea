// SPDX-License-Identifier: MIT

package wire

// Empty is the arguments of a handler without parameters, and the reply of a handler that returns only an error.
type Empty struct{}

// AppendEmpty returns b, because the encoding of Empty has no bytes.
func AppendEmpty(b []byte, _ *Empty) []byte { return b }

// ParseEmpty checks that b is a valid message. It skips all fields, which a newer build may have added.
func ParseEmpty(b []byte, _ *Empty) error {
	if len(b) > MaxBytes {
		return ErrTooLarge
	}
	for i := 0; i < len(b); {
		tag, _, next := Next(b, i)
		i = SkipAt(b, next, tag, 0)
		if i < 0 {
			return Cause(tag, i)
		}
	}
	return nil
}
