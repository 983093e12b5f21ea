// SPDX-License-Identifier: MIT

// Package hardvalues has the values that encoders tend to disagree about, and the rule for all their carriers: a value
// arrives, or its sender gets an error. Package gate/internal/carriers sends each value through each carrier.
package hardvalues

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/troupe-go/troupe/internal/protomsg"
)

// A Value has a field for each type that can hold a hard value.
type Value struct {
	Text    string
	List    []string
	Map     map[string]string
	Float   float64
	Int     int64
	Uint    uint64
	Time    time.Time
	Next    *Value
	Message *structpb.Value
}

// A Case is a row of the table.
type Case struct {
	Name  string
	Value Value
	// Ordinary values must arrive through every carrier.
	Ordinary bool
	// Cut values are ordinary except for their invalid UTF-8.
	Cut bool
}

// cut ends in the first byte of a character. Encoders differ in how many U+FFFD replace a longer invalid sequence.
const cut = "李\xe5"

// Cases returns a new copy of the table. It has no cycle of protobuf messages, on which package proto overflows the stack.
func Cases() []Case {
	text, cycle := structpb.NewStringValue, new(Value)
	cycle.Next = cycle
	all := []Case{
		{Name: "plain", Ordinary: true, Value: Value{
			Text: "李", List: []string{"a", ""}, Map: map[string]string{"k": "v"}, Float: 0.1, Int: -1, Uint: 1, Time: time.UnixMilli(1e12 + 1),
		}},
		{Name: "NUL and U+FFFD", Ordinary: true, Value: Value{Text: "a\x00", List: []string{"\uFFFD%E5"}, Map: map[string]string{"\uFFFD\x00": "\uFFFD"}}},
		{Name: "largest numbers", Ordinary: true, Value: Value{Int: math.MaxInt64, Uint: math.MaxUint64, Float: math.MaxFloat64}},
		{Name: "smallest numbers", Ordinary: true, Value: Value{Int: math.MinInt64, Float: math.SmallestNonzeroFloat64}},
		{Name: "negative zero", Ordinary: true, Value: Value{Int: 1, Float: math.Copysign(0, -1)}},
		{Name: "year 9999", Ordinary: true, Value: Value{Time: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)}},
		{Name: "plain message", Ordinary: true, Value: Value{Message: listOf(text("李\x00\uFFFD"))}},
		{Name: "cut field", Cut: true, Value: Value{Text: cut}},
		{Name: "cut element", Cut: true, Value: Value{List: []string{"a", cut}}},
		{Name: "cut map key", Cut: true, Value: Value{Map: map[string]string{cut: "v"}}},
		{Name: "cut map value", Cut: true, Value: Value{Map: map[string]string{"k": cut}}},
		{Name: "cut nested field", Cut: true, Value: Value{Next: &Value{Text: cut}}},
		{Name: "cut message", Cut: true, Value: Value{Message: listOf(text(cut))}},
		{Name: "cut key of a message", Cut: true, Value: Value{
			Message: structpb.NewStructValue(&structpb.Struct{Fields: map[string]*structpb.Value{cut: text("v")}}),
		}},
		{Name: "NaN", Value: Value{Float: math.NaN()}},
		{Name: "infinity", Value: Value{Float: math.Inf(1)}},
		{Name: "negative infinity", Value: Value{Float: math.Inf(-1)}},
		{Name: "NaN in a message", Value: Value{Message: structpb.NewNumberValue(math.NaN())}},
		{Name: "year -1", Value: Value{Time: time.Date(-1, 1, 1, 0, 0, 0, 0, time.UTC)}},
		{Name: "year 0", Value: Value{Time: time.Date(0, 6, 1, 0, 0, 0, 0, time.UTC)}},
		{Name: "year 10000", Value: Value{Time: time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC)}},
		{Name: "cycle", Value: *cycle},
		{Name: "100 KB", Value: Value{Text: strings.Repeat("x", 100_000)}},
		{Name: "5 MB", Value: Value{Text: strings.Repeat("x", 5_000_000)}},
		{Name: "5 MB in a message", Value: Value{Message: text(strings.Repeat("x", 5_000_000))}},
	}
	for _, levels := range []int{5, 62, 63, 64, 65, 600, 20_000} {
		chain, message := &Value{Int: 1}, text("a")
		for range levels - 1 {
			chain = &Value{Next: chain}
		}
		for range (levels - 1) / 2 { // a list adds two levels
			message = listOf(message)
		}
		all = append(all,
			Case{Name: fmt.Sprint(levels, " levels"), Ordinary: levels == 5, Value: *chain},
			Case{Name: fmt.Sprint(levels, " levels in a message"), Ordinary: levels == 5, Value: Value{Message: message}})
	}
	return all
}

