// SPDX-License-Identifier: MIT

package wire_test

import (
	"math/rand/v2"
	"reflect"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/troupe-go/troupe/internal/protomsg/testpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/internal/wire"
)

type screened struct {
	Number   int64
	Text     string
	Optional *string
	Pair     [2]string
	List     []screened
	Names    map[string]*screened
	When     time.Time
	Ignored  string `troupe:"-"`
}

// fill sets one random field, at any depth.
func (s *screened) fill(r *rand.Rand, text string) {
	switch r.IntN(6) {
	case 0:
		s.Text = text
	case 1:
		s.Optional = &text
	case 2:
		s.Pair[r.IntN(2)] = text
	case 3:
		s.List = append(s.List, screened{Number: 300}, screened{})
		s.List[1].fill(r, text)
	case 4:
		s.Names = map[string]*screened{text: nil}
	default:
		s.Names = map[string]*screened{"a": {}}
		s.Names["a"].fill(r, text)
	}
}

// screenOf returns what the screen and the parser say about a value.
func screenOf[T any](t *testing.T, value T) (doubted, refused bool) {
	t.Helper()
	codec, err := new(wire.Cache).For(reflect.TypeFor[T]())
	require.NoError(t, err)
	err = codec.Parse(codec.Append(nil, reflect.ValueOf(value)), reflect.ValueOf(new(T)).Elem())
	return codec.MayBeRefused(unsafe.Pointer(&value)), err != nil
}

func TestScreenFindsExactlyTheInvalidText(t *testing.T) {
	codec, err := new(wire.Cache).For(reflect.TypeFor[screened]())
	require.NoError(t, err)
	for seed := range uint64(200) {
		var cut, repaired, got screened
		cut.fill(rand.New(rand.NewPCG(seed, 0)), "七海"[:4])
		repaired.fill(rand.New(rand.NewPCG(seed, 0)), "七\uFFFD")
		require.True(t, codec.MayBeRefused(unsafe.Pointer(&cut)), "seed %d", seed)
		repaired.Ignored = "\xff"
		require.False(t, codec.MayBeRefused(unsafe.Pointer(&repaired)), "seed %d", seed)

		valid := codec.ReplaceInvalidText(codec.Append(nil, reflect.ValueOf(cut)))
		require.NoError(t, codec.Parse(valid, reflect.ValueOf(&got).Elem()))
		require.Equal(t, codec.Append(nil, reflect.ValueOf(repaired)), valid, "seed %d", seed)
	}
}

func TestScreenDoubtsEveryRefusedValue(t *testing.T) {
	refusals := 0
	check := func(doubted, refused bool) {
		t.Helper()
		require.True(t, doubted || !refused)
		if refused {
			refusals++
		}
	}
	deep, list := screened{}, new(structpb.ListValue)
	for range 70 {
		deep, list = screened{List: []screened{deep}}, &structpb.ListValue{Values: []*structpb.Value{structpb.NewListValue(list)}}
		check(screenOf(t, deep))
		check(screenOf(t, list))
	}
	check(screenOf(t, screened{When: time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC)}))
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		open, opaque, value := new(openpb.Item), new(opaquepb.Item), new(structpb.Value)
		testpb.Mutate(r, open.ProtoReflect(), "a", "\xff")
		testpb.Mutate(r, opaque.ProtoReflect(), "a", "\xff")
		testpb.Mutate(r, value.ProtoReflect(), "a", "\xff")
		check(screenOf(t, open))
		check(screenOf(t, opaque))
		doubted, refused := screenOf(t, value)
		require.Equal(t, refused, doubted, "%v", value)
	}
	require.Greater(t, refusals, 60)
}

func TestScreenOfOrdinaryValuesAllocatesNothing(t *testing.T) {
	codec, err := new(wire.Cache).For(reflect.TypeFor[screened]())
	require.NoError(t, err)
	require.Zero(t, testing.AllocsPerRun(10, func() {
		value := screened{Text: "七海"}
		if codec.MayBeRefused(unsafe.Pointer(&value)) {
			t.Error("doubted")
		}
	}))
	numbers, err := new(wire.Cache).For(reflect.TypeFor[struct{ Path []struct{ X, Y float32 } }]())
	require.NoError(t, err)
	require.True(t, numbers.IsNeverRefused())
}
