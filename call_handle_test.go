// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/wire"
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

func TestEmptyNameIsRefused(t *testing.T) {
	n := startNode(t, Config{}, Virtual[counter]("counter"))
	require.Equal(t, Name("counter", "a"), HandleNamed(n, "counter", "a").Ref())
	require.True(t, HandleNamed(n, "counter", "").Ref().IsZero())
	require.ErrorIs(t, n.Call(bg, Name("counter", ""), "Add", nil, 1), ErrNoActor)
	require.ErrorIs(t, n.Send(Name("counter", ""), "Add", 1), ErrNoActor)
	require.NoError(t, n.Call(bg, ID("counter", 0), "Add", nil, 1))
}

func TestHandlesKeepTheirRefAndCompareEqual(t *testing.T) {
	n := startNode(t, Config{Name: "here"}, Virtual[counter]("counter"))
	for _, active := range []Ref{ID("counter", 1), Name("counter", "active")} {
		require.NoError(t, n.Call(bg, active, "Add", nil, 1))
	}
	var refs []Ref
	for _, kind := range []string{"counter", "unknown", ""} {
		for _, node := range []string{"", "here", "there"} {
			for _, name := range []string{"", "active", "inactive"} {
				for id := range int64(3) {
					refs = append(refs, Ref{Kind: kind, Node: node, ID: id, Name: name})
				}
			}
		}
	}
	for i := range maxForeignTemplates + 1 {
		refs = append(refs, Ref{Kind: "counter", Node: strconv.Itoa(i), ID: 1})
	}
	seen := map[Handle]bool{}
	for _, from := range []Caller{n, n.WhileDraining(), nil} {
		for _, ref := range refs {
			h := HandleOf(from, ref)
			require.Equal(t, ref, h.Ref())
			require.True(t, h.opened() == sendingOf(from, ref), ref)
			require.False(t, seen[h], ref)
			seen[h], seen[h.With(bg)] = true, true
			ref.Name, ref.Node = strings.Clone(ref.Name), strings.Clone(ref.Node)
			require.True(t, seen[HandleOf(from, ref)] && seen[HandleOf(from, ref).With(bg)], ref)
		}
	}
}

func TestHandlesAllocateNothing(t *testing.T) {
	n := startNode(t, Config{Name: "here"}, Virtual[counter]("counter"))
	refs := []Ref{ID("counter", 1), Name("counter", "active"), ID("counter", 2), {Kind: "counter", Node: "there", ID: 1}}
	for _, active := range refs[:2] {
		require.NoError(t, n.Call(bg, active, "Add", nil, 1))
	}
	for _, ref := range refs {
		require.Zero(t, testing.AllocsPerRun(100, func() { HandleOf(n.WhileDraining(), ref) }), ref)
	}
}

func TestKindsWithSimilarNames(t *testing.T) {
	var kinds []Kind
	for i := range 300 {
		kinds = append(kinds, Virtual[counter](fmt.Sprintf("a%03d-...z", i)))
	}
	n := startNode(t, Config{}, kinds...)
	for _, k := range kinds {
		require.Equal(t, k.name, n.kindOf(k.name).name)
	}
	require.Nil(t, n.kindOf("a300-...z"))
}

// idleAtPush makes its receiver idle while route pushes the message, which is after it has tried to acquire the receiver.
type idleAtPush struct {
	*typeless
	receiver *cell
}

func (m idleAtPush) payloadBytes(pointer, uint64) int64 {
	m.receiver.tryIdle()
	return 0
}

func TestCalleeThatGoesIdleDuringTheCallWaitsForNoTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, callee := startNode(t, Config{}, Virtual[probe]("probe"), Virtual[adder]("adder")), ID("adder", 1)
		require.NoError(t, n.Call(bg, callee, "Add", nil, 1))
		synctest.Wait()
		c, start := n.kindOf("adder").find(callee), time.Now()
		require.True(t, c.tryAcquire())
		require.NoError(t, do(t, n, ID("probe", 1), func(ctx context.Context, p *probe) error {
			h := sendingOf(p, callee)
			_, err := h.call(ctx, &envelope{m: idleAtPush{&addMethod.core, c}})
			return err
		}))
		require.Zero(t, time.Since(start))
	})
}

