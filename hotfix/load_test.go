// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package hotfix_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/fixbuild"
	"github.com/troupe-go/troupe/internal/fixfile"
)

var (
	processes = flag.Int("processes", 0, "how many programs TestUnderLoad runs, one after the other; 0 leaves it out")
	rounds    = flag.Int("rounds", 10, "how often the fix comes and goes in each")
	calm      = flag.Bool("calm", false, "a game with processor time to spare")
)

// TestUnderLoad brings a fix to a game in which a lot goes on. It compiles the library for a
// plugin, which takes minutes the first time:
//
//	go test -run UnderLoad -processes 20 -v .
func TestUnderLoad(t *testing.T) {
	if *processes == 0 {
		t.Skip("-processes says how often")
	}
	dir := t.TempDir()
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(dir, os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOWORK", "off")
	run := func(name string, args ...string) string {
		t.Helper()
		cmd := exec.Command(name, args...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", name, args[0], err, out)
		}
		return strings.TrimSpace(string(out))
	}
	run("go", "mod", "edit", "-replace=github.com/troupe-go/troupe="+root)
	server := filepath.Join(dir, "server")
	run("go", "build", "-trimpath", "-buildvcs=false", "-o", server, "./internal/cmd/demo")

	const source = "internal/cmd/demo/world/world.go"
	was, err := os.ReadFile(filepath.Join(dir, source))
	if err != nil {
		t.Fatal(err)
	}
	now := strings.NewReplacer("p.hp += armour(n) } // the bug", "p.hp -= armour(n) }", "return a - b // another bug", "return b - a").Replace(string(was))
	if err := os.WriteFile(filepath.Join(dir, source), []byte(now), 0o600); err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	r, err := fixbuild.Make(t.Context(), fixbuild.Options{Program: server, Dir: dir, Was: map[string][]byte{source: was}})
	if err != nil {
		t.Fatal(err, r)
	}
	t.Logf("built in %v: %v", time.Since(begun).Round(100*time.Millisecond), r.File.Functions)
	secret := filepath.Join(dir, "key")
	public, err := fixfile.NewKey(secret)
	if err != nil {
		t.Fatal(err)
	}
	key, err := fixfile.ReadKey(secret)
	if err := errors.Join(err, r.File.Sign(key, "test", "who is hit is hurt", time.Now()), os.WriteFile(filepath.Join(dir, "fix"), r.File.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	for range *processes {
		t.Log(run(server, "-fix", filepath.Join(dir, "fix"), "-key", public, "-rounds", fmt.Sprint(*rounds), fmt.Sprint("-calm=", *calm)))
	}
}
