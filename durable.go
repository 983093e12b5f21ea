// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/userjson"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// Durable messages survive crashes of their sender, their receiver and the whole cluster, and take
// effect once. A message is first stored as a Letter in the sender's documents, in the same save as
// the state that it was sent with. A Carrier, the message broker, takes it from there off the turn
// and delivers it. The receiver's documents record the offset (Mark) of the last message that it
// has processed.
//
// Code and tests cite these invariants:
//
//   - Q1: A message exists if and only if the state that it was sent with was saved.
//   - Q2: The effect of a message is saved in the receiver's documents exactly once.
//   - Q3: Messages from one sender to one actor are processed in send order.
//   - Q4: An actor that fails or is slow delays only its own messages.
//   - Q5: A message is either processed, or an operator is told why it was not.
//   - Q6: While the broker is unavailable, messages wait in their senders' documents, up to a limit
//     (ErrOutboxFull).

var (
	// ErrNoOutbox: the sender of a durable message is not an actor, or has no document with an
	// orm.Outbox. Nothing was sent.
	ErrNoOutbox error = &sentinel{code: 31, text: "troupe: no outbox: durable messages need an actor with a document that has an orm.Outbox"}
	// ErrOutboxFull: too many durable messages wait in the sender's documents, because the
	// queue is unavailable, or the sender has too many reminders. Nothing was sent.
	ErrOutboxFull error = &sentinel{code: 32, text: "troupe: outbox full"}
)

// Mark is an offset among all durable messages that a Carrier has stored. The zero Mark
// precedes the first message.
//
// Used by packages mq and orm for durable messages; applications do not need it.
type Mark struct {
	// Era identifies the numbering. It increases when messages move to a new queue.
	Era uint64 `troupe:"1"`
	Seq uint64 `troupe:"2"`
}

// Less orders offsets in the order in which their messages were stored.
//
// Used by packages mq and orm for durable messages; applications do not need it.
func (m Mark) Less(o Mark) bool {
	if m.Era != o.Era {
		return m.Era < o.Era
	}
	return m.Seq < o.Seq
}

// Letter is a durable message in its sender's documents.
//
// Used by packages mq and orm for durable messages; applications do not need it.
type Letter struct {
	// Number numbers the messages of one sender, starting at 1. It is 0 for a message that is
	// not due yet.
	Number uint64
	// To is the receiver. It is zero for an event, which goes to all consumers.
	To     Ref
	Method string // or the name of the event
	// Args holds the handler's arguments in the wire encoding, or an event as JSON. The bytes
	// are never modified. They can contain secrets, so the console does not show them.
	Args []byte `troupe:",secret"`
	// At is the time at which the message was sent or is due, in microseconds since 1970.
	// Postbox.Post gets 0 for an immediate message, so that no clock can delay it.
	At int64
	// Trace is the result of TraceContext.Traceparent. It is empty unless the sender was traced.
	Trace string
	// Proto has the field numbers and binary forms of an event's protobuf messages. Without it, consumers read
	// them by their names.
	// The outer tag keeps it out of generated code, which must not change for a game that sends an outbox.
	Proto struct {
		Forms string `troupe:",secret"`
	} `json:",omitzero" orm:"omitzero" troupe:"-"`
}

// Carrier is a message broker. It moves durable messages from the documents of their senders to
// their receivers, and delivers them with DeliverLetters. Packages mq and troupetest give one to each node.
//
// Used by packages mq and orm for durable messages; applications do not need it.
type Carrier interface {
	// Carry stores messages of one sender, in order. They are already committed in the sender's documents, and
	// may be stored already: a response was lost, the sender has crashed, or this call comes from a
	// sender that has a successor. Carry stores no message twice.
	//
	// It returns the number up to which all of the messages are stored, or 0. It does so also with an error,
	// which makes the sender retry later. Carry blocks. Calls for one activation do not overlap.
	Carry(ctx context.Context, from Ref, letters []Letter) (number uint64, err error)
	// Expect reports that an actor has ended, and that its documents need an empty delivery at a time.
	// It does not block.
	Expect(due time.Time)
	// Holds reports whether the broker may still deliver a stored message to an actor, also as a
	// repetition. It blocks.
	Holds(ctx context.Context, to Ref) (bool, error)
}

