// SPDX-License-Identifier: MIT

// Observation of runs, for the editor: Census counts them, and Watch traces one.
//
// While a chart is not observed, a step costs only one more atomic load. The first request installs
// a monitor, through which the chart's steps then pass. It removes itself monitorFor after the last
// request. Saved runs may not step for days, so each also publishes its state in a runStatus.

package flow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
)

// Census counts the runs of a chart and the boxes that they are in.
type Census struct {
	// Charts identifies the Charts value. Nodes of one process may share it, and then report the
	// same runs.
	Charts uint64
	Runs   int            // the number of runs
	Held   int            // the number of stalled runs: saved runs whose box or chart is missing (FC6)
	In     map[string]int // the number of runs in each box, by box id
	// Reached has the ids of the boxes that have started or continued since counting began.
	Reached []string
	Some    []Sight // a sample of at most 50 runs
}

// Sight is a snapshot of one run.
type Sight struct {
	Run     string     // the run's id, which stays the same when its actor moves to another node
	Chart   string     // the chart's name
	Version string     // the chart's version; "" for a saved run that is waiting
	Of      troupe.Ref // the actor of a saved run; zero for an in-memory Run
	Name    string     // the result of the String method of the run's T, if it has one
	In      []string   // the ids of the running boxes
	Held    bool       // the run is stalled (FC6)
}

// Film is the trace of a run since the first [Charts.Watch].
type Film struct {
	Sight
	Here bool // the run is on this node
	// Cuts are the status changes of boxes, oldest first.
	Cuts []Cut
	// Told has the latest result of each condition, and the latest arguments of each action.
	Told []Told
	Hold Hold // the current pause and breakpoint
}

// Hold pauses a watched run, but not its actor. A paused run skips its steps and misses their
// events. The pause ends 10 s after the last Watch.
type Hold struct {
	Paused bool
	Steps  int    // the number of steps to run while paused
	At     string // a breakpoint: pause after the step in which this box starts; "" means none
}

// Told is the result of a condition, or an argument of an action, in a [Film].
type Told struct {
	Number int    // the sequence number; Told and Cut share one sequence
	Box    string // the box's id
	Name   string // the name of the condition, the variable or the argument
	Asked  bool   // the value is the result of a condition
	Value  string // in chart syntax
}

// Cut is a status change in a [Film]: a box has started or ended.
type Cut struct {
	Number int // the sequence number; Told and Cut share one sequence
	At     time.Time
	Box    string // the box's id
	Status Status // Stopped if the box was interrupted or timed out
}

// Stopped is the status, in a [Cut], of a box that was stopped while it was running.
const Stopped Status = 4

const (
	monitorFor = 10 * time.Second // observation ends this long after the last request
	someRuns   = 50               // in a Census
	maxTraces  = 20               // of a chart at a time
	maxCuts    = 500
	roundTime  = time.Second // a census counts only the runs that step within one round
)

// chartMonitor holds the census and the traces of a chart while it is observed.
type chartMonitor struct {
	round  atomic.Uint32
	until  atomic.Int64 // in ms
	traces atomic.Pointer[map[uint64]*runTrace]

	mu      sync.Mutex // for what follows
	began   time.Time  // start of the current round
	now     Census
	last    Census // of the round before
	reached map[string]bool
}

// ensureMonitor returns the monitor of a chart, creating it if necessary, and extends its life by
// monitorFor.
func (e *entry) ensureMonitor(now time.Time) *chartMonitor {
	l := &chartMonitor{reached: map[string]bool{}}
	l.round.Store(1)
	l.traces.Store(&map[uint64]*runTrace{})
	if !e.monitor.CompareAndSwap(nil, l) {
		if there := e.monitor.Load(); there != nil {
			l = there
		}
	}
	l.until.Store(now.Add(monitorFor).UnixMilli())
	return l
}

