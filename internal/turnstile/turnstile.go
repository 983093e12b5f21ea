// SPDX-License-Identifier: MIT

// Package turnstile holds messages up before their handlers, for the moment in which package
// hotfix exchanges functions: those that changed together begin together. There is one for the
// process, as there is one code.
package turnstile

import "sync/atomic"

var shut atomic.Pointer[chan struct{}]

// Shut reports whether messages have to Wait. It costs a load.
func Shut() bool { return shut.Load() != nil }

// Wait returns when the turnstile is open. Profiles show who stands here by its name.
//
//go:noinline
func Wait() {
	if until := shut.Load(); until != nil {
		<-*until
	}
}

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
