// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/tests/patch"
)

const manual = repository + "/docs/"

// otherGames has the guides whose Go code is not an addition to the tutorial's game, as prefixes of their paths.
// A line below the title of such a guide names the key as its example game. A single block of another guide
// is left out with <!-- not pasted: REASON --> on the line before it. So are whole programs, which doccheck compiles.
var otherGames = map[string][]string{
	"the starter": {
		"players/accounts", "players/bots", "players/email", "players/import-players", "players/mobile", "players/providers",
		"players/rate-limits", "players/read-state", "players/state-sync", "players/wechat",
	},
	"a program of its own": {"actors/server", "content/behavior-trees", "data/persistence", "players/connect"},
	"an imaginary RPG": {
		"actors/background-work", "actors/codegen", "actors/compatibility", "actors/http", "actors/kinds", "actors/lifecycle",
		"actors/locks", "actors/packages", "actors/parts", "actors/testing", "actors/timers", "content/chart-",
		"content/config-files", "content/existing-tables", "content/tables", "data/external-programs", "data/migration", "data/protobuf",
		"data/upgrades", "players/custom-login", "players/track-changes",
	},
	"a tug of war": {"rooms/first-room", "rooms/testing"},
	"a table game": {
		"gameplay/matchmaking", "rooms/changing", "rooms/joining", "rooms/leavers", "rooms/parties", "rooms/places",
		"rooms/results", "rooms/spectators", "rooms/stakes", "rooms/turns",
	},
	"a quiz":       {"rooms/lobby"},
	"an arena":     {"rooms/events", "rooms/prediction", "rooms/real-time"},
	"examples/mmo": {"world/crowds", "world/loot", "world/maps"},

	"examples/room/lasting": {"world/lasting"},
}

var (
	tutorialFile = regexp.MustCompile("(?s)<!-- (?:not compiled: )?step [2-6], (game/\\w+\\.go|main\\.go) -->\n```(go|diff)\n(.*?)```")
	goBlock      = regexp.MustCompile("(?ms)^(?:<!-- ([^\n]*) -->\n)?```go\n(.*?)^```$")
	copiedFile   = regexp.MustCompile(`(?:Copy|and) \[\w+\.go\]\([./]+(examples/recipes/[\w/]+\.go)\)`)
	scriptBlock  = regexp.MustCompile("(?ms)^```[jt]s\n(.*?)^```$")
	clientCall   = regexp.MustCompile(`\bplayer\.(\w+)\(`)
)

// importable has the packages that the guides use.
func importable() []string {
	paths := strings.Fields(`cmp context crypto/hmac crypto/sha256 encoding/base64 encoding/hex encoding/json errors fmt io log/slog maps
		math/rand/v2 net/http os regexp slices strings time unicode unicode/utf8 mygame/game github.com/troupe-go/troupe`)
	for name := range strings.FieldsSeq("account admin flow gate gate/live gate/room history jobs leaderboard matchmaking mq orm server") {
		paths = append(paths, "github.com/troupe-go/troupe/"+name)
	}
	return paths
}

// A reader follows the tutorial, and then the guides.
type reader struct {
	project
	game      source
	parts     string // statements on cfg
	fragments int
	calls     map[string]string // the page of each call that a script makes
}

// TestGuidesExtendTheTutorial pastes the guides onto the tutorial's game. testdata/play_test.go then
// saves players with the tutorial's game, and plays the guides' features with them.
func TestGuidesExtendTheTutorial(t *testing.T) {
	testlevel.Landing(t, "builds the tutorial's game")
	r := reader{project: newProject(t), game: source{declarations: map[string]string{}}, calls: map[string]string{}}
	r.followTutorial()
	pages := guidePages(t)
	for _, page := range pages { // a guide can show an excerpt of a file that a later one copies
		for _, m := range copiedFile.FindAllStringSubmatch(r.read(manual, page), -1) {
			r.paste(page, r.read(repository, m[1]), "")
		}
	}
	for _, page := range pages {
		r.follow(page)
	}
	r.write("charts/quest/wolves.json", r.between(r.read(manual, "guides/content/quests.md"), "```json\n", "```"))
	r.writeGo("game/player.go", "game", r.game.code())
	r.write("game/context.go", r.read("testdata", "context.go"))
	r.writeGo("parts.go", "main", "func addGuides(cfg *server.Config) {\n"+r.parts+"}\n")
	r.write("play_test.go", r.read("testdata", "play_test.go"))
	r.run(r.tool(), "gen", "-ts", "page/game.ts", "-go", "bots/game.go", "./game")
	r.run("go", "test", "-vet=off", "-run", "TestPlay", ".")

	client := r.read(r.dir, "page/game.ts")
	for call, page := range r.calls {
		assert.True(t, strings.Contains(client, " "+call+"("), "%s calls player.%s, which the client lacks", page, call)
	}
}

