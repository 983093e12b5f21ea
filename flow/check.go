// SPDX-License-Identifier: MIT

package flow

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// Problem is an error or a warning about a chart.
type Problem struct {
	Chart   string // the chart's name
	Box     string // the box's id; "" for the chart as a whole
	What    string // the box's action or type
	Field   string // the field of the box, such as with.pace
	Text    string // the description of the problem
	Warning bool   // the chart can still run
}

// String returns the location and the description:
//
//	monster/common, box c7ty "chase": pace is 5, but must be at most 3
func (p Problem) String() string {
	var b strings.Builder
	b.WriteString(p.Chart)
	if p.Box != "" && !strings.HasPrefix(p.Text, "line ") { // a syntax error already names its location
		b.WriteString(", box " + p.Box)
	}
	if p.What != "" {
		fmt.Fprintf(&b, " %q", p.What)
	}
	b.WriteString(": " + p.Text)
	return b.String()
}

// Limits of charts.
const (
	MaxBoxes    = 1000 // boxes in a chart, including its subcharts
	MaxChildren = 32   // children of a first, all or race box
)

// builder compiles charts into programs, and collects their problems.
type builder struct {
	sources  map[string]*Source
	funcs    map[string]map[string]*Func // by Self and name, former names too
	events   map[string]*Event
	lists    map[string][]Choice
	tables   map[string]*choiceSet // of lists, by their types
	problems []Problem
	unlisted int                  // problems with a choice of a List
	known    map[Problem]bool     // the elements of problems, as a set
	hints    map[[2]string]string // by the kind of name, and the misspelt name

	// State of the chart being compiled.
	p     *program
	chart string // the chart or subchart whose boxes are being read
	self  string
	scope string // prefix of IDs: "x7aa/" in the subchart of box x7aa
	vars  map[string]slot
	saved map[string]bool // the names of all variables in saved state
	zone  *time.Location
	used  []string // the chart and its subcharts
	stack []string // the chain of subcharts being included, to detect cycles
	jumps []pendingJump
	full  bool
}

type pendingJump struct {
	from   int32
	box    *Box
	to     string
	failed bool
}

func newBuilder(palettes []Palette, lists []List, zone *time.Location, sources map[string]*Source) *builder {
	b := &builder{sources: sources, zone: zone, funcs: map[string]map[string]*Func{}, events: map[string]*Event{}, lists: map[string][]Choice{}}
	b.tables, b.known, b.hints = map[string]*choiceSet{}, map[Problem]bool{}, map[[2]string]string{}
	for _, p := range palettes {
		for i := range p.Funcs {
			f := &p.Funcs[i]
			if b.funcs[f.Self] == nil {
				b.funcs[f.Self] = map[string]*Func{}
			}
			b.funcs[f.Self][f.Name] = f
		}
		for i := range p.Events {
			b.events[p.Events[i].Name] = &p.Events[i]
		}
	}
	for _, p := range palettes { // a former name never hides a current one
		for i := range p.Funcs {
			for _, was := range p.Funcs[i].Was {
				if b.funcs[p.Funcs[i].Self][was] == nil {
					b.funcs[p.Funcs[i].Self][was] = &p.Funcs[i]
				}
			}
		}
	}
	for _, l := range lists {
		b.tables[l.Type] = &choiceSet{list: l.Choices}
		if b.lists[l.Type] = l.Choices(); b.lists[l.Type] == nil {
			b.lists[l.Type] = []Choice{}
		}
	}
	return b
}

func (b *builder) report(box *Box, field string, warning bool, format string, args ...any) {
	p := Problem{Chart: b.chart, Field: field, Warning: warning, Text: fmt.Sprintf(format, args...)}
	if box != nil {
		p.Box, p.What = box.ID, box.what()
	}
	if !b.known[p] {
		b.known[p] = true
		b.problems = append(b.problems, p)
	}
}

