// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// runSmall runs the command with five nodes, and returns its output and exit status.
func runSmall(t *testing.T, args ...string) (output string, status int) {
	t.Helper()
	testlevel.Long(t, "starts real processes")
	t.Parallel() // each run has its own network, and mostly waits
	bin := filepath.Join(t.TempDir(), "soak")
	require.NoError(t, proctest.Build(t.Context(), bin, "."))
	cmd := exec.CommandContext(t.Context(), bin, append([]string{"-nodes", "5", "-rate", "10", "-clients", "16", "-rest", "3s"}, args...)...)
	out, err := cmd.CombinedOutput()
	require.NotNil(t, cmd.ProcessState, "%v", err)
	t.Logf("%s", out)
	if os.Getenv("CI") != "true" {
		for _, missing := range []error{errNoNamespaces, testbed.ErrNoPostgres} {
			if bytes.Contains(out, []byte(missing.Error())) {
				t.Skip(missing)
			}
		}
	}
	return string(out), cmd.ProcessState.ExitCode()
}

func TestSmallRun(t *testing.T) {
	output, status := runSmall(t, "-logins", "1000", "-rounds", "4")
	require.Zero(t, status)
	require.Contains(t, output, "4 nodes scaled in and out, 12 restarted, 8 killed")
}

func TestEveryCheckCanFail(t *testing.T) {
	output, status := runSmall(t, "-logins", "600", "-rounds", "2", "-break")
	if dir := regexp.MustCompile(`(?m)^logs and profiles are in (.+)$`).FindStringSubmatch(output); dir != nil {
		require.NoError(t, os.RemoveAll(dir[1]))
	}
	require.Equal(t, 1, status)
	for _, want := range []string{"acknowledged saves are lost", "heap bytes of n3", "goroutines of n3", "open files of n3"} {
		require.Contains(t, output, want)
	}
}

func TestLedger(t *testing.T) {
	var l ledger
	first, inDoubt, last := l.issue(), l.issue(), l.issue()
	l.acknowledge(first)
	l.acknowledge(last)
	require.NoError(t, l.compare([]int64{last, first}))
	require.NoError(t, l.compare([]int64{first, inDoubt, last}))
	require.EqualError(t, l.compare([]int64{first, inDoubt}), "I6: 1 acknowledged saves are lost, such as receipt 2")
	require.EqualError(t, l.compare([]int64{first, inDoubt, inDoubt, last}), "I10: 1 purchases ran twice, such as receipt 1")
}

func TestLevelOff(t *testing.T) {
	for name, c := range map[string]struct {
		files []int
		ok    bool
	}{
		"constant":           {[]int{50, 50, 50, 50, 50, 50, 50, 50}, true},
		"a pool fills":       {[]int{10, 40, 70, 90, 95, 95, 95, 95}, true},
		"one late peak":      {[]int{50, 50, 50, 50, 50, 50, 50, 90}, true},
		"a leak":             {[]int{50, 55, 60, 65, 70, 75, 80, 85}, false},
		"a leak that begins": {[]int{50, 50, 50, 50, 50, 60, 70, 80}, false},
		"one round":          {[]int{50}, false},
	} {
		var samples []sample
		for _, files := range c.files {
			samples = append(samples, sample{nodes: []nodeUsage{{name: "n0"}, {name: "n3", Usage: testbed.Usage{Files: files}}}})
		}
		require.Equal(t, c.ok, levelOff(samples) == nil, name)
	}
}
