// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"time"

	"github.com/troupe-go/troupe"
)

// Importer imports records, and panics on some of them.
type Importer struct{ troupe.Actor }

// Import fails on the first attempt for every record, and always for a bad record.
func (i *Importer) Import(_ context.Context, record string) error {
	tries, _ := troupe.Service[map[string]int](i)
	tries[record]++
	if record == "bad" || tries[record] == 1 {
		panic("cannot read " + record)
	}
	return nil
}

// Retries redelivers a message after a panic and the restart, ahead of queued messages. A
// poison message, which fails every attempt, is dead-lettered. The handler must be idempotent.
func ExampleRetries() {
	ctx := context.Background()
	tries := map[string]int{}
	letters := make(chan troupe.DeadLetter, 1)
	node, err := troupe.New(troupe.Config{
		Logger:     slog.New(slog.DiscardHandler),
		DeadLetter: func(d troupe.DeadLetter) { letters <- d },
	})
	if err != nil {
		log.Fatal(err)
	}
	troupe.Provide(node, tries)
	quick := troupe.Supervise(troupe.Supervision{Backoff: time.Millisecond})
	if err := node.Register(troupe.Virtual[Importer]("importer", troupe.Retries(2), quick)); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	importer := troupe.ID("importer", 1)
	err = node.Call(ctx, importer, "Import", nil, "good")
	fmt.Println(tries["good"], err)
	err = node.Call(ctx, importer, "Import", nil, "bad")
	fmt.Println(tries["bad"], errors.Is(err, troupe.ErrPoison))
	letter := <-letters
	fmt.Println("dead letter:", letter.To, letter.Method, letter.Reason)
	// Output:
	// 2 <nil>
	// 3 true
	// dead letter: importer/1 Import troupe: poison message
}