// over reports whether the deadline until has passed. A deadline too far in the future also counts,
// because the clock was ahead when it was set.
func over(until, now int64) bool {
	return now > until || until > now+monitorFor.Milliseconds()+slack
}

// step is run.step for an observed chart.
func (l *chartMonitor) step(r *run, self any, now int64, event *Event, what any) Status {
	if until := l.until.Load(); over(until, now) && over(until, time.Now().UnixMilli()) { // now may be a virtual time
		r.from.monitor.CompareAndSwap(l, nil)
		return r.step(self, now, event, what)
	}
	f, round := (*l.traces.Load())[r.seed], l.round.Load()
	count := r.counted != round
	if f == nil && !count {
		return r.step(self, now, event, what)
	}
	g := &stepRecorder{trace: f}
	if f != nil {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.p != r.p { // the run has switched versions
			f.p = r.p
			clear(f.told)
		}
		if f.hold.Paused && !over(f.until.Load(), time.Now().UnixMilli()) {
			if f.hold.Steps == 0 {
				return Running
			}
			f.hold.Steps--
		}
	}
	s := r.stepObserved(g, self, now, event, what)
	if f != nil {
		f.recordStep(r, self)
	}
	if r.counted = round; count {
		l.count(r, self, g.reached)
	}
	return s
}

// stepRecorder implements stepObserver for one step.
type stepRecorder struct {
	trace   *runTrace // nil if the run is not traced
	reached []string
}

func (g *stepRecorder) visited(o *op, s Status) {
	if s != Failed {
		g.reached = append(g.reached, o.id)
	}
	if g.trace != nil {
		g.trace.seen[o.id] = s
	}
}

func (g *stepRecorder) asked(o *op, c *cond, v Value) {
	if g.trace != nil {
		g.trace.recordValue(toldKey{of: c}, Told{Box: o.id, Name: c.name, Asked: true}, c.typ, v)
	}
}

func (g *stepRecorder) acts(o *op, args []Value) {
	for i, v := range args {
		if p := &o.call.fn.Params[i]; g.trace != nil {
			g.trace.recordValue(toldKey{of: o, arg: i}, Told{Box: o.id, Name: p.Name}, p.Type, v)
		}
	}
}

// count adds a run to the current census round.
func (l *chartMonitor) count(r *run, self any, reached []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, box := range reached {
		l.reached[box] = true
	}
	if r.keep {
		return // saved runs are counted through their runStatus
	}
	l.now.Runs++
	for i := range r.p.ops {
		if o := &r.p.ops[i]; r.cells[o.cell] != 0 {
			l.now.In[o.id]++
		}
	}
	if len(l.now.Some) < someRuns {
		l.now.Some = append(l.now.Some, r.sight(self))
	}
}

func (r *run) sight(self any) Sight {
	s := Sight{Run: strconv.FormatUint(r.seed, 36), Chart: r.p.chart, Version: r.p.version, In: r.in()}
	if named, ok := self.(fmt.Stringer); ok {
		s.Name = named.String()
	}
	return s
}

// in returns the boxes that run.
func (r *run) in() []string {
	var ids []string
	for i := range r.p.ops {
		if o := &r.p.ops[i]; r.cells[o.cell] != 0 {
			ids = append(ids, o.id)
		}
	}
	return ids
}

// runTrace is the trace of one run.
type runTrace struct {
	until atomic.Int64

	mu     sync.Mutex // held during its steps
	p      *program
	sight  Sight
	seen   map[string]Status // in the present step
	status map[string]Status // of the boxes that ran
	cuts   []Cut
	told   map[toldKey]*told
	next   int
	hold   Hold
}

// toldKey identifies a condition, or an argument of an action.
type toldKey struct {
	of  any // *cond or *op
	arg int
}

type told struct {
	Told
	value Value
}

