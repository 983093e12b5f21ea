// SPDX-License-Identifier: MIT

package orm

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// TestUnsupported: mistakes in a type are reported with the field's path.
func TestUnsupported(t *testing.T) {
	type inner struct{ Bad any }
	type indexed struct {
		N int `orm:"index"`
	}
	cases := []struct {
		name string
		typ  *Type
		path string
	}{
		{"interface", Document[struct{ A []inner }]("x"), "x.A[].Bad"},
		{"func", Document[struct{ F func() }]("x"), "x.F"},
		{"chan", Document[struct{ C map[string]chan int }]("x"), "x.C[]"},
		{"unexported", Document[struct{ a int }]("x"), "x.a"},
		{"map key", Document[struct{ M map[float64]int }]("x"), "x.M"},
		{"pointer to slice", Document[struct{ P *[]int }]("x"), "x.P"},
		{"complex", Document[struct{ C complex128 }]("x"), "x.C"},
		{"not a struct", Document[int]("x"), "must be a struct"},
		{"tag", Document[struct {
			A int `orm:"indexed"`
		}]("x"), "x.A"},
		{"two names", Document[struct {
			A int
			B int `orm:"name=A"`
		}]("x"), "x.B"},
		{"index in slice", Document[struct{ L []indexed }]("x"), "x.L[].N"},
		{"index on slice", Document[struct {
			L []int `orm:"index"`
		}]("x"), "x.L"},
		{"table name", Document[struct{}]("Bad Name"), `"Bad Name"`},
		{"version", Document[struct{}]("x", Version(-1)), "version -1"},
		{"upgrade", Document[struct{}]("x", Upgrade(1, nil)), "upgrade from version 1"},
	}
	for _, c := range cases {
		if c.typ.err == nil || !strings.Contains(c.typ.err.Error(), c.path) {
			t.Errorf("%s: got %v, want an error with %q", c.name, c.typ.err, c.path)
		}
	}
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
	typ := Document[rare]("rare")
	data, err := typ.encode(unsafe.Pointer(&in))
	if err != nil {
		t.Fatal(err)
	}
	var out rare
	if _, err := typ.decode(1, data, unsafe.Pointer(&out)); err != nil {
		t.Fatalf("%s: %v", data, err)
	}
	if !typ.plan.Equal(unsafe.Pointer(&in), shadowOf(typ, unsafe.Pointer(&out))) {
		t.Fatalf("got %+v, want %+v", out, in)
	}
	return out
}

