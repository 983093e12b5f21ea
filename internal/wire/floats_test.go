// SPDX-License-Identifier: MIT

package wire_test

import (
	"math"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/troupe-go/troupe/internal/protomsg/testpb/nextpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/wire"
)

type scaledValue struct {
	*wrapperspb.DoubleValue
	Scale float32
}

type floatHolder struct {
	List     []float32
	Single   float32
	Double   float64
	Optional *float64
	Array    [3]float64
	ByName   map[string]float32
	Inner    map[int32]*floatHolder
	Message  *structpb.Value
	Opaque   *opaquepb.Bag
	Wrapper  *scaledValue
	Bits     uint64 `troupe:",fixed"`
}

// holdersOf returns one value for each place of a float.
func holdersOf(f float64) []floatHolder {
	number := structpb.NewNumberValue(f)
	return []floatHolder{
		{List: []float32{1, 2, float32(f)}},
		{Single: float32(f)},
		{Double: f},
		{Optional: &f},
		{Array: [3]float64{1, f}},
		{ByName: map[string]float32{"a": float32(f)}},
		{Inner: map[int32]*floatHolder{1: {Inner: map[int32]*floatHolder{2: {Double: f}}}}},
		{Message: structpb.NewStructValue(&structpb.Struct{Fields: map[string]*structpb.Value{"a": number}})},
		{Message: structpb.NewListValue(&structpb.ListValue{Values: []*structpb.Value{number}})},
		{Opaque: opaquepb.Bag_builder{Odds: map[bool]float64{true: f}}.Build()},
		{Wrapper: &scaledValue{DoubleValue: wrapperspb.Double(f)}},
		{Wrapper: &scaledValue{Scale: float32(f)}},
	}
}

func TestFloatsAreCheckedAtAnyDepth(t *testing.T) {
	codec, err := new(wire.Cache).For(reflect.TypeFor[floatHolder]())
	require.NoError(t, err)
	for _, f := range []float64{math.NaN(), math.Inf(1), math.Inf(-1)} {
		for i, holder := range holdersOf(f) {
			require.ErrorIs(t, codec.Floats.Check(codec.Append(nil, reflect.ValueOf(holder))), wire.ErrNotFinite, "%v in place %d", f, i)
		}
	}
	for _, holder := range append(holdersOf(-math.MaxFloat32), floatHolder{Double: math.MaxFloat64, Bits: math.MaxUint64}) {
		encoded := codec.Append(nil, reflect.ValueOf(holder))
		require.Zero(t, testing.AllocsPerRun(10, func() { err = codec.Floats.Check(encoded) }))
		require.NoError(t, err)
	}

	unpacked := protowire.AppendFixed32(protowire.AppendTag(nil, 1, protowire.Fixed32Type), math.MaxUint32)
	require.EqualError(t, codec.Floats.Check(unpacked), "List: a number is NaN or infinite")
	require.Error(t, codec.Floats.Check(unpacked[:3]))
}

func TestTypeWithoutFloatsHasNoCheck(t *testing.T) {
	type chain struct {
		Next *chain
		Item *nextpb.Item
	}
	codec, err := new(wire.Cache).For(reflect.TypeFor[chain]())
	require.NoError(t, err)
	require.Nil(t, codec.Floats)
}
