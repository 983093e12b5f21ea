// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"testing"
	"time"
	"unsafe"
)

func sumOf[T any](t *testing.T, v T) (uint64, bool) {
	p, err := Compile(reflect.TypeFor[T](), func(string) []byte { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return p.Sum(unsafe.Pointer(&v))
}

// Stored history depends on this value: with another one, every document would show a gap.
func TestSumIsStable(t *testing.T) {
	type card struct {
		ID int32 `orm:"item"`
	}
	type doc struct {
		N     int8
		Cards []card
		Slots [2]*card
		Names map[string]float64
		At    time.Time
		Raw   []byte
	}
	type later struct {
		New   []string
		Raw   []byte
		At    time.Time
		Names map[string]float64
		Slots [2]*card
		Cards []card
		N     int64
		Pin   int `troupe:",secret"`
	}
	const want uint64 = 0x2749018a8848f8fe
	at, names, slots := time.Unix(1e9, 5), map[string]float64{"a": 0, "b": 1.5}, [2]*card{1: {}}
	if got, _ := sumOf(t, doc{-1, []card{{1}, {2}}, slots, names, at, []byte("x")}); got != want {
		t.Errorf("got %#x", got)
	}
	if got, _ := sumOf(t, later{[]string{}, []byte("x"), at.In(time.FixedZone("", 3600)), names, slots, []card{{2}, {1}}, -1, 7}); got != want {
		t.Errorf("after changes that do not count: got %#x", got)
	}
}

func TestSumOfACycle(t *testing.T) {
	type ring struct {
		Left, Right *ring `troupe:",secret"`
	}
	r := new(ring)
	r.Left, r.Right = r, r
	if _, ok := sumOf(t, *r); ok {
		t.Error("a cycle has a sum")
	}
}
