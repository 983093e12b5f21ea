// SPDX-License-Identifier: MIT

package gen_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// questSource stores values in each way. The tests replace # with a number, and ' with a backquote.
const questSource = `
type Hero# struct { troupe.Actor; doc orm.Doc[Sheet#] }
type Sheet# struct { Rank Rank#; Bag map[Slot#][]Gem# }
type Gem# struct { Color Color# }
type Prize# struct { Coins int32; XP int32; Extra []Bonus# }
type Grid# struct { A1 int32 }
type Bonus# struct { Days uint8; Tier Tier# }
type Base# struct { Buyer int64 }
type Sale# struct { Base#; Item int32; Price int64 'json:"price"'; Shop Shop# }
type seen# struct { Item int64 }

type Rank# int32
const (
	Novice# Rank# = iota
	Member#
	Leader#
	numRank#s
	Top# = Leader#
	Limit# Rank# = 50
)
type Slot# uint8
const ( Head# Slot# = iota; Hand# )
type Color# string
const ( Red# Color# = "red"; Blue# Color# = "blue" )
type Tier# int
const ( low# Tier# = iota; high# )
type Shop# int
const ( Web# Shop# = iota; App# )
type Mood# int
const ( Calm# Mood# = iota; Angry# )

//troupe:durable
func (h *Hero#) Award(_ context.Context, prize Prize#, level int32) error {
	return troupe.PublishDurable(h, "sale#", &Sale#{})
}

//troupe:step
func (h *Hero#) Grant(_ context.Context, gold, wood int64, at Grid#) error { return nil }

//troupe:client
func (h *Hero#) Feel(_ context.Context, mood Mood#, best Rank#) error { return nil }

var _ = mq.Work(nil, "mailer", "sale#", func(context.Context, seen#) error { return nil })
`

const questHeader = `package game
import ("context"; "github.com/troupe-go/troupe"; "github.com/troupe-go/troupe/mq"; "github.com/troupe-go/troupe/orm")
`

func quest(number int, replacements ...string) string {
	source := strings.NewReplacer(replacements...).Replace(questSource)
	return strings.NewReplacer("#", fmt.Sprint(number), "'", "`").Replace(source)
}

// refusalsByNumber returns the refusals in an error of the generator, by the first number in their titles.
func refusalsByNumber(err error) map[string]string {
	texts := make(map[string]string)
	for _, m := range regexp.MustCompile(`(?m)^(?:durable handler|step|event|constants of) \D+(\d+).*:\n(?:\t.*\n)+`).FindAllStringSubmatch(fmt.Sprint(err), -1) {
		texts[m[1]] += m[0]
	}
	return texts
}

