// SPDX-License-Identifier: MIT

package flow

import (
	"errors"
	"maps"
	"strconv"
	"strings"
)

// State is the persistent state of a run. It identifies boxes by id, so the run can continue in a
// newer version of its chart. Save it together with the effects of the run (FC5).
type State struct {
	Chart   string // the chart's name
	Version string // the version of the chart that last ran
	// Boxes encodes the running boxes, each as id:kind:value, or as id:kind:value:end if it has a
	// timeout. Variables precede their box as $name:value, and running children follow it in
	// parentheses. A selector has a fifth part: the children that may not interrupt (FC3).
	Boxes string
	Seed  uint64 // identifies the run, and seeds its random choices
	Acts  uint32 // the number of actions that have ended, for Turn.Key
}

// save returns the current state of the run.
func (r *run) save() State {
	var s State
	r.saveTo(&s, new([]byte))
	return s
}

// saveTo updates s, and reports whether it has changed. It allocates only in that case. text is a
// reusable buffer.
func (r *run) saveTo(s *State, text *[]byte) bool {
	b := (*text)[:0]
	if r.runs() {
		b = r.appendBox(r.appendVars(b, r.p.vars), 0)
	}
	*text = b
	sameRun := s.Chart == r.p.chart && s.Version == r.p.version && s.Seed == r.seed
	if sameRun && s.Acts == r.serial && s.Boxes == string(b) {
		return false
	}
	*s = State{Chart: r.p.chart, Version: r.p.version, Boxes: string(b), Seed: r.seed, Acts: r.serial}
	return true
}

// Control characters in the saved names of variables. Older versions treat such a name as an
// unknown variable, and ignore it.
const (
	savedColon = "\x1f" // stands for a colon, which ends the name
	savedRest  = "\x1e" // follows the name of the entry that has Value.rest
)

func savedName(name string) string { return strings.ReplaceAll(name, ":", savedColon) }

// appendChildren names the children of box i that have their bit set.
func (r *run) appendChildren(b []byte, i int32, bits int64) []byte {
	b = append(b, ':')
	for child := i + 1; child < r.p.ops[i].end; child = r.p.ops[child].end {
		if bits&(1<<r.p.ops[child].bit) != 0 {
			b = append(append(b, r.p.ops[child].id...), ',')
		}
	}
	return b
}

func appendNumber(b []byte, n int64) []byte { return strconv.AppendInt(append(b, ':'), n, 36) }

func (r *run) appendVars(b []byte, vars []slot) []byte {
	for _, v := range vars {
		b = append(appendNumber(append(append(b, '$'), v.name...), r.cells[v.cell]), ' ')
		if rest := r.cells[v.cell+1]; rest != 0 {
			b = append(appendNumber(append(append(append(b, '$'), v.name...), savedRest...), rest), ' ')
		}
	}
	return b
}

func (r *run) appendBox(b []byte, i int32) []byte {
	o := &r.p.ops[i]
	v := r.cells[o.cell]
	b = r.appendVars(b, o.inits)
	b = append(append(b, o.id...), ':', byte(o.kind))
	switch o.kind {
	case kindSteps, kindFirst, kindPick:
		b = append(append(b, ':'), r.p.ops[int32(uint32(v))].id...)
	case kindAll:
		b = r.appendChildren(b, i, v>>1)
	default:
		b = appendNumber(b, v)
	}
	if o.limit != 0 {
		b = appendNumber(b, r.cells[o.due])
	}
	if o.kind == kindFirst && v>>32 != 0 {
		if o.limit == 0 {
			b = append(b, ':')
		}
		b = r.appendChildren(b, i, v>>32)
	}
	open := false
	for child := i + 1; child < o.end; child = r.p.ops[child].end {
		if r.cells[r.p.ops[child].cell] == 0 {
			continue
		}
		if !open {
			b, open = append(b, '('), true
		} else {
			b = append(b, ' ')
		}
		b = r.appendBox(b, child)
	}
	if open {
		b = append(b, ')')
	}
	return b
}

