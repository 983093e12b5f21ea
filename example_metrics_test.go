// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"sync"

	"github.com/troupe-go/troupe"
)

// tally is a Metrics that adds up. Package observe/prom has one for Prometheus.
type tally struct {
	troupe.NoMetrics // stays compatible when methods are added
	mu               sync.Mutex
	sums             map[string]int64
}

// Add is called on hot paths and must not block.
func (t *tally) Add(c troupe.Counter, kind string, n int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sums[kind+"."+c.String()] += n
}

// Parrot is an actor whose turns are counted.
type Parrot struct{ troupe.Actor }

// Say fails for long words.
func (p *Parrot) Say(_ context.Context, word string) error {
	if len(word) > 5 {
		panic("too long")
	}
	return nil
}

// Monitoring: the node reports counters and samples per kind to the Metrics interface. Each
// reason for dropping a message has its own counter.
func ExampleMetrics() {
	ctx := context.Background()
	metrics := &tally{sums: map[string]int64{}}
	node, err := troupe.New(troupe.Config{
		Logger:  slog.New(slog.DiscardHandler),
		Metrics: metrics,
	})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Parrot]("parrot")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	for _, word := range []string{"hello", "Polly", "cracker"} {
		_ = node.Call(ctx, troupe.ID("parrot", 1), "Say", nil, word)
	}
	if err := node.Stop(ctx); err != nil {
		fmt.Println(err)
	}
	fmt.Println(metrics.sums["parrot.turns"], metrics.sums["parrot.panics"], metrics.sums["parrot.restarts"])
	fmt.Println(node.Count("parrot", troupe.CountTurns)) // the node keeps them as well
	// Output:
	// 3 1 1
	// 3
}
