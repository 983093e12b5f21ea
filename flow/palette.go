// SPDX-License-Identifier: MIT

package flow

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// Palette lists the functions and events that a Go package offers to charts. troupe gen generates
// it from the methods marked //troupe:chart and the types marked //troupe:event.
type Palette struct {
	Package string
	Funcs   []Func
	Events  []Event
}

// Func is a function that charts can call. Exactly one of Ask, Do and Get is set.
type Func struct {
	Self   string   // the name of the receiver type, as in Source.Self
	Name   string   // the Go name, by which charts call the function
	Was    []string // former names, which older charts may still use
	Title  string   // the label in the editor; "" means Name
	Help   string   // the help text in the editor
	Params []Param
	Result Type // the type that Get returns

	Ask func(self any, t *Turn) bool   // a condition
	Do  func(self any, t *Turn) Status // an action
	Get func(self any, t *Turn) Value  // a value
	// Tidy means that Do is called once more, to clean up, when its running box is stopped.
	Tidy bool
	// Waits means that Do may return Running.
	Waits bool
}

// Param is a parameter of a function, or a field of an event.
type Param struct {
	Name     string
	Type     Type
	Help     string // the help text in the editor
	Default  string // in chart syntax; "" means the zero value
	Min, Max string // the bounds of a number or a duration; "" means no bound
	// List is the name of a type whose choices come from Config.Lists.
	List string
	// Choices are the constants of the parameter's type, if it has any.
	Choices []Choice
	// Bits is the size of a Go integer type with fewer than 64 bits, or 0. Values that the type
	// cannot hold are refused.
	Bits     int
	Unsigned bool // the type that Bits describes is unsigned
}

// Choice is one of the values that a parameter can have.
type Choice struct {
	Value string // in chart syntax
	Name  string // the label in the editor; a chart may use it instead of Value
	Help  string // the help text in the editor
}

// Event describes a Go type whose values actors pass to their runs with Tell.
type Event struct {
	Name   string // the Go name, by which charts refer to the event
	Title  string // the label in the editor; "" means Name
	Help   string // the help text in the editor
	Fields []Param
	Type   reflect.Type
	Field  func(event any, i int) Value // returns the value of Fields[i]
}

// Type is the type of an argument.
type Type uint8

// Types of arguments.
const (
	Bool Type = iota + 1
	Int
	Float
	String
	Duration
)

var typeNames = [...]string{"nothing", "true or false", "a whole number", "a number", "text", "a duration"}

// String implements fmt.Stringer.
func (t Type) String() string { return typeNames[min(int(t), len(typeNames)-1)] }

// Value is an argument or a result of a function. It does not record its type, which the palette
// defines.
type Value struct {
	bits uint64
	text string
	rest int64 // of a Float: see numberOf
}

// BoolOf returns a Value of type Bool.
func BoolOf(v bool) Value {
	if v {
		return Value{bits: 1}
	}
	return Value{}
}

// IntOf returns a Value of type Int.
func IntOf(v int64) Value { return Value{bits: uint64(v)} }

// FloatOf returns a Value of type Float.
func FloatOf(v float64) Value { return Value{bits: math.Float64bits(v)} }

// StringOf returns a Value of type String.
func StringOf(v string) Value { return Value{text: v} }

// DurationOf returns a Value of type Duration.
func DurationOf(v time.Duration) Value { return Value{bits: uint64(v)} }

// compare compares two values of type t, and returns -1, 0 or 1. It returns 2 if either is NaN.
func (t Type) compare(a, b Value) int {
	switch t {
	case Float:
		x, y := math.Float64frombits(a.bits), math.Float64frombits(b.bits)
		switch {
		case x < y:
			return -1
		case x > y:
			return 1
		case x == y:
			return cmp.Compare(a.rest, b.rest)
		}
		return 2
	case String:
		return strings.Compare(a.text, b.text)
	}
	switch x, y := int64(a.bits), int64(b.bits); {
	case x < y:
		return -1
	case x > y:
		return 1
	}
	return 0
}

// read parses a literal as a value of type t.
func (t Type) read(a Arg) (Value, error) {
	text := strings.TrimSpace(a.Text)
	wrong := func() (Value, error) { return Value{}, fmt.Errorf("is %s, but must be %s", quote(a), t) }
	switch t {
	case Bool:
		switch strings.ToLower(text) {
		case "true", "yes":
			return BoolOf(true), nil
		case "false", "no":
			return Value{}, nil
		}
		return wrong()
	case Int:
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			f, ferr := strconv.ParseFloat(text, 64) // 1e3, 5.0
			if n = int64(f); ferr != nil || a.Truth || float64(n) != f || math.Abs(f) >= 1<<53 {
				return wrong()
			}
		}
		return IntOf(n), nil
	case Float:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return numberOf(n), nil
		}
		f, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
			return wrong()
		}
		return FloatOf(f), nil
	case Duration:
		d, err := parseDuration(text)
		if err != nil {
			return Value{}, fmt.Errorf("is %w", err)
		}
		return DurationOf(d), nil
	case String:
		return StringOf(a.Text), nil
	}
	return wrong()
}

