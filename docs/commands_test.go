// SPDX-License-Identifier: MIT

//go:build !race

// The commands start programs of their own, in which the race detector would see nothing.

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// modules is the module cache of all shells: the real one must not keep the commit of a test.
var modules string

func TestMain(m *testing.M) {
	var err error
	if modules, err = os.MkdirTemp("", "modules"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(modules)
	m.Run()
}

// shell is somebody who types the commands of a document: in a clone of this repository
// first, as it is in the working tree, and with settings of their own.
type shell struct {
	t   *testing.T
	dir string // where the last command left off
	env []string
}

func newShell(t *testing.T) *shell {
	t.Helper()
	testlevel.Long(t, "builds programs")
	home := t.TempDir()
	s := &shell{t: t, dir: home, env: os.Environ()}
	goEnv := func(name string) string { return strings.TrimSpace(s.run("go env " + name)) }
	cache, proxy := goEnv("GOMODCACHE"), goEnv("GOPROXY")
	flags := strings.ReplaceAll(os.Getenv("GOFLAGS"), "-buildvcs=false", "") // a fix needs its program's commit
	// The modules of others stay unpacked. Ours have to come by the commands of each document.
	for _, dir := range []string{"github.com/troupe-go", "cache/download/github.com/troupe-go", "cache/vcs"} {
		require.NoError(t, os.RemoveAll(filepath.Join(modules, dir)))
	}
	s.env = append(s.env,
		"GOWORK=", "GOFLAGS="+flags+" -modcacherw -trimpath", // so the packages of others are built once
		"GOMODCACHE="+modules, "GOPROXY=file://"+filepath.ToSlash(cache)+"/cache/download,"+proxy,
		"GOENV="+filepath.Join(home, "goenv"), "GOCACHE="+goEnv("GOCACHE"), "GOSUMDB=off", "MAKEFLAGS=",
		"GIT_CONFIG_GLOBAL="+filepath.Join(home, "gitconfig"),
	)
	root, err := filepath.Abs("..")
	require.NoError(t, err)
	// The address has the history, and the working tree as its last commit, whose time is that
	// of the one before: then the version is the same for all tests, and compiled once.
	s.env = append(s.env, "ROOT="+root)
	s.run(`set -e
		git clone --quiet --bare --shared "$ROOT" address
		export GIT_DIR="$PWD/address" GIT_INDEX_FILE="$PWD/index"
		git --work-tree="$ROOT" add --all "$ROOT"
		git config user.name test && git config user.email test@example.com
		export GIT_COMMITTER_DATE="$(git -C "$ROOT" log -1 --format=%cI)" GIT_AUTHOR_DATE="$(git -C "$ROOT" log -1 --format=%cI)"
		commit=$(git commit-tree -p "$(git -C "$ROOT" rev-parse HEAD)" -m 'the working tree' "$(git write-tree)")
		git update-ref refs/heads/main "$commit" && git symbolic-ref HEAD refs/heads/main
		unset GIT_DIR GIT_INDEX_FILE
		git clone --quiet "$PWD/address" troupe`)
	s.dir = filepath.Join(home, "troupe")
	return s
}

// run types lines and returns what they print. The next ones begin where they left off.
func (s *shell) run(lines string) string {
	s.t.Helper()
	where := filepath.Join(s.t.TempDir(), "pwd")
	cmd := exec.Command("bash", "-c", "set -e\n"+lines+"\npwd >"+where)
	cmd.Dir, cmd.Env = s.dir, s.env
	begun := time.Now()
	out, err := cmd.Output()
	s.t.Logf("%4.0f s: %s", time.Since(begun).Seconds(), lines)
	require.NoError(s.t, err, "%s\n%s%s", lines, out, stderr(err))
	dir, err := os.ReadFile(where)
	require.NoError(s.t, err)
	s.dir = strings.TrimSpace(string(dir))
	return string(out)
}

// write puts a file where the last command left off.
func (s *shell) write(name, text string) {
	s.t.Helper()
	file := filepath.Join(s.dir, name)
	require.NoError(s.t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(s.t, os.WriteFile(file, []byte(text), 0o644))
}

// TestInstallation types the commands with which start/installation.md begins a game, runs its program, and
// takes all other modules.
func TestInstallation(t *testing.T) {
	s := newShell(t)
	text := readPage(t, "start/installation.md")
	for _, block := range shellBlock.FindAllStringSubmatch(section(t, text, "Installation"), -1) {
		s.run(block[1])
	}
	program := goBlock.FindStringSubmatch(section(t, text, "A first actor"))
	require.NotNil(t, program)
	s.write("main.go", program[1])
	require.Equal(t, "player 42 has 10\n", s.run("go mod tidy && go run ."))
	s.run("go tool troupe gen")
	require.FileExists(t, filepath.Join(s.dir, "main_troupe.go"))

	modules := section(t, text, "Modules")
	s.run(shellBlock.FindStringSubmatch(modules)[1])
	s.run("go tool troupe gen")
	for _, name := range moduleName.FindAllStringSubmatch(modules, -1) {
		s.run(`mkdir "$(mktemp -d)/user" && cd "$_" && go mod init example.com/user
			go get github.com/troupe-go/troupe/` + name[1] + ` && go list -deps github.com/troupe-go/troupe/` + name[1])
	}
}
