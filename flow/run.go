// SPDX-License-Identifier: MIT

// The interpreter. A program is immutable and shared, and the state of a run is a slice of int64
// cells. Each box has one cell, which is nonzero exactly while the box is running:
//
//	steps, pick, chart  the index of the running child
//	first               the same, and the children that may not interrupt; see run.first
//	all                 the children that are done; see run.all
//	repeat, on          1 + the number of completed rounds or received events
//	wait                the end time, in Unix milliseconds
//	do                  the actionID of the function
//	race, until         1
//
// Timeouts and variables have further cells. A step follows the cells down to the running boxes
// (resume), and passes their results up to the parents (after), which may start other boxes
// (visit).
//
// Cell indexes are valid only for one program. A run moves to another version of its chart through
// State, which names boxes by ID; see state.go.

package flow

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/wallclock"
)

// never is a time that is later than all others.
const never = math.MaxInt64

// run is one instance of a chart. It has no clock and no goroutine.
type run struct {
	p        *program
	from     *entry // where newer versions come from, or nil
	cells    []int64
	wake     int64 // when the next step is due, in ms; never while it waits for events only
	seed     uint64
	serial   uint32   // actions that have ended
	counted  uint32   // the last census round that counted the run
	keep     bool     // the run is saved, and never restarts by itself (FC6)
	progress progress // of the last step
	passive  bool     // see Turn.passive; for the next step only
	last     int64    // when it was stepped, in ms
}

// stepObserver observes the steps of a run, for the editor and for chart tests.
type stepObserver interface {
	visited(o *op, s Status)
	asked(o *op, c *cond, v Value)
	acts(o *op, args []Value)
}

func (p *program) begin() run {
	return run{p: p, cells: make([]int64, p.cells), seed: rand.Uint64()}
}

// runs reports whether the chart has begun, and not ended.
func (r *run) runs() bool { return r.cells[r.p.root] != 0 }

// current brings a run without saved state to the active version of its chart. It reports false
// if that version does not have the chart.
func (r *run) current(self any, now int64) bool {
	p := r.from.program()
	if p == r.p {
		return true
	}
	if p == nil || p.self != r.p.self {
		r.stopActions(self, now, nil)
		clear(r.cells)
		r.wake = never
		return false
	}
	next, _, _ := p.load(r.save(), now) // lost boxes restart; the result of save always parses
	r.switchTo(self, now, &next)
	return true
}

// switchTo replaces r with next, which is the same run in another version of the chart.
func (r *run) switchTo(self any, now int64, next *run) {
	r.stopActions(self, now, next)
	next.from, next.keep, next.counted = r.from, r.keep, r.counted
	next.last, next.wake, next.progress = r.last, r.last, r.progress
	*r = *next
}

// stopActions stops the running actions that do not continue in next, last first. next may be nil.
func (r *run) stopActions(self any, now int64, next *run) {
	for i := range slices.Backward(r.p.ops) {
		o := &r.p.ops[i]
		if o.kind != kindDo || r.cells[o.cell] == 0 {
			continue
		}
		if next != nil {
			if j := next.p.find(o.id); j >= 0 && next.p.ops[j].kind == kindDo && next.cells[next.p.ops[j].cell] != 0 {
				continue
			}
		}
		if r.cells[o.cell] = stoppedAction; o.tidy {
			r.tidy(self, &Turn{now: now, run: r}, int32(i))
		}
	}
}

// step runs the chart once. event is nil, or describes the type of the event value what.
func (r *run) step(self any, now int64, event *Event, what any) Status {
	return r.stepObserved(nil, self, now, event, what)
}

// stepObserved is like step, and reports to the observer e, which may be nil.
func (r *run) stepObserved(e stepObserver, self any, now int64, event *Event, what any) (s Status) {
	t := r.takeTurn()
	t.now, t.run, t.observer = now, r, e
	t.passive, t.frozen = r.passive, r.passive && r.progress == 0
	r.passive, r.progress = false, 0
	if event != nil {
		t.event, t.what = event, what
	}
	defer func() {
		if s == 0 && r.from != nil { // a panic, which propagates to the supervisor
			r.from.panicked(r.p, r.p.ops[t.op].id)
		}
	}()
	if now < r.last-slack {
		r.rewind(now)
	}
	r.wake, r.last = never, now
	var end Status
	if r.runs() {
		end = r.resume(self, t, 0)
	} else {
		r.set(r.p.vars, self, t) // they are literals, which cannot fail
		end = r.visit(self, t, 0)
	}
	if end != Running {
		clear(r.cells)
	}
	if event != nil {
		t.event, t.what = nil, nil
	}
	r.giveTurn(t)
	return end
}

