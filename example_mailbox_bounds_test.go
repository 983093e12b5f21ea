// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/troupe-go/troupe"
)

// Slow handles its messages slowly.
type Slow struct{ troupe.Actor }

// Block waits until goOn is closed.
func (s *Slow) Block(_ context.Context, started, goOn chan struct{}) error {
	close(started)
	<-goOn
	return nil
}

// Note takes a note.
func (s *Slow) Note(_ context.Context, n int, noted chan int) error {
	noted <- n
	return nil
}

// Backpressure: mailboxes are bounded. Depending on the kind's policy, a full mailbox refuses
// the message, drops the oldest message, or blocks the sender until its deadline.
func ExampleOnFull() {
	ctx := context.Background()
	kinds := map[string]troupe.Overflow{
		"refusing":  troupe.Refuse, // the default
		"forgetful": troupe.DropOldest,
		"waiting":   troupe.Wait,
	}
	var registered []troupe.Kind
	for name, overflow := range kinds {
		registered = append(registered, troupe.Virtual[Slow](name, troupe.MailboxLimit(2), troupe.OnFull(overflow)))
	}
	node, err := troupe.New(troupe.Config{CallTimeout: 50 * time.Millisecond})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(registered...), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	for _, kind := range []string{"refusing", "forgetful", "waiting"} {
		started, goOn, noted := make(chan struct{}), make(chan struct{}), make(chan int)
		_ = node.Send(troupe.ID(kind, 1), "Block", started, goOn)
		<-started
		for n := range 4 {
			err := node.Send(troupe.ID(kind, 1), "Note", n, noted)
			if errors.Is(err, troupe.ErrMailboxFull) {
				fmt.Println(kind, "has no room for", n)
			}
		}
		close(goOn)
		fmt.Println(kind, "noted", <-noted, <-noted)
	}
	// Output:
	// refusing has no room for 2
	// refusing has no room for 3
	// refusing noted 0 1
	// forgetful noted 2 3
	// waiting has no room for 2
	// waiting has no room for 3
	// waiting noted 0 1
}
