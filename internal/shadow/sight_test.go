// SPDX-License-Identifier: MIT

package shadow

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/troupe-go/troupe/internal/show"
)

// TestNumbersAllocateNothing: the usual looks make no garbage.
func TestNumbersAllocateNothing(t *testing.T) {
	s := sightOf[hero](t)
	live, shadow := &hero{Name: "a", Bag: map[int32]int32{1: 1, 2: 2}}, new(hero)
	var l Look
	look := func() {
		l.Begin(Owner|All, "")
		s.Diff(&l, unsafe.Pointer(live), unsafe.Pointer(shadow))
	}
	look()
	if n := testing.AllocsPerRun(100, look); n != 0 {
		t.Errorf("unchanged: %v allocations", n)
	}
	change := func() {
		live.Gold++
		live.Place.X++
		live.Bag[1]++
		look()
	}
	change()
	if n := testing.AllocsPerRun(100, change); n != 0 {
		t.Errorf("changed numbers: %v allocations", n)
	}
	if got := len(l.For(Owner)); l.Count() != 3 || got > 30 {
		t.Errorf("3 numbers: %d fields in %d bytes", l.Count(), got)
	}
}

type ring2 struct {
	A int `live:"all"`
}

// TestRefusedTypes: what cannot be shown is an error that names the field.
func TestRefusedTypes(t *testing.T) {
	type ring struct {
		Next *ring
	}
	cases := []struct {
		typ  any
		want string
	}{
		{struct{ A int }{}, "has no synchronized fields"},
		{7, "only structs"},
		{struct {
			A any `live:"all"`
		}{}, "A: an interface"},
		{struct {
			A ring `live:"all"`
		}{}, ""},
		{struct {
			A *ring `live:"all"`
		}{}, "contains itself"},
		{struct {
			A map[int32]int `live:"each"`
		}{}, "A: each is for maps"},
		{struct {
			A int `live:"all,step=1/2"`
		}{}, "A: step is for floats"},
		{struct {
			A float64 `live:"all,step=0"`
		}{}, "A: step=0 is not a positive"},
		{struct {
			A int `live:"al"`
		}{}, `A: unknown option "al"`},
		{struct {
			A []struct {
				B int `live:"owner"`
			} `live:"all"`
		}{}, "A[].B: a live tag inside"},
		{struct {
			A string `live:"owner" troupe:",secret"`
		}{}, "A: a secret field is not synchronized"},
		{struct {
			A map[int8]*struct {
				B int `live:"inherit" troupe:",secret"`
			} `live:"all"`
		}{}, "A[][].B: a secret field is not synchronized"},
		{struct {
			A []struct {
				B int `live:"inherit" orm:"-"`
			} `live:"all"`
		}{}, "A[].B: a field of an element cannot be synchronized unless it is stored"},
		{struct {
			A struct {
				B int `live:"all"`
			} `live:"owner"`
		}{}, "A.B: the tag has a wider audience"},
		{struct {
			a int `live:"all"`
		}{}, "a: has a live tag, but is hidden from clients"},
		{struct {
			ring2
			B int `live:"all"`
		}{}, "ring2: has a live tag, but is hidden from clients"},
		{struct {
			A int `live:"all" troupe:"2"`
			B int `live:"all"`
		}{}, "B: has the same number as A, 2"},
	}
	for _, c := range cases {
		_, err := CompileSight(reflect.TypeOf(c.typ))
		var bad *TypeError
		if !errors.As(err, &bad) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%T: got %v, want %q", c.typ, err, c.want)
		}
	}
}

