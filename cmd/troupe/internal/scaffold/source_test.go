// SPDX-License-Identifier: MIT

package scaffold

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/modfile"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// folder is a directory in which a test runs git.
type folder struct {
	t   *testing.T
	dir string
}

func (f folder) git(args ...string) string {
	f.t.Helper()
	out, err := output(f.t.Context(), f.dir, nil, "git", args...)
	require.NoError(f.t, err)
	return out
}

func (f folder) write(name, text string) {
	f.t.Helper()
	name = filepath.Join(f.dir, name)
	require.NoError(f.t, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(f.t, os.WriteFile(name, []byte(text), 0o644))
}

func (f folder) commit() {
	f.t.Helper()
	f.git("add", "--all")
	f.git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "--message="+f.t.Name()) // so that no two cases create the same commit
}

func (f folder) removeHistory() {
	f.t.Helper()
	require.NoError(f.t, os.RemoveAll(filepath.Join(f.dir, ".git")))
}

// newOrigin returns a repository with troupe's modules, but no code. As in the real one, the command
// requires an earlier commit of the root module.
func newOrigin(t *testing.T) folder {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		proctest.Missing(t, "needs git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(t.TempDir(), "gitconfig"))
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOFLAGS", "-modcacherw")
	origin := folder{t, t.TempDir()}
	origin.git("init")
	origin.write("go.work.sum", "")
	for _, path := range publicModules() {
		origin.write(moduleFolder(".", path)+"/go.mod", "module "+path+"\n")
	}
	origin.commit()
	first, err := headVersion(t.Context(), origin.dir)
	require.NoError(t, err)
	origin.write("cmd/troupe/go.mod", "module "+toolModule+"\nrequire "+rootModule+" "+first+"\n")
	origin.commit()
	return origin
}

func TestKindsOfCopy(t *testing.T) {
	testlevel.Long(t, "runs git and the go command many times")
	const unpublished = "not on a branch of a git remote"
	origin := newOrigin(t)
	for _, c := range []struct {
		name     string
		change   func(f folder) // of a full clone
		whyLocal string         // empty if the game pins the head
	}{
		{"full clone", func(folder) {}, ""},
		{"files that are not the library's", func(f folder) {
			f.write("notes.txt", "")
			f.write("go.work.sum", "\n")
		}, ""},
		{"fork with pushed commits", func(f folder) {
			f.commit()
			f.git("push", "origin", "HEAD:refs/heads/fork")
		}, ""},
		{"shallow clone", func(f folder) { f.git("fetch", "--depth=1") }, "shallow clone"},
		{"local commit", folder.commit, unpublished},
		{"no remote", func(f folder) { f.git("remote", "remove", "origin") }, unpublished},
		{"changed file", func(f folder) { f.write("mq/go.mod", "module "+rootModule+"/mq // changed\n") }, "uncommitted changes"},
		{"new source file", func(f folder) { f.write("mq/new.go", "package mq\n") }, "uncommitted changes"},
		{"ZIP file", folder.removeHistory, "not a git clone"},
		{"ZIP file in another repository", func(f folder) {
			f.removeHistory()
			outer := folder{f.t, filepath.Dir(f.dir)}
			outer.git("init")
			outer.commit()
		}, "not a git clone"},
		{"ZIP file as the first commit of a pushed repository", func(f folder) {
			f.removeHistory()
			f.git("init")
			f.commit()
			f.git("update-ref", "refs/remotes/origin/main", "HEAD")
		}, "cannot get troupe's commits"},
		{"damaged repository", func(f folder) { f.write(".git/config", "[") }, "git cannot read"},
		{"machine without git", func(f folder) { f.t.Setenv("PATH", f.t.TempDir()) }, "git is not installed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("GOMODCACHE", t.TempDir())
			clone := folder{t, filepath.Join(t.TempDir(), "my troupe")}
			folder{t, origin.dir}.git("clone", ".", clone.dir)
			c.change(clone)
			from := sourceInCopy(t.Context(), clone.dir, "")
			if c.whyLocal != "" {
				require.ErrorContains(t, from.whyLocal, c.whyLocal)
				require.Equal(t, clone.dir, from.localCopy)
				return
			}
			require.NoError(t, from.whyLocal)
			require.Contains(t, from.version, clone.git("rev-parse", "--short=12", "HEAD"))
			require.Empty(t, from.replacements())
		})
	}
}

