// SPDX-License-Identifier: MIT

package gen_test

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/tools/txtar"
)

// reserved has names that C#, TypeScript, or what is generated for them, has uses for.
const reserved = `package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
)

type Player struct{ troupe.Actor }

//troupe:client
func (p *Player) Delete(_ context.Context, event, object, function, args, reply, caller, route string) (class int, err error) {
	return 0, nil
}

//troupe:client
func (p *Player) PlayerClient(_ context.Context, new_ Task) (Action, error) { return Action{}, nil }

//troupe:client
func (p *Player) Gold(_ context.Context, amount int32) error { return nil }

//troupe:client
func (p *Player) Constructor(_ context.Context, a Client, b List, c View, d Changes, e ShownPart) (default_, switch_ int32, err error) {
	return 0, 0, nil
}

type Task struct{ Encode, Write, Wire, Task, Equals_ string; Interface map[string]Action }

type Action struct {
	Finalize bool
	Namespace time.Time
	Arguments []Task
}

type Client struct{ Type, Var, Let, Yield, Await string }

type List struct{ Array [3]int32; TimeSpan time.Duration }

type View struct{ DateTime time.Time; Uint8Array []byte }

type Changes struct{ Reader, Writer int64 }

type ShownPart struct{ Forms, Packed float32 }

//troupe:live 1
type Views struct {
	Version  int32             ` + "`live:\"all\"`" + `
	GetType  string            ` + "`live:\"all\"`" + `
	Forms    []List            ` + "`live:\"all,whole\"`" + `
	ViewsState map[string]View` + "`live:\"all,whole\"`" + `
	Field    struct{ Copy, Bit int32 } ` + "`live:\"all\"`" + `
	Class    *Changes          ` + "`live:\"all,whole\"`" + `
	When     *time.Time        ` + "`live:\"all\"`" + `
	Wait     *time.Duration    ` + "`live:\"all\"`" + `
	Deep     **int32           ` + "`live:\"all\"`" + `
	Lists    [][]string        ` + "`live:\"all\"`" + `
	Listed   *[]string         ` + "`live:\"all\"`" + `
	Turn     float32           ` + "`live:\"all,step=1/3\"`" + `
}

//troupe:live 2 space
type Seen struct {
	Pos   [3]float32 ` + "`live:\"all,pack=16\"`" + `
	State string     ` + "`live:\"all\"`" + `
	Const bool       ` + "`live:\"all\"`" + `
}
`

// TestReservedNames generates for all languages from one package, and compiles the result.
func TestReservedNames(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "game/game.go", Data: []byte(reserved)}})
	w.mustGen("-proto", "game.proto", "-ts", "game.ts", "-cs", "Game.cs", "-go", "bots/game.go", "./game")
	w.goVet("./game")
	t.Run("C#", func(t *testing.T) {
		need(t, "mcs")
		run(t, w.dir, "mcs", "-langversion:7", "-warnaserror", "-target:library", "Game.cs")
	})
	t.Run("TypeScript", func(t *testing.T) {
		modules := os.Getenv("TROUPE_NODE_MODULES")
		if modules == "" {
			missing(t, "TROUPE_NODE_MODULES names no directory")
		}
		client, err := filepath.Abs("../../../../clients/ts")
		check(t, err)
		for name, at := range map[string]string{
			"typescript": filepath.Join(modules, "typescript"), "@bufbuild": filepath.Join(modules, "@bufbuild"), "@troupe/client": client,
		} {
			link := filepath.Join(w.dir, "node_modules", name)
			check(t, os.MkdirAll(filepath.Dir(link), 0o755))
			check(t, os.Symlink(at, link))
		}
		w.write("package.json", `{"type": "module"}`)
		w.write("tsconfig.json", tsConfig)
		run(t, w.dir, "node", "node_modules/typescript/bin/tsc", "-p", ".")
	})
}
