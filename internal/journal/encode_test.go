// SPDX-License-Identifier: MIT

package journal

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestEncodeRecord fills the fields by reflection, so it also fails if EncodeRecord lacks a new field.
func TestEncodeRecord(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		var rec Record
		fill(t, reflect.ValueOf(&rec).Elem(), random)
		var want strings.Builder
		out := json.NewEncoder(&want)
		out.SetEscapeHTML(false)
		require.NoError(t, out.Encode(rec))
		require.Equal(t, want.String(), string(EncodeRecord(&rec))+"\n")
	}
}

func fill(t *testing.T, v reflect.Value, random *rand.Rand) {
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	switch p := v.Addr().Interface().(type) {
	case *string:
		*p = pick("", "Gold", "<&>\x7f", `Items["a"]`, `a\b`, "\n\x00", "金\u2028", "\xff", strings.Repeat("x", 600))
	case *json.RawMessage:
		*p = json.RawMessage(pick("", "null", "12", `{"a":["<"]}`))
	case *bool:
		*p = random.IntN(2) == 0
	case *int:
		*p = random.IntN(3)
	case *time.Time:
		if random.IntN(3) > 0 {
			*p = time.UnixMicro(random.Int64N(1 << 55)).UTC()
		}
	default:
		if v.Kind() == reflect.Slice {
			n := random.IntN(4)
			v.Set(reflect.MakeSlice(v.Type(), n, n))
			for i := range n {
				fill(t, v.Index(i), random)
			}
			return
		}
		require.Equal(t, reflect.Struct, v.Kind())
		for i := range v.NumField() {
			fill(t, v.Field(i), random)
		}
	}
}
