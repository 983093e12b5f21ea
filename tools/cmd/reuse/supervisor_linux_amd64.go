// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// These types are seccomp_data, seccomp_notif and seccomp_notif_resp of linux/seccomp.h.
type (
	systemCall struct {
		number, architecture uint32
		_                    uint64
		args                 [6]uint64
	}
	notification struct {
		id     uint64
		thread uint32
		_      uint32
		call   systemCall
	}
	response struct {
		id    uint64
		_     int64
		_     int32
		flags uint32
	}
)

// A fileCall has the positions of a system call's arguments.
type fileCall struct {
	operation             operation
	dirfd, path, openFlag int
}

const absent = -1

var fileCalls = map[uint32]fileCall{
	unix.SYS_OPEN:       {read, absent, 0, 1},
	unix.SYS_OPENAT:     {read, 0, 1, 2},
	unix.SYS_OPENAT2:    {read, 0, 1, absent},
	unix.SYS_LINK:       {read, absent, 0, absent},
	unix.SYS_LINKAT:     {read, 0, 1, absent},
	unix.SYS_STAT:       {stat, absent, 0, absent},
	unix.SYS_LSTAT:      {stat, absent, 0, absent},
	unix.SYS_NEWFSTATAT: {stat, 0, 1, absent},
	unix.SYS_STATX:      {stat, 0, 1, absent},
	unix.SYS_ACCESS:     {stat, absent, 0, absent},
	unix.SYS_FACCESSAT:  {stat, 0, 1, absent},
	unix.SYS_FACCESSAT2: {stat, 0, 1, absent},
	unix.SYS_CHDIR:      {stat, absent, 0, absent},
	unix.SYS_MKDIR:      {makeFolder, absent, 0, absent},
	unix.SYS_MKDIRAT:    {makeFolder, 0, 1, absent},
	unix.SYS_GETDENTS64: {list, 0, absent, absent},
	unix.SYS_EXECVE:     {execute, absent, 0, absent},
	unix.SYS_EXECVEAT:   {execute, 0, 1, absent},
}

// A supervisor observes the system calls of the traced processes, and lets each one continue.
type supervisor struct {
	listener int
	observe  func(access)
	programs map[uint32]string // by thread
	gap      error             // the first access that could not be observed
	buffer   [unix.PathMax]byte
}

// linger is how long processes are served after the command has exited. After that, their file operations fail.
const linger = 3 * time.Second

// serve returns when the last traced process has ended, or linger after exited is closed.
func (s *supervisor) serve(exited <-chan struct{}) error {
	// The supervisor then runs on the CPU of the waiting process. Linux before 6.6 refuses the flag, and is only slower.
	_ = unix.IoctlSetInt(s.listener, unix.SECCOMP_IOCTL_NOTIF_SET_FLAGS, unix.SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP)
	var deadline time.Time
	for deadline.IsZero() || time.Now().Before(deadline) {
		select {
		case <-exited:
			exited = nil
			deadline = time.Now().Add(linger)
		default:
		}
		const timeoutMillis = 500
		ready := []unix.PollFd{{Fd: int32(s.listener), Events: unix.POLLIN}}
		_, err := unix.Poll(ready, timeoutMillis)
		switch {
		case ready[0].Revents&unix.POLLIN != 0:
			err = s.handle()
		case ready[0].Revents&unix.POLLHUP != 0:
			return nil
		}
		// ENOENT means that a signal has interrupted the process.
		if err != nil && !errors.Is(err, unix.EINTR) && !errors.Is(err, unix.ENOENT) {
			return fmt.Errorf("serve the seccomp listener: %w", err)
		}
	}
	return nil
}

func (s *supervisor) handle() error {
	var n notification
	if err := s.ioctl(unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&n)); err != nil {
		return err
	}
	err := s.inspect(n)
	// After these errors the call accesses no file: its process has been killed, or its arguments are invalid.
	harmless := errors.Is(err, unix.ESRCH) || errors.Is(err, unix.ENOENT) || errors.Is(err, unix.EFAULT)
	if !harmless && s.gap == nil {
		s.gap = err
	}
	proceed := response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	return s.ioctl(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&proceed))
}

func (s *supervisor) ioctl(request uintptr, argument unsafe.Pointer) error {
	for {
		switch _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(s.listener), request, uintptr(argument)); errno {
		case 0:
			return nil
		case unix.EINTR:
		default:
			return errno
		}
	}
}

func (s *supervisor) inspect(n notification) error {
	if n.call.architecture != unix.AUDIT_ARCH_X86_64 {
		return errors.New("32-bit programs cannot be traced")
	}
	call := fileCalls[n.call.number]
	program, err := s.program(n.thread)
	if err != nil {
		return err
	}
	path, err := s.path(n, call)
	if err != nil || path == "" {
		return err
	}
	op := call.operation
	if call.openFlag != absent && n.call.args[call.openFlag]&unix.O_TRUNC != 0 {
		op = write
	}
	if op == execute {
		delete(s.programs, n.thread)
	}
	s.observe(access{op, path, program})
	return nil
}

// program returns the file name of a thread's program. The program is an input too: the kernel starts
// the interpreter of a script without a system call.
func (s *supervisor) program(thread uint32) (string, error) {
	if name, known := s.programs[thread]; known {
		return name, nil
	}
	path, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", thread))
	if err != nil {
		return "", err
	}
	s.observe(access{operation: execute, path: path})
	s.programs[thread] = filepath.Base(path)
	return s.programs[thread], nil
}

// path returns the absolute path that a call accesses. It is empty if the call is about an open file.
func (s *supervisor) path(n notification, call fileCall) (path string, err error) {
	if call.path != absent {
		path, err = s.readString(n.thread, uintptr(n.call.args[call.path]))
		if err != nil || path == "" || filepath.IsAbs(path) {
			return path, err
		}
	}
	link := fmt.Sprintf("/proc/%d/cwd", n.thread)
	if call.dirfd != absent {
		if fd := int32(n.call.args[call.dirfd]); fd != unix.AT_FDCWD {
			link = fmt.Sprintf("/proc/%d/fd/%d", n.thread, fd)
		}
	}
	dir, err := os.Readlink(link)
	return dir + "/" + path, err // not cleaned, because ".." can follow a symbolic link
}

// readString reads a C string from a process. It reads page by page, because the next page may not be mapped.
func (s *supervisor) readString(thread uint32, address uintptr) (string, error) {
	const pageSize = 4096
	for length := 0; length < len(s.buffer); {
		next := address + uintptr(length)
		size := min(len(s.buffer)-length, int(pageSize-next%pageSize))
		local := []unix.Iovec{{Base: &s.buffer[length], Len: uint64(size)}}
		if _, err := unix.ProcessVMReadv(int(thread), local, []unix.RemoteIovec{{Base: next, Len: size}}, 0); err != nil {
			return "", fmt.Errorf("read a path from process %d: %w", thread, err)
		}
		length += size
		if end := bytes.IndexByte(s.buffer[:length], 0); end >= 0 {
			return string(s.buffer[:end]), nil
		}
	}
	return "", nil // the kernel refuses such a long path
}