// Arrival is a durable message as its receiver gets it.
//
// Used by packages mq and orm for durable messages; applications do not need it.
type Arrival struct {
	At Mark `troupe:"1"`
	// From names the sender, for display.
	From   string `troupe:"2"`
	Method string `troupe:"3"`
	Args   []byte `troupe:"4"`
	// JSON reports that Args is a JSON object with one member per parameter name.
	JSON bool `troupe:"5"`
	// Skip is set by the Postbox, for a reminder of an actor that was deleted since. Only the offset advances.
	Skip bool `troupe:"6"`
	// Self reports that the receiver sent the message to itself, as a reminder.
	Self bool `troupe:"7"`
	// Trace is Letter.Trace.
	Trace string `troupe:"8"`
	// Partitions is 0, except for a message that was imported from a partition of a NATS queue. At is then
	// an offset in that partition, which was one of so many.
	Partitions uint32 `troupe:"9"`
}

// Taken is the result of delivering a batch of arrivals.
//
// Used by packages mq and orm for durable messages; applications do not need it.
type Taken struct {
	// Done is the offset up to which all messages are processed and saved in the receiver's
	// documents.
	Done Mark `troupe:"1"`
	// Failed is the reason why the message after Done was not processed. It is empty if all
	// were processed.
	Failed string `troupe:"2"`
	// Hopeless reports a permanent failure, such as arguments that do not match the handler.
	Hopeless bool `troupe:"3"`
}

// Postbox is the transactional outbox in an actor's documents. An attachment provides it
// through a method Postbox() Postbox, which returns nil if there is no outbox. Call all methods
// on the actor's turn.
//
// Used by packages mq and orm for durable messages; applications do not need it.
type Postbox interface {
	// Post adds an unnumbered message to the outbox. The message leaves after the save that
	// contains it (Q1), and not before it is due.
	Post(l Letter) error
	// Withdraw removes the matching messages that are not due yet, and returns their count.
	Withdraw(match func(*Letter) bool) int
	// Take calls handle for each new arrival, in order, until one fails. It saves their effects
	// together with the offset of the last one (Q2). After an error, nothing is known to be
	// saved.
	Take(ctx context.Context, letters []Arrival, handle func(*Arrival) error) (Taken, error)
}

// PostDurable sends a durable message. Generated Durable methods call it. Call it on the
// sender's turn; it does not block. The message leaves when the sender's documents are saved,
// and not before at. The zero time means now.
//
// It fails with ErrNoOutbox, ErrOutboxFull, ErrTooLarge, with ErrBadArguments if no database
// can store the receiver's key, with ErrEncoding for arguments such as invalid UTF-8, and with the
// errors of a message that cannot be sent at all. Nothing has changed after an error.
//
// Used by generated code; applications rarely need it.
func PostDurable[A, R any](h Handle, m *Method[A, R], at time.Time, args A) error {
	s := h.opened()
	l, box, err := letterFor(&s, m, &args)
	if err == nil {
		err = checkArgs(m.untyped(), l.Args)
	}
	if err == nil {
		if !at.IsZero() {
			l.At = at.UnixMicro()
		}
		if bounces := bouncesOut(s.from); bounces > 0 {
			l.Args = append(wakeup.AddBounces(nil, bounces), l.Args...)
		}
		err = s.node.postTraced(box, l, s.trace())
	}
	if err != nil {
		return &CallError{To: s.ref, Method: m.Name, Err: err}
	}
	return nil
}

// MaxEventName is the maximum length of an event's name, in bytes.
const MaxEventName = 1024

// PublishDurable publishes an event to consumer groups in this cluster and to external programs. The
// event is any value that encoding/json accepts. Like a durable message, it is sent when the documents
// of the actor from are saved, and never without them. name has at most MaxEventName characters from
// a-z, A-Z, 0-9, '-' and '_'. See mq.Work.
//
// A struct keeps its own fields even if it embeds a type with MarshalJSON, such as time.Time.
func PublishDurable(from ActorHolder, name string, event any) error {
	if len(name) > MaxEventName {
		return fmt.Errorf("publish %.40q: %w: the name has %d bytes, the limit is %d", name, ErrBadArguments, len(name), MaxEventName)
	}
	c := from.actorBase().cell
	box := postboxOf(c)
	if box == nil {
		return fmt.Errorf("publish %s: %w", name, ErrNoOutbox)
	}
	if name == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") != "" {
		return fmt.Errorf("publish %q: %w: a name has letters, digits, '-' and '_'", name, ErrBadArguments)
	}
	data, forms, err := userjson.MarshalSeparately(event)
	if err != nil {
		return fmt.Errorf("publish %s: %w: %w", name, ErrEncoding, err)
	}
	l := Letter{Method: name, Args: data}
	l.Proto.Forms = forms
	if err := c.kind.node.postTraced(box, l, c.turnSpan().context()); err != nil {
		return fmt.Errorf("publish %s: %w", name, err)
	}
	return nil
}

