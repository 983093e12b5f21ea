// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const (
	// cgroupEnv names the cgroup in which a child process runs TestMainInCgroup.
	cgroupEnv   = "SERVER_CGROUP"
	cgroupLimit = 256 << 20
)

// newCgroup returns a group with cgroupLimit below that of the test.
func newCgroup(t *testing.T) string {
	own, err := os.ReadFile("/proc/self/cgroup")
	require.NoError(t, err)
	mount, file, group := "/sys/fs/cgroup/memory", "memory.limit_in_bytes", regexp.MustCompile(`(?m)^\d+:memory:(.*)$`).FindSubmatch(own)
	if group == nil {
		mount, file, group = "/sys/fs/cgroup", "memory.max", regexp.MustCompile(`(?m)^0::(.*)$`).FindSubmatch(own)
	}
	if group == nil {
		t.Skip("the process has no cgroup")
	}
	dir := filepath.Join(mount, string(group[1]), fmt.Sprint("troupe-test-", os.Getpid()))
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Skip("the test may not create a cgroup:", err)
	}
	t.Cleanup(func() { require.NoError(t, os.Remove(dir)) })
	if err := os.WriteFile(filepath.Join(dir, file), []byte(strconv.Itoa(cgroupLimit)), 0); err != nil {
		t.Skip("the cgroup has no memory controller:", err)
	}
	return dir
}

func TestMainInCgroup(t *testing.T) {
	if dir := os.Getenv(cgroupEnv); dir != "" {
		serveVisitors(t, dir)
		return
	}
	testlevel.Long(t, "it fills a cgroup several times")
	program, err := os.Executable()
	require.NoError(t, err)
	dir := newCgroup(t)
	for _, limit := range []string{"", "off"} {
		child := exec.CommandContext(t.Context(), program, "-test.run=^TestMainInCgroup$", "-test.timeout=5m")
		child.Env = append(os.Environ(), cgroupEnv+"="+dir, "GOMEMLIMIT="+limit, "GOGC=100")
		output, err := child.CombinedOutput()
		require.NoError(t, err, "GOMEMLIMIT=%s: %s", limit, output)
	}
}

// serveVisitors admits visitors as a gateway does. Together they need three times the limit.
func serveVisitors(t *testing.T, dir string) {
	require.NoError(t, os.WriteFile(filepath.Join(dir, "cgroup.procs"), []byte(strconv.Itoa(os.Getpid())), 0))
	visit := func(ctx context.Context, node *troupe.Node) error {
		memory, limited := troupe.Service[memlimit.Admission](node)
		for id := range int64(3 * cgroupLimit >> 22) {
			time.Sleep(20 * time.Millisecond)
			for limited && memory.Full() {
				time.Sleep(10 * time.Millisecond)
			}
			for _, method := range []string{"Join", "Leave"} {
				if err := node.Call(ctx, troupe.ID("visitor", id), method, nil); err != nil {
					return err
				}
			}
		}
		return nil
	}
	cfg := visitorGame(t)
	cfg.Parts = []Part{{Name: "visitors", Start: func(_ context.Context, s *Server) error {
		s.Go(func(ctx context.Context) error {
			s.Quit(visit(ctx, s.node))
			return nil
		})
		return nil
	}}}
	Main(cfg)
	require.Equal(t, os.Getenv("GOMEMLIMIT") == "", debug.SetMemoryLimit(-1) < cgroupLimit)
	time.Sleep(2 * exitGrace) // the check for leaked goroutines follows
}
