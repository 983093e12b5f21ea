// SPDX-License-Identifier: MIT

package codec

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// typed is a Codec for documents of type T.
type typed[T any] struct {
	Codec
	plan *shadow.Plan
}

func codecOf[T any](t testing.TB) *typed[T] { return &typed[T]{plan: planOf[T](t)} }

func (c *typed[T]) encode(doc *T) ([]byte, *Error) { return c.Append(nil, c.plan, unsafe.Pointer(doc)) }

func (c *typed[T]) decode(data []byte, doc *T) (Skipped, *Error) {
	return c.DecodeDocument(data, c.plan, unsafe.Pointer(doc))
}

type rare struct {
	Name  string
	Int   int64
	Uint  uint64
	Float float64
	When  time.Time
	Raw   []byte
	List  []string
	Map   map[string]int
	Self  *rare
}

func roundTrip(t *testing.T, in rare) rare {
	t.Helper()
	typ := codecOf[rare](t)
	data, err := typ.encode(&in)
	if err != nil {
		t.Fatal(err)
	}
	var out rare
	if _, err := typ.decode(data, &out); err != nil {
		t.Fatalf("%s: %v", data, err)
	}
	saved := unsafe.Pointer(new(rare))
	typ.plan.Copy(saved, unsafe.Pointer(&out))
	if !typ.plan.Equal(unsafe.Pointer(&in), saved) {
		t.Fatalf("got %+v, want %+v", out, in)
	}
	return out
}

// TestRareValues: extremes come back unchanged.
func TestRareValues(t *testing.T) {
	paris, err := time.LoadLocation("Europe/Paris")
	if err != nil {
		t.Skip("no time zone data here")
	}
	in := rare{
		Name: "'\"\\\x00\x1f\u2028\U0001F409", Int: math.MinInt64, Uint: math.MaxUint64,
		Float: math.SmallestNonzeroFloat64, Raw: []byte{}, List: []string{}, Map: map[string]int{"": 1, "\x00": 2},
	}
	for _, when := range []time.Time{
		{},
		time.Now(), time.Unix(0, 1).UTC(), time.Date(2026, 7, 1, 12, 0, 0, 5, paris),
		time.Date(1890, 1, 1, 0, 0, 0, 0, paris), // an offset with seconds
		time.Date(2026, 10, 25, 0, 30, 0, 0, time.UTC).In(paris), time.Date(2026, 10, 25, 1, 30, 0, 0, time.UTC).In(paris),
		time.Date(9999, 12, 31, 23, 59, 59, 999999999, time.FixedZone("", -12*3600)),
		time.Unix(0, 0).In(time.FixedZone("", 0)),
	} {
		in.When = when
		out := roundTrip(t, in)
		if !out.When.Equal(when) {
			t.Errorf("%v became %v", when, out.When)
		}
		if when.Location() == paris && out.When.Location().String() != "Europe/Paris" {
			t.Errorf("%v lost its zone: %v", when, out.When)
		}
	}
	out := roundTrip(t, in)
	if out.Raw == nil || out.List == nil {
		t.Error("empty became nil")
	}
	if out := roundTrip(t, rare{}); out.Raw != nil || out.List != nil || out.Map != nil {
		t.Error("nil became empty")
	}
	if out := roundTrip(t, rare{Float: math.Copysign(0, -1)}); !math.Signbit(out.Float) {
		t.Error("-0 became 0")
	}
}

// TestManyStrings: short strings that were read together do not touch each other.
func TestManyStrings(t *testing.T) {
	var in rare
	for n := range 200 {
		in.List = append(in.List, strings.Repeat(string(rune('a'+n%26)), n%40))
	}
	roundTrip(t, in)
}

