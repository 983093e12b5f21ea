// SPDX-License-Identifier: MIT

package importer_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/mq/nats/importer"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// Pass the game's store, and the data directories of its stopped voters. This store is new, so it has no queue.
func ExampleRun() {
	store := ormtest.NewMemory()

	result, err := importer.Run(context.Background(), store, importer.Config{Dirs: []string{"n1", "n2", "n3"}})
	switch {
	case errors.Is(err, importer.ErrNoQueue), errors.Is(err, importer.ErrDone):
		fmt.Println("nothing to import")
	case err != nil:
		fmt.Println(err)
	default:
		fmt.Println(result.Messages, "messages imported")
	}
	// Output: nothing to import
}
