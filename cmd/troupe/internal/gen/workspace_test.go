// SPDX-License-Identifier: MIT

package gen_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/troupe-go/troupe/cmd/troupe/internal/gen"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestMain sets what all workspaces need; a test that sets it could not run in
// parallel with others.
func TestMain(m *testing.M) {
	if err := os.Setenv("GOWORK", "auto"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// workspace is a module that uses the library as it is in this repository.
type workspace struct {
	*testing.T
	dir string
}

// long skips what generates again and again or builds the result, for each time the go command
// compiles the package: a second of processor time.
func long(t *testing.T) {
	t.Helper()
	testlevel.Long(t, "compiles many times")
}

// newWorkspace returns a module in a Go workspace with the modules of this repository, so that it
// shares their build cache entries. With a replace directive the go command would compile the
// library again: under -trimpath, the module version is part of the cache key.
func newWorkspace(t *testing.T, files []txtar.File) workspace {
	t.Helper()
	root, err := filepath.Abs("../../../..")
	check(t, err)
	w := workspace{t, t.TempDir()}
	work, err := os.ReadFile(filepath.Join(root, "go.work"))
	check(t, err)
	modules := regexp.MustCompile(`(?m)^\t\.\S*`).ReplaceAllStringFunc(string(work), func(dir string) string {
		return strconv.Quote(filepath.Join(root, strings.TrimSpace(dir)))
	})
	w.write("go.work", modules+"\nuse .\n")
	w.write("go.mod", "module example.com/game\n\ngo 1.27.0\n")
	for _, f := range files {
		w.write(f.Name, string(f.Data))
	}
	return w
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w workspace) write(name, content string) {
	w.Helper()
	path := filepath.Join(w.dir, name)
	check(w, os.MkdirAll(filepath.Dir(path), 0o755))
	check(w, os.WriteFile(path, []byte(content), 0o644))
}

func (w workspace) read(name string) string {
	w.Helper()
	data, err := os.ReadFile(filepath.Join(w.dir, name))
	check(w, err)
	return string(data)
}

// replace edits a file; the old text must be there.
func (w workspace) replace(name, from, to string) {
	w.Helper()
	before := w.read(name)
	if !strings.Contains(before, from) {
		w.Fatalf("%s does not contain %q", name, from)
	}
	w.write(name, strings.Replace(before, from, to, 1))
}

// gen runs "troupe gen" with these arguments and returns what it prints.
func (w workspace) gen(args ...string) (string, error) {
	w.Helper()
	var out bytes.Buffer
	options, err := gen.ParseFlags(append([]string{"-dir", w.dir}, args...), &out)
	check(w, err)
	if w.dir == everything {
		// These tests must not depend on this repository's history. make lint covers it.
		options.IgnoreHistory()
	}
	err = gen.Run(context.Background(), options, &out, &out)
	return out.String(), err
}

func (w workspace) mustGen(args ...string) string {
	w.Helper()
	out, err := w.gen(args...)
	check(w, err)
	return out
}

// refused returns the error of "troupe gen", which must contain want.
func (w workspace) refused(want string, args ...string) error {
	w.Helper()
	_, err := w.gen(args...)
	if err == nil || !strings.Contains(err.Error(), want) {
		w.Fatalf("got %v, want %q", err, want)
	}
	return err
}

// printedCommands returns the arguments of each command in a refusal.
func printedCommands(refusal error) (commands [][]string) {
	for _, line := range regexp.MustCompile(`go tool troupe gen (.*)`).FindAllStringSubmatch(fmt.Sprint(refusal), -1) {
		commands = append(commands, shellWords(line[1]))
	}
	return commands
}

func shellWords(line string) (words []string) {
	for _, word := range regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`).FindAllString(line, -1) {
		words = append(words, strings.Trim(word, `'"`))
	}
	return words
}

// override runs the command that a refusal ends with.
func (w workspace) override(refusal error) {
	w.Helper()
	commands := printedCommands(refusal)
	if len(commands) == 0 {
		w.Fatalf("got %v, want a command", refusal)
	}
	w.mustGen(commands[len(commands)-1]...)
}

// goVet compiles the packages and looks for mistakes in them.
func (w workspace) goVet(patterns ...string) {
	w.Helper()
	w.run("vet", patterns)
}

// goTest runs the tests of the packages.
func (w workspace) goTest(patterns ...string) {
	w.Helper()
	w.run("test", patterns)
}

// run ends the test unless the long tests run; what it has checked until then counts.
func (w workspace) run(command string, patterns []string) {
	w.Helper()
	long(w.T)
	cmd := exec.Command("go", append([]string{command}, patterns...)...)
	cmd.Dir = w.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		w.Fatalf("go %s: %v\n%s", command, err, out)
	}
}

func parseArchive(t *testing.T, name string) *txtar.Archive {
	t.Helper()
	archive, err := txtar.ParseFile(filepath.Join("testdata", name))
	check(t, err)
	return archive
}
