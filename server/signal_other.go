// SPDX-License-Identifier: MIT

//go:build !unix

package server

import "os"

// ignoreSignals does nothing: this system has no SIGPIPE and no job control.
func ignoreSignals(chan<- os.Signal) (release func()) { return func() {} }
