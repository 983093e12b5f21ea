// SPDX-License-Identifier: MIT

package client

import "syscall"

// tcpNotSentLowat is TCP_NOTSENT_LOWAT of <linux/tcp.h>, which package syscall does not have.
const tcpNotSentLowat = 25

// limitUnsent limits the bytes that wait in a socket's buffer, without limiting those in transit. Otherwise
// Linux blocks a write until a third of several MB is sent, which exceeds writeTimeout while the gate delays the client.
func limitUnsent(_, _ string, raw syscall.RawConn) error {
	return raw.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpNotSentLowat, 2*writeBytes) // the connection also works without it
	})
}
