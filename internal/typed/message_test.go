// SPDX-License-Identifier: MIT

package typed

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/troupe-go/troupe/internal/protomsg/testpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/nextpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/internal/show"
)

func typeIn[T any](text string) (value T, err error) {
	err = Text(reflect.ValueOf(&value).Elem(), text)
	return value, err
}

func TestJSONOfProtobuf(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, m := range []proto.Message{new(openpb.Bag), new(opaquepb.Bag), new(nextpb.Item)} {
		for i := range 300 {
			testpb.Mutate(r, m.ProtoReflect(), "", "李")
			for _, name := range []string{"odds", "opened"} { // NaN, and times out of range
				if f := m.ProtoReflect().Descriptor().Fields().ByJSONName(name); f != nil {
					m.ProtoReflect().Clear(f)
				}
			}
			data, err := protojson.MarshalOptions{AllowPartial: true, UseProtoNames: i%2 == 0, EmitUnpopulated: i%3 == 0}.Marshal(m)
			require.NoError(t, err)
			got := reflect.New(reflect.TypeOf(m)).Elem()
			require.NoError(t, Text(got, string(data)), string(data))
			require.True(t, proto.Equal(m, got.Interface().(proto.Message)), "%s was read as %v", data, got)
		}
	}
}

func TestTypedMessages(t *testing.T) {
	want := &openpb.Bag{Best: &openpb.Item{Rarity: 1, Sort: &openpb.Item_Potion{Potion: "a"}}, Opened: &timestamppb.Timestamp{Seconds: 60}}
	for _, text := range []string{
		`{"best":{"rarity":"RARE","potion":"a"},"opened":"1970-01-01T00:01:00Z"}`,
		`{"Best":{"Rarity":1,"Sort":{"Potion":"a"}},"Opened":{"Seconds":60}}`,
		`{"best":{"Rarity":"rare","Attack":"","MaxUses":"","Potion":"a"},"opened":{"seconds":60}}`,
	} {
		got, err := typeIn[*openpb.Bag](text)
		require.NoError(t, err)
		require.True(t, proto.Equal(want, got), text)
	}
	for text, problem := range map[string]string{
		`{"best":{"attack":1,"potion":"hush"}}`: "best: attack and potion belong to one oneof",
		`{"best":{"rarity":"hush"}}`:            "one of COMMON, RARE",
		`{"best":{"id":""}}`:                    "best: id: want int64",
		`{"name":"hush","Name":"a"}`:            "given twice",
		`{"nam":"hush"}`:                        "the members are name, items",
		`{"opened":"hush"}`:                     "2026-01-31T18:30:00Z",
		`{"best":"hush"}`:                       "a JSON object",
	} {
		_, err := typeIn[*opaquepb.Bag](text)
		require.ErrorContains(t, err, problem)
		require.NotContains(t, err.Error(), "hush")
	}
	rarity, _ := typeIn[openpb.Rarity]("RARE")
	grade, _ := typeIn[nextpb.Grade]("fine")
	at, _ := typeIn[*timestamppb.Timestamp]("1970-01-01T00:00:01Z")
	require.Equal(t, []int64{1, 1, 1}, []int64{int64(rarity), int64(grade), at.GetSeconds()})
}

func TestShowAndEditMessages(t *testing.T) {
	const shown = `{"Id":7,"Sort":{"Attack":3},"Rarity":0,"MaxUses":null}`
	for _, m := range []proto.Message{new(openpb.Bag), new(opaquepb.Bag)} {
		v := reflect.ValueOf(m).Elem()
		show.JSON(m, 1000)
		require.True(t, v.IsZero(), "a document that is not loaded would seem changed")
		require.NoError(t, Text(v, `{"worn":[`+shown+`]}`))
		path, err := Resolve(v.Type(), []string{"Worn", "0", "Sort", "Attack"})
		require.NoError(t, err)
		copied := copyOf(v)
		path.SetInCopy(copied, reflect.ValueOf(int32(4)))
		require.EqualValues(t, 4, path.Get(copied).Int())
		require.Contains(t, string(show.JSON(m, 1000)), `"Worn":[`+shown+`]`)
		path.Set(v, reflect.ValueOf(int32(5)))
		require.EqualValues(t, 5, path.Get(v).Int())
	}
}
