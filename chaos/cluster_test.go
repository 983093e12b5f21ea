// SPDX-License-Identifier: MIT

package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// TestCrashIsNoticed: a node that ended with a panic is a violation; one that gave up,
// or whose log was damaged, is none.
func TestCrashIsNoticed(t *testing.T) {
	for _, end := range []struct {
		script   string
		mayCrash bool
		want     string
	}{
		{"printf 'up\npanic: oh no\n\ngoroutine 1' >&2; exit 2", false, "n0 ended with a panic: panic: oh no\n\ngoroutine 1"},
		{"exit 2", true, ""},
		{"exit 3", false, ""},
		{"kill -9 $$", false, ""},
	} {
		found := ""
		bed, err := testbed.New(t.Context(), t.TempDir(), "chaos")
		require.NoError(t, err)
		c := newCluster(options{}, bed, filepath.Join(t.TempDir(), "none"))
		c.crashed = func(err error) { found = err.Error() }
		started, err := bed.Start(exec.Command("sh", "-c", end.script), logName)
		require.NoError(t, err)
		p := &process{Process: started}
		p.mayCrash.Store(end.mayCrash)
		for i := range c.procs {
			c.procs[i] = p
		}
		<-p.Done()
		require.True(t, c.revive(t.Context(), 0))
		require.Equal(t, end.want, found, end.script)
	}
}

func TestUnknownFaults(t *testing.T) {
	for list, want := range map[string]bool{"all": false, "kill,isolate,power-cut": false, "": true, "kill,isolated": true} {
		_, unknown := options{faults: strings.Split(list, ",")}.unknownFault()
		require.Equal(t, want, unknown, list)
	}
}

// TestImpossibleFaults: on loopback there are no faults of the network, and who asks
// for one by name hears of it.
func TestImpossibleFaults(t *testing.T) {
	asked := options{faults: []string{"kill", "isolate", "power-cut"}}
	require.Equal(t, []string{"isolate", "power-cut"}, asked.impossible())
	require.Equal(t, []string{"kill"}, asked.classes())
	all := options{faults: []string{"all"}}
	require.Equal(t, processFaults, all.classes())
	require.Subset(t, all.impossible(), networkFaults)
}
