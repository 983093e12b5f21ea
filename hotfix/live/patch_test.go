// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package live

import (
	"io"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// What is replaced: a function without a look at its stack, one that jumps back to its first
// bytes, one with a frame, and one that waits.

//go:noinline
func short(n int) int { return 2*n + 1 }

//go:noinline
func loop(n int) int {
	for n&7 != 0 {
		n--
	}
	return n
}

//go:noinline
func framed(n int) int { return short(n) + len(make([]byte, n&15)) }

//go:noinline
func waits(n int) int {
	runtime.Gosched()
	return short(n)
}

//go:noinline
func newShort(n int) int { return 2*n + 2 }

//go:noinline
func newLoop(int) int { return -1 }

//go:noinline
func newFramed(n int) int { return newLoop(n) - 1 }

//go:noinline
func newWaits(n int) int {
	runtime.Gosched()
	return newLoop(n) - 2
}

func entry(f func(int) int) uintptr { return **(**uintptr)(unsafe.Pointer(&f)) }

// TestPatch changes functions back and forth while goroutines call them without a pause, the
// garbage collector runs all the time, and a profile is taken.
func TestPatch(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(1))
	if err := pprof.StartCPUProfile(io.Discard); err != nil {
		t.Log(err) // go test takes one itself
	} else {
		defer pprof.StopCPUProfile()
	}
	if err := Check(); err != nil {
		t.Skip(err)
	}
	pairs := [][2]func(int) int{{short, newShort}, {loop, newLoop}, {framed, newFramed}, {waits, newWaits}}
	want := func(fixed bool) [4]int {
		if fixed {
			return [4]int{42, -1, -2, -3}
		}
		return [4]int{41, 16, 45, 41}
	}
	now := func() [4]int { return [4]int{short(20), loop(20), framed(20), waits(20)} }
	var stop atomic.Bool
	var wrong, calls atomic.Int64
	var all sync.WaitGroup
	for range 2 * runtime.GOMAXPROCS(0) {
		all.Go(func() {
			kept := make([][]byte, 64)
			for !stop.Load() {
				for i := range 1000 {
					kept[i%len(kept)] = make([]byte, 100)
					r := now()
					a, b := want(false), want(true)
					for k := range r {
						if r[k] != a[k] && r[k] != b[k] && (k < 2 || r[k] != a[k]+1) { // framed and waits call short
							wrong.Add(1)
						}
					}
				}
				calls.Add(4000)
			}
		})
	}
	jumps, olds := make(map[*place]uintptr), []*place{}
	mu.Lock()
	defer mu.Unlock()
	if err := begin(); err != nil {
		t.Fatal(err)
	}
	for _, pair := range pairs {
		p, err := placeAt(entry(pair[0]))
		if err != nil {
			t.Fatal(err)
		}
		jumps[p], olds = entry(pair[1]), append(olds, p)
	}
	limit := 20 * time.Second
	if !testlevel.IsLong() {
		limit = time.Second
	}
	rounds, slow := 0, 0
	for begun := time.Now(); rounds < 2 || rounds < 1000 && time.Since(begun) < limit; rounds++ {
		if err := lead(jumps); err != nil {
			t.Fatal(err)
		}
		if got := now(); got != want(true) {
			t.Fatalf("round %d, fixed: %v", rounds, got)
		}
		left, err := settle()
		if err != nil {
			t.Fatal(err)
		}
		slow += left
		if got := now(); got != want(true) {
			t.Fatalf("round %d, fixed and %d slow: %v", rounds, left, got)
		}
		if err := restore(olds); err != nil {
			t.Fatal(err)
		}
		if got := now(); got != want(false) {
			t.Fatalf("round %d, undone: %v", rounds, got)
		}
	}
	stop.Store(true)
	all.Wait()
	t.Logf("%d rounds, %d of %d functions slow at first, %d calls, %d traps", rounds, slow, 4*rounds, calls.Load(), Traps())
	if wrong.Load() > 0 {
		t.Errorf("%d wrong results", wrong.Load())
	}
}
