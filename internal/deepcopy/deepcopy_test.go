// SPDX-License-Identifier: MIT

package deepcopy

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math"
	"net"
	"net/netip"
	"os"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unique"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
	"pgregory.net/rapid"

	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
)

func planOf[T any]() *Plan {
	return new(Cache).For(reflect.TypeFor[T](), reflect.TypeFor[Plan]().PkgPath())
}

func copyOf[T any](value T) T {
	if p := planOf[T](); p != nil {
		p.Detach(unsafe.Pointer(&value))
	}
	return value
}

// collectAddresses adds the targets of all pointers, slices and maps that v leads to.
func collectAddresses(v reflect.Value, addresses map[unsafe.Pointer]bool) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.Kind() == reflect.Pointer && !v.IsNil() {
			addresses[v.UnsafePointer()] = true
		}
		collectAddresses(v.Elem(), addresses)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Cap() > 0 {
			addresses[v.UnsafePointer()] = true
		}
		for i := range v.Len() {
			collectAddresses(v.Index(i), addresses)
		}
	case reflect.Map:
		if !v.IsNil() {
			addresses[v.UnsafePointer()] = true
		}
		for entries := v.MapRange(); entries.Next(); {
			collectAddresses(entries.Value(), addresses)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			collectAddresses(v.Field(i), addresses)
		}
	}
}

func requireDeepCopy[T any](t require.TestingT, value T) {
	copied := copyOf(value)
	require.Equal(t, value, copied)
	old, fresh := make(map[unsafe.Pointer]bool), make(map[unsafe.Pointer]bool)
	collectAddresses(reflect.ValueOf(value), old)
	collectAddresses(reflect.ValueOf(copied), fresh)
	for address := range fresh {
		require.False(t, old[address], "the copy of a %T shares memory", value)
	}
}

type itemID int32

type item struct {
	Name   string
	Level  *int16
	Place  *[3]float32
	Runes  []itemID
	Traits map[string]string
}

type inventory struct {
	Icon    []byte
	Counts  map[itemID]int64
	Seen    map[string]bool
	Odds    map[uint64]float32
	Small   map[int8]int16
	Items   map[int64]item
	Worn    [2]*item
	Pages   [][]item
	Nested  map[string]map[int][]string
	Pointer **[]int
}

func TestCopyIsEqualAndSharesNothing(t *testing.T) {
	inventories := rapid.Make[inventory]()
	rapid.Check(t, func(t *rapid.T) { requireDeepCopy(t, inventories.Draw(t, "inventory")) })
}

type event interface{ isEvent() }

type gift struct{ Items map[string]int }

func (*gift) isEvent() {}

type loot struct {
	items map[string]int
	next  *loot
}

type cached struct {
	Items []int
	index map[int]int `orm:"-"`
	ready chan int    `troupe:"-"`
}

func (*cached) Reset() {}

type failure struct{ Codes []int }

func (*failure) Error() string { return "failure" }

func TestCopyOfTypesWithoutAnEncoding(t *testing.T) {
	items := map[string]int{"sword": 1}
	requireDeepCopy(t, []any{nil, 1, "text", items, &gift{items}, gift{items}, []any{[1]map[string]int{items}}, (*gift)(nil)})
	requireDeepCopy(t, map[string]event{"gift": &gift{items}, "none": nil})
	requireDeepCopy(t, &loot{items, &loot{items: items}})
	requireDeepCopy(t, &cached{Items: []int{1}, index: map[int]int{1: 0}, ready: make(chan int)})
	requireDeepCopy(t, &failure{[]int{1}}) // only an interface makes it an error
	requireDeepCopy(t, make([]int, 0, 8))
	requireDeepCopy(t, make([]string, 1, 8))
	assert.Len(t, copyOf(map[float64][]int{math.NaN(): {1}}), 1)
}

func TestTaggedFieldsOfOtherPackagesAreData(t *testing.T) {
	original := &cached{Items: []int{1}, index: map[int]int{1: 0}}
	copied := original
	new(Cache).For(reflect.TypeOf(copied), "game").Detach(unsafe.Pointer(&copied))
	clear(original.Items)
	clear(original.index)
	assert.Equal(t, &cached{Items: []int{1}, index: map[int]int{1: 0}}, copied)
}

func TestClonedMapsCanGrow(t *testing.T) {
	type name string
	counts, names := copyOf(map[itemID]float64{-1: -1}), copyOf(map[name]name{"": ""})
	for i := range 5000 {
		text := name(strings.Repeat("x", i%100) + string(rune(i)))
		counts[itemID(i)], names[text] = float64(i), text
	}
	counts, names = copyOf(counts), copyOf(names)
	runtime.GC()
	for i := range 5000 {
		text := name(strings.Repeat("x", i%100) + string(rune(i)))
		require.Equal(t, float64(i), counts[itemID(i)])
		require.Equal(t, text, names[text])
	}
	assert.Equal(t, -1.0, counts[-1])
}

