// SPDX-License-Identifier: MIT

//go:build !race

package docs

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	goBlock    = regexp.MustCompile("(?s)```go\n(.*?)```")
	// moduleName is a module as README.md writes it.
	moduleName = regexp.MustCompile("`(gate|observe/\\w+|orm/\\w+)`")
	// part is what a reader of the tutorial does next: write a file of a step, or type
	// commands. Files stay for the steps that follow, until they are replaced.
	part = regexp.MustCompile("(?s)<!-- not compiled: step (\\d+), (\\S+); [^\n]*-->\n```\\w+\n(.*?)```|```sh\n(.*?)```")
)

// TestTutorial does what a reader of tutorial.md does: it writes the files and types the commands.
func TestTutorial(t *testing.T) {
	s := newShell(t)
	text, err := os.ReadFile("tutorial.md")
	require.NoError(t, err)
	steps := strings.Split(string(text), "\n## ")
	require.Greater(t, len(steps), 6)
	for i, step := range steps[1:] {
		for _, p := range part.FindAllStringSubmatch(step, -1) {
			switch name, code, commands := p[2], p[3], p[4]; {
			case name != "":
				require.Equal(t, fmt.Sprint(i+1), p[1], "the number of the step of %s", name)
				s.write(name, code)
			case commands == "go tool troupe dev\n": // TestNewFromClone runs it; here, go generate follows each step
			case strings.Contains(commands, "page/main.js"):
				s.run(commands + "node --input-type=module --check <page/main.js && grep -q 'donate(' page/game.js")
			case strings.Contains(commands, "kill"):
				s.runCluster(commands)
			default:
				s.run(commands)
			}
		}
		require.Empty(t, s.run("go generate && gofmt -l ."), "step %d", i+1)
	}
}

// runCluster runs the commands of the cluster on free ports, and waits for the nodes instead of 10 s.
func (s *shell) runCluster(commands string) {
	s.t.Helper()
	http := []string{freeAddress(s.t), freeAddress(s.t), freeAddress(s.t)}
	commands = strings.NewReplacer(
		"127.0.0.1:7001", freeAddress(s.t), "127.0.0.1:7002", freeAddress(s.t), "127.0.0.1:7003", freeAddress(s.t),
		"127.0.0.1:808$i", "${http[i]} -admin off -join-timeout 2m >n$i.log", "127.0.0.1:8081", http[0],
		"sleep 10", `for try in {1..600}; do sleep 0.2; [ "$(cat n?.log | grep -c HTTP:)" = 3 ] && break; done`,
	).Replace(commands)
	printed := s.run("http=(- " + strings.Join(http, " ") + ")\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n" + commands)
	require.Regexp(s.t, `(?m)^login +50 `, printed)
}

// beside runs lines while a program runs whose output is in beside.log, and ends that.
func (s *shell) beside(program, lines string) string {
	s.t.Helper()
	return s.run("set -m\n{ " + strings.TrimSpace(program) + "; } >beside.log 2>&1 &\ntrap 'kill -- -'$! EXIT\n" + lines)
}

// freeAddress returns an address of this machine on which nothing listens.
func freeAddress(t *testing.T) string {
	t.Helper()
	return proctest.Addr(proctest.ReservePorts(t, 1))
}

func stderr(err error) string {
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return ""
	}
	return string(exit.Stderr)
}
