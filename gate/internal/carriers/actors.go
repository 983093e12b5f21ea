// SPDX-License-Identifier: MIT

// Package carriers sends the table of package hardvalues through everything that carries a game's values. It has
// generated code for that test, and no other use.
package carriers

import (
	"context"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/hardvalues"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

// A Probe is a service that all nodes share. It hands values to actors and takes values from them without an encoding.
type Probe struct {
	mu      sync.Mutex
	value   hardvalues.Value
	script  func(context.Context, *Holder) error
	outcome hardvalues.Outcome
}

func probeOf(c troupe.Caller) *Probe {
	p, _ := troupe.Service[*Probe](c)
	return p
}

func (p *Probe) locked(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *Probe) current() (v hardvalues.Value) {
	p.locked(func() { v = p.value })
	return v
}

func (p *Probe) arrive(v hardvalues.Value) {
	p.locked(func() { p.outcome.Arrived = append(p.outcome.Arrived, v) })
}

// Data is the document of a Holder.
type Data struct {
	Saves  int64
	Kept   hardvalues.Value
	Outbox orm.Outbox
}

// Flat has the fields of a value that a view can show.
type Flat struct {
	Text  string
	List  []string
	Map   map[string]string
	Float float64
	Int   int64
	Uint  uint64
	Time  time.Time
}

// Shown is the view of a Holder.
//
//troupe:live 1
type Shown struct {
	Flat Flat `live:"owner"`
}

// A Holder sends and receives values.
type Holder struct {
	troupe.Actor
	doc    orm.Doc[Data]
	shown  live.Value[Shown]
	view   live.View
	client gate.Presence
}

// OnActivate loads the document.
func (h *Holder) OnActivate(ctx context.Context) error {
	if err := h.doc.Load(ctx, h); err != nil {
		return err
	}
	return h.view.Show(h, &h.shown, live.Owner(&h.client))
}

// Session tracks the client.
func (h *Holder) Session(_ context.Context, e gate.SessionEvent) error { return h.client.Handle(h, e) }

// Run runs the script of the Probe.
func (h *Holder) Run(ctx context.Context) error {
	var script func(context.Context, *Holder) error
	p := probeOf(h)
	p.locked(func() { script = p.script })
	return script(ctx, h)
}

// Take receives a value.
//
//troupe:durable
func (h *Holder) Take(_ context.Context, v hardvalues.Value) error {
	probeOf(h).arrive(v)
	return nil
}

// Apply receives a value in a transaction.
//
//troupe:step
func (h *Holder) Apply(ctx context.Context, v hardvalues.Value) error { return h.Take(ctx, v) }

// Join adds the actor to a transaction.
//
//troupe:step
func (h *Holder) Join(context.Context) error { return nil }

// Keep stores the value of a client.
//
//troupe:client
func (h *Holder) Keep(ctx context.Context, v hardvalues.Value) error {
	h.doc.Data.Kept = v
	return h.Take(ctx, v)
}

// Give returns the value of the Probe.
//
//troupe:client
func (h *Holder) Give(context.Context) (hardvalues.Value, error) { return probeOf(h).current(), nil }

// GiveLater is Give with a deferred reply.
func (h *Holder) GiveLater(context.Context) (hardvalues.Value, error) {
	reply, err := troupe.DeferReply[hardvalues.Value](h)
	if err == nil {
		v := probeOf(h).current()
		h.After(time.Millisecond, func(context.Context) { _ = reply.Send(v) }) // the caller gets the error
	}
	return hardvalues.Value{}, err
}
