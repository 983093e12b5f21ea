// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const manual = repository + "/docs/"

// notPasted has the guides whose Go code is not an addition to the tutorial's game, as prefixes of their paths.
// A single block is left out with <!-- not pasted: REASON --> on the line before it. So are whole programs, which doccheck compiles.
var notPasted = map[string][]string{
	"builds a game of its own": {
		"rooms/", "world/", "gameplay/matchmaking", "players/connect", "data/persistence", "content/behavior-trees", "content/chart-",
	},
	"replaces code that room.Player or the starter has": {
		"players/state-sync", "players/track-changes", "players/accounts", "players/custom-login", "players/email",
		"players/providers", "players/wechat", "players/rate-limits", "actors/server",
	},
	"shows an API on actors or files of the reader's own": {
		"actors/background-work", "actors/codegen", "actors/compatibility", "actors/http", "actors/kinds", "actors/lifecycle",
		"actors/locks", "actors/packages", "actors/parts", "actors/timers", "content/config-files", "content/existing-tables",
		"content/tables", "data/external-programs", "data/protobuf", "players/import-players", "players/mobile",
	},
	"changes stored fields":       {"data/migration", "data/upgrades"},
	"has code of a test or a bot": {"actors/testing", "players/bots", "players/read-state"},
}

var (
	tutorialFile = regexp.MustCompile("(?s)<!-- not compiled: step \\d+, (game/\\w+\\.go|Parts); [^\n]*-->\n```go\n(.*?)```")
	goBlock      = regexp.MustCompile("(?ms)^(?:<!-- ([^\n]*) -->\n)?```go\n(.*?)^```$")
	copiedFile   = regexp.MustCompile(`Copy \[\w+\.go\]\([./]+(examples/recipes/[\w/]+\.go)\)`)
	scriptBlock  = regexp.MustCompile("(?ms)^```[jt]s\n(.*?)^```$")
	clientCall   = regexp.MustCompile(`\bplayer\.(\w+)\(`)
	errorCode    = regexp.MustCompile(`(Err\w+) += &troupe\.UserError\{Code: (\d+)`)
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

// TestGuidesShareNames also covers the pages that are not pasted.
func TestGuidesShareNames(t *testing.T) {
	pages, err := filepath.Glob(manual + "guides/*/*.md")
	require.NoError(t, err)
	names := map[string]string{}
	for _, page := range append(pages, manual+"start/tutorial.md", manual+"start/using-the-guides.md") {
		text := project{t: t}.read("", page)
		assert.Empty(t, regexp.MustCompile(`\bp\.(doc|client)\b`).FindAllString(text, -1), "%s: write p.Doc and p.Client", page)
		for _, m := range errorCode.FindAllStringSubmatch(text, -1) {
			assert.Contains(t, []string{"", m[1]}, names[m[2]], "%s: error code %s is taken", page, m[2])
			names[m[2]] = m[1]
		}
	}
}

// guidePages returns the pages to paste, relative to the manual.
func guidePages(t *testing.T) []string {
	files, err := filepath.Glob(manual + "guides/*/*.md")
	require.NoError(t, err)
	pages := []string{"start/using-the-guides.md", "operate/admin-tools.md"}
	for _, file := range files {
		if page := strings.TrimPrefix(file, manual); isPasted(page) {
			pages = append(pages, page)
		}
	}
	return pages
}

func isPasted(page string) bool {
	for _, prefixes := range notPasted {
		for _, prefix := range prefixes {
			if strings.HasPrefix(page, "guides/"+prefix) {
				return false
			}
		}
	}
	return true
}

// followTutorial leaves the tutorial's game in r.game, and a copy of it in the package tutorial.
func (r *reader) followTutorial() {
	var parts string
	for _, m := range tutorialFile.FindAllStringSubmatch(r.read(manual, "start/tutorial.md"), -1) {
		switch name, code := m[1], m[2]; {
		case name != "Parts":
			r.paste(name, code, "replaces")
		case strings.HasPrefix(code, "game."): // the tests need no SQLite
			parts += code
		}
	}
	r.write("main.go", r.replace(r.read(r.dir, "main.go"), "Parts: []server.Part{\n", "Parts: []server.Part{\n"+parts))
	r.remove("game/game.go", "game_test.go")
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
