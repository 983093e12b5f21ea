// SPDX-License-Identifier: MIT

//go:build unix && !race

package docs

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const (
	cloneCommand = "git clone https://github.com/troupe-go/troupe && cd troupe"
	// startLimit includes the first build of a server.
	startLimit = 10 * time.Minute
)

var (
	// otherCommand is a command that a comment offers, as in "# without make: go test -short .".
	otherCommand = regexp.MustCompile(`(?::|：) *((?:go|make|git) .*)`)
	exampleRow   = regexp.MustCompile("(?m)^\\| `(\\./.*?)` \\|")
	// devFailure matches the failures after which troupe dev keeps running.
	devFailure  = regexp.MustCompile(`troupe dev: the (build has failed|server has stopped)`)
	pageAddress = regexp.MustCompile(`(?:HTTP|Game): +http://(\S+?)/?\s`)
)

// A proof is how a test sees that a command of the README or of start/examples.md works.
type proof struct {
	flags   string // are appended, to replace fixed ports or to start no tests
	printed string // a pattern of the output
	title   string // of the server's page
	serves  bool   // the command runs until Ctrl-C
}

func proofOf(t *testing.T, command string) proof {
	t.Helper()
	const anyPorts = "-http 127.0.0.1:0 -admin 127.0.0.1:0"
	p, ok := map[string]proof{
		cloneCommand:                        {},
		"go run ./cmd/troupe new ../mygame": {printed: `Created the module example.com/mygame`},
		"cd ../mygame":                      {},
		"go tool troupe dev":                {serves: true, flags: anyPorts, title: "mygame"},
		// The landing check itself runs the tests.
		"make test":                          {flags: "--dry-run", printed: `go test .* -short .* \./gate/room `},
		"go test -short . ./orm ./gate/room": {flags: "-list=^Example$", printed: `(?m)^ok .*/gate/room\s`},
		"go run ./examples/mmo":              {serves: true, flags: "-http 127.0.0.1:0", title: "Greenmeadow"},
		"go run ./examples/room":             {serves: true, flags: anyPorts, title: "Spill"},
		"go run ./examples/studio -bots 20":  {serves: true, flags: "-clients 127.0.0.1:0 -admin 127.0.0.1:0", printed: `20 bots, .* add up`},
		"go run ./examples/hello":            {printed: `restarted:`},
		"go run ./examples/bank -chaos 0.05": {printed: `money is conserved`},
		"go run ./examples/cluster":          {printed: `(?s)unavailable for at most.*unavailable for at most`},
		"go run ./examples/inventory":        {printed: `survived:`},
	}[command]
	require.True(t, ok, "add the command %q to proofOf", command)
	return p
}

// readmeCommands returns the commands of each shell block of a README.
func readmeCommands(t *testing.T, name string) (blocks [][]string) {
	t.Helper()
	for _, block := range shellBlock.FindAllStringSubmatch(readPage(t, "../"+name), -1) {
		var commands []string
		for line := range strings.Lines(block[1]) {
			command, comment, _ := strings.Cut(line, " # ")
			commands = append(commands, strings.TrimSpace(command))
			if other := otherCommand.FindStringSubmatch(comment); other != nil {
				commands = append(commands, other[1])
			}
		}
		blocks = append(blocks, commands)
	}
	require.NotEmpty(t, blocks)
	require.Equal(t, cloneCommand, blocks[0][0])
	return blocks
}

// exampleCommands returns the commands of the table in start/examples.md, or in its translation.
func exampleCommands(t *testing.T, name string) (commands []string) {
	t.Helper()
	page := readPage(t, name)
	for _, row := range exampleRow.FindAllStringSubmatch(page, -1) {
		commands = append(commands, "go run "+row[1])
	}
	require.Len(t, commands, strings.Count(page, "\n| ")-1, "each row below the header has a command")
	require.NotRegexp(t, shellBlock, page, "only the table's commands are tested")
	return commands
}

