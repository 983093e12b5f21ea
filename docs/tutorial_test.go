// SPDX-License-Identifier: MIT

//go:build !race

package docs

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	goBlock    = regexp.MustCompile("(?s)```go\n(.*?)```")
	// moduleName is a module as README.md writes it.
	moduleName = regexp.MustCompile("`(gate|observe/\\w+|orm/\\w+)`")
	// part is what a reader of the tutorial does next: write a file of a step, or type
	// commands. Files stay for the steps that follow, until they are replaced.
	part = regexp.MustCompile("(?s)<!-- not compiled: step (\\d+), (\\S+); [^\n]*-->\n```\\w+\n(.*?)```|```sh\n(.*?)```")
	// output is what the tutorial shows of a run.
	output = regexp.MustCompile("(?s)^\\$ (go run [^\n]*)\n(.*)$")
)

// TestTutorial does what a reader of tutorial.md does: it writes the files, types the
// commands, and compares what is printed.
func TestTutorial(t *testing.T) {
	s := newShell(t)
	text, err := os.ReadFile("tutorial.md")
	require.NoError(t, err)
	steps := strings.Split(string(text), "\n## ")
	require.Greater(t, len(steps), 6)
	for i, step := range steps[1:] {
		for _, p := range part.FindAllStringSubmatch(step, -1) {
			name, code, commands := p[2], p[3], p[4]
			switch run := output.FindStringSubmatch(commands); {
			case name != "":
				require.Equal(t, fmt.Sprint(i+1), p[1], "the number of the step of %s", name)
				s.write(name, code)
			case run != nil:
				s.run("go generate") // a later step says so in its text
				require.Equal(t, run[2], s.run(run[1]), "step %d", i+1)
			case commands == "go run .\n":
				s.follow(t)
			case strings.Contains(commands, "go run ./examples/room"):
				game := strings.Replace(commands, "/room", "/room -admin off -http "+freeAddress(t)+" -db "+filepath.Join(t.TempDir(), "room.db"), 1)
				require.Contains(t, s.beside(game, `for i in {1..600}; do sleep 0.2; grep -q Play: beside.log && break; done
					node -e 'fetch(process.argv[1]).then((r) => r.text()).then(console.log)' "$(sed -n 's/^Play: *//p' beside.log)"`), "<title>")
			case strings.Contains(commands, "kill"): // one voter on a free port, instead of three on fixed ports
				build, _, _ := strings.Cut(commands, "\n")
				s.run(build + "\ngo test .")
				peers := "./counter -peers n1=" + freeAddress(t) + " -name n1"
				require.Contains(t, s.beside(peers, `for i in {1..600}; do sleep 0.2; grep -q "apples 2" beside.log && break; done; cat beside.log`), "apples 2, counted on n1")
			default:
				s.run(commands)
			}
		}
		if i < 7 { // the last step is in the clone
			require.Empty(t, s.run("gofmt -l *.go"), "step %d", i+1)
		}
	}
}

// follow starts the program of the page, clicks, and waits until the page has moved.
func (s *shell) follow(t *testing.T) {
	address := freeAddress(t)
	s.write("reader.mjs", `// A browser for one page: it has elements, and an address.
const shown = {}, ask = fetch;
globalThis.document = { querySelector: (name) => shown[name] ??= {} };
globalThis.fetch = (path, init) => ask(new URL(path, "http://`+address+`"), init);
await import("./page/page.js");
await shown.button.onclick();
for (let i = 0; i < 100 && !(shown["#seconds"].textContent > 2 && shown["#clicks"].textContent > 0); i++) {
  await new Promise((resolve) => setTimeout(resolve, 100));
}
console.log(shown["#clicks"].textContent, "clicks,", shown["#seconds"].textContent, "seconds");
process.exit();
`)
	require.Equal(t, "1 clicks, 3 seconds\n", s.beside("go run . -admin off -http "+address, `for i in {1..600}; do sleep 0.2; (: </dev/tcp/`+strings.Replace(address, ":", "/", 1)+`) 2>/dev/null && break; done
		node --experimental-websocket --no-warnings reader.mjs`))
}

// beside runs lines while a program runs whose output is in beside.log, and ends that.
func (s *shell) beside(program, lines string) string {
	s.t.Helper()
	return s.run("set -m\n{ " + strings.TrimSpace(program) + "; } >beside.log 2>&1 &\ntrap 'kill -- -'$! EXIT\n" + lines)
}

// freeAddress returns an address of this machine on which nothing listens.
func freeAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	return l.Addr().String()
}

func stderr(err error) string {
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return ""
	}
	return string(exit.Stderr)
}
