// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"runtime"

	"github.com/troupe-go/troupe/internal/proctest"
)

// Usage is what a process holds after a garbage collection (I15).
type Usage struct {
	Goroutines int   `json:"goroutines"`
	Files      int   `json:"files"`
	HeapBytes  int64 `json:"heap_bytes"`
}

// OwnUsage returns the usage of this process.
func OwnUsage() (Usage, error) {
	runtime.GC()
	runtime.GC() // frees what the first collection has finalized, and empties the pools
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	files, err := os.ReadDir("/proc/self/fd")
	return Usage{runtime.NumGoroutine(), len(files), int64(m.HeapAlloc)}, err
}

// ServeUsage is the handler of a node's route "GET /usage".
func ServeUsage(w http.ResponseWriter, _ *http.Request) {
	u, err := OwnUsage()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_ = json.NewEncoder(w).Encode(u) // ReadUsage reports a failure
}

// ReadUsage returns the usage of the node whose HTTP server is at addr. It leaves no connection open.
func ReadUsage(addr string) (u Usage, err error) {
	err = proctest.RequestJSON(context.Background(), http.MethodGet, addr+"/usage", &u)
	return u, err
}
