// SPDX-License-Identifier: MIT

package show

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
)

// Matches reports whether v is still the value that seen, a result of Value, describes. It does not compare
// the fields and entries that seen omits. Lists must have the same length.
func Matches(v reflect.Value, seen json.RawMessage) bool {
	var before, now any
	whole := writer{room: maxMatched, most: math.MaxInt, scans: math.MaxInt}
	whole.value(v, 0)
	return json.Unmarshal(seen, &before) == nil && json.Unmarshal(whole.b, &now) == nil && matches(before, now)
}

// maxMatched bounds the JSON that Matches writes. The rest of a larger value matches nothing.
const maxMatched = 8 << 20

func matches(before, now any) bool {
	switch before := before.(type) {
	case map[string]any:
		members, ok := now.(map[string]any)
		for name, was := range before {
			is, exists := members[name]
			same := exists && matches(was, is)
			if !same && name != "…" {
				return false
			}
		}
		return ok
	case []any:
		elements, ok := now.([]any)
		if last := len(before) - 1; last >= 0 && before[last] == fmt.Sprintf("… %d more", len(elements)-last) {
			return len(elements) > last && slices.EqualFunc(before[:last], elements[:last], matches)
		}
		return ok && slices.EqualFunc(before, elements, matches)
	}
	return before == now
}
