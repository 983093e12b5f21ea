// SPDX-License-Identifier: MIT

package shadow_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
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

	Spent  map[string]int     `orm:"-"`
	Recent []int              `orm:"-"`
	ByID   map[int]*imageItem `orm:"-"`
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
		d.Spent, d.Recent, d.ByID = map[string]int{}, []int{0}, map[int]*imageItem{0: item()}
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
		func() { d.Spent[string(rune('a'+key))]++ },
		func() { d.Recent[0]++; d.Recent = append(d.Recent, key) },
		func() { d.ByID[0].ID++; d.ByID[1+key] = d.Bag[i] },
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

type imageNode struct {
	count int
	next  *imageNode
	all   map[*imageNode]any
}

type imageService struct {
	mu    sync.Mutex
	calls map[string]int
}

type unstoredDoc struct {
	Slots []struct {
		Level int
		Notes []string `orm:"-"`
	}
	ring *imageNode   `orm:"-"`
	self *unstoredDoc `orm:"-"`

	Service  *imageService   `orm:"-"`
	Services []*imageService `orm:"-"`
	Counter  *atomic.Int64   `orm:"-"`
	Log      *bytes.Buffer   `orm:"-"`
	Any      any             `orm:"-"`
}

func captureUnstored(t *testing.T, d *unstoredDoc) *shadow.Image {
	plan, err := shadow.Compile(reflect.TypeFor[unstoredDoc](), func(string) []byte { return nil })
	require.NoError(t, err)
	image := plan.Capture(unsafe.Pointer(d))
	require.NotNil(t, image)
	return image
}

func TestImageOfUnstoredFields(t *testing.T) {
	d := &unstoredDoc{ring: new(imageNode)}
	d.Slots = slices.Grow(d.Slots, 1)[:1]
	d.Slots[0].Notes, d.self = []string{"before"}, d
	all, last := map[*imageNode]any{}, d.ring
	for range 3000 { // longer than a stored chain may be
		last.next = &imageNode{all: all}
		last = last.next
	}
	last.next, all[last] = d.ring, "last"
	image := captureUnstored(t, d)
	d.Slots[0].Notes[0], last.count, last.next, all[last], all[d.ring] = "after", 1, nil, 1, 2
	image.Restore()
	require.Equal(t, "before", d.Slots[0].Notes[0])
	require.True(t, last.count == 0 && last.next == d.ring && len(all) == 1 && all[last] == "last")
}

// Other goroutines may change a service during a transaction, and a rollback must not undo that.
func TestImageLeavesServicesAlone(t *testing.T) {
	service, behindInterface := &imageService{calls: map[string]int{}}, map[string]int{}
	d := &unstoredDoc{Service: service, Services: []*imageService{service}, Counter: new(atomic.Int64), Log: new(bytes.Buffer), Any: behindInterface}
	image := captureUnstored(t, d)
	service.mu.Lock()
	defer service.mu.Unlock()
	service.calls["a"], behindInterface["a"], d.Services[0], d.Service = 1, 1, nil, nil
	d.Counter.Add(1)
	d.Log.WriteString("a")
	image.Restore()
	require.True(t, d.Service == service && d.Services[0] == service)
	require.False(t, service.mu.TryLock())
	require.Equal(t, []int{1, 1, 1, 1}, []int{service.calls["a"], behindInterface["a"], int(d.Counter.Load()), d.Log.Len()})
}

// Several documents share a map, and a lock for it.
func TestImageLeavesGuardedFieldsAlone(t *testing.T) {
	type guarded struct {
		Bag    []int
		Mu     *sync.RWMutex  `orm:"-"`
		Online map[string]int `orm:"-"`
	}
	plan, err := shadow.Compile(reflect.TypeFor[guarded](), func(string) []byte { return nil })
	require.NoError(t, err)
	d := &guarded{Bag: []int{1}, Mu: new(sync.RWMutex), Online: map[string]int{}}
	image := plan.Capture(unsafe.Pointer(d))
	d.Bag[0], d.Online["bob"] = 2, 1
	image.Restore()
	require.Equal(t, []int{1, 1}, []int{d.Bag[0], d.Online["bob"]})
}

// Each image has the memory of the earlier ones, and a second image is in use meanwhile.
func TestBorrowedImageUndoesRandomChanges(t *testing.T) {
	plan, err := shadow.Compile(reflect.TypeFor[imageDoc](), func(string) []byte { return nil })
	require.NoError(t, err)
	for seed := range uint64(300) {
		r, d := rand.New(rand.NewPCG(seed, 0)), new(imageDoc)
		change := func(limit int) (state string) {
			for range r.IntN(limit) {
				mutate(r, d)
			}
			data, err := json.Marshal(d)
			require.NoError(t, err)
			return string(data)
		}
		wantOuter, outer := change(400), plan.Borrow(unsafe.Pointer(d))
		wantInner, inner := change(20), plan.Borrow(unsafe.Pointer(d))
		change(20)
		inner.Restore()
		require.Equal(t, wantInner, change(1), "seed %d", seed)
		plan.Return(inner)
		outer.Restore()
		require.Equal(t, wantOuter, change(1), "seed %d", seed)
		plan.Return(outer)
	}
}

func TestBorrowedImageStaysWithinItsBudget(t *testing.T) {
	plan, err := shadow.Compile(reflect.TypeFor[imageDoc](), func(string) []byte { return nil })
	require.NoError(t, err)
	d := new(imageDoc)
	for range 1000 {
		d.Bag = append(d.Bag, &imageItem{Tags: []string{"a"}})
	}
	// The race detector makes the pool drop some images, so the bound allows for new ones.
	allocations := testing.AllocsPerRun(50, func() { plan.Return(plan.Borrow(unsafe.Pointer(d))) })
	require.Less(t, allocations, 100.0)
}