// collector has one handler for each layout of arguments. It records them, and waits for its gate.
type collector struct {
	Actor
	gate chan struct{}
	got  []any
}

func collecting[A any](number int32) *Method[A, struct{}] {
	return &Method[A, struct{}]{
		Name: "Collect" + strconv.Itoa(int(number)), Number: number,
		Invoke: func(_ context.Context, self any, args *A, _ *struct{}) error {
			c := self.(*collector)
			if c.gate != nil {
				<-c.gate
			}
			c.got = append(c.got, *args)
			return nil
		},
	}
}

type (
	middleString struct {
		A    int32
		Text string
		B    int64
	}
	lateSlice struct {
		A, B int32
		Data []int32
	}
	lastPointer struct {
		A, B, C int64
		P       *oneString
	}
)

var (
	collectNothing = collecting[struct{}](1)
	collectOne     = collecting[oneString](2)
	collectLate    = collecting[lateString](3)
	collectMiddle  = collecting[middleString](4)
	collectSlice   = collecting[lateSlice](5)
	collectPointer = collecting[lastPointer](6)
	collectTwo     = collecting[twoStrings](7)
)

func (*collector) TroupeMethods() []AnyMethod {
	return []AnyMethod{collectNothing, collectOne, collectLate, collectMiddle, collectSlice, collectPointer, collectTwo}
}

func TestSendsWithPointersTakeTheFastPath(t *testing.T) {
	text := strings.Repeat("x", 100)
	testFastSend(t, collectOne, 100, oneString{text})
	testFastSend(t, collectLate, 100, lateString{1, text})
	testFastSend(t, collectMiddle, 100, middleString{1, text, 2})
	testFastSend(t, collectSlice, 12, lateSlice{1, 2, []int32{3, 4, 5}})
	testFastSend(t, collectPointer, 0, lastPointer{1, 2, 3, &oneString{text}})
	testFastSend(t, collectTwo, 200, twoStrings{text, text})
}

// testFastSend fills a mailbox that has space for the bytes of three messages.
func testFastSend[A any](t *testing.T, m *Method[A, struct{}], bytes int64, args A) {
	t.Helper()
	inBothModes(t, func(t *testing.T, cfg Config) {
		n, ref := startNode(t, cfg, Virtual[collector]("collector", MailboxBytes(3*bytes+1))), ID("collector", 1)
		_, err := Invoke(bg, HandleOf(n, ref), collectNothing, struct{}{})
		require.NoError(t, err)
		synctest.Wait()
		h, c := HandleOf(n, ref), n.kindOf("collector").find(ref)
		actor := c.actor.(*collector)
		actor.gate, actor.got = make(chan struct{}), nil

		require.NoError(t, Post(h, m, args))
		synctest.Wait()
		require.Zero(t, c.queue.Charged.Load())
		require.Equal(t, cfg.Cluster != nil, c.ext.Load() != nil, "only an actor in a cluster needs a cellExt")
		for range 3 {
			require.NoError(t, Post(h, m, args))
		}
		require.Equal(t, 3*bytes, c.queue.Charged.Load())
		if bytes > 0 {
			require.ErrorIs(t, Post(h, m, args), ErrMailboxFull)
		}
		runtime.GC()
		close(actor.gate)
		synctest.Wait()
		require.Equal(t, []any{args, args, args, args}, actor.got)
		require.Zero(t, c.queue.Charged.Load())
		require.True(t, c.postNear(nil, &collectNothing.core, &job{env: envelope{m: &collectNothing.core}}))
	})
}

func TestMessageAboveMailboxBytesIsRefusedByAnIdleActor(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n, ref := startNode(t, cfg, Virtual[collector]("collector", MailboxBytes(10))), ID("collector", 1)
		_, err := Invoke(bg, HandleOf(n, ref), collectNothing, struct{}{})
		require.NoError(t, err)
		synctest.Wait()
		require.ErrorIs(t, Post(HandleOf(n, ref), collectOne, oneString{"eleven byte"}), ErrTooLarge)
		require.ErrorIs(t, Post(HandleOf(n, ref), collectLate, lateString{1, "eleven byte"}), ErrTooLarge)
	})
}

