// SPDX-License-Identifier: MIT

package protomsg_test

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/protomsg/testpb"
)

// hero returns a message that has the given declarations, and holds itself in a field, a list, a map and a group.
func hero(t *testing.T, declarations, value string) proto.Message {
	t.Helper()
	var file descriptorpb.FileDescriptorProto
	require.NoError(t, prototext.Unmarshal([]byte(`name: "hero.proto" syntax: "editions" edition: EDITION_2023 message_type {
		name: "Hero" `+declarations+`
		field {name: "child" number: 10 type: TYPE_MESSAGE type_name: "Hero"}
		field {name: "list" number: 11 type: TYPE_MESSAGE type_name: "Hero" label: LABEL_REPEATED}
		field {name: "named" number: 12 type: TYPE_MESSAGE type_name: "NamedEntry" label: LABEL_REPEATED}
		field {name: "group" number: 13 type: TYPE_MESSAGE type_name: "Hero" options {features {message_encoding: DELIMITED}}}
		nested_type {
			name: "NamedEntry" options {map_entry: true}
			field {name: "key" number: 1 type: TYPE_STRING} field {name: "value" number: 2 type: TYPE_MESSAGE type_name: "Hero"}
		}}`), &file))
	desc, err := protodesc.NewFile(&file, nil)
	require.NoError(t, err)
	m := dynamicpb.NewMessage(desc.Messages().Get(0))
	require.NoError(t, prototext.Unmarshal([]byte(value), m))
	return m
}

// atEachDepth returns a value of hero in each place that can hold it.
func atEachDepth(value string) []string {
	return []string{
		value, "child {" + value + "}", "list {} list {" + value + "}", `named {key: "a" value {` + value + "}}", "group {child {" + value + "}}",
	}
}

func transfer(t *testing.T, from, to proto.Message) error {
	t.Helper()
	data, err := protomsg.Marshal(from)
	require.NoError(t, err)
	return protomsg.Unmarshal(data, to)
}

func TestOlderVersionKeepsOrRefusesEachValue(t *testing.T) {
	const repeated = " label: LABEL_REPEATED"
	for _, c := range []struct{ older, newer, kept, refused string }{
		{"INT32", "INT64", "a: -2147483648", "a: 3000000000"},
		{"UINT32", "INT64", "a: 4294967295", "a: -1"},
		{"SINT32", "SINT64", "a: -2147483648", "a: 2147483648"},
		{"BOOL", "INT32", "a: 1", "a: 2"},
		{"INT32" + repeated, "INT64" + repeated, "a: [1, -2]", "a: [1, 3000000000]"},
		{"INT32", "INT32" + repeated, "", "a: [1, 2]"},
		{"FLOAT", "FLOAT" + repeated, "", "a: [1]"},
		{"STRING", "STRING" + repeated, `a: "x"`, `a: ["x", "y"]`},
		{`MESSAGE type_name: "Hero"`, `MESSAGE type_name: "Hero"` + repeated, "a {}", "a {} a {}"},
	} {
		older, newer := `field {name: "a" number: 1 type: TYPE_`+c.older+"}", `field {name: "a" number: 1 type: TYPE_`+c.newer+"}"
		for _, value := range atEachDepth(c.refused) {
			require.ErrorContains(t, transfer(t, hero(t, newer, value), hero(t, older, "")), "Hero.a", "%s as %s", value, c.older)
		}
		for _, value := range atEachDepth(c.kept) {
			written, between := hero(t, newer, value), hero(t, older, "")
			read := written.ProtoReflect().New().Interface()
			require.NoError(t, transfer(t, written, between))
			require.NoError(t, transfer(t, between, read))
			require.True(t, proto.Equal(written, read), "%v became %v", written, read)
		}
	}
}

func TestKnownCaseOfOneofReplacesUnknownCase(t *testing.T) {
	const older = `oneof_decl {name: "job"} field {name: "mine" number: 1 type: TYPE_INT32 oneof_index: 0}`
	const newer = older + ` field {name: "fish" number: 2 type: TYPE_INT32 oneof_index: 0}`
	for _, path := range [][2]string{{"", ""}, {"child {", "}"}, {"group {child {", "}}"}} {
		fish, mine := path[0]+"fish: 1"+path[1], path[0]+"mine: 7"+path[1]
		between, want := hero(t, older, ""), hero(t, newer, mine)
		require.NoError(t, transfer(t, hero(t, newer, fish), between))
		change := between.ProtoReflect().New().Interface()
		require.NoError(t, prototext.Unmarshal([]byte(mine), change))
		proto.Merge(between, change)

		read := want.ProtoReflect().New().Interface()
		require.NoError(t, transfer(t, between, read))
		require.True(t, proto.Equal(want, read), "got %v", read)
		require.NoError(t, transfer(t, between, hero(t, older, "")))
	}
}

// A client can send any field with any wire type. The stored message must load again.
func TestEveryAcceptedMessageLoads(t *testing.T) {
	for typ, value := range map[protowire.Type]string{protowire.BytesType: "\x02\x01\x02", protowire.Fixed32Type: "abcd", protowire.VarintType: "\xff\xff\xff\xff\x7f"} {
		field := append(protowire.AppendTag(nil, 1, typ), value...)
		var received, loaded wrapperspb.Int32Value
		require.NoError(t, proto.Unmarshal(append(field, field...), &received))
		require.NoError(t, transfer(t, &received, &loaded))
		require.Equal(t, received.GetValue(), loaded.GetValue())
	}
	r, written := rand.New(rand.NewPCG(1, 2)), new(structpb.Struct)
	for range 300 {
		testpb.Mutate(r, written.ProtoReflect(), "", "a")
		read := new(structpb.Struct)
		require.NoError(t, transfer(t, written, read))
		require.True(t, proto.Equal(written, read))
	}
}
