// SPDX-License-Identifier: MIT

package flow

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Errors of loading and starting charts.
var (
	// ErrCharts means that a chart is invalid. The returned error is an [Errors] with all problems.
	ErrCharts = errors.New("flow: charts with errors")
	// ErrNoChart means that no chart has the name, or that the chart is for another type.
	ErrNoChart = errors.New("flow: no such chart")
)

// Errors lists the problems that prevent charts from running.
type Errors []Problem

// Error returns one line for each of the first 100 problems.
func (e Errors) Error() string {
	lines := []string{ErrCharts.Error()}
	const most = 100
	for _, p := range e[:min(len(e), most)] {
		lines = append(lines, p.String())
	}
	if len(e) > most {
		lines = append(lines, fmt.Sprintf("and %d more", len(e)-most))
	}
	return strings.Join(lines, "\n")
}

// Unwrap returns ErrCharts.
func (e Errors) Unwrap() error { return ErrCharts }

// Config configures [Open].
type Config struct {
	Palettes []Palette // the functions and events that charts can use, one Palette per package
	Files    fs.FS     // the charts of this build, such as an embed.FS: NAME.json files, in any folders
	// Dir is a folder whose files override the files of the same name in Files. It need not exist.
	// In a cluster, its charts run only after they are applied: see [Charts.Join].
	Dir    string
	Lists  []List         // the choices for parameters whose values come from tables
	Zone   *time.Location // the time zone of "cron ..." waits; nil means time.Local
	Logger *slog.Logger   // receives warnings and panics; nil means slog.Default()
}

// Charts holds the charts of a program. It is safe for concurrent use, except for the result of
// [Charts.In].
type Charts struct {
	*chartStore
	of *actorView // the actor of a view returned by In; otherwise nil
}

// chartStore is the state that a Charts shares with the views that In returns.
type chartStore struct {
	cfg    Config
	number uint64 // see Census
	events map[reflect.Type]*Event

	saving        sync.Mutex             // for Save
	mu            sync.Mutex             // for Reload
	source        atomic.Pointer[source] // nil before Join
	built         map[string]*program    // the charts that run while no version is applied
	changedCharts map[string][]string    // by version ID: the charts that the version changed
	entries       atomic.Pointer[map[string]*entry]
	changes       atomic.Uint64 // incremented whenever charts are activated
	gone          runStatusSet  // saved runs whose chart is missing

	suspended suspensions
}

// entry is the handle of one chart name. Runs get the chart's active version from it.
type entry struct {
	name   string
	charts *Charts
	active atomic.Pointer[program] // nil: the node's version does not have the chart
	*shared
	view *actorChart // set in a view returned by In; otherwise nil
}

// shared is the state that a chart's entries share across views.
type shared struct {
	monitor      atomic.Pointer[chartMonitor] // nil unless the editor is observing the chart
	statuses     runStatusSet
	loggedErrors sync.Map // versions and boxes whose first error was logged
}

// Open reads and checks all charts. If any chart is invalid, the error is an [Errors]. With
// Config.Files, a chart of Config.Dir whose only errors are unknown choices of Config.Lists is left
// out instead, and an error is logged.
func Open(cfg Config) (*Charts, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	cfg.Zone = cmp.Or(cfg.Zone, time.Local)
	c := &Charts{chartStore: &chartStore{cfg: cfg, number: rand.Uint64() >> 11, events: map[reflect.Type]*Event{}, changedCharts: map[string][]string{}}}
	for _, p := range cfg.Palettes {
		for i := range p.Events {
			c.events[p.Events[i].Type] = &p.Events[i]
		}
	}
	c.entries.Store(&map[string]*entry{})
	if err := c.Reload(); err != nil && !c.openWithoutUnlisted() {
		return c, err
	}
	return c, nil
}

// Reload reads the charts again. Runs switch to the new versions at their next step. If any chart
// is invalid, no chart changes, and the error is an [Errors].
//
// If the charts are pinned (see [Charts.Pinned]), Reload only checks them, and logs a warning about
// those that are not applied.
func (c *Charts) Reload() error {
	if err := c.reload(); err != nil || !c.Pinned() {
		return err
	}
	w := c.workspace()
	if names := slices.DeleteFunc(slices.Sorted(maps.Keys(w.edits)), func(name string) bool { return sameChart(w.texts[name], w.active[name]) }); len(names) > 0 {
		c.cfg.Logger.Warn("flow: reloaded charts do not run until they are applied", "charts", names)
	}
	return nil
}

