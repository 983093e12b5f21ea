// SPDX-License-Identifier: MIT

package flow

import (
	"cmp"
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
	// ErrBegun means that the actor already has a run of the chart.
	ErrBegun = errors.New("flow: the chart runs already")
	// ErrRuns means that the actor already has MaxRuns runs.
	ErrRuns = errors.New("flow: too many charts run")
	// ErrOwner means that Runs.Start was not called, that T does not embed troupe.Actor, or that
	// the node has no charts. Call troupe.Provide(node, charts) before the node starts.
	ErrOwner = errors.New("flow: no actor, or its node has no charts")
)

// MaxRuns is the maximum number of saved runs that an actor can have at a time.
const MaxRuns = 100

const (
	maxSettle  = 8   // consecutive steps of a run that is due again immediately
	maxPauses  = 128 // consecutive busyPauses after which a run is no longer replayed
	maxRounds  = 100 // rounds of steps that trigger each other at one instant
	busyPause  = time.Second
	askPause   = 250 * time.Millisecond
	timerLimit = 10 * time.Minute // timers do not notice changes of the wall clock
)

// Runs manages the saved runs of an actor, such as a player's quests. Their state is in one of the
// actor's documents. The zero value is ready for Start. Call its methods only on the actor's turns,
// which includes chart functions.
//
// A waiting run uses no CPU. It is stepped when a wait or a timeout ends, and when it receives an
// event. A run that polls conditions or has running actions is also stepped up to 4 times per
// second while the actor has other turns. Runs do not keep an idle actor in memory.
//
// Time passes while the actor is not in memory. At the next activation, its runs replay the steps
// that were due, in time order, before the actor handles a message (FC7).
//
// A panic in a chart function goes to the actor's supervisor. The run is then suspended for 1
// minute, or until its chart changes. The pause doubles with each further panic, up to 1 hour. The
// actor and its other runs continue.
type Runs[T any] struct {
	self   *T
	owner  owner
	charts *Charts
	states *[]State
	list   []*item

	text          []byte  // buffer for encoding a state
	round         []*item // buffer of running
	at            int64   // the time of the step, in ms
	steps         int     // steps in the current call of replay
	begun         int     // counts calls of Begin
	loaded        bool    // the runs are those of the active versions
	pendingEvents []any   // events that wait for the current step to end
	active        *item   // the run that is being stepped
	retry         int64   // when the first suspended run resumes, in ms, or 0
	busy          bool
	poll          bool // the next timer also polls the conditions
	own           bool // the current turn is that of the runs' own timer
	timer         troupe.Timer
	due           int64 // when timer fires; 0 is none
	asked         int64
	last          int64 // the last result of clock, in ms
	wall          func() time.Time
	// Cached for TurnEnd: when the next step is due, whether any run polls, and which charts were
	// active at the last check.
	next    int64
	asks    bool
	changes uint64
	version *rollout.Version
}

// item is the in-memory state of one run. Runs.list[i] belongs to (*Runs.states)[i].
type item struct {
	run     *run     // nil if it is stalled (FC6), suspended or ended
	program *program // the version last tried for the run; nil if the chart is missing
	known   bool     // program was looked up
	pause   int64    // a busy run is not stepped before this time, in ms
	pauses  int      // consecutive pauses
	steps   int      // its due steps in the current call of replay
	status  *runStatus
}

// due returns when the run has to be stepped next.
func (it *item) due() int64 {
	if it.run == nil {
		return never
	}
	return max(it.run.wake, it.pause)
}

type owner interface {
	troupe.Caller
	Ref() troupe.Ref
	troupe.ActorHolder
	Attach(att troupe.Attachment)
	Logger() *slog.Logger
}

// Start resumes the runs in states, which points to a field of a loaded document. Call it in
// OnActivate.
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
		r.list = append(r.list, r.item(&(*states)[i]))
	}
	o.Attach((*runsAttachment[T])(r))
	now := r.clock()
	r.loadAll(now.UnixMilli())
	r.plan(now)
	return nil
}

// item makes the item of a state.
func (r *Runs[T]) item(s *State) *item {
	posts := &r.charts.gone
	if e := (*r.charts.entries.Load())[s.Chart]; e != nil {
		posts = &e.statuses
	}
	return &item{status: posts.add(r.owner.Ref(), s)}
}

