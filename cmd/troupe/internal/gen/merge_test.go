// SPDX-License-Identifier: MIT

package gen_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestMergedBranches: two branches have given one number away, and git has merged their
// locks. The generator stops until it is told which handler gets another number.
func TestMergedBranches(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, sourcesOf(parseArchive(t, "shop.txtar")))
	w.mustGen("./shop")
	w.replace("shop/troupe.lock.json", `"number": 4`, `"number": 3`) // Kick, as Whisper
	const advice = "If Whisper is released, generate again with: -renumber player.Kick"
	if _, err := w.gen("-accept", "./shop"); err == nil || !strings.Contains(err.Error(), advice) {
		t.Fatalf("got %v, want %q", err, advice)
	}
	w.mustGen("-renumber", "player.Kick", "./shop")
	w.mustGen("-check", "./shop")
	if list := w.mustGen("-list", "./shop"); !strings.Contains(list, "Whisper  3") || !strings.Contains(list, "Kick     4") {
		t.Errorf("got %s, want number 3 for Whisper alone", list)
	}

	w.write("shop/troupe.lock.json", strings.Replace(w.read("shop/troupe.lock.json"), "{\n", "{\n<<<<<<< HEAD\n", 1))
	if _, err := w.gen("./shop"); err == nil || !strings.Contains(err.Error(), "merge conflicts") {
		t.Errorf("a lock with conflicts: got %v", err)
	}
}

// TestReleasedSideOfTheLockIsDropped: the merged Go file still has the released number.
func TestReleasedSideOfTheLockIsDropped(t *testing.T) {
	long(t)
	t.Parallel()
	need(t, "git")
	w := newWorkspace(t, sourcesOf(parseArchive(t, "shop.txtar")))
	w.mustGen("./shop")
	const generated, handler = "shop/shop_troupe.go", "func (p *Player) %s(context.Context) error { return nil }\n"
	source, locked := w.read("shop/shop.go"), w.read("shop/troupe.lock.json")
	w.write("base", w.read(generated))
	for _, branch := range []string{"Refund", "Burn"} {
		w.write("shop/shop.go", source+fmt.Sprintf(handler, branch))
		w.write("shop/troupe.lock.json", locked)
		w.mustGen("./shop")
		w.write(branch, w.read(generated))
	}
	merge := exec.Command("git", "merge-file", generated, "base", "Refund")
	merge.Dir = w.dir
	if out, err := merge.CombinedOutput(); !strings.Contains(w.read(generated), "<<<<<<<") {
		t.Fatalf("git has reported no conflict: %v\n%s", err, out)
	}
	w.write("shop/shop.go", w.read("shop/shop.go")+fmt.Sprintf(handler, "Refund"))
	if _, err := w.gen("./shop"); err == nil || !strings.Contains(err.Error(), "Burn and Refund have the same number 5") {
		t.Fatalf("got %v, want a refusal", err)
	}
	if list := w.mustGen("-renumber", "player.Burn", "-list", "./shop"); !strings.Contains(list, "Refund   5") {
		t.Errorf("got %s, want number 5 for Refund", list)
	}
}

// TestMergedConstants: two branches have given one value away, and git has merged their locks without a conflict.
func TestMergedConstants(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game.go", questHeader+quest(0, "; Hand#", "; Hand#; Neck#"))
	w.mustGen()
	w.replace("troupe.lock.json", `"Hand0": "1",`, `"Foot0": "2", "Hand0": "1",`)
	refused := func(want string, flags ...string) {
		t.Helper()
		if _, err := w.gen(flags...); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want %q", err, want)
		}
	}
	const advice = "If Neck0 is released, give Foot0 a new value, and generate again with: -renumber Slot0.Foot0"
	w.replace("game.go", "; Neck0", "; Neck0; Foot0 Slot0 = 2")
	refused(advice, "-accept")
	refused(advice, "-renumber", "Slot0.Foot0")
	w.replace("game.go", "; Neck0; Foot0 Slot0 = 2", "; Foot0; Neck0")
	refused(advice, "-renumber", "Slot0.Foot0")
	w.replace("game.go", "; Foot0; Neck0", "; Neck0; Foot0")
	refused(advice)
	w.mustGen("-renumber", "Slot0.Foot0")
	w.mustGen("-check")
}

// TestWindowsCheckout: git writes other line ends there, which are no change.
func TestWindowsCheckout(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, sourcesOf(parseArchive(t, "shop.txtar")))
	flags := []string{"-ts", "shop.ts", "-cs", "Shop.cs", "-proto", "shop.proto", "./shop"}
	w.mustGen(flags...)
	for _, name := range []string{"shop/shop.go", "shop/shop_troupe.go", "shop/troupe.lock.json", "shop.ts", "Shop.cs", "shop.proto"} {
		w.write(name, strings.ReplaceAll(w.read(name), "\n", "\r\n"))
	}
	w.mustGen(append([]string{"-check"}, flags...)...)
}

// TestStaleCodeDoesNotCompile: who forgets to run the generator hears of it.
func TestStaleCodeDoesNotCompile(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, sourcesOf(parseArchive(t, "shop.txtar")))
	w.mustGen("./...")
	w.replace("shop/shop.go", ") Kick(", ") Expel(")
	build := exec.Command("go", "build", "./shop")
	build.Dir = w.dir
	if out, err := build.CombinedOutput(); err == nil || !strings.Contains(string(out), "missing method Kick") {
		t.Errorf("a handler was renamed: %v\n%s", err, out)
	}
	w.mustGen("-accept", "./shop") // which does not need it to compile
	w.goVet("./shop")
}

// TestNamesThatDifferInCase: TypeScript writes both alike.
func TestNamesThatDifferInCase(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game.go", `package game

import (
	"context"

	"github.com/troupe-go/troupe"
)

type Player struct{ troupe.Actor }

//troupe:client
func (p *Player) GetHTTPInfo(context.Context) error { return nil }

//troupe:client
func (p *Player) GetHttpInfo(context.Context) error { return nil }

//troupe:client
func (p *Player) Constructor(_ context.Context, await bool) error { return nil }
`)
	w.mustGen("-ts", filepath.Join(w.dir, "game.ts"), "-cs", filepath.Join(w.dir, "Game.cs"), ".")
	client := w.read("game.ts")
	for _, want := range []string{"async getHttpInfo()", "async getHttpInfo2()", "async constructor_(await_: boolean)"} {
		if strings.Count(client, want) != 1 {
			t.Errorf("game.ts does not have %q once", want)
		}
	}
	if !strings.Contains(w.read("Game.cs"), "bool await_)") {
		t.Error("Game.cs has a parameter named await")
	}
}