type postboxKey struct{}

// WithPostbox returns a context that makes references (see Handle.With) send durable messages
// through box. It is for senders that are not actors. mq.Queue.As creates such contexts.
//
// Used by packages mq and orm for durable messages; applications do not need it.
func WithPostbox(ctx context.Context, box Postbox) context.Context {
	return context.WithValue(ctx, postboxKey{}, box)
}

// WithdrawDurable cancels the sender's scheduled messages that have not left yet and have the
// same receiver, handler and arguments. It returns their count, which is 0 if it is too late.
// Like the message itself, the cancellation becomes durable when the documents are saved.
//
// Used by generated code; applications rarely need it.
func WithdrawDurable[A, R any](h Handle, m *Method[A, R], args A) int {
	s := h.opened()
	l, box, err := letterFor(&s, m, &args)
	if err != nil {
		return 0 // such a message cannot have been sent
	}
	return box.Withdraw(func(o *Letter) bool {
		sent, _ := wakeup.CutBounces(o.Args)
		return o.To == l.To && o.Method == l.Method && bytes.Equal(sent, l.Args)
	})
}

// letterFor returns the Letter for a message, without its time, and the sender's outbox.
func letterFor[A, R any](h *sending, m *Method[A, R], args *A) (Letter, Postbox, error) {
	box := postboxOf(h.from)
	if box == nil && h.ctx != nil {
		box, _ = h.ctx.Value(postboxKey{}).(Postbox)
	}
	switch {
	case h.kind == nil:
		return Letter{}, nil, h.noKindError()
	case h.ref.Node != "" || !h.kind.outlives():
		return Letter{}, nil, fmt.Errorf("%w: %s actors end with their node: durable messages are for virtual actors, stubs and singletons",
			ErrNoActor, classNames[h.kind.class])
	case box == nil:
		return Letter{}, nil, ErrNoOutbox
	}
	if err := m.untyped().prepare(); err != nil {
		return Letter{}, nil, err
	}
	l := Letter{To: h.ref, Method: m.Name}
	if m.AppendArgs != nil {
		l.Args = m.AppendArgs(nil, args)
		return l, box, nil
	}
	var err error
	l.Args, err = m.core.codecs.args.append(nil, reflect.ValueOf(args).Elem())
	return l, box, err
}

// outlives reports whether actors of the kind can be activated elsewhere when their node is gone.
func (k *kind) outlives() bool { return k.class == classVirtual || k.class == classStub }

// postboxOf returns the first outbox of an actor's attachments, or nil.
func postboxOf(c *cell) Postbox {
	if c == nil {
		return nil
	}
	x := c.ext.Load()
	if x == nil {
		return nil
	}
	for _, a := range x.attachments {
		if has, ok := a.(interface{ Postbox() Postbox }); ok {
			if box := has.Postbox(); box != nil {
				return box
			}
		}
	}
	return nil
}

// DeliverLetters delivers durable messages to their receiver. A Carrier calls it with the
// messages of one receiver in offset order, after all earlier ones were processed or
// dead-lettered. It returns when the messages are saved in the receiver's documents. Duplicates
// are skipped, so it is safe to deliver again after an error, or from two brokers at once. An
// empty batch only activates the receiver, which then sends its due messages.
//
// Used by packages mq and orm for durable messages; applications do not need it.
func DeliverLetters(ctx context.Context, from Caller, to Ref, letters []Arrival) (Taken, error) {
	h := HandleOf(from, to)
	if cut := h.opened().kind.firstCreating(letters); cut > 0 {
		taken, err := Invoke(ctx, h, takeMethod, takeArgs{letters[:cut]})
		if err != nil || taken.Failed != "" {
			return taken, err
		}
		rest, err := Invoke(ctx, h, takeMethod, takeArgs{letters[cut:]})
		if rest.Done.Less(taken.Done) {
			rest.Done = taken.Done
		}
		return rest, err
	}
	return Invoke(ctx, h, takeMethod, takeArgs{letters})
}

