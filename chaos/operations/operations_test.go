// SPDX-License-Identifier: MIT

//go:build unix

package operations

import (
	"flag"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/loglimit"
)

var size = flag.Int("nodes", 5, "processes in the tests of restarts")

func TestRollingRestartLogsNoWarning(t *testing.T) {
	f := newFleet(t, *size)
	f.play()
	f.takeLog()
	for _, name := range f.Names {
		f.Down(name)
		time.Sleep(2 * time.Second)
		f.Up(name)
		f.waitPlaying(f.Names...)
	}
	lines := f.takeLog()
	t.Logf("%d lines", len(lines))
	if !assert.Empty(t, strings.Join(warnings(lines), "\n")) {
		t.Log(strings.Join(lines, "\n"))
	}
}

func TestSimultaneousStopReleasesAllLeases(t *testing.T) {
	f := newFleet(t, *size)
	f.play()
	f.takeLog()
	f.Down(f.Names...)
	stopped := strings.Join(warnings(f.takeLog()), "\n")
	t.Log(stopped)
	require.NotContains(t, stopped, "lease")
	require.NotContains(t, stopped, "without hand-over")
	begun := time.Now()
	f.Up(f.Names...)
	t.Log("the next start took", time.Since(begun))
	require.NotContains(t, strings.Join(f.takeLog(), "\n"), "node lost")
}

// expect waits until the console of the non-voter n4 and Prometheus show exactly these problems.
func (f *fleet) expect(findings string, spare int, alerts ...string) {
	f.t.Helper()
	f.until(func(c *assert.CollectT) {
		headlines, n := f.findings(c, "n4")
		assert.Regexp(c, "^"+findings+"$", headlines)
		assert.Equal(c, spare, n)
		assert.ElementsMatch(c, alerts, f.alerts(c))
	})
}

// requireBoundedLog checks that no node repeats a message without limit while a condition lasts.
func (f *fleet) requireBoundedLog(during time.Duration) {
	f.t.Helper()
	f.takeLog()
	time.Sleep(during)
	lines, count := f.takeLog(), make(map[string]int)
	message := regexp.MustCompile(`^(\S+) .*?msg=("[^"\d]*|\S+)`)
	for _, line := range lines {
		count[message.ReplaceAllString(message.FindString(line), "$1 $2")]++
	}
	f.t.Logf("%d lines in %v: %v", len(lines), during, count)
	for text, n := range count {
		assert.LessOrEqual(f.t, n, loglimit.Burst+1, text)
	}
}

func TestVoters(t *testing.T) {
	f := newFleet(t, 5)
	f.startPrometheus()
	f.play()
	f.expect("", 1)
	const down = `Voter n3 has been down for .*\n`

	f.Down("n3")
	f.expect(down, 0, "TroupeVoterMissing n3")
	f.Up("n3")
	f.expect("", 1)

	require.NoError(t, f.Crash("n3"))
	f.expect(down, 0, "TroupeVoterMissing n3")
	f.requireBoundedLog(20 * time.Second)

	f.Down("n2")
	time.Sleep(10 * time.Second)
	for _, name := range []string{"n1", "n5"} { // their consoles have not been open
		headlines, spare := f.findings(t, name)
		require.Regexp(t, "^Quorum lost", headlines)
		require.Equal(t, -1, spare)
	}
	f.expect(`Quorum lost(?s:.*)`, -1, "TroupeNoQuorum", "TroupeVoterMissing n2", "TroupeVoterMissing n3")
	f.requireBoundedLog(40 * time.Second)
	f.Up("n2")
	f.expect(down, 0, "TroupeVoterMissing n3")

	f.Run("n1", "voters remove n3 -why test")
	f.expect(`The cluster has only two voters.\n`, 0, "TroupeTwoVoters")
	f.Run("n1", "voters add n6 -why test")
	f.expect(`Voter n6 has not started.*\n`, 0, "TroupeVoterMissing n6")
	f.Run("n1", "voters replace n6 n5 -why test")
	f.expect(`Voter n5 runs, but does not vote.\n`, 0, "TroupeVoterMissing n5")
	f.Down("n5")
	f.Up("n5")
	f.expect("", 1)
	f.waitPlaying("n1", "n2", "n4", "n5")
	f.until(func(c *assert.CollectT) { // the warnings about the changes end
		f.takeLog()
		time.Sleep(10 * time.Second)
		assert.Empty(c, warnings(f.takeLog()))
	})
}