// guidePages returns the pages to paste, as paths that are relative to the manual.
func guidePages(t *testing.T) []string {
	guides, err := fs.Glob(os.DirFS(manual), "guides/*/*.md")
	require.NoError(t, err)
	require.NotEmpty(t, guides)
	for _, prefixes := range otherGames {
		for _, prefix := range prefixes {
			guides = slices.DeleteFunc(guides, func(page string) bool { return strings.HasPrefix(page, "guides/"+prefix) })
		}
	}
	return append([]string{"operate/admin-tools.md"}, guides...)
}

// followTutorial leaves the tutorial's game in r.game, and a copy of it in the package tutorial.
// It omits the step on the cluster, because the tests need no SQLite.
func (r *reader) followTutorial() {
	for _, m := range tutorialFile.FindAllStringSubmatch(r.read(manual, "start/tutorial.md"), -1) {
		name, language, code := m[1], m[2], m[3]
		if language == "diff" {
			var err error
			code, err = patch.Apply(r.read(r.dir, name), code)
			require.NoError(r.t, err, name)
		}
		r.write(name, code)
	}
	files, err := fs.Glob(os.DirFS(r.dir), "game/*.go")
	require.NoError(r.t, err)
	for _, name := range files {
		if name != "game/game_troupe.go" {
			r.paste(name, r.read(r.dir, name), "")
			r.remove(name)
		}
	}
	r.remove("game_test.go")
	r.writeGo("game/player.go", "game", r.game.code())
	r.run(r.tool(), "gen", "./game")
	for _, name := range []string{"player.go", "game_troupe.go"} {
		r.write("tutorial/"+name, r.read(r.dir, "game/"+name))
	}
}

func (r *reader) follow(page string) {
	text := r.read(manual, page)
	for _, m := range goBlock.FindAllStringSubmatch(text, -1) {
		if note, code := m[1], m[2]; !strings.HasPrefix(note, "not pasted: ") && !packageClause.MatchString(code) {
			r.paste(page, code, note)
		}
	}
	hasCall := false
	for _, script := range scriptBlock.FindAllString(text, -1) {
		for _, m := range clientCall.FindAllStringSubmatch(script, -1) {
			r.calls[m[1]], hasCall = page, true
		}
	}
	hasClientMethod := func(m []string) bool { return strings.Contains(r.read(repository, m[1]), "//troupe:client") }
	if m := copiedFile.FindStringSubmatch(text); m != nil && hasClientMethod(m) {
		assert.True(r.t, hasCall, "the recipe %s shows no call of a client", page)
	}
}

// paste adds a block to the game. Statements become a method of the player, which is compiled but not called.
func (r *reader) paste(page, code, note string) {
	if strings.HasPrefix(code, "cfg.Parts = ") {
		r.parts += code
		return
	}
	block, err := parseDeclarations(code)
	if err != nil {
		r.fragments++
		code, err = asFunction(fmt.Sprintf("// From %s.\nfunc (p *Player) fragment%d(ctx context.Context)", page, r.fragments), code)
		require.NoError(r.t, err, "%s: a block must have either declarations or statements", page)
		block, err = parseDeclarations(code)
		require.NoError(r.t, err, page)
	}
	assert.NoError(r.t, r.game.paste(block, note == "replaces"), page)
}

func (r *reader) writeGo(name, pkg, code string) {
	file, err := withImports(pkg, code, importable())
	require.NoError(r.t, err, name)
	r.write(name, file)
}
