// SPDX-License-Identifier: MIT

package shadow

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"strconv"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/protomsg/testpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
)

type piece struct {
	Name  string
	Count int64
	Gems  []int32
	Cache int `orm:"-"`
}

// knight is too large for the slot of a map.
type knight struct {
	Stats [20]int64
	Name  string
	Worn  *piece
}

type inventory struct {
	Gold   int64
	Name   string
	Blob   []byte
	Items  map[int64]piece
	Counts map[string]int64
	Seen   map[int32]struct{}
	Heroes map[string]knight
	Pets   map[int8]*piece
	Nested struct {
		Shelf  []piece
		Groups map[int]map[int]int
	}
	Slots  [2]*piece
	Open   *openpb.Bag   `json:"-"`
	Opaque *opaquepb.Bag `json:"-"`
}

// text describes all stored values without this package.
func (v *inventory) text(t *testing.T) string {
	plain, err := json.Marshal(v)
	require.NoError(t, err)
	for _, m := range []proto.Message{v.Open, v.Opaque} {
		plain, err = proto.MarshalOptions{Deterministic: true}.MarshalAppend(append(plain, '|'), m)
		require.NoError(t, err)
	}
	return string(plain)
}

func newInventory(size int) *inventory {
	v := &inventory{
		Blob: make([]byte, size), Items: map[int64]piece{}, Counts: map[string]int64{}, Seen: map[int32]struct{}{},
		Heroes: map[string]knight{}, Pets: map[int8]*piece{}, Open: new(openpb.Bag), Opaque: new(opaquepb.Bag),
	}
	v.Nested.Groups = map[int]map[int]int{0: {}, 1: {}}
	for i := range size {
		v.Items[int64(i)], v.Counts[strconv.Itoa(i)] = piece{Name: "sword", Gems: []int32{1, 2}}, 1
		if i%10 == 0 {
			v.Heroes[strconv.Itoa(i/10)] = knight{Worn: new(piece)}
		}
	}
	return v
}

// change makes one change, or none. Its strings have new memory.
func (v *inventory) change(r *rand.Rand) {
	id := r.IntN(len(v.Items) + 3)
	name, item := fmt.Sprint(r.IntN(len(v.Heroes)+2)), v.Items[int64(id)]
	one, pet, shelf := v.Heroes[name], v.Pets[int8(id%4)], v.Nested.Shelf
	changes := []func(){
		func() {},
		func() { v.Gold++ },
		func() { v.Name = fmt.Sprint(r.IntN(3)) },
		func() { v.Name = v.Name[:len(v.Name)/2] },
		func() { v.Blob = append(v.Blob[:len(v.Blob)*r.IntN(2)], byte(id)) },
		func() { item.Count++; v.Items[int64(id)] = item },
		func() { item.Name = fmt.Sprint(r.IntN(3)); v.Items[int64(id)] = item },
		func() { item.Gems = item.Gems[:len(item.Gems)/2]; v.Items[int64(id)] = item },
		func() { clear(item.Gems) },
		func() { delete(v.Items, int64(id)); v.Items[r.Int64N(1<<20)] = item },
		func() {
			for i := range r.Int64N(40) {
				v.Items[int64(len(v.Items))+i] = piece{}
			}
		},
		func() { v.Counts[name]++ },
		func() { v.Counts[fmt.Sprint(id)]++ },
		func() { delete(v.Counts, name) },
		func() { v.Seen[int32(id)] = struct{}{} },
		func() { clear(v.Seen) },
		func() { one.Stats[id%20]++; v.Heroes[name] = one },
		func() { one.Worn = pet; v.Heroes[name] = one },
		func() { delete(v.Heroes, name); v.Heroes[name] = knight{Name: name} },
		func() { v.Pets[int8(id%4)] = &piece{Count: int64(id)} },
		func() { v.Pets = map[int8]*piece{} },
		func() { v.Slots[id%2] = pet },
		func() {
			if pet != nil {
				pet.Count, pet.Gems = pet.Count+1, append(pet.Gems, make([]int32, id%2)...)
			}
		},
		func() { v.Nested.Shelf = append(shelf[:len(shelf)-r.IntN(len(shelf)+1)/3], item) },
		func() {
			if len(shelf) > 0 {
				shelf[id%len(shelf)].Count--
			}
		},
		func() { v.Nested.Groups[id%2][id%12]++ },
		func() { testpb.Mutate(r, v.Open.ProtoReflect(), "", "a", "bc") },
		func() { testpb.Mutate(r, v.Opaque.ProtoReflect(), "", "a", "bc") },
	}
	changes[r.IntN(len(changes))]()
}

