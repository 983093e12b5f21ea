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

// long stands in for testlevel.Long, which this module cannot import.
func long(t *testing.T, reason string) {
	t.Helper()
	if os.Getenv("TROUPE_TEST_LONG") != "1" {
		t.Skipf("%s: run it with TROUPE_TEST_LONG=1", reason)
	}
}

// TestRelease makes a release in a clone, and takes it from there with git, as users will.
func TestRelease(t *testing.T) {
	long(t, "builds all modules")
	home := t.TempDir()
	clone := filepath.Join(home, "clone")
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(home, "gitconfig"))
	must := func(dir, name string, args ...string) string {
		t.Helper()
		out, err := repo.Output(dir, nil, name, args...)
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(out)
	}
	root, err := filepath.Abs(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	must(home, "git", "clone", "--quiet", root, clone)
	must(home, "git", "config", "--global", "user.name", "test")
	must(home, "git", "config", "--global", "user.email", "test@example.com")

	for _, bad := range []string{"", "0.1.0", "v0.1", "v2.0.0", "v0.1.0+meta"} {
		if err := release(clone, bad, true); !errors.Is(err, errRelease) {
			t.Errorf("release %q: %v", bad, err)
		}
	}
	scrap := filepath.Join(clone, "scrap")
	if err := os.WriteFile(scrap, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := release(clone, "v0.1.0", true); !errors.Is(err, errRelease) {
		t.Error("a file that nobody committed:", err)
	}
	if err := os.Remove(scrap); err != nil {
		t.Fatal(err)
	}

	if err := release(clone, "v0.1.0", true); err != nil {
		t.Fatal(err)
	}
	if err := release(clone, "v0.1.0", true); !errors.Is(err, errRelease) {
		t.Error("a second time:", err)
	}
	dirs, err := repo.Public(clone)
	if err != nil {
		t.Fatal(err)
	}
	if tags := strings.Fields(must(clone, "git", "tag", "--points-at", "HEAD^")); len(tags) != len(dirs) {
		t.Error("tags:", tags)
	}
	if m, err := readManifest(filepath.Join(clone, "clients", "ts")); err != nil || m.Version != "0.1.0" {
		t.Error(m, err)
	}
	if text := must(clone, "git", "status", "--porcelain"); text != "" {
		t.Error("left over:", text)
	}

	user := filepath.Join(home, "user")
	if err := os.Mkdir(user, 0o755); err != nil {
		t.Fatal(err)
	}
	must(user, "git", "config", "--global", "url."+clone+".insteadOf", "https://"+repo.RootPath)
	cache := must(user, "go", "env", "GOMODCACHE")
	env := []string{
		"GOWORK=off", "GOPRIVATE=" + repo.RootPath, "GOFLAGS=-modcacherw", "GOSUMDB=off", "GOMODCACHE=" + filepath.Join(home, "cache"),
		"GOPROXY=file://" + filepath.ToSlash(cache) + "/cache/download," + must(user, "go", "env", "GOPROXY"),
	}
	for _, args := range [][]string{{"mod", "init", "example.com/user"}, {"get", repo.RootPath + "/gate@v0.1.0"}, {"list", "-m", repo.RootPath}, {"install", "-n", repo.RootPath + "/cmd/troupe@v0.1.0"}} {
		out, err := repo.Output(user, env, "go", args...)
		if err != nil {
			t.Fatal(err)
		}
		if args[0] == "list" && strings.TrimSpace(out) != repo.RootPath+" v0.1.0" {
			t.Error("the gate brings", out)
		}
	}
}

func TestRootTagIsPushedLastAndAlone(t *testing.T) {
	got := pushCommands("v1.0.0", []string{"v1.0.0", "gate/v1.0.0", "mq/v1.0.0"})
	if want := "\tgit push --atomic origin HEAD gate/v1.0.0 mq/v1.0.0 &&\n\tgit push origin v1.0.0\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
