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
	"os"
	"path"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Errors of charts.
var (
	// ErrCharts: a chart cannot run. The error is an [Errors], which has every problem.
	ErrCharts = errors.New("flow: charts with errors")
	// ErrNoChart: no chart has that name, or it is for another type.
	ErrNoChart = errors.New("flow: no such chart")
)

// Errors are the problems of charts that cannot run.
type Errors []Problem

// Error implements error: a line for each problem.
func (e Errors) Error() string {
	lines := []string{ErrCharts.Error()}
	for _, p := range e {
		lines = append(lines, p.String())
	}
	return strings.Join(lines, "\n")
}

// Unwrap returns ErrCharts.
func (e Errors) Unwrap() error { return ErrCharts }

// Config is what charts are made of.
type Config struct {
	Palettes []Palette // of the packages whose functions charts call
	Files    fs.FS     // charts of this build, such as an embed.FS; name.json, in folders
	// Dir is a folder whose files take the place of those in Files, one by one. It need
	// not exist.
	Dir    string
	Lists  []List
	Zone   *time.Location // of "cron ..."; nil is time.Local
	Logger *slog.Logger   // hears warnings and panics; nil is slog.Default()
}

// Charts are the charts of a program. It is safe for concurrent use.
type Charts struct {
	*book
	of *member // nil: everybody
}

// book is what all readers of the charts share.
type book struct {
	cfg    Config
	number uint64 // see Census
	events map[reflect.Type]*Event

	saving  sync.Mutex          // for Save
	mu      sync.Mutex          // for Reload
	built   map[string]*program // of the files
	applied bool                // another version has taken their place
	news    map[string][]string // charts that a version has changed, by its id
	entries atomic.Pointer[map[string]*entry]
	changes atomic.Uint64 // of entries and of what they have
	gone    posts         // saved runs whose chart there is not
}

// entry is a chart by its name. Runs look here for its active version.
type entry struct {
	charts *Charts
	active atomic.Pointer[program]
	*shared
	mine *reading // of the charts of one actor
}

// shared is what all entries of a chart share.
type shared struct {
	look  atomic.Pointer[lookout] // nil while nobody looks
	posts posts
	told  sync.Map // versions and boxes whose first error was logged
}

// Open reads and checks all charts. If one of them cannot run, the error is an [Errors].
func Open(cfg Config) (*Charts, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	cfg.Zone = cmp.Or(cfg.Zone, time.Local)
	c := &Charts{book: &book{cfg: cfg, number: rand.Uint64() >> 11, events: map[reflect.Type]*Event{}, news: map[string][]string{}}}
	for _, p := range cfg.Palettes {
		for i := range p.Events {
			c.events[p.Events[i].Type] = &p.Events[i]
		}
	}
	c.entries.Store(&map[string]*entry{})
	return c, c.Reload()
}

// Reload reads the charts again. Runs go on with the new versions at their next step, unless
// others were applied to the cluster (see Join).
// If one chart cannot run, all stay as they are, and the error is an [Errors].
func (c *Charts) Reload() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	programs, problems := c.build(c.parse(c.files()))
	if wrong := slices.DeleteFunc(slices.Clone(problems), func(p Problem) bool { return p.Warning }); len(wrong) > 0 {
		return Errors(wrong)
	}
	for _, p := range problems {
		c.cfg.Logger.Warn("flow: a chart has a warning", "problem", p.String())
	}
	if c.built = programs; !c.applied {
		c.activate(programs)
	}
	return nil
}

// activate makes runs go on with programs. The caller holds mu.
func (c *Charts) activate(programs map[string]*program) {
	next := maps.Clone(*c.entries.Load()) // a chart that is gone runs on where it runs
	for name, p := range programs {
		e := next[name]
		if e == nil {
			e = &entry{charts: c, shared: new(shared)}
			next[name] = e
		}
		if old := e.active.Load(); old == nil || old.version != p.version {
			e.active.Store(p)
		}
	}
	c.entries.Store(&next)
	c.changes.Add(1)
}

