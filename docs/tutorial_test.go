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
	// moduleName is a module as start/installation.md writes it.
	moduleName = regexp.MustCompile("`(gate|observe/\\w+|orm/\\w+)`")
	// part is what a reader of the tutorial does next: write a file of a step, or type
	// commands. Files stay for the steps that follow, until they are replaced.
	part = regexp.MustCompile("(?s)<!-- not compiled: step (\\d+), (\\S+); [^\n]*-->\n```\\w+\n(.*?)```|```sh\n(.*?)```")
)

// TestTutorial does what a reader of start/tutorial.md does: it writes the files and types the commands.
func TestTutorial(t *testing.T) {
	s := newShell(t)
	text, err := os.ReadFile("start/tutorial.md")
	require.NoError(t, err)
	steps := strings.Split(string(text), "\n## ")
	require.Greater(t, len(steps), 7)
	for i, step := range steps[1:] {
		s.follow(i+1, step)
	}
	s.run("grep -q 'donate(' page/game.js && grep -q 'class ContestClient' page/game.js")
}

// TestRooms follows the first section of guides/rooms/first-room.md.
func TestRooms(t *testing.T) {
	s := newShell(t)
	s.follow(1, section(t, readPage(t, "guides/rooms/first-room.md"), "A complete game"))
	s.run("go vet ./...; grep -q 'class TugClient' page/game.js")
}

// follow writes the files of a step, types its commands, and then generates code as `troupe dev` does.
func (s *shell) follow(number int, step string) {
	s.t.Helper()
	const checkPage = "node --input-type=module --check <page/main.js"
	for _, p := range part.FindAllStringSubmatch(step, -1) {
		name, code, commands := p[2], p[3], p[4]
		if name != "" {
			require.Equal(s.t, fmt.Sprint(number), p[1], "the number of the step of %s", name)
		}
		switch {
		case name == "Parts":
			s.addToMain("Parts: []server.Part{\n", code)
		case name == "import":
			s.addToMain("import (\n", code)
		case name != "":
			s.write(name, code)
		case commands == "go tool troupe dev\n": // TestNewFromClone runs it
		case strings.Contains(commands, "kill"):
			s.runCluster(commands)
		default:
			s.run(commands)
		}
	}
	require.Empty(s.t, s.run("go generate && gofmt -l . && "+checkPage), "step %d", number)
}

// addToMain adds a line to the list in main.go that begins with opening, and formats the file as an editor does.
func (s *shell) addToMain(opening, line string) {
	s.t.Helper()
	main := s.run("cat main.go")
	require.Contains(s.t, main, opening)
	s.write("main.go", strings.Replace(main, opening, opening+line, 1))
	s.run("gofmt -w main.go")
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
