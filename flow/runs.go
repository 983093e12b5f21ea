// SPDX-License-Identifier: MIT

package flow

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/rollout"
)

// Errors of Runs.
var (
	// ErrBegun: the actor has a run of that chart already.
	ErrBegun = errors.New("flow: the chart runs already")
	// ErrRuns: the actor has MaxRuns already.
	ErrRuns = errors.New("flow: too many charts run")
	// ErrOwner: Runs belong to a type that embeds troupe.Actor, on a node that was given
	// the charts: troupe.Provide(node, charts).
	ErrOwner = errors.New("flow: no actor, or its node has no charts")
)

// MaxRuns bounds the charts that run for an actor at a time.
const MaxRuns = 100

const (
	maxSettle  = 8 // steps in a row of a run that wants to go on at once
	busyPause  = time.Second
	askPause   = 250 * time.Millisecond
	timerLimit = 10 * time.Minute // a timer may keep its actor in memory
)

// Runs are the charts that run for an actor, such as a player's quests, with their state
// in one of its documents. The zero value is ready for Start. Its methods may be called
// on the actor's turns only, from chart functions, too.
//
// A run that waits costs nothing. It is stepped when its time comes, when the actor tells
// it of an event, and, if it has questions, up to four times a second while the actor has
// something to do. Times go on while the actor is not in memory; what they bring is
// noticed when it is back.
type Runs[T any] struct {
	self   *T
	owner  owner
	charts *Charts
	states *[]State
	list   []*item[T]

	text  []byte // room for a state
	told  []any  // events that came in the middle of a step
	busy  bool
	own   bool // the turn that ends was for the runs alone
	timer troupe.Timer
	due   int64 // when timer fires; 0 is none
	asked int64
	last  int64 // what clock said last, in ms
	wall  func() time.Time
	// What the end of a turn has to know: when something is due, whether there are questions to be
	// asked again, and the charts as they were.
	next    int64
	asks    bool
	changes uint64
	version *rollout.Version
}

// item is a run and its place in the document.
type item[T any] struct {
	run   *Run[T] // nil: it stands still (FC6)
	held  *program
	pause int64 // it was busy: not before
	post  *post
}

type owner interface {
	troupe.Caller
	Ref() troupe.Ref
	After(d time.Duration, fn func(ctx context.Context)) troupe.Timer
	Attach(att troupe.Attachment)
	Logger() *slog.Logger
}

// Start goes on with the runs of states, a field of a document that was loaded before.
// Call it in OnActivate.
func (r *Runs[T]) Start(self *T, states *[]State) error {
	o, ok := any(self).(owner)
	if !ok {
		return fmt.Errorf("%w: %T", ErrOwner, self)
	}
	charts, ok := troupe.Service[*Charts](o)
	if !ok {
		return ErrOwner
	}
	if Applied(o) != nil {
		charts = charts.In(o)
	}
	*r = Runs[T]{self: self, owner: o, charts: charts, states: states, wall: time.Now}
	for i := range *states {
		r.list = append(r.list, r.item(&(*states)[i], nil))
	}
	o.Attach((*turns[T])(r))
	r.news()
	r.plan(r.clock(), true)
	return nil
}

// item makes the item of a state.
func (r *Runs[T]) item(s *State, run *Run[T]) *item[T] {
	it := &item[T]{run: run}
	if e := (*r.charts.entries.Load())[s.Chart]; e != nil {
		it.post = e.posts.add(r.owner.Ref(), s)
		return it
	}
	it.post = r.charts.gone.add(r.owner.Ref(), s)
	it.post.held.Store(true)
	r.owner.Logger().Warn("flow: a run stands still, its chart is gone", "chart", s.Chart, "version", s.Version)
	return it
}

// Begin begins a chart.
func (r *Runs[T]) Begin(chart string) error {
	if r.owner == nil {
		return ErrOwner
	}
	if r.Running(chart) {
		return fmt.Errorf("%w: %q", ErrBegun, chart)
	}
	if len(r.list) >= MaxRuns {
		return ErrRuns
	}
	run, err := Begin[T](r.charts, chart)
	if err != nil {
		return err
	}
	run.run.keep = true
	state := run.run.save()
	*r.states = append(*r.states, state)
	r.list = append(r.list, r.item(&state, run))
	r.step(nil, run)
	return nil
}

// End ends the run of a chart, if there is one. What runs in it is not stopped first.
func (r *Runs[T]) End(chart string) {
	for i := range *r.states {
		if (*r.states)[i].Chart == chart {
			r.remove(i)
			return
		}
	}
}

// Running reports whether a chart runs, or stands still.
func (r *Runs[T]) Running(chart string) bool {
	return r.states != nil && slices.ContainsFunc(*r.states, func(s State) bool { return s.Chart == chart })
}

// Tell tells all runs of something that has happened: a value of a type marked
// //troupe:event.
func (r *Runs[T]) Tell(event any) {
	if r.owner != nil {
		r.step(event, nil)
	}
}

func (r *Runs[T]) remove(i int) {
	r.list[i].post.remove()
	*r.states = slices.Delete(*r.states, i, i+1)
	r.list = slices.Delete(r.list, i, i+1)
}

