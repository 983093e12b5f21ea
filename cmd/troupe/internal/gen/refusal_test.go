// SPDX-License-Identifier: MIT

package gen_test

import (
	"strings"
	"testing"
)

// innSource has each kind of entry of a lock file.
const innSource = `package inn

import ("context"; "github.com/troupe-go/troupe"; "github.com/troupe-go/troupe/orm")

type Guest struct { troupe.Actor; doc orm.Doc[Account] }
type Account struct { Rarity Rarity; Perks Perk; Gold int64 }
type Bill struct { Sum int32; Lines []Line }
type Line struct { Price int32 }
type Gift struct { Coins int32 }
type Pair[A, B any] struct { First A }

//troupe:live 1
type Face struct { Mood int32 ` + "`live:\"all\"`" + ` }

type Rarity int32
const ( Common Rarity = iota; Rare; RarityMax )
type Perk uint8
const ( Bed Perk = 1 << iota; Meal; AllPerks = Bed | Meal )

var _ = orm.Document[Account]("account")
var _ orm.Doc[Pair[int, string]]

// more

//troupe:client
func (g *Guest) Pay(_ context.Context, tip int32) (b Bill, err error) { return }

//troupe:client
//troupe:level 3
func (g *Guest) Evict(context.Context) error { return nil }

//troupe:durable
func (g *Guest) Give(context.Context, Gift) error { return troupe.PublishDurable(g, "gift", struct{ Giver int }{}) }
`

const innFile, innLock = "inn/inn.go", "inn/troupe.lock.json"

func clientMethod(name string) string {
	return "//troupe:client\nfunc (g *Guest) " + name + "(context.Context) error { return nil }\n\n// more"
}

// newInn returns a generated game whose first method, Sleep, has number 4.
func newInn(t *testing.T) workspace {
	t.Helper()
	w := newWorkspace(t, nil)
	w.write(innFile, innSource)
	w.write(innLock, `{"version": 1, "kinds": {"guest": {"methods": {"Pay": {"number": 1}, "Evict": {"number": 2}, "Give": {"number": 3}}}}}`)
	w.replace(innFile, "// more", clientMethod("Sleep"))
	w.mustGen("./...")
	return w
}

// edit replaces all occurrences of each text in a file.
func (w workspace) edit(name string, replacements ...string) {
	w.Helper()
	w.write(name, strings.NewReplacer(replacements...).Replace(w.read(name)))
}

func TestPrintedCommandsWork(t *testing.T) {
	long(t)
	t.Parallel()
	cases := []struct {
		want, file string
		edits      []string
		commands   int
	}{
		{"Tip (number 1) was retyped", innFile, []string{"tip int32", "tip string"}, 1},
		{`kind "guest" was removed or renamed`, innFile, []string{"Guest", "Visitor"}, 1},
		{"view Look: field Mood", innFile, []string{"Face", "Look", "Mood int32", "Mood string"}, 1},
		{"Price (number 1) was retyped", innFile, []string{"Bill", "Invoice", "Price int32", "Price string"}, 1},
		{"guest.Pay closes", innFile, []string{"func (g *Guest) Pay", "func (g *Guest) Grant(context.Context) error { return nil }\nfunc (g *Guest) Pay"}, 1},
		{"guest.Give opens", innFile, []string{"//troupe:durable", "//troupe:client"}, 1},
		{"level from 3 to 0", innFile, []string{"//troupe:level 3\n", ""}, 1},
		{"Gold (int64) is stored", innFile, []string{"; Gold int64", "", "Pay", "Order"}, 1},
		{"First (int) is stored", innFile, []string{"First", "Second"}, 1},
		{"Giver is missing", innFile, []string{"Giver", "Sender"}, 1},
		{"dead letters", innFile, []string{"Give(", "Hand("}, 1},
		{"Rare changed from 1 to 2", innFile, []string{"; Rare", "; Fine; Rare"}, 1},
		{"RarityMax changed", innFile, []string{"; Rare", "; Rare; Epic", "// more", "var best = Account{Rarity: RarityMax}"}, 1},
		{"If only the names", innFile, []string{"Coins", "Gems", "Rare;", "Cursed;"}, 2},
		{"have the same number", innLock, []string{`"number": 3`, `"number": 1`, `"number": 4`, `"number": 2`}, 1},
		{"belonged to a removed method", innLock, []string{`"type": "Guest",`, `"retired": [4],`}, 1},
		{"is not up to date", innFile, []string{"// more", clientMethod("Wake")}, 1},
	}
	base := newInn(t)
	for _, c := range cases {
		t.Run(c.want, func(t *testing.T) {
			w := newWorkspace(t, nil)
			prepare := func() {
				w.write(innFile, base.read(innFile))
				w.write(innLock, base.read(innLock))
				w.edit(c.file, c.edits...)
			}
			prepare()
			verify := []string{"./inn", "-check", "-ts", "my client.ts"}
			commands := printedCommands(w.refused(c.want, verify...))
			if len(commands) != c.commands {
				t.Fatalf("got %q, want %d commands", commands, c.commands)
			}
			for _, args := range commands {
				prepare()
				w.mustGen(args...)
				w.mustGen(verify...)
			}
		})
	}
}