func inventoryPlan(t testing.TB) *Plan {
	plan, err := Compile(reflect.TypeFor[inventory](), func(string) []byte { return nil })
	require.NoError(t, err)
	return plan
}

func TestMapLayoutIsKnown(t *testing.T) {
	require.True(t, knowsMapLayout(), "see testedRelease")
	require.NotNil(t, storageOf(reflect.TypeFor[map[string]knight]()))
}

// FuzzSnapshot runs turns that are kept or undone. A reader with a filter must always agree with Plan.Equal.
func FuzzSnapshot(f *testing.F) {
	for seed, size := range []uint16{0, 5, 9, 40, 40, 900} {
		f.Add(uint64(seed), size, true)
		f.Add(uint64(seed), size/4, false)
	}
	plan := inventoryPlan(f)
	f.Fuzz(func(t *testing.T, seed uint64, size uint16, readsMaps bool) {
		r, v := rand.New(rand.NewPCG(seed, 1)), newInventory(int(size%2000))
		live, filtered := unsafe.Pointer(v), unsafe.Pointer(new(inventory))
		s := plan.snapshots(0, 0, readsMaps).Take(live)
		defer s.Release()
		read := func() {
			unchanged := s.Filter(1)
			require.Equal(t, plan.Equal(live, filtered), unchanged.Equal(plan, 0, live, filtered))
			unchanged.Copy(plan, 0, filtered, live)
			unchanged.Done()
			require.True(t, plan.Equal(live, filtered))
		}
		before := v.text(t)
		for turn := range 8000 / (40 + len(v.Items)/4) {
			for range 1 + r.IntN(2) {
				if v.change(r); r.IntN(8) == 0 {
					s.Refresh()
					read()
				}
			}
			if turn%16 == 0 {
				runtime.GC() // a freed value would let a new one get its address
			}
			changed, _ := s.Compare()
			if r.IntN(4) == 0 {
				s.Undo()
				require.Equal(t, before, v.text(t), "turn %d", turn)
			} else {
				s.Keep()
				after := v.text(t)
				require.True(t, changed || after == before, "turn %d", turn)
				before = after
			}
			changed, _ = s.Compare()
			require.False(t, changed, "turn %d", turn)
			if r.IntN(2) == 0 {
				read()
			}
		}
	})
}

func TestUndoKeepsPointersAndSharedValues(t *testing.T) {
	template, v := &piece{Name: "template"}, newInventory(3)
	own := &piece{Name: "own"}
	v.Slots[0], v.Pets[1] = own, own
	s := inventoryPlan(t).Snapshots(0, 0).Take(unsafe.Pointer(v))
	own.Count, v.Slots[0] = 5, template
	s.Undo()
	require.Same(t, own, v.Slots[0])
	require.Same(t, own, v.Pets[1])
	require.Equal(t, piece{Name: "own"}, *own)
	require.Equal(t, piece{Name: "template"}, *template)
}

func TestSnapshotFindsACycle(t *testing.T) {
	type link struct{ Left, Right *link }
	plan, err := Compile(reflect.TypeFor[link](), func(string) []byte { return nil })
	require.NoError(t, err)
	v := link{Left: new(link)}
	s := plan.Snapshots(0, 0).Take(unsafe.Pointer(&v))
	v.Left.Left, v.Left.Right = v.Left, v.Left
	_, growth := s.Compare()
	require.GreaterOrEqual(t, min(growth, s.MaxBytes()), int64(Unbounded))
	s.Undo()
	require.Equal(t, link{Left: new(link)}, v)
}

func TestSnapshotBudget(t *testing.T) {
	v := newInventory(500)
	s := inventoryPlan(t).Snapshots(0, 0).Take(unsafe.Pointer(v))
	require.Zero(t, testing.AllocsPerRun(100, func() {
		v.Gold++
		v.Items[1].Gems[0]++
		s.Compare()
		s.Keep()
	}))
}
