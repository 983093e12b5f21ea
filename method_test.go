// SPDX-License-Identifier: MIT

// Tests of how a message finds its handler and its arguments: by dispatcher, by reflection and from JSON.

package troupe

import (
	"context"
	"errors"
	"math"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestNilCallersAndZeroActors(t *testing.T) {
	var p probe
	require.ErrorIs(t, SendFrom(nil, ID("probe", 1), "Note", 1), ErrNoActor)
	require.ErrorIs(t, SendFrom(&p, ID("probe", 1), "Note", 1), ErrNoActor)
	require.ErrorIs(t, Post(Handle{}, &addMethod, addArgs{}), ErrNoActor)
	_, err := Invoke(bg, Handle{}, &addMethod, addArgs{})
	require.ErrorIs(t, err, ErrNoActor)
	require.ErrorIs(t, p.Do(func(context.Context) {}), ErrNoActor)
	require.True(t, p.Ref().IsZero())
	p.Stop()
	p.Passivate()
	require.False(t, Timer{}.Stop())
	_, err = p.Every(time.Second, func(context.Context) {})
	require.ErrorIs(t, err, ErrNoActor)
}

func TestEmptyNameWarnsOnce(t *testing.T) {
	n := startNode(t, Config{}, Virtual[counter]("counter"))
	require.Equal(t, Name("counter", "a"), HandleNamed(n, "counter", "a").Ref())
	require.Equal(t, ID("unknown", 0), HandleNamed(n, "unknown", "").Ref())
	require.Empty(t, n.Inspect().Faults())
	require.Equal(t, ID("counter", 0), HandleNamed(n, "counter", "").Ref())
	first := n.Inspect().Faults()
	require.Len(t, first, 1)
	HandleNamed(n, "counter", "")
	require.Equal(t, first, n.Inspect().Faults())
}

// doer runs what it is sent, through a dispatcher.
type doer struct{ Actor }

type doArgs struct{ Run func() error }

var doMethod = Method[doArgs, addReply]{
	MethodInfo: MethodInfo{Name: "Do", Number: 1},
	Invoke: func(_ context.Context, _ any, a *doArgs, r *addReply) error {
		r.N = 7
		return a.Run()
	},
}

func (*doer) TroupeMethods() []AnyMethod { return []AnyMethod{&doMethod} }

// A call that needs nothing but its actor goes a shorter way than others. However it
// ends, its caller hears of it, and the actor is there for the next one: an idle actor as
// well as one with other mail.
func TestCallsThatNeedOnlyTheirActor(t *testing.T) {
	refused := errors.New("refused")
	ends := []struct {
		run  func() error
		want error
	}{
		{func() error { return nil }, nil},
		{func() error { return refused }, refused},
		{func() error { panic("oops") }, ErrPanic},
		{func() error { runtime.Goexit(); return nil }, ErrPanic},
	}
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Local[doer]("doer", Supervise(Supervision{Directive: Resume})))
		ref, err := Spawn[doer](n, "doer", nil)
		require.NoError(t, err)
		h := HandleOf(n, ref)
		call := func(run func() error) error {
			got, err := Invoke(bg, h, &doMethod, doArgs{run})
			if err == nil {
				require.Equal(t, addReply{7}, got)
			}
			return err
		}
		for _, end := range ends {
			require.ErrorIs(t, call(end.run), end.want)
			require.NoError(t, call(ends[0].run))
		}
		release := make(chan struct{})
		outcomes := make([]error, len(ends))
		go func() { _ = call(func() error { <-release; return nil }) }()
		synctest.Wait()
		for i, end := range ends {
			go func() { outcomes[i] = call(end.run) }()
			synctest.Wait()
		}
		close(release)
		synctest.Wait()
		for i, end := range ends {
			require.ErrorIs(t, outcomes[i], end.want)
		}
		require.NoError(t, call(ends[0].run))
	})
}

// Whatever way a call went, it can be completed by a reply from another node, which may
// come from one that was never asked: that must not find a call without a method.
func TestEveryCallKnowsItsMethod(t *testing.T) {
	n := startNode(t, Config{}, Local[doer]("doer"))
	ref, err := Spawn[doer](n, "doer", nil)
	require.NoError(t, err)
	calls := 0
	_, err = Invoke(bg, HandleOf(n, ref), &doMethod, doArgs{func() error {
		for i := range n.calls.shards {
			for _, c := range n.calls.shards[i].all {
				calls++
				require.Equal(t, doMethod.untyped(), c.m)
				require.NotNil(t, c.target)
			}
		}
		return nil
	}})
	require.NoError(t, err)
	require.Equal(t, 1, calls)
}

