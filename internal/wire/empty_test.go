// SPDX-License-Identifier: MIT

package wire_test

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	prim "github.com/troupe-go/troupe/wire"
)

// FuzzEmpty compares the codec that generated code shares with the reflective one.
func FuzzEmpty(f *testing.F) {
	for _, seed := range []string{"", "\x08\x01", "\x12\x02hi\x1d1234", "\x00", "\x08", "\x08\x80", "\x12\x05hi", "\x0b", "\x0f", "\x80"} {
		f.Add([]byte(seed))
	}
	codec := codecFor(f, prim.Empty{})
	f.Fuzz(func(t *testing.T, b []byte) {
		var empty prim.Empty
		want := codec.Parse(b, reflect.ValueOf(&empty).Elem())
		require.Equal(t, want, prim.ParseEmpty(b, &empty))
		require.Equal(t, b, prim.AppendEmpty(b, &empty))
	})
}
