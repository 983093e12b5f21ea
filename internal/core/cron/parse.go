// SPDX-License-Identifier: MIT

package cron

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Error says what is wrong with a specification, and where; see troupe.CronError.
type Error struct {
	Spec, Field string
	Column      int
	Reason      string
}

func (e *Error) Error() string { return e.Reason }

// maxSpecBytes bounds a specification. A list of all 60 seconds and
// minutes fits twice.
const maxSpecBytes = 1024

// minEvery is the shortest @every interval; for shorter ones there are
// timers.
const minEvery = time.Second

// place is one place of a specification.
type place struct {
	name      string
	low, high int
	names     string // three letters each, for low, low+1, ...
	question  bool   // "?" means "*"
	week      bool   // both ends are Sunday
}

// placeAt returns the fields in order; seconds are optional.
func placeAt(i int) place {
	return [...]place{
		{name: "second", high: 59},
		{name: "minute", high: 59},
		{name: "hour", high: 23},
		{name: "day of month", low: 1, high: 31, question: true},
		{name: "month", low: 1, high: 12, names: "janfebmaraprmayjunjulaugsepoctnovdec"},
		{name: "day of week", high: 7, names: "sunmontuewedthufrisat", question: true, week: true},
	}[i]
}

const places = 6

// descriptorOf returns the fields that a word stands for.
func descriptorOf(word string) (fields string, ok bool) {
	switch word {
	case "@yearly", "@annually":
		return "0 0 1 1 *", true
	case "@monthly":
		return "0 0 1 * *", true
	case "@weekly":
		return "0 0 * * 0", true
	case "@daily", "@midnight":
		return "0 0 * * *", true
	case "@hourly":
		return "0 * * * *", true
	case "@minutely":
		return "* * * * *", true
	}
	return "", false
}

// Parse reads a specification as troupe.ParseCron says. Every error is an *Error.
func Parse(spec string, loc *time.Location) (Schedule, error) {
	p := parser{spec: spec}
	if len(spec) > maxSpecBytes {
		p.spec = spec[:maxSpecBytes]
		return Schedule{}, p.fail(0, "", "longer than %d bytes", maxSpecBytes)
	}
	if loc == nil {
		loc = time.UTC
	}
	rest, loc, err := p.zone(loc)
	if err != nil {
		return Schedule{}, err
	}
	if strings.HasPrefix(rest.text, "@") {
		return p.descriptor(rest, loc)
	}
	return p.fields(split(rest), loc)
}

// piece is a part of a specification and where it starts.
type piece struct {
	text string
	at   int
}

func (t piece) from(i int) piece { return piece{t.text[i:], t.at + i} }

// blanks separate fields, and surround what was read from a file.
const blanks = " \t\r\n"

// trim removes blanks on both sides.
func (t piece) trim() piece {
	left := strings.TrimLeft(t.text, blanks)
	return piece{strings.TrimRight(left, blanks), t.at + len(t.text) - len(left)}
}

// cut splits t at the first of the bytes in seps.
func (t piece) cut(seps string) (before, after piece, found bool) {
	i := strings.IndexAny(t.text, seps)
	if i < 0 {
		return t, piece{"", t.at + len(t.text)}, false
	}
	return piece{t.text[:i], t.at}, t.from(i + 1), true
}

// split splits at blanks.
func split(t piece) (words []piece) {
	for t = t.trim(); t.text != ""; t = t.trim() {
		var word piece
		word, t, _ = t.cut(blanks)
		words = append(words, word)
	}
	return words
}

type parser struct{ spec string }

func (p *parser) fail(at int, field, format string, args ...any) error {
	return &Error{Spec: p.spec, Field: field, Column: at + 1, Reason: fmt.Sprintf(format, args...)}
}

// zone takes a CRON_TZ= or TZ= prefix off.
func (p *parser) zone(loc *time.Location) (piece, *time.Location, error) {
	rest := piece{p.spec, 0}.trim()
	prefix := 0
	for _, s := range []string{"CRON_TZ=", "TZ="} {
		if strings.HasPrefix(rest.text, s) {
			prefix = len(s)
			break
		}
	}
	if prefix == 0 {
		return rest, loc, nil
	}
	name, rest, _ := rest.from(prefix).cut(blanks)
	if name.text == "" {
		return rest, nil, p.fail(name.at, "time zone", "missing")
	}
	loc, err := time.LoadLocation(name.text)
	if err != nil {
		if _, none := time.LoadLocation("Asia/Shanghai"); none != nil {
			return rest, nil, p.fail(name.at, "time zone",
				"%q: there is no time zone database on this machine: install tzdata, or import _ \"time/tzdata\"", name.text)
		}
		return rest, nil, p.fail(name.at, "time zone", "unknown %q", name.text)
	}
	return rest.trim(), loc, nil
}

