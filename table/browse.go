// SPDX-License-Identifier: MIT

package table

import (
	"context"
	"reflect"
	"slices"
	"strings"
)

const rowsPerPage = 50

// rowPage is the response to GET rows.json. Cells are text, so that large integers stay exact.
type rowPage struct {
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows"`
	Offset  int        `json:"offset"`
	Limit   int        `json:"limit"`
	Total   int        `json:"total"` // of the rows that match
	Files   []string   `json:"files"` // the names for GET download
}

// browse returns the rows that contain all words of search, from the match at offset on. Case and
// character width do not matter. A search reads the whole table, unless ctx ends.
func browse(ctx context.Context, t *tableType, rows store, search string, offset int) (*rowPage, error) {
	result := &rowPage{Rows: [][]string{}, Offset: offset, Limit: rowsPerPage}
	for _, f := range t.row.fields {
		result.Columns = append(result.Columns, f.name)
	}
	words := strings.Fields(strings.ToLower(narrow(search)))
	for i := range rows.Len() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if len(words) > 0 && !containsAll(cellsOf(t.row, rows.row(i)), words) {
			continue
		}
		if result.Total >= offset && len(result.Rows) < rowsPerPage {
			cells := cellsOf(t.row, rows.row(i))
			for j, cell := range cells {
				cells[j] = shortened(cell)
			}
			result.Rows = append(result.Rows, cells)
		}
		result.Total++
	}
	return result, nil
}

func containsAll(cells, words []string) bool {
	text := strings.ToLower(narrow(strings.Join(cells, " ")))
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}

// cellsOf returns one text for each field of a struct. A list of structs has one line per element.
func cellsOf(parent *field, v reflect.Value) []string {
	cells := make([]string, len(parent.fields))
	for i, f := range parent.fields {
		switch value := v.FieldByIndex(f.index); {
		case f.kind != kindStruct:
			cells[i] = format(value)
		case f.list:
			lines := make([]string, value.Len())
			for j := range lines {
				lines[j] = formatStruct(f, value.Index(j))
			}
			cells[i] = strings.Join(lines, "\n")
		default:
			cells[i] = formatStruct(f, value)
		}
	}
	return cells
}

func formatStruct(f *field, v reflect.Value) string {
	cells := cellsOf(f, v)
	for i, c := range f.fields {
		cells[i] = c.name + ": " + cells[i]
	}
	return "{" + strings.Join(cells, ", ") + "}"
}
