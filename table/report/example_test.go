// SPDX-License-Identifier: MIT

package report_test

import (
	"errors"
	"fmt"
	"testing/fstest"

	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/report"
)

// Weapon is a row.
type Weapon struct {
	ID    int32 `table:"key"`
	Price int64 `table:"min=1"`
}

// Armory is the schema.
type Armory struct {
	Weapons table.Of[int32, Weapon]
}

// A tool lists the invalid cells of a table.
func Example() {
	_, err := table.Load[Armory](fstest.MapFS{
		"Weapons.csv": {Data: []byte("ID,Price\n7,0\n8,90\n9,-5\n")},
	})
	if problems, ok := errors.AsType[report.Errors](err); ok {
		for _, p := range problems {
			fmt.Printf("%s, cell %s: %s\n", p.File, p.Cell, p.Text)
		}
	}
	// Output:
	// Weapons.csv, cell B2: 0 is less than the minimum, 1
	// Weapons.csv, cell B4: -5 is less than the minimum, 1
}
