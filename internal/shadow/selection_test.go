// SPDX-License-Identifier: MIT

package shadow

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/protomsg/testpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
)

// applyUpdate does what a game's client would do.
func applyUpdate(m proto.Message, u Update) {
	v := reflect.ValueOf(m).Elem()
	name, rest, isNested := strings.Cut(u.Field, ".")
	fields := protomsg.Of(v.Type()).Fields
	f := fields[slices.IndexFunc(fields, func(f *protomsg.Field) bool { return f.Name == name })]
	switch {
	case isNested:
		applyUpdate(f.Get(v).Interface().(proto.Message), Update{Field: rest, Key: u.Key, Value: u.Value})
	case u.Key != nil:
		m.ProtoReflect().Mutable(f.Desc)
		f.Get(v).SetMapIndex(reflect.ValueOf(u.Key), reflect.ValueOf(u.Value))
	case u.Value == nil:
		m.ProtoReflect().Clear(f.Desc)
	default:
		f.Set(v, reflect.ValueOf(u.Value))
	}
}

func TestUpdatesRebuildAMessage(t *testing.T) {
	for _, m := range []proto.Message{new(openpb.Bag), new(opaquepb.Bag)} {
		r, v, mirror := rand.New(rand.NewPCG(1, 2)), reflect.ValueOf(m), proto.Clone(m)
		s, err := Select(v.Type().Elem())
		require.NoError(t, err)
		copied := reflect.New(v.Type().Elem()).UnsafePointer()
		for range 2000 {
			testpb.Mutate(r, m.ProtoReflect(), "", "a")
			updates, err := s.Advance(v.UnsafePointer(), copied)
			require.NoError(t, err)
			require.LessOrEqual(t, len(updates), 3, "the entries of a cleared map")
			for _, u := range updates {
				applyUpdate(mirror, u)
			}
			require.True(t, proto.Equal(m, mirror), "%v led to %v, want %v", updates, mirror, m)
			mirror = proto.Clone(mirror)
		}
	}
}

func TestSelectionOmitsACycle(t *testing.T) {
	var state, copied struct {
		Item *openpb.Item `live:"all"`
		Gold int          `live:"all"`
	}
	s, err := Select(reflect.TypeOf(state))
	require.NoError(t, err)
	state.Item, state.Gold = new(openpb.Item), 1
	state.Item.Sort = &openpb.Item_Gem{Gem: state.Item}
	updates, err := s.Advance(unsafe.Pointer(&state), unsafe.Pointer(&copied))
	require.ErrorContains(t, err, "cycle")
	require.Equal(t, []Update{{Field: "Gold", Value: 1, Who: "all"}}, updates)
}

func TestMalformedTagIsRefused(t *testing.T) {
	inner := reflect.StructOf([]reflect.StructField{{Name: "Answer", Type: reflect.TypeFor[string](), Tag: `live: "-"`}})
	for _, held := range []reflect.Type{inner, reflect.SliceOf(inner), reflect.PointerTo(inner)} {
		outer := reflect.StructOf([]reflect.StructField{{Name: "Quiz", Type: held, Tag: `live:"all,whole"`}})
		_, err := CompileSight(outer)
		require.ErrorContains(t, err, ".Answer: malformed struct tag")
		_, err = Select(outer)
		require.ErrorContains(t, err, ".Answer: malformed struct tag")
	}
}
