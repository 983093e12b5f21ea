// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/runtime/protoimpl"
	"google.golang.org/protobuf/types/descriptorpb"
)

func TestUnknownLayoutOfMessageIsRefused(t *testing.T) {
	with := func(name string, typ reflect.Type) reflect.Type {
		return reflect.StructOf([]reflect.StructField{{Name: name, PkgPath: "game", Type: typ}})
	}
	require.NoError(t, checkLayout(reflect.TypeFor[descriptorpb.FieldOptions]()))
	require.NoError(t, checkLayout(with("addedByPlugin", reflect.TypeFor[int]())))
	require.ErrorContains(t, checkLayout(with("unknownFields", reflect.TypeFor[*[]byte]())), "unknownFields")
	require.ErrorContains(t, checkLayout(with("extensions", reflect.TypeFor[*protoimpl.ExtensionFieldV1]())), "extensions")
}