// descriptor reads what begins with @.
func (p *parser) descriptor(rest piece, loc *time.Location) (Schedule, error) {
	const field = "descriptor"
	word, arg, _ := rest.cut(blanks)
	arg = arg.trim()
	if word.text == "@every" {
		d, err := time.ParseDuration(arg.text)
		switch {
		case err != nil:
			return Schedule{}, p.fail(arg.at, field, "%q is not a duration", arg.text)
		case d < minEvery:
			return Schedule{}, p.fail(arg.at, field, "%v is below %v", d, minEvery)
		}
		return Schedule{every: d, loc: loc}, nil
	}
	fields, ok := descriptorOf(word.text)
	switch {
	case !ok:
		return Schedule{}, p.fail(word.at, field, "unknown %q", word.text)
	case arg.text != "":
		return Schedule{}, p.fail(arg.at, field, "%q takes no argument", word.text)
	}
	return p.fields(split(piece{fields, word.at}), loc)
}

// fields reads the five or six fields.
func (p *parser) fields(words []piece, loc *time.Location) (Schedule, error) {
	s := Schedule{loc: loc, second: 1}
	skip := places - len(words)
	if skip != 0 && skip != 1 {
		return Schedule{}, p.fail(0, "", "%d fields, want 5, or 6 with seconds first", len(words))
	}
	var set [places]uint64
	set[0] = 1
	for i, word := range words {
		var err error
		if set[skip+i], err = p.field(word, placeAt(skip+i)); err != nil {
			return Schedule{}, err
		}
	}
	set[5] = (set[5] | set[5]>>7) & 0x7f // 7 is Sunday, too
	s.second, s.minute, s.hour = set[0], set[1], uint32(set[2])
	s.day, s.month, s.weekday = uint32(set[3]), uint16(set[4]), uint8(set[5])
	open := func(i int) bool { return strings.ContainsAny(words[i-skip].text[:1], "*?") }
	s.eitherDay = !open(3) && !open(5)
	return s, nil
}

// field reads a list of parts.
func (p *parser) field(list piece, f place) (set uint64, err error) {
	for more := true; more; {
		var part piece
		part, list, more = list.cut(",")
		bits, err := p.part(part, f)
		if err != nil {
			return 0, err
		}
		set |= bits
	}
	return set, nil
}

// part reads one of *, n, n-m, and a step after it.
func (p *parser) part(part piece, f place) (set uint64, err error) {
	span, stepText, stepped := part.cut("/")
	first, last := f.low, f.high
	if span.text != "*" && (span.text != "?" || !f.question) {
		from, to, ranged := span.cut("-")
		if first, err = p.value(from, f); err != nil {
			return 0, err
		}
		switch {
		case ranged:
			if last, err = p.value(to, f); err != nil {
				return 0, err
			}
			if f.week && last%7 == 0 && first > 0 {
				last = 7 // a range that ends on a Sunday, by whatever name
			}
			if f.week && first == 7 && last < 7 {
				first = 0
			}
			if last < first {
				return 0, p.fail(span.at, f.name, "range %q ends before it begins", span.text)
			}
		case !stepped:
			last = first
		}
	}
	step := 1
	if stepped {
		most := f.high - f.low + 1
		if step, err = p.number(stepText, f); err != nil {
			return 0, err
		}
		if step < 1 || step > most {
			return 0, p.fail(stepText.at, f.name, "step %q is not in 1-%d", stepText.text, most)
		}
	}
	for v := first; v <= last; v += step {
		set |= 1 << v
	}
	return set, nil
}

// value reads a number or a name.
func (p *parser) value(t piece, f place) (int, error) {
	if len(t.text) == 3 && f.names != "" {
		if i := strings.Index(f.names, strings.ToLower(t.text)); i >= 0 && i%3 == 0 {
			return f.low + i/3, nil
		}
	}
	v, err := p.number(t, f)
	if err != nil {
		return 0, err
	}
	if v < f.low || v > f.high {
		return 0, p.fail(t.at, f.name, "%s is not in %d-%d", t.text, f.low, f.high)
	}
	return v, nil
}

// number reads one to four decimal digits, nothing else.
func (p *parser) number(t piece, f place) (int, error) {
	if t.text == "" {
		return 0, p.fail(t.at, f.name, "a value is missing")
	}
	v, err := strconv.ParseUint(t.text, 10, 16)
	if err != nil || t.text[0] == '+' {
		return 0, p.fail(t.at, f.name, "%q is not a number in %d-%d", t.text, f.low, f.high)
	}
	return int(v), nil
}