// saved is a box of a State.
type saved struct {
	id, value, due string
	barred         string
	kind           kind
	vars           map[string]int64
	boxes          []saved
}

var errState = errors.New("flow: invalid saved state")

// cutVariable reads "name:value " from the start of text. Older versions left colons in the name.
func cutVariable(text string) (name string, value int64, rest string, ok bool) {
	for i := range len(text) {
		if text[i] != ':' {
			continue
		}
		number, rest, ok := strings.Cut(text[i+1:], " ")
		if n, err := strconv.ParseInt(number, 36, 64); ok && err == nil {
			return text[:i], n, rest, true
		}
	}
	return "", 0, "", false
}

// parseState reads Boxes; rest is what follows the box.
func parseState(text string, depth int) (s saved, rest string, err error) {
	s.vars = make(map[string]int64)
	for strings.HasPrefix(text, "$") {
		name, n, more, ok := cutVariable(text[1:])
		if !ok {
			return s, "", errState
		}
		s.vars[savedName(name)], text = n, more
	}
	end := strings.IndexAny(text, "() ")
	if end < 0 {
		end = len(text)
	}
	part := strings.Split(text[:end], ":")
	if len(part) < 3 || len(part[1]) != 1 || depth > maxDepth {
		return s, "", errState
	}
	s.id, s.kind, s.value = part[0], kind(part[1][0]), part[2]
	if len(part) > 3 {
		s.due = part[3]
	}
	if len(part) > 4 {
		s.barred = part[4]
	}
	if text = text[end:]; !strings.HasPrefix(text, "(") {
		return s, text, nil
	}
	for text != "" && text[0] != ')' {
		var inner saved
		if inner, text, err = parseState(text[1:], depth+1); err != nil {
			return s, "", err
		}
		s.boxes = append(s.boxes, inner)
	}
	if text == "" {
		return s, "", errState
	}
	return s, text[1:], nil
}

// load restores a state into p, which may be another version of its chart. lost lists the running
// boxes that p lacks, or that have changed their type. The nearest remaining ancestor of each
// restarts.
func (p *program) load(s State, now int64) (r run, lost []string, err error) {
	r = p.begin()
	r.seed, r.serial = s.Seed, s.Acts
	if s.Boxes == "" {
		return r, nil, nil
	}
	root, rest, err := parseState(s.Boxes, 0)
	if err != nil || rest != "" {
		return r, nil, errState
	}
	l := loader{p: p, r: &r, now: now, vars: map[string]int64{}}
	l.collect(&root)
	var to int32
	if root.id == p.ops[0].id {
		to = l.box(0, &root)
	} else {
		to = l.replacement(root.id)
	}
	if to > 0 {
		l.activatePath(to, 0)
		l.limit(&p.ops[0], "")
	}
	if r.runs() {
		l.slots(p.vars)
		r.rewind(now)
	}
	return r, l.lost, nil
}

// loader puts the boxes of a state into the cells of a run.
type loader struct {
	p    *program
	r    *run
	now  int64
	vars map[string]int64
	lost []string
}

// Results of loading a saved box. A non-negative result is instead the index of the op that
// replaces the box.
const (
	continues int32 = -1
	restarts  int32 = -2
)

// collect adds the variables of s and its descendants to l.vars. Their names are unique.
func (l *loader) collect(s *saved) {
	maps.Copy(l.vars, s.vars)
	for i := range s.boxes {
		l.collect(&s.boxes[i])
	}
}

// replacement returns the op that replaces a missing box according to the chart's moved. If there is none,
// it records the box as lost and returns restarts.
func (l *loader) replacement(id string) int32 {
	at := id
	for range len(l.p.moved) {
		to, ok := l.p.moved[at]
		if !ok {
			break
		}
		if i := l.p.find(to); i >= 0 {
			return i
		}
		at = to
	}
	l.lost = append(l.lost, id)
	return restarts
}