// text is the reverse of read.
func (t Type) text(v Value) string {
	switch t {
	case Bool:
		return strconv.FormatBool(v.bits != 0)
	case Int:
		return strconv.FormatInt(int64(v.bits), 10)
	case Float:
		if n, ok := v.whole(); ok {
			return strconv.FormatInt(n, 10)
		}
		return strconv.FormatFloat(math.Float64frombits(v.bits), 'g', -1, 64)
	case Duration:
		return time.Duration(v.bits).String()
	}
	return v.text
}

func quote(a Arg) string {
	if a.Number || a.Truth {
		return a.Text
	}
	return strconv.Quote(a.Text)
}

// List supplies the choices for all parameters of one Go type. Create it with [ListOf].
type List struct {
	Type string // the name of the Go type, with its package
	// Choices is called when charts are loaded, and again when a function or a variable yields a
	// value that was not among the choices.
	Choices func() []Choice
}

// ListOf returns a List with the valid values of T, such as the rows of an item table.
func ListOf[T any](choices func() []Choice) List {
	return List{Type: reflect.TypeFor[T]().String(), Choices: choices}
}

// choiceSet has the values that a looked-up argument may have.
type choiceSet struct {
	list   func() []Choice
	values atomic.Pointer[map[Value]bool]
}

// has reports whether v is a choice. A table may have grown since it was read last.
func (c *choiceSet) has(t Type, v Value) bool {
	if known := c.values.Load(); known != nil && (*known)[v] {
		return true
	}
	values := map[Value]bool{}
	for _, choice := range c.list() {
		if value, err := t.read(Arg{Text: choice.Value}); err == nil {
			values[value] = true
		}
	}
	c.values.Store(&values)
	return values[v]
}

// checkSize returns an error if the parameter's Go type cannot hold v.
func (p *Param) checkSize(v Value) error {
	if p.Type != Int || p.Bits <= 0 || p.Bits >= 64 {
		return nil
	}
	least, most := int64(-1)<<(p.Bits-1), int64(1)<<(p.Bits-1)-1
	if p.Unsigned {
		least, most = 0, most-least
	}
	if n := int64(v.bits); n < least || n > most {
		return fmt.Errorf("is %d, but must be between %d and %d", n, least, most)
	}
	return nil
}

// bound reads Min or Max; nil if there is none.
func (p *Param) bound(text string) *Value {
	if v, err := p.Type.read(Arg{Text: text}); err == nil && text != "" {
		return &v
	}
	return nil
}

// value parses a literal for p, and checks it against p's bounds and choices. The literal may be
// the name of a choice.
func (p *Param) value(a Arg, lists map[string][]Choice) (Value, error) {
	choices := p.Choices
	if p.List != "" {
		choices = lists[p.List]
	}
	for _, c := range choices {
		if !a.Number && strings.EqualFold(strings.TrimSpace(a.Text), c.Name) {
			a = Arg{Text: c.Value}
			break
		}
	}
	none := func() (Value, error) {
		names := make([]string, 0, len(choices))
		for _, c := range choices {
			names = append(names, c.Name)
		}
		return Value{}, fmt.Errorf("is %s, which is not one of the %d choices%s", quote(a), len(choices), hint(a.Text, names))
	}
	v, err := p.Type.read(a)
	if err != nil {
		if len(choices) > 0 {
			return none()
		}
		return v, err
	}
	for _, bound := range [...]struct {
		text, word string
		sign       int
	}{{p.Min, "least", -1}, {p.Max, "most", 1}} {
		if b := p.bound(bound.text); b != nil && p.Type.compare(v, *b) == bound.sign {
			return v, fmt.Errorf("is %s, but must be at %s %s", quote(a), bound.word, bound.text)
		}
	}
	if err := p.checkSize(v); err != nil {
		return v, err
	}
	if choices == nil && (p.List == "" || lists[p.List] == nil) {
		return v, nil
	}
	for _, c := range choices {
		if b, err := p.Type.read(Arg{Text: c.Value}); err == nil && p.Type.compare(v, b) == 0 {
			return v, nil
		}
	}
	return none()
}

// zero is the value of a parameter that a chart leaves out.
func (p *Param) zero() Value {
	if p.Default != "" {
		if v, err := p.Type.read(Arg{Text: p.Default}); err == nil {
			return v
		}
	}
	return Value{}
}
