// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// A sample is a repository with the root module, the public modules gate and mq, and the private module chaos.
type sample struct {
	t    *testing.T
	root string
}

func newSample(t *testing.T) sample {
	s := sample{t, t.TempDir()}
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(t.TempDir(), "gitconfig"))
	s.git("init", "--quiet")
	s.write("go.mod", "module "+repo.RootPath+"\n")
	for _, dir := range []string{"chaos", "gate", "mq"} {
		s.require(dir, "v0.0.1")
	}
	s.commit()
	return s
}

func (s sample) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s sample) git(args ...string) {
	s.t.Helper()
	_, err := repo.Output(s.root, nil, "git", args...)
	s.must(err)
}

func (s sample) commit() {
	s.t.Helper()
	s.git("add", "--all")
	s.git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--quiet", "-m", "change")
}

func (s sample) write(name, text string) {
	s.t.Helper()
	file := filepath.Join(s.root, name)
	s.must(os.MkdirAll(filepath.Dir(file), 0o755))
	s.must(os.WriteFile(file, []byte(text), 0o644))
}

// require writes a module that requires the root module at version.
func (s sample) require(dir, version string) {
	s.t.Helper()
	s.write(dir+"/go.mod", "module "+repo.ModulePath(dir)+"\n\nrequire (\n\texample.com/other v1.2.3\n\t"+
		repo.RootPath+" "+version+"\n)\n\nreplace "+repo.RootPath+" => ..\n")
}

func (s sample) wantInModule(dir string, lines ...string) {
	s.t.Helper()
	text, err := os.ReadFile(filepath.Join(s.root, dir, "go.mod"))
	s.must(err)
	for _, want := range lines {
		if !strings.Contains(string(text), want+"\n") {
			s.t.Errorf("no %q in\n%s", want, text)
		}
	}
}

func TestWriteVersions(t *testing.T) {
	s := newSample(t)
	version, err := commitVersion(s.root, "HEAD")
	s.must(err)
	s.must(writeVersions(s.root, "HEAD"))
	s.wantInModule("gate", repo.RootPath+" "+version, "example.com/other v1.2.3", "replace "+repo.RootPath+" => ..")
	s.wantInModule("chaos", repo.RootPath+" v0.0.0")

	s.must(writeVersions(s.root, "v0.1.0"))
	s.wantInModule("gate", repo.RootPath+" v0.1.0")
	s.wantInModule("chaos", repo.RootPath+" v0.1.0")
}

func TestOnlyPublicCodeOutdatesThePin(t *testing.T) {
	for file, want := range map[string]error{
		"node.go":               errVersions,
		"gate/room/room.go":     errVersions,
		"chaosmonkey/monkey.go": errVersions,
		"node_test.go":          nil,
		"gate/testdata/game.go": nil,
		"gate/README.md":        nil,
		"chaos/main.go":         nil,
	} {
		t.Run(file, func(t *testing.T) {
			s := newSample(t)
			s.must(writeVersions(s.root, "HEAD"))
			s.write(file, "package sample\n")
			s.commit()
			if err := checkVersions(s.root); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
			s.must(writeVersions(s.root, "HEAD"))
			s.must(checkVersions(s.root))
		})
	}
}

func TestModulesRequireOneVersion(t *testing.T) {
	for _, dir := range []string{"chaos", "gate", "mq"} {
		s := newSample(t)
		s.must(checkVersions(s.root))
		s.require(dir, "v0.0.2")
		if err := checkVersions(s.root); !errors.Is(err, errVersions) {
			t.Errorf("%s requires another version: got %v", dir, err)
		}
	}
}

func TestPinMustBeInTheHistory(t *testing.T) {
	s := newSample(t)
	s.write("README.md", "dropped\n")
	s.commit()
	dropped, err := commitVersion(s.root, "HEAD")
	s.must(err)
	s.git("reset", "--quiet", "--hard", "HEAD^")
	s.must(writeVersions(s.root, dropped))
	if err := checkVersions(s.root); !errors.Is(err, errVersions) {
		t.Errorf("got %v", err)
	}
}
