// SPDX-License-Identifier: MIT

// Package table loads game tables from spreadsheets into typed, checked Go values, and replaces
// them on a running cluster without a restart. A Go struct is the schema:
//
//	type ItemID int32
//
//	type Item struct {
//		ID    ItemID `table:"key"`
//		Name  string `table:"client"`
//		Price int64  `table:"client,min=1"`
//	}
//
//	type Tables struct {
//		Items table.Of[ItemID, Item] // the sheet Items, or the file Items.csv
//	}
//
//	cfg.Parts = append(cfg.Parts, table.Part[Tables](embedded))
//
//	tables, _ := troupe.Service[*table.Set[Tables]](player)
//	sword, ok := tables.For(player).Items.Get(7)
//
// A table is an [Of], or a [One] for a single row. [Part] provides the [Set], and [Set.For] returns an
// actor's version. [Join] is for a program without package server. [Load] runs the same checks without a
// node, as in a test. This package reads CSV. Package table/xlsx converts workbooks to CSV.
// docs/guides/content/tables.md is the guide.
//
// # Fields
//
// Each exported field of a row is a column. A cell holds a number, a bool, a string, a
// time.Duration, a time.Time, a type with an UnmarshalText method, or a slice or an array of these,
// written as 1|2|3. A struct field has one column per field, such as Pos.X. A slice of structs has
// the columns Drops[1].Item, Drops[2].Item and so on; elements whose cells are all empty are left
// out. The options of the tag `table:"..."` are separated by commas:
//
//	key           the row's key, or a part of it; see [Of]
//	optional      the cell may be empty and the column may be missing; the value is then zero
//	min=1, max=9  the range of a number, duration or time
//	ref=Items     the value must be a key of that table; ref=- turns the check off
//	client        the column is sent to clients; see [Set.ClientJSON]
//	string        clients get the integer as a string, because it may exceed 2^53
//	label         the row's name in the chart editor; the default is the field Name
//	name=Cost     the name of the column, or on a table the name of the sheet
//	sep=;         the separator of a list, or of the fields of a struct in one cell
//	-             the field is not a column
//
// # Layouts
//
// A list may also have several columns, and a struct a name above those of its fields. The tag of a
// table describes other layouts, and the tag of a field _ struct{} does that for all tables:
//
//	header=2      the row of the column names, or several rows: 1|2
//	data=5        the first row of data
//	vertical      the names are in a column; header and data then take its letter. See [One]
//	ignore=A|B*   columns that are not read; * alone means all unknown and unnamed ones
//	sep=,         the separator of all lists
//	from=a*       further sheets of the table; also game.xlsx or game.xlsx/a*
//	skip=a*       only on the field _: sheets and files that are not read
//
// # References
//
// The first table whose key has a named type, such as ItemID, owns that type. Every other field of
// that type must hold one of its keys. An optional reference may also be zero.
//
// # Methods
//
// A row type and the struct of all tables may have the method Check() error for the game's own
// rules. It runs after the cells are valid, and may set fields that are not columns. It may return
// several errors with errors.Join. [Of.Errorf] gives an error the place of a cell.
//
// The struct of all tables may have the method Location() *time.Location, which is called on a zero
// value. Without it, every time must have a UTC offset.
//
// CSV files are UTF-8, or UTF-16 with a byte order mark. For another encoding, the struct of all tables has the
// method Encoding() encoding.Encoding, which returns a value of golang.org/x/text such as simplifiedchinese.GBK.
package table