func TestTranslatedCommands(t *testing.T) {
	require.Equal(t, readmeCommands(t, "README.md"), readmeCommands(t, "README.zh-CN.md"))
	require.Equal(t, exampleCommands(t, "start/examples.md"), exampleCommands(t, "zh-CN/start/examples.md"))
}

// TestReadmeAndExamples runs each command of the README and of start/examples.md.
//
// The clone is shallow, so the game uses it as a local copy, and no commit of the test reaches the module
// cache. The test can therefore share that cache, and the compiled dependencies, with all other tests.
func TestReadmeAndExamples(t *testing.T) {
	testlevel.Long(t, "builds all examples")
	for _, program := range []string{"bash", "git", "make"} {
		if _, err := exec.LookPath(program); err != nil {
			proctest.Missing(t, "needs "+program)
		}
	}
	root, err := filepath.Abs("..")
	require.NoError(t, err)
	home := t.TempDir()
	s := &shell{t: t, dir: home, env: append(os.Environ(),
		"ROOT="+root, "GOWORK=", "GOSUMDB=off", "MAKEFLAGS=", "GIT_CONFIG_GLOBAL="+filepath.Join(home, "gitconfig"))}
	s.run(`git init --quiet --bare address
		git config --global url."$PWD/address".insteadOf https://github.com/troupe-go/troupe
		export GIT_DIR="$PWD/address"
		git --work-tree="$ROOT" add --all "$ROOT"
		git --work-tree="$ROOT" -c user.name=test -c user.email=test@example.com commit --quiet -m 'the working tree'
		git rev-parse HEAD >address/shallow`)
	s.try(cloneCommand)
	clone := s.dir
	tried := s.followReadme()
	for _, command := range exampleCommands(t, "start/examples.md") {
		if !strings.Contains(tried, "$ "+command+"\n") {
			s.try(command)
		}
	}

	// The file of a compiled package is named after its source, its dependencies and the build flags.
	const listCompiled = `go list -deps -export -f '{{.ImportPath}} {{.Export}}' %s | grep -v -e troupe-go/ -e example.com/ | sort`
	ofWorkspace := s.run(fmt.Sprintf(listCompiled, "./cmd/troupe ./cmd/troupe/internal/scaffold/_game"))
	require.Contains(t, ofWorkspace, "github.com/hashicorp/raft /")
	s.dir = filepath.Join(clone, "../mygame")
	require.Equal(t, ofWorkspace, s.run(fmt.Sprintf(listCompiled, ". github.com/troupe-go/troupe/cmd/troupe")),
		"the game and make test must share their compiled dependencies")
}

// TestReadmeInEveryCopy follows the README in each kind of copy, and then works on the game.
func TestReadmeInEveryCopy(t *testing.T) {
	const withoutGit = `mkdir "$TOOLS"
		IFS=:; for dir in $PATH; do ln -s "$dir"/* "$TOOLS" 2>/dev/null || true; done
		rm "$TOOLS/git"`
	for _, c := range []struct {
		name     string
		commands string // begin in a full clone, and end in the copy
		whyLocal string
	}{
		{"full clone", "", ""},
		{"shallow clone", `git clone --quiet --depth 1 "file://$PWD" ../shallow/troupe; cd ../shallow/troupe`, "is a shallow clone"},
		{"fork", `git -c user.name=test -c user.email=test@example.com commit --quiet --allow-empty -m local`, "is not on a branch"},
		{"ZIP file in another repository", `git init --quiet "../my games"
			git archive --prefix=troupe-main/ HEAD | tar -x -C "../my games"
			cd "../my games/troupe-main"
			test -z "$(find . -type l)" # many ZIP tools restore neither links nor execute bits
			find . -type f -exec chmod -x {} +
			` + withoutGit, "is not a git clone"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShell(t)
			tools := filepath.Join(t.TempDir(), "bin")
			s.env = append(s.env, "TOOLS="+tools)
			s.run(c.commands)
			if strings.HasSuffix(c.commands, withoutGit) {
				s.env = append(s.env, "PATH="+tools)
			}
			printed := s.followReadme()
			library := s.dir
			s.run("cd ../mygame; go generate; go mod tidy -diff; go test ./...")
			if c.whyLocal == "" {
				s.requireVersion(library)
				return
			}
			require.Contains(t, printed, "because the copy")
			require.Contains(t, printed, c.whyLocal)
			s.write("queue.go", "package main\n\nimport _ \"github.com/troupe-go/troupe/mq\"\n")
			require.Equal(t, library+"/mq\n", s.run("go mod tidy; go list -f '{{.Dir}}' github.com/troupe-go/troupe/mq"))

			// The Dockerfile builds these packages without the copy.
			s.run("go mod vendor")
			require.NoError(t, os.RemoveAll(library))
			s.run("GOPROXY=off go list -deps . github.com/troupe-go/troupe/cmd/troupe")
		})
	}
}

