// SPDX-License-Identifier: MIT

package flow

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// ErrTry means that a chart did not behave as its test expects.
var ErrTry = errors.New("flow: a chart does something else than its try says")

// failedTestError wraps ErrTry with the manual's wording. The text of ErrTry is released, and
// cannot change.
type failedTestError struct {
	line       int
	difference string
}

func (e failedTestError) Error() string {
	return fmt.Sprintf("flow: chart test failed: line %d: %s", e.line, e.difference)
}

func (failedTestError) Unwrap() error { return ErrTry }

const (
	stepPause = 100    // ms between steps of a chart that is due again immediately
	maxSteps  = 1e5    // between two entries of a chart test
	maxWork   = 1e7    // box visits in a whole chart test
	sceneWork = 10     // counted for each box of a scene, which takes memory
	tryStart  = 1.7e12 // ms since 1970: a Tuesday evening in November 2023
)

// Try runs a chart test: it simulates a chart without the game, in virtual time, and compares the
// behavior with the expected one. text is the content of a file such as quest/wolves.try.json.
// Package flowtest runs all such files.
//
//	{
//	  "chart": "quest/wolves", "note": "four wolves are not enough",
//	  "course": [
//	    {"did": ["notice"], "runs": ["hu7t"]},
//	    {"wait": "1h", "on": "Slain", "with": {"monster": "Wolf"}, "times": 4, "runs": ["hu7t"]},
//	    {"wait": "7d", "did": ["notice"]}
//	  ]
//	}
//
// Each entry of the course has optional inputs, which take effect in this order:
//
//   - wait advances the time.
//   - answers sets the mock results of functions, such as {"seesPrey": true, "health": 20, "chase":
//     "3s", "bite": "fail"}. By default a condition is false, and an action is done at once. An
//     answers key next to course sets the initial results.
//   - on sends an event, with the field values in with. times repeats it.
//
// The entry's optional expectations are checked afterwards:
//
//   - did lists the actions that have started since the previous did.
//   - runs lists the ids of the boxes that are waiting or running an action.
//   - ended is the chart's status: "done", "failed" or "running".
//
// The error is [ErrTry] if an expectation is not met. Other errors describe an invalid test or
// chart.
func (c *Charts) Try(text []byte) error {
	_, err := c.Play(text, nil)
	return err
}

// Scene is the result of one entry of a chart test.
type Scene struct {
	At    time.Duration // the virtual time since the start of the test
	Did   []string      // the actions that started during the entry
	Runs  []string      // the ids of the boxes that are waiting or running an action after the entry
	Next  time.Duration // the time until the next step is due; 0 if none is due
	Boxes []Visit       // the boxes that were visited during the entry, in chart order
	Ended Status        // Running until the chart ends
}

// Visit is the id of a box and its last status in a [Scene].
type Visit struct {
	Box    string
	Status Status
}

// Play is like [Charts.Try], but also returns what happened. The first scene is the start of the
// chart, and each entry of the course adds a scene. drafts maps chart names to texts that run
// instead of the saved files, and may be nil. With an error, Play returns the scenes before it.
func (c *Charts) Play(text []byte, drafts map[string][]byte) ([]Scene, error) {
	return c.PlayContext(context.Background(), text, drafts)
}

// PlayContext is like [Charts.Play], but stops when ctx is done.
func (c *Charts) PlayContext(ctx context.Context, text []byte, drafts map[string][]byte) ([]Scene, error) {
	play, err := readTry(text)
	if err != nil {
		return nil, err
	}
	t, err := c.trial(play.chart, drafts)
	if err != nil {
		return nil, err
	}
	if play.answers != nil {
		if err := t.answer(play.answers); err != nil {
			return nil, err
		}
	}
	t.settle(nil, nil)
	scenes := []Scene{t.scene()}
	for _, entry := range play.course.vals {
		if err := t.entry(ctx, entry); err != nil {
			return scenes, err
		}
		scenes = append(scenes, t.scene())
	}
	return scenes, nil
}

// try is a parsed chart test.
type try struct {
	chart, note     string
	answers, course *value
}

