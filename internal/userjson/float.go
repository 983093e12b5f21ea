// SPDX-License-Identifier: MIT

// NaN and the infinities, which encoding/json refuses. Marshal writes them as strings, as documents do. Both
// directions first try without this, so all other values keep their form and their cost.

package userjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"slices"
)

// isNonFinite reports whether encoding/json has refused NaN or an infinity.
func isNonFinite(err error) bool {
	if err == nil {
		return false
	}
	unsupported, ok := errors.AsType[*json.UnsupportedValueError](err)
	return ok && slices.Contains([]string{"NaN", "+Inf", "-Inf"}, unsupported.Str)
}

// nameOf returns the JSON of NaN or an infinity.
func nameOf(f float64) []byte {
	switch {
	case math.IsNaN(f):
		return []byte(`"NaN"`)
	case f > 0:
		return []byte(`"Infinity"`)
	}
	return []byte(`"-Infinity"`)
}

// mayNameFloat reports whether data may contain a result of nameOf.
func mayNameFloat(data []byte) bool {
	return bytes.Contains(data, []byte(`"NaN"`)) || bytes.Contains(data, []byte(`Infinity"`))
}
