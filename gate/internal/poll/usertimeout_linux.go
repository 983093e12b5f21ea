// SPDX-License-Identifier: MIT

package poll

import (
	"syscall"
	"time"
)

// tcpUserTimeout is TCP_USER_TIMEOUT of <linux/tcp.h>, which package syscall
// does not have.
const tcpUserTimeout = 0x12

// SetUserTimeout makes the kernel drop a connection whose peer has not
// acknowledged or accepted data for d. Without it, a connection to an
// unreachable peer lasts about 15 minutes. Multipath TCP lacks the option: such
// a connection ends after Timeouts.Idle, and the kernel releases it about 100 s
// later.
func SetUserTimeout(raw syscall.RawConn, d time.Duration) {
	if d <= 0 {
		return
	}
	_ = raw.Control(func(fd uintptr) { giveUpAfter(int(fd), d) })
}

func giveUpAfter(fd int, d time.Duration) {
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, tcpUserTimeout, int(d.Milliseconds()))
}
