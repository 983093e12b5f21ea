// SPDX-License-Identifier: MIT

package gen_test

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// Package gate/conversations runs the generated code of a room with the clients of all languages.

func TestRoomErrorsPointAtTheSource(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	w := newWorkspace(t, parseArchive(t, "room_errors.txtar").Files)
	_, err := w.gen(".")
	var errs load.Errors
	if !errors.As(err, &errs) {
		t.Fatalf("got %v, want load.Errors", err)
	}
	w.compareWithComments(errs)
}

const roomGame = `package game

import (
	"context"

	"github.com/troupe-go/troupe/gate/room"
)

type Data struct{ At room.State }

type Player struct{ room.Player[Data, int, int] }

func (p *Player) OnActivate(ctx context.Context) error { return p.Start(ctx, room.Options[int, int]{}) }

type Lobby struct{ room.Room[struct{}, int, int] }

func (l *Lobby) OnActivate(ctx context.Context) error { return l.Start(ctx, room.Rules[int, int]{}) }
`

// TestCarriersKeepTheirNumbers also compiles a room without commands.
func TestCarriersKeepTheirNumbers(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "game.go", Data: []byte(roomGame)}})
	w.mustGen("-ts", "game.ts", ".")
	w.goVet(".")
	for _, hidden := range []string{"roomCall", "RoomSend", "LobbyClient", "CommandCaller"} {
		if strings.Contains(w.read("game.ts"), hidden) {
			t.Errorf("the client has %s", hidden)
		}
	}

	players := strings.Count(w.mustGen("-list", "."), "\nplayer ")
	w.write("game.go", roomGame+"\nfunc (p *Player) Buy(context.Context) error { return nil }\n")
	list := strings.Join(strings.Fields(w.mustGen("-list", ".")), " ")
	next := strconv.Itoa(players - 1) // two of the handlers are carriers
	for _, want := range []string{"player RoomCall 16382 client", "player RoomSend 16383 client", "player Buy " + next + " server"} {
		if !strings.Contains(list, want) {
			t.Errorf("no %q in\n%s", want, list)
		}
	}

	// A player that has left package room can return to it.
	w.write("game.go", "package game\n\nimport \"github.com/troupe-go/troupe\"\n\ntype Player struct{ troupe.Actor }\n")
	w.override(w.refused("no longer has this document type", "."))
	w.write("game.go", roomGame)
	w.mustGen(".")
	w.mustGen("-check", ".")
	if lock := w.read("troupe.lock.json"); strings.Contains(lock, "16384") || !strings.Contains(lock, `"number": 16382`) {
		t.Errorf("the fixed numbers have disturbed the lock:\n%s", lock)
	}
}

// commandGame returns a room whose command has these parameters.
func commandGame(parameters ...string) []txtar.File {
	command := "\n//troupe:client\nfunc (*Lobby) Move(_ context.Context, _ room.Seat, " + strings.Join(parameters, ", ") + " int32) (_ int32, _ error) { return }\n"
	return []txtar.File{{Name: "game.go", Data: []byte(roomGame + command)}}
}

// TestCommandParametersHideNoGeneratedName gives a command a parameter for each name that is used beside its parameters.
func TestCommandParametersHideNoGeneratedName(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	w := newWorkspace(t, commandGame("probe"))
	w.mustGen(".")
	names := namesBeside(t, w.read("game_troupe.go"), "probe")
	if !slices.Contains(names, "err") {
		t.Fatalf("the names %q are not those of the generated methods", names)
	}
	w = newWorkspace(t, commandGame(names...))
	w.mustGen(".")
	run(t, w.dir, "go", "build", ".")
}

// namesBeside returns the variables, packages and built-in names in the functions that use a name.
func namesBeside(t *testing.T, source, name string) (names []string) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	check(t, err)
	for _, declaration := range file.Decls {
		var used []string
		for node := range ast.Preorder(declaration) {
			id, ok := node.(*ast.Ident)
			if ok && !id.IsExported() && !strings.HasPrefix(id.Name, "lobby") { // the prefix of the kind's own declarations
				used = append(used, id.Name)
			}
		}
		if slices.Contains(used, name) {
			names = append(names, used...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
