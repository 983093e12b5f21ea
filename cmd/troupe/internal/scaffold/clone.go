// SPDX-License-Identifier: MIT

package scaffold

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// pin returns the source that downloads a version from the copy of troupe in dir. The default version is
// the head. The error completes the sentence "The game uses the copy, because".
func pin(ctx context.Context, dir, version string) (source, error) {
	err := checkClone(ctx, dir)
	if err != nil {
		return source{}, err
	}
	if version == "" {
		version, err = headVersion(ctx, dir)
		if err != nil {
			return source{}, err
		}
	}
	env, err := cloneEnv(ctx, dir)
	if err != nil {
		return source{}, err
	}
	required, err := ownRequirements(dir)
	if err != nil {
		return source{}, err
	}
	// This needs no network. It fails in a partial clone, and if the history was rewritten or begins with a ZIP file.
	query := append([]string{"list", "-m", rootModule + "@" + version}, required...)
	_, err = output(ctx, os.TempDir(), append([]string{"GOWORK=off"}, env...), "go", query...)
	if err != nil { // git's own message would call a partial clone corrupt
		return source{}, errors.New("the go command cannot get troupe's commits from the copy's git history")
	}
	return source{version: version, env: env}, nil
}

// checkClone returns an error unless dir is a full clone whose files are those of a published commit.
// Another commit would exist only on this machine, and a rebase would remove it.
func checkClone(ctx context.Context, dir string) error {
	if _, err := os.Stat(filepath.Join(dir, ".git")); err != nil { // git would find a repository around dir
		return errors.New("the copy is not a git clone")
	}
	if _, err := exec.LookPath("git"); err != nil {
		return errors.New("git is not installed")
	}
	const uncommitted = "the copy has uncommitted changes"
	for _, check := range []struct {
		args    string
		want    string // the output of git
		problem string
	}{
		{"rev-parse --is-shallow-repository", "false", "the copy is a shallow clone"},
		// The go command itself adds lines to go.work.sum.
		{"--no-optional-locks status --porcelain --untracked-files=no -- :!go.work.sum", "", uncommitted},
		{"ls-files --others --exclude-standard -- *.go", "", uncommitted},
		{"rev-list -1 HEAD --not --remotes --", "", "the copy's last commit is not on a branch of a git remote"},
	} {
		got, err := output(ctx, dir, nil, "git", strings.Fields(check.args)...)
		if err != nil {
			return fmt.Errorf("git cannot read the copy:\n%w", err)
		}
		if got != check.want {
			return errors.New(check.problem)
		}
	}
	return nil
}

// ownRequirements returns the versions of troupe's modules that the public ones require, as PATH@VERSION.
func ownRequirements(dir string) (versions []string, err error) {
	for _, path := range publicModules() {
		name := filepath.Join(moduleFolder(dir, path), "go.mod")
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		mod, err := modfile.ParseLax(name, data, nil)
		if err != nil {
			return nil, err
		}
		for _, r := range mod.Require {
			if strings.HasPrefix(r.Mod.Path+"/", rootModule+"/") {
				versions = append(versions, r.Mod.String())
			}
		}
	}
	slices.Sort(versions)
	return slices.Compact(versions), nil
}

// headVersion returns the version that the go command gives to the head of a clone.
func headVersion(ctx context.Context, clone string) (string, error) {
	head, err := output(ctx, clone, nil, "git", "log", "-1", "--no-show-signature", "--format=%H %ct")
	if err != nil {
		return "", err
	}
	var hash string
	var seconds int64
	if _, err := fmt.Sscan(head, &hash, &seconds); err != nil {
		return "", fmt.Errorf("git log: %w", err)
	}
	var tags [2]string // the highest release at the head, and up to the head
	for i, filter := range []string{"--points-at", "--merged"} {
		list, err := output(ctx, clone, nil, "git", "tag", "--list", filter, "HEAD", "v*")
		if err != nil {
			return "", err
		}
		for tag := range strings.FieldsSeq(list) {
			if semver.Canonical(tag) == tag && semver.Compare(tag, tags[i]) > 0 {
				tags[i] = tag
			}
		}
	}
	return cmp.Or(tags[0], module.PseudoVersion("", tags[1], time.Unix(seconds, 0), hash[:12])), nil
}

// cloneEnv returns the variables with which the go command downloads troupe from a clone. They
// apply to one command: the user's settings stay unchanged.
func cloneEnv(ctx context.Context, clone string) ([]string, error) {
	n, _ := strconv.Atoi(os.Getenv("GIT_CONFIG_COUNT")) // 0 if it is not set
	env := []string{
		fmt.Sprintf("GIT_CONFIG_COUNT=%d", n+1),
		fmt.Sprintf("GIT_CONFIG_KEY_%d=url.%s.insteadOf", n, clone),
		fmt.Sprintf("GIT_CONFIG_VALUE_%d=https://%s", n, rootModule),
	}
	for _, name := range []string{"GONOPROXY", "GONOSUMDB"} {
		list, err := output(ctx, clone, nil, "go", "env", name)
		if err != nil {
			return nil, err
		}
		env = append(env, name+"="+rootModule+","+list)
	}
	return env, nil
}
