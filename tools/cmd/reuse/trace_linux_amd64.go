// SPDX-License-Identifier: MIT

package main

// The tracer uses seccomp's user notifications, see seccomp_unotify(2). Unlike ptrace, they stop a
// process only at the selected system calls, leave its signals alone, and let a test use strace.
// They need no privileges, and child processes inherit them.

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// traceeMode is the argument with which the tracer starts this program again. A Go program cannot
// install a filter between fork and exec.
const traceeMode = "tracee"

// traceeSocket is the descriptor over which the tracee sends its listener.
const traceeSocket = 3

// checkTracing fails on old kernels, in some sandboxes, and in a process that is traced already.
func checkTracing() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	gap, err := trace([]string{self, traceeMode, probeArgument}, func(access) {})
	if err := errors.Join(err, gap); err != nil {
		return fmt.Errorf("trace file accesses: %w", err)
	}
	return nil
}

// probeArgument makes the tracee exit at once.
const probeArgument = "-probe"

// trace runs a command, and calls observe for each access, from one goroutine at a time. err is the command's
// failure. gap is not nil if accesses may have been missed, or if the command may have ended early.
func trace(command []string, observe func(access)) (gap, err error) {
	// The kernel sends Pdeathsig when the starting thread ends.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	signals := make(chan os.Signal, 4)
	for _, forwarded := range []os.Signal{unix.SIGINT, unix.SIGTERM, unix.SIGQUIT, unix.SIGHUP} {
		if !signal.Ignored(forwarded) { // as under nohup
			signal.Notify(signals, forwarded)
		}
	}
	defer signal.Stop(signals)

	cmd, listener, err := startTracee(command)
	if err != nil {
		return nil, err
	}
	defer listener.Close()
	s := &supervisor{listener: int(listener.Fd()), observe: observe, programs: map[uint32]string{}}
	exited, served := make(chan struct{}), make(chan error)
	go func() { served <- s.serve(exited) }()
	go func() {
		defer close(exited)
		err = cmd.Wait()
	}()
	for {
		select {
		case received := <-signals:
			gap = fmt.Errorf("interrupted by the signal %q", received)
			_ = cmd.Process.Signal(received) // fails only if the process has ended
		case failure := <-served:
			if failure != nil {
				_ = cmd.Process.Kill() // it would wait for the supervisor forever
			}
			<-exited
			return errors.Join(gap, s.gap), errors.Join(failure, err)
		}
	}
}

// startTracee starts a command, whose first system call then waits for a response on the listener.
func startTracee(command []string) (cmd *exec.Cmd, listener *os.File, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	sockets, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, err
	}
	ours, theirs := os.NewFile(uintptr(sockets[0]), "tracer"), os.NewFile(uintptr(sockets[1]), "tracee")
	defer ours.Close()
	cmd = attach(slices.Concat([]string{self, traceeMode}, command))
	cmd.ExtraFiles = []*os.File{theirs}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: unix.SIGKILL}
	err = cmd.Start()
	theirs.Close()
	if err != nil {
		return nil, nil, err
	}
	listener, err = receiveFile(sockets[0])
	if err != nil {
		return nil, nil, errors.Join(err, cmd.Wait())
	}
	return cmd, listener, nil
}

func receiveFile(socket int) (*os.File, error) {
	control := make([]byte, unix.CmsgSpace(4))
	_, n, _, _, err := unix.Recvmsg(socket, make([]byte, 1), control, unix.MSG_CMSG_CLOEXEC)
	if err != nil {
		return nil, err
	}
	messages, err := unix.ParseSocketControlMessage(control[:n])
	if err != nil || len(messages) == 0 {
		return nil, errors.Join(errors.New("the tracee has not started"), err)
	}
	descriptors, err := unix.ParseUnixRights(&messages[0])
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(descriptors[0]), "seccomp listener"), nil
}

// becomeTracee installs the filter, sends its listener to the tracer, and replaces this program by the command.
func becomeTracee(command []string) error {
	if command[0] == probeArgument {
		return nil
	}
	runtime.LockOSThread() // the filter applies to the calling thread
	listener, err := installFilter()
	if err != nil {
		return fmt.Errorf("install the seccomp filter: %w", err)
	}
	if err := unix.Sendmsg(traceeSocket, []byte{0}, unix.UnixRights(listener), nil, 0); err != nil {
		return err
	}
	unix.CloseOnExec(traceeSocket)
	program, err := exec.LookPath(command[0]) // the search is traced too
	if err != nil {
		return err
	}
	return syscall.Exec(program, command, os.Environ())
}

func installFilter() (listener int, err error) {
	// Without WAIT_KILLABLE_RECV (Linux 5.19), a signal could interrupt a call that the supervisor is handling.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV | unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	filter := notifyFilter()
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, errno
	}
	return int(fd), nil
}

// notifyFilter returns a BPF program that selects the calls in fileCalls, and all calls of 32-bit programs.
func notifyFilter() []unix.SockFilter {
	const (
		load        = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS
		jumpIfEqual = unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K
	)
	notify := unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF}
	filter := []unix.SockFilter{
		{Code: load, K: uint32(unsafe.Offsetof(systemCall{}.architecture))},
		{Code: jumpIfEqual, K: unix.AUDIT_ARCH_X86_64, Jt: 1},
		notify,
		{Code: load, K: uint32(unsafe.Offsetof(systemCall{}.number))},
	}
	for number := range fileCalls {
		filter = append(filter, unix.SockFilter{Code: jumpIfEqual, K: number, Jf: 1}, notify)
	}
	return append(filter, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW})
}