// step steps all runs, or only one. A chart function may call Begin, End and Tell
// meanwhile: what it tells is heard afterwards.
func (r *Runs[T]) step(event any, only *Run[T]) {
	if r.busy {
		if event != nil {
			r.told = append(r.told, event)
		}
		return
	}
	r.busy = true
	defer func() { r.busy = false }()
	now := r.clock()
	for {
		for _, it := range slices.Clone(r.list) {
			if only == nil || it.run == only {
				r.settle(it, now, event)
			}
		}
		only = nil // of those that chart functions began
		if len(r.told) == 0 {
			break
		}
		event, r.told = r.told[0], r.told[1:]
	}
	r.plan(now, false)
}

// settle steps a run while it wants to go on at once (FC4), and puts its state into the
// document.
func (r *Runs[T]) settle(it *item[T], now time.Time, event any) {
	at := slices.Index(r.list, it)
	if at < 0 || !r.load(it, (*r.states)[at], now) {
		return
	}
	status := Running
	for n := 0; status == Running; n++ {
		if event == nil {
			if it.pause > now.UnixMilli() {
				break
			}
			status = it.run.Step(r.self, now)
		} else {
			status = it.run.Tell(r.self, now, event)
			event = nil
		}
		if it.run.run.wake > now.UnixMilli() {
			break
		}
		if n+1 == maxSettle {
			it.pause = now.Add(busyPause).UnixMilli()
		}
	}
	at = slices.Index(r.list, it)
	switch {
	case at < 0: // ended meanwhile
	case status != Running:
		r.remove(at)
	default:
		if s := &(*r.states)[at]; it.run.run.saveTo(s, &r.text) {
			it.post.tell(s.Boxes)
		}
		it.post.held.Store(it.run.run.held != nil)
	}
}

// load brings a run back from its state. One whose boxes are gone stands still, until
// another version of its chart has them, or says where it goes on.
func (r *Runs[T]) load(it *item[T], s State, now time.Time) bool {
	if it.run != nil {
		return true
	}
	e := (*r.charts.entries.Load())[s.Chart]
	if e == nil {
		return false
	}
	if r.charts.of != nil {
		e = r.charts.of.entry(r.charts, e)
	}
	p := e.program()
	if p == it.held {
		return false
	}
	if it.post.posts != &e.posts { // the chart is back
		it.post.remove()
		it.post = e.posts.add(r.owner.Ref(), &s)
	}
	run, lost, err := p.load(s, now.UnixMilli())
	if len(lost) > 0 || err != nil {
		it.held = p
		it.post.held.Store(true)
		r.owner.Logger().Warn("flow: a run stands still, its box is gone", "chart", s.Chart, "version", p.version, "boxes", lost, "error", err)
		return false
	}
	run.from, run.keep = e, true
	it.run = &Run[T]{run: run}
	it.post.held.Store(false)
	return true
}

// clock returns the time of day. Pauses that began while it was ahead are over.
func (r *Runs[T]) clock() time.Time {
	now := r.wall()
	ms := now.UnixMilli()
	if ms < r.last-slack {
		r.asked = 0
		for _, it := range r.list {
			it.pause = 0
		}
	}
	r.last = ms
	return now
}

// plan sets the timer for the next step; soon: as soon as the turn is over.
func (r *Runs[T]) plan(now time.Time, soon bool) {
	next := int64(never)
	r.asks = false
	for _, it := range r.list {
		if it.run != nil {
			next = min(next, max(it.run.run.wake, it.pause))
			r.asks = r.asks || it.run.run.p.asks
		}
	}
	r.next = next
	if soon && len(r.list) > 0 {
		next = now.UnixMilli()
	}
	if next > now.Add(timerLimit).UnixMilli() {
		next = 0
	}
	if next != r.due {
		r.arm(next, now)
	}
}

// arm sets the timer for a time in ms; 0 is none.
func (r *Runs[T]) arm(due int64, now time.Time) {
	r.timer.Stop()
	if r.due = due; due == 0 {
		return
	}
	r.timer = r.owner.After(max(0, time.UnixMilli(due).Sub(now)), func(context.Context) {
		r.due, r.own = 0, true
		r.step(nil, nil)
	})
}

// news reports whether charts have changed since it was asked last. Runs that wait for an event only
// have to take notice, too: perhaps their box is gone, or is back.
func (r *Runs[T]) news() bool {
	changes, version := r.charts.changes.Load(), r.version
	if of := r.charts.of; of != nil {
		version = of.set.For(of.ref)
	}
	if changes == r.changes && version == r.version {
		return false
	}
	r.changes, r.version = changes, version
	return true
}

// turns hears of the ends of the actor's turns.
type turns[T any] Runs[T]

// TurnEnd implements troupe.Attachment.
func (a *turns[T]) TurnEnd() {
	r := (*Runs[T])(a)
	if r.own {
		r.own = false
		return
	}
	if len(r.list) == 0 || r.due != 0 && r.due <= r.asked {
		return
	}
	news := r.news()
	if !news && !r.asks && r.next == never {
		return
	}
	now := r.clock()
	ms := now.UnixMilli()
	if next := max(ms, r.asked+askPause.Milliseconds()); (news || r.asks || r.next <= ms) && (r.due == 0 || r.due > next) {
		r.asked = next
		r.arm(next, now)
	}
}

// Deactivate implements troupe.Attachment: the states are in the document already.
func (a *turns[T]) Deactivate(context.Context) error { return nil }

// InstanceEnded implements troupe.Ender.
func (a *turns[T]) InstanceEnded() {
	r := (*Runs[T])(a)
	for _, it := range r.list {
		it.post.remove()
	}
}
