// SPDX-License-Identifier: MIT

package gen_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestGeneratedFileHasOnlyTheGame(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "game.go", Data: []byte(roomGame)}})
	w.mustGen(".")
	code := w.read("game_troupe.go")
	for _, copied := range []string{"troupe.Method[", "func troupeAppend", "func troupeParse", "Args struct"} {
		if strings.Contains(code, copied) {
			t.Errorf("a game without its own handlers has %q", copied)
		}
	}
}

// The generated file is the second source of method numbers, for example after a merge.
func TestInheritedHandlersKeepTheirNumbersWithoutTheLock(t *testing.T) {
	long(t)
	t.Parallel()
	const own = "\nfunc (p *Player) Buy(context.Context) error { return nil }\nfunc (l *Lobby) Ask(context.Context) error { return nil }\n"
	w := newWorkspace(t, []txtar.File{{Name: "game.go", Data: []byte(roomGame)}})
	w.mustGen(".")
	w.write("game.go", roomGame+own) // in a new lock file, these handlers would come first
	w.mustGen(".")
	before := w.mustGen("-list", ".")
	check(t, os.Remove(filepath.Join(w.dir, "troupe.lock.json")))
	if after := w.mustGen("-list", "."); after != before {
		t.Errorf("got\n%s\nwant\n%s", after, before)
	}
}

// initializerFile has a name that the compiler sorts before that of the generated file.
const initializerFile = `package game

import (
	"context"

	"github.com/troupe-go/troupe"
)

var namesAtInit = names(new(Player), new(Lobby))

func names(actors ...any) (all []string) {
	for _, actor := range actors {
		for _, m := range actor.(troupe.Dispatcher).TroupeMethods() {
			all = append(all, m.Info().Name)
		}
	}
	return all
}

// The parameter has the name of a package that the Go client imports.
//
//troupe:client
func (p *Player) Tell(_ context.Context, wire string) error { return nil }
`

const initializerTest = `package game

import (
	"slices"
	"testing"
)

func TestNames(t *testing.T) {
	for _, name := range []string{"Tell", "JoinParty", "RoomCommand"} {
		if !slices.Contains(namesAtInit, name) {
			t.Errorf("no %s in %v", name, namesAtInit)
		}
	}
}
`

func TestInheritedHandlersAreReadyForInitializers(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, []txtar.File{
		{Name: "game.go", Data: []byte(roomGame)},
		{Name: "a.go", Data: []byte(initializerFile)},
		{Name: "a_test.go", Data: []byte(initializerTest)},
	})
	w.mustGen("-go", "bots/bots.go", ".")
	w.goTest("./...")
}

// The modules of the releases before the shared code have no package gatewire or roomwire.
func TestGameGetsItsOwnCodeIfTheLibraryLacksIt(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "game.go", Data: []byte(roomGame)}})
	w.mustGen(".")
	lock := w.read("troupe.lock.json")

	gate, err := filepath.Abs("../../../../gate")
	check(t, err)
	older := filepath.Join(t.TempDir(), "gate")
	check(t, os.CopyFS(older, os.DirFS(gate)))
	check(t, os.RemoveAll(filepath.Join(older, "gatewire")))
	check(t, os.RemoveAll(filepath.Join(older, "room", "roomwire")))
	workspace{t, older}.replace("go.mod", "=> ..", "=> "+strconv.Quote(filepath.Dir(gate))+" //")
	w.replace("go.work", strconv.Quote(gate), strconv.Quote(older))

	w.mustGen(".")
	w.goVet(".")
	if !strings.Contains(w.read("game_troupe.go"), "func troupeAppendgateSessionEvent") {
		t.Error("the game has no codec of gate.SessionEvent")
	}
	if w.read("troupe.lock.json") != lock {
		t.Error("the lock file depends on the shared code")
	}
}
