// SPDX-License-Identifier: MIT

package sim

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// journal is the document of an entity: every operation ever applied, in order.
type journal struct {
	// Ops are durable before they are acknowledged.
	Ops []int64
	// Notes are acknowledged from memory.
	Notes []int64
}

// Placed is the answer to Append and Note.
type Placed struct {
	Position int
	Epoch    uint64
	// Load tells activations under one epoch apart: the second comes after a panic, or
	// when a late write of a predecessor was faster than the fence of the first.
	Load uint64
}

// entity is the actor under test.
type entity struct {
	troupe.Actor
	doc  orm.Doc[journal]
	hist *history
}

// OnActivate loads the document.
func (e *entity) OnActivate(ctx context.Context) error {
	e.hist, _ = troupe.Service[*history](e)
	if err := e.doc.Load(ctx, e); err != nil {
		return err
	}
	e.hist.loaded(e.ID(), e.Fence(), e.doc.Token(), e.doc.Data)
	return nil
}

// Append applies op once, however often it is asked to, and answers when that
// is durable.
func (e *entity) Append(ctx context.Context, op int64) (Placed, error) {
	defer e.hist.handler(e, "entity")()
	at := e.place(op)
	if err := e.doc.Save(ctx); err != nil {
		return Placed{}, err
	}
	if to, said := e.ID()%witnesses, e.hist.next(); said%4 != 0 {
		_ = witnessOf(e, to).SendHear(e.ID(), e.Fence().Epoch, said)
	} else { // by name: another way, and the same order
		_ = troupe.SendFrom(e, troupe.ID("witness", to), "Hear", e.ID(), e.Fence().Epoch, said)
	}
	return e.placed(at), nil
}

// place returns the position of op, which it appends unless it is there.
func (e *entity) place(op int64) int {
	if at := slices.Index(e.doc.Data.Ops, op); at >= 0 {
		return at
	}
	e.doc.Data.Ops = append(e.doc.Data.Ops, op)
	return len(e.doc.Data.Ops) - 1
}

// Note applies op in memory only.
func (e *entity) Note(_ context.Context, op int64) (Placed, error) {
	defer e.hist.handler(e, "entity")()
	e.doc.Data.Notes = append(e.doc.Data.Notes, op)
	return e.placed(len(e.doc.Data.Notes) - 1), nil
}

func (e *entity) placed(at int) Placed {
	return Placed{Position: at, Epoch: e.Fence().Epoch, Load: e.doc.Token().Seq >> 32}
}

// Read returns the durable operations.
func (e *entity) Read(ctx context.Context) ([]int64, error) {
	defer e.hist.handler(e, "entity")()
	if err := e.doc.Save(ctx); err != nil { // nobody may see what could be lost
		return nil, err
	}
	return slices.Clone(e.doc.Data.Ops), nil
}

// Notes returns the operations of Note.
func (e *entity) Notes(context.Context) ([]int64, error) {
	return slices.Clone(e.doc.Data.Notes), nil
}

// witness hears from entities on other nodes.
type witness struct {
	troupe.Actor
	hist *history
}

// OnActivate implements the hook.
func (w *witness) OnActivate(context.Context) error {
	w.hist, _ = troupe.Service[*history](w)
	return nil
}

// Hear records message number said of an entity; its numbers grow.
func (w *witness) Hear(_ context.Context, entity int64, epoch uint64, said int64) error {
	w.hist.heard(w, troupe.ID("entity", entity), epoch, said)
	return nil
}

// desk is a shard of a stub. Desks send each other numbered notes, and move
// while those are under way.
type desk struct {
	troupe.Actor
	hist *history
}

// OnActivate implements the hook.
func (d *desk) OnActivate(context.Context) error {
	d.hist, _ = troupe.Service[*history](d)
	return nil
}

// Serve answers with the node that serves the desk, and sends notes to two others.
func (d *desk) Serve(context.Context) (string, error) {
	defer d.hist.handler(d, "desk")()
	for _, to := range [2]int64{(d.ID() + 1) % desks, (5*d.ID() + 3) % desks} {
		if to != d.ID() {
			_ = deskAt(d, troupe.ID("desk", to)).SendHear(d.ID(), d.Fence().Epoch, d.hist.next())
		}
	}
	return d.Node().Name(), nil
}

// Hear records message number said of another desk.
func (d *desk) Hear(_ context.Context, from int64, epoch uint64, said int64) error {
	d.hist.heard(d, troupe.ID("desk", from), epoch, said)
	return nil
}
