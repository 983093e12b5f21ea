// SPDX-License-Identifier: MIT

package gen_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// farmSource has the types and the declaration of one document. The tests replace # with a number, so
// that one package holds all cases, and ' with a backquote.
const farmSource = `
type Farm# struct {
	Copper int32 'orm:"index" json:"c"'
	Wait   int64
	Nick   string 'orm:"was=nick name"'
	_      struct{} 'orm:"removed=Title"'
	Bag    map[int32][]*Tool#
	Outbox orm.Outbox
}
type Tool# struct { Model string; Uses int16; Parts []Tool# }
type first# struct { Tin int }
var _ orm.Doc[Farm#]
var _ = orm.Document[Farm#]("farm#", orm.Version(2), orm.UpgradeFrom(1, from#))
func from#(first#) (next Farm#, err error) { return }
`

const farmHeader = `package game
import ("time"; "github.com/troupe-go/troupe/orm")
var _ time.Time
`

func farm(number int, replacements ...string) string {
	source := strings.NewReplacer(replacements...).Replace(farmSource)
	return strings.NewReplacer("#", fmt.Sprint(number), "'", "`").Replace(source)
}

// refusals returns the text about each document in an error of the generator.
func refusals(err error) map[string]string {
	texts := make(map[string]string)
	for _, m := range regexp.MustCompile(`document "(.*)":\n((?:\t.*\n)+)`).FindAllStringSubmatch(fmt.Sprint(err), -1) {
		texts[m[1]] = m[2]
	}
	return texts
}