// takeTurn returns an unused Turn: the actor's own in a view returned by In, or one from the pool.
func (r *run) takeTurn() *Turn {
	if e := r.from; e != nil && e.view != nil {
		if t := e.view.turn; t != nil {
			e.view.turn = nil
			return t
		}
	}
	if t, ok := r.p.turns.Get().(*Turn); ok {
		return t
	}
	return new(Turn)
}

func (r *run) giveTurn(t *Turn) {
	if e := r.from; e != nil && e.view != nil {
		e.view.turn = t
		return
	}
	r.p.turns.Put(t)
}

// stepMonitored is like step, but lets the editor observe the step if it is watching the chart.
func (r *run) stepMonitored(self any, now int64, event *Event, what any) Status {
	if l := r.from.monitor.Load(); l != nil {
		return l.step(r, self, now, event, what)
	}
	return r.step(self, now, event, what)
}

// visit resumes box i if it is running, and otherwise checks its conditions and starts it.
func (r *run) visit(self any, t *Turn, i int32) Status {
	o := &r.p.ops[i]
	if r.cells[o.cell] != 0 {
		return r.resume(self, t, i)
	}
	if len(o.conds) > 0 && !r.allowed(self, t, i, o.conds) {
		return r.end(t, o, Failed)
	}
	return r.enter(self, t, i, o)
}

// enter starts a box whose conditions are true.
func (r *run) enter(self any, t *Turn, i int32, o *op) Status {
	if o.limit != 0 {
		r.cells[o.due] = t.now + o.limit
	}
	return r.end(t, o, r.do(self, t, i, o))
}

// end finishes a visit with the status s: it schedules or clears the timeout, and notifies the
// observer.
func (r *run) end(t *Turn, o *op, s Status) Status {
	if o.limit != 0 {
		if s == Running {
			r.wake = min(r.wake, r.cells[o.due])
		} else {
			r.cells[o.due] = 0
		}
	}
	if t.observer != nil {
		t.observer.visited(o, s)
	}
	return s
}

// resume continues the running box top. Most boxes have one running child, so it descends in a loop
// instead of recursing. It then passes the result up, for as long as the parents need it.
func (r *run) resume(self any, t *Turn, top int32) Status {
	ops, cells := r.p.ops, r.cells
	i, s := top, Running
down:
	for {
		o := &ops[i]
		if len(o.whiles) > 0 && !r.allowed(self, t, i, o.whiles) ||
			o.limit != 0 && t.now >= cells[o.due] { // a timeout takes precedence over anything that happened since
			if r.progress |= polled; o.limit != 0 && t.now >= cells[o.due] {
				r.progress |= timed
			}
			r.stop(self, t, i)
			s = Failed
			break
		}
		var child int32
		switch o.kind {
		case kindDo:
			s = r.act(self, t, i, o)
			break down
		case kindSteps, kindPick, kindSub:
			child = int32(cells[o.cell])
		case kindRepeat:
			child = i + 1
		case kindFirst:
			if child, s = r.checkInterrupts(self, t, o); child == 0 {
				break down
			}
		default:
			s = r.do(self, t, i, o)
			break down
		}
		if i = child; cells[ops[i].cell] == 0 { // the child must start: after a backward jump, or for a new round
			if i = ops[child].parent; t.frozen {
				r.wake, s = t.now, Running
				break
			}
			s = r.after(self, t, i, child, r.visit(self, t, child))
			break
		}
	}
	for {
		if s == Running && !r.p.limits && t.observer == nil {
			return s
		}
		if r.end(t, &ops[i], s); i == top {
			return s
		}
		child := i
		i = ops[i].parent
		s = r.after(self, t, i, child, s)
	}
}

// after returns the status of box i after its running child returned s. It is not used for all and
// race.
func (r *run) after(self any, t *Turn, i, child int32, s Status) Status {
	o := &r.p.ops[i]
	cell := &r.cells[o.cell]
	switch {
	case o.kind == kindSteps:
		return r.steps(self, t, o, child, s)
	case s == Running:
		return s
	case o.kind == kindFirst && s == Failed:
		c := &r.p.ops[child]
		return r.first(self, t, o, c.end, uint32(*cell>>32)|1<<c.bit)
	case o.kind == kindRepeat:
		if *cell++; o.n == 0 || *cell <= o.n {
			if o.n != 0 {
				r.progress |= counted
			}
			r.wake = t.now // again at the next step (FC1)
			return Running
		}
	}
	*cell = 0
	return s
}