func (c *Charts) reload() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	programs, problems := c.build(c.drafted(nil))
	if wrong := slices.DeleteFunc(slices.Clone(problems), func(p Problem) bool { return p.Warning }); len(wrong) > 0 {
		return Errors(wrong)
	}
	for _, p := range problems {
		c.cfg.Logger.Warn("flow: chart has a warning", "problem", p.String())
	}
	if !c.Pinned() {
		c.built = programs
		c.activate(programs)
	}
	return nil
}

// activate makes programs the active charts, and deactivates all others. The caller holds mu.
func (c *Charts) activate(programs map[string]*program) {
	c.register(programs)
	for name, e := range *c.entries.Load() {
		if old, p := e.active.Load(), programs[name]; old == nil || p == nil || old.version != p.version {
			e.active.Store(p)
			e.loggedErrors.Clear()
		}
	}
	c.changes.Add(1)
}

// register gives each chart an entry, without activating it. The caller holds mu.
func (c *Charts) register(programs map[string]*program) {
	next := maps.Clone(*c.entries.Load())
	for name := range programs {
		if next[name] == nil {
			next[name] = &entry{name: name, charts: c, shared: new(shared)}
		}
	}
	c.entries.Store(&next)
}

// build compiles sources, and appends their problems to those already found.
func (c *Charts) build(sources map[string]*Source, problems []Problem) (map[string]*program, []Problem) {
	b := c.buildWith(c.cfg.Lists, sources)
	return b.programs, append(problems, b.problems...)
}

// parse parses files, and appends their syntax errors to problems.
func (c *Charts) parse(files map[string][]byte, problems []Problem) (map[string]*Source, []Problem) {
	sources := make(map[string]*Source, len(files))
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if files[name] == nil && len(problems) > 0 { // unreadable, which problems already reports
			continue
		}
		s, err := Parse(files[name])
		if err != nil {
			p := Problem{Chart: name, Text: err.Error()}
			if in := (*textError)(nil); errors.As(err, &in) {
				p.Box, p.Field = in.box, in.field
			}
			problems = append(problems, p)
			continue
		}
		if s.Chart != "" && s.Chart != name {
			problems = append(problems, Problem{Chart: name, Text: fmt.Sprintf("the \"chart\" field is %s, but must match the file name", s.Chart)})
		}
		s.Chart = name
		sources[name] = s
	}
	return sources, problems
}

// Names returns the sorted names of the charts in the node's active version.
func (c *Charts) Names() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(*c.entries.Load())), func(name string) bool { return c.Version(name) == "" })
}

// Version returns the version of a chart, or "" if there is no such chart. The version is a prefix
// of a hash over the canonical text of the chart and of its subcharts.
func (c *Charts) Version(chart string) string {
	if e := (*c.entries.Load())[chart]; e != nil {
		if p := e.active.Load(); p != nil {
			return p.version
		}
	}
	return ""
}

// event returns the event of a value; nil for a type that no palette has.
func (c *Charts) event(value any) *Event { return c.events[reflect.TypeOf(value)] }

// entry returns a chart and the version of it that is to run; p is nil if there is none.
func (c *Charts) entry(chart string) (e *entry, p *program) {
	if e = (*c.entries.Load())[chart]; e == nil {
		return nil, nil
	}
	if c.of != nil {
		e = c.of.entry(c, e)
	}
	return e, e.program()
}

// panicked logs in which box a chart function panicked. The stack trace does not show that.
func (e *entry) panicked(p *program, box string) {
	e.logger().Error(textPanicked, "chart", p.chart, "version", p.version, "box", box)
}

// failed logs an action's error, once per version and box.
func (e *entry) failed(p *program, box string, err error) {
	if _, before := e.loggedErrors.LoadOrStore([2]string{p.version, box}, true); !before {
		e.logger().Warn("flow: action failed", "chart", p.chart, "version", p.version, "box", box, "error", err)
	}
}

// Begin creates an in-memory run of a chart that calls the functions of T. The run does nothing
// before its first Step. The error is [ErrNoChart] if the active version has no such chart for T.
func Begin[T any](c *Charts, chart string) (*Run[T], error) {
	e, p := c.entry(chart)
	if p == nil && e != nil && c.Pinned() {
		return nil, fmt.Errorf("%w: %q is not in the active version: apply a version that has it", ErrNoChart, chart)
	}
	if p == nil {
		return nil, fmt.Errorf("%w: %q%s", ErrNoChart, chart, hint(chart, c.Names()))
	}
	if self := reflect.TypeFor[T]().Name(); p.self != self {
		return nil, fmt.Errorf("%w: %q is for %s, not for %s", ErrNoChart, chart, p.self, self)
	}
	r := &Run[T]{run: p.begin()}
	r.run.from = e
	return r, nil
}
