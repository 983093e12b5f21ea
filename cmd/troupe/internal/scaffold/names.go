// SPDX-License-Identifier: MIT

package scaffold

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/mod/module"
)

// game describes a new game.
type game struct {
	dir    string
	module string
	name   string // of the server and the page; needs no escaping in Go, HTML or file names
	arena  bool   // selects the template
}

var (
	separators = regexp.MustCompile(`[^a-z0-9]+`)
	plainWord  = regexp.MustCompile(`^[\pL\pN_./:-]+$`)
)

// newGame derives the names from the command's argument. modulePath is optional.
func newGame(folder, modulePath string) (game, error) {
	if modulePath == "" && isModulePath(folder) {
		unversioned, _, _ := module.SplitPathVersion(folder)
		folder, modulePath = path.Base(unversioned), folder
	}
	abs, err := filepath.Abs(folder)
	if err != nil {
		return game{}, err
	}
	name := strings.Trim(separators.ReplaceAllString(strings.ToLower(filepath.Base(abs)), "-"), "-")
	if name == "" || name == "vendor" || module.CheckPath("example.com/"+name) != nil { // such as v1, or con on Windows
		name = strings.TrimPrefix(name+"-game", "-")
	}
	if modulePath == "" {
		modulePath = "example.com/" + name // a bare name could be a package of the standard library
	}
	if err := module.CheckImportPath(modulePath); err != nil {
		return game{}, fmt.Errorf("%w; want a module path such as github.com/you/mygame", err)
	}
	if modulePath == rootModule || strings.HasPrefix(modulePath, rootModule+"/") || slices.Contains(strings.Split(modulePath, "/"), "vendor") {
		return game{}, fmt.Errorf("the module path %q is reserved; choose another one with -module", modulePath)
	}
	if first, _, _ := strings.Cut(modulePath, "/"); !strings.Contains(first, ".") {
		return game{}, fmt.Errorf("the module path %q could collide with the standard library; use example.com/%[1]s", modulePath)
	}
	return game{dir: filepath.Clean(folder), module: modulePath, name: name}, nil
}

// isModulePath reports whether arg looks like host.name/path and does not start in an existing folder.
func isModulePath(arg string) bool {
	host, _, nested := strings.Cut(arg, "/")
	_, err := os.Stat(host)
	return nested && err != nil && module.CheckPath(arg) == nil
}

// shellWord quotes a folder for the cd command.
func shellWord(dir string) string {
	if strings.HasPrefix(dir, "-") {
		dir = "./" + dir
	}
	switch {
	case plainWord.MatchString(dir):
		return dir
	case runtime.GOOS == "windows":
		return `"` + dir + `"`
	}
	return "'" + strings.ReplaceAll(dir, "'", `'\''`) + "'"
}
