// SPDX-License-Identifier: MIT

package gen_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

var structSeed = flag.Uint64("struct-seed", 1, "seed of the tests of random changes")

// randomField is a field of a random struct. Its id survives all changes, and tells the test which
// field of the new release must hold which stored value.
type randomField struct {
	id               int
	name, tag        string
	container, basic string
	fields           []*randomField // of its struct, if basic is empty
	changed          bool           // a field is edited at most once
}

type structChanger struct {
	*rand.Rand
	lastID     int
	containers string // separated by spaces
}

func (c *structChanger) pick(words string) string {
	list := strings.Split(words, " ")
	return list[c.IntN(len(list))]
}

func (c *structChanger) basic() string {
	return c.pick("bool string time.Time int8 int16 int32 int64 int uint8 uint16 uint32 uint64 float32 float64")
}

func (c *structChanger) container() string {
	return c.pick(c.containers)
}

func (c *structChanger) field(depth int) *randomField {
	c.lastID++
	f := &randomField{id: c.lastID, name: fmt.Sprint("F", c.lastID), container: c.container()}
	if depth >= 3 || depth > 0 && c.IntN(3) > 0 {
		f.basic = c.basic()
		return f
	}
	for range 2 + c.IntN(2) {
		f.fields = append(f.fields, c.field(depth+1))
	}
	return f
}

// change edits the struct of owner, or a struct inside it. It reports whether the manual calls the edit safe.
func (c *structChanger) change(owner *randomField) (safe bool) {
	i := c.IntN(len(owner.fields))
	f := owner.fields[i]
	if f.changed {
		return true
	}
	if f.basic == "" && c.IntN(3) > 0 {
		return c.change(f)
	}
	f.changed = true
	switch c.pick("add reorder was removed rename misspell replace hide move container container basic basic basic basic") {
	case "add":
		owner.fields = slices.Insert(owner.fields, i, c.field(2))
		return true
	case "reorder":
		slices.Reverse(owner.fields)
		return true
	case "was":
		f.tag, f.name = "was="+f.name, f.name+"New"
		return true
	case "removed":
		*f = randomField{id: f.id, name: "_", basic: "struct{}", tag: "removed=" + f.name, changed: true}
		return !strings.HasPrefix(owner.container, "[") && !strings.HasSuffix(owner.container, "[]") // it may identify an element
	case "rename":
		f.name += "New"
	case "misspell":
		f.tag, f.name = "was="+strings.ToLower(f.name), f.name+"New"
	case "replace":
		owner.fields[i] = c.field(3)
	case "hide":
		f.tag = "-"
	case "move":
		owner.fields[i] = &randomField{name: f.name + "Group", fields: []*randomField{f}, changed: true}
	case "container":
		f.container = c.container()
	case "basic":
		f.basic = c.basic()
	}
	return false
}

func (f *randomField) elemSource() string {
	if f.basic != "" {
		return f.basic
	}
	source := "struct {\n"
	for _, f := range f.fields {
		source += fmt.Sprintf("%s %s%s `id:\"%d\" orm:%q`\n", f.name, f.container, f.elemSource(), f.id, f.tag)
	}
	return source + "}"
}

// TestRandomStructChanges: the generator refuses a change, or stored players lose no value through it.
// testdata/players.txtar has the game that stores and loads them.
func TestRandomStructChanges(t *testing.T) {
	long(t)
	t.Parallel()
	const count = 120
	const declaration = "type D%d %s\nvar T%[1]d = orm.Document[D%[1]d](\"d%[1]d\")\nvar _ *orm.Doc[D%[1]d]\n"
	c := structChanger{Rand: rand.New(rand.NewPCG(*structSeed, 0)), containers: "   * [] [] []* [2] [3] map[string] map[int8] map[int64] map[uint8] map[int8][]"}
	before, after, risky := farmHeader, farmHeader, make([]bool, count)
	for i := range count {
		doc := c.field(0)
		before += fmt.Sprintf(declaration, i, doc.elemSource())
		for range 1 + c.IntN(2) {
			safe := c.change(doc)
			risky[i] = risky[i] || !safe
		}
		after += fmt.Sprintf(declaration, i, doc.elemSource())
	}
	w := newWorkspace(t, parseArchive(t, "players.txtar").Files)
	w.write("before/game.go", before)
	w.mustGen("./before")
	w.write("after/game.go", after)
	w.write("after/troupe.lock.json", w.read("before/troupe.lock.json"))
	_, err := w.gen("./after")
	refused := refusals(err)
	if len(refused) < count/4 {
		t.Fatalf("only %d changes were refused: %v", len(refused), err)
	}
	var calls strings.Builder
	for i := range count {
		text := refused[fmt.Sprint("d", i)]
		if text != "" && !risky[i] {
			t.Errorf("a safe change of d%d was refused:\n%s", i, text)
		}
		fmt.Fprintf(&calls, "deploy(t, releaseOf[before.D%d](before.T%[1]d), releaseOf[after.D%[1]d](after.T%[1]d), %t)\n", i, text == "")
	}
	w.replace("players_test.go", "// the changes", calls.String())
	w.goTest("-vet=off", ".")
}
