// SPDX-License-Identifier: MIT

package gen_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

const protobufGame = questHeader + `import "example.com/game/pb"
type Hero struct { troupe.Actor; doc orm.Doc[Sheet]; bag orm.Doc[pb.Bag] }
type Sheet struct { Worn []*pb.Item; Spare []byte }
func (h *Hero) Loot(context.Context) error { return troupe.PublishDurable(h, "loot", &pb.Item{}) }
var _ = mq.Work(nil, "audit", "loot", func(context.Context, *pb.Item) error { return nil })
`

// useMessages writes a package of protoc-gen-go as package pb.
func (w workspace) useMessages(name string, replacements ...string) {
	source, err := os.ReadFile("../../../../internal/protomsg/testpb/" + name + "/" + name + ".pb.go")
	check(w, err)
	w.write("pb/pb.go", strings.NewReplacer(append(replacements, "package "+name, "package pb")...).Replace(string(source)))
}

func requireTexts(t *testing.T, got string, all ...string) {
	t.Helper()
	for _, want := range all {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in:\n%s", want, got)
		}
	}
}

func TestLockOfMessages(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game.go", protobufGame)
	w.useMessages("openpb")
	w.mustGen(".")

	// Releases recorded only the names of an event's members.
	documents, events, _ := strings.Cut(w.read("troupe.lock.json"), `"events"`)
	released := regexp.MustCompile(`(?s),\n {10}"messages".*?\n {10}}`).ReplaceAllString(events, "")
	w.write("troupe.lock.json", documents+`"events"`+released)
	w.write("more.go", "package game\n//troupe:message\ntype More struct{ N int64 }")
	w.refused("troupe.lock.json is not up to date", "-check", ".")
	w.write("more.go", "package game")
	w.mustGen(".")
	if released == events || !strings.HasSuffix(w.read("troupe.lock.json"), events) {
		t.Error("the messages were not added to the events")
	}

	w.useMessages("opaquepb", "name=attack", "name=damage", "Rarity_RARE", "Rarity_SHINY")
	w.replace("game.go", "*pb.Item) error", "struct{ ID int64 }) error")
	w.refused("which troupe.PublishDurable gets, Sort is missing", ".")
	w.write("game.go", strings.Replace(protobufGame, "[]byte", "*pb.Item", 1))
	w.mustGen(".")

	w.useMessages("opaquepb", "varint,2,opt,name=attack", "zigzag32,2,opt,name=damage", "Rarity_RARE   Rarity = 1", "Rarity_SHINY Rarity = 2")
	w.replace("game.go", "[]*pb.Item", "[]*struct{ Id int64 }")
	requireTexts(t, w.refused("Item.damage (field 2) changed from int32 to sint32", ".").Error(),
		`document "pb.Bag"`, `event "loot"`, "Rarity_SHINY changed from 1 to 2", "from []*Item (protobuf)", "Worn [][]byte")
}

func TestTagsWithMessages(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	w := newWorkspace(t, nil)
	w.useMessages("openpb", `json:"id,omitempty"`, `orm:"index"`)
	w.write("game.go", strings.ReplaceAll(`package game
import ("example.com/game/pb"; "github.com/troupe-go/troupe/orm")
var doc orm.Doc[Sheet]
//troupe:live 1
type Sheet struct {
	A *pb.Item 'orm:"index"'
	B []struct{ Bag *pb.Bag } 'orm:"history"'
	C *pb.Bag 'live:"owner"'
	D pb.Item 'live:"owner"'
}`, "'", "`"))
	requireTexts(t, w.refused(`Item.Id: the tag orm:"index" cannot work inside`, ".").Error(),
		"Sheet.A: an index cannot", "Sheet.B: history cannot", "Sheet.C[]: a view cannot", "Sheet.D.Sort")

	w.useMessages("opaquepb")
	w.write("game.go", "package game\nimport \"example.com/game/pb\"\n//troupe:live 1\ntype Sheet struct { Gold int32 `live:\"all\"`; D pb.Item `live:\"all\"` }")
	requireTexts(t, w.mustGen("."), "warning: Sheet.D: a view cannot")

	w = newWorkspace(t, nil)
	w.write("game.go", `package game
//troupe:message
type Item struct { Id int64; XXX_sizecache int32 }
func (*Item) ProtoMessage() {}`)
	requireTexts(t, w.mustGen("."), "older protoc plugin", "regenerate")
}

// Releases did not see the enums of an opaque event, and their generated code must stay up to date.
func TestGeneratedCodeOmitsEnumsOfMessages(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.useMessages("opaquepb")
	w.write("game.go", strings.NewReplacer("; bag orm.Doc[pb.Bag]", "", "Worn []*pb.Item; ", "").Replace(protobufGame))
	w.mustGen(".")
	requireTexts(t, w.read("troupe.lock.json"), "Rarity_RARE")
	if strings.Contains(w.read("game_troupe.go"), "Rarity_RARE") {
		t.Error("the generated code has the enum")
	}
}

func TestRoomWithMessages(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, parseArchive(t, "protobuf/room.txtar").Files)
	w.useMessages("opaquepb")
	w.mustGen(".")
	w.goTest(".")
}

func TestLockRefusesAnotherDefault(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game.go", questHeader+`import "example.com/game/pb"
type Hero struct { troupe.Actor; doc orm.Doc[Sheet] }
type Sheet struct { Worn *pb.Item }`)
	w.useMessages("nextpb")
	w.mustGen(".")

	w.useMessages("nextpb", "def=smith", "def=elf")
	w.refused(`changed its default from "smith" to "elf"`, ".")

	const plain, fine = "Grade_PLAIN Grade = 0", "Grade_FINE  Grade = 1"
	w.useMessages("nextpb", plain, fine, fine, plain)
	w.refused(`changed its default from "" to "1"`, ".")
}
