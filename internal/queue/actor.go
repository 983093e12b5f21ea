// SPDX-License-Identifier: MIT

// The actor of a partition, and the requests that nodes send to it.

package queue

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// firstKind is the singleton of the first partition, and otherKind the virtual kind of the others.
	firstKind = "mq"
	otherKind = "mq_partition"
)

func kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Singleton[actor](firstKind),
		troupe.Virtual[actor](otherKind, troupe.IdleAfter(-1), troupe.PlaceBy(placePartition)),
	}
}

func actorOf(partition int) troupe.Ref {
	if partition == 0 {
		return troupe.ID(firstKind, 0)
	}
	return troupe.ID(otherKind, int64(partition))
}

// actor gives a partition its node and its fence. All work happens outside of its turn.
type actor struct {
	troupe.Actor
	partition *partition
}

// OnActivate does not wait for the database. Requests wait until the partition is open.
func (a *actor) OnActivate(context.Context) error {
	q, _ := troupe.Service[*Queue](a) // Join provides it with the kinds
	number := int(a.ID())
	if number < 0 || number >= MaxPartitions || a.Ref() != actorOf(number) {
		return fmt.Errorf("%w: %w", troupe.ErrNoActor, errNoPartition)
	}
	if q.database() == nil {
		return errNoDatabase
	}
	p := newPartition(q, number, &a.Actor)
	if !q.spawn(p.run) {
		return troupe.ErrStopped
	}
	a.partition = p
	a.Attach(attachment{p})
	q.local[number].Store(p)
	return nil
}

// TroupeMethods implements troupe.Dispatcher.
func (*actor) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{
		appendOp.method, submitOp.method, holdsOp.method, expectOp.method, raiseOp.method, statusOp.method,
		resolveOp.method, subscribeOp.method, pullOp.method, settleOp.method, removeGroupOp.method,
	}
}

// attachment ends a partition with the instance of its actor.
type attachment struct{ p *partition }

// closeTimeout bounds the last commit of a partition, because its successor is waiting.
const closeTimeout = time.Second

func (attachment) TurnEnd() {}

func (a attachment) Deactivate(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	a.p.close(ctx)
	return nil
}

func (a attachment) InstanceEnded() {
	a.p.q.local[a.p.number].CompareAndSwap(a.p, nil)
	a.p.cancel()
	sleep.Unless(a.p.closed, closeTimeout) // a store that ignores its context must not hold the turn
}

// operation is a request to a partition. Its function runs outside of the actor's turn, and may block.
type operation[A, R any] struct {
	method *troupe.Method[single[A], single[R]]
	serve  func(p *partition, ctx context.Context, args *A) (R, error)
}

// single makes a value the only argument or result of a handler, whatever fields it has.
type single[T any] struct {
	Value T `troupe:"1"`
}

// none is the arguments or the result of an operation that has none.
type none = struct{}

// newOperation returns an operation with a number for the wire. The numbers up to 4 belong to earlier versions.
func newOperation[A, R any](name string, number int32, serve func(*partition, context.Context, *A) (R, error)) *operation[A, R] {
	o := &operation[A, R]{serve: serve}
	o.method = &troupe.Method[single[A], single[R]]{
		Name: name, Number: number,
		Invoke: func(_ context.Context, self any, args *single[A], _ *single[R]) error {
			return o.handle(self.(*actor), args.Value)
		},
	}
	return o
}

func (o *operation[A, R]) handle(a *actor, args A) error {
	reply, err := troupe.DeferReply[R](a)
	if err != nil {
		return err
	}
	p := a.partition
	isStarted := p.q.spawn(func() {
		result, err := o.run(p.ctx, p, &args)
		// After any error of Do, Send or Fail, the caller has got an error, and repeats the request.
		_ = a.Do(func(context.Context) {
			if err != nil {
				_ = reply.Fail(err)
			} else {
				_ = reply.Send(result)
			}
		})
	})
	if !isStarted {
		return troupe.ErrStopped
	}
	return nil
}

func (o *operation[A, R]) run(ctx context.Context, p *partition, args *A) (result R, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if err := p.await(ctx, p.opened); err != nil {
		return result, err
	}
	return o.serve(p, ctx, args)
}

// call runs the operation on a partition, on whichever node that is. It also works while this node stops. It blocks.
func (o *operation[A, R]) call(ctx context.Context, q *Queue, partition int, args A) (R, error) {
	return o.callFrom(ctx, q, q.node.WhileDraining(), partition, args)
}

func (o *operation[A, R]) callFrom(ctx context.Context, q *Queue, from troupe.Caller, partition int, args A) (R, error) {
	if p := q.local[partition].Load(); p != nil {
		return o.run(ctx, p, &args)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	result, err := troupe.Invoke(ctx, troupe.HandleOf(from, actorOf(partition)), o.method, single[A]{args})
	return result.Value, err
}
