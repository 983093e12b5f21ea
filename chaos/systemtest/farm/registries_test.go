// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

// The lists of all commands, requests and parts. Those that no program prints are read from the source.

package main

import (
	"io/fs"
	"net/http"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

var repository = os.DirFS("../../..")

// localCommands are the commands of troupe that talk to no server.
var localCommands = []string{"gen", "new", "dev", "fix build", "tables export"}

// mounts has the path below /admin of each package with an http.ServeMux.
var mounts = map[string]string{
	"account": "/accounts", "admin": "/_logged-errors", "console": "", "flow/editor": "/charts", "gate/live": "/live", "history": "/history",
	"hotfix": "/fixes", "jobs": "/jobs", "leaderboard": "/leaderboards", "mq": "/queue", "server": "/_commands", "table": "/tables",
	"gate/room": "/troupe-rooms",
}

func readSource(t *testing.T, name string) string {
	text, err := fs.ReadFile(repository, name)
	require.NoError(t, err)
	return string(text)
}

// librarySources returns the Go files of the library and of the command troupe by name.
func librarySources(t *testing.T) map[string]string {
	skipped := regexp.MustCompile(`^([._].+|bench|bin|chaos|examples|node_modules|testdata|tmp|tools|web)$`)
	sources := make(map[string]string)
	require.NoError(t, fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && skipped.MatchString(entry.Name()):
			return fs.SkipDir
		case strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
			sources[name] = readSource(t, name)
		}
		return nil
	}))
	return sources
}

// captures returns the first group of each match.
func captures(pattern, text string) (all []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, match[1])
	}
	return all
}

func TestGameHasEveryPart(t *testing.T) {
	game := readSource(t, "chaos/systemtest/farm/main.go") + readSource(t, "chaos/systemtest/farm/parts_test.go")
	var parts []string
	for name, text := range librarySources(t) {
		for _, function := range captures(`(?m)^func ([A-Z]\w*).*\) \w+\.Part \{`, text) {
			parts = append(parts, path.Base(path.Dir(name))+"."+function)
		}
	}
	require.Contains(t, parts, "account.MailPart")
	for _, part := range parts {
		assert.True(t, strings.Contains(game, part), "add %s to withEveryPart", part)
	}
}

// registries has what a game must have run.
type registries struct {
	commands []string // without the program
	routes   []string // patterns of an http.ServeMux, below /admin
}

func readRegistries(t *testing.T) (r registries) {
	help, err := proctest.Child("-h").CombinedOutput()
	require.NoError(t, err, "%s", help)
	r.commands = captures(`(?m)^  ([a-z][a-z-]*(?: [a-z][a-z-]*)?)[ A-Z.]*  `, string(help))
	for name, text := range librarySources(t) {
		if strings.HasPrefix(name, "cmd/troupe/") || strings.HasPrefix(name, "internal/remote/") {
			r.commands = append(r.commands, commandsIn(name, text)...)
		} else {
			r.routes = append(r.routes, routesIn(t, name, text)...)
		}
	}
	r.commands = slices.DeleteFunc(r.commands, func(c string) bool { return slices.Contains(localCommands, c) })
	require.Subset(t, r.commands, []string{"certs issue", "voters", "top", "account erased", "history -item", "job", "job list", "tables undo", "fix undo"})
	require.Subset(t, r.routes, []string{"GET /api/actor/{ref...}", "POST /leaderboards/label", "GET /queue/{$}"})
	return r
}

// commandsIn returns the commands that a file of the command troupe registers.
func commandsIn(name, text string) (commands []string) {
	if name == "cmd/troupe/main.go" {
		return captures(`args\[0\] [!=]= "([a-z-]+)"`, text)
	}
	const keys = `"([a-z-]+)": +\{`
	for _, registry := range []struct{ variable, entries, prefix string }{
		{"commands", keys, strings.TrimPrefix(path.Base(path.Dir(name))+" ", "remote ")},
		{"accountVerbs", keys, "account "},
		{"historyForms", `\t\{"([a-z-]+)"`, "history -"},
	} {
		for _, literal := range captures(`(?ms)^var `+registry.variable+` = (.*?)^\}`, text) {
			for _, entry := range captures(registry.entries, literal) {
				commands = append(commands, registry.prefix+entry)
			}
		}
	}
	return commands
}

// routesIn returns the requests that a file of the library registers.
func routesIn(t *testing.T, name, text string) (routes []string) {
	mount, known := mounts[path.Dir(name)]
	if mount == "/leaderboards" {
		for _, verb := range captures(`verb: "([a-z-]+)"`, text) {
			routes = append(routes, "POST "+mount+"/"+verb)
		}
	}
	if !strings.Contains(text, "http.NewServeMux()") {
		return routes
	}
	require.True(t, known, "add the page in %s to mounts", name)
	for _, pattern := range captures(`"([A-Z]+ /[^" ]*)"[,:]`, text) {
		if strings.HasSuffix(pattern, "/") {
			pattern += "{$}"
		}
		routes = append(routes, strings.Replace(pattern, " ", " "+mount, 1))
	}
	return routes
}

// uncovered returns the commands and routes that none of the command lines and requests has used.
func (r registries) uncovered(lines []string, requests []*http.Request) []string {
	mux, used := http.NewServeMux(), make(map[string]bool)
	for _, route := range r.routes {
		mux.Handle(route, http.NotFoundHandler())
	}
	for _, request := range requests {
		_, route := mux.Handler(request)
		used[route] = true
	}
	for _, line := range lines {
		words := strings.Fields(line)
		used[words[0]] = true
		used[strings.Join(words[:min(2, len(words))], " ")] = true
	}
	return slices.DeleteFunc(slices.Concat(r.commands, r.routes), func(name string) bool { return used[name] })
}