// recordValue records a value if it has changed.
func (f *runTrace) recordValue(key toldKey, t Told, typ Type, v Value) {
	old := f.told[key]
	if old != nil && old.value == v {
		return
	}
	f.next++
	t.Number, t.Value = f.next, typ.text(v)
	f.told[key] = &told{t, v}
}

// recordStep records the status changes of a step.
func (f *runTrace) recordStep(r *run, self any) {
	now := time.Now()
	f.sight = r.sight(self)
	add := func(box string, s Status) {
		if len(f.cuts) == maxCuts {
			f.cuts = slices.Delete(f.cuts, 0, 1)
		}
		f.next++
		f.cuts = append(f.cuts, Cut{f.next, now, box, s})
	}
	for i := range r.p.ops {
		o := &r.p.ops[i]
		s, was := f.seen[o.id], f.status[o.id]
		if s == 0 && was == Running && r.cells[o.cell] == 0 {
			s = Stopped
		}
		unchanged := s == 0 || s == was
		failedWithoutRunning := s == Failed && was == 0
		if unchanged || failedWithoutRunning {
			continue
		}
		add(o.id, s)
		f.hold.Paused = f.hold.Paused || o.id == f.hold.At && s != Stopped && was != Running
		if f.status[o.id] = s; s != Running {
			delete(f.status, o.id)
		}
	}
	clear(f.seen)
}

// runStatus publishes the state of a saved run to other goroutines.
type runStatus struct {
	set   *runStatusSet
	chart string
	of    troupe.Ref
	seed  uint64
	at    atomic.Pointer[string] // State.Boxes
	held  atomic.Bool
}

// publish publishes the run's State.Boxes.
func (p *runStatus) publish(boxes string) { p.at.Store(&boxes) }

// remove unregisters p. p may be nil.
func (p *runStatus) remove() {
	if p != nil {
		p.set.mu.Lock()
		defer p.set.mu.Unlock()
		delete(p.set.all, p)
	}
}

// runStatusSet is the runStatus of each saved run of a chart.
type runStatusSet struct {
	mu  sync.Mutex
	all map[*runStatus]struct{}
}

func (p *runStatusSet) add(of troupe.Ref, s *State) *runStatus {
	one := &runStatus{set: p, chart: s.Chart, of: of, seed: s.Seed}
	one.publish(s.Boxes)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = make(map[*runStatus]struct{})
	}
	p.all[one] = struct{}{}
	return one
}

func (p *runStatusSet) list() []*runStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Keys(p.all))
}

// sight describes the saved run.
func (p *runStatus) sight() Sight {
	s := Sight{Run: strconv.FormatUint(p.seed, 36), Chart: p.chart, Of: p.of, Held: p.held.Load()}
	if text := p.at.Load(); text != nil && *text != "" {
		if root, _, err := parseState(*text, 0); err == nil {
			s.In = root.ids(nil)
		}
	}
	return s
}

func (s *saved) ids(list []string) []string {
	list = append(list, s.id)
	for i := range s.boxes {
		list = s.boxes[i].ids(list)
	}
	return list
}

// Census counts the runs of a chart in this process: the saved runs of active actors, and the
// in-memory runs that have stepped recently. The first call starts the counting, so in-memory runs
// appear only in a later call, after 1 s. The overhead for the runs is negligible.
func (c *Charts) Census(chart string) (Census, error) {
	e := (*c.entries.Load())[chart]
	if e == nil {
		all := Census{Charts: c.number, In: map[string]int{}}
		all.add(c.gone.list(), chart)
		if all.Runs > 0 {
			return all, nil
		}
		return Census{}, fmt.Errorf("%w: %q%s", ErrNoChart, chart, hint(chart, c.Names()))
	}
	now := time.Now()
	l := e.ensureMonitor(now)
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.began) >= roundTime {
		l.last, l.now, l.began = l.now, Census{In: map[string]int{}}, now
		l.round.Add(1)
	}
	all := l.last
	all.Charts, all.In, all.Some = c.number, maps.Clone(all.In), slices.Clone(all.Some)
	if all.In == nil {
		all.In = map[string]int{}
	}
	for _, id := range all.add(e.statuses.list(), chart) {
		l.reached[id] = true
	}
	all.Reached = slices.Sorted(maps.Keys(l.reached))
	return all, nil
}