func TestLockedValues(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	cases := []struct {
		name  string
		edits []string
		want  string // in the refusal; empty if no stored value changes its meaning
	}{
		{"field inserted", []string{"{ Coins", "{ Gems int32; Coins"}, "Prize#.Coins moved from number 1 to 2"},
		{"field appended", []string{"[]Bonus#", "[]Bonus#; Gems int32"}, ""},
		{"field replaced", []string{"Coins", "Gems"}, "-renamed Prize#.Coins"},
		{"field renamed with a tag", []string{"Coins int32", `Gold int32 'orm:"was=Coins"'`}, ""},
		{"nested field removed", []string{"; Tier Tier#", ""}, "Bonus#.Tier (number 2) was removed"},
		{"nested field retyped", []string{"Days uint8", "Days int8"}, "Bonus#.Days was retyped"},
		{"widened", []string{"Days uint8", "Days uint64", "level int32", "level int64"}, ""},
		{"struct renamed", []string{"Bonus#", "Perk#"}, ""},
		{"struct renamed and reordered", []string{"Prize#", "Reward#", "Coins int32; XP", "XP int32; Coins"}, "Coins moved"},
		{"parameter replaced", []string{"level", "floor"}, "-renamed hero#.Award.Level"},
		{"field with the name of an unnamed parameter replaced", []string{"A1", "Gems"}, "-renamed Grid#.A1"},
		{"parameter unnamed", []string{"level", "_"}, ""},
		{"handler renamed", []string{"Award", "Reward"}, "would become dead letters"},
		{"no longer durable", []string{"//troupe:durable", ""}, "no longer //troupe:durable"},
		{"kind renamed", []string{"type Hero#", "//troupe:kind champion#\ntype Hero#"}, ""},
		{"kind renamed and field inserted", []string{"Hero#", "Knight#", "{ Coins", "{ Gems int32; Coins"}, "Coins moved"},
		{"parameters of a step swapped", []string{"gold, wood", "wood, gold"}, "stored in open jobs"},
		{"step removed", []string{"//troupe:step", "//troupe:ignore"}, ""},

		{"member renamed", []string{"Item int32", "Product int32"}, "Item is missing"},
		{"member keeps its name", []string{"Price int64", "Cost int64", "Item int32", `Product int64 'json:"Item"'`}, ""},
		{"tag changed", []string{`"price"`, `"cost"`}, "price is missing"},
		{"member quoted", []string{`"price"`, `"price,string"`}, "price is int64 in quotes"},
		{"promoted member renamed", []string{"Buyer", "Payer"}, "Buyer is missing"},
		{"promoted member declared directly", []string{"{ Base#;", "{ Note string; Buyer int64;"}, ""},
		{"member of the consumer renamed", []string{"{ Item int64", "{ Thing int64"}, "which mq.Work gets"},
		{"publisher renamed while the consumer stays", []string{`h, "sale#"`, `h, "sold#"`}, ""},
		{"event passed as any", []string{"&Sale#{}", "any(&Sale#{})"}, ""},
		{"event renamed", []string{"sale#", "sold#"}, "has this event any more"},

		{"constant inserted", []string{"\tMember#", "\tRecruit#\n\tMember#"}, "Member# changed from 1 to 2, and 1 would mean Recruit#"},
		{"constant appended before a count and an alias", []string{"\tnumRank", "\tKing#\n\tnumRank", "= Leader#", "= King#"}, ""},
		{"constant renamed", []string{"Member#", "Fellow#"}, "-renamed Rank#.Member#"},
		{"constant renamed and another appended", []string{"Head#", "Skull#", "; Hand#", "; Hand#; Foot#"}, "-renamed Slot#.Head#"},
		{"last constant replaced", []string{"Hand#", "Arm#"}, "-renamed Slot#.Hand#"},
		{"constant replaced by a longer name", []string{"Hand#", "OffHand#"}, "-renamed Slot#.Hand#"},
		{"prefix added and a constant appended", []string{"Head#", "SlotHead#", "Hand#", "SlotHand#; SlotFoot#"}, ""},
		{"prefix added and a constant inserted", []string{"Head#", "SlotHead#", "Hand#", "SlotNeck#; SlotHand#"}, "1 meant Hand#, and would mean SlotNeck#"},
		{"prefix added and constants swapped", []string{"Head#", "SlotHand#", "Hand#", "SlotHead#"}, "0 meant Head#"},
		{"constant inserted before a renamed one", []string{"Hand#", "Neck#; Arm#"}, "-renamed Slot#.Hand#"},
		{"constant removed before a renamed one", []string{"Head# Slot# = iota; Hand#", "Arm# Slot# = iota"}, "0 meant Head#"},
		{"block loses its type", []string{"Head# Slot# = iota", "Neck# = iota; Head#"}, "Head# has lost its type"},
		{"constants moved out of sight", []string{"const ( Head# Slot# = iota; Hand# )", ""}, "All constants were removed"},
		{"constant blanked", []string{"Member#", "_"}, ""},
		{"constant removed", []string{"\tMember#\n", ""}, "Leader# changed from 2 to 1"},
		{"setting changed", []string{"= 50", "= 60"}, "//troupe:ignore"},
		{"setting ignored", []string{"= 50", "= 60 //troupe:ignore"}, ""},
		{"type ignored", []string{"type Slot#", "//troupe:ignore\ntype Slot#", "; Hand#", "; Neck#; Hand#"}, ""},
		{"type renamed", []string{"Slot#", "Place#"}, ""},
		{"type renamed and shifted", []string{"Slot#", "Place#", "; Hand#", "; Neck#; Hand#"}, "Hand# changed"},
		{"field gets another type with constants", []string{"Tier Tier#", "Tier Mood#"}, "changed to Mood#"},
		{"sent parameter gets another type", []string{"best Rank#", "best Slot#"}, ""},
		{"text changed", []string{`"red"`, `"Red"`}, "from red to Red"},
		{"text renamed with its value", []string{"Red#", "Ruby#", `"red"`, `"ruby"`}, "For a rename, keep the value"},
		{"unexported constant of an argument", []string{"; high#", "; mid#; high#"}, "high# changed"},
		{"constant of an event", []string{"; App#", "; Box#; App#"}, "App# changed"},
		{"constant that is only sent", []string{"; Angry#", "; Sad#; Angry#"}, ""},
	}
	before, after := questHeader, questHeader
	for i, c := range cases {
		before += quest(i)
		after += quest(i, c.edits...)
	}
	w := newWorkspace(t, nil)
	w.write("game.go", before)
	w.mustGen()
	locked := w.read("troupe.lock.json")
	w.write("game.go", after)
	_, err := w.gen("-accept")
	texts := refusalsByNumber(err)
	for i, c := range cases {
		got, want := texts[fmt.Sprint(i)], strings.ReplaceAll(c.want, "#", fmt.Sprint(i))
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
	if w.read("troupe.lock.json") != locked {
		t.Fatal("a refusal changed the lock file")
	}
	w.override(err)
	w.mustGen("-check")
}

func TestLockOfAnEarlierRelease(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game.go", questHeader+quest(0))
	w.mustGen()
	current := w.read("troupe.lock.json")
	earlier := regexp.MustCompile(`(?s)\s+"type": "Hero0",|,\n  "events".*\n  }`).ReplaceAllString(current, "")
	if strings.Contains(earlier, "Novice0") || strings.Contains(earlier, "sale0") {
		t.Fatalf("the lock still has the new sections:\n%s", earlier)
	}
	w.write("troupe.lock.json", earlier)
	w.mustGen()
	if got := w.read("troupe.lock.json"); got != current {
		t.Errorf("got %s, want %s", got, current)
	}
}

// The generator runs in the actor's package, which imports the constants only indirectly.
func TestValuesOfOtherPackages(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("items/items.go", "package items\ntype Rarity uint8\nconst ( common Rarity = iota; legendary )")
	w.write("base/base.go", `package base
import ("github.com/troupe-go/troupe"; "example.com/game/items")
type Data struct{ Best items.Rarity }
type sale struct{ Item int }
func Sell(from troupe.ActorHolder) error { return troupe.PublishDurable(from, "sale", sale{}) }`)
	w.write("actors/player.go", `package actors
import ("github.com/troupe-go/troupe"; "github.com/troupe-go/troupe/orm"; "example.com/game/base")
type Player struct { troupe.Actor; doc orm.Doc[base.Data] }`)
	w.write("main.go", `package main
import ("context"; "github.com/troupe-go/troupe/mq")
func mail(context.Context, struct{ Item int }) error { return nil }
func main() { _ = mq.Work(nil, "mailer", "sale", mail) }`)
	w.mustGen("./actors")
	w.replace("items/items.go", "legendary", "rare; legendary")
	w.replace("base/base.go", "Item", "Thing")
	w.replace("main.go", "Item", "Thing")
	_, err := w.gen("./actors")
	for _, want := range []string{"legendary changed from 1 to 2", "which troupe.PublishDurable gets", "which mq.Work gets"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	w.override(err)
	w.replace("base/base.go", `"sale"`, `"basket"`)
	w.mustGen("./actors")
	w.replace("main.go", "Thing", "Item")
	w.override(w.refused("which mq.Work gets", "./actors"))
}

func TestConstantsInClients(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game.go", `package game
import ("context"; "github.com/troupe-go/troupe")
type Player struct{ troupe.Actor }
type Action uint64
const ( Jump Action = 1 << 63; PlayerClient Action = 2; Copied Action = 3 )
type color string
const ( red color = "r\"\n"; Color color = "" )
type Hidden int
const Rigged Hidden = 1
//troupe:live 1
type Face struct{ Paint []struct{ Color color } `+"`live:\"all,whole\"`"+` }
//troupe:client
func (p *Player) Do(context.Context, map[Action]bool) error { return nil }
func (p *Player) Rig(context.Context, Hidden) error { return nil }
`)
	w.write("bots/own.go", "package bots\nconst Copied = 3\nvar _ = map[uint64]string{Jump: Red}")
	w.mustGen("-ts", "game.ts", "-cs", "Game.cs", "-go", "bots/game.go")
	for file, wants := range map[string][]string{
		"game.ts":        {"export const Action2 = {\n  Jump: BigInt(\"9223372036854775808\") as 9223372036854775808n,", `Red: "r\"\n",`},
		"Game.cs":        {"// <auto-generated/>\n", "public const ulong Jump = 9223372036854775808;", `public const string Color2 = "";`},
		"bots/game.go":   {"PlayerClient2 = 2"},
		"game_troupe.go": {`"9223372036854775808": "Jump"`},
	} {
		for _, want := range wants {
			if !strings.Contains(w.read(file), want) {
				t.Errorf("%s lacks %q", file, want)
			}
		}
		if file != "game_troupe.go" && strings.Contains(w.read(file), "Rigged") {
			t.Errorf("%s has a constant that clients never see", file)
		}
	}
	w.goVet("./...")
}
