// SPDX-License-Identifier: MIT

package gen_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestViewsForClients generates the class for the struct of gate/live's recorded pushes. The
// committed file is what clients/ts reads these with, so the rules of the generator and of
// the running server are the same.
func TestViewsForClients(t *testing.T) {
	long(t)
	t.Parallel()
	const committed = "../../../../clients/ts/test/sample.ts"
	source, err := os.ReadFile("../../../../gate/live/recorded_test.go")
	check(t, err)
	_, types, _ := strings.Cut(string(source), "type part struct")
	types, _, _ = strings.Cut(types, "func (sample) LiveView")
	types = strings.Replace(types, "type sample struct", "//\n//troupe:live 3\ntype sample struct", 1)

	w := newWorkspace(t, nil)
	w.write("game/game.go", "package game\n\nimport \"time\"\n\ntype part struct"+types)
	w.mustGen("-ts", "sample.ts", "./game")
	if *update {
		check(t, os.WriteFile(committed, []byte(w.read("sample.ts")), 0o644))
	}
	want, err := os.ReadFile(committed)
	check(t, err)
	if got := w.read("sample.ts"); got != string(want) {
		t.Errorf("sample.ts is not as committed; run with -update and look at the difference:\n%s", got)
	}
	if code := w.read("game/game_troupe.go"); !strings.Contains(code, "func (*sample) LiveView() int32 { return 3 }") {
		t.Errorf("no number in\n%s", code)
	}
	w.goVet("./...")

	for _, edit := range []struct{ from, to, want string }{
		{"troupe:live 3", "troupe:live 4", "view sample was renumbered from 3 to 4"},
		{"troupe:live 3", "troupe:live 3 space", "view sample changed between a view and a space"},
		{"I32   int32 ", "I32   int64 ", "view sample: field I32 (number 3) was retyped from int to int64"},
		{"	Power float32\n", "", "view sample: field Marks moved from number 15.3 to 15.2"},
		{"	U8 ", "	New string `live:\"all\"`\n	U8 ", "view sample: field U8 moved from number 2 to 3"},
		{"`live:\"all,step=1/4\"`", "`live:\"all,step=x\"`", "sample.Turn: step=x is not a positive number"},
		{"map[int32]int64", "map[int32]any", "sample.Bag[]: type any cannot be synchronized"},
		{"	Marks []uint16\n", "	Marks []part\n", "contains itself"},
	} {
		before := w.read("game/game.go")
		w.replace("game/game.go", edit.from, edit.to)
		if _, err := w.gen("./game"); err == nil || !strings.Contains(err.Error(), edit.want) {
			t.Errorf("%q became %q: got %v, want %q", edit.from, edit.to, err, edit.want)
		}
		w.write("game/game.go", before)
	}
	w.replace("game/game.go", "	Maybe ", "	Fresh string `live:\"all\" troupe:\"41\"`\n	Maybe ")
	w.replace("game/game.go", "`live:\"all\"`\n}", "`live:\"all\" troupe:\"19\"`\n}")
	w.replace("game/game.go", "`live:\"all,step=1/4\"`", "`live:\"-\"`")
	w.mustGen("./game") // new and hidden fields are compatible
	w.goVet("./game")
}

// TestSpacesForClients does the same for the struct of gate/live's recorded space.
func TestSpacesForClients(t *testing.T) {
	t.Parallel()
	const committed = "../../../../clients/ts/test/beast.ts"
	source, err := os.ReadFile("../../../../gate/live/spacemodel_test.go")
	check(t, err)
	_, beast, _ := strings.Cut(string(source), "type beast struct")
	beast, _, _ = strings.Cut(beast, "func (*beast) LiveView")

	w := newWorkspace(t, nil)
	w.write("game/game.go", "package game\n\n// beast lives in the wild.\n//\n//troupe:live 4 space\ntype beast struct"+beast)
	w.mustGen("-ts", "beast.ts", "./game")
	if *update {
		check(t, os.WriteFile(committed, []byte(w.read("beast.ts")), 0o644))
	}
	want, err := os.ReadFile(committed)
	check(t, err)
	if got := w.read("beast.ts"); got != string(want) {
		t.Errorf("beast.ts is not as committed; run with -update and look at the difference:\n%s", got)
	}
	for _, edit := range []struct{ from, to, want string }{
		{"4 space", "4 room", "optionally followed by the word space"},
		{"[2]float32", "[2]int32", "beast.Pos: pack is for arrays of 2 to 4 floats"},
		{"[2]float32", "[5]float32", "beast.Pos: pack is for arrays of 2 to 4 floats"},
		{"step=1/32", "step=1/16", "view beast: field Pos (number 1) was retyped"},
		{"`live:\"team\"`", "`live:\"owner\"`", "beast.Aim: its live tag has no meaning here"},
	} {
		before := w.read("game/game.go")
		w.replace("game/game.go", edit.from, edit.to)
		if _, err := w.gen("./game"); err == nil || !strings.Contains(err.Error(), edit.want) {
			t.Errorf("%q became %q: got %v, want %q", edit.from, edit.to, err, edit.want)
		}
		w.write("game/game.go", before)
	}
}