// A queued message is encoded when its actor moves, cloned for Retries, and read by the console.
func TestRotatedArgumentsOutsideOfAHandler(t *testing.T) {
	if strconv.IntSize != 64 {
		t.Skip("arguments with pointers are pooled")
	}
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Local[collector]("collector"))
		ref, err := Spawn[collector](n, "collector", nil)
		require.NoError(t, err)
		synctest.Wait()
		c, args := n.kindOf("collector").find(ref), middleString{1, "text", 2}
		require.True(t, c.tryAcquire())
		defer c.schedule()
		require.NoError(t, Post(HandleOf(n, ref), collectMiddle, args))
		var e envelope
		require.Equal(t, mpsc.Popped, c.pop(&e))
		m := e.m.(rotated)
		m.drop(m.clone(e))
		encoded, err := m.encodeArgs(nil, e)
		require.NoError(t, err)
		decoded, err := m.decodeArgs(encoded)
		require.NoError(t, err)
		require.Equal(t, args, collectMiddle.core.argsIn(&decoded).Interface())
		require.Equal(t, args, m.argsIn(&e).Interface())
	})
}

// doer runs what it is sent, through a dispatcher.
type doer struct{ Actor }

type doArgs struct{ Run func() error }

var doMethod = Method[doArgs, addReply]{
	Name: "Do", Number: 1,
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
		for _, c := range waitingCalls(n) {
			calls++
			require.Equal(t, doMethod.untyped(), c.m)
			require.NotNil(t, c.target)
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

func BenchmarkReference(b *testing.B) {
	n := startNode(b, Config{}, Virtual[counter]("counter"))
	require.NoError(b, n.Call(bg, ID("counter", 1), "Add", nil, 1))
	require.NoError(b, n.Call(bg, Name("counter", "active"), "Add", nil, 1))
	for name, reference := range map[string]func() Handle{
		"integer key":   func() Handle { return HandleOf(n, ID("counter", 1)) },
		"string key":    func() Handle { return HandleNamed(n, "counter", "active") },
		"inactive name": func() Handle { return HandleNamed(n, "counter", "inactive") },
		"another node":  func() Handle { return HandleOf(n, Ref{Kind: "counter", Node: "there", ID: 1}) },
		"With":          func() Handle { return HandleOf(n, ID("counter", 1)).With(bg) },
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				reference()
			}
		})
	}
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

// Generated code describes Ping without parameters, which the type has gained since.
type outdatedEmpty struct{ Actor }

func (*outdatedEmpty) Ping(context.Context, int) error { return nil }

func (*outdatedEmpty) TroupeMethods() []AnyMethod { return []AnyMethod{newPing[wire.Empty](1)} }

type outdatedInherited struct{ outdatedEmpty }

func (*outdatedInherited) TroupeMethods() []AnyMethod {
	return []AnyMethod{&InheritedMethod{Number: 1, New: newPing[struct{ Text string }]}}
}

func newPing[A any](number int32) AnyMethod {
	return &Method[A, wire.Empty]{
		Name: "Ping", Number: number,
		Invoke: func(context.Context, any, *A, *wire.Empty) error { return nil },
	}
}

func TestOutdatedSharedCodeIsRefused(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	for _, kind := range []Kind{Virtual[outdatedEmpty]("x"), Virtual[outdatedInherited]("x")} {
		require.ErrorContains(t, n.Register(kind), `Ping is not what the generated code calls: run "troupe gen"`)
	}
}

type breaking struct{ Actor }

var breakMethod = Method[addArgs, addReply]{
	Name: "Break", Number: 1,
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
	for word, values := range [][]any{{oneString{}, ledArgs{}, struct{ P *int }{}}, {lateString{}}} {
		for _, v := range values {
			at, ok := onlyPointer(reflect.TypeOf(v))
			require.Equal(t, strconv.IntSize == 64, ok && at == uint32(word), "%T", v)
		}
	}
	for _, v := range []any{struct{}{}, struct{ N int }{}, twoStrings{}, longArgs{}, struct{ V any }{}, struct{ S oneString }{}} {
		_, ok := onlyPointer(reflect.TypeOf(v))
		require.False(t, ok, "%T", v)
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