func (b *builder) errorf(box *Box, field, format string, args ...any) {
	b.report(box, field, false, format, args...)
}

// build compiles a chart. Errors and warnings are added to b.problems.
func (b *builder) build(name string) *program {
	s := b.sources[name]
	b.p = &program{chart: name, self: s.Self, byID: map[string]int32{}, moved: map[string]string{}}
	b.chart, b.self, b.scope, b.jumps, b.full = name, s.Self, "", nil, false
	b.used, b.stack = []string{name}, []string{name}
	b.saved = map[string]bool{}
	if b.funcs[s.Self] == nil {
		b.errorf(nil, "self", "type %q has no chart functions%s", s.Self, hint(s.Self, slices.Collect(maps.Keys(b.funcs))))
	}
	if s.Root.Off {
		b.errorf(s.Root, "off", "the root box cannot be disabled")
	}
	b.declare(s.Vars)
	b.p.vars = b.slots(s.Vars, nil, nil)
	b.box(s.Root, -1, 0)
	b.resolve()
	b.p.root = b.p.ops[0].cell
	for i := len(b.p.ops) - 1; i > 0; i-- {
		o := &b.p.ops[i]
		b.p.ops[o.parent].tidies = b.p.ops[o.parent].tidies || o.tidies || o.tidy
	}
	for i := range b.p.ops {
		o := &b.p.ops[i]
		b.p.asks = b.p.asks || o.kind == kindUntil || len(o.whiles) > 0 || o.kind == kindDo && o.waits
		if o.event != nil && !slices.Contains(b.p.events, o.event) {
			b.p.events = append(b.p.events, o.event)
		}
		b.p.limits = b.p.limits || o.limit != 0
		if o.parent >= 0 && b.p.ops[o.parent].kind == kindFirst && len(o.conds) > 0 {
			b.p.ops[o.parent].interrupters = append(b.p.ops[o.parent].interrupters, interrupter{int32(i), 1 << o.bit, o.conds})
			b.p.asks = true
		}
		b.p.ops[i].tidies = b.p.ops[i].tidies || b.p.ops[i].tidy
	}
	for _, m := range s.Moved {
		b.p.moved[m.Name] = m.Arg.Text
	}
	for _, m := range s.Moved {
		if _, movesOn := b.p.moved[m.Arg.Text]; b.p.find(m.Arg.Text) < 0 && !movesOn {
			b.errorf(nil, "moved", "moved box %s points to %q, which does not exist", m.Name, m.Arg.Text)
		}
	}
	h := sha256.New()
	for _, used := range slices.Compact(slices.Sorted(slices.Values(b.used))) {
		h.Write(Format(b.sources[used]))
	}
	b.p.version = hex.EncodeToString(h.Sum(nil))[:8]
	return b.p
}

func hint(word string, words []string) string {
	slices.Sort(words)
	if near := nearest(word, words); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
}

// maxHints bounds the misspelt names for which one build searches the nearest name.
const maxHints = 100

// suggest is like hint for the keys of names, and caches its result by kind and word.
func suggest[T any](b *builder, kind, word string, names map[string]T) string {
	key := [2]string{kind, word}
	text, ok := b.hints[key]
	if !ok && len(b.hints) < maxHints {
		text = hint(word, slices.Collect(maps.Keys(names)))
		b.hints[key] = text
	}
	return text
}

// variable finds a variable of the chart, or reports that there is none.
func (b *builder) variable(x *Box, field, name string) (slot, bool) {
	v, ok := b.vars[name]
	if !ok {
		b.errorf(x, field, "the chart has no variable %q%s", name, suggest(b, "variable of "+b.chart, name, b.vars))
	}
	return v, ok
}

// millis returns a time of a box in whole milliseconds, rounded up.
func (b *builder) millis(x *Box, field string, d time.Duration) int64 {
	ms := (d + time.Millisecond - 1).Milliseconds()
	if d%time.Millisecond != 0 {
		b.report(x, field, true, "%s is %v, which is rounded up to %dms", field, d, ms)
	}
	return ms
}