// activatePath marks the ancestors of op to, up to top, as running and pointing toward it. Other children
// of an all keep running.
func (l *loader) activatePath(to, top int32) {
	for i := to; i != top; i = l.p.ops[i].parent {
		parent := l.p.ops[i].parent
		o := &l.p.ops[parent]
		cell := &l.r.cells[o.cell]
		if parent != top && *cell == 0 {
			l.limit(o, "")
			l.slots(o.inits)
		}
		switch o.kind {
		case kindSteps, kindFirst, kindPick, kindSub:
			if old := int32(uint32(*cell)); old != 0 && old != i {
				l.clear(old)
			}
			*cell = int64(i)
		case kindAll:
			*cell = (*cell | 1) &^ (2 << l.p.ops[i].bit)
		default:
			*cell = max(*cell, 1)
		}
	}
}

// within calls activatePath and returns continues if op to is a descendant of box i. Otherwise it returns to.
func (l *loader) within(i, to int32) int32 {
	if to <= i || to >= l.p.ops[i].end {
		return to
	}
	l.activatePath(to, i)
	return continues
}

func (l *loader) clear(i int32) { clear(l.r.cells[l.p.ops[i].cell:l.p.ops[i].cellsEnd]) }

func (l *loader) limit(o *op, due string) {
	if o.limit == 0 {
		return
	}
	at, err := strconv.ParseInt(due, 36, 64)
	if err != nil { // the timeout is new in this version
		at = l.now + o.limit
	}
	l.r.cells[o.due] = at
}

// child returns the op of a box directly inside of i, or -1.
func (l *loader) child(i int32, id string) int32 {
	if child := l.p.find(id); child >= 0 && l.p.ops[child].parent == i {
		return child
	}
	return -1
}

// children returns the bits of the children of i that a list names.
func (l *loader) children(i int32, ids string) (bits int64) {
	for id := range strings.SplitSeq(ids, ",") {
		if child := l.child(i, id); child >= 0 {
			bits |= 1 << l.p.ops[child].bit
		}
	}
	return bits
}

// box restores op i, which has the ID of s, and its running descendants. It returns continues, restarts,
// or an op outside the box at which the run continues. In the last case the box is not running.
func (l *loader) box(i int32, s *saved) int32 {
	o := &l.p.ops[i]
	if s.kind != o.kind {
		return l.replacement(s.id)
	}
	n, to := int64(1), continues
	switch o.kind {
	case kindSteps, kindFirst, kindPick:
		if child := l.child(i, s.value); child >= 0 {
			n = int64(child)
		} else if n, to = 0, l.replacement(s.value); to == restarts {
			return restarts
		}
		if n != 0 {
			n |= l.children(i, s.barred) << 32
		}
	case kindAll:
		n |= l.children(i, s.value) << 1
	default:
		var err error
		if n, err = strconv.ParseInt(s.value, 36, 64); err != nil || n == 0 {
			return l.replacement(s.id)
		}
		if o.kind == kindSub {
			n = int64(i) + 1
		}
		if o.kind == kindDo {
			if !o.continues(n) {
				return continues // the parent starts the new action
			}
			n = o.n
		}
	}
	l.r.cells[o.cell] = n
	l.limit(o, s.due)
	l.slots(o.inits)
	for b := range s.boxes {
		if to >= 0 { // the running child has moved to another op
			break
		}
		if child := l.child(i, s.boxes[b].id); child >= 0 {
			to = l.box(child, &s.boxes[b])
		} else {
			to = l.replacement(s.boxes[b].id)
		}
		to = l.within(i, to)
	}
	if to = l.within(i, to); to < 0 {
		return continues
	}
	l.clear(i)
	return to
}

// slots restores variables. New variables get their initial value.
func (l *loader) slots(slots []slot) {
	for _, v := range slots {
		value := v.call.args[0]
		if n, ok := l.vars[v.name]; ok {
			value = Value{bits: uint64(n), rest: l.vars[v.name+savedRest]}
		}
		switch { // the variable may have had the other type
		case v.typ == Bool:
			value = BoolOf(value.bits != 0)
		case value.bits == 1:
			value = FloatOf(1)
		}
		l.r.store(v.cell, value)
	}
}