func TestCopyOfACycleIsACycle(t *testing.T) {
	ring := &loot{next: &loot{}}
	ring.next.next = ring
	copied := copyOf(ring)
	assert.NotSame(t, ring, copied)
	assert.NotSame(t, ring.next, copied.next)
	assert.Same(t, copied, copied.next.next)

	entries := map[string]any{}
	entries["self"] = entries
	copiedEntries := copyOf(entries)
	copiedEntries["new"] = 1
	assert.Equal(t, 1, len(entries))
	assert.Equal(t, 2, len(copiedEntries["self"].(map[string]any)))

	type tree []tree
	list := make(tree, 1)
	list[0] = list
	copiedList := copyOf(list)
	assert.True(t, &copiedList[0] != &list[0] && &copiedList[0] == &copiedList[0][0])
}

type wrappedBag struct {
	*openpb.Bag
	Notes []string
}

func TestCopyOfProtobufMessages(t *testing.T) {
	newBag := func() *openpb.Bag {
		return &openpb.Bag{Counts: map[string]int32{"gold": 1}, Best: &openpb.Item{Sort: &openpb.Item_Gem{Gem: &openpb.Item{Id: 2}}}}
	}
	encoded, err := proto.Marshal(newBag())
	require.NoError(t, err)
	opaque, dynamic := new(opaquepb.Bag), dynamicpb.NewMessage(newBag().ProtoReflect().Descriptor())
	require.NoError(t, errors.Join(proto.Unmarshal(encoded, opaque), proto.Unmarshal(encoded, dynamic)))
	for _, original := range []proto.Message{newBag(), opaque, dynamic} {
		want, copied := proto.Clone(original), copyOf(original)
		m := original.ProtoReflect()
		proto.Reset(m.Mutable(m.Descriptor().Fields().ByName("best")).Message().Interface())
		assert.True(t, proto.Equal(want, copied), "%T", original)
	}

	wrapped, byValue := &wrappedBag{newBag(), []string{"note"}}, make([]openpb.Bag, 1)
	proto.Merge(&byValue[0], newBag())
	copiedWrapper, copiedValues := copyOf(wrapped), copyOf(byValue)
	clear(wrapped.Counts)
	clear(wrapped.Notes)
	clear(byValue[0].Counts)
	assert.True(t, proto.Equal(newBag(), copiedWrapper.Bag))
	assert.Equal(t, []string{"note"}, copiedWrapper.Notes)
	assert.True(t, proto.Equal(newBag(), &copiedValues[0]))
	assert.Nil(t, copyOf((*openpb.Bag)(nil)))

	cycle := new(openpb.Item)
	cycle.Sort = &openpb.Item_Gem{Gem: cycle}
	assert.True(t, copyOf(cycle) == cycle)
}

type recorder struct{ lines []string }

func (r *recorder) Record(line string) { r.lines = append(r.lines, line) }

func TestObjectsKeepTheirIdentity(t *testing.T) {
	type guarded struct {
		Mutex *sync.Mutex
		Items map[string]int
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, object := range []any{
		make(chan int), ctx, errors.New("sentinel"), &failure{}, time.Now(), time.Local, reflect.TypeFor[item](), slog.Default(), os.Stdout,
		netip.MustParseAddr("::1"), unique.Make("name"), new(bytes.Buffer), new(sync.WaitGroup), new(atomic.Int64), new(recorder),
		&guarded{}, &struct{ id int }{}, &struct{ Done chan int }{}, &struct{ Conn net.Conn }{}, &struct{ File *os.File }{},
		&struct{ Text strings.Builder }{}, &struct{ Calls [1]atomic.Int32 }{},
	} {
		assert.True(t, object == copyOf(object), "%T", object)
	}
	assert.Nil(t, planOf[guarded]())
	assert.Nil(t, planOf[[]atomic.Int64]())
	assert.Nil(t, planOf[slog.Value]())

	key := new(item)
	assert.Equal(t, 1, copyOf(map[*item]int{key: 1})[key])
}

func TestTypesWithoutReferencesHaveNoPlan(t *testing.T) {
	assert.Nil(t, planOf[struct {
		ID    int64
		Name  string
		Place [2]struct{ X float32 }
		At    time.Time
		Err   error
		Done  func()
	}]())
}

func TestAllocationBudget(t *testing.T) {
	value := struct {
		Icon  []byte
		Runes []itemID
		Level *int
	}{make([]byte, 100), make([]itemID, 100), new(int)}
	p := new(Cache).For(reflect.TypeOf(value), "")
	assert.Equal(t, 3.0, testing.AllocsPerRun(100, func() { p.Detach(unsafe.Pointer(&value)) }))
}

func BenchmarkDetach(b *testing.B) {
	counts, items := make(map[itemID]int64), make(map[int64]item)
	for i := range 100 {
		counts[itemID(i)], items[int64(i)] = 1, item{Name: "sword", Runes: []itemID{1, 2}}
	}
	for name, original := range map[string]inventory{"bytes": {Icon: make([]byte, 100)}, "counts": {Counts: counts}, "items": {Items: items}} {
		b.Run(name, func(b *testing.B) {
			p, value := planOf[inventory](), new(inventory)
			b.ReportAllocs()
			for b.Loop() {
				*value = original
				p.Detach(unsafe.Pointer(value))
			}
		})
	}
}