func readTry(text []byte) (t try, err error) {
	v, err := readJSON(text)
	if err != nil {
		return t, err
	}
	err = v.each(func(key string, v *value) (err error) {
		switch key {
		case "chart":
			t.chart, err = v.string()
		case "note":
			t.note, err = v.string()
		case "answers":
			t.answers = v
		case "course":
			t.course = v
		default:
			err = unknown(v, key, "a chart test", []string{"chart", "note", "answers", "course"})
		}
		return err
	})
	if err == nil && (t.course == nil || t.course.kind != '[') {
		err = fmt.Errorf("line %d: a chart test needs a course, which is a list in [...]", v.line)
	}
	return t, err
}

// formatTry formats a chart test with one entry per line.
func formatTry(text []byte) (formatted []byte, chart string, err error) {
	t, err := readTry(text)
	if err != nil {
		return nil, "", err
	}
	w := &writer{}
	w.WriteString("{\n  ")
	w.key("chart", t.chart)
	if t.note != "" {
		w.WriteString(", ")
		w.key("note", t.note)
	}
	if t.answers != nil {
		w.WriteString(",\n  \"answers\": ")
		w.value(t.answers)
	}
	w.WriteString(",\n  \"course\": [")
	for i, entry := range t.course.vals {
		w.WriteString([]string{"\n    ", ",\n    "}[min(i, 1)])
		w.value(entry)
	}
	w.WriteString("\n  ]\n}\n")
	return w.Bytes(), t.chart, nil
}

// value writes what was read, on one line.
func (w *writer) value(v *value) {
	switch v.kind {
	case '{', '[':
		w.WriteByte(v.kind)
		for i, inner := range v.vals {
			if i > 0 {
				w.WriteString(", ")
			}
			if v.kind == '{' {
				w.quoted(v.keys[i])
				w.WriteString(": ")
			}
			w.value(inner)
		}
		w.WriteByte(v.kind + 2)
	case '"':
		w.quoted(v.text)
	case 'n':
		w.WriteString("null")
	default:
		w.WriteString(v.text)
	}
}

// testRun is a run of a chart test, in which mocks replace the chart's functions.
type testRun struct {
	run     run
	funcs   map[string]*Func
	events  map[string]*Event
	lists   map[string][]Choice
	answers map[string]answer
	now     int64
	ends    map[int32]int64 // end times of the running actions, by op
	wake    int64           // the earliest end time among the actions called in this step
	did     []string
	begun   []string          // as did, since the last scene
	seen    map[string]Status // status of the boxes visited since the last scene
	work    int               // see maxWork
	ended   Status            // Running until the chart ends
}

// answer is the result of a mock: a value, or an action's outcome and its duration in ms.
type answer struct {
	value  Value
	takes  int64
	failed bool
}

// trial compiles a chart with mock functions, and creates its run.
func (c *Charts) trial(chart string, drafts map[string][]byte) (*testRun, error) {
	sources, problems := c.drafted(drafts)
	if sources[chart] == nil {
		return nil, fmt.Errorf("%w: %q%s", ErrNoChart, chart, hint(chart, c.Names()))
	}
	t := &testRun{now: tryStart, answers: map[string]answer{}, ends: map[int32]int64{}, seen: map[string]Status{}, ended: Running}
	palettes := make([]Palette, 0, len(c.cfg.Palettes))
	for _, p := range c.cfg.Palettes {
		p.Funcs, p.Events = slices.Clone(p.Funcs), slices.Clone(p.Events)
		for i := range p.Funcs {
			t.mock(&p.Funcs[i])
		}
		for i := range p.Events {
			p.Events[i].Field = func(event any, i int) Value { return event.([]Value)[i] } //nolint:forcetypeassert // see tell
		}
		palettes = append(palettes, p)
	}
	b := newBuilder(palettes, c.cfg.Lists, c.cfg.Zone, sources)
	p := b.build(chart)
	problems = slices.DeleteFunc(append(problems, b.problems...), func(p Problem) bool { return p.Warning || p.Chart != chart })
	if len(problems) > 0 {
		return nil, Errors(problems)
	}
	t.funcs, t.events, t.lists = b.funcs[p.self], b.events, b.lists
	t.run = p.begin()
	t.run.seed = 1 // makes random choices repeatable
	return t, nil
}

// testRun implements stepObserver.
func (t *testRun) visited(o *op, s Status) { t.seen[o.id], t.work = s, t.work+1 }
func (t *testRun) asked(*op, *cond, Value) { t.work++ }
func (t *testRun) acts(*op, []Value)       {}

