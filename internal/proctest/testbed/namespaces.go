// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

// The environment variable inside marks the process in the run's own namespaces.
const (
	inside = "TROUPE_CHAOS_INSIDE"
	asRoot = "root"
	asUser = "user" // root only in a user namespace
)

// Isolated reports whether this process runs in the namespaces that Enter has created.
func Isolated() bool { return os.Getenv(inside) != "" }

// Enter runs this program again in new network and mount namespaces, and exits with its status. It
// returns in that second process, or if the kernel allows no namespaces; Isolated tells which.
//
//nolint:forbidigo // only programs and TestMain call it
func Enter() {
	if delay := os.Getenv(delayVariable); delay != "" {
		fmt.Fprintln(os.Stderr, "delay line:", runDelayLine(delay))
		os.Exit(2)
	}
	if Isolated() {
		return
	}
	how := asRoot
	if os.Getuid() != 0 {
		// Some systems allow user namespaces, but no operation in them.
		how = asUser
		try := exec.Command("ip", "link", "set", "lo", "up")
		try.SysProcAttr = attributes(how)
		if try.Run() != nil {
			return
		}
	}
	var exit *exec.ExitError
	if err := runAgain(how); errors.As(err, &exit) {
		os.Exit(exit.ExitCode())
	} else if err != nil {
		fmt.Fprintln(os.Stderr, "create namespaces:", err)
		os.Exit(2)
	}
	os.Exit(0)
}

// runAgain passes SIGINT and SIGTERM on, so that the second process can report before it ends.
func runAgain(how string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.Command(self, os.Args[1:]...)
	cmd.Env = append(os.Environ(), inside+"="+how)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = attributes(how)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() { // ends with the process
		for s := range signals {
			_ = cmd.Process.Signal(s)
		}
	}()
	return cmd.Wait()
}

// attributes are those of a process in new namespaces.
func attributes(how string) *syscall.SysProcAttr {
	a := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	if how == asUser {
		a.Cloneflags |= syscall.CLONE_NEWUSER
		a.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}}
		a.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}}
	}
	return a
}

// unprivileged returns the attributes of a process that must not be root, such as PostgreSQL.
func unprivileged(as *syscall.Credential) *syscall.SysProcAttr {
	if os.Getenv(inside) != asUser {
		return &syscall.SysProcAttr{Credential: as}
	}
	const ordinaryID = 1000
	return &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: ordinaryID, HostID: 0, Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: ordinaryID, HostID: 0, Size: 1}},
	}
}
