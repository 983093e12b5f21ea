// Package probe calls the game in many ways.
package probe

import (
	"errors"
	"fmt"

	"example.com/game/game"
)

// Held is what somebody has kept from before a fix.
type Held struct {
	Later  func() int64
	Hurter game.Hurter
	Howl   func() string
	Price  func(int64) int64
	Cards  []game.Card
	Bark   func() string // package main sets it
	Shops  []func(int64) int64
	Costs  []func() int64
	Recent func(int64) int64 // the previous call of All has created it
}

func Hold() *Held {
	w := &game.Wolf{Name: "grey"}
	return &Held{game.Later(5), game.NewHurter(), w.Howl, game.Price, game.Cards(), nil, shops(), costs(), newShop(1)}
}

var newShop = game.Shop // is not inlined

func shops() []func(int64) int64 { return []func(int64) int64{newShop(1), game.Shop(5), game.Branch()} }

func costs() []func() int64 {
	w := &game.Wolf{Animal: game.Animal{HP: 10}}
	return append(game.InLoop(), game.Nested(4)(1), w.Upkeep(), game.Free())
}

//go:noinline
func passes(filter func(int64) bool) bool { return filter(45) }

// Direct has game.Inlines compiled into it.
func Direct(n int64) int64 { return game.Inlines(n) - 1 }

// All returns what the game says.
func All(h *Held) []string {
	var all []string
	say := func(name string, values ...any) { all = append(all, name+": "+fmt.Sprint(values...)) }
	w := game.Wolf{Name: "white"}
	named, err := game.Named(0)
	say("price", game.Price(7), h.Price(7))
	say("inlined", game.Inlines(1), game.Twice(1), Direct(1))
	say("leaf", game.Leaf(3, 10))
	say("later", h.Later(), game.Later(5)())
	say("hurt", h.Hurter.Hurt(10)-h.Hurter.Hurt(10), game.NewHurter().Hurt(10))
	say("howl", h.Howl(), w.Howl(), w.Size())
	say("bark", h.Bark())
	say("closure", game.Closure(4))
	say("named", named, err)
	say("fallen", errors.Is(game.Fallen(-5), game.ErrFallen), game.Fallen(-20))
	say("sum", game.Sum(1, 2, 3), game.Fib(10))
	say("kind", game.Kind(1), game.Kind("a"))
	say("words", game.Words("c a b"), game.Literals(), game.Others())
	say("workers", game.Workers(5), game.Wait(), game.Dice(), game.Loop())
	say("counts", game.Counts() > 0, game.Many([]game.Item{{Price: 5}, {Price: 6}}), game.Bonus(), game.Text(), game.Array())
	say("chart", h.Cards[0].Ask(&w, 7), h.Cards[1].Do(&w))
	for _, shop := range h.Shops {
		say("shop", shop(10))
	}
	for _, cost := range h.Costs {
		say("cost", cost())
	}
	say("recent", h.Recent(10))
	h.Recent = newShop(1)
	say("no variables", game.Rule()(1), passes(game.Filter()), game.Noted())
	say("start", game.Start, game.Table, game.Gold, game.Top)
	return all
}
