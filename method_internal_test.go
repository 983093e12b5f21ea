// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

type panickingDispatcher struct{ Actor }

func (*panickingDispatcher) TroupeMethods() []AnyMethod { panic("no methods today") }

type nilDispatcher struct{ Actor }

func (*nilDispatcher) TroupeMethods() []AnyMethod { return []AnyMethod{nil} }

type nilMethodDispatcher struct{ Actor }

func (*nilMethodDispatcher) TroupeMethods() []AnyMethod {
	return []AnyMethod{(*Method[addArgs, addReply])(nil)}
}

type emptyMethodDispatcher struct{ Actor }

var emptyMethod Method[addArgs, addReply]

func (*emptyMethodDispatcher) TroupeMethods() []AnyMethod { return []AnyMethod{&emptyMethod} }

// A dispatcher that is no good is refused by name, whatever is wrong with it, and
// the node goes on.
func TestBadDispatchers(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	for name, kind := range map[string]Kind{
		"panickingDispatcher": Virtual[panickingDispatcher]("x"), "nilDispatcher": Virtual[nilDispatcher]("x"),
		"nilMethodDispatcher": Virtual[nilMethodDispatcher]("x"), "Invoke": Virtual[emptyMethodDispatcher]("x"),
	} {
		err := n.Register(kind)
		require.ErrorIs(t, err, ErrBadHandler)
		require.ErrorContains(t, err, name)
	}
	require.NoError(t, n.Register(Virtual[counter]("x")))
	require.NoError(t, n.Start(bg))
	require.NoError(t, n.Call(bg, ID("x", 1), "Add", nil, 1))
	require.NoError(t, n.Stop(bg))
}

type breaking struct{ Actor }

var breakMethod = Method[addArgs, addReply]{
	MethodInfo: MethodInfo{Name: "Break", Number: 1},
	Invoke: func(_ context.Context, self any, args *addArgs, reply *addReply) error {
		if args.D < 0 {
			_ = self.(*counter) // as a dispatcher of another type would
		}
		reply.N = args.D
		return nil
	},
}

func (*breaking) TroupeMethods() []AnyMethod { return []AnyMethod{&breakMethod} }

// A panic in a dispatcher's function is one in the handler: it costs its message.
func TestPanicInDispatcher(t *testing.T) {
	n := startNode(t, Config{}, Virtual[breaking]("breaking"))
	h := HandleOf(n, ID("breaking", 1))
	_, err := Invoke(bg, h, &breakMethod, addArgs{-1})
	require.ErrorIs(t, err, ErrPanic)
	require.NoError(t, Post(h, &breakMethod, addArgs{-1}))
	got, err := Invoke(bg, h, &breakMethod, addArgs{3})
	require.NoError(t, err)
	require.Equal(t, addReply{3}, got)
}

type (
	oneString struct{ Text string }
	ledArgs   struct {
		Data []byte
		N    int32
	}
	twoStrings struct{ A, B string }
	lateString struct {
		N    int64
		Text string
	}
	longArgs struct {
		Text string
		N    [3]int64
	}
)

// TestWhereArgumentsLie: which arguments need no memory beside the envelope.
func TestWhereArgumentsLie(t *testing.T) {
	for _, v := range []any{oneString{}, ledArgs{}, struct{ P *int }{}} {
		require.Equal(t, strconv.IntSize == 64, pointerFirst(reflect.TypeOf(v)), "%T", v)
	}
	for _, v := range []any{struct{}{}, struct{ N int }{}, twoStrings{}, lateString{}, longArgs{}, struct{ V any }{}} {
		require.False(t, pointerFirst(reflect.TypeOf(v)), "%T", v)
	}
}

// TestArgumentsInEnvelope: arguments come back as they were packed, wherever they
// lie, and the collector sees what they refer to.
func TestArgumentsInEnvelope(t *testing.T) {
	text := strings.Repeat("x", 100)
	testArguments(t, 100, func() oneString { return oneString{strings.Clone(text)} })
	testArguments(t, 99, func() oneString { return oneString{text[1:]} }) // it may begin at any byte
	testArguments(t, 100, func() ledArgs { return ledArgs{[]byte(text), 7} })
	testArguments(t, 0, func() ledArgs { return ledArgs{nil, 7} })
	testArguments(t, 200, func() twoStrings { return twoStrings{strings.Clone(text), strings.Clone(text)} })
	testArguments(t, 100, func() lateString { return lateString{7, strings.Clone(text)} })
	testArguments(t, 0, func() [2]int64 { return [2]int64{7, 8} })
}

func testArguments[A any](t *testing.T, payload int64, make func() A) {
	t.Helper()
	var got []A
	typed := &Method[A, struct{}]{Invoke: func(_ context.Context, _ any, a *A, _ *struct{}) error {
		got = append(got, *a)
		return nil
	}}
	m := typed.untyped()
	packed := envelope{m: m}
	*(*A)(argsOutside(typed, &packed)) = make()
	kept, dropped := m.clone(packed), m.clone(packed)
	runtime.GC()
	require.Equal(t, payload, packed.payloadBytes())
	all := []envelope{packed, kept}
	if reflect.TypeFor[A]().Kind() == reflect.Struct {
		b, err := m.encodeArgs(nil, packed)
		require.NoError(t, err)
		decoded, err := m.decodeArgs(b)
		require.NoError(t, err)
		next := envelope{}
		require.NoError(t, m.decodeNext(b, &next, &argSlab{want: 2}))
		all = append(all, decoded, next)
	}
	m.drop(dropped)
	runtime.GC()
	for i := range all {
		_, err := m.invoke(context.Background(), nil, &all[i], nil)
		require.NoError(t, err)
		require.Equal(t, make(), got[i])
		require.Nil(t, all[i].ptr, "it would keep the arguments alive")
	}
}
