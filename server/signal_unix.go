// SPDX-License-Identifier: MIT

//go:build unix

package server

import (
	"os"
	"os/signal"
	"syscall"
)

// ignoreSignals keeps a closed output and the terminal's job control from ending or suspending the
// process. It delivers SIGPIPE and SIGTSTP to c until release is called.
func ignoreSignals(c chan<- os.Signal) (release func()) {
	signal.Notify(c, syscall.SIGPIPE, syscall.SIGTSTP)
	// With a handler, the kernel would restart the terminal I/O and raise these signals again.
	signal.Ignore(syscall.SIGTTIN, syscall.SIGTTOU)
	return func() { signal.Stop(c) }
}