// TestLocalCopyReplacesPublicModules fails if the workspace gets a module that publicModules lacks.
func TestLocalCopyReplacesPublicModules(t *testing.T) {
	data, err := os.ReadFile("../../../../go.work")
	require.NoError(t, err)
	work, err := modfile.ParseWork("go.work", data, nil)
	require.NoError(t, err)
	root, dir := filepath.Join(t.TempDir(), "my troupe"), t.TempDir()
	want := map[string]string{}
	for _, use := range work.Use {
		top, _, _ := strings.Cut(strings.TrimPrefix(use.Path, "./"), "/")
		if !slices.Contains([]string{"chaos", "examples", "web"}, top) {
			want[rootModule+strings.TrimPrefix(use.Path, ".")] = filepath.Join(root, use.Path)
		}
	}

	require.NoError(t, game{module: "git.example/rpg", name: "rpg"}.write(dir, source{version: localVersion, localCopy: root}))
	data, err = os.ReadFile(filepath.Join(dir, "go.mod"))
	require.NoError(t, err)
	mod, err := modfile.Parse("go.mod", data, nil)
	require.NoError(t, err)
	got := map[string]string{}
	for _, r := range mod.Replace {
		got[r.Old.Path] = filepath.FromSlash(r.New.Path)
	}
	require.Equal(t, want, got)
}

func TestPathsOfLocalCopy(t *testing.T) {
	home := folder{t, filepath.Join(t.TempDir(), "my games")}
	home.write("troupe/go.mod", "")
	local := source{version: localVersion, localCopy: filepath.Join(home.dir, "troupe")}
	t.Chdir(local.localCopy)
	for dir, want := range map[string]string{
		"../rpg":     "../troupe/mq",
		"../new/rpg": strconv.Quote(filepath.ToSlash(local.localCopy) + "/mq"),
	} {
		stage := t.TempDir()
		require.NoError(t, game{module: "git.example/rpg", name: "rpg"}.write(stage, local))
		require.NoError(t, local.shortenPaths(t.Context(), stage, dir))
		mod, err := os.ReadFile(filepath.Join(stage, "go.mod"))
		require.NoError(t, err)
		require.Contains(t, string(mod), rootModule+"/mq => "+want+"\n")
	}
}

func TestOnlyNetworkFailuresBlameTheNetwork(t *testing.T) {
	local := source{version: localVersion, localCopy: t.TempDir()}
	require.Contains(t, local.remedy(errors.New("dial tcp: lookup proxy.example: no such host")), "check the network")

	t.Setenv("GOPROXY", "file:///"+strings.TrimPrefix(filepath.ToSlash(t.TempDir()), "/")) // it has no module
	t.Setenv("GONOPROXY", "none")
	t.Setenv("GOMODCACHE", t.TempDir()) // a cached module would change the error, and be checked over the network
	t.Setenv("GOSUMDB", "off")
	dir := filepath.Join(t.TempDir(), "rpg")
	err := game{dir: dir, module: "git.example/rpg", name: "rpg"}.create(t.Context(), local, io.Discard)
	require.ErrorContains(t, err, local.localCopy, "the copy is an empty folder")
	require.NotContains(t, err.Error(), "check the network")

	var printed bytes.Buffer
	require.Equal(t, 1, Run(t.Context(), []string{dir, "-version", "v0.999.0"}, &printed, &printed))
	require.Contains(t, printed.String(), "choose another version")
	require.NotContains(t, printed.String(), "check the network")
}
