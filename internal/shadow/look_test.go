// SPDX-License-Identifier: MIT

package shadow

import (
	"math"
	"reflect"
	"strings"
	"testing"
	"time"
	"unsafe"

	"pgregory.net/rapid"
)

type gear struct {
	Kind  int32
	Power float32
	Name  string
	Marks []uint16
	Cache map[string]int `orm:"-"`
}

type spot3 struct {
	X, Y  float64
	Floor int8 `live:"owner"`
}

// hero has a field of every sort for each audience.
type hero struct {
	Name   string `live:"all"`
	Notes  string
	Level  int32                         `live:"all"`
	Gold   int64                         `live:"owner"`
	Flag   bool                          `live:"owner"`
	Small  uint8                         `live:"all"`
	hidden int                           `orm:"-"`
	Big    uint64                        `live:"all"`
	Rate   float64                       `live:"owner"`
	Speed  float32                       `live:"all"`
	Turn   float64                       `live:"all,step=1/4"`
	Born   time.Time                     `live:"all"`
	Wait   time.Duration                 `live:"owner" orm:"-"`
	Place  spot3                         `live:"all"`
	Secret spot3                         `live:"owner"`
	Raw    []byte                        `live:"all"`
	Bag    map[int32]int32               `live:"owner"`
	Texts  map[string]string             `live:"all"`
	Tiny   map[int8]uint16               `live:"all"`
	Gear   map[uint64]gear               `live:"all"`
	ByName map[string]*gear              `live:"owner"`
	Deep   map[string]map[string][]int32 `live:"all"`
	List   []gear                        `live:"all"`
	Moves  []int16                       `live:"owner"`
	Grid   [3][2]int32                   `live:"all"`
	Best   *gear                         `live:"all"`
	Maybe  *int64                        `live:"all"`
	Hands  map[int64]gear                `live:"each"`
	Roles  map[string]string             `live:"each" orm:"-"`
}

func sightOf[T any](t testing.TB) *Sight {
	t.Helper()
	s, err := CompileSight(reflect.TypeFor[T]())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// model returns what a client sees of a hero: fields of others are zero, times have
// milliseconds, floats steps, and nil is empty.
func model(h *hero, owner bool, id int64, name string) hero {
	var out hero
	s := reflect.ValueOf(&out).Elem()
	from := reflect.ValueOf(h).Elem()
	for i := range s.NumField() {
		tag := s.Type().Field(i).Tag.Get("live")
		if strings.HasPrefix(tag, "all") || tag == "owner" && owner {
			s.Field(i).Set(from.Field(i))
		}
	}
	out.Turn = math.RoundToEven(h.Turn*4)/4 + 0 // a whole number of steps has no -0
	if !owner {
		out.Place.Floor = 0
	}
	if g, ok := h.Hands[id]; ok {
		out.Hands = map[int64]gear{id: g}
	}
	if r, ok := h.Roles[name]; ok {
		out.Roles = map[string]string{name: r}
	}
	return out
}

// alike compares as a client may: it cannot tell nil from empty.
func alike(a, b reflect.Value) bool {
	switch a.Kind() {
	case reflect.Float32, reflect.Float64:
		return math.Float64bits(a.Float()) == math.Float64bits(b.Float())
	case reflect.Pointer:
		if a.IsNil() || b.IsNil() {
			return a.IsNil() == b.IsNil()
		}
		return alike(a.Elem(), b.Elem())
	case reflect.Slice, reflect.Array:
		for i := range min(a.Len(), b.Len()) {
			if !alike(a.Index(i), b.Index(i)) {
				return false
			}
		}
		return a.Len() == b.Len()
	case reflect.Map:
		for _, k := range a.MapKeys() {
			if v := b.MapIndex(k); !v.IsValid() || !alike(a.MapIndex(k), v) {
				return false
			}
		}
		return a.Len() == b.Len()
	case reflect.Struct:
		if a.Type() == timeType {
			return a.Interface().(time.Time).Equal(b.Interface().(time.Time))
		}
		for i := range a.NumField() {
			if f := a.Type().Field(i); f.IsExported() && f.Name != "Cache" && !alike(a.Field(i), b.Field(i)) {
				return false
			}
		}
		return true
	}
	return a.Interface() == b.Interface()
}

// scramble changes one random place of v, or all of it.
func scramble(t *rapid.T, v reflect.Value, depth int) {
	n := func(most int) int { return rapid.IntRange(0, most).Draw(t, "n") }
	switch v.Kind() {
	case reflect.Struct:
		if v.Type() == timeType {
			v.Set(reflect.ValueOf([]time.Time{{}, time.UnixMilli(int64(n(3))), time.UnixMilli(-5).UTC()}[n(2)]))
			return
		}
		if f := v.Field(n(v.NumField() - 1)); f.CanSet() {
			scramble(t, f, depth+1)
		}
	case reflect.Bool:
		v.SetBool(n(1) == 1)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		v.SetInt(rapid.SampledFrom([]int64{0, 1, -1, math.MaxInt64, math.MinInt64}).Draw(t, "int") >> (64 - 8*v.Type().Size()))
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint(rapid.SampledFrom([]uint64{0, 1, 300 << 40, math.MaxUint64}).Draw(t, "uint") >> (64 - 8*v.Type().Size()))
	case reflect.Float32, reflect.Float64:
		v.SetFloat(rapid.SampledFrom([]float64{0, 1, 1.05, -3.3, math.Copysign(0, -1)}).Draw(t, "float"))
	case reflect.String:
		v.SetString(rapid.SampledFrom([]string{"", "a", "b", "long enough to be elsewhere"}).Draw(t, "text"))
	case reflect.Pointer:
		if v.IsNil() || n(3) == 0 {
			v.Set(reflect.New(v.Type().Elem()))
		}
		if n(3) == 0 {
			v.SetZero()
			return
		}
		scramble(t, v.Elem(), depth+1)
	case reflect.Array:
		scramble(t, v.Index(n(v.Len()-1)), depth+1)
	case reflect.Slice:
		switch what := n(5); {
		case what == 0:
			v.SetZero()
		case what == 1 && v.Len() > 0:
			v.Set(v.Slice(0, n(v.Len()-1)))
		case what < 4:
			v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
			scramble(t, v.Index(v.Len()-1), depth+1)
		case v.Len() > 0:
			scramble(t, v.Index(n(v.Len()-1)), depth+1)
		}
	case reflect.Map:
		if v.IsNil() || n(8) == 0 {
			v.Set(reflect.MakeMap(v.Type()))
		}
		for range n(3) {
			k, e := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			scramble(t, k, depth+1)
			if n(2) == 0 {
				v.SetMapIndex(k, reflect.Value{})
				continue
			}
			if was := v.MapIndex(k); was.IsValid() {
				e.Set(was)
			}
			scramble(t, e, depth+1)
			v.SetMapIndex(k, e)
		}
	}
}

// TestShadowsAreRestored: what a shadow is a copy of can be read from it.
func TestShadowsAreRestored(t *testing.T) {
	stored, err := Compile(reflect.TypeFor[hero](), func(string) []byte { return nil })
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		live, shadow := reflect.ValueOf(new(hero)).Elem(), new(hero)
		for range 10 {
			scramble(rt, live, 0)
			stored.Copy(unsafe.Pointer(shadow), live.Addr().UnsafePointer())
			want := live.Interface().(hero)
			want.Wait, want.Roles = 0, nil // not stored
			if got := stored.restored(unsafe.Pointer(shadow)); !alike(got, reflect.ValueOf(&want).Elem()) {
				rt.Fatalf("got %+v\nwant %+v", got, want)
			}
		}
	})
}

