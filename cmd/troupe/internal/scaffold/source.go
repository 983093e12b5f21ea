// SPDX-License-Identifier: MIT

package scaffold

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// source is the version of troupe that a new game requires.
type source struct {
	version string
	env     []string // makes the go command download that version from a local clone
}

// download completes go.mod and go.sum in dir, and fills the module cache.
func (s source) download(ctx context.Context, dir string) error {
	env := append([]string{"GOWORK=off"}, s.env...)
	if _, err := output(ctx, dir, env, "go", "mod", "tidy"); err != nil {
		return err
	}
	// Editors and go list also need the versions' metadata, which tidy does not cache.
	_, err := output(ctx, dir, env, "go", "list", "-m", rootModule+"...")
	return err
}

// findSource returns the requested version, or else the version of this program. A program from
// "go run" or from a build without VCS information has no version, and uses the head of its clone.
func findSource(ctx context.Context, requested string) (source, error) {
	if requested != "" {
		if module.CheckImportPath(requested) != nil { // the version is written into go.mod
			return source{}, fmt.Errorf("-version %q is not a version, commit or branch", requested)
		}
		return source{version: requested}, nil
	}
	var version string
	if info, ok := debug.ReadBuildInfo(); ok && semver.IsValid(info.Main.Version) {
		version = strings.TrimSuffix(info.Main.Version, "+dirty")
		if info.Main.Sum != "" { // the program was downloaded as a module, so the go command finds the others too
			return source{version: version}, nil
		}
	}
	clone := findClone(ctx)
	if clone == "" && version == "" {
		return source{}, errors.New("this program does not know its version: run it in a clone of troupe, or pass -version, such as -version latest")
	}
	if clone == "" {
		return source{version: version}, nil
	}
	var err error
	if version == "" {
		if version, err = headVersion(ctx, clone); err != nil {
			return source{}, err
		}
	}
	env, err := cloneEnv(ctx, clone)
	return source{version: version, env: env}, err
}

// findClone returns the clone of troupe that this program was built in, or else the one that
// contains the working directory. It returns "" if there is neither.
func findClone(ctx context.Context) string {
	dirs := []string{"."}
	if _, file, _, ok := runtime.Caller(0); ok && filepath.IsAbs(file) { // it is not absolute with -trimpath
		dirs = []string{filepath.Dir(file), "."}
	}
	for _, dir := range dirs {
		top, err := output(ctx, dir, nil, "git", "rev-parse", "--show-toplevel")
		if err != nil {
			continue
		}
		if mod, err := os.ReadFile(filepath.Join(top, "go.mod")); err == nil && modfile.ModulePath(mod) == rootModule {
			return top
		}
	}
	return ""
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