func shadowOf(typ *Type, ptr unsafe.Pointer) unsafe.Pointer {
	shadow := typ.newShadow()
	typ.plan.Copy(shadow, ptr)
	return shadow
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

// narrow has an integer of every width.
type narrow struct {
	I8  int8
	I16 int16
	I32 int32
	I64 int64
	U8  uint8
	U16 uint16
	U32 uint32
	U64 uint64
}

// TestIntegerRanges: the limits of every width are read, and nothing beyond them.
func TestIntegerRanges(t *testing.T) {
	typ := Document[narrow]("narrow")
	fields := reflect.TypeFor[narrow]()
	for i := range fields.NumField() {
		name, bits := fields.Field(i).Name, fields.Field(i).Type.Bits()
		least, most := new(big.Int), new(big.Int).Lsh(big.NewInt(1), uint(bits))
		if name[0] == 'I' {
			most.Rsh(most, 1)
			least.Neg(most)
		}
		most.Sub(most, big.NewInt(1))
		for off := int64(-2); off <= 2; off++ {
			for _, limit := range []*big.Int{least, most, big.NewInt(0)} {
				v := new(big.Int).Add(limit, big.NewInt(off))
				fits := v.Cmp(least) >= 0 && v.Cmp(most) <= 0
				for _, form := range []string{`{"%s":%s}`, `{"%s": %s }`} {
					var out narrow
					_, err := typ.decode(1, fmt.Appendf(nil, form, name, v), unsafe.Pointer(&out))
					got := fmt.Sprint(reflect.ValueOf(out).Field(i).Interface())
					if (err == nil) != fits || fits && got != v.String() {
						t.Errorf("%s %s: got %s, %v", name, v, got, err)
					}
				}
			}
		}
	}
}

// TestSliceRoom: a short slice does not keep the room that a long one needed before.
func TestSliceRoom(t *testing.T) {
	type list struct{ List []string }
	typ := Document[list]("list")
	for _, n := range []int{0, 1, 3, 1000, 20, 20, 1, 0, 500} {
		data, err := typ.encode(unsafe.Pointer(&list{make([]string, n)}))
		if err != nil {
			t.Fatal(err)
		}
		read, err := Decode[list](typ, 1, data)
		if err != nil {
			t.Fatal(err)
		}
		out := read.List
		if len(out) != n || cap(out) > 2*n+8 {
			t.Errorf("%d elements: got %d, with room for %d", n, len(out), cap(out))
		}
	}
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
	typ := Document[rare]("rare")
	for _, c := range cases {
		data, err := typ.encode(unsafe.Pointer(&c.in))
		if err != nil || !strings.Contains(string(data), c.want) {
			t.Errorf("got %s, %v, want %s", data, err, c.want)
			continue
		}
		if !json.Valid(data) {
			t.Errorf("%s is not JSON", data)
		}
		var out rare
		if _, err := typ.decode(1, data, unsafe.Pointer(&out)); err != nil {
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
	data, err := typ.encode(unsafe.Pointer(&in))
	if _, bad := typ.decode(1, data, unsafe.Pointer(&out)); err != nil || bad != nil || !math.IsNaN(out.Float) {
		t.Errorf("NaN became %v: %v, %v", out.Float, err, bad)
	}
}

// TestOddColumns: columns have the closest value that they can hold.
func TestOddColumns(t *testing.T) {
	type odd struct {
		Name  string    `orm:"index"`
		When  time.Time `orm:"index"`
		Ratio float64   `orm:"index"`
		Count uint64    `orm:"index"`
	}
	typ := Document[odd]("odd")
	for _, c := range []struct {
		in   odd
		want []any
	}{
		{
			odd{"李小龙"[:5], time.Unix(1<<63-1, 0), math.Inf(1), math.MaxUint64},
			[]any{"李�", int64(math.MaxInt64), math.MaxFloat64, int64(math.MaxInt64)},
		},
		{
			odd{strings.Repeat("é", 200) + "\x00", time.Unix(-1<<60, 0), math.NaN(), 7},
			[]any{strings.Repeat("é", 126) + "…", int64(math.MinInt64), -math.MaxFloat64, int64(7)},
		},
		{odd{"a\x00b", time.Unix(5, 0), -2, 0}, []any{"a�b", int64(5_000_000), float64(-2), int64(0)}},
	} {
		if got := typ.index(unsafe.Pointer(&c.in)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("got %v, want %v", got, c.want)
		}
	}
}

// TestRefusedValues: what never ends is refused, with a short reason.
func TestRefusedValues(t *testing.T) {
	cycle := rare{}
	cycle.Self = &cycle
	_, err := Document[rare]("rare").encode(unsafe.Pointer(&cycle))
	if !errors.Is(err, ErrValue) || !strings.Contains(err.Error(), "cycle") || len(err.Error()) > 500 {
		t.Errorf("got %.600v, want ErrValue with the reason", err)
	}
}

// TestBadData: what does not fit the type is refused, never truncated.
func TestBadData(t *testing.T) {
	typ := Document[rare]("rare")
	for _, data := range []string{
		``, `null`, `[]`, `{`, `{}x`, `{"Name":"a",}`, `{"Unknown":1}`, `{"Int":1,"Unknown":[1,]}`, `{"Int":1,"Unknown"}`, `{"Int":1.5}`, `{"Int":9223372036854775808}`,
		`{"Uint":-1}`, `{"Name":1}`, `{"Name":"\ud800"}`, "{\"Name\":\"\xff\"}", "{\"Name\":\"\n\"}", `{"Float":01}`,
		`{"Float":1e999}`, `{"When":"yesterday"}`, `{"Raw":"!"}`, `{"List":[1]}`, `{"Map":{"a":"b"}}`, `{"Name":null}`,
		`{"Self":{"Self":{"Int":"x"}}}`, `{"Float":.5}`, `{"Float":1.}`, `{"Int":01}`, `{"Int":-}`, `{"Int":7x}`, `{"Int":7`,
	} {
		var out rare
		if _, err := typ.decode(1, []byte(data), unsafe.Pointer(&out)); !errors.Is(err, ErrData) {
			t.Errorf("%s: got %v, want ErrData", data, err)
		}
	}
	var out rare
	for _, data := range []string{`{}`, ` { "Int" : 5 , "Name" : "\u00e9\ud83d\ude00" } `} {
		if _, err := typ.decode(1, []byte(data), unsafe.Pointer(&out)); err != nil {
			t.Errorf("%s: %v", data, err)
		}
	}
	if out.Int != 5 || out.Name != "é\U0001F600" {
		t.Errorf("got %+v", out)
	}
}

// FuzzDecode: whatever decodes can be saved and comes back the same.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"Name":"a","Int":1,"Self":{"List":["x",""],"Map":{"k":1}},"When":"2026-11-22T18:41:09.5+01:00[Europe/Paris]"}`))
	f.Add([]byte(`{"Raw":"AAECAw==","Float":-0}`))
	f.Add([]byte(` {"New":[{"a":null},1e9], "Self":{"":"\n"}}`))
	f.Add([]byte(`{"Name":"\ufffda%25%E4","Float":"-Infinity","When":"+012026-01-01T00:00:00+08:05:43"}`))
	typ := Document[rare]("rare")
	f.Fuzz(func(t *testing.T, data []byte) {
		var in rare
		if _, err := typ.decode(1, data, unsafe.Pointer(&in)); err != nil {
			return
		}
		once, err := typ.encode(unsafe.Pointer(&in))
		if err != nil {
			if errors.Is(err, ErrValue) {
				return
			}
			t.Fatal(err)
		}
		once = typ.keepUnknown(data, once)
		var out rare
		if _, err := typ.decode(1, once, unsafe.Pointer(&out)); err != nil {
			t.Fatalf("%s: %v", once, err)
		}
		twice, err := typ.encode(unsafe.Pointer(&out))
		if err != nil || string(typ.keepUnknown(once, twice)) != string(once) {
			t.Fatalf("%s became %s, %v", once, twice, err)
		}
	})
}

// The versions of a document through time. Stored documents of old versions
// are recorded below and must load for ever.
type heroV1 struct{ Gold int }

type heroV2 struct {
	Coins int64
	Name  string
}

type heroV3 struct {
	Purse struct{ Coins int64 }
	Name  string
}

func heroType(options ...TypeOption) *Type {
	return Document[heroV3]("hero", append([]TypeOption{
		Version(3),
		UpgradeFrom(1, func(old heroV1) (heroV2, error) {
			return heroV2{Coins: int64(old.Gold), Name: "unnamed"}, nil
		}),
		UpgradeFrom(2, func(old heroV2) (heroV3, error) {
			next := heroV3{Name: old.Name}
			next.Purse.Coins = old.Coins
			return next, nil
		}),
	}, options...)...)
}

func TestUpgrade(t *testing.T) {
	recorded := map[int]string{
		1: `{"Gold":7}`,
		2: `{"Coins":7,"Name":"unnamed"}`,
		3: `{"Purse":{"Coins":7},"Name":"unnamed"}`,
	}
	typ := heroType()
	for version, data := range recorded {
		var h heroV3
		_, err := typ.decode(version, []byte(data), unsafe.Pointer(&h))
		if err != nil || h.Purse.Coins != 7 || h.Name != "unnamed" {
			t.Errorf("version %d: got %+v, %v", version, h, err)
		}
	}
	var h heroV3
	if _, err := typ.decode(4, []byte(`{"Future":1}`), unsafe.Pointer(&h)); !errors.Is(err, ErrNewer) {
		t.Errorf("a newer version: got %v, want ErrNewer", err)
	}
	if _, err := typ.decode(1, []byte(`{"Gold":"x"}`), unsafe.Pointer(&h)); !errors.Is(err, ErrUpgrade) {
		t.Errorf("a broken old document: got %v, want ErrUpgrade", err)
	}
	gap := Document[heroV3]("hero", Version(3), Upgrade(2, func(b []byte) ([]byte, error) { return b, nil }))
	if _, err := gap.decode(1, []byte(`{}`), unsafe.Pointer(&h)); !errors.Is(err, ErrUpgrade) {
		t.Errorf("a missing upgrade: got %v, want ErrUpgrade", err)
	}
}

// TestOpaqueTypes: whoever stores a decimal is told what to do instead.
func TestOpaqueTypes(t *testing.T) {
	type purse struct {
		Name  string
		Coins map[string]*big.Int
	}
	err := Document[purse]("purse").err
	if !errors.Is(err, ErrType) || !strings.Contains(err.Error(), "purse.Coins[]: a big.Int has no exported value: store it in a string") {
		t.Errorf("got %v", err)
	}
	type mine struct{ hidden int }
	if err := Document[mine]("mine").err; !errors.Is(err, ErrType) || !strings.Contains(err.Error(), "export it") {
		t.Errorf("a field of one's own: got %v, %v", err, mine{})
	}
}
