// SPDX-License-Identifier: MIT

package wire_test

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/wrapperspb"

	prim "github.com/troupe-go/troupe/wire"
)

type (
	stack struct {
		*wrapperspb.StringValue
		Count int32
		Next  *stack
	}
	ownedStack struct {
		Owner string
		*stack
	}
	cachedItem struct {
		wrapperspb.StringValue
		Cache struct{ Load func() }
		Count int32
	}
	plainItem  struct{ *wrapperspb.StringValue }
	customItem struct {
		wrapperspb.StringValue
		Count int32
	}
)

func (c *customItem) ProtoReflect() protoreflect.Message { return c.StringValue.ProtoReflect() }

func encoded(t *testing.T, v any) []byte { return codecFor(t, v).Append(nil, reflect.ValueOf(v)) }

func decoded[T any](t *testing.T, b []byte) (v T) {
	require.NoError(t, codecFor(t, v).Parse(b, reflect.ValueOf(&v).Elem()))
	return v
}

func TestWrapperKeepsItsFields(t *testing.T) {
	axe := wrapperspb.String("axe")
	got := decoded[[]*ownedStack](t, encoded(t, []*ownedStack{{"a", &stack{axe, 2, &stack{Count: 3}}}, {Owner: "b"}, nil}))
	require.Len(t, got, 3)
	require.True(t, proto.Equal(axe, got[0].StringValue))
	require.Equal(t, []any{"a", int32(2), &stack{Count: 3}}, []any{got[0].Owner, got[0].Count, got[0].Next})
	require.Equal(t, &ownedStack{Owner: "b"}, got[1])

	items := map[int]*cachedItem{1: {Count: 4}}
	require.EqualValues(t, 4, decoded[map[int]*cachedItem](t, encoded(t, items))[1].Count)
	require.ErrorContains(t, codecFor(t, items).Omitted, "Cache.Load")

	cycle := new(stack)
	cycle.Next = cycle
	require.ErrorIs(t, codecFor(t, cycle).Parse(encoded(t, cycle), reflect.ValueOf(new(*stack)).Elem()), prim.ErrRefused)
}

func TestWrapperIsCompatibleWithItsMessage(t *testing.T) {
	axe := wrapperspb.String("axe")
	released := encoded(t, axe)
	require.Equal(t, "axe", decoded[*ownedStack](t, released).Value)
	require.Equal(t, "axe", decoded[*cachedItem](t, released).Value)
	require.Equal(t, "axe", decoded[*plainItem](t, released).Value)
	require.Equal(t, "axe", decoded[*wrapperspb.StringValue](t, encoded(t, &stack{axe, 2, nil})).Value)
	for _, same := range []any{&plainItem{axe}, &stack{StringValue: axe}, &customItem{wrapperspb.StringValue{Value: "axe"}, 2}} {
		require.Equal(t, released, encoded(t, same), "%T", same)
	}
}

func TestPanicOfAMessageIsAnError(t *testing.T) {
	var v *struct{ proto.Message }
	require.ErrorContains(t, codecFor(t, v).Parse(encoded(t, wrapperspb.String("axe")), reflect.ValueOf(&v).Elem()), "panic")
}
