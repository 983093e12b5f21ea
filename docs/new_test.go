// SPDX-License-Identifier: MIT

//go:build !race

package docs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// newGameCommands returns the first commands of "Creating a game".
func newGameCommands(t *testing.T) string {
	t.Helper()
	blocks := shellBlock.FindAllStringSubmatch(section(t, readPage(t, "guides/actors/new-game.md"), "Creating a game"), -1)
	require.Len(t, blocks, 2) // the second starts troupe dev, as addFeature does
	return blocks[0][1]
}

// requireVersion checks that the game requires the clone's head of every troupe module.
func (s *shell) requireVersion(clone string) {
	s.t.Helper()
	head := strings.TrimSpace(s.run("git -C " + clone + " rev-parse --short=12 HEAD"))
	for _, module := range []string{"", "/account", "/gate", "/console", "/orm/postgres", "/cmd/troupe"} {
		require.Contains(s.t, s.run("go list -m github.com/troupe-go/troupe"+module), head)
	}
}

// checkUpToDate prints what the tools change in a new game.
const checkUpToDate = `git init --quiet && git add --all
	go mod tidy && go generate && gofmt -l . && git diff`

// addFeature appends the README's handler to a file while troupe dev runs, and then starts the bots.
// It returns the served game.js and the output of the bots.
func (s *shell) addFeature(file, botFlags string) string {
	s.t.Helper()
	readme, err := os.ReadFile(filepath.Join(s.dir, "README.md"))
	require.NoError(s.t, err)
	s.write("handler.txt", goBlock.FindStringSubmatch(string(readme))[1])
	address := freeAddress(s.t)
	s.env = append(s.env, "PORT=stray", "DATABASE_URL=stray") // troupe dev ignores them
	return s.beside("go tool troupe dev -admin off -http "+address, `started() {
			for i in {1..3000}; do
				[ "$(grep -c HTTP: beside.log)" = $1 ] && return
				grep -q 'the build has failed' beside.log && break
				sleep 0.2
			done
			cat beside.log >&2
			return 1
		}
		started 1
		cat handler.txt >>`+file+`
		started 2
		node -e 'fetch("http://`+address+`/game.js").then((r) => r.text()).then(console.log)'
		go run ./cmd/bots `+botFlags+` -url http://`+address)
}

// TestNewFromClone creates a game without any git or Go settings, and follows the game's README.
func TestNewFromClone(t *testing.T) {
	s := newShell(t)
	clone := s.dir
	s.run(newGameCommands(t))
	s.requireVersion(clone)
	require.Empty(t, s.run(checkUpToDate), "the template is up to date")

	printed := s.addFeature("game/player.go", "-n 5 -for 3s")
	require.Contains(t, printed, "fire(")
	require.Regexp(t, `(?m)^login +5 `, printed)
	require.Regexp(t, `(?m)^dig +[1-9]`, printed)
}

// TestNewArena follows the README of the arena, and lets bots play a whole match.
func TestNewArena(t *testing.T) {
	s := newShell(t)
	s.run(strings.Replace(newGameCommands(t), "troupe new", "troupe new -arena", 1))
	require.Empty(t, s.run(checkUpToDate), "the template is up to date")

	printed := s.addFeature("game/arena.go", "-n 4 -for 5s -ranked")
	require.Contains(t, printed, "teleport(")
	require.Regexp(t, `(?m)^leave +4 `, printed)
	require.Regexp(t, `(?m)^walk +[1-9]`, printed)
}

// TestNewFromPackage installs the command from the folder of `make package`. The game has an
// awkward name and is inside a workspace.
func TestNewFromPackage(t *testing.T) {
	s := newShell(t)
	clone := s.dir
	blocks := shellBlock.FindAllStringSubmatch(section(t, readPage(t, "start/installation.md"), "Without a clone"), -1)
	require.Len(t, blocks, 2)
	s.env = append(s.env, strings.Fields(s.run("{\n"+blocks[0][1]+"} >&2\nenv | grep -E '^(GOPROXY|GONOSUMDB)='"))...)
	s.env = append(s.env, "GOPATH="+t.TempDir(), "GOBIN=")
	s.run("cd .. && go work init")
	printed := s.run(strings.Replace(blocks[1][1], "mygame", `"Ann's Game"`, 1))
	cd, _, ok := strings.Cut(printed[strings.Index(printed, "\t")+1:], "\n\tgo tool troupe dev\n")
	require.True(t, ok, printed)
	s.run(cd + "\ngo test ./...")
	s.requireVersion(clone)
}
