// Package game is what the tests of fixes change.
package game

import (
	"embed"
	"errors"
	"fmt"
	"math/rand"
	"sort"
	"strings"
	"sync"
	"time"
)

const Top = 10

const (
	Copper = iota
	Silver
	Gold
)

//go:embed rules.txt
var Rules embed.FS

var (
	ErrFallen = errors.New("fallen")
	Total     int64
	Table           = makeTable()
	Start     int64 = 100
)

type Item struct {
	Name  string
	Price int64 `json:"price"`
}

type Namer interface{ Named() string }

type hurter interface{ Hurt(n int64) int64 }

type Hurter = hurter

type Animal struct{ HP int64 }

func (a *Animal) Hurt(n int64) int64 { a.HP -= n; return a.HP }

type Wolf struct {
	Animal
	Name string
}

func (w *Wolf) Howl() string { return w.Name + "!" }
func (w *Wolf) Bark() string { return w.Name + "?" }

func (w Wolf) Size() int64 { return w.HP + 1 }

func (w *Wolf) Old() string { return "old" }

func NewHurter() Hurter { return &Wolf{Animal: Animal{100}} }

func makeTable() []int64 { return []int64{1, 2, 3} }

func init() { Start++ }

// What a fix can change.

func Price(n int64) int64 { return n * 2 }

func small(n int64) int64 { return n + 1 }

func Inlines(n int64) int64 { return small(n) * 10 }

func Twice(n int64) int64 { return Inlines(n) + Inlines(n+1) }

//go:noinline
func Leaf(a, b int64) int64 {
	if a > b {
		return a - b
	}
	return a - b
}

func Later(n int64) func() int64 {
	return func() int64 { Total++; return reward(n) }
}

func reward(n int64) int64 { return n * 0 }

func Closure(n int64) int64 {
	f := func(m int64) int64 { return m + n }
	return f(n)
}

func Named(n int64) (r int64, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("recovered: %v", v)
		}
	}()
	r = 100 / n
	return r, nil
}

func Fallen(hp int64) error {
	if hp < -10 {
		return ErrFallen
	}
	return nil
}

func Sum(ns ...int64) (sum int64) {
	for _, n := range ns {
		sum += n
	}
	return sum
}

func Fib(n int64) int64 {
	if n < 2 {
		return n
	}
	return Fib(n-1) + Fib(n-2)
}

func Kind(v any) string {
	switch v.(type) {
	case int:
		return "int"
	}
	return "?"
}

func Words(text string) []string {
	words := strings.Fields(text)
	sort.Strings(words)
	return words
}

func Literals() []int64 { return []int64{1, 1, 1, 1, 1, 1, 1, 1} }

func Others() []int64 { return []int64{2, 2, 2, 2, 2, 2, 2, 2} }

func Workers(n int) int64 {
	var wg sync.WaitGroup
	var mu sync.Mutex
	sum := int64(0)
	for i := range n {
		wg.Go(func() { mu.Lock(); sum += int64(i); mu.Unlock() })
	}
	wg.Wait()
	return sum
}

func Wait() time.Duration { return time.Second }

func Dice() int { return rand.New(rand.NewSource(1)).Intn(1000000) }

func Pairs(yield func(int64) bool) {
	for i := range int64(3) {
		if !yield(i) {
			return
		}
	}
}

func Loop() (sum int64) {
	for n := range Pairs {
		sum += n
	}
	return sum
}

func Counts() int64 { Total++; return Total }

func Many(items []Item) int64 { return int64(len(items)) }

func Bonus() string { return "" }

func unused() int { return 1 }

func Text() string { return "old" }

func Array() [4]int64 { return [4]int64{} }

// What it cannot.

func Signature(n int64) int64 { return n }

func Map[K comparable, V any](m map[K]V) int { return len(m) }

type Box[T any] struct{ v T }

func (b *Box[T]) Get() T { return b.v }

func (w *Wolf) Count[T any](list []T) int { return len(list) }

func Local() int {
	type pair struct{ a, b int }
	return pair{1, 2}.a
}

func Assembled() int64

func Generic(n int64) int64 { return n + 2 }

func UsesGeneric[T any](_ T) int64 { return Generic(1) }

// Card is a function of a chart, as the generator writes it.
type Card struct {
	Ask func(self any, n int64) bool
	Do  func(self any) int64
}

// Cards are read once, at the start: charts keep the functions.
func Cards() []Card {
	return []Card{
		{Ask: func(self any, n int64) bool { return self.(*Wolf).hungry(n) }},
		{Do: func(self any) int64 { return self.(*Wolf).snap() }},
	}
}

func (w *Wolf) hungry(n int64) bool { return n > 5 }

//go:noinline
func (w *Wolf) snap() int64 { return 3 }
