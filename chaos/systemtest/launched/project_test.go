// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

const (
	repository = "../../.."
	starter    = "cmd/troupe/internal/scaffold/_game"
)

// programs has the paths of the game's program and of the command troupe.
type programs struct{ game, tool string }

// A project is a copy of the starter. It is made from the current sources, so it cannot become outdated.
type project struct {
	t   *testing.T
	dir string
}

func newProject(t *testing.T) project {
	p := project{t, t.TempDir()}
	root, err := filepath.Abs(repository)
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(p.dir, os.DirFS(filepath.Join(root, starter))))
	p.write("go.mod", "module mygame\n\ngo 1.27.0\n")
	workspace := p.replace(p.read(root, "go.work"), "use (", "use (\n"+p.dir)
	p.write("go.work", strings.ReplaceAll(workspace, "\n\t.", "\n\t"+root+"/."))
	if sums, err := os.ReadFile(filepath.Join(root, "go.work.sum")); err == nil {
		p.write("go.work.sum", string(sums))
	} else {
		require.ErrorIs(t, err, fs.ErrNotExist)
	}
	p.write("main.go", p.replace(p.read(p.dir, "main.go"), "github.com/troupe-go/troupe/"+starter, "mygame"))
	return p
}

// tool returns the path of the command troupe, and builds it at the first call.
func (p project) tool() string {
	tool := filepath.Join(p.dir, "troupe")
	if _, err := os.Stat(tool); err != nil {
		require.NoError(p.t, proctest.Build(p.t.Context(), tool, "github.com/troupe-go/troupe/cmd/troupe"))
	}
	return tool
}

// build compiles all releases into one program; see testdata/release.go. The package game is the starter's, without
// its Outbox, so that a deploy adds one. The package grown is the same game after a developer has copied the recipes into it.
func build(t *testing.T) programs {
	p := newProject(t)
	p.write("main.go", p.replace(p.read(p.dir, "main.go"), "WithEnvironment(cfg)", "WithEnvironment(withRelease(cfg))"))
	p.write("release.go", p.read("testdata", "release.go"))
	p.addRecipes(filepath.Join(repository, "examples/recipes"))
	p.write("game/player.go", p.replace(p.read(p.dir, "game/player.go"), "\tOutbox ", "\t// Outbox "))

	built := programs{game: filepath.Join(p.dir, "mygame"), tool: p.tool()}
	p.run(built.tool, "gen", "./grown")
	p.run("go", "build", "-ldflags=-w", "-o", built.game, ".")
	return built
}

// addRecipes merges the player of the recipes with that of the starter, and keeps the starter's lock file.
func (p project) addRecipes(recipes string) {
	p.write("grown/troupe.lock.json", p.read(p.dir, "game/troupe.lock.json"))
	p.write("grown/pet.go", p.read("testdata", "pet.go"))
	for name := range strings.FieldsSeq("daily errors friends guild items mail offline payment player stamina trade") {
		p.write("grown/"+name+".go", p.replace(p.read(recipes, name+".go"), "\npackage recipes\n", "\npackage grown\n"))
	}
	const document, actor = "type PlayerData struct {", "type Player struct {"
	original, grown := p.read(p.dir, "game/player.go"), p.read(p.dir, "grown/player.go")
	p.write("grown/player.go", p.replace(grown,
		"import (", "import (\n\"github.com/troupe-go/troupe/gate\"\n\"github.com/troupe-go/troupe/gate/live\"",
		document+p.between(grown, document, "\tRequests"), "//troupe:live 1\n"+document+p.between(original, document, "\tRequests"),
		"`live:\"owner\"` // counts", "`live:\"owner\" orm:\"history\"` // counts",
		actor, actor+p.between(original, "orm.Doc[PlayerData]", "\n}"),
		"return p.startDailyReset()", `if err := p.View.Show(p, &p.Doc, live.Owner(&p.Client)); err != nil {
				return err
			}
			return p.startDailyReset()`,
	)+"\n// Session"+p.between(original, "// Session", "// Erase")+
		"\nfunc (p *Player) startMining"+p.between(original, "func (p *Player) startMining", "// price")+
		"\nfunc price"+p.between(original, "func price", "\n")+"\n")
}

func (p project) read(dir, name string) string {
	data, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(p.t, err)
	return string(data)
}

func (p project) write(name, text string) {
	file := filepath.Join(p.dir, name)
	require.NoError(p.t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(p.t, os.WriteFile(file, []byte(text), 0o600))
}

func (p project) remove(names ...string) {
	for _, name := range names {
		require.NoError(p.t, os.Remove(filepath.Join(p.dir, name)))
	}
}

// replace applies pairs of an old and a new text. Each old text must occur once.
func (p project) replace(text string, pairs ...string) string {
	for ; len(pairs) > 0; pairs = pairs[2:] {
		require.Equal(p.t, 1, strings.Count(text, pairs[0]), "occurrences of %q; adapt the test to the changed source", pairs[0])
		text = strings.Replace(text, pairs[0], pairs[1], 1)
	}
	return text
}

func (p project) between(text, start, end string) string {
	_, rest, hasStart := strings.Cut(text, start)
	inner, _, hasEnd := strings.Cut(rest, end)
	require.True(p.t, hasStart && hasEnd, "no text between %q and %q; adapt the test to the changed source", start, end)
	return inner
}

func (p project) run(program string, args ...string) {
	cmd := exec.CommandContext(p.t.Context(), program, args...)
	cmd.Dir = p.dir
	cmd.Env = append(cmd.Environ(), "GOWORK="+filepath.Join(p.dir, "go.work"))
	proctest.Output(p.t, cmd)
}