func TestOneCommandForAllPackages(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.write("farm/farm.go", farmHeader+farm(0))
	w.mustGen("./...")
	w.edit("farm/farm.go", "Copper", "Gold")
	w.edit(innFile, "Pay", "Order")
	w.override(w.refused("guest.Pay was removed", "./..."))
	w.mustGen("-check", "./...")
}

func TestHarmlessChanges(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.edit(innFile, "; Rare", "; Rare; Epic", "; Meal", "; Meal; Bath", "| Meal", "| Meal | Bath", "Bill", "Invoice", "Line ", "Row ", "Gift", "Present")
	w.mustGen("./inn")
	w.edit(innFile, "; RarityMax", "; Mythic\nRarityMax //troupe:ignore\n", "Sum int32", "Sum int32; Dish menu.Dish `troupe:\"9\"`", `"context"`, `"context"; "example.com/game/menu"`,
		"[]Row", "[]Row `troupe:\"2\"`")
	w.write("menu/menu.go", "package menu\ntype Dish struct{ Size Size }\ntype Size int\nconst ( Small Size = iota; Large )")
	w.mustGen("./inn")
	for _, name := range []string{"go.mod", innFile} {
		w.edit(name, "example.com/game", "example.org/studio/game/v2")
	}
	w.edit("menu/menu.go", "Large", "Medium; Large")
	_ = w.refused("Large changed", "./inn")
	w.edit("menu/menu.go", "Medium; ", "")
	w.mustGen("./inn")
}

func TestTicketsAndRoomTypes(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("data/data.go", `package data
type Mode int
const ( Solo Mode = iota; Duo )
type Ticket struct{ Rating int; Mode Mode }
type Prize struct{ Gold int }
type Board struct{ Turn int }`)
	w.write("lobby/lobby.go", `package lobby
import ("github.com/troupe-go/troupe"; "github.com/troupe-go/troupe/matchmaking"; "example.com/game/data")
type Player struct { troupe.Actor; seeker matchmaking.Seeker[data.Ticket] }`)
	w.write("table/table.go", `package table
import ("context"; "github.com/troupe-go/troupe/gate/room"; "example.com/game/data")
type Table struct { room.Room[data.Board, data.Ticket, data.Prize] }
func (t *Table) OnActivate(ctx context.Context) error { return t.Start(ctx, room.Rules[data.Ticket, data.Prize]{}) }`)
	w.mustGen("./...")

	w.edit("data/data.go", "Rating int", "Region string; Skill int `json:\"Rating\"`")
	w.mustGen("./...")

	w.edit("data/data.go", `"Rating"`, `"skill"`, "Duo", "Trio; Duo", "Gold int", "Gold string", "Turn", "Round")
	err := w.refused("may lose stored data", "-accept", "./...")
	for text, want := range map[string]int{"Rating is missing": 2, "Duo changed": 2, "Gold is string": 1, "Turn (int) is stored": 1} {
		if strings.Count(err.Error(), text) != want {
			t.Errorf("got %v, want %q %d times", err, text, want)
		}
	}
	w.override(err)
}
