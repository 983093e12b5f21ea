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
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/tests/patch"
)

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	goBlock    = regexp.MustCompile("(?s)```go\n(.*?)```")
	// moduleName is a module as start/installation.md writes it.
	moduleName = regexp.MustCompile("`(gate|observe/\\w+|orm/\\w+)`")
	// part is what a reader of the tutorial does next: save a file of a step, or type commands.
	part = regexp.MustCompile("(?s)<!-- (?:not compiled: )?step (\\d+), ([^\\s;]+)([^\n]*)-->\n```(\\w+)\n(.*?)```|```sh\n(.*?)```")
	// warning matches what no step may print.
	warning = regexp.MustCompile(`(?im)^.*(warn|error\b|draft|has failed|has stopped|refus).*`)
)

const checkGame = "go generate && gofmt -l . && node --input-type=module --check <page/main.js"

// TestTutorial does what a reader of start/tutorial.md does: it saves the files while troupe dev runs, and types the commands.
func TestTutorial(t *testing.T) {
	r := reader{shell: newShell(t)}
	steps := strings.Split(readPage(t, "start/tutorial.md"), "\n## ")
	require.Greater(t, len(steps), 7)
	for i, step := range steps[1:] {
		if strings.Contains(step, "Stop `troupe dev`") {
			r.stopDev()
		}
		if strings.Contains(step, "installation.md#installation") { // the test's clone has another address
			configure := shellBlock.FindStringSubmatch(section(t, readPage(t, "start/installation.md"), "Installation"))
			r.run("(cd ../troupe\n" + configure[1] + ")")
		}
		r.follow(i+1, step)
	}
	require.Empty(t, r.run(checkGame))
	r.run("grep -q 'donate(' page/game.js && grep -q 'class ShaftClient' page/game.js")
}

// TestRooms follows the first section of guides/rooms/first-room.md.
func TestRooms(t *testing.T) {
	r := reader{shell: newShell(t)}
	r.follow(1, section(t, readPage(t, "guides/rooms/first-room.md"), "A complete game"))
	require.Empty(t, r.run(checkGame))
	r.run("go vet ./...; grep -q 'class TugClient' page/game.js")
}

// A reader follows the steps of a page.
type reader struct {
	*shell
	dev *proctest.Group // nil while troupe dev does not run
}

// follow saves the files of a step, and types its commands. It fails after a warning.
func (r *reader) follow(number int, step string) {
	r.t.Helper()
	for _, p := range part.FindAllStringSubmatch(step, -1) {
		name, note, language, code, commands := p[2], p[3], p[4], p[5], p[6]
		if name != "" {
			require.Equal(r.t, fmt.Sprint(number), p[1], "the number of the step of %s", name)
		}
		switch {
		case name == "Parts":
			const opening = "Parts: []server.Part{\n"
			r.save("main.go", strings.Replace(r.run("cat main.go"), opening, opening+"\t\t\t"+code, 1))
		case language == "diff":
			patched, err := patch.Apply(r.run("cat "+name), code)
			require.NoError(r.t, err, name)
			r.save(name, patched)
		case strings.Contains(note, "append"):
			r.save(name, r.run("cat "+name)+code)
		case name != "":
			r.save(name, code)
		case commands == "go tool troupe dev\n":
			r.startDev()
		case strings.Contains(commands, "kill"):
			r.runCluster(commands)
		default:
			require.Empty(r.t, warning.FindAllString(r.run("exec 2>&1\n"+commands), -1), commands)
		}
	}
}

func (r *reader) startDev() {
	cmd := exec.Command("go", "tool", "troupe", "dev", "-http", freeAddress(r.t), "-admin", freeAddress(r.t))
	cmd.Dir, cmd.Env = r.dir, r.env
	r.dev = proctest.ForTest(r.t)
	process, err := r.dev.Start(cmd, "dev")
	require.NoError(r.t, err)
	r.t.Cleanup(func() { // the group would kill only the go command
		process.Signal(os.Interrupt)
		assert.NoError(r.t, process.Wait(time.Minute))
	})
	r.awaitStart(1)
}

func (r *reader) stopDev() {
	require.NoError(r.t, r.dev.Stop(os.Interrupt, "dev"))
	require.Empty(r.t, warning.FindAllString(r.dev.Log("dev"), -1))
	r.dev = nil
}

// save writes a file as an editor does, and waits for the restart that it causes.
func (r *reader) save(name, text string) {
	r.t.Helper()
	restarts := r.dev != nil && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
	if !restarts {
		r.write(name, text)
		return
	}
	next := r.starts() + 1
	r.write(name+".tmp", text)
	r.run("mv " + name + ".tmp " + name)
	r.awaitStart(next)
}

func (r *reader) starts() int { return strings.Count(r.dev.Log("dev"), "HTTP:") }

func (r *reader) awaitStart(number int) {
	r.t.Helper()
	require.NoError(r.t, r.dev.Await(r.t.Context(), "dev", 10*time.Minute, func() error {
		require.Empty(r.t, warning.FindAllString(r.dev.Log("dev"), -1), r.dev.Log("dev"))
		if r.starts() < number {
			return errors.New("the server has not started")
		}
		return nil
	}))
}

// runCluster runs the commands of the cluster on free ports, and waits for the nodes instead of 10 s.
func (s *shell) runCluster(commands string) {
	s.t.Helper()
	http := []string{freeAddress(s.t), freeAddress(s.t), freeAddress(s.t)}
	commands = strings.NewReplacer(
		"127.0.0.1:7001", freeAddress(s.t), "127.0.0.1:7002", freeAddress(s.t), "127.0.0.1:7003", freeAddress(s.t),
		"127.0.0.1:808$i", "${http[i]} -admin off -join-timeout 2m", "127.0.0.1:8081", http[0],
		"sleep 10", `for try in {1..600}; do sleep 0.2; [ "$(cat n?.log | grep -c HTTP:)" = 3 ] && break; done`,
	).Replace(commands)
	printed := s.run("exec 2>&1\nhttp=(- " + strings.Join(http, " ") + ")\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n" + commands)
	require.Regexp(s.t, `(?m)^login +50 `, printed)
	require.Empty(s.t, warning.FindAllString(printed, -1), printed)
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