func (t *testRun) mock(f *Func) {
	name := f.Name
	switch {
	case f.Ask != nil:
		f.Ask = func(any, *Turn) bool { return t.answers[name].value.bits != 0 }
	case f.Get != nil:
		f.Get = func(any, *Turn) Value { return t.answers[name].value }
	default:
		f.Do = func(_ any, turn *Turn) Status { return t.act(name, turn) }
	}
}

func (t *testRun) act(name string, turn *Turn) Status {
	if turn.Stopping() {
		return Done
	}
	a := t.answers[name]
	if turn.First() {
		t.did, t.begun = append(t.did, name), append(t.begun, name)
		t.work += sceneWork
		t.ends[turn.op] = t.now + a.takes
	}
	if end := t.ends[turn.op]; t.now < end {
		t.wake = min(t.wake, end)
		return Running
	}
	if a.failed {
		return Failed
	}
	return Done
}

// answer sets the results of mock functions from v.
func (t *testRun) answer(v *value) error {
	list, err := named(v)
	if err != nil {
		return err
	}
	for _, n := range list {
		f := t.funcs[n.Name]
		if f == nil {
			names := slices.Collect(maps.Keys(t.funcs))
			return fmt.Errorf("line %d: no function %q%s", v.line, n.Name, hint(n.Name, names))
		}
		var a answer
		switch {
		case f.Ask != nil:
			a.value, err = Bool.read(n.Arg)
		case f.Get != nil:
			a.value, err = f.Result.read(n.Arg)
		default:
			a, err = readOutcome(n.Arg.Text)
		}
		if err != nil {
			return fmt.Errorf("line %d: %s %w", v.line, n.Name, err)
		}
		t.answers[f.Name] = a
	}
	return nil
}

// readOutcome reads how an action ends: "done", "fail", "3s", "3s fail".
func readOutcome(text string) (a answer, err error) {
	words := strings.Fields(strings.ToLower(text))
	if n := len(words); n > 0 && (words[n-1] == "fail" || words[n-1] == "done") {
		a.failed = words[n-1] == "fail"
		words = words[:n-1]
	}
	if len(words) > 0 {
		var d time.Duration
		if d, err = parseDuration(strings.Join(words, "")); err != nil {
			err = fmt.Errorf(`is %q, but the result of an action must be like "done", "fail", "3s" or "3s fail"`, text)
		}
		a.takes = d.Milliseconds()
	}
	return a, err
}

// entry runs one entry of the course, and checks its expectations.
func (t *testRun) entry(ctx context.Context, v *value) error {
	if err := t.checkLimits(ctx); err != nil {
		return fmt.Errorf("line %d: %w", v.line, err)
	}
	var wait time.Duration
	var answers, did, runs *value
	var event, ended string
	var with []Named
	times := 1.0
	err := v.each(func(key string, v *value) (err error) {
		switch key {
		case "note":
			_, err = v.string()
		case "wait":
			if wait, err = parseDuration(v.text); err != nil {
				err = fmt.Errorf("line %d: wait is %w", v.line, err)
			}
		case "answers":
			answers = v
		case "on":
			event, err = v.string()
		case "with":
			with, err = named(v)
		case "times":
			if times, err = v.number(); err == nil && (times < 1 || times > maxSteps || times != float64(int(times))) {
				err = fmt.Errorf("line %d: times is %s, but must be a whole number from 1 to %d", v.line, v.text, int(maxSteps))
			}
		case "did":
			did = v
		case "runs":
			runs = v
		case "ended":
			ended, err = v.string()
		default:
			err = unknown(v, key, "an entry", []string{"note", "wait", "answers", "on", "with", "times", "did", "runs", "ended"})
		}
		return err
	})
	if err != nil {
		return err
	}
	if event == "" && with != nil {
		return fmt.Errorf("line %d: with needs an event in on", v.line)
	}
	if err := t.pass(ctx, wait.Milliseconds()); err != nil {
		return fmt.Errorf("line %d: %w", v.line, err)
	}
	if answers != nil {
		if err := t.answer(answers); err != nil {
			return err
		}
		t.settle(nil, nil)
	}
	if event != "" {
		if err := t.tell(ctx, event, with, int(times)); err != nil {
			return fmt.Errorf("line %d: %w", v.line, err)
		}
	}
	return t.compare(did, runs, ended, v.line)
}

