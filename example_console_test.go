// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// Bakery has handlers that an operator may want to call.
type Bakery struct {
	troupe.Actor
	open  time.Duration
	stock map[string]int
}

// Fill adds to the stock.
func (s *Bakery) Fill(_ context.Context, item string, count int) (int, error) {
	if s.stock == nil {
		s.stock = make(map[string]int)
	}
	s.stock[item] += count
	return s.stock[item], nil
}

// Open opens the bakery for some time.
func (s *Bakery) Open(_ context.Context, d time.Duration) error { s.open = d; return nil }

// State returns everything.
func (s *Bakery) State(context.Context) (open time.Duration, stock map[string]int, err error) {
	return s.open, s.stock, nil
}

// A minimal operator console: ParseRef parses the actor's address, and Text converts typed
// input to the type of each parameter.
func ExampleParseRef_console() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Bakery]("bakery")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	run := func(line string) (result any, err error) {
		words := strings.Fields(line)
		ref, err := troupe.ParseRef(words[0])
		if err != nil {
			return nil, err
		}
		var args []any
		for _, word := range words[2:] {
			args = append(args, troupe.Text(word))
		}
		err = node.Call(ctx, ref, words[1], &result, args...)
		return result, err
	}
	for _, line := range []string{"bakery/7 Fill bread 12", "bakery/7 Open 8h", "bakery/7 State", "bakery/7 Open late", "bakery Open 1h"} {
		fmt.Println(run(line))
	}
	// Output:
	// 12 <nil>
	// <nil> <nil>
	// [8h0m0s map[bread:12]] <nil>
	// <nil> call bakery/7.Open: troupe: bad arguments: Open: argument 1: want time.Duration, got "late"; write a number with a unit, such as 500ms, 1h30m or 7d
	// <nil> troupe: bad arguments: "bakery" is not of the form kind/key or kind@node/key
}
