// SPDX-License-Identifier: MIT

// Package turnstile holds messages up before their handlers, for the moment in which package
// hotfix exchanges functions: those that changed together begin together. There is one for the
// process, as there is one code.
package turnstile

import "sync/atomic"

var (
	// shut is nil except around a change of code. It points to a nil channel while turns are
	// counted but not held.
	shut    atomic.Pointer[chan struct{}]
	running atomic.Int64
)

// Shut reports whether a turn has to Enter. It costs a load.
func Shut() bool { return shut.Load() != nil }

// Enter counts a turn as running until Leave. If mayWait is set, it first waits while the
// turnstile is closed.
func Enter(mayWait bool) {
	// Counting comes first, so that the caller of Close sees this turn or this turn sees Close.
	for running.Add(1); mayWait && closed(); running.Add(1) {
		running.Add(-1)
		Wait()
	}
}

// Leave ends a turn that has entered.
func Leave() { running.Add(-1) }

// Running returns how many turns have entered and not left. It does not include turns that began
// before Count or Close.
func Running() int { return int(running.Load()) }

func closed() bool {
	until := shut.Load()
	return until != nil && *until != nil
}

// Wait returns when the turnstile is open. Profiles show who stands here by its name.
//
//go:noinline
func Wait() {
	if until := shut.Load(); until != nil && *until != nil {
		<-*until
	}
}

// Count makes turns Enter without holding them. Close must follow.
func Count() { shut.Store(new(chan struct{})) }

// Close shuts the turnstile until open is called. One at a time may do that.
func Close() (open func()) {
	until := make(chan struct{})
	shut.Store(&until)
	return func() {
		if shut.CompareAndSwap(&until, nil) {
			close(until)
		}
	}
}
