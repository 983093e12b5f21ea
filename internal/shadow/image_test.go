// SPDX-License-Identifier: MIT

package shadow_test

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/shadow"
)

type imageItem struct {
	ID    int
	Tags  []string
	Cache int `orm:"-"`
	Next  *imageItem
}

type imageDoc struct {
	Gold   int64
	Name   string
	Blob   []byte
	Worn   *imageItem
	Bag    []*imageItem
	Shelf  []imageItem
	Slots  [2]*imageItem
	Counts map[int32]int32
	Stash  map[string]imageItem
	Groups map[int]map[int]*imageItem
}

func captureDoc(t *testing.T, d *imageDoc) *shadow.Image {
	plan, err := shadow.Compile(reflect.TypeFor[imageDoc](), func(string) []byte { return nil })
	require.NoError(t, err)
	return plan.Capture(unsafe.Pointer(d))
}

// mutate changes d in one of the ways in which handlers do, including those that create aliases.
func mutate(r *rand.Rand, d *imageDoc) {
	item := func() *imageItem { return &imageItem{ID: r.IntN(1000), Tags: []string{"a", "b"}, Cache: r.IntN(9)} }
	if len(d.Bag) == 0 || len(d.Shelf) == 0 || d.Counts == nil {
		d.Bag, d.Shelf = append(d.Bag, item()), append(d.Shelf, *item())
		d.Counts, d.Stash, d.Groups = map[int32]int32{}, map[string]imageItem{}, map[int]map[int]*imageItem{0: {}}
	}
	i, j, key := r.IntN(len(d.Bag)), r.IntN(len(d.Shelf)), r.IntN(3)
	changes := []func(){
		func() { d.Gold++; d.Name += "x" },
		func() { d.Blob = append(d.Blob, 1); d.Blob[0]++ },
		func() { d.Worn = d.Bag[i] },
		func() { d.Slots[0], d.Slots[1] = d.Slots[1], item() },
		func() { d.Bag, d.Shelf = append(d.Bag, item()), append(d.Shelf, *item()) },
		func() { d.Bag = append(d.Bag[:i], d.Bag[i+1:]...) },
		func() { d.Shelf = slices.Delete(d.Shelf, j, j+1) },
		func() { slices.Reverse(d.Bag); slices.Reverse(d.Shelf) },
		func() { d.Bag[i].ID++; d.Bag[i].Cache++; d.Bag[i].Next = item() },
		func() { d.Shelf[j].Tags[0] += "y" },
		func() { d.Counts[int32(key)]++ },
		func() { delete(d.Counts, int32(key)); d.Counts[int32(key+1)] = 1 },
		func() { d.Stash[string(rune('a'+key))] = d.Shelf[j] },
		func() { d.Groups[0][key] = d.Bag[i] },
		func() { clear(d.Groups[0]); d.Groups[1+key] = nil },
		func() { d.Counts = nil },
	}
	changes[r.IntN(len(changes))]()
}

func TestImageUndoesRandomChanges(t *testing.T) {
	for seed := range uint64(500) {
		r, d := rand.New(rand.NewPCG(seed, 0)), new(imageDoc)
		for range r.IntN(40) {
			mutate(r, d)
		}
		want, err := json.Marshal(d)
		require.NoError(t, err)
		worn, bag, image := d.Worn, slices.Clone(d.Bag), captureDoc(t, d)
		for range r.IntN(20) {
			mutate(r, d)
		}
		image.Restore()
		got, err := json.Marshal(d)
		require.NoError(t, err)
		require.Equal(t, string(want), string(got), "seed %d", seed)
		require.True(t, d.Worn == worn && slices.Equal(d.Bag, bag), "seed %d: pointers have changed", seed)
	}
}

// The race detector reports a write to the shared values.
func TestImageDoesNotWriteSharedMemory(t *testing.T) {
	template, other, prices := &imageItem{ID: 1}, &imageItem{ID: 2}, map[int32]int32{1: 2}
	var actors sync.WaitGroup
	for range 2 {
		d := &imageDoc{Worn: template, Counts: prices}
		image := captureDoc(t, d)
		actors.Go(func() {
			d.Worn, d.Counts = other, nil
			image.Restore()
		})
	}
	actors.Wait()
	require.Equal(t, []int{1, 2}, []int{template.ID, other.ID})
}

func TestImageOfACycle(t *testing.T) {
	item := new(imageItem)
	item.Next = item
	require.Nil(t, captureDoc(t, &imageDoc{Bag: []*imageItem{item, item}}))
}
