// SPDX-License-Identifier: MIT

package main

import (
	"os"
	"os/signal"
	"runtime/pprof"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// profileVariable names a file for the CPU profile of troupe's server during the measurement.
const profileVariable = "TROUPE_BENCH_PROFILE"

// toggleProfile makes troupe's server start or end its profile, if the user has asked for one.
func (w *world) toggleProfile() {
	if server, ok := w.server.(troupeServer); ok && server.profile != "" {
		w.processes.Process(serverLog).Signal(syscall.SIGUSR1)
		time.Sleep(500 * time.Millisecond) // pprof needs 200 ms to end a profile
	}
}

// profileOnRequest is the server's side of toggleProfile.
func profileOnRequest(path string) {
	requests := make(chan os.Signal, 1)
	signal.Notify(requests, syscall.SIGUSR1)
	<-requests
	file, err := os.Create(path)
	compare.Must(err)
	compare.Must(pprof.StartCPUProfile(file))
	<-requests
	pprof.StopCPUProfile()
	compare.Must(file.Close())
}
