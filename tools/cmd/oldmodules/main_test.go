// SPDX-License-Identifier: MIT

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

func TestChangedInternalFunction(t *testing.T) {
	root := t.TempDir()
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	err := os.CopyFS(root, fstest.MapFS{
		"go.work":           file("go 1.27.0\nuse .\nuse ./cmd/troupe\n"),
		"go.mod":            file("module " + repo.RootPath + "\ngo 1.27.0\n"),
		"internal/x/x.go":   file("package x; func Merge() {}; const Gold = 1"),
		"cmd/troupe/go.mod": file("module " + repo.RootPath + "/cmd/troupe\ngo 1.27.0\n"),
		"cmd/troupe/internal/scaffold/_game/game_test.go": file(`package game; import ("testing"; "` + repo.RootPath + `/internal/x")
			func TestPlay(t *testing.T) { if x.Gold != 1 { t.Error("wrong gold") } }`),
		"cmd/troupe/main.go": file(`package main; import "` + repo.RootPath + `/internal/x"; func main() { x.Merge() }`),
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, args := range []string{"init", "add .", "-c user.name=test -c user.email=test@example.com commit -m release"} {
		if _, err := repo.Output(root, nil, "git", strings.Fields(args)...); err != nil {
			t.Fatal(err)
		}
	}
	change := func(parameters, gold string) error {
		text := "package x; func Merge(" + parameters + ") {}; const Gold = " + gold
		if err := os.WriteFile(filepath.Join(root, "internal/x/x.go"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return run(root, []string{"HEAD"}, true)
	}
	if err := change("...int", "1"); err != nil {
		t.Errorf("a compatible change: %v", err)
	}
	if err := change("int", "1"); err == nil || !strings.Contains(err.Error(), "x.Merge") {
		t.Errorf("an incompatible change: got %v, want an error that names x.Merge", err)
	}
	if err := change("", "2"); err == nil || !strings.Contains(err.Error(), "wrong gold") {
		t.Errorf("a change of behavior: got %v, want the failure of the starter's test", err)
	}
}