// Begin starts a run of a chart. Its errors are [ErrBegun], [ErrRuns], [ErrNoChart] and [ErrOwner].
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
	if run.run.wake = r.at; !r.busy {
		run.run.wake = r.clock().UnixMilli()
	}
	r.begun++
	state := run.run.save()
	it := r.item(&state)
	if !r.isSuspended(run.run.p, run.run.wake) {
		it.run, it.program, it.known = &run.run, run.run.p, true
	}
	*r.states, r.list = append(*r.states, state), append(r.list, it)
	r.step(false, nil)
	return nil
}

// End removes the run of a chart, if there is one. It does not call running actions to clean up.
func (r *Runs[T]) End(chart string) {
	if i := r.find(chart); i >= 0 {
		r.remove(i)
	}
}

// Running reports whether the actor has a run of the chart, including a stalled or suspended run.
func (r *Runs[T]) Running(chart string) bool { return r.find(chart) >= 0 }

// find catches up, and returns the index of the run of a chart, or -1.
func (r *Runs[T]) find(chart string) int {
	if r.owner == nil {
		return -1
	}
	r.catchUp()
	return slices.IndexFunc(*r.states, func(s State) bool { return s.Chart == chart })
}

// Tell passes an event to all runs. The event is a value of a type marked //troupe:event.
func (r *Runs[T]) Tell(event any) {
	if r.owner != nil {
		r.step(true, event)
	}
}

func (r *Runs[T]) remove(i int) {
	r.list[i].status.remove()
	r.list[i].run = nil
	*r.states = slices.Delete(*r.states, i, i+1)
	r.list = slices.Delete(r.list, i, i+1)
}

// clock returns the wall-clock time. If the clock was set back, it ends all pauses and makes all
// runs due.
func (r *Runs[T]) clock() time.Time {
	now := r.wall()
	ms := now.UnixMilli()
	if ms < r.last-slack {
		r.asked = 0
		for _, it := range r.list {
			if it.pause = 0; it.run != nil {
				it.run.wake = ms // the step shortens its waits
			}
		}
	}
	r.last = ms
	return now
}

// plan sets the timer for the next step.
func (r *Runs[T]) plan(now time.Time) {
	r.next = r.earliest(cmp.Or(r.retry, never))
	r.asks = slices.ContainsFunc(r.list, func(it *item) bool { return it.run != nil && it.run.p.asks })
	switch due := min(r.next, now.Add(timerLimit).UnixMilli()); {
	case r.next == never && !r.poll:
		r.arm(0, now)
	case r.due == 0 || r.due > due:
		r.arm(due, now)
	}
}

// arm sets the timer for a time in ms; 0 is none.
func (r *Runs[T]) arm(due int64, now time.Time) {
	r.timer.Stop()
	if r.due = due; due == 0 {
		return
	}
	r.timer = troupe.Housekeep(r.owner, max(0, time.UnixMilli(due).Sub(now)), func(context.Context) {
		r.due, r.own = 0, true
		r.step(r.poll, nil)
	})
}

// chartsChanged reports whether the charts have changed since the last call.
func (r *Runs[T]) chartsChanged() bool {
	changes, version := r.charts.changes.Load(), r.version
	if of := r.charts.of; of != nil && of.set != nil {
		version = of.set.For(of.ref)
	}
	if changes == r.changes && version == r.version {
		return false
	}
	r.changes, r.version, r.loaded = changes, version, false
	return true
}

// runsAttachment is the troupe.Attachment through which Runs follows the actor's turns.
type runsAttachment[T any] Runs[T]

// Activated implements troupe.Starter.
func (a *runsAttachment[T]) Activated() { (*Runs[T])(a).catchUp() }

// TurnEnd implements troupe.Attachment.
func (a *runsAttachment[T]) TurnEnd() {
	r := (*Runs[T])(a)
	if r.own {
		r.own = false
		return
	}
	if len(r.list) == 0 || r.poll && r.due != 0 && r.due <= r.asked {
		return
	}
	news := r.chartsChanged() || !r.loaded // affects all runs: a box may have been removed or restored
	if !news && !r.asks && r.next == never {
		return
	}
	now := r.clock()
	ms := now.UnixMilli()
	r.poll = r.poll || r.asks
	if next := max(ms, r.asked+askPause.Milliseconds()); (news || r.asks || r.next <= ms) && (r.due == 0 || r.due > next) {
		r.asked = next
		r.arm(next, now)
	}
}

// Deactivate implements troupe.Attachment: the states are in the document already.
func (a *runsAttachment[T]) Deactivate(context.Context) error { return nil }

// InstanceEnded implements troupe.Ender.
func (a *runsAttachment[T]) InstanceEnded() {
	r := (*Runs[T])(a)
	r.timer.Stop()
	for _, it := range r.list {
		it.status.remove()
	}
}
