// SPDX-License-Identifier: MIT

//go:build linux && amd64

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// With this variable, the test binary is the program.
const mainVariable = "REUSE_TEST_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(mainVariable) != "" {
		main()
		return
	}
	m.Run()
}

// A project is a small checkout.
type project struct {
	*testing.T
	root string
	env  []string
}

func newProject(t *testing.T, files map[string]string) *project {
	p := &project{T: t, root: t.TempDir(), env: []string{mainVariable + "=1", "GOWORK=", "TROUPE_TEST_POSTGRES=", "TROUPE_TEST_MYSQL=", "TROUPE_TEST_MONGO="}}
	p.write("tools/go.mod", "module tools\n")
	for name, text := range files {
		p.write(name, text)
	}
	return p
}

// write creates or replaces an executable file. A relative name is in the project.
func (p *project) write(name, text string) {
	p.Helper()
	if !filepath.IsAbs(name) {
		name = filepath.Join(p.root, name)
	}
	// A child process writes the file: a descriptor of this process could leak into a concurrent fork,
	// and Linux refuses to execute a file that is open for writing.
	cmd := exec.Command("sh", "-c", `mkdir -p "${1%/*}" && cat >"$1" && chmod +x "$1"`, "sh", name)
	cmd.Stdin = strings.NewReader(text)
	if out, err := cmd.CombinedOutput(); err != nil {
		p.Fatalf("write %s: %v\n%s", name, err, out)
	}
}

func (p *project) command(args ...string) *exec.Cmd {
	self, err := os.Executable()
	if err != nil {
		p.Fatal(err)
	}
	cmd := exec.Command(self, args...)
	cmd.Dir = p.root
	cmd.Env = append(cmd.Environ(), p.env...)
	return cmd
}

type outcome string

const (
	passed outcome = "passed"
	reused outcome = "reused"
	failed outcome = "failed"
)

// expect calls the program, and returns its output.
func (p *project) expect(want outcome, args ...string) string {
	p.Helper()
	out, err := p.command(args...).CombinedOutput()
	text := string(out)
	got := passed
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		got = failed
	} else if err != nil {
		p.Fatal(err)
	} else if strings.Contains(text, "reused: ") || strings.Contains(text, "(cached)") {
		got = reused
	}
	if got != want {
		p.Fatalf("the check has %s, want %s:\n%s", got, want, text)
	}
	return text
}

func (p *project) shell(script string) {
	p.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = p.root
	if out, err := cmd.CombinedOutput(); err != nil {
		p.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func contains(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("the output lacks %q:\n%s", part, text)
	}
}
