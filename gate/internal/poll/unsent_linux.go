// SPDX-License-Identifier: MIT

package poll

import (
	"syscall"
	"unsafe"
)

// unsentRequest is SIOCOUTQNSD of <linux/sockios.h>, which package syscall does not have.
const unsentRequest = 0x894B

// Unsent returns the bytes that wait in the socket of conn, without those in transit. It returns 0 if conn is
// not an open TCP connection. It does not block.
func Unsent(conn any) (bytes int) {
	switch c := conn.(type) {
	case *polledConn:
		c.use.RLock()
		defer c.use.RUnlock()
		if c.tcp != nil {
			return Unsent(c.tcp)
		}
		return unsentOf(uintptr(c.fd))
	case syscall.Conn:
		if raw, err := c.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { bytes = unsentOf(fd) }) // it fails for a closed connection
		}
	}
	return bytes
}

func unsentOf(fd uintptr) int {
	var bytes int32
	_, _, errno := syscall.RawSyscall(syscall.SYS_IOCTL, fd, unsentRequest, uintptr(unsafe.Pointer(&bytes)))
	if errno != 0 {
		return 0
	}
	return int(bytes)
}
