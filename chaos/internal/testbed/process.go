// SPDX-License-Identifier: MIT

package testbed

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// A Process is a program that a Bed has started. It ends with this process at the latest.
type Process struct {
	cmd     *exec.Cmd
	done    chan struct{}
	release *os.File // closing it lets a node begin; nil for other programs
}

// Start starts cmd in the network of this process, and appends its stderr to the file log in Dir.
func (b *Bed) Start(cmd *exec.Cmd, log string) (*Process, error) {
	file, err := os.OpenFile(filepath.Join(b.Dir, log), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	cmd.Stderr = file
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{})
	cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &Process{cmd: cmd, done: make(chan struct{})}
	b.mu.Lock()
	b.running[p] = struct{}{}
	b.mu.Unlock()
	go func() {
		_ = cmd.Wait() // State has the result
		close(p.done)
		b.mu.Lock()
		delete(b.running, p)
		b.mu.Unlock()
	}()
	return p, nil
}

// StartNode is Start in a new network namespace. The program begins when Connect has given it a
// network, so it need not wait for its address.
func (b *Bed) StartNode(cmd *exec.Cmd, log string) (*Process, error) {
	if !Isolated() {
		return b.Start(cmd, log)
	}
	wait, release, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer wait.Close()
	cmd.Args = append([]string{"sh", "-c", `read -r line <&3; exec "$@" 3<&-`, "sh", cmd.Path}, cmd.Args[1:]...)
	cmd.Path, cmd.ExtraFiles = "/bin/sh", []*os.File{wait}
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	p, err := b.Start(cmd, log)
	if err != nil {
		_ = release.Close()
		return nil, err
	}
	p.release = release
	return p, nil
}

// PID returns the process id.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Done is closed when the process has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// State returns how the process has ended, or nil while it runs.
func (p *Process) State() *os.ProcessState {
	select {
	case <-p.done:
		return p.cmd.ProcessState
	default:
		return nil
	}
}

// Signal sends s, unless the process has ended.
func (p *Process) Signal(s syscall.Signal) { _ = p.cmd.Process.Signal(s) }

// Kill sends SIGKILL and waits for the end of the process.
func (p *Process) Kill() {
	p.Signal(syscall.SIGKILL)
	<-p.done
}

// Wait waits for the end of the process. After limit, it kills the process and returns an error.
func (p *Process) Wait(limit time.Duration) error {
	select {
	case <-p.done:
		return nil
	case <-time.After(limit):
		p.Kill()
		return fmt.Errorf("the process did not end within %v", limit)
	}
}