// cell returns the next cell of the program.
func (b *builder) cell() int32 {
	b.p.cells++
	return int32(b.p.cells - 1)
}

// declare adds the variables of a chart to b.vars. slots allocates their cells.
func (b *builder) declare(vars []Named) {
	b.vars = make(map[string]slot, len(vars))
	for _, v := range vars {
		s := slot{name: savedName(b.scope + v.Name)}
		switch {
		case strings.ContainsAny(v.Name, savedColon+savedRest):
			b.errorf(nil, "vars."+v.Name, "variable %q has a control character in its name", v.Name)
			continue
		case b.saved[s.name]:
			b.errorf(nil, "vars."+v.Name, "the parent chart also has a variable named %q: rename one of them", b.scope+v.Name)
			continue
		case v.Arg.Number:
			s.typ = Float
		case v.Arg.Truth:
			s.typ = Bool
		default:
			b.errorf(nil, "vars."+v.Name, "variable %s is %s: a variable can only hold a number, true or false", v.Name, quote(v.Arg))
			continue
		}
		b.vars[v.Name], b.saved[s.name] = s, true
	}
}

// slots allocates the cells of variables and compiles their initial values. For a subchart, box is
// the box that includes it. Its arguments override the defaults, and may use the variables in
// outside.
func (b *builder) slots(vars []Named, box *Box, outside map[string]slot) []slot {
	list := make([]slot, 0, len(vars))
	given := map[string]Arg{}
	if box != nil {
		for _, n := range box.With {
			given[n.Name] = n.Arg
		}
	}
	for _, v := range vars {
		s, ok := b.vars[v.Name]
		if !ok {
			continue
		}
		s.cell = b.cell()
		b.cell() // for Value.rest
		value, ok := given[v.Name]
		if !ok {
			value = v.Arg
		}
		inside := b.vars
		b.vars = outside
		s.call = b.single(box, "with."+v.Name, Param{Name: v.Name, Type: s.typ}, value)
		b.vars = inside
		b.vars[v.Name] = s
		list = append(list, s)
	}
	return list
}

// single compiles a call without a function, whose only argument is stored in a variable.
func (b *builder) single(box *Box, field string, p Param, a Arg) call {
	c := call{args: make([]Value, 1)}
	b.arg(box, field, &c, 0, &p, a)
	for i := range c.dynamic {
		c.dynamic[i].keeps = true
	}
	return c
}

// box compiles x and its descendants.
func (b *builder) box(x *Box, parent int32, depth int) {
	i := int32(len(b.p.ops))
	if b.full {
		return
	}
	if i >= MaxBoxes {
		b.errorf(nil, "", "the chart has more than %d boxes, including its subcharts", MaxBoxes)
		b.full = true
		return
	}
	if depth > maxDepth {
		b.errorf(x, "", "boxes are nested more than %d levels deep", maxDepth)
		return
	}
	o := op{parent: parent, cell: b.cell(), id: b.scope + x.ID}
	switch {
	case x.ID == "":
		b.errorf(x, "id", "the box has no id")
	case strings.ContainsFunc(x.ID, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '_' && r != '-'
	}) || len(x.ID) > 32 || x.ID == "end":
		b.errorf(x, "id", "%q is not a valid id: use at most 32 letters, digits, - and _, and not \"end\"", x.ID)
	case b.p.find(o.id) >= 0:
		b.errorf(x, "id", "two boxes have the id %s: change one of them", x.ID)
	}
	b.p.byID[o.id] = i
	if x.Within != "" {
		d, err := parseDuration(x.Within)
		if err != nil {
			b.errorf(x, "within", "within is %v", err)
		}
		o.limit, o.due = max(1, b.millis(x, "within", d)), b.cell()
	}
	b.p.ops = append(b.p.ops, o)
	begins := b.conds(x, "if", x.If)
	o.conds = append(begins, b.conds(x, "while", x.While)...)
	o.whiles = o.conds[len(begins):]
	b.compileType(x, &o)
	b.p.ops[i] = o
	if x.Sub != "" {
		b.includeSubchart(x, i, depth)
	}
	bit := uint8(0)
	for _, child := range x.children() {
		if child.Off {
			continue
		}
		at := int32(len(b.p.ops))
		b.box(child, i, depth+1)
		if int(at) < len(b.p.ops) {
			b.p.ops[at].bit = bit
			bit++
		}
		if x.Steps == nil && (child.Next != "" || child.Else != "") {
			b.errorf(child, "next", "next and else are only allowed on a child of a sequence")
		}
		for _, j := range [...]pendingJump{{at, child, child.Next, false}, {at, child, child.Else, true}} {
			if j.to != "" {
				b.jumps = append(b.jumps, j)
			}
		}
	}
	if len(x.children()) > 0 && len(b.p.ops) == int(i)+1 && !b.full {
		b.errorf(x, "", "all children of the box are disabled")
	}
	b.p.ops[i].end, b.p.ops[i].cellsEnd = int32(len(b.p.ops)), int32(b.p.cells)
	b.warn(x, i)
}

