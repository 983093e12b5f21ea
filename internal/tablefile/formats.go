// SPDX-License-Identifier: MIT

package tablefile

import (
	"strconv"
	"strings"
)

// Format tells how the display of a number in a workbook differs from its value. Typed text such as
// 100,200 or 10% gets such a format, and only the schema knows whether the cell holds a number.
type Format uint8

// The bits of a Format.
const (
	Thousands Format = 1 << iota
	Percent
	Styled // any other difference, such as padding, a currency or a fraction
)

// formatPrefixes has the members of the source directive, in the order of the bits. A value such as
// "C H !C5:C9" lists the columns with the format, and the numbers in them that do not have it.
var formatPrefixes = [...]string{"thousands=", "percent=", "styled="}

// maxExceptions bounds the source directive. Further numbers count as formatted, like their column.
const maxExceptions = 1000

// Formats has the formats of the numbers of a sheet. The zero value has none.
type Formats struct {
	columns    [][len(formatPrefixes)]columnFormat
	exceptions int
}

type columnFormat struct {
	used  bool
	plain [][2]int // the first and last row of each run of numbers without the format
	open  bool     // the next such number continues the last run
}

// IsNumber reports whether a cell of canonical CSV may be a number, a date or a time.
func IsNumber(cell string) bool {
	return cell != "" && cell[0] <= '9' && strings.Trim(cell, "0123456789.:-+E") == ""
}

func (f *Formats) column(column, bit int) *columnFormat {
	for len(f.columns) <= column {
		f.columns = append(f.columns, [len(formatPrefixes)]columnFormat{})
	}
	return &f.columns[column][bit]
}

// Add records the format of a cell. It must be called for all cells that pass IsNumber, by row.
func (f *Formats) Add(column, row int, format Format) {
	for bit := range formatPrefixes {
		switch c := f.column(column, bit); {
		case format&(1<<bit) != 0:
			c.used, c.open = true, false
		case c.open:
			c.plain[len(c.plain)-1][1] = row
		case !c.used || f.exceptions < maxExceptions:
			if c.plain, c.open = append(c.plain, [2]int{row, row}), true; c.used {
				f.exceptions++
			}
		}
	}
}

// At returns the format of a cell that passes IsNumber.
func (f *Formats) At(column, row int) (format Format) {
	if column >= len(f.columns) {
		return 0
	}
	for bit, c := range f.columns[column] {
		has := c.used
		for _, run := range c.plain {
			has = has && (row < run[0] || row > run[1])
		}
		if has {
			format |= 1 << bit
		}
	}
	return format
}

// members returns the cells of the source directive.
func (f *Formats) members() (cells []string) {
	var grouped []string
	for bit, prefix := range formatPrefixes {
		var columns, exceptions []string
		for i := range f.columns {
			c := f.column(i, bit)
			if !c.used {
				continue
			}
			columns = append(columns, ColumnName(i))
			for _, run := range c.plain[:min(len(c.plain), maxExceptions-len(exceptions))] {
				exceptions = append(exceptions, "!"+CellName(i, run[0])+":"+CellName(i, run[1]))
			}
		}
		if columns != nil {
			cells = append(cells, prefix+strings.Join(append(columns, exceptions...), " "))
		}
		if 1<<bit == Thousands && columns != nil { // released versions look for it in the last cell
			grouped = []string{groupedPrefix + strings.Join(columns, " ")}
		}
	}
	return append(cells, grouped...)
}

// read adds a cell of the source directive. It ignores what it does not understand.
func (f *Formats) read(member string) {
	for bit, prefix := range formatPrefixes {
		list, ok := strings.CutPrefix(member, prefix)
		if !ok {
			continue
		}
		for word := range strings.FieldsSeq(list) {
			if column, ok := ParseColumn(word); ok {
				f.column(column, bit).used = true
			} else if a, ok := ParseArea(strings.TrimPrefix(word, "!")); ok && f.exceptions < len(formatPrefixes)*maxExceptions {
				c := f.column(a.Left, bit)
				c.plain = append(c.plain, [2]int{a.Top, a.Bottom})
				f.exceptions++
			}
		}
	}
}

// ParseColumn reverses ColumnName.
func ParseColumn(letters string) (column int, ok bool) {
	for _, c := range []byte(letters) {
		if c |= 0x20; c < 'a' || c > 'z' || column > MaxColumns {
			return 0, false
		}
		column = column*26 + int(c-'a') + 1
	}
	return column - 1, column > 0 && column <= MaxColumns
}

// ParseCell reverses CellName. It also accepts the form $F$12.
func ParseCell(name string) (column, row int, ok bool) {
	letters := strings.TrimRight(name, "0123456789")
	row, err := strconv.Atoi(name[len(letters):])
	column, ok = ParseColumn(strings.Trim(letters, "$"))
	return column, row, ok && err == nil && row > 0 && row <= MaxRows
}

// Area is a range of cells, including its bounds. Columns count from 0, and rows from 1.
type Area struct{ Left, Top, Right, Bottom int }

// ParseArea reads a range such as B2:D3.
func ParseArea(name string) (a Area, ok bool) {
	first, last, _ := strings.Cut(name, ":")
	var lastOK bool
	a.Left, a.Top, ok = ParseCell(first)
	a.Right, a.Bottom, lastOK = ParseCell(last)
	return a, ok && lastOK && a.Left <= a.Right && a.Top <= a.Bottom
}