// do starts a box, or continues a leaf, an all or a race. Afterward the box's cell is nonzero
// exactly if the result is Running.
func (r *run) do(self any, t *Turn, i int32, o *op) Status {
	cell := &r.cells[o.cell]
	switch o.kind {
	case kindDo:
		return r.act(self, t, i, o)
	case kindSteps:
		return r.steps(self, t, o, i+1, r.visit(self, t, i+1))
	case kindFirst:
		return r.first(self, t, o, i+1, 0)
	case kindAll:
		return r.all(self, t, i, o, cell)
	case kindRace:
		*cell = 1
		for child := i + 1; child < o.end; child = r.p.ops[child].end {
			if s := r.visit(self, t, child); s != Running {
				r.stop(self, t, i)
				return s
			}
		}
		return Running
	case kindPick, kindSub:
		child := i + 1
		if o.kind == kindPick {
			child = r.pick(t, i, o)
		}
		if t.op = i; !r.set(o.inits, self, t) {
			return Failed
		}
		*cell = int64(child)
		return r.after(self, t, i, child, r.visit(self, t, child))
	case kindRepeat:
		*cell = 1
		return r.after(self, t, i, i+1, r.visit(self, t, i+1))
	case kindWait:
		if *cell == 0 {
			*cell = r.until(t.now, i, o)
		} else if t.now >= *cell {
			r.progress |= timed
		}
		if t.now < *cell {
			r.wake = min(r.wake, *cell)
			return Running
		}
		*cell = 0
		return Done
	case kindUntil:
		if !r.allowed(self, t, i, o.until) {
			*cell = 1
			return Running
		}
		if *cell != 0 {
			r.progress |= polled
		}
		*cell = 0
		return Done
	case kindOn:
		if *cell == 0 { // a box that starts in this step does not receive its event (FC4)
			*cell = 1
			return Running
		}
		if t.event == o.event && o.fits(t.what) {
			*cell++
		}
		if *cell <= o.n {
			return Running
		}
		*cell = 0
		r.progress |= timed
		return Done
	case kindSet:
		return r.assign(self, t, i, o)
	}
	return Failed // kindFail
}

func (r *run) assign(self any, t *Turn, i int32, o *op) Status {
	t.op = i
	if !r.evalArgs(self, t, &o.call) {
		return Failed
	}
	v := t.args[0]
	if o.m != 0 {
		var err error
		if v, err = sum(r.variable(int32(o.n)), v); err != nil {
			return t.Ended(err)
		}
	}
	r.store(int32(o.n), v)
	return Done
}

func (r *run) variable(cell int32) Value {
	return Value{bits: uint64(r.cells[cell]), rest: r.cells[cell+1]}
}

func (r *run) store(cell int32, v Value) { r.cells[cell], r.cells[cell+1] = int64(v.bits), v.rest }

// until returns when a wait that begins now is over.
func (r *run) until(now int64, i int32, o *op) int64 {
	switch {
	case o.cron != nil:
		return after(o.cron, now)
	case o.m > o.n:
		return now + o.n + int64(r.random(now, i)%uint64(o.m-o.n+1))
	}
	return now + o.n
}

func after(cron *troupe.CronSchedule, now int64) int64 {
	next, ok := cron.Next(time.UnixMilli(now))
	if !ok {
		return never
	}
	return next.UnixMilli()
}

// slack is the tolerated backward step of the wall clock, in ms.
const slack = int64(wallclock.Slack / time.Millisecond)

// rewind corrects a run that was stepped or saved while the clock was ahead. It restarts the waits
// and timeouts whose end is further away than their maximum duration.
func (r *run) rewind(now int64) {
	for i := range r.p.ops {
		o := &r.p.ops[i]
		if o.limit != 0 && r.cells[o.due] > now+slack+o.limit {
			r.cells[o.due] = now + o.limit
		}
		if o.kind != kindWait || r.cells[o.cell] <= now+slack {
			continue
		}
		latest := now + slack + max(o.n, o.m)
		if o.cron != nil {
			latest = after(o.cron, now+slack)
		}
		if r.cells[o.cell] > latest {
			r.cells[o.cell] = r.until(now, int32(i), o)
		}
	}
}

func (r *run) act(self any, t *Turn, i int32, o *op) Status {
	cell := &r.cells[o.cell]
	t.first, t.op = *cell == 0, i
	if !t.first && t.passive {
		return Running
	}
	if len(o.call.args) > 0 && !r.evalArgs(self, t, &o.call) {
		r.stop(self, t, i)
		return Failed
	}
	if t.observer != nil {
		t.observer.acts(o, t.args[:len(o.call.args)])
	}
	s := o.act(self, t)
	if s == Running {
		*cell = o.n
		return Running
	}
	if !t.first {
		r.progress |= polled
	}
	*cell = 0
	r.serial++
	return s
}

