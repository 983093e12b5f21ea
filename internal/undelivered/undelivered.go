// SPDX-License-Identifier: MIT

// Package undelivered counts the stored durable messages of each handler, and finds those that a build could
// not process. Packages orm and mq supply the messages, and the command check-documents prints the result.
package undelivered

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/internal/wire"
)

const (
	// maxHandlers bounds a Tally, because external programs can name any handler.
	maxHandlers = 1000
	maxExamples = 3
)

// Handler counts the stored messages for one handler, or the events of one name.
type Handler struct {
	// Name is "player.Award", or "event purchase".
	Name string
	// Messages and Reminders are in the outboxes of their senders. Queued messages are in the queue.
	Messages, Reminders, Queued int64
	// Failing counts the messages that the build could not process. Cause is that of the first.
	Failing int64
	Cause   error
	// Examples names the documents, or in the queue the receivers, of the first failing messages.
	Examples []string
}

func (h *Handler) fail(cause error, example string) {
	if cause == nil {
		return
	}
	h.Failing++
	h.Cause = cmp.Or(h.Cause, cause)
	if len(h.Examples) < maxExamples && !slices.Contains(h.Examples, example) {
		h.Examples = append(h.Examples, example)
	}
}

// A Tally collects the messages of one check. It is not safe for concurrent use.
type Tally struct {
	kinds    map[string]*troupe.KindInfo // by current and by former name
	codecs   wire.Cache
	handlers map[string]*Handler
	queued   map[troupe.Ref][]queued // by receiver
}

// queued is a message in the queue, without its arguments.
type queued struct {
	at         troupe.Mark
	partitions uint32
	handler    *Handler
	cause      error
}

// NewTally returns an empty Tally for a build with these kinds. formerKinds is orm.Config.FormerKinds.
func NewTally(kinds []troupe.KindInfo, formerKinds map[string]string) *Tally {
	t := &Tally{kinds: make(map[string]*troupe.KindInfo), handlers: make(map[string]*Handler), queued: make(map[troupe.Ref][]queued)}
	for i, k := range kinds {
		t.kinds[k.Name] = &kinds[i]
	}
	for current, former := range formerKinds {
		if t.kinds[former] == nil {
			t.kinds[former] = t.kinds[current]
		}
	}
	return t
}

type tallyKey struct{}

// With returns a context that makes orm.Check add the outboxes to t.
func With(ctx context.Context, t *Tally) context.Context {
	return context.WithValue(ctx, tallyKey{}, t)
}

// From returns the Tally of With, or nil.
func From(ctx context.Context) *Tally {
	t, _ := ctx.Value(tallyKey{}).(*Tally)
	return t
}

// AddOutbox counts the messages in the document with the given key.
func (t *Tally) AddOutbox(key string, letters []troupe.Letter) {
	for _, l := range letters {
		if l.To.IsZero() {
			t.handler("event "+l.Method).Messages++
			continue
		}
		to := t.current(l.To)
		h := t.handler(to.Kind + "." + l.Method)
		if l.Number == 0 {
			h.Reminders++
		} else {
			h.Messages++
		}
		h.fail(t.check(to.Kind, &troupe.Arrival{Method: l.Method, Args: l.Args}), key)
	}
}

// AddQueued counts a message in the queue. Call it before KeepQueued.
func (t *Tally) AddQueued(to troupe.Ref, a *troupe.Arrival) {
	to = t.current(to)
	t.queued[to] = append(t.queued[to], queued{a.At, a.Partitions, t.handler(to.Kind + "." + a.Method), t.check(to.Kind, a)})
}

// KeepQueued forgets the messages in the queue that their receiver has processed. isPending gets only
// the position of a message.
func (t *Tally) KeepQueued(receiver troupe.Ref, isPending func(*troupe.Arrival) bool) {
	if list := t.queued[receiver]; list != nil {
		t.queued[receiver] = slices.DeleteFunc(list, func(q queued) bool {
			return !isPending(&troupe.Arrival{At: q.at, Partitions: q.partitions})
		})
	}
}

// Finish returns the handlers that have messages, in the order of their names.
func (t *Tally) Finish() []*Handler {
	for to, list := range t.queued {
		for _, q := range list {
			q.handler.Queued++
			q.handler.fail(q.cause, "to "+to.String())
		}
	}
	clear(t.queued)
	all := slices.SortedFunc(maps.Values(t.handlers), func(a, b *Handler) int { return cmp.Compare(a.Name, b.Name) })
	return slices.DeleteFunc(all, func(h *Handler) bool { return h.Messages+h.Reminders+h.Queued == 0 })
}

func (t *Tally) current(ref troupe.Ref) troupe.Ref {
	if k := t.kinds[ref.Kind]; k != nil {
		ref.Kind = k.Name
	}
	return ref
}

func (t *Tally) handler(name string) *Handler {
	if t.handlers[name] == nil && len(t.handlers) >= maxHandlers {
		name = "(other handlers)"
	}
	if t.handlers[name] == nil {
		t.handlers[name] = &Handler{Name: name}
	}
	return t.handlers[name]
}

var (
	errNoKind     = errors.New("this build has no such kind in Config.Kinds or Part.Kinds; move it there if a Setup registers it, or set orm.Config.FormerKinds if you renamed it")
	errNoHandler  = errors.New("this build has no such handler; keep the handler until its messages are processed")
	errNotDurable = errors.New("the handler is not //troupe:durable in this build; keep the directive until its messages are processed")
	errUnknown    = errors.New("the arguments have a value for which the handler has no parameter or field")
)

// check returns why the build cannot process a message, or nil.
func (t *Tally) check(kind string, a *troupe.Arrival) error {
	k := t.kinds[kind]
	if k == nil {
		return errNoKind
	}
	i := slices.IndexFunc(k.Methods, func(m troupe.AnyMethod) bool { return m.Info().Name == a.Method })
	switch {
	case i < 0:
		return errNoHandler
	case !k.Methods[i].Info().Durable:
		return errNotDurable
	}
	return t.checkArguments(k.Methods[i], a)
}

func (t *Tally) checkArguments(m troupe.AnyMethod, a *troupe.Arrival) error {
	args := reflect.New(m.ArgsType()).Elem()
	if a.JSON {
		return unreadable(typed.Arguments(args, m.Info().ArgNames, a.Args))
	}
	codec, err := t.codecs.For(args.Type())
	if err != nil {
		return nil //nolint:nilerr // only a hand-written codec can read these arguments
	}
	if err := codec.Parse(a.Args, args); err != nil {
		return unreadable(err)
	}
	if sent, _ := wakeup.CutBounces(a.Args); codec.HasUnknownFields(sent) {
		return errUnknown
	}
	return nil
}

func unreadable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the handler cannot read the arguments: %w", err)
}
