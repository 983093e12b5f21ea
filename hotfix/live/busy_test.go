// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo && !race

package live

import (
	"runtime"
	"sync/atomic"
	"testing"
	"unsafe"
)

// The race detector gives every function a call at its begin, and so a frame: then a loop keeps
// nobody from its first bytes.

//go:noinline
func spins(stop *atomic.Bool) (n int) {
	for !stop.Load() {
		n++
	}
	return min(n, 1) // which keeps the loop from the first bytes
}

//go:noinline
func newSpins(*atomic.Bool) int { return 2 }

// TestBusy: a function in which somebody always stands is called by way of its trap: right, and
// slow until he has gone.
func TestBusy(t *testing.T) {
	if err := Check(); err != nil {
		t.Skip(err)
	}
	at := func(f func(*atomic.Bool) int) uintptr { return **(**uintptr)(unsafe.Pointer(&f)) }
	var stop, stopped atomic.Bool
	stopped.Store(true)
	begun, ended := make(chan bool), make(chan int)
	go func() {
		close(begun)
		ended <- spins(&stop)
	}()
	<-begun
	for inOld := false; !inOld; { // until it is there
		for _, g := range profile() {
			for _, pc := range g.Stack() {
				f := runtime.FuncForPC(pc)
				inOld = inOld || f != nil && f.Entry() == at(spins)
			}
		}
	}
	mu.Lock()
	defer mu.Unlock()
	if err := begin(); err != nil {
		t.Fatal(err)
	}
	p, err := placeAt(at(spins))
	if err != nil {
		t.Fatal(err)
	}
	if err := lead(map[*place]uintptr{p: at(newSpins)}); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		before := Traps()
		if left, err := settle(); left != 1 || err != nil {
			t.Fatalf("%d functions are slow, want 1: %v", left, err)
		}
		if got := spins(&stopped); got != 2 || Traps() != before+1 {
			t.Errorf("%d after %d traps, want the new code after one", got, Traps()-before)
		}
	}
	stop.Store(true)
	if got := <-ended; got != 1 {
		t.Errorf("who was in old code has got %d", got)
	}
	for left := 1; left > 0; {
		if left, err = settle(); err != nil {
			t.Fatal(err)
		}
	}
	before := Traps()
	if got := spins(&stopped); got != 2 || Traps() != before {
		t.Errorf("%d, %d traps", got, Traps()-before)
	}
	if err := restore([]*place{p}); err != nil {
		t.Fatal(err)
	}
	if got := spins(&stopped); got != 0 {
		t.Errorf("undone: %d", got)
	}
}