func BenchmarkSendTyped(b *testing.B) {
	n := startNode(b, Config{}, Local[adder]("adder", OnFull(Wait), MailboxLimit(4096)))
	done := make(chan struct{}, 1)
	ref, err := Spawn(n, "adder", func(a *adder) { a.want, a.done = int64(b.N), done })
	require.NoError(b, err)
	h := HandleOf(n, ref)
	b.ReportAllocs()
	b.ResetTimer()
	for range b.N {
		if err := Post(h, &addMethod, addArgs{1}); err != nil {
			b.Fatal(err)
		}
	}
	<-done
}

func BenchmarkChannelSend(b *testing.B) {
	ch := make(chan addArgs, 1024)
	done := make(chan struct{})
	go func() {
		var n int64
		for a := range ch {
			n += a.D
		}
		close(done)
	}()
	b.ReportAllocs()
	for range b.N {
		ch <- addArgs{1}
	}
	close(ch)
	<-done
}

func BenchmarkCallTyped(b *testing.B) {
	for _, inline := range []bool{false, true} {
		name, opts := "worker", []Option{}
		if inline {
			name, opts = "inline", []Option{Inline()}
		}
		b.Run(name, func(b *testing.B) {
			n := startNode(b, Config{}, Local[adder]("adder", opts...))
			ref, err := Spawn[adder](n, "adder", nil)
			require.NoError(b, err)
			h := HandleOf(n, ref)
			b.ReportAllocs()
			b.ResetTimer()
			for range b.N {
				if _, err := Invoke(context.Background(), h, &addMethod, addArgs{1}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkChannelCall(b *testing.B) {
	type req struct {
		d     int64
		reply chan int64
	}
	ch := make(chan req)
	go func() {
		var n int64
		for r := range ch {
			n += r.d
			r.reply <- n
		}
	}()
	reply := make(chan int64, 1)
	b.ReportAllocs()
	for range b.N {
		ch <- req{1, reply}
		<-reply
	}
	close(ch)
}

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
		MethodInfo: MethodInfo{Name: "Quit", Number: 1},
		Invoke:     func(context.Context, any, *renamedQuitArgs, *renamedQuitReply) error { return nil },
	}}
}

func (*retyped) TroupeMethods() []AnyMethod {
	return []AnyMethod{&Method[retypedBuyArgs, retypedBuyReply]{
		MethodInfo: MethodInfo{Name: "Buy", Number: 1},
		Invoke:     func(context.Context, any, *retypedBuyArgs, *retypedBuyReply) error { return nil },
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

func TestDurableJSONIsExact(t *testing.T) {
	type order struct {
		ItemID int32
		Place  [2]float32
		Pin    int32 `troupe:",secret"`
	}
	type args struct{ O order }
	var got order
	m := (&Method[args, struct{}]{
		MethodInfo: MethodInfo{Name: "Grant", Number: 1, Durable: true, ArgNames: []string{"o"}},
		Invoke:     func(_ context.Context, _ any, a *args, _ *struct{}) error { got = a.O; return nil },
	}).untyped()
	require.NoError(t, m.prepare())
	k := &kind{byName: map[string]erased{"Grant": m}}
	deliver := func(text string) error {
		got = order{}
		return k.open(bg, nil, &Arrival{Method: "Grant", Args: []byte(text), JSON: true})
	}
	for _, text := range []string{`{"itemid":7}`, "\ufeff" + `{"O":{"ItemID":7,"Place":null}}`} {
		require.NoError(t, deliver(text), text)
		require.Equal(t, order{ItemID: 7}, got, text)
	}
	for text, cause := range map[string]string{
		`{"item_id":7,"Pin":4809}`:     `unknown member "item_id"`,
		`{"o":{"Itme":7}}`:             `o: unknown member "Itme"`,
		`{"o":{"Pin":4809},"count":1}`: `unknown member "count"`,
		`{"o":{},"O":{}}`:              `"o" is given twice`,
		`{"Place":[1,2,3]}`:            "Place: want 2 elements",
		`{"Pin":"4809x"}`:              "Pin: want int32",
		`{"Pin":4809`:                  "incomplete",
	} {
		err := deliver(text)
		require.True(t, Hopeless(err), text)
		require.ErrorContains(t, err, cause)
		require.NotContains(t, err.Error(), "4809")
		require.Zero(t, got)
	}
}