type takeArgs struct {
	Letters []Arrival `troupe:"1"`
}

// takeMethod is a handler that every kind has.
var takeMethod = &Method[takeArgs, Taken]{
	Name: "durable", Number: takeNumber,
	Invoke: takeIn,
}

// takeIn processes a batch of durable messages on the receiver's turn.
func takeIn(ctx context.Context, self any, args *takeArgs, reply *Taken) error {
	c := self.(ActorHolder).actorBase().cell
	box := postboxOf(c)
	if box == nil {
		*reply = c.refuseDurable(args.Letters)
		return nil
	}
	taken, err := box.Take(ctx, args.Letters, func(a *Arrival) error {
		describe := func() cause.Cause { return durableCause(a) }
		defer attribute(c, attribute(c, doing{describe: describe}))
		defer adoptBounces(c.turn, a)()
		c.beginChanges()
		err := admitDurable(c, a)
		if isErased(c) && !a.Skip && !c.kind.needsStored(a.Method) {
			err = &hopeless{errErased}
		}
		if err == nil {
			err = c.openTraced(ctx, self, a)
		}
		return c.keepAttempt(err)
	})
	*reply = taken
	return err
}

// RunAtomicOrDurable is RunAtomic for a handler that is also durable. For a durable message, it only calls
// handler: a failed attempt leaves no change anyway, and the write follows with the message's receipt.
//
// Used by generated code; applications rarely need it.
func RunAtomicOrDurable(ctx context.Context, actor ActorHolder, handler func(ctx context.Context) error) error {
	if c := actor.actorBase().cell; c != nil && isTakingLetters(c.turn) {
		return handler(ctx)
	}
	return RunAtomic(ctx, actor, handler)
}

// isTakingLetters reports whether t, which may be nil, runs takeIn.
func isTakingLetters(t *runner) bool {
	return t != nil && t.at != nil && t.at.m.Info().Number == takeNumber
}

// refuseDurable is the result of a delivery to an actor without an outbox. It counts as a failed
// handler, so that the message is retried and then becomes a dead letter with this reason.
func (c *cell) refuseDurable(letters []Arrival) Taken {
	if len(letters) == 0 {
		return Taken{}
	}
	if k := c.kind; !k.noOutboxLogged.Swap(true) {
		k.node.log.Error("troupe: receiver of a durable message has no outbox", "actor", c.ref(), "method", letters[0].Method,
			"remedy", "add a field of type orm.Outbox to a document that the actor loads in OnActivate")
	}
	return Taken{Failed: fmt.Sprintf("%v: %v", ErrNoOutbox, c.ref())}
}

// errHopeless marks a permanent failure of a durable message.
var errHopeless = errors.New("arguments")

// Hopeless reports whether err is a permanent failure of a durable message, which no retry can
// fix. It is meant for Postbox.Take.
//
// Used by packages mq and orm for durable messages; applications do not need it.
func Hopeless(err error) bool { return errors.Is(err, errHopeless) }

// open runs the handler of a durable message.
func (k *kind) open(ctx context.Context, self any, a *Arrival) error {
	if a.Skip {
		return nil
	}
	m, ok := k.byName[a.Method]
	if !ok {
		return k.unknownMethod(a.Method) // this node may be older than the sender's
	}
	if !m.Info().Durable {
		return fmt.Errorf("%w: %s.%s does not accept durable messages: mark it //troupe:durable", ErrAccess, k.name, a.Method)
	}
	var e envelope
	var err error
	if a.JSON {
		e, err = namedArgs(m, a.Args)
	} else {
		e, err = m.decodeArgs(a.Args)
	}
	if err != nil {
		return &hopeless{err}
	}
	reply, err := m.invoke(ctx, self, &e, nil)
	m.putReply(reply)
	if isUndeliverable(err) {
		return &hopeless{err}
	}
	return err
}

type hopeless struct{ err error }

func (h *hopeless) Error() string { return h.err.Error() }

func (h *hopeless) Unwrap() []error { return []error{h.err, errHopeless} }
