// SPDX-License-Identifier: MIT

package gate

import (
	"syscall"
	"time"
)

// tcpUserTimeout is TCP_USER_TIMEOUT of <linux/tcp.h>, which package syscall
// does not have.
const tcpUserTimeout = 0x12

// setUserTimeout makes the kernel give up a connection whose peer does not
// acknowledge data for d, or takes none. Without it a peer behind a black hole lingers for
// about 15 minutes. For a client that uses Multipath TCP the kernel has no such option: its
// connection ends with Timeouts.Idle, and the kernel forgets it some 100 s later.
func setUserTimeout(raw syscall.RawConn, d time.Duration) {
	if d <= 0 {
		return
	}
	_ = raw.Control(func(fd uintptr) { giveUpAfter(int(fd), d) })
}

func giveUpAfter(fd int, d time.Duration) {
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, tcpUserTimeout, int(d.Milliseconds()))
}
