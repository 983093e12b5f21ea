// SPDX-License-Identifier: MIT

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A checkout is the repository around the working directory. It knows what each path means for a result.
type checkout struct {
	dir, root string // absolute, without symbolic links
	cache     string // the records, and the linter's cache

	temporary []string // folders outside the checkout
	state     []string // prefixes of the paths in which programs keep caches, logs and locks
	programs  []string // the folders in PATH
	ignored   []string // folders

	states map[input]string // the states that validRecord has computed
}

// A location is a class of paths.
type location int

const (
	irrelevant location = iota // kernel files, and caches whose entries are named by their content
	source                     // in the checkout
	build                      // in the checkout, but written by the checks and their setup
	system                     // installed software
	temporary                  // only files that are older than the run count
	state                      // only programs count
)

func findCheckout() (*checkout, error) {
	dir, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	root := dir
	for !exists(filepath.Join(root, "tools", "go.mod")) {
		if filepath.Dir(root) == root {
			return nil, fmt.Errorf("%s is not in a checkout of troupe", dir)
		}
		root = filepath.Dir(root)
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return nil, err
	}
	userCache, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	c := &checkout{
		dir: dir, root: root, cache: filepath.Join(root, "tmp", "cache"),
		temporary: []string{filepath.Clean(os.TempDir()), "/tmp", "/var/tmp"},
		state:     []string{home + "/.", userCache + "/", "/var/", "/run/"},
		programs:  filepath.SplitList(os.Getenv("PATH")),
		ignored: []string{
			filepath.Join(root, ".git", "objects"),
			os.Getenv("GOCACHE"), filepath.Join(userCache, "go-build"),
			os.Getenv("GOMODCACHE"), filepath.Join(home, "go", "pkg"),
		},
		states: map[input]string{},
	}
	if os.Getenv("TROUPE_GIT_HISTORY") != "" {
		c.ignored = append(c.ignored, filepath.Join(root, ".git"))
	}
	return c, nil
}

// locate classifies a clean, absolute path.
func (c *checkout) locate(path string) location {
	switch {
	case within(path, c.ignored...), within(path, c.cache):
		return irrelevant
	case within(path, c.root+"/tmp", c.root+"/bin"):
		return build
	case within(path, c.root) && strings.Contains(path[len(c.root):], "/node_modules/"):
		return build
	case within(path, c.root):
		return source
	case slices.Contains(c.programs, filepath.Dir(path)):
		return system
	case within(path, c.temporary...):
		return temporary
	case within(path, "/proc", "/sys", "/dev"), path == "/etc/ld.so.cache": // the libraries are inputs themselves
		return irrelevant
	case slices.ContainsFunc(c.state, func(prefix string) bool { return strings.HasPrefix(path, prefix) }):
		return state
	}
	return system
}

// relative shortens a path in the checkout, for messages.
func (c *checkout) relative(path string) string {
	if path == c.root {
		return "."
	}
	return strings.TrimPrefix(path, c.root+"/")
}

// within reports whether path is one of the folders, or is below one. An empty folder name matches nothing.
func within(path string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		rest, hasPrefix := strings.CutPrefix(path, folder)
		endsAtName := rest == "" || rest[0] == '/'
		return folder != "" && hasPrefix && endsAtName
	})
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