// followReadme tries the README's commands after git clone. Each block begins in the shell's folder,
// and the shell returns there. It returns each command after "$ ", with its output.
func (s *shell) followReadme() string {
	s.t.Helper()
	var printed strings.Builder
	library := s.dir
	blocks := readmeCommands(s.t, "README.md")
	blocks[0] = blocks[0][1:]
	for _, block := range blocks {
		for _, command := range block {
			fmt.Fprintf(&printed, "$ %s\n%s", command, s.try(command))
		}
		s.dir = library
	}
	return printed.String()
}

// try runs a command, requires its proof and the exit status 0, and returns its output.
func (s *shell) try(command string) string {
	s.t.Helper()
	p := proofOf(s.t, command)
	if p.serves {
		return s.serve(command, p)
	}
	printed := s.run(command + " " + p.flags)
	require.Regexp(s.t, p.printed, printed, command)
	return printed
}

// serve waits for the proof of a server, and then stops the server as Ctrl-C does.
func (s *shell) serve(command string, p proof) string {
	s.t.Helper()
	const name = "server"
	begun := time.Now()
	cmd := exec.Command("bash", "-c", "exec "+command+" "+p.flags)
	cmd.Dir, cmd.Env, cmd.SysProcAttr = s.dir, s.env, &syscall.SysProcAttr{Setpgid: true}
	group := proctest.ForTest(s.t)
	process, err := group.Start(cmd, name)
	require.NoError(s.t, err)
	defer func() { _ = syscall.Kill(-process.PID(), syscall.SIGKILL) }() // after a failure, go run would leave its program

	require.NoError(s.t, group.Await(s.t.Context(), name, startLimit, func() error {
		printed := group.Log(name)
		require.NotRegexp(s.t, devFailure, printed)
		if !regexp.MustCompile(p.printed).MatchString(printed) {
			return fmt.Errorf("the output lacks %q", p.printed)
		}
		if p.title != "" && !pageAddress.MatchString(printed) {
			return errors.New("the output lacks the page's address")
		}
		return nil
	}), command)
	if p.title != "" {
		page, err := proctest.Request(s.t.Context(), http.MethodGet, pageAddress.FindStringSubmatch(group.Log(name))[1]+"/")
		require.NoError(s.t, err, command)
		require.Contains(s.t, string(page), "<title>"+p.title+"</title>", command)
	}

	require.NoError(s.t, syscall.Kill(-process.PID(), syscall.SIGINT))
	require.NoError(s.t, process.Wait(5*time.Minute), command)
	if strings.HasPrefix(command, "go run ") { // it always fails after Ctrl-C, and prints the status of a program that has failed
		require.NotRegexp(s.t, `(?m)(exit status \d+|signal: .*)$`, group.Log(name), command)
	} else {
		require.Zero(s.t, process.State().ExitCode(), command)
	}
	require.NotContains(s.t, group.Log(name), "troupe dev: the old server", "the server must stop gracefully")
	s.t.Logf("%4.0f s: %s", time.Since(begun).Seconds(), command)
	return group.Log(name)
}