// steps continues the sequence o after child returned s.
func (r *run) steps(self any, t *Turn, o *op, child int32, s Status) Status {
	cell := &r.cells[o.cell]
	for {
		if s == Running {
			*cell = int64(child)
			return Running
		}
		c := &r.p.ops[child]
		to := c.next
		if s == Failed {
			if to = c.other; to == 0 {
				*cell = 0
				return Failed
			}
		}
		switch {
		case to == 0:
			to = c.end
		case to < 0:
			to = o.end
		case to <= child: // a backward jump continues at the next step (FC1)
			*cell, r.wake = int64(to), t.now
			return Running
		}
		if to >= o.end {
			*cell = 0
			return Done
		}
		child = to
		s = r.visit(self, t, child)
	}
}

// first starts the children of a selector, from child on, until one does not fail. The lower 32
// bits of the selector's cell hold the running child. The upper 32 bits hold barred, the children
// that have started and failed, and so may not interrupt (FC3).
func (r *run) first(self any, t *Turn, o *op, child int32, barred uint32) Status {
	cell := &r.cells[o.cell]
	for ; child < o.end; child = r.p.ops[child].end {
		c := &r.p.ops[child]
		if len(c.conds) > 0 && !r.allowed(self, t, child, c.conds) {
			barred &^= 1 << c.bit
			r.end(t, c, Failed)
			continue
		}
		s := r.enter(self, t, child, c)
		if s == Failed {
			barred |= 1 << c.bit
			continue
		}
		*cell = 0
		if s == Running {
			*cell = int64(barred)<<32 | int64(child)
		}
		return s
	}
	*cell = 0
	return Failed
}

// checkInterrupts checks whether an earlier child of the selector o interrupts the running one. If none
// does, it returns the running child. Otherwise it returns 0 and the selector's new status.
func (r *run) checkInterrupts(self any, t *Turn, o *op) (child int32, s Status) {
	cell := &r.cells[o.cell]
	running, barred := int32(uint32(*cell)), uint32(*cell>>32)
	for n := range o.interrupters {
		u := &o.interrupters[n]
		if u.child >= running {
			break
		}
		if !r.allowed(self, t, u.child, u.conds) {
			if barred &^= u.bit; t.observer != nil {
				t.observer.visited(&r.p.ops[u.child], Failed)
			}
			continue
		}
		if barred&u.bit != 0 {
			continue
		}
		r.progress |= polled
		r.stop(self, t, running)
		child, c := u.child, &r.p.ops[u.child]
		if s = r.enter(self, t, child, c); s == Failed {
			return 0, r.first(self, t, o, c.end, barred|u.bit)
		}
		*cell = 0
		if s == Running {
			*cell = int64(barred)<<32 | int64(child)
		}
		return 0, s
	}
	if o.interrupters != nil {
		*cell = int64(barred)<<32 | int64(running)
	}
	return running, Running
}

// all runs the children of a parallel box. Bit 0 of its cell means running, and each further bit
// marks a child that is done.
func (r *run) all(self any, t *Turn, i int32, o *op, cell *int64) Status {
	*cell |= 1
	left := false
	for child := i + 1; child < o.end; child = r.p.ops[child].end {
		bit := int64(2) << r.p.ops[child].bit
		if *cell&bit != 0 {
			continue
		}
		switch r.visit(self, t, child) {
		case Failed:
			r.stop(self, t, i)
			return Failed
		case Running:
			left = true
		default:
			*cell |= bit
		}
	}
	if left {
		return Running
	}
	*cell = 0
	return Done
}

// stop stops box i and its running descendants, last first (FC2).
func (r *run) stop(self any, t *Turn, i int32) {
	o := &r.p.ops[i]
	if o.tidies {
		for j := o.end - 1; j >= i; j-- {
			if p := &r.p.ops[j]; p.tidy && r.cells[p.cell] != 0 {
				r.tidy(self, t, j)
			}
		}
	}
	clear(r.cells[o.cell:o.cellsEnd])
}

// tidy calls a running action a last time, so that it can clean up.
func (r *run) tidy(self any, t *Turn, i int32) {
	o := &r.p.ops[i]
	t.first, t.stopping, t.op = false, true, i
	r.evalArgs(self, t, &o.call) // the action has to stop even if an argument is no longer valid
	o.act(self, t)
	t.stopping = false
}

