// SPDX-License-Identifier: MIT

package scaffold

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// localVersion is the version that a game requires of the modules that it replaces.
const localVersion = "v0.0.0"

// networkFailure matches the errors with which the go command and git report that they cannot reach a server.
var networkFailure = regexp.MustCompile(`dial (tcp|udp)|read tcp|TLS handshake|GOPROXY=off|Could not resolve host|Failed to connect`)

// source is where a new game gets troupe: a version, or a local copy of the repository.
type source struct {
	version   string
	env       []string // makes the go command download that version from a local clone
	localCopy string   // the absolute path of the folder that replaces the version
	whyLocal  error
}

// publicModules returns the paths of the modules that a game can import.
func publicModules() []string {
	paths := []string{rootModule}
	for _, dir := range []string{
		"account", "cmd/troupe", "console", "flow/editor", "gate", "hotfix", "mq", "mq/nats", "observe/otel", "observe/prom",
		"orm/mongo", "orm/mysql", "orm/postgres", "orm/sqlite", "table/xlsx",
	} {
		paths = append(paths, rootModule+"/"+dir)
	}
	return paths
}

// moduleFolder returns the folder of a module in the copy of troupe in dir.
func moduleFolder(dir, path string) string {
	return filepath.Join(dir, strings.TrimPrefix(path, rootModule))
}

// replacements returns the end of the game's go.mod. It has all public modules, so that a later import
// of another one also uses the copy.
func (s source) replacements() string {
	if s.localCopy == "" {
		return ""
	}
	var lines strings.Builder
	for _, path := range publicModules() {
		fmt.Fprintf(&lines, "\t%s => %s\n", path, modfile.AutoQuote(filepath.ToSlash(moduleFolder(s.localCopy, path))))
	}
	return "\nreplace (\n" + lines.String() + ")\n"
}

// shortenPaths makes the replacements in stage/go.mod relative, if the game's folder dir is next to the copy.
// Both folders can then move together, and spaces in their parents' names do not break go mod vendor.
func (s source) shortenPaths(ctx context.Context, stage, dir string) error {
	if s.localCopy == "" || !areSiblings(dir, s.localCopy) {
		return nil
	}
	args := []string{"mod", "edit"}
	for _, path := range publicModules() {
		relative := moduleFolder(filepath.Join("..", filepath.Base(s.localCopy)), path)
		args = append(args, "-replace="+path+"="+filepath.ToSlash(relative))
	}
	_, err := output(ctx, stage, []string{"GOWORK=off"}, "go", args...)
	return err
}

// areSiblings reports whether dir and the absolute path other have one parent, both by their names
// and after symbolic links are followed.
func areSiblings(dir, other string) bool {
	abs, err := filepath.Abs(dir)
	if err != nil || filepath.Dir(abs) != filepath.Dir(other) {
		return false
	}
	parent, err := os.Stat(filepath.Join(dir, ".."))
	otherParent, otherErr := os.Stat(filepath.Dir(other))
	return err == nil && otherErr == nil && os.SameFile(parent, otherParent)
}

// downloads describes what download gets.
func (s source) downloads() string {
	if s.localCopy != "" {
		return "troupe's dependencies"
	}
	return "troupe " + s.version + " and its dependencies"
}

// download completes go.mod and go.sum in dir, and fills the module cache.
func (s source) download(ctx context.Context, dir string) error {
	env := append([]string{"GOWORK=off"}, s.env...)
	_, err := output(ctx, dir, env, "go", "mod", "tidy")
	if err != nil || s.localCopy != "" {
		return err
	}
	// Editors and go list also need the versions' metadata, which tidy does not cache.
	_, err = output(ctx, dir, env, "go", "list", "-m", rootModule+"...")
	return err
}

// remedy returns the sentences that follow an error of download.
func (s source) remedy(err error) string {
	isOnThisMachine := s.localCopy != "" || s.env != nil
	switch {
	case networkFailure.MatchString(err.Error()):
		return " Go cannot download a module: check the network and GOPROXY."
	case isOnThisMachine:
		return ""
	}
	return " Go must be able to download troupe " + s.version + ": see docs/start/installation.md in troupe's repository, " +
		"or choose another version with -version."
}

// findSource returns the requested version, or else the version of this program. A program from
// "go run" or from a build without VCS information has no version, and uses its copy of the repository.
func findSource(ctx context.Context, requested string) (source, error) {
	if requested != "" {
		if module.CheckImportPath(requested) != nil { // the version is written into go.mod
			return source{}, fmt.Errorf("-version %q is not a version, commit or branch", requested)
		}
		return source{version: requested}, nil
	}
	var version string
	info, ok := debug.ReadBuildInfo()
	if ok && semver.IsValid(info.Main.Version) && info.Main.Replace == nil {
		version = strings.TrimSuffix(info.Main.Version, "+dirty")
		if info.Main.Sum != "" { // the program was downloaded as a module, so the go command finds the others too
			return source{version: version}, nil
		}
	}
	dir := findCopy()
	if dir == "" && version == "" {
		return source{}, errors.New("this program does not know its version: run it in a copy of troupe's repository, or pass -version, such as -version latest")
	}
	if dir == "" {
		return source{version: version}, nil
	}
	return sourceInCopy(ctx, dir, version), nil
}

// sourceInCopy pins a commit of the copy of troupe in dir if it can, and otherwise uses the copy's files.
func sourceInCopy(ctx context.Context, dir, version string) source {
	pinned, err := pin(ctx, dir, version)
	if err != nil {
		return source{version: localVersion, localCopy: dir, whyLocal: err}
	}
	return pinned
}

// findCopy returns the copy of troupe's repository that this program was built in, or else the one that
// contains the working directory. It returns "" if there is neither.
func findCopy() string {
	_, file, _, _ := runtime.Caller(0)
	working, _ := os.Getwd()
	for _, dir := range []string{filepath.Dir(file), working} {
		// With -trimpath, the file's path is not absolute.
		for ; filepath.IsAbs(dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if hasModule(dir, rootModule) && hasModule(dir, toolModule) { // the module cache has them apart
				return dir
			}
		}
	}
	return ""
}

// hasModule reports whether a module is at its place below dir.
func hasModule(dir, path string) bool {
	mod, err := os.ReadFile(filepath.Join(moduleFolder(dir, path), "go.mod"))
	return err == nil && modfile.ModulePath(mod) == path
}
