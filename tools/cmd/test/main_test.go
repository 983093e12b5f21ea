// SPDX-License-Identifier: MIT

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

const top = "../../.."

var sample = map[string]string{
	"go.mod": "module sample\ngo 1.27\n",
	"good/good_test.go": `package good

import "testing"

func TestQuick(t *testing.T) {
	t.Run("part", func(t *testing.T) { t.Log("log of a passed test") })
}

func TestLanding(t *testing.T) {
	if testing.Short() {
		t.Skip()
	}
}
`,
	"bad/bad_test.go": `package bad

import "testing"

func TestPasses(t *testing.T) { t.Log("log of a passed test") }

func TestFails(t *testing.T) {
	t.Run("part", func(t *testing.T) { t.Error("wrong sum") })
}

func TestCrashes(t *testing.T) {
	go panic("crash in another goroutine")
	select {}
}
`,
	"broken/broken_test.go": "package broken\n\nvar _ = missing\n",
}

func sampleOptions(t *testing.T) options {
	t.Setenv("GOWORK", "off")
	root := t.TempDir()
	for name, content := range sample {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return options{root: root, program: "go"}
}

func TestCountsOfEachLevel(t *testing.T) {
	o := sampleOptions(t)
	for landing, want := range map[bool]string{false: "1 passed, 0 failed, 1 skipped", true: "2 passed, 0 failed, 0 skipped"} {
		o.landing = landing
		var out strings.Builder
		counts, err := run(o, []string{"./good"}, &out)
		if err != nil || counts.String() != want {
			t.Errorf("landing %t: got %q and the error %v, want %q", landing, counts, err, want)
		}
		if !strings.HasPrefix(out.String(), "ok  \tsample/good") || strings.Count(out.String(), "\n") != 1 {
			t.Errorf("the output is not the package's one line:\n%s", &out)
		}
	}
}

func TestFailuresArePrinted(t *testing.T) {
	var out strings.Builder
	counts, err := run(sampleOptions(t), []string{"./..."}, &out)
	if err == nil || counts.passed != 2 || counts.failed == 0 {
		t.Errorf("got %q and the error %v", counts, err)
	}
	for _, want := range []string{"wrong sum", "--- FAIL: TestFails", "crash in another goroutine", "FAIL\tsample/bad", "undefined: missing"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
	if strings.Contains(out.String(), "log of a passed test") {
		t.Errorf("the output has the log of a passed test:\n%s", &out)
	}
}

func TestQuickTestsHaveEveryLibraryPackage(t *testing.T) {
	t.Setenv("GOWORK", "")
	all, err := testedPackages(top, "linux", true)
	if err != nil {
		t.Fatal(err)
	}
	quick, err := testedPackages(top, "linux", false)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range all {
		dir, _ := repo.Dir(path)
		isInternal := slices.Contains(strings.Split(dir, "/"), "internal")
		isExample := dir == "docs" || dir == "gate/conversations" || strings.HasPrefix(dir, "examples/")
		if !isInternal && !isExample && !slices.Contains(quick, path) {
			t.Errorf("the quick tests lack the public package %s", dir)
		}
	}
	for _, dir := range landingOnly {
		if _, err := os.Stat(filepath.Join(top, dir)); err != nil {
			t.Error(err)
		}
	}
}