func listOf(v *structpb.Value) *structpb.Value {
	return structpb.NewListValue(&structpb.ListValue{Values: []*structpb.Value{v}})
}

// Text is what a carrier does with invalid UTF-8; see docs/reference/serialization.md.
type Text int

const (
	// KeptOrRefused text arrives unchanged, or its sender gets an error.
	KeptOrRefused Text = iota
	// Kept text arrives unchanged.
	Kept
	// Replaced text arrives with U+FFFD.
	Replaced
	// ReplacedInJSON is Replaced, except that the MarshalJSON of Value.Message refuses the text.
	ReplacedInJSON
)

// An Outcome is what has become of one value.
type Outcome struct {
	// Err is the error that the sender got.
	Err error
	// Arrived has each value that a receiver got.
	Arrived []Value
	// DeadLetters has the reason of each dead letter.
	DeadLetters []string
	// SaveErr is the result of a later save of the sender and the receiver.
	SaveErr error
}

// Check returns an error if the outcome breaks the rule.
func (c Case) Check(text Text, o Outcome) error {
	mayRefuseMessage := text == ReplacedInJSON && c.Value.Message != nil
	takesCutText := text != KeptOrRefused && !mayRefuseMessage
	mustArrive := c.Ordinary || c.Cut && takesCutText
	switch {
	case o.SaveErr != nil:
		return fmt.Errorf("an actor is no longer saved: %w", o.SaveErr)
	case o.Err != nil && mustArrive:
		return fmt.Errorf("the value was refused: %w", o.Err)
	case o.Err != nil && len(o.Arrived) > 0:
		return fmt.Errorf("the value arrived, but its sender got an error: %w", o.Err)
	case o.Err != nil:
		return nil
	case len(o.DeadLetters) > 0:
		return fmt.Errorf("the sender got no error, but there are dead letters: %.200q", o.DeadLetters)
	case len(o.Arrived) != 1:
		return fmt.Errorf("the sender got no error, but %d values arrived", len(o.Arrived))
	case !isSame(&c.Value, &o.Arrived[0], c.Cut && (text == Replaced || text == ReplacedInJSON)):
		return errors.New("another value arrived")
	}
	return nil
}

// isSame compares two values, in the first of which U+FFFD may replace invalid text. It takes -0 for 0.
func isSame(want, got *Value, replace bool) bool {
	expected := func(s string) string {
		if replace {
			return strings.ToValidUTF8(s, "\uFFFD")
		}
		return s
	}
	compared := make(map[[2]*Value]bool)
	for ; want != nil && got != nil && want != got; want, got = want.Next, got.Next {
		if compared[[2]*Value{want, got}] { // a cycle and its copy
			return true
		}
		compared[[2]*Value{want, got}] = true
		entries, message := make(map[string]string), want.Message
		for k, v := range want.Map {
			entries[expected(k)] = expected(v)
		}
		if replace && message != nil {
			message = proto.CloneOf(message)
			protomsg.ReplaceStrings(message, expected)
		}
		sameList := slices.EqualFunc(want.List, got.List, func(w, g string) bool { return expected(w) == g })
		sameTexts := expected(want.Text) == got.Text && sameList && maps.Equal(entries, got.Map)
		bothNaN := math.IsNaN(want.Float) && math.IsNaN(got.Float)
		sameFloat := want.Float == got.Float || bothNaN
		sameNumbers := sameFloat && want.Int == got.Int && want.Uint == got.Uint
		sameMessage := message == got.Message || proto.Equal(message, got.Message)
		isSameLevel := sameTexts && sameNumbers && want.Time.Equal(got.Time) && sameMessage
		if !isSameLevel {
			return false
		}
	}
	return want == got
}
