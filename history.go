// SPDX-License-Identifier: MIT

// Causes: how an actor describes the code that runs on its turn to its history (package orm).

package troupe

import (
	"context"
	"reflect"
	"runtime"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/cause"
)

// doing describes code on a turn that is not simply the handler of the runner's message.
type doing struct {
	kind  cause.Kind
	timer func(context.Context)
	// describe is set instead of the others for a step, an edit and a durable message.
	describe func() cause.Cause
}

// causes is a cell as a cause.Source. Its methods run on the turn. Only Cause may be
// called unless cell.observed is set.
type causes cell

// Cause implements cause.Source.
func (c *causes) Cause() cause.Cause {
	why := c.code()
	if s := (*cell)(c).turnSpan(); s != nil && why.Action == "" {
		why.Action = cause.ActionOf(s.trace)
	}
	return why
}

// code describes the running code.
func (c *causes) code() cause.Cause {
	switch t := c.turn; {
	case t == nil:
	case t.doing.describe != nil:
		return t.doing.describe()
	case t.doing.kind != "":
		return cause.Cause{Kind: t.doing.kind, Handler: funcName(t.doing.timer)}
	case t.at != nil:
		return cause.Cause{Kind: cause.Handler, Handler: t.at.m.Info().Name, From: senderName(t.meta)}
	}
	return cause.Cause{Kind: cause.Background}
}

// senderName returns the actor that has sent a message, or "" if the message does not name one.
func senderName(m *meta) string {
	switch {
	case m == nil:
	case !m.from.IsZero():
		return m.from.String()
	case m.chain != nil && !m.chain.ref.IsZero(): // a call that runs inline
		return m.chain.ref.String()
	}
	return ""
}

// funcName returns a name such as "(*Player).tick", or "" for nil.
func funcName(fn func(context.Context)) string {
	if fn == nil {
		return ""
	}
	name := runtime.FuncForPC(reflect.ValueOf(fn).Pointer()).Name()
	_, name, _ = strings.Cut(name[strings.LastIndexByte(name, '/')+1:], ".")
	return strings.TrimSuffix(name, "-fm")
}

func (c *causes) observers(yield func(cause.Observer) bool) {
	for _, a := range c.ext.Load().attachments {
		if o, ok := a.(cause.Observer); ok && !yield(o) {
			return
		}
	}
}

func (c *causes) observe(moment cause.Moment) {
	for o := range c.observers {
		o.Observe(moment)
	}
}

// handled is called when the handler of e has returned.
func (c *causes) handled(e *envelope) {
	info := e.m.Info()
	if !info.NoHistory {
		c.observe(cause.TurnEnd)
		return
	}
	for o := range c.observers {
		o.Skip(info.Name)
	}
}

// observe lets the actor's history, if it has one, record the changes so far.
func observe(c *cell, moment cause.Moment) {
	if c.observed {
		(*causes)(c).observe(moment)
	}
}

// observeTick tells the actor's views that a timer fires. period is 0 if it fires only once.
func observeTick(x *cellExt, period time.Duration) {
	if period == 0 {
		return
	}
	for _, a := range x.attachments {
		if o, ok := a.(cause.TickObserver); ok {
			o.Tick(period)
		}
	}
}

// attribute makes d the cause of the actor's changes, until the caller passes the result to it.
func attribute(c *cell, d doing) (outer doing) {
	if t := c.turn; t != nil {
		outer, t.doing = t.doing, d
	}
	return outer
}

// observePanic records the changes that a panic has left in an instance that resumes.
func observePanic(c *cell) {
	defer attribute(c, attribute(c, doing{kind: cause.Panic}))
	observe(c, cause.TurnEnd)
}

// interrupt is called before a handler of a Reentrant actor runs within another, while c.turn is
// that of the outer handler.
func interrupt(c *cell) (resume func()) {
	if !c.observed {
		return func() {}
	}
	var all []func()
	for o := range (*causes)(c).observers {
		all = append(all, o.Interrupt())
	}
	return func() {
		for _, resume := range all {
			resume()
		}
	}
}

// stepCause describes a step of the actor that has the request.
func stepCause(request *txRequest, method string) cause.Cause {
	why := cause.Cause{Kind: cause.Step, Handler: method}
	if request.visitor != nil {
		why.Kind = cause.Job
	}
	for _, ref := range request.Done {
		if ref.Kind != "" { // see restoreDone
			why.With = append(why.With, ref.String())
		}
	}
	for _, rest := splitSteps(request.Steps); len(rest) > 0; _, rest = splitSteps(rest) {
		why.With = append(why.With, rest[0].to.String())
	}
	return why
}

// durableCause describes the handler of a durable message.
func durableCause(a *Arrival) cause.Cause {
	trace, _ := ParseTraceparent(a.Trace)
	return cause.Cause{Kind: cause.Durable, Handler: a.Method, From: a.From, Action: cause.ActionOf(trace)}
}

// editCause describes the edit that is requested with ctx.
func editCause(ctx context.Context) cause.Cause {
	trace, _ := TraceOf(ctx)
	return cause.Cause{Kind: cause.Edit, Action: cause.ActionOf(trace)}
}
