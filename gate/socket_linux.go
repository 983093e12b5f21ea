// SPDX-License-Identifier: MIT

//go:build !race && (amd64 || arm64)

package gate

import (
	"syscall"
	"unsafe"
)

// readSocket and writeSocket are syscall.Read and Write for a socket that never waits. They go
// past the kernel's layer for files and do not tell Go's scheduler, which together is a
// thirtieth of what a small message costs.
func readSocket(fd int, p []byte) (int, error) { return transfer(syscall.SYS_RECVFROM, fd, p, 0) }

func writeSocket(fd int, p []byte) (int, error) {
	if len(p) > writeBatchBytes { // takes long enough for others to want the processor
		return syscall.Write(fd, p)
	}
	return transfer(syscall.SYS_SENDTO, fd, p, syscall.MSG_NOSIGNAL)
}

func transfer(call uintptr, fd int, p []byte, flags uintptr) (int, error) {
	n, _, errno := syscall.RawSyscall6(call, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(len(p)), flags|syscall.MSG_DONTWAIT, 0, 0)
	if errno != 0 {
		return -1, errno
	}
	return int(n), nil
}