// TestMirrorsEqualSource edits a hero at random, looks at random, lets watchers join at
// random, and saves in between as the orm does. After each look, every mirror is what its
// client may see.
func TestMirrorsEqualSource(t *testing.T) {
	s := sightOf[hero](t)
	stored, err := Compile(reflect.TypeFor[hero](), func(string) []byte { return nil })
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		type watcher struct {
			owner  bool
			id     int64
			name   string
			mirror hero
		}
		live, shadow := new(hero), new(hero)
		var watchers []*watcher
		var l Look
		look := func() {
			differ := map[int]bool{}
			s.Differences(unsafe.Pointer(live), unsafe.Pointer(shadow), func(d Difference) {
				differ[d.Field] = true
				if k := d.After.Kind(); d.Before.Kind() == k && k != reflect.Slice && k != reflect.Map && alike(d.Before, d.After) {
					rt.Fatalf("%s is reported, and is the same: %v", d.Path, d.After)
				}
			})
			l.Begin(Owner|All, "")
			s.Diff(&l, unsafe.Pointer(live), unsafe.Pointer(shadow))
			for i, d := range s.Details() {
				changed := l.Changed([]int{i})
				if differ[i] && !changed || changed && !differ[i] && s.spots[i].kind < kindStruct {
					rt.Fatalf("%s: changed %t, reported %t", d.Path, changed, differ[i])
				}
			}
			for _, w := range watchers {
				who := All
				if w.owner {
					who = Owner
				}
				parts := [][]byte{l.For(who)}
				for player, b := range l.Each() {
					if player == PlayerID(w.id) || player == PlayerName(w.name) {
						parts = append(parts, b)
					}
				}
				for _, b := range parts {
					if err := s.Apply(unsafe.Pointer(&w.mirror), b); err != nil {
						rt.Fatalf("apply %x: %v", b, err)
					}
				}
			}
		}
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			switch rapid.IntRange(0, 5).Draw(rt, "what") {
			case 0:
				look()
				w := &watcher{owner: rapid.Bool().Draw(rt, "owner"), id: rapid.Int64Range(0, 2).Draw(rt, "id"), name: "b"}
				var fresh hero
				for _, player := range []string{PlayerID(w.id), PlayerName(w.name)} {
					who := All
					if w.owner {
						who = Owner
					}
					fresh = hero{}
					l.Begin(who, player)
					s.Diff(&l, unsafe.Pointer(live), unsafe.Pointer(&fresh))
					if err := s.Apply(unsafe.Pointer(&w.mirror), l.For(who)); err != nil {
						rt.Fatal(err)
					}
				}
				watchers = append(watchers, w)
			case 1:
				look()
				stored.Copy(unsafe.Pointer(shadow), unsafe.Pointer(live))
			default:
				scramble(rt, reflect.ValueOf(live).Elem(), 0)
			}
			look()
			for _, w := range watchers {
				want := model(live, w.owner, w.id, w.name)
				if !alike(reflect.ValueOf(&want).Elem(), reflect.ValueOf(&w.mirror).Elem()) {
					rt.Fatalf("owner %t, %d:\n got %+v\nwant %+v", w.owner, w.id, w.mirror, want)
				}
			}
			l.Begin(Owner|All, "")
			if s.Diff(&l, unsafe.Pointer(live), unsafe.Pointer(shadow)); l.Count() > 0 {
				rt.Fatalf("a second look finds %d changes", l.Count())
			}
		}
	})
}