// TestTags compiles fields that have each form of tag. The generator has the same list.
func TestTags(t *testing.T) {
	list, err := os.ReadFile("testdata/tags.txt")
	if err != nil {
		t.Fatal(err)
	}
	types := map[string]reflect.Type{}
	for _, v := range []any{int32(0), float32(0), 0.0, [2]float32{}, [5]float32{}, [2]int32{}, map[int64]int32{}, map[string]int32{}, map[int32]int32{}} {
		types[reflect.TypeOf(v).String()] = reflect.TypeOf(v)
	}
	for line := range strings.Lines(string(list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		typ, rest, _ := strings.Cut(strings.TrimRight(line, "\n"), "\t")
		tag, want, wrong := strings.Cut(rest, "\t")
		field := reflect.StructField{Name: "A", Type: types[typ], Tag: reflect.StructTag(fmt.Sprintf("live:%q", tag))}
		other := reflect.StructField{Name: "B", Type: types["int32"], Tag: `live:"all"`}
		if field.Type == nil {
			t.Fatalf("unknown type %s", typ)
		}
		_, err := CompileSight(reflect.StructOf([]reflect.StructField{field, other}))
		if wrong != (err != nil) || wrong && !strings.HasPrefix(err.Error(), "A: "+want) {
			t.Errorf("%s `%s`: got %v, want %q", typ, tag, err, want)
		}
	}
}

type heroV2 struct {
	Level int32  `live:"all" troupe:"3"`
	Title string `live:"all" troupe:"40"`
	Gear  map[uint64]struct {
		Name string `troupe:"3"`
		Bind bool   `troupe:"9"`
	} `live:"all" troupe:"19"`
	Best *struct {
		Power float32 `troupe:"2"`
	} `live:"all" troupe:"25"`
}

// TestVersions: what one side does not know is skipped, in both directions.
func TestVersions(t *testing.T) {
	old, now := sightOf[hero](t), sightOf[heroV2](t)
	var l Look
	a := hero{Name: "n", Level: 4, Gear: map[uint64]gear{1: {Kind: 2, Name: "sword", Marks: []uint16{1}}}, Best: &gear{Power: 2, Kind: 1}, List: []gear{{}}}
	l.Begin(All, "")
	old.Diff(&l, unsafe.Pointer(&a), unsafe.Pointer(new(hero)))
	var b heroV2
	if err := now.Apply(unsafe.Pointer(&b), l.For(All)); err != nil {
		t.Fatal(err)
	}
	if b.Level != 4 || b.Gear[1].Name != "sword" || b.Best.Power != 2 {
		t.Errorf("new client: %+v", b)
	}
	b.Title, b.Gear[1] = "sir", struct {
		Name string `troupe:"3"`
		Bind bool   `troupe:"9"`
	}{"axe", true}
	l.Begin(All, "")
	now.Diff(&l, unsafe.Pointer(&b), unsafe.Pointer(new(heroV2)))
	var c hero
	if err := old.Apply(unsafe.Pointer(&c), l.For(All)); err != nil {
		t.Fatal(err)
	}
	if c.Level != 4 || c.Gear[1].Name != "axe" || c.Best.Power != 2 {
		t.Errorf("old client: %+v", c)
	}
}

// TestDifferences: people see which value of which entry was changed, and no secret.
func TestDifferences(t *testing.T) {
	type item struct {
		Count int32
		Note  string `live:"reveal" troupe:",secret"`
		Marks map[string]uint8
	}
	type purse struct {
		Gold  int64              `live:"owner,audit"`
		Flags struct{ Ban bool } `live:"audit"`
		Token string             `live:"owner,reveal" troupe:",secret"`
		Bag   map[int32]int32    `live:"owner"`
		Items map[string]item    `live:"all"`
		List  []int16            `live:"owner"`
		Best  *item              `live:"all"`
	}
	s := sightOf[purse](t)
	var live, shadow purse
	var l Look
	take := func() (out []string) {
		s.Differences(unsafe.Pointer(&live), unsafe.Pointer(&shadow), func(d Difference) {
			text := func(v reflect.Value) string { return string(show.Value(v, 100)) }
			out = append(out, fmt.Sprintf("%s %s %s %s", s.Details()[d.Field].Who, d.Path, text(d.Before), text(d.After)))
		})
		l.Begin(Owner|All, "")
		s.Diff(&l, unsafe.Pointer(&live), unsafe.Pointer(&shadow))
		slices.Sort(out)
		return out
	}
	steps := []struct {
		edit func()
		want []string
	}{
		{func() { live.Gold, live.Flags.Ban, live.Token = 5, true, "hush" }, []string{"nobody Flags.Ban false true", "owner Gold 0 5"}},
		{func() {
			live.Bag = map[int32]int32{7: 1, 8: 2}
			live.Items = map[string]item{"axe": {Count: 1, Note: "hush", Marks: map[string]uint8{"a": 1}}}
		}, []string{`all Items["axe"] null {"Count":1,"Marks":{"a":1}}`, "owner Bag[7] null 1", "owner Bag[8] null 2"}},
		{func() {
			live.Bag[7] = 3
			delete(live.Bag, 8)
			live.Items["axe"] = item{Count: 2, Note: "hush hush", Marks: map[string]uint8{"a": 2}}
		}, []string{`all Items["axe"].Count 1 2`, `all Items["axe"].Marks["a"] 1 2`, "owner Bag[7] 1 3", "owner Bag[8] 2 null"}},
		{
			func() { live.List, live.Best, live.Items = []int16{4, 5}, &item{Count: 1}, nil },
			[]string{"all Best null {\"Count\":1,\"Marks\":{}}", `all Items["axe"] {"Count":2,"Marks":{"a":2}} null`, "owner List[0] null 4", "owner List[1] null 5"},
		},
		{func() { live.List, live.Best.Count = live.List[:1], 2 }, []string{"all Best.Count 1 2", "owner List[1] 5 null"}},
		{func() {}, nil},
	}
	for i, step := range steps {
		step.edit()
		if got := take(); !slices.Equal(got, step.want) {
			t.Errorf("step %d:\n got %q\nwant %q", i, got, step.want)
		}
	}
}

// TestBadText: what is not UTF-8 is shown with U+FFFD, in keys, too.
func TestBadText(t *testing.T) {
	type told struct {
		Name string           `live:"all"`
		Bag  map[string]int32 `live:"all"`
	}
	s := sightOf[told](t)
	live, shadow := told{Name: "an ancient \xff sword", Bag: map[string]int32{"a\xc3": 1}}, told{}
	var l Look
	l.Begin(All, "")
	s.Diff(&l, unsafe.Pointer(&live), unsafe.Pointer(&shadow))
	var seen told
	if err := s.Apply(unsafe.Pointer(&seen), l.For(All)); err != nil {
		t.Fatal(err)
	}
	if want := (told{"an ancient \uFFFD sword", map[string]int32{"a\uFFFD": 1}}); !reflect.DeepEqual(seen, want) {
		t.Errorf("got %q, want %q", seen, want)
	}
	l.Begin(All, "")
	if s.Diff(&l, unsafe.Pointer(&live), unsafe.Pointer(&shadow)); l.Count() > 0 {
		t.Error("it is shown again")
	}
}

// FuzzApply: no bytes make a mirror panic or take much more memory than they have.
func FuzzApply(f *testing.F) {
	s := sightOf[hero](f)
	full := hero{
		Name: "a", Level: 1, Raw: []byte("b"), Bag: map[int32]int32{1: 2}, Gear: map[uint64]gear{1: {Name: "c"}},
		List: []gear{{}, {Kind: 1}}, Moves: []int16{1, 2}, Best: &gear{}, Maybe: new(int64), Hands: map[int64]gear{3: {}},
	}
	var l Look
	l.Begin(Owner, PlayerID(3))
	s.Diff(&l, unsafe.Pointer(&full), unsafe.Pointer(new(hero)))
	f.Add(l.For(Owner))
	f.Add([]byte("\xbb\x01\x180\x180\b\x01\x18")) // a list gets shorter between two of its elements
	f.Fuzz(func(t *testing.T, b []byte) {
		var h hero
		if err := s.Apply(unsafe.Pointer(&h), b); err != nil && !errors.Is(err, ErrWire) {
			t.Error(err)
		}
		if n := len(h.List) + len(h.Moves) + len(h.Raw); n > len(b) {
			t.Errorf("%d elements out of %d bytes", n, len(b))
		}
	})
}

func BenchmarkLook(b *testing.B) {
	type part struct {
		A, B, C, D, E, F int64
		S, T, U, V       string
		X, Y, Z, W       float64
		P, Q, R, O       int32
		M, N             bool
	}
	type wide struct {
		G [8]int64 `live:"-"`
		A part     `live:"owner"`
		B part     `live:"owner"`
		C part     `live:"owner"`
		D part     `live:"owner"`
		E part     `live:"owner"`
		F part     `live:"owner"`
		H part     `live:"owner"`
		I part     `live:"owner"`
		J part     `live:"owner"`
		K part     `live:"owner"`
	}
	s := sightOf[wide](b)
	live, shadow := new(wide), new(wide)
	var l Look
	look := func() {
		l.Begin(Owner, "")
		s.Diff(&l, unsafe.Pointer(live), unsafe.Pointer(shadow))
	}
	b.Run("memory", func(b *testing.B) {
		for b.Loop() {
			if !sameBytes(unsafe.Pointer(live), unsafe.Pointer(shadow), unsafe.Sizeof(*live)) {
				b.Fatal("changed")
			}
		}
	})
	b.Run("unchanged", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			look()
		}
	})
	b.Run("one", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			live.E.C++
			look()
		}
		b.ReportMetric(float64(len(l.For(Owner))), "B/push")
	})
}

func TestElementsBeyondAnArrayAreSkipped(t *testing.T) {
	type belt struct {
		Slots [2]int32 `live:"all"`
	}
	var got belt
	changes := []byte{1<<3 | 3, fieldIndex, 1, 3 << 3, 2, 3 << 3, 4, fieldIndex, 5, 3 << 3, 6, 1<<3 | 4}
	if err := sightOf[belt](t).Apply(unsafe.Pointer(&got), changes); err != nil || got.Slots != [2]int32{0, 1} {
		t.Errorf("got %v, %v", got, err)
	}
}
