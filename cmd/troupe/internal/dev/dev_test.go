// SPDX-License-Identifier: MIT

//go:build unix

package dev

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSources(t *testing.T) {
	s := sources{dir: t.TempDir()}
	write(t, s.dir, map[string]string{
		"main.go": "package main\r\n\r\n//go:embed all:page \"a b.txt\"\r\n", "a b.txt": "", "go.mod": "", "page/lib/a.js": "",
		"game/a.go": "//go:embed *.json\n", "game/items.json": "1", "game/a_test.go": "", "game/.a.go.swp": "", "game/#a.go#": "", "page/a.js~": "",
		"data/game.db": "", "server.log": "", "items.json": "", "node_modules/a.ts": "", ".git/a.go": "",
		"page/vendor/b.js": "", "page/.well-known/c": "", "game/b.go": "//go:embed tables\n", "game/tables/#a.csv": "", "game/tables/.hidden": "",
	})
	first := s.scan()
	want := []string{"a b.txt", "game/a.go", "game/b.go", "game/items.json", "game/tables/#a.csv", "go.mod", "main.go", "page/.well-known/c", "page/lib/a.js", "page/vendor/b.js"}
	for i, name := range want {
		want[i] = filepath.Join(s.dir, name)
	}
	if got := slices.Sorted(maps.Keys(first)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for text, same := range map[string]bool{"1": true, "2": false} {
		if write(t, s.dir, map[string]string{"game/items.json": text}); maps.Equal(first, s.scan()) != same {
			t.Errorf("after writing %s: want unchanged = %v", text, same)
		}
	}
}

func TestSourcesOutsideTheFolder(t *testing.T) {
	t.Setenv("GOWORK", "off")
	root := t.TempDir()
	write(t, root, map[string]string{
		"game/go.mod":  "module game\n\ngo 1.27\n\nrequire lib v0.0.0\n\nreplace lib => ../lib\n",
		"game/main.go": "package main\n\nimport (\n_ \"game/linked\"\n_ \"lib/rules\"\n)\n",
		"shared/a.go":  "package linked\n", "lib/go.mod": "module lib\n", "lib/rules/a.go": "package rules\n\n//go:embed *.txt\n",
	})
	if err := os.Symlink("../shared", filepath.Join(root, "game/linked")); err != nil {
		t.Fatal(err)
	}
	d := &session{pkg: ".", sources: sources{dir: filepath.Join(root, "game")}}
	if output, err := d.listPackages(t.Context()); err != nil {
		t.Fatal(err, output)
	}
	for name, watched := range map[string]bool{
		"shared/a.go": true, "shared/new.go": true, "lib/go.mod": true, "lib/rules/new.txt": true, "game/fast.s": true, "lib/unused/a.go": false, "shared/a.log": false,
	} {
		before := d.sources.scan()
		write(t, root, map[string]string{name: "changed"})
		if maps.Equal(before, d.sources.scan()) == watched {
			t.Errorf("%s: want watched = %v", name, watched)
		}
	}
}

// program writes each line with one call, so that the command's own messages cannot split it.
const program = `package main

import (
	_ "embed"
	"os"
	"os/signal"
	"syscall"
)

//go:generate cp word.proto word.txt
//go:embed word.txt
var word string

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt, syscall.SIGTERM)
	os.WriteFile("state.json", []byte(word), 0o644)
	os.Stderr.WriteString("running " + word + " " + os.Args[1] + " TROUPE_DEV=" + os.Getenv("TROUPE_DEV") + "\n")
	if word == "crash" {
		os.Exit(3)
	}
	<-stop
	os.Stderr.WriteString("saved " + word + "\n")
}
`

func TestRun(t *testing.T) {
	testlevel.Long(t, "builds programs")
	t.Setenv("GOWORK", "off")
	dir, out, code := t.TempDir(), new(transcript), make(chan int, 1)
	if got := Run(t.Context(), dir, nil, out, out); got != 2 {
		t.Errorf("in an empty folder: exit code %d", got)
	}
	out.await(t, "not a main package")
	write(t, dir, map[string]string{"go.mod": "module game\n\ngo 1.27\n", "main.go": program, "word.proto": "one"})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() { code <- Run(ctx, dir, []string{"-flag", "-http", "127.0.0.1:0"}, out, out) }()
	out.await(t, "building")
	out.await(t, "running one -flag TROUPE_DEV=1")

	write(t, dir, map[string]string{"main.go": program + "var _ = missing\n"})
	if text := out.await(t, "undefined: missing"); !strings.Contains(text, "keeps running") || strings.Contains(text, "saved") {
		t.Errorf("after a compile error: %s", text)
	}
	write(t, dir, map[string]string{"word.proto": "crash", "main.go": program})
	out.await(t, "saved one")
	out.await(t, "exit status 3")
	out.await(t, "the error is also on ")
	_, page := get(t, out.await(t, "\n"))
	require.Contains(t, page, "exit status 3")
	write(t, dir, map[string]string{"word.proto": "two"})
	out.await(t, "running two")
	cancel()
	out.await(t, "saved two")
	if got := <-code; got != 0 {
		t.Errorf("exit code %d", got)
	}
}

func TestGeneratedFileCausesNoSecondBuild(t *testing.T) {
	t.Setenv("GOWORK", "off")
	out := new(transcript)
	d := &session{pkg: ".", sources: sources{dir: t.TempDir()}, temp: t.TempDir(), stdout: out, stderr: out}
	write(t, d.sources.dir, map[string]string{"go.mod": "module game\n\ngo 1.27\n", "main.go": program + "var _ = missing\n", "word.proto": "one"})
	d.update(t.Context(), d.sources.scan(), nil)
	if builds := strings.Count(out.text, "undefined: missing"); builds != 1 {
		t.Errorf("%d builds:\n%s", builds, out.text)
	}
}

// updateWithGenerator updates a program that does not compile. Its generator copies word.proto and then runs
// a script, in which $run is the number of the run. The result is the number of runs and the command's output.
func updateWithGenerator(t *testing.T, dir, script string, edited ...string) (runs int, output string) {
	t.Helper()
	t.Setenv("GOWORK", "off")
	out := new(transcript)
	d := &session{pkg: ".", sources: sources{dir: dir}, temp: t.TempDir(), stdout: out, stderr: out}
	write(t, dir, map[string]string{
		"go.mod": "module game\n\ngo 1.27\n", "word.proto": "one",
		"main.go":     program + "var _ = missing\n\n//go:generate sh generate.sh\n",
		"generate.sh": "echo >>runs; run=$(($(wc -l <runs)))\n" + script,
	})
	d.update(t.Context(), d.sources.scan(), edited)
	lines, err := os.ReadFile(filepath.Join(dir, "runs"))
	if err != nil {
		t.Fatal(err, out.text)
	}
	return len(lines), out.text
}

// The script saves files at the worst time: after the generator has read them.
func TestEditsDuringConsecutiveGenerations(t *testing.T) {
	dir := t.TempDir()
	updateWithGenerator(t, dir, "case $run in 2) echo // >>main.go ;; 3) printf two >word.proto ;; esac")
	word, err := os.ReadFile(filepath.Join(dir, "word.txt"))
	if err != nil || string(word) != "two" {
		t.Errorf("the generated file has %q, want the last edit: %v", word, err)
	}
}

// An editor that saves automatically changes one file during many generations.
func TestOneFileIsEditedDuringConsecutiveGenerations(t *testing.T) {
	dir := t.TempDir()
	_, output := updateWithGenerator(t, dir, "if [ $run -le 3 ]; then printf edit$run >word.proto; fi", filepath.Join(dir, "word.proto"))
	word, err := os.ReadFile(filepath.Join(dir, "word.txt"))
	if err != nil || string(word) != "edit3" {
		t.Errorf("the generated file has %q, want the last edit: %v", word, err)
	}
	require.Equal(t, 1, strings.Count(output, "undefined: missing"), "only the last edit is built")
	if strings.Contains(output, "keep changing") {
		t.Errorf("the command has reported an unstable generator:\n%s", output)
	}
}

func TestEditedOutputOfUnstableGenerator(t *testing.T) {
	dir := t.TempDir()
	runs, output := updateWithGenerator(t, dir, "echo $run >word.proto", filepath.Join(dir, "word.proto"))
	if want := maxEditRepeats + maxRepeats + 1; runs != want || !strings.Contains(output, "keep changing") {
		t.Errorf("%d runs, want %d and a message:\n%s", runs, want, output)
	}
}

func TestGeneratorWhoseOutputDiffersEachTime(t *testing.T) {
	for script, file := range map[string]string{"echo $run >word.proto; cp go.mod word.txt": "word.proto", "touch $run.proto": "3.proto"} {
		runs, output := updateWithGenerator(t, t.TempDir(), script)
		if runs != maxRepeats+1 || !strings.Contains(output, file) {
			t.Errorf("%s: %d runs, want %d and a message about %s:\n%s", script, runs, maxRepeats+1, file, output)
		}
	}
}

// throughGo returns the arguments of a program named go that waits for the command, as "go tool" does.
func throughGo(t *testing.T) []string {
	launcher := filepath.Join(t.TempDir(), "go")
	require.NoError(t, os.Symlink("/bin/sh", launcher))
	return []string{launcher, "-c", `"$0" "$@"; exit`, os.Args[0]}
}

// startCommand starts "troupe dev -flag" for dir.
func startCommand(t *testing.T, dir string, stderr io.Writer, args []string) *exec.Cmd {
	command := exec.CommandContext(t.Context(), args[0], append(args[1:], "command", dir)...)
	command.Env, command.Stderr = append(os.Environ(), "GOWORK=off"), stderr
	require.NoError(t, command.Start())
	return command
}

func TestEndOfCommandStopsItsGenerator(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	for name, c := range map[string]struct {
		args   []string
		signal syscall.Signal
	}{
		"SIGTERM": {[]string{self}, syscall.SIGTERM}, "SIGINT": {[]string{self}, syscall.SIGINT}, "SIGHUP": {[]string{self}, syscall.SIGHUP},
		"SIGKILL": {[]string{self}, syscall.SIGKILL}, "SIGKILL to go tool": {throughGo(t), syscall.SIGKILL},
	} {
		t.Run(name, func(t *testing.T) {
			dir, generator := t.TempDir(), newObserver(t)
			source := fmt.Sprintf("package main\n\n//go:generate %q generator %s\n", self, generator.Addr())
			write(t, dir, map[string]string{"go.mod": "module game\n\ngo 1.27\n", "main.go": source})
			command := startCommand(t, dir, io.Discard, c.args)
			generator.awaitStart()
			require.NoError(t, command.Process.Signal(c.signal))
			generator.awaitEnd()
			command.Wait()
		})
	}
}

func TestKilledCommandStopsItsServer(t *testing.T) {
	testlevel.Long(t, "builds programs")
	for _, args := range [][]string{{os.Args[0]}, throughGo(t)} {
		dir, out := t.TempDir(), new(transcript)
		write(t, dir, map[string]string{"go.mod": "module game\n\ngo 1.27\n", "main.go": program, "word.proto": "one"})
		command := startCommand(t, dir, out, args)
		if !strings.Contains(out.await(t, "running one"), "started after") {
			out.await(t, "started after")
		}
		command.Process.Kill()
		out.await(t, "saved one")
		command.Wait()
	}
}

func TestWarningsOfGeneratorsAreShownOnce(t *testing.T) {
	runs, output := updateWithGenerator(t, t.TempDir(), "echo progress; echo 'a.go:3:1: warning: hidden handler' >&2")
	if runs < 2 {
		t.Fatalf("%d runs, want a repeated generation", runs)
	}
	if strings.Count(output, "a.go:3:1: warning: hidden handler\n") != 1 || strings.Contains(output, "progress") {
		t.Errorf("want the warning once, and no standard output:\n%s", output)
	}
}