// compileType compiles the part of x that depends on its type into o.
func (b *builder) compileType(x *Box, o *op) {
	children := x.children()
	if children != nil && len(children) == 0 {
		b.errorf(x, "", "the box has no children")
	}
	if (x.First != nil || x.All != nil || x.Race != nil) && len(children) > MaxChildren {
		b.errorf(x, "", "the box has %d children, but the limit is %d", len(children), MaxChildren)
	}
	if len(x.With) > 0 && x.Do == "" && x.Sub == "" {
		b.errorf(x, "with", "only an action or a subchart takes arguments")
	}
	if x.Times != 0 && x.On == "" && x.Repeat == nil {
		b.errorf(x, "times", "times is only allowed on an event or a repeat box")
	}
	if len(x.Where) > 0 && x.On == "" {
		b.errorf(x, "where", "where is only allowed on an event box")
	}
	switch {
	case x.Do != "":
		o.kind = kindDo
		if o.call.fn = b.function(x, "do", x.Do); o.call.fn == nil {
			return
		}
		if o.call.fn.Do == nil {
			b.errorf(x, "do", "%s is a condition or a value, not an action", x.Do)
		}
		o.act, o.tidy, o.waits = o.call.fn.Do, o.call.fn.Tidy, o.call.fn.Waits
		o.n = actionID(o.call.fn.Name)
		b.args(x, "with", &o.call, x.With)
	case x.Steps != nil:
		o.kind = kindSteps
	case x.First != nil:
		o.kind = kindFirst
	case x.All != nil:
		o.kind = kindAll
	case x.Race != nil:
		o.kind = kindRace
	case x.Pick != nil:
		o.kind, o.weights = kindPick, b.weights(x)
	case x.Repeat != nil:
		o.kind, o.n = kindRepeat, int64(x.Times)
	case x.Wait != "":
		o.kind, o.waits = kindWait, true
		if spec, ok := strings.CutPrefix(x.Wait, "cron "); ok {
			schedule, err := troupe.ParseCron(spec, b.zone)
			if err != nil {
				b.errorf(x, "wait", "%v", err)
			}
			o.cron = &schedule
			break
		}
		least, most, err := parseSpan(x.Wait)
		if err != nil {
			b.errorf(x, "wait", "wait is %v", err)
		}
		o.n, o.m = b.millis(x, "wait", least), b.millis(x, "wait", most)
	case x.Until != nil:
		o.kind, o.waits = kindUntil, true
		if o.until = b.conds(x, "until", x.Until); len(x.Until) == 0 {
			b.errorf(x, "until", "the box has no condition to wait for")
		}
	case x.On != "":
		o.kind, o.waits, o.n = kindOn, true, int64(max(1, x.Times))
		b.event(x, o)
	case x.Set != "":
		o.kind = kindSet
		b.assign(x, o)
	case x.Fail:
		o.kind = kindFail
	case x.Sub != "":
		o.kind = kindSub
	default:
		b.errorf(x, "", "the box has no node type, such as do, wait or steps")
		o.kind = kindFail
	}
}

