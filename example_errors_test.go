// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// ErrSoldOut is an error of the game. Its code keeps its identity when the
// caller is on another node.
var ErrSoldOut = &troupe.UserError{Code: 7, Text: "sold out"}

// Shop has three of each item.
type Shop struct {
	troupe.Actor
	sold map[string]int
}

// Buy returns the remaining stock.
func (s *Shop) Buy(_ context.Context, item string) (int, error) {
	if s.sold == nil {
		s.sold = map[string]int{}
	}
	if s.sold[item] == 3 {
		return 0, fmt.Errorf("buy %s: %w", item, ErrSoldOut)
	}
	s.sold[item]++
	return 3 - s.sold[item], nil
}

// Error handling: errors.Is distinguishes a handler's own errors from troupe's.
// CallError.SafeToRetry reports whether the message was certainly not handled.
func ExampleCallError() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Shop]("shop")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	shop := troupe.ID("shop", 1)
	var left int
	for range 4 {
		err = node.Call(ctx, shop, "Buy", &left, "sword")
	}
	fmt.Println(errors.Is(err, ErrSoldOut), err)

	report := func(err error, want error) {
		var failed *troupe.CallError
		if errors.As(err, &failed) {
			fmt.Println(failed.Method, errors.Is(err, want), "safe to retry:", failed.SafeToRetry())
		}
	}
	report(node.Call(ctx, shop, "Buy", &left), troupe.ErrBadArguments)
	report(node.Call(ctx, shop, "Steal", nil), troupe.ErrUnknownMethod)
	report(node.Call(ctx, troupe.ID("shrine", 1), "Pray", nil), troupe.ErrUnknownKind)
	late, cancel := context.WithCancel(ctx)
	cancel()
	report(node.Call(late, shop, "Buy", &left, "bow"), context.Canceled)
	if err := node.Stop(ctx); err != nil {
		fmt.Println(err)
	}
	report(node.Call(ctx, shop, "Buy", &left, "bow"), troupe.ErrStopped)
	// Output:
	// true call shop/1.Buy: buy sword: sold out
	// Buy true safe to retry: true
	// Steal true safe to retry: true
	// Pray true safe to retry: true
	// Buy true safe to retry: true
	// Buy true safe to retry: true
}