// TestOddValues: values that JSON has no form for come back as they were, so that one of
// them does not keep all documents of an actor from being saved.
func TestOddValues(t *testing.T) {
	cut := "李小龙"[:5]
	shanghai := time.FixedZone("", 8*3600+5*60+43)
	never := time.Unix(1<<63-1, 0)
	cases := []struct {
		in   rare
		want string // in the stored form
	}{
		{rare{Float: math.Inf(1)}, `"Float":"Infinity"`},
		{rare{Self: &rare{Float: math.Inf(-1)}}, `"Float":"-Infinity"`},
		{rare{Name: cut}, `"Name":"�李%E5%B0"`},
		{rare{Name: "\"100%\"\xff"}, `"Name":"�\"100%25\"%FF"`},
		{rare{Name: "\uFFFD%E4"}, `"Name":"��%25E4"`},
		{rare{Name: "\uFFFD\uFFFD"}, `"Name":"���"`},
		{rare{Name: "\uFFFD is 100%"}, `"Name":"� is 100%"`},
		{rare{List: []string{"", "a\x80"}}, `"List":["","�a%80"]`},
		{rare{Map: map[string]int{"\xfe": 1, "\xff": 2, "a": 3}}, `"Map":{"a":3,"�%FE":1,"�%FF":2}`},
		{rare{When: time.Date(1900, 1, 1, 0, 0, 0, 0, shanghai)}, `"When":"1900-01-01T00:00:00+08:05:43"`},
		{rare{When: time.Unix(time.Time{}.Unix(), 0).In(shanghai)}, `"When":"0001-01-01T08:05:43+08:05:43"`},
		{rare{When: time.Date(10000, 1, 1, 0, 0, 0, 5, time.UTC)}, `"When":"+010000-01-01T00:00:00.000000005Z"`},
		{rare{When: never.UTC()}, `"When":"+292277026596-12-04T15:30:07Z"`},
		{rare{When: time.Date(-44, 3, 15, 12, 0, 0, 0, shanghai)}, `"When":"-000044-03-15T12:00:00+08:05:43"`},
	}
	typ := codecOf[rare](t)
	for _, c := range cases {
		data, err := typ.encode(&c.in)
		if err != nil || !strings.Contains(string(data), c.want) {
			t.Errorf("got %s, %v, want %s", data, err, c.want)
			continue
		}
		if !json.Valid(data) {
			t.Errorf("%s is not JSON", data)
		}
		var out rare
		if _, err := typ.decode(data, &out); err != nil {
			t.Errorf("%s: %v", data, err)
			continue
		}
		if !c.in.When.Equal(out.When) || !shadow.SameTime(&c.in.When, &out.When) {
			t.Errorf("%s became %v, not %v", data, out.When, c.in.When)
		}
		out.When = c.in.When // the locations differ
		if !reflect.DeepEqual(out, c.in) {
			t.Errorf("%s became %+v, not %+v", data, out, c.in)
		}
	}
	in, out := rare{Float: math.NaN()}, rare{}
	data, err := typ.encode(&in)
	if _, bad := typ.decode(data, &out); err != nil || bad != nil || !math.IsNaN(out.Float) {
		t.Errorf("NaN became %v: %v, %v", out.Float, err, bad)
	}
}

func TestPromotedMarshalersDoNotApply(t *testing.T) {
	type Stamp struct {
		time.Time
		N int
	}
	type doc struct {
		Stamp
		Others map[int]*Stamp
	}
	day := time.Date(2026, 1, 31, 0, 0, 0, 0, time.UTC)
	c, live := codecOf[doc](t), doc{Stamp{day, 1}, map[int]*Stamp{1: {day, 2}}}
	data, bad := c.encode(&live)
	var got, saved doc
	if _, unread := c.decode(data, &got); bad != nil || unread != nil || !reflect.DeepEqual(live, got) {
		t.Errorf("%s decodes to %#v: %v, %v", data, got, bad, unread)
	}
	c.plan.Copy(unsafe.Pointer(&saved), unsafe.Pointer(&live))
	live.Others[1].N++
	if c.plan.Equal(unsafe.Pointer(&live), unsafe.Pointer(&saved)) {
		t.Error("a change beside the embedded time is not detected")
	}
}