// weights returns the weights of a pick's enabled children, up to the last nonzero one.
func (b *builder) weights(x *Box) []float64 {
	var weights []float64
	end := 0
	for _, child := range x.Pick {
		if child.Off {
			continue
		}
		w := child.Weight
		if w == 0 && !child.ZeroWeight {
			w = 1
		}
		if w < 0 || w > 1e9 {
			b.errorf(child, "weight", "weight is %v, but must be between 0 and 1000000000", w)
		}
		if weights = append(weights, w); w != 0 {
			end = len(weights)
		}
	}
	if end == 0 && len(weights) > 0 {
		b.errorf(x, "", "all children of the box have weight 0")
	}
	return weights[:end]
}

func (b *builder) function(x *Box, field, name string) *Func {
	all := b.funcs[b.self]
	if f := all[name]; f != nil {
		return f
	}
	if all != nil {
		b.errorf(x, field, "no function %q for %s%s", name, b.self, suggest(b, "function of "+b.self, name, all))
	}
	return nil
}

// args reads the arguments of c.fn; those that are missing have their defaults.
func (b *builder) args(x *Box, field string, c *call, with []Named) {
	params := c.fn.Params
	c.args = make([]Value, len(params))
	names := make([]string, len(params))
	var read []int // indexes of the elements of with that were used
	for i := range params {
		names[i] = params[i].Name
		c.args[i] = params[i].zero()
		at := slices.IndexFunc(with, func(n Named) bool { return n.Name == params[i].Name })
		if at < 0 {
			at = slices.IndexFunc(with, func(n Named) bool { return strings.EqualFold(n.Name, params[i].Name) })
		}
		if at >= 0 {
			read = append(read, at)
			b.arg(x, field+"."+params[i].Name, c, i, &params[i], with[at].Arg)
		}
	}
	for i, n := range with {
		at := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, n.Name) })
		switch {
		case at < 0:
			b.errorf(x, field+"."+n.Name, "%s has no argument %q%s", c.fn.Name, n.Name, hint(n.Name, names))
		case !slices.Contains(read, i):
			b.errorf(x, field+"."+names[at], "%s is given twice", names[at])
		}
	}
}

func (b *builder) arg(x *Box, field string, c *call, i int, p *Param, a Arg) {
	l := dynamicArg{arg: i, param: p}
	switch {
	case a.Get != "":
		fn := b.function(x, field, a.Get)
		if fn == nil {
			return
		}
		if fn.Get == nil {
			b.errorf(x, field, "%s does not return a value", a.Get)
			return
		}
		if len(fn.Params) > 0 {
			b.errorf(x, field, "%s has parameters, so it can only be used in a condition", a.Get)
			return
		}
		l.fn, l.from = fn, fn.Result
	case a.Var != "":
		v, ok := b.variable(x, field, a.Var)
		if !ok {
			return
		}
		l.variable, l.from = v.cell, v.typ
	default:
		v, err := p.value(a, b.lists)
		if err != nil {
			b.wrongValue(x, field, p, err)
		}
		c.args[i] = v
		return
	}
	number := func(t Type) bool { return t == Int || t == Float }
	if l.from != p.Type && (!number(l.from) || !number(p.Type)) {
		b.errorf(x, field, "%s is %s, but must be %s", p.Name, l.from, p.Type)
	}
	l.least, l.most, l.choices = p.bound(p.Min), p.bound(p.Max), b.tables[p.List]
	if p.List == "" && p.Choices != nil {
		l.choices = &choiceSet{list: func() []Choice { return p.Choices }}
	}
	c.dynamic = append(c.dynamic, l)
}