// add counts the saved runs of a chart, and returns the boxes that they are in.
func (c *Census) add(list []*runStatus, chart string) (in []string) {
	for _, p := range list {
		if p.chart != chart {
			continue
		}
		s := p.sight()
		c.Runs++
		if s.Held {
			c.Held++
		}
		for _, id := range s.In {
			c.In[id]++
		}
		if in = append(in, s.In...); len(c.Some) < someRuns {
			c.Some = append(c.Some, s)
		}
	}
	return in
}

// Runs returns the saved runs of an actor that is active in this process.
func (c *Charts) Runs(of troupe.Ref) []Sight {
	list := c.gone.list()
	for _, e := range *c.entries.Load() {
		list = append(list, e.statuses.list()...)
	}
	var all []Sight
	for _, p := range list {
		if p.of.Kind == of.Kind && p.of.ID == of.ID && p.of.Name == of.Name {
			all = append(all, p.sight())
		}
	}
	slices.SortFunc(all, func(a, b Sight) int { return cmp.Compare(a.Chart, b.Chart) })
	return all
}

// Watch returns the trace of a run, with the entries whose sequence number is greater than after.
// run is a Sight.Run. The first call starts the tracing, which ends 10 s after the last call.
func (c *Charts) Watch(chart, run string, after int) (Film, error) {
	e := (*c.entries.Load())[chart]
	seed, err := strconv.ParseUint(run, 36, 64)
	if e == nil || err != nil {
		return Film{}, fmt.Errorf("%w: %q, run %q", ErrNoChart, chart, run)
	}
	f, err := e.ensureMonitor(time.Now()).trace(seed)
	if err != nil {
		return Film{}, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	film := Film{Sight: f.sight, Here: f.sight.Run != "", Hold: f.hold}
	for _, p := range e.statuses.list() {
		if p.seed == seed { // it may not step for days
			version := film.Version
			film.Sight, film.Here = p.sight(), true
			film.Version = version
		}
	}
	for _, cut := range f.cuts {
		if cut.Number > after {
			film.Cuts = append(film.Cuts, cut)
		}
	}
	for _, t := range f.told {
		if t.Number > after {
			film.Told = append(film.Told, t.Told)
		}
	}
	slices.SortFunc(film.Told, func(a, b Told) int { return a.Number - b.Number })
	return film, nil
}

// Control pauses, single-steps or resumes a watched run, or sets its breakpoint.
func (c *Charts) Control(chart, run string, hold Hold) error {
	if _, err := c.Watch(chart, run, 0); err != nil {
		return err
	}
	seed, _ := strconv.ParseUint(run, 36, 64) // Watch has read it
	f, err := (*c.entries.Load())[chart].ensureMonitor(time.Now()).trace(seed)
	if err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hold = hold
	return nil
}

// ErrWatched means that the maximum number of runs of the chart, 20, is already being watched.
var ErrWatched = fmt.Errorf("flow: %d runs of the chart are watched already", maxTraces)

func (l *chartMonitor) trace(seed uint64) (*runTrace, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	films := maps.Clone(*l.traces.Load())
	maps.DeleteFunc(films, func(_ uint64, f *runTrace) bool { return over(f.until.Load(), now.UnixMilli()) })
	f := films[seed]
	if f == nil {
		if len(films) >= maxTraces {
			return nil, ErrWatched
		}
		f = &runTrace{seen: map[string]Status{}, status: map[string]Status{}, told: map[toldKey]*told{}}
		films[seed] = f
	}
	f.until.Store(now.Add(monitorFor).UnixMilli())
	l.traces.Store(&films)
	return f, nil
}