// tell sends an event to the run, the given number of times.
func (t *testRun) tell(ctx context.Context, name string, with []Named, times int) error {
	e := t.events[name]
	if e == nil {
		names := slices.Collect(maps.Keys(t.events))
		return fmt.Errorf("no event %q%s", name, hint(name, names))
	}
	fields := make([]Value, len(e.Fields))
	for _, n := range with {
		i := slices.IndexFunc(e.Fields, func(p Param) bool { return strings.EqualFold(p.Name, n.Name) })
		if i < 0 {
			return fmt.Errorf("%s has no field %q", name, n.Name)
		}
		var err error
		if fields[i], err = e.Fields[i].value(n.Arg, t.lists); err != nil {
			return fmt.Errorf("%s %w", n.Name, err)
		}
	}
	for ; times > 0 && t.ended == Running; times-- {
		if err := t.checkLimits(ctx); err != nil {
			return err
		}
		t.settle(e, fields)
	}
	return nil
}

// checkLimits returns an error if the test has exceeded maxWork or ctx has ended.
func (t *testRun) checkLimits(ctx context.Context) error {
	if t.work > maxWork {
		return fmt.Errorf("%w: the chart test exceeds the limit of %d box visits", troupe.ErrTooLarge, int(maxWork))
	}
	return ctx.Err()
}

// settle steps the run until it is no longer due immediately, like Runs.settle.
func (t *testRun) settle(e *Event, fields []Value) {
	for n := 0; t.ended == Running && n < maxSettle; n++ {
		t.wake = never
		t.ended = t.run.stepObserved(t, t, t.now, e, fields)
		if min(t.run.wake, t.wake) > t.now {
			break
		}
		e = nil
	}
}

// pass advances the virtual time by ms, and steps the run whenever it is due.
func (t *testRun) pass(ctx context.Context, ms int64) error {
	end := t.now + ms
	for n := 0; t.ended == Running; n++ {
		next := min(t.run.wake, t.wake)
		if next <= t.now {
			next = t.now + stepPause
		}
		if next > end {
			break
		}
		if n >= maxSteps {
			return fmt.Errorf("the wait needs more than %d steps of the chart: shorten the wait, or slow down the chart's loop", n)
		}
		if err := t.checkLimits(ctx); err != nil {
			return err
		}
		t.now = next
		t.settle(nil, nil)
	}
	t.now = end
	return nil
}

func (t *testRun) compare(did, runs *value, ended string, line int) error {
	differs := func(what string, got, want []string) error {
		if slices.Equal(got, want) {
			return nil
		}
		return failedTestError{line, fmt.Sprintf("%s [%s], expected [%s]", what, strings.Join(got, ", "), strings.Join(want, ", "))}
	}
	if did != nil {
		got := t.did
		t.did = nil
		if err := differs("started actions are", got, did.words()); err != nil {
			return err
		}
	}
	if runs != nil {
		if err := differs("running boxes are", t.at(), runs.words()); err != nil {
			return err
		}
	}
	if ended != "" && ended != t.ended.String() {
		return failedTestError{line, fmt.Sprintf("status is %v, expected %s", t.ended, ended)}
	}
	return nil
}

// scene returns what has happened since the previous scene.
func (t *testRun) scene() Scene {
	s := Scene{At: time.Duration(t.now-tryStart) * time.Millisecond, Did: t.begun, Runs: t.at(), Ended: t.ended}
	if next := min(t.run.wake, t.wake); t.ended == Running && next != never {
		s.Next = time.Duration(max(next-t.now, stepPause)) * time.Millisecond
	}
	for i := range t.run.p.ops {
		if id := t.run.p.ops[i].id; t.seen[id] != 0 {
			s.Boxes = append(s.Boxes, Visit{id, t.seen[id]})
		}
	}
	t.begun, t.work = nil, t.work+len(t.run.p.ops)+sceneWork*len(s.Boxes)
	clear(t.seen)
	return s
}

// at returns the boxes that wait or act now.
func (t *testRun) at() (ids []string) {
	for i := range t.run.p.ops {
		switch o := &t.run.p.ops[i]; o.kind {
		case kindDo, kindWait, kindUntil, kindOn:
			if t.run.cells[o.cell] != 0 {
				ids = append(ids, o.id)
			}
		}
	}
	return ids
}

// words returns the texts of a list. A single value counts as a list of one.
func (v *value) words() []string {
	if v.kind != '[' {
		return []string{v.text}
	}
	list := make([]string, 0, len(v.vals))
	for _, inner := range v.vals {
		list = append(list, inner.text)
	}
	return list
}
