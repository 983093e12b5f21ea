// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"os"
	"os/exec"
	"syscall"

	"github.com/troupe-go/troupe/internal/proctest"
)

// A Node is a process with its own network namespace.
type Node struct {
	*proctest.Process
	release *os.File // closing it lets the program begin; nil without namespaces
}

// StartNode is Start in a new network namespace. The program begins when Connect has given it a
// network, so it need not wait for its address.
func (b *Bed) StartNode(cmd *exec.Cmd, name string) (*Node, error) {
	if !Isolated() {
		p, err := b.Start(cmd, name)
		if err != nil {
			return nil, err
		}
		return &Node{Process: p}, nil
	}
	wait, release, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer wait.Close()
	cmd.Args = append([]string{"sh", "-c", `read -r line <&3; exec "$@" 3<&-`, "sh", cmd.Path}, cmd.Args[1:]...)
	cmd.Path, cmd.ExtraFiles = "/bin/sh", []*os.File{wait}
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	p, err := b.Start(cmd, name)
	if err != nil {
		_ = release.Close()
		return nil, err
	}
	return &Node{p, release}, nil
}
