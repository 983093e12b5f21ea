// SPDX-License-Identifier: MIT

package flow

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/typed"
)

// MaxBytes is the maximum size of a chart file.
const MaxBytes = 256 << 10

// Parse reads a chart file. It reports syntax errors, such as an unknown field, with their line or
// box. It does not check functions, arguments or jumps: that happens when the chart is loaded.
func Parse(text []byte) (*Source, error) {
	v, err := readJSON(text)
	if err != nil {
		return nil, err
	}
	s := &Source{}
	err = v.each(func(key string, v *value) (err error) {
		switch key {
		case "chart":
			s.Chart, err = v.string()
			s.Chart = strings.TrimSpace(s.Chart)
		case "self":
			s.Self, err = v.string()
			s.Self = strings.TrimSpace(s.Self)
		case "note":
			s.Note, err = v.string()
		case "vars":
			s.Vars, err = named(v)
		case "moved":
			s.Moved, err = named(v)
		case "root":
			s.Root, err = parseBox(v)
		default:
			err = unknown(v, key, "a chart", []string{"chart", "self", "note", "vars", "moved", "root"})
		}
		return err
	})
	if err == nil && s.Root == nil {
		err = fmt.Errorf("line %d: the chart has no root", v.line)
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// boxKeys are the fields of a box, in the order of the canonical form.
var boxKeys = []string{
	"id", "note", "off", "weight", "if", "while",
	"do", "wait", "until", "on", "set", "fail", "chart",
	"with", "where", "times", "to", "add", "within", "next", "else",
	"steps", "first", "all", "race", "pick", "repeat",
}

func parseBox(v *value) (*Box, error) {
	b := &Box{}
	kind := ""
	does := func(key string) error {
		if kind != "" {
			return fmt.Errorf("%s has %q and %q: a box can have only one node type", place(b, v), kind, key)
		}
		kind = key
		return nil
	}
	if v.kind == '{' { // the id first, for messages
		for i, key := range v.keys {
			if strings.EqualFold(key, "id") {
				b.ID = v.vals[i].text
			}
		}
	}
	err := v.each(func(key string, v *value) (err error) {
		defer func() {
			if inner := (*textError)(nil); err != nil && !errors.As(err, &inner) {
				err = &textError{b.ID, key, err}
			}
		}()
		switch key {
		case "id":
			b.ID = strings.TrimSpace(v.text)
		case "note":
			b.Note, err = v.string()
		case "off":
			b.Off, err = v.truth()
		case "weight":
			b.Weight, err = v.number()
			b.ZeroWeight = b.Weight == 0
		case "if":
			b.If, err = asks(v)
		case "while":
			b.While, err = asks(v)
		case "until":
			if err = does(key); err == nil {
				b.Until, err = asks(v)
			}
		case "do", "wait", "on", "set", "chart":
			if err = does(key); err == nil {
				into := map[string]*string{"do": &b.Do, "wait": &b.Wait, "on": &b.On, "set": &b.Set, "chart": &b.Sub}[key]
				if *into, err = v.string(); err == nil && strings.TrimSpace(*into) == "" {
					err = fmt.Errorf("%s: %q is empty", place(b, v), key)
				}
				*into = strings.TrimSpace(*into)
			}
		case "fail":
			if err = does(key); err == nil {
				b.Fail, err = v.truth()
			}
		case "with":
			b.With, err = named(v)
		case "where":
			if b.Where, err = named(v); err == nil && len(b.Where) < len(v.keys) {
				err = fmt.Errorf("%s: a field of where is null, which would match any event: give it a value, or remove it", place(b, v))
			}
		case "times":
			var n float64
			if n, err = v.number(); err == nil && (n != float64(int(n)) || n < 1 || n > 1e9) {
				err = fmt.Errorf("%s: times is %s, but must be a whole number from 1 to 1000000000", place(b, v), v.text)
			}
			b.Times = int(n)
		case "to":
			b.To, err = argOf(v)
		case "add":
			b.Add, err = argOf(v)
		case "within":
			b.Within, err = v.string()
		case "next":
			b.Next, err = v.string()
		case "else":
			b.Else, err = v.string()
		case "steps", "first", "all", "race", "pick":
			if err = does(key); err == nil {
				into := map[string]*[]*Box{"steps": &b.Steps, "first": &b.First, "all": &b.All, "race": &b.Race, "pick": &b.Pick}[key]
				*into, err = parseBoxes(v)
			}
		case "repeat":
			if err = does(key); err == nil {
				b.Repeat, err = parseBox(v)
			}
		default:
			err = unknown(v, key, place(b, v), boxKeys)
		}
		return err
	})
	return b, err
}

// textError is a syntax error in a field of a box.
type textError struct {
	box, field string
	error
}

func (e *textError) Unwrap() error { return e.error }

func parseBoxes(v *value) ([]*Box, error) {
	if v.kind != '[' {
		return nil, fmt.Errorf("line %d: expected a list of boxes in [...]", v.line)
	}
	list := make([]*Box, 0, len(v.vals))
	for _, inner := range v.vals {
		b, err := parseBox(inner)
		if err != nil {
			return nil, err
		}
		list = append(list, b)
	}
	return list, nil
}

func asks(v *value) ([]Ask, error) {
	vals := []*value{v}
	if v.kind == '[' {
		vals = v.vals
	}
	list := make([]Ask, 0, len(vals))
	for _, v := range vals {
		var a Ask
		err := v.each(func(key string, v *value) (err error) {
			switch key {
			case "ask":
				a.Ask, err = v.string()
			case "var":
				a.Var, err = v.string()
			case "not":
				a.Not, err = v.truth()
			case "with":
				a.With, err = named(v)
			case "is":
				a.Is, err = argOf(v)
			case "above":
				a.Above, err = argOf(v)
			case "below":
				a.Below, err = argOf(v)
			default:
				err = unknown(v, key, "a condition", []string{"ask", "var", "not", "with", "is", "above", "below"})
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		list = append(list, a)
	}
	return list, nil
}

func named(v *value) ([]Named, error) {
	if v.kind != '{' {
		return nil, fmt.Errorf("line %d: expected an object in {...}", v.line)
	}
	list := make([]Named, 0, len(v.keys))
	seen := make(map[string]bool, len(v.keys))
	for i, key := range v.keys {
		if seen[key] {
			return nil, fmt.Errorf("line %d: duplicate key %q", v.vals[i].line, key)
		}
		seen[key] = true
		if v.vals[i].kind == 'n' {
			continue
		}
		a, err := argOf(v.vals[i])
		if err != nil {
			return nil, err
		}
		list = append(list, Named{Name: key, Arg: *a})
	}
	slices.SortFunc(list, func(a, b Named) int { return strings.Compare(a.Name, b.Name) })
	return list, nil
}

func argOf(v *value) (*Arg, error) {
	switch v.kind {
	case '"':
		return &Arg{Text: v.text}, nil
	case '0':
		return &Arg{Text: v.text, Number: true}, nil
	case 't':
		return &Arg{Text: v.text, Truth: true}, nil
	case '{':
		a := &Arg{}
		err := v.each(func(key string, v *value) (err error) {
			switch key {
			case "get":
				a.Get, err = v.string()
			case "var":
				a.Var, err = v.string()
			default:
				err = unknown(v, key, "a value", []string{"get", "var"})
			}
			return err
		})
		if err == nil && (a.Get == "") == (a.Var == "") {
			err = fmt.Errorf(`line %d: expected {"get": ...} or {"var": ...}`, v.line)
		}
		return a, err
	}
	return nil, fmt.Errorf("line %d: expected a number, a string, true or false", v.line)
}

func (v *value) truth() (bool, error) {
	switch strings.ToLower(strings.TrimSpace(v.text)) {
	case "true", "yes":
		return true, nil
	case "false", "no":
		return false, nil
	}
	return false, fmt.Errorf("line %d: expected true or false", v.line)
}

func (v *value) number() (float64, error) {
	n, err := strconv.ParseFloat(strings.TrimSpace(v.text), 64)
	if err != nil || math.IsNaN(n) || math.IsInf(n, 0) || (v.kind != '0' && v.kind != '"') {
		return 0, fmt.Errorf("line %d: expected a number", v.line)
	}
	return n, nil
}

func place(b *Box, v *value) string {
	if b.ID == "" {
		return fmt.Sprintf("line %d: a box", v.line)
	}
	return fmt.Sprintf("line %d: box %s", v.line, b.ID)
}

func unknown(v *value, key, where string, known []string) error {
	hint := ""
	if near := nearest(key, known); near != "" {
		hint = fmt.Sprintf("; did you mean %q?", near)
	}
	if !strings.HasPrefix(where, "line ") {
		where = fmt.Sprintf("line %d: %s", v.line, where)
	}
	return fmt.Errorf("%s has no field %q%s", where, key, hint)
}

// nearest returns the element of words that is most similar to word, or "" if all differ in more
// than about 1/3 of the letters.
func nearest(word string, words []string) string {
	letters := []rune(strings.ToLower(word))
	best, least := "", (len(letters)+2)/3+1
	const longest = 200 // a longer word is not a typo, and the cost is quadratic
	if len(word) > longest {
		return ""
	}
	for _, w := range words {
		other := []rune(strings.ToLower(w))
		if max(len(other)-len(letters), len(letters)-len(other)) > least {
			continue
		}
		if d := typed.Distance(letters, other); d < least || d == 0 {
			best, least = w, d
		}
	}
	return best
}