func (b *builder) conds(x *Box, field string, asks []Ask) []cond {
	var list []cond
	for _, a := range asks {
		c := cond{not: a.Not, typ: Bool, name: cmp.Or(a.Ask, a.Var)}
		switch {
		case a.Var != "" && a.Ask == "":
			v, ok := b.variable(x, field, a.Var)
			if !ok {
				continue
			}
			c.variable, c.typ = v.cell, v.typ
		case a.Ask != "":
			if c.call.fn = b.function(x, field, a.Ask); c.call.fn == nil {
				continue
			}
			if c.call.fn.Do != nil {
				b.errorf(x, field, "%s is an action, not a condition", a.Ask)
				continue
			}
			c.ask = c.call.fn.Ask
			if b.args(x, field, &c.call, a.With); c.call.fn.Get != nil {
				c.typ = c.call.fn.Result
			}
		default:
			b.errorf(x, field, "the condition has neither ask nor var")
			continue
		}
		n := 0
		for _, bound := range [...]struct {
			word string
			sign byte
			arg  *Arg
		}{{"is", '=', a.Is}, {"above", '>', a.Above}, {"below", '<', a.Below}} {
			if bound.arg == nil {
				continue
			}
			n++
			if c.compare = bound.sign; bound.arg.Get != "" || bound.arg.Var != "" {
				b.errorf(x, field, "%s needs a fixed value, not a function or a variable", bound.word)
				continue
			}
			v, err := c.typ.read(*bound.arg)
			if err != nil {
				b.errorf(x, field, "%s %v", bound.word, err)
			}
			c.bound = v
		}
		switch {
		case n > 1:
			b.errorf(x, field, "a condition can have only one of is, above and below: use two conditions")
		case n == 0 && c.typ != Bool:
			b.errorf(x, field, "%s is %s: compare it with is, above or below", cmp.Or(a.Ask, a.Var), c.typ)
		case n > 0 && c.call.fn != nil && c.call.fn.Ask != nil:
			b.errorf(x, field, "%s returns true or false and cannot be compared", a.Ask)
		}
		list = append(list, c)
	}
	return list
}

func (b *builder) event(x *Box, o *op) {
	o.event = b.events[x.On]
	if o.event == nil {
		b.errorf(x, "on", "no event %q%s", x.On, suggest(b, "event", x.On, b.events))
		return
	}
	names := make([]string, len(o.event.Fields))
	for i := range names {
		names[i] = o.event.Fields[i].Name
	}
	for _, w := range x.Where {
		i := slices.IndexFunc(names, func(n string) bool { return strings.EqualFold(n, w.Name) })
		if i < 0 {
			b.errorf(x, "where."+w.Name, "%s has no field %q%s", x.On, w.Name, hint(w.Name, names))
			continue
		}
		if w.Arg.Get != "" || w.Arg.Var != "" {
			b.errorf(x, "where."+w.Name, "%s needs a fixed value, not a function or a variable", w.Name)
			continue
		}
		f := &o.event.Fields[i]
		v, err := f.value(w.Arg, b.lists)
		if err != nil {
			b.wrongValue(x, "where."+w.Name, f, err)
		}
		o.where = append(o.where, match{field: i, typ: f.Type, value: v})
	}
}

func (b *builder) assign(x *Box, o *op) {
	v, ok := b.variable(x, "set", x.Set)
	if !ok {
		return
	}
	o.n = int64(v.cell)
	switch {
	case (x.To == nil) == (x.Add == nil):
		b.errorf(x, "to", "set needs either to or add")
	case x.To != nil:
		o.call = b.single(x, "to", Param{Name: x.Set, Type: v.typ}, *x.To)
	case v.typ != Float:
		b.errorf(x, "add", "%s is %s, but add needs a number", x.Set, v.typ)
	default:
		o.m = 1
		o.call = b.single(x, "add", Param{Name: x.Set, Type: Float}, *x.Add)
	}
}

