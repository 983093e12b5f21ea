// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"math"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// clock has handlers with names of Actor's methods.
type clock struct {
	Actor
	stopped bool
}

func (c *clock) Stop(context.Context) error { c.stopped = true; return nil }

func (c *clock) Watch(_ context.Context, hours int64) (bool, error) { return c.stopped, nil }

// TestHandlersNamedLikeMethodsOfActor: what takes a context is a handler, and nothing
// that Actor itself has.
func TestHandlersNamedLikeMethodsOfActor(t *testing.T) {
	n := startNode(t, Config{}, Virtual[clock]("clock"), Virtual[silent]("silent"))
	require.NoError(t, n.Call(bg, ID("clock", 1), "Stop", nil))
	var stopped bool
	require.NoError(t, n.Call(bg, ID("clock", 1), "Watch", &stopped, 3))
	require.True(t, stopped)
	for _, k := range n.Kinds() {
		require.Len(t, k.Methods, map[string]int{"clock": 2}[k.Name], k.Name)
	}
	require.ErrorContains(t, n.Call(bg, ID("clock", 1), "Passivate", nil), "only Stop, Watch")
}

type (
	shapeID     int64
	shapeFlag   bool
	shapeSmall  int8
	shapeNumber int32
	shapeText   string
	shapeRatio  float64
	shapeItem   struct{ Name string }
	shapeItems  []shapeItem
)

// shapes has handlers of each shape, and of those that have no directCall.
type shapes struct {
	Actor
	seen int
}

var errShapes = errors.New("odd")

func (s *shapes) None(context.Context) error { s.seen++; return errShapes }

func (s *shapes) Seen(context.Context) (int, error) {
	s.seen++
	return s.seen, nil
}

func (s *shapes) Flag(_ context.Context, v shapeFlag) (bool, error) { return !bool(v), nil }

func (s *shapes) Small(_ context.Context, v shapeSmall) (uint8, error) {
	return uint8(v), nil
}

func (s *shapes) Number(_ context.Context, v shapeNumber) (uint32, error) { return uint32(v), nil }

func (s *shapes) Negate(_ context.Context, v shapeID) (shapeID, error) { return -v, nil }

func (s *shapes) Ratio(_ context.Context, v shapeRatio) (float64, error) { return float64(v) / 2, nil }

func (s *shapes) Text(_ context.Context, v shapeText) (string, error) {
	runtime.GC() // the argument is all that holds v
	return strings.ToUpper(string(v)), nil
}

func (s *shapes) Item(_ context.Context, v *shapeItem) (*shapeItem, error) {
	grown(20)
	runtime.GC()
	return &shapeItem{v.Name + "!"}, nil
}

func (s *shapes) Map(_ context.Context, v map[string]int64) (int64, error) { return v["a"], nil }

func (s *shapes) Items(_ context.Context, v shapeItems) ([]string, error) {
	grown(20)
	runtime.GC()
	var names []string
	for _, i := range v {
		names = append(names, i.Name)
	}
	return names, nil
}

func (s *shapes) Tell(_ context.Context, v string) error { s.seen += len(v); return nil }

func (s *shapes) Pair(_ context.Context, a shapeText, b shapeID) (string, error) {
	return strings.Repeat(string(a), int(b)), nil
}

func (s *shapes) Sum(_ context.Context, a int32, b uint64) (int64, error) {
	return int64(a) + int64(b), nil
}

func (s *shapes) Give(_ context.Context, a shapeNumber, b int32) error {
	s.seen += int(a) * int(b)
	return nil
}

// Without a directCall.
func (s *shapes) Struct(_ context.Context, v shapeItem) (shapeItem, error) { return v, nil }

func (s *shapes) Three(_ context.Context, a, b, c int64) (int64, error) { return a + b*c, nil }

func (s *shapes) Two(_ context.Context, a int64) (int64, string, error) { return a, "two", nil }

func (s *shapes) Mixed(_ context.Context, a bool, b float64) (float64, error) {
	if a {
		return b, nil
	}
	return 0, nil
}

// grown makes the stack grow, which moves it.
func grown(depth int) int {
	var frame [1 << 10]byte
	if depth == 0 {
		return 0
	}
	return grown(depth-1) + int(frame[depth])
}

var shapeArgs = map[string][]any{
	"None": {}, "Seen": {}, "Flag": {shapeFlag(true)}, "Small": {shapeSmall(-3)}, "Number": {shapeNumber(math.MinInt32)},
	"Negate": {shapeID(math.MinInt64 + 1)}, "Ratio": {shapeRatio(0.5)}, "Text": {shapeText("text")},
	"Item": {&shapeItem{"item"}}, "Map": {map[string]int64{"a": 7}}, "Items": {shapeItems{{"x"}, {"y"}}},
	"Tell": {"tell"}, "Pair": {shapeText("ab"), shapeID(3)}, "Sum": {int32(-5), uint64(3)}, "Give": {shapeNumber(3), int32(-2)},
	"Struct": {shapeItem{"struct"}}, "Three": {int64(1), int64(2), int64(3)}, "Two": {int64(2)}, "Mixed": {true, 1.5},
}

var withoutDirectCall = map[string]bool{"Struct": true, "Three": true, "Two": true, "Mixed": true}

