// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"runtime"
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