// TestLiveTags refuses the tags that a program refuses when it runs, in the same words.
func TestLiveTags(t *testing.T) {
	t.Parallel()
	list, err := os.ReadFile("../../../../internal/shadow/testdata/tags.txt")
	check(t, err)
	var good, bad strings.Builder
	var wants []string
	for i, line := range strings.Split(strings.TrimSpace(string(list)), "\n") {
		if strings.HasPrefix(line, "#") {
			continue
		}
		typ, rest, _ := strings.Cut(line, "\t")
		tag, want, wrong := strings.Cut(rest, "\t")
		to := &good
		if wrong {
			to = &bad
			wants = append(wants, fmt.Sprintf("T%d.A: %s", i, want))
		}
		second := ""
		if tag == "-" {
			second = "\tB int32 `live:\"all\"`\n"
		}
		fmt.Fprintf(to, "\n//troupe:live %d\ntype T%d struct {\n\tA %s `live:%q`\n%s}\n", i+1, i, typ, tag, second)
	}
	bad.WriteString(`
//troupe:live 1000
type Hidden struct {
	base
	B int32 ` + "`live:\"owner\"`" + `
	c int32 ` + "`live:\"owner\"`" + `
	D int32 ` + "`live:\"owner\" troupe:\"-\"`" + `
	E struct {
		F int32 ` + "`live:\"all\"`" + `
	} ` + "`live:\"owner\"`" + `
}

type base struct {
	A int32 ` + "`live:\"owner\"`" + `
}
`)
	const unknown = "has a live tag, but is hidden from clients"
	wants = append(wants, "Hidden.base: "+unknown, "Hidden.c: "+unknown, "Hidden.D: "+unknown, "Hidden.E.F: the tag has a wider audience")

	w := newWorkspace(t, nil)
	w.write("game/game.go", "package game\n"+good.String())
	w.mustGen("-ts", "game.ts", "./game")
	if strings.Contains(w.read("game.ts"), "class T4View") {
		t.Error("clients know a view that is all for an audit")
	}
	w.write("game/game.go", "package game\n"+bad.String())
	_, err = w.gen("./game")
	for _, want := range wants {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestLengthsOfSynchronizedListsAreLocked(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.edit(innFile, "Mood int32", "Mood [][2]int32")
	w.mustGen("-accept", "./inn")
	w.write(innLock, regexp.MustCompile(`,\s+"lists": {[^}]*}`).ReplaceAllString(w.read(innLock), "")) // as a release has written it
	w.refused("is not up to date", "-check", "./inn")
	w.mustGen("./inn")
	for _, change := range [][]string{{"[][2]", "[][6]"}, {"[][6]", "[3][6]"}, {"[3][6]", "[3][]"}} {
		w.edit(innFile, change...)
		w.override(w.refused("from "+change[0]+" to "+change[1], "./inn"))
	}
}

func TestMistakesInEvents(t *testing.T) {
	long(t)
	t.Parallel()
	const source = "package game\n\n//troupe:live 4 event\ntype Hit struct {\nDamage int32 `live:\"all\"`\n}\n"
	w := newWorkspace(t, nil)
	w.write("game/game.go", source)
	w.mustGen("./game")
	for _, edit := range []struct{ from, to, want string }{
		{"4 event", "4", "changed between a state and an event"},
		{"all", "owner", "EmitTo sends an event to one player"},
		{"}", "Critical bool\n}", "Hit.Critical: clients would not receive this field"},
		{"all", "-", "an event needs at least one field"},
	} {
		w.write("game/game.go", strings.Replace(source, edit.from, edit.to, 1))
		if _, err := w.gen("./game"); err == nil || !strings.Contains(err.Error(), edit.want) {
			t.Errorf("%q became %q: got %v, want %q", edit.from, edit.to, err, edit.want)
		}
	}
}

func TestMalformedTagsAreRefused(t *testing.T) {
	t.Parallel()
	const game = `package game

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

type Quiz struct{ Answer string %#q }

type Data struct{ Quiz %s }

type Player struct {
	troupe.Actor
	Doc orm.Doc[Data]
}

var _, _ = context.Background(), orm.Document[Data]("player")

%s
`
	w := newWorkspace(t, nil)
	for _, use := range []struct{ stored, code, want string }{
		{"Quiz", "", "Quiz.Answer"},
		{"int", "//troupe:live 1\ntype View struct{ All []Quiz `live:\"all,whole\"` }", "View.All[].Answer"},
		{"int", "//troupe:live 1\ntype View struct{ Last Quiz `live:\"all\"` }", "View.Last.Answer"},
		{"int", "func (*Player) Ask(context.Context) (q Quiz, err error) { return }", "Quiz.Answer: type string"},
		{"int", `func (p *Player) Ask(context.Context) error { return troupe.PublishDurable(p, "asked", Quiz{}) }`, "Quiz.Answer"},
	} {
		w.write("game/game.go", fmt.Sprintf(game, `json:"k",troupe:",secret"`, use.stored, use.code))
		if _, err := w.gen("./game"); err == nil || !strings.Contains(err.Error(), use.want+": malformed struct tag") {
			t.Errorf("%+v: got %v", use, err)
		}
	}
}