// TestDirectCallsAreAsReflection compares each handler, called directly, with the
// same handler called by reflection, also after a way through the encoding.
func TestDirectCallsAreAsReflection(t *testing.T) {
	typ := reflect.TypeFor[*shapes]()
	methods, err := findMethods(typ)
	require.NoError(t, err)
	require.Len(t, methods, len(shapeArgs))
	for _, m := range methods {
		name := m.Info().Name
		t.Run(name, func(t *testing.T) {
			d, direct := m.(*directMethod)
			require.Equal(t, !withoutDirectCall[name], direct)
			if !direct {
				return
			}
			rm, _ := typ.MethodByName(name)
			r := &reflectMethod{handlerTypes: d.handlerTypes, fn: rm.Func}
			got, want := invokeShapes(t, d), invokeShapes(t, r)
			require.Equal(t, want, got)
		})
	}
}

// invokeShapes calls a handler in each way in which arguments come and results go.
func invokeShapes(t *testing.T, m erased) []any {
	s := &shapes{}
	var out []any
	note := func(e envelope, room *scratch) {
		reply, err := m.invoke(context.Background(), s, &e, room)
		if reply == nil {
			reply = pointer(room)
		}
		result := reflect.New(m.ReplyType()).Elem()
		var pointers []any
		for i := range result.NumField() {
			pointers = append(pointers, result.Field(i).Addr().Interface())
		}
		require.NoError(t, m.getReply(reply, Results(pointers...)))
		out = append(out, result.Interface(), err, s.seen)
		b, encodeErr := m.encodeReply(nil, reply)
		out = append(out, b, encodeErr)
		if encodeErr == nil {
			again, err := m.decodeReply(b)
			require.NoError(t, err)
			m.putReply(again)
		}
		if reply != pointer(room) {
			m.putReply(reply)
		}
	}
	args := shapeArgs[m.Info().Name]
	e, err := m.setArgs(args)
	require.NoError(t, err)
	note(m.clone(e), nil)
	note(m.clone(e), &scratch{})
	out = append(out, m.payloadBytes(e.ptr, 0))
	b, err := m.encodeArgs(nil, e)
	out = append(out, b, err)
	m.drop(e)
	if err == nil {
		e, err = m.decodeArgs(b)
		require.NoError(t, err)
		note(e, &scratch{})
	}
	return out
}

// TestDirectCallsByName goes through mailboxes and turns.
func TestDirectCallsByName(t *testing.T) {
	n := startNode(t, Config{}, Virtual[shapes]("shapes"))
	ctx, ref := context.Background(), ID("shapes", 1)
	var (
		id    shapeID
		text  string
		item  *shapeItem
		names []string
		wide  float64
	)
	require.NoError(t, n.Call(ctx, ref, "Negate", &id, 5), "a number converts")
	require.Equal(t, shapeID(-5), id)
	require.NoError(t, n.Call(ctx, ref, "Sum", &wide, int8(1), 2))
	require.InDelta(t, 3, wide, 0)
	require.NoError(t, n.Call(ctx, ref, "Text", &text, "abc"))
	require.Equal(t, "ABC", text)
	require.NoError(t, n.Call(ctx, ref, "Item", &item, &shapeItem{"sword"}))
	require.Equal(t, "sword!", item.Name)
	require.NoError(t, n.Call(ctx, ref, "Items", &names, shapeItems{{"a"}}))
	require.Equal(t, []string{"a"}, names)
	require.NoError(t, n.Call(ctx, ref, "Seen", nil))
	require.ErrorIs(t, n.Call(ctx, ref, "None", nil), errShapes)
	require.ErrorIs(t, n.Call(ctx, ref, "Negate", &text, 5), ErrBadArguments)
	require.ErrorIs(t, n.Call(ctx, ref, "Negate", (*shapeID)(nil), 5), ErrBadArguments)
	require.ErrorIs(t, n.Call(ctx, ref, "Number", nil, int64(math.MaxInt64)), ErrBadArguments)
	require.ErrorIs(t, n.Call(ctx, ref, "Item", &item, nil), ErrPanic, "the handler's own fault")
	allocs := testing.AllocsPerRun(100, func() { _ = n.Call(ctx, ref, "Negate", &id, shapeID(3)) })
	require.Less(t, allocs, 6.0)
}

// As the generator has written them, for handlers that have changed since.
type (
	renamed          struct{ Actor }
	renamedQuitArgs  struct{}
	renamedQuitReply struct{}

	retyped        struct{ Actor }
	retypedBuyArgs struct {
		Item int32 `troupe:"1"`
	}
	retypedBuyReply struct {
		R0 int64 `troupe:"1"`
	}
)

func (*renamed) Leave(context.Context) error               { return nil }
func (*retyped) Buy(context.Context, int64) (int64, error) { return 0, nil }

func (*renamed) TroupeMethods() []AnyMethod {
	return []AnyMethod{&Method[renamedQuitArgs, renamedQuitReply]{
		Name: "Quit", Number: 1,
		Invoke: func(context.Context, any, *renamedQuitArgs, *renamedQuitReply) error { return nil },
	}}
}

func (*retyped) TroupeMethods() []AnyMethod {
	return []AnyMethod{&Method[retypedBuyArgs, retypedBuyReply]{
		Name: "Buy", Number: 1,
		Invoke: func(context.Context, any, *retypedBuyArgs, *retypedBuyReply) error { return nil },
	}}
}

func TestStaleGeneratedCodeIsRefused(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	for _, err := range []error{n.Register(Virtual[renamed]("renamed")), n.Register(Virtual[retyped]("retyped"))} {
		require.ErrorIs(t, err, ErrBadHandler)
		require.ErrorContains(t, err, "troupe gen")
	}
}
