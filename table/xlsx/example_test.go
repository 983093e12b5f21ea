// SPDX-License-Identifier: MIT

package xlsx_test

import (
	"fmt"
	"testing/fstest"

	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/xlsx"
	"github.com/xuri/excelize/v2"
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

// weaponsFile returns the file that a designer has saved in Excel.
func weaponsFile() []byte {
	book := excelize.NewFile()
	defer book.Close()
	panicOn(book.SetSheetRow("Sheet1", "A1", &[]any{"ID", "Price"}))
	panicOn(book.SetSheetRow("Sheet1", "A2", &[]any{7, 120}))
	file, err := book.WriteToBuffer()
	panicOn(err)
	return file.Bytes()
}

// A workbook becomes a CSV file, which package table loads. With table.Workbooks, a server does this for each upload.
func Example() {
	files, err := xlsx.Convert(map[string][]byte{"Weapons.xlsx": weaponsFile()})
	panicOn(err)
	tables, err := table.Load[Armory](fstest.MapFS{"Weapons.csv": {Data: files["Weapons.csv"]}})
	panicOn(err)
	if sword, ok := tables.Weapons.Get(7); ok {
		fmt.Println("price:", sword.Price)
	}
	// Output: price: 120
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
