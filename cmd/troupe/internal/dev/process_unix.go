// SPDX-License-Identifier: MIT

//go:build unix

package dev

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

func serverAttributes() *syscall.SysProcAttr { return nil }

// interrupt asks a server to shut down.
func interrupt(server *os.Process) error { return server.Signal(os.Interrupt) }

// runTree runs cmd, which has the context ctx. If ctx ends or this process dies, the descendants of cmd
// end too. The go command itself would leave its generators running.
func (d *session) runTree(ctx context.Context, cmd *exec.Cmd) error {
	// In a background group of the same session, a password prompt would suspend the command for ever.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	permission, permit, err := os.Pipe()
	if err != nil {
		return err
	}
	defer permission.Close()
	defer permit.Close()
	cmd.Args = append([]string{"sh", "-c", awaitPermissionScript, "sh", cmd.Path}, cmd.Args[1:]...)
	cmd.Path = "/bin/sh"
	cmd.ExtraFiles = []*os.File{permission}
	err = cmd.Start()
	if err != nil {
		return err
	}
	group := -cmd.Process.Pid
	cancelWatchdog := d.guard("the go command", group)
	defer cancelWatchdog()
	_, _ = permit.WriteString("\n") // the pipe is empty, and its other end is open
	err = cmd.Wait()
	if ctx.Err() != nil {
		_ = syscall.Kill(group, syscall.SIGKILL) // it fails only if all have ended
	}
	return err
}

// awaitPermissionScript delays a command until its watchdog runs. If this process dies earlier, the command never starts.
const awaitPermissionScript = `read -r _ <&3 && exec "$@" 3<&-`

// watchdogScript waits for the end of its input. It then stops process $1, kills it after $2 seconds,
// and removes the folder $3.
const watchdogScript = `read -r line
kill -TERM "$1"
left=$2
while kill -0 "$1"; do
	if [ "$left" -eq 0 ]; then kill -KILL "$1"; break; fi
	left=$((left - 1))
	sleep 1
done
rm -rf "$3"`

// startWatchdog stops a process and removes temp if this process dies before it calls cancel. A negative
// pid names a process group.
//
// Unlike the parent-death signal of Linux, a watchdog process also works on macOS, and signals only once.
func startWatchdog(pid int, temp string) (cancel func(), err error) {
	watchdog := exec.Command("/bin/sh", "-c", watchdogScript, "watchdog", strconv.Itoa(pid), strconv.Itoa(int(stopTimeout.Seconds())), temp)
	watchdog.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // out of the reach of Ctrl-C
	if _, err := watchdog.StdinPipe(); err != nil {            // it stays open until Wait
		return nil, err
	}
	if err := watchdog.Start(); err != nil {
		return nil, err
	}
	return func() {
		_ = watchdog.Process.Kill() // it fails only if the process has ended
		_ = watchdog.Wait()         // the error is that it was killed
	}, nil
}

// awaitLauncher returns when ctx ends, or the "go tool" or "go run" that has started this process.
func awaitLauncher(ctx context.Context) {
	parent := os.Getppid()
	if !isGoCommand(parent) {
		<-ctx.Done()
		return
	}
	for os.Getppid() == parent {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pollEvery):
		}
	}
}

// isGoCommand reports whether a process is known to be the go command.
func isGoCommand(pid int) bool {
	name, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	if err != nil {
		name, err = exec.Command("ps", "-o", "comm=", "-p", strconv.Itoa(pid)).Output()
	}
	return err == nil && filepath.Base(strings.TrimSpace(string(name))) == "go"
}
