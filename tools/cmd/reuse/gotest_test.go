// SPDX-License-Identifier: MIT

//go:build linux && amd64

package main

import "testing"

// workspace has a test that reads a file of another module, builds and starts a program, and reads a variable.
var workspace = map[string]string{
	"go.work":         "go 1.27.0\nuse ./game\nuse ./other\n",
	"other/go.mod":    "module other\ngo 1.27.0\n",
	"other/data.txt":  "good",
	"other/early.txt": "good",
	"other/README.md": "",
	"other/main.go":   "package main\nfunc main() { print(`good`) }\n",
	"game/go.mod":     "module game\ngo 1.27.0\n",
	"game/game_test.go": `package game

import (
	"cmp"
	"os"
	"os/exec"
	"testing"
)

var early, _ = os.ReadFile("../other/early.txt")
var variable = cmp.Or(os.Getenv("WORD"), "good")

func TestInputs(t *testing.T) {
	data, _ := os.ReadFile("../other/data.txt")
	printed, _ := exec.Command("go", "run", "other").CombinedOutput()
	for _, word := range []string{string(early), string(data), string(printed), variable} {
		if word != "good" {
			t.Fatal(word)
		}
	}
}
`,
}

func TestChangedInputFailsThePackage(t *testing.T) {
	t.Parallel()
	p := newProject(t, workspace)
	check := []string{"test", "-vet=off", "./game"}
	p.expect(passed, check...)
	p.write("other/README.md", "The go command gets only this file's status.")
	p.write("other/data.txt", "good")
	p.expect(reused, check...)

	for file, fault := range map[string]string{
		"other/data.txt":  "evil",
		"other/early.txt": "evil",
		"other/main.go":   "package main\nfunc main() { print(`evil`) }\n",
	} {
		p.write(file, fault)
		out := p.expect(failed, check...)
		contains(t, out, "game is outdated by "+file)
		contains(t, out, "evil")
		p.write(file, workspace[file])
		p.expect(passed, check...)
	}

	p.expect(passed, "test", "-vet=off", "-count=1", "./game")
	p.expect(reused, check...)
	p.env = append(p.env, "WORD=evil")
	p.expect(failed, check...)
}

// With -trimpath, both checkouts have the same test binary.
func TestCheckoutsDoNotShareResults(t *testing.T) {
	t.Parallel()
	check := []string{"test", "-vet=off", "-trimpath", "./game"}
	newProject(t, workspace).expect(passed, check...)
	second := newProject(t, workspace)
	second.write("other/data.txt", "evil")
	second.expect(failed, check...)
}