func TestLockedDocuments(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	const version, raised = "orm.Version(2)", "orm.Version(3), orm.Upgrade(2, nil)"
	cases := []struct {
		name  string
		edits []string
		want  string // in the refusal; empty if the change is safe
	}{
		{"rename", []string{"Copper", "Gold"}, "Gold int32 `orm:\"index,was=Copper\" json:\"c\"`"},
		{"declared rename", []string{"Copper", "Gold", "index", "index,was=Copper"}, ""},
		{"misspelled rename", []string{"Copper", "Gold", "index", "was=Coper"}, `orm:"was=Copper"`},
		{"second rename", []string{"Nick ", "Alias ", "was=nick name", "was=Nick"}, "Alias string `orm:\"was=nick name\"`"},
		{"nested removal", []string{"Uses int16;", ""}, "Bag[][].Uses (int16) is stored"},
		{"moved to another document", []string{"Wait   int64", ""}, "move to another document, keep the field"},
		{"declared removal", []string{"Uses int16", `_ struct{} 'orm:"removed=Uses"'`}, ""},
		{"declaration deleted", []string{"removed=Title", ""}, "no longer declared as removed"},
		{"removed name used again", []string{`_      struct{} 'orm:"removed=Title"'`, "Title string"}, "name of a removed field"},
		{"Go types renamed", []string{"Tool#", "Item#", "Farm#", "Ranch#"}, ""},
		{"widened", []string{"int16", "*int", "int32", "int64"}, ""},
		{"seconds become a duration", []string{"int64", "time.Duration"}, "Wait changed from int64 to time.Duration"},
		{"index changes its kind", []string{"Copper int32", "Copper string", version, raised}, "ix_copper holds int"},
		{"identity of an element removed", []string{"Model string", `_ struct{} 'orm:"removed=Model"'`}, "only an upgrade can remove it"},
		{"table renamed in a variable", []string{`"farm#"`, "name#", "func from", "var name# = 'ranch#'\nfunc from"}, "name of the table"},
		{"raised with an upgrade", []string{"Copper", "Gold", version, raised}, ""},
		{"raised in a function", []string{"Copper", "Gold", version, "v#(), orm.Upgrade(2, nil)", "func from", "func v#() orm.TypeOption { o := orm.Version(1+2); return o }\nfunc from"}, ""},
		{"raised without an upgrade", []string{version, "orm.Version(3)"}, "no upgrade from version 2"},
		{"version is no constant", []string{"Copper", "Gold", version, "orm.Version(time.Now().Day())"}, "cannot find this document's version"},
		{"short-lived, raised", []string{version, "orm.ShortLived(), orm.Version(3)"}, "no upgrade from version 2"},
		{"short-lived, lowered", []string{version, "orm.ShortLived()"}, "from 2 back to 1"},
		{"raised beside an unknown option", []string{version, "unknown, orm.Version(3)"}, "no upgrade from version 2"},
		{"unknown option", []string{version, "unknown, " + version}, ""},
		{"raised in a variable", []string{version, "orm.Version(three)"}, "no upgrade from version 2"},
		{"lowered in a spread slice", []string{version + ", orm.UpgradeFrom(1, from#)", "with(orm.ShortLived())..."}, "from 2 back to 1"},
		{"option of another package", []string{version, "options.Brief"}, "from 2 back to 1"},
		{"kept in another package", []string{version, "options.At(2)"}, ""},
		{"raised in another package", []string{version, "options.At(3)"}, "no upgrade from version 2"},
		{"lowered in another package", []string{version, "options.At(1)"}, "from 2 back to 1"},
		{"upgrades of another package", []string{version, "orm.Version(4), options.From(2), options.From(3)"}, ""},
		{"lowered", []string{version + ", orm.UpgradeFrom(1, from#)", ""}, "from 2 back to 1"},
		{"upgrade deleted", []string{", orm.UpgradeFrom(1, from#)", ""}, "no upgrade from version 1"},
		{"frozen struct edited", []string{"Tin int", "Tin int8"}, "Tin is int8 instead of int"},
		{"upgrade returns another version", []string{"next Farm#", "next first#", "Wait ", "New, Wait "}, "Tin is missing"},
		{"Outbox removed", []string{"Outbox orm.Outbox", "", version, raised}, "Outbox was removed"},
		{"Outbox renamed", []string{"Outbox orm", "Mail orm"}, `orm:"was=Outbox"`},
		{"table renamed", []string{`"farm#"`, `"ranch#"`}, "name of the table"},
	}
	before := farmHeader
	after := strings.Replace(farmHeader, `"time"`, `"time"; "example.com/game/options"`, 1) + `
var unknown orm.TypeOption
var three = 3
func with(more ...orm.TypeOption) []orm.TypeOption { return append(more, orm.ShortLived()) }`
	for i, c := range cases {
		before += farm(i)
		after += farm(i, c.edits...)
	}
	w := newWorkspace(t, nil)
	w.write("troupe.lock.json", `{"version": 1, "kinds": {}}`) // of an earlier release
	w.write("game.go", before)
	w.mustGen()
	locked := w.read("troupe.lock.json")
	w.write("game.go", after)
	w.write("options/options.go", `package options
import "github.com/troupe-go/troupe/orm"
type Option = orm.TypeOption
var Brief = orm.ShortLived()
func At(version int) Option { return orm.Version(version) }
func From(version int) Option { return orm.Upgrade(version, nil) }`)
	warnings, err := w.gen("-accept")
	if !strings.Contains(warnings, "cannot record all options") {
		t.Errorf("got %q, want a warning", warnings)
	}
	texts := refusals(err)
	for i, c := range cases {
		if got := texts[fmt.Sprint("farm", i)]; !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
	if w.read("troupe.lock.json") != locked {
		t.Fatal("a refusal changed the lock file")
	}
	w.override(err)
	w.mustGen("-check")
}

func TestPrintedUpgradeCompiles(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game.go", farmHeader+farm(0))
	w.mustGen()
	w.replace("game.go", "Uses int16", "Uses string")
	_, err := w.gen()
	lines := regexp.MustCompile(`(?s)version 2:(.*)and pass these options to orm.Document:(.*\),)`).FindStringSubmatch(refusals(err)["farm0"])
	if lines == nil {
		t.Fatalf("got %v, want the lines of an upgrade", err)
	}
	w.replace("game.go", "orm.Version(2),", lines[2])
	w.replace("game.go", "next Farm0", "next farm0V2")
	w.write("game.go", w.read("game.go")+lines[1]+"func convertBag(farm0V2) map[int32][]*Tool0 { return nil }\n")
	w.mustGen()
	w.goVet(".")
}

// The generator runs in the actor's package. The struct, the orm.Doc and the declaration are in others.
func TestDocumentsOfOtherPackages(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("base/base.go", `package base
import "github.com/troupe-go/troupe/orm"
type Data struct{ Copper int }
type bagData struct{ Slots int }
func NewBag() any { return new(orm.Doc[bagData]) }
type Saved[T any] struct{ docs map[int]*orm.Doc[T] }`)
	w.write("actors/player.go", `package actors
import ("github.com/troupe-go/troupe"; "example.com/game/base")
type Player struct { troupe.Actor; base.Saved[base.Data] }`)
	w.write("main.go", `package main
import ("github.com/troupe-go/troupe/orm"; "example.com/game/base"; "example.com/game/actors")
func main() { _, _ = actors.PlayerOf, orm.Document[base.Data]("player") }`)
	w.mustGen("./actors")
	w.replace("base/base.go", "Copper", "Gold")
	if _, err := w.gen("./actors"); !strings.Contains(refusals(err)["player"], "was=Copper") {
		t.Fatalf("got %v, want a refusal of the rename", err)
	}
	w.replace("main.go", `"player"`, `"player", orm.Version(2), orm.Upgrade(1, nil)`)
	w.mustGen("./actors")
	w.replace("base/base.go", "Slots", "Size")
	if _, err := w.gen("./actors"); !strings.Contains(refusals(err)["base.bagData"], "was=Slots") {
		t.Fatalf("got %v, want a refusal for the document behind an interface", err)
	}
}