// build makes programs of charts, in which problems were found already.
func (c *Charts) build(sources map[string]*Source, problems []Problem) (map[string]*program, []Problem) {
	b := newBuilder(c.cfg.Palettes, c.cfg.Lists, c.cfg.Zone, sources)
	programs := make(map[string]*program, len(sources))
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		programs[name] = b.build(name)
	}
	return programs, append(problems, b.problems...)
}

// parse returns the charts of files, and adds what is wrong with them as text.
func (c *Charts) parse(files map[string][]byte, problems []Problem) (map[string]*Source, []Problem) {
	sources := make(map[string]*Source, len(files))
	for _, name := range slices.Sorted(maps.Keys(files)) {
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
			problems = append(problems, Problem{Chart: name, Text: fmt.Sprintf("the file says that it is %s: let both names be the same", s.Chart)})
		}
		s.Chart = name
		sources[name] = s
	}
	return sources, problems
}

// files returns the text of the charts, and what is wrong with their names.
func (c *Charts) files() (map[string][]byte, []Problem) {
	files := make(map[string][]byte)
	var problems []Problem
	folders := []fs.FS{c.cfg.Files}
	if c.cfg.Dir != "" {
		if _, err := os.Stat(c.cfg.Dir); err == nil {
			folders = append(folders, os.DirFS(c.cfg.Dir))
		}
	}
	for _, folder := range folders {
		if folder == nil {
			continue
		}
		seen := make(map[string]string) // small letters: some systems do not tell them apart
		err := fs.WalkDir(folder, ".", func(file string, entry fs.DirEntry, err error) error {
			name, isChart := strings.CutSuffix(file, ".json")
			if err != nil || entry.IsDir() || !isChart || strings.HasSuffix(name, ".try") || strings.HasPrefix(path.Base(file), ".") {
				return err
			}
			if other := seen[strings.ToLower(name)]; other != "" {
				problems = append(problems, Problem{Chart: name, Text: other + ".json differs from it in capital letters only"})
				return nil
			}
			seen[strings.ToLower(name)] = name
			files[name], err = fs.ReadFile(folder, file)
			return err
		})
		if err != nil {
			problems = append(problems, Problem{Text: err.Error()})
		}
	}
	return files, problems
}

// Names returns the names of all charts, in order.
func (c *Charts) Names() []string { return slices.Sorted(maps.Keys(*c.entries.Load())) }

// Version returns that of a chart: the beginning of a hash of its canonical text, and of
// those that it puts in; "" if there is no such chart.
func (c *Charts) Version(chart string) string {
	if e := (*c.entries.Load())[chart]; e != nil {
		return e.active.Load().version
	}
	return ""
}

// event returns the event of a value; nil for a type that no palette has.
func (c *Charts) event(value any) *Event { return c.events[reflect.TypeOf(value)] }

func (c *Charts) find(chart, self string) (*entry, error) {
	e := (*c.entries.Load())[chart]
	if e == nil {
		return nil, fmt.Errorf("%w: %q%s", ErrNoChart, chart, hint(chart, c.Names()))
	}
	if p := e.active.Load(); p.self != self {
		return nil, fmt.Errorf("%w: %q is for %s, not for %s", ErrNoChart, chart, p.self, self)
	}
	if c.of != nil {
		e = c.of.entry(c, e)
	}
	return e, nil
}

// panicked hears that a chart function panicked in a box, which only the chart knows.
func (e *entry) panicked(p *program, box string) {
	e.logger().Error(textPanicked, "chart", p.chart, "version", p.version, "box", box)
}

// failed hears of an error of an action.
func (e *entry) failed(p *program, box string, err error) {
	if _, before := e.told.LoadOrStore([2]string{p.version, box}, true); !before {
		e.logger().Warn("flow: an action failed", "chart", p.chart, "version", p.version, "box", box, "error", err)
	}
}

// Begin begins a chart for a T, whose functions it calls. The chart does nothing before
// its first Step.
func Begin[T any](c *Charts, chart string) (*Run[T], error) {
	e, err := c.find(chart, reflect.TypeFor[T]().Name())
	if err != nil {
		return nil, err
	}
	r := &Run[T]{run: e.program().begin()}
	r.run.from = e
	return r, nil
}
