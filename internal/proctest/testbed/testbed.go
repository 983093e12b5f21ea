// SPDX-License-Identifier: MIT

//go:build linux

// Package testbed runs a cluster of real processes on one Linux machine, for the commands chaos and
// bench/soak, and for the tests in chaos/hosts. Each node has a network namespace with a link to one bridge, and a certificate.
// The network and the mounts belong to the run's own namespaces and disappear with it; see Enter.
package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
)

// A Bed owns the processes, the network and the certificates of one run. Its methods may be called
// concurrently. Outside Enter, all processes share the machine's loopback interface.
type Bed struct {
	// The group's Dir holds the files of the run, among them ca.pem and those of Issue.
	*proctest.Group
	*proctest.CA

	delayed bool // see Delay
}

// New creates the bridge and the CA of the cluster name. dir must exist.
func New(ctx context.Context, dir, name string) (*Bed, error) {
	if Isolated() {
		if err := errors.Join(Run(ctx, "mount --make-rprivate /"), makeBridge(ctx)); err != nil {
			return nil, err
		}
	}
	ca, err := proctest.NewCA(dir, name)
	if err != nil {
		return nil, err
	}
	return &Bed{Group: proctest.NewGroup(dir), CA: ca}, nil
}

// TempDir creates the directory of a run, in memory if possible: a disk that other programs use
// would dominate all timings.
func TempDir(name string) (string, error) {
	if _, err := os.Stat("/dev/shm"); err == nil {
		return os.MkdirTemp("/dev/shm", name)
	}
	return os.MkdirTemp("", name)
}

// Run executes a command line, which is split at spaces. Its error includes the command's output.
func Run(ctx context.Context, format string, args ...any) error {
	line := fmt.Sprintf(format, args...)
	words := strings.Fields(line)
	if out, err := exec.CommandContext(ctx, words[0], words[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", line, err, out)
	}
	return nil
}

// Pause waits for d, or until ctx ends.
func Pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