// includeSubchart compiles the subchart of x as the child of op i.
func (b *builder) includeSubchart(x *Box, i int32, depth int) {
	sub := b.sources[x.Sub]
	if sub == nil {
		b.errorf(x, "chart", "no chart %q%s", x.Sub, suggest(b, "chart", x.Sub, b.sources))
		return
	}
	if slices.Contains(b.stack, x.Sub) {
		b.errorf(x, "chart", "the chart contains itself: %s", strings.Join(append(b.stack[:len(b.stack):len(b.stack)], x.Sub), ", "))
		return
	}
	if sub.Self != b.self {
		b.errorf(x, "chart", "subchart %s is for %s, but this chart is for %s", x.Sub, sub.Self, b.self)
		return
	}
	chart, scope, vars := b.chart, b.scope, b.vars
	for _, given := range x.With {
		if _, ok := slices.BinarySearchFunc(sub.Vars, given.Name, func(n Named, name string) int { return strings.Compare(n.Name, name) }); !ok {
			b.errorf(x, "with."+given.Name, "%s has no variable %q", x.Sub, given.Name)
		}
	}
	b.used = append(b.used, x.Sub)
	b.stack = append(b.stack, x.Sub)
	b.chart, b.scope = x.Sub, scope+x.ID+"/"
	for _, m := range sub.Moved {
		b.p.moved[b.scope+m.Name] = b.scope + m.Arg.Text
	}
	b.declare(sub.Vars)
	b.p.ops[i].inits = b.slots(sub.Vars, x, vars)
	b.box(sub.Root, i, depth+1)
	b.stack = b.stack[:len(b.stack)-1]
	b.chart, b.scope, b.vars = chart, scope, vars
}

// resolve sets the jump targets of next and else, and warns about unreachable boxes.
func (b *builder) resolve() {
	reached := make(map[int32]bool)
	for _, j := range b.jumps {
		if int(j.from) >= len(b.p.ops) {
			continue
		}
		from := &b.p.ops[j.from]
		to := int32(-1)
		if j.to != "end" {
			scope := from.id[:len(from.id)-len(j.box.ID)]
			if to = b.p.find(scope + j.to); to < 0 || b.p.ops[to].parent != from.parent {
				var beside []string
				for i := range b.p.ops {
					if b.p.ops[i].parent == from.parent {
						beside = append(beside, strings.TrimPrefix(b.p.ops[i].id, scope))
					}
				}
				b.errorf(j.box, map[bool]string{false: "next", true: "else"}[j.failed], "jump target %q is not in the same sequence%s", j.to, hint(j.to, beside))
				continue
			}
			reached[to] = true
		}
		if j.failed {
			from.other = to
		} else {
			from.next = to
		}
	}
	for i := range b.p.ops { // find unreachable boxes
		o := &b.p.ops[i]
		if o.parent < 0 || b.p.ops[o.parent].kind != kindSteps || int32(i) == o.parent+1 || reached[int32(i)] {
			continue
		}
		before := o.parent + 1
		for b.p.ops[before].end != int32(i) {
			before = b.p.ops[before].end
		}
		if b.p.ops[before].next != 0 {
			b.report(&Box{ID: o.id}, "", true, "the box is unreachable")
		}
	}
}

// warn reports an endless loop that never waits. It is valid, but almost certainly a mistake.
func (b *builder) warn(x *Box, i int32) {
	if x.Repeat == nil || x.Times != 0 || b.full {
		return
	}
	for j := i; j < int32(len(b.p.ops)); j++ {
		if b.p.ops[j].waits {
			return
		}
	}
	b.report(x, "repeat", true, "the loop never waits, so it repeats at every step")
}
