// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/wire"
)

// remote is an actor to be called from another node.
type remote struct{ troupe.Actor }

type codeError struct{ code int32 }

func (e *codeError) Error() string { return "not enough gold" }

func (e *codeError) ErrorCode() int32 { return e.code }

func (r *remote) Where(context.Context) (string, error) { return r.Node().Name(), nil }

func (r *remote) Key2(context.Context) (string, error) { return r.Key(), nil }

func (r *remote) Fail(_ context.Context, how string) error {
	switch how {
	case "code":
		return &codeError{7}
	case "plain":
		return errors.New("something else")
	case "sentinel":
		return troupe.ErrNoActor
	case "panic":
		panic("as asked")
	}
	return nil
}

func (r *remote) Echo(_ context.Context, s string) (string, error) { return s, nil }

func (r *remote) Bytes(_ context.Context, n int) ([]byte, error) { return make([]byte, n), nil }

func (r *remote) Deadline(ctx context.Context) (int64, error) {
	d, _ := ctx.Deadline()
	return int64(time.Until(d)), nil
}

// Linger says where the actor is, after a while.
func (r *remote) Linger(_ context.Context, millis int64) (string, error) {
	time.Sleep(time.Duration(millis) * time.Millisecond)
	return r.Node().Name(), nil
}

func (r *remote) Block(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func (r *remote) Sleep(_ context.Context, millis int64) error {
	time.Sleep(time.Duration(millis) * time.Millisecond)
	return nil
}

// Relay calls the next in a list of actors of its kind, until one repeats.
func (r *remote) Relay(ctx context.Context, ids []int64) (string, error) {
	if len(ids) == 0 {
		return r.Node().Name(), nil
	}
	var rest string
	err := troupe.CallFrom(ctx, r, troupe.ID(r.Ref().Kind, ids[0]), "Relay", &rest, ids[1:])
	return r.Node().Name() + " " + rest, err
}

func OnNode(node string) troupe.Option {
	return troupe.PlaceBy(func(_ troupe.Ref, hosts []troupe.Host, _ int) int {
		for i, h := range hosts {
			if h.Node == node {
				return i
			}
		}
		return 0
	})
}

// byID places id 10+i on node i.
func byID(id troupe.Ref, hosts []troupe.Host, _ int) int { return int(id.ID) % 10 % len(hosts) }

func RemoteKinds(node int) []troupe.Kind {
	kinds := []troupe.Kind{
		troupe.Virtual[remote]("remote", OnNode("n1")),
		troupe.Virtual[remote]("small", OnNode("n1"), troupe.MailboxLimit(4)),
		troupe.Virtual[remote]("spread", troupe.PlaceBy(byID)),
		troupe.Virtual[remote]("again", troupe.PlaceBy(byID), troupe.Reentrant()),
		troupe.Virtual[remote]("gm", troupe.Role("gm")),
		troupe.Virtual[remote]("nobody", troupe.Role("nobody")),
		troupe.Singleton[remote]("single"),
	}
	if node == 0 { // only n0 knows it
		kinds = append(kinds, troupe.Virtual[remote]("only0", OnNode("n1")))
	}
	return kinds
}

// counter is an actor with the dispatcher that the generator would write.
type counter struct {
	troupe.Actor
	count int64
}

func (*counter) Next(_ context.Context, v int64) (int64, error) { return v + 1, nil }

func (c *counter) Add(context.Context, []byte) error {
	c.count++
	return nil
}

func (c *counter) Count(context.Context) (int64, error) { return c.count, nil }

type (
	counterValue struct{ V int64 }
	counterData  struct{ Data []byte }
	CounterNone  struct{}
)

func appendValue(b []byte, v *counterValue) []byte {
	return wire.AppendVarint(append(b, 8), uint64(v.V))
}

func parseValue(b []byte, v *counterValue) error {
	n, _ := wire.Varint(b[1:])
	v.V = int64(n)
	return nil
}

func appendNone(b []byte, _ *CounterNone) []byte { return b }

func parseNone([]byte, *CounterNone) error { return nil }

var (
	counterNext = troupe.Method[counterValue, counterValue]{
		Name: "Next", Number: 1,
		Invoke: func(ctx context.Context, self any, a *counterValue, r *counterValue) (err error) {
			r.V, err = self.(*counter).Next(ctx, a.V)
			return err
		},
		AppendArgs: appendValue, ParseArgs: parseValue, AppendReply: appendValue, ParseReply: parseValue,
	}
	counterAdd = troupe.Method[counterData, CounterNone]{
		Name: "Add", Number: 2,
		Invoke: func(ctx context.Context, self any, a *counterData, _ *CounterNone) error {
			return self.(*counter).Add(ctx, a.Data)
		},
		AppendArgs: func(b []byte, a *counterData) []byte { return wire.AppendBytes(append(b, 10), a.Data) },
		ParseArgs: func(b []byte, a *counterData) error {
			a.Data = append([]byte(nil), b[2:]...)
			return nil
		},
		AppendReply: appendNone, ParseReply: parseNone,
	}
	counterCount = troupe.Method[CounterNone, counterValue]{
		Name: "Count", Number: 3,
		Invoke: func(ctx context.Context, self any, _ *CounterNone, r *counterValue) (err error) {
			r.V, err = self.(*counter).Count(ctx)
			return err
		},
		AppendArgs: appendNone, ParseArgs: parseNone, AppendReply: appendValue, ParseReply: parseValue,
	}
	counterMethods = []troupe.AnyMethod{&counterNext, &counterAdd, &counterCount}
)

// TroupeMethods implements troupe.Dispatcher.
func (*counter) TroupeMethods() []troupe.AnyMethod { return counterMethods }
