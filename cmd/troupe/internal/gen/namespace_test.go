// SPDX-License-Identifier: MIT

package gen_test

import (
	"io"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/cmd/troupe/internal/gen"
	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestNamespaceIsStable(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	w := newWorkspace(t, nil)
	addPackage := func(name, actor string) {
		w.write(name+"/actor.go", "package "+name+"\n\nimport (\n\t\"context\"\n\n\t\"github.com/troupe-go/troupe\"\n)\n\n"+
			"type "+actor+" struct{ troupe.Actor }\n\n//troupe:client\nfunc (*"+actor+") Wave(context.Context) error { return nil }\n")
	}
	wantLine := func(file, line string) {
		t.Helper()
		if !strings.Contains(w.read(file), "\n"+line+"\n") {
			t.Fatalf("%s lacks the line %q", file, line)
		}
	}
	addPackage("game", "Player")
	w.mustGen("-cs", "Game.cs", "-proto", "game.proto", "./...")
	w.write("Game.cs", "\ufeff"+strings.ReplaceAll(w.read("Game.cs"), "\n", "\r\n"))

	addPackage("arena", "Referee")
	w.mustGen("-cs", "Game.cs", "-proto", "game.proto", "./...")
	wantLine("Game.cs", "namespace GameClient")
	wantLine("game.proto", "package game;")

	w.mustGen("-cs", "New.cs", "./...")
	wantLine("New.cs", "namespace ArenaClient") // as in all releases

	w.mustGen("-cs", "Game.cs", "-cs-namespace", "MyGame.Net", "./...")
	wantLine("Game.cs", "namespace MyGame.Net")
	w.mustGen("-check", "-cs", "Game.cs", "./...")
}

func TestBadNamespace(t *testing.T) {
	for name, cause := range map[string]string{
		"": "identifier", "my-game": "identifier", "Game.": "identifier", "2048": "identifier", "Game.class": "identifier",
		"Troupe": "hide", "Game.System": "hide",
	} {
		_, err := gen.ParseFlags([]string{"-cs", "Game.cs", "-cs-namespace", name}, io.Discard)
		if err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%q: got %v, want an error with %q", name, err, cause)
		}
	}
}