// allowed reports whether all conds of box i are true. It stops at the first false one.
func (r *run) allowed(self any, t *Turn, i int32, conds []cond) bool {
	t.op = i
	for n := range conds {
		c := &conds[n]
		if c.ask == nil || t.observer != nil {
			if !r.evalCond(self, t, i, c) {
				return false
			}
			continue
		}
		if len(c.call.args) > 0 && !r.evalArgs(self, t, &c.call) || c.ask(self, t) == c.not {
			return false
		}
	}
	return true
}

// evalCond evaluates a condition of any kind. It is the slow path of allowed.
func (r *run) evalCond(self any, t *Turn, i int32, c *cond) bool {
	var v Value
	switch fn := c.call.fn; {
	case fn == nil:
		v = r.variable(c.variable)
	case !r.evalArgs(self, t, &c.call):
		return false
	case fn.Ask != nil:
		v = BoolOf(fn.Ask(self, t))
	default:
		v = fn.Get(self, t)
	}
	if t.observer != nil {
		t.observer.asked(&r.p.ops[i], c, v)
	}
	yes := v.bits != 0
	if c.compare != 0 {
		order := c.typ.compare(v, c.bound)
		yes = c.compare == '=' && order == 0 || c.compare == '>' && order == 1 || c.compare == '<' && order == -1
	}
	return yes != c.not
}

// evalArgs evaluates the arguments of a call into t.args, and reports whether they are valid. An
// invalid argument is logged, and replaced by the parameter's default.
func (r *run) evalArgs(self any, t *Turn, c *call) bool {
	if len(c.dynamic) == 0 {
		t.args = c.args
		return true
	}
	return r.evalDynamicArgs(self, t, c)
}

func (r *run) evalDynamicArgs(self any, t *Turn, c *call) bool {
	var given [maxParams]Value // not t.own yet, because the Get functions use t too
	n, valid := copy(given[:], c.args), true
	for i := range c.dynamic {
		l := &c.dynamic[i]
		var v Value
		if l.fn != nil {
			t.args = nil
			v = l.fn.Get(self, t)
		} else {
			v = r.variable(l.variable)
		}
		if v, err := l.convert(v); t.Ended(err) == Done {
			given[l.arg] = v
		} else {
			valid = false
		}
	}
	t.args = t.own[:copy(t.own[:], given[:n])]
	return valid
}

// set initializes variables. It returns false if an initial value is invalid.
func (r *run) set(slots []slot, self any, t *Turn) bool {
	for i := range slots {
		if !r.evalArgs(self, t, &slots[i].call) {
			return false
		}
		r.store(slots[i].cell, t.args[0])
	}
	return true
}

func (r *run) pick(t *Turn, i int32, o *op) int32 {
	var sum float64
	for _, w := range o.weights {
		sum += w
	}
	at := float64(r.random(t.now, i)>>11) / (1 << 53) * sum
	child := i + 1
	for n, w := range o.weights {
		if at -= w; at < 0 || n == len(o.weights)-1 {
			break
		}
		child = r.p.ops[child].end
	}
	return child
}

// random depends only on the run, the time and the box, so that a chart test is repeatable.
func (r *run) random(now int64, i int32) uint64 {
	return mix(r.seed ^ mix(uint64(now)) ^ uint64(i)<<32 ^ uint64(r.serial))
}

func (o *op) fits(what any) bool {
	for _, m := range o.where {
		if m.typ.compare(o.event.Field(what, m.field), m.value) != 0 {
			return false
		}
	}
	return true
}

// Run is an in-memory run of a chart for one T, such as a monster. It has no timer and no
// goroutine: its owner calls Step. It is not safe for concurrent use.
type Run[T any] struct{ run run }

// Step advances the run to now. It replays the waits and timeouts that have ended since the last
// step, each at its own time, and then runs the chart once (FC1, FC7). A chart that has ended
// restarts at the next step. If the active version lacks the chart, Step stops the running actions
// and returns Failed. Apart from the chart's functions and a switch of version, Step does not
// allocate.
func (r *Run[T]) Step(self *T, now time.Time) Status {
	return r.run.advance(self, now.UnixMilli(), nil, nil)
}

// Tell is Step with an event, which is a value of a type marked //troupe:event. The run catches up
// before it receives the event (FC4). If the run ends while it catches up, the event is dropped.
func (r *Run[T]) Tell(self *T, now time.Time, event any) Status {
	return r.run.advance(self, now.UnixMilli(), r.run.from.charts.event(event), event)
}

// Wake returns the time at which the next step is due. A time in the past means at once. The zero
// time means that the run waits only for conditions and events.
func (r *Run[T]) Wake() time.Time {
	if r.run.wake == never {
		return time.Time{}
	}
	return time.UnixMilli(r.run.wake)
}
