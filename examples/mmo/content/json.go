// SPDX-License-Identifier: MIT

package content

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Earlier releases kept the tables as JSON, in content directories and in applied versions. This
// file converts JSON to CSV, so that package table does all checks.

// jsonHeaders has the required columns of each table, because a file may have no rows.
var jsonHeaders = map[string][]string{
	"items": {"id", "name", "price"}, "monsters": {"id", "name", "hp"}, "zones": {"id", "name"}, "shop": {"item"},
}

// toCSV replaces each file NAME.json with NAME.json.csv. Row 2 is the first entry of the list.
func toCSV(files map[string][]byte) (map[string][]byte, error) {
	all, names := maps.Clone(files), slices.Sorted(maps.Keys(files))
	for _, name := range names {
		if strings.HasSuffix(strings.ToLower(name), ".csv") {
			continue
		}
		header := jsonHeaders[tableOf(name)]
		if header == nil || !strings.EqualFold(name, tableOf(name)+".json") {
			return nil, fmt.Errorf("%w: %s is not read: the tables are Items, Monsters, Shop and Zones, as .csv or .json", ErrContent, name)
		}
		for _, other := range names {
			if other != name && tableOf(other) == tableOf(name) {
				return nil, fmt.Errorf("%w: %s and %s are the same table", ErrContent, name, other)
			}
		}
		data, err := convert(files[name], slices.Clone(header))
		if err != nil {
			return nil, fmt.Errorf("%w: %s, %w", ErrContent, name, err)
		}
		delete(all, name)
		all[name+".csv"] = data
	}
	return all, nil
}

// convert returns a JSON list as CSV.
func convert(data []byte, header []string) ([]byte, error) {
	data, err := toUTF8(data)
	if err != nil {
		return nil, err
	}
	f := flattener{in: json.NewDecoder(bytes.NewReader(data)), header: header}
	f.in.UseNumber()
	if err := f.list(); err != nil {
		return nil, fmt.Errorf("line %d: %w", lineAt(data, int(f.in.InputOffset())), err)
	}
	records := [][]string{f.header}
	for _, row := range f.rows {
		record := make([]string, len(f.header))
		for i, column := range f.header {
			record[i] = row[column]
		}
		records = append(records, record)
	}
	out := bytes.NewBufferString("\ufeff")
	err = csv.NewWriter(out).WriteAll(records)
	return out.Bytes(), err
}

// toUTF8 accepts UTF-8, and UTF-16 with a byte order mark.
func toUTF8(data []byte) ([]byte, error) {
	data, _, err := transform.Bytes(unicode.BOMOverride(unicode.UTF8.NewDecoder()), data)
	if at := bytes.IndexRune(data, utf8.RuneError); at >= 0 {
		return nil, fmt.Errorf("line %d: a letter cannot be read; save the file as UTF-8", lineAt(data, at))
	}
	return data, err
}

func lineAt(data []byte, offset int) int {
	return 1 + bytes.Count(data[:min(offset, len(data))], []byte("\n"))
}

// maxColumns limits the header, because the CSV grows with the product of rows and columns.
const maxColumns = 1024

// flattener turns JSON values into cells.
type flattener struct {
	in     *json.Decoder
	header []string
	rows   []map[string]string
}

func (f *flattener) list() error {
	if begin, err := f.in.Token(); err != nil || begin != json.Delim('[') {
		return errors.New("want a list of rows, [ ... ]")
	}
	for f.in.More() {
		row := map[string]string{}
		if err := f.value(row, "", 0); err != nil {
			return err
		}
		if row[f.header[0]] == "" { // package table would skip an empty row
			return fmt.Errorf("the row has no %s", f.header[0])
		}
		f.rows = append(f.rows, row)
	}
	if _, err := f.in.Token(); err != nil {
		return fmt.Errorf("the list does not end: %w", err)
	}
	if _, err := f.in.Token(); !errors.Is(err, io.EOF) {
		return errors.New("there is more behind the list")
	}
	return nil
}

// value adds the next value to a row. nth is its position in a list, from 1, or else 0. An object
// in a list gets columns such as drops[1].item, and numbers in a list share one cell, as 640|400.
func (f *flattener) value(row map[string]string, column string, nth int) error {
	token, err := f.in.Token()
	if err != nil || token == nil {
		return err
	}
	open, nested := token.(json.Delim)
	if !nested {
		return f.set(row, cmp.Or(column, f.header[0]), fmt.Sprint(token), nth > 1)
	}
	switch {
	case open == '[' && (nth > 0 || column == ""), strings.Contains(column, "."):
		return errors.New("the value is nested too deeply")
	case nth > 0:
		column = fmt.Sprintf("%s[%d].", column, nth)
	case open == '{' && column != "":
		column += "."
	}
	for i := 1; f.in.More() && err == nil; i++ {
		if open == '[' {
			err = f.value(row, column, i)
		} else if token, err = f.in.Token(); err == nil {
			err = f.value(row, column+cmp.Or(strings.ToLower(fmt.Sprint(token)), "?"), 0)
		}
	}
	if err == nil {
		_, err = f.in.Token()
	}
	return err
}

func (f *flattener) set(row map[string]string, column, text string, extend bool) error {
	old, exists := row[column]
	switch {
	case exists && !extend:
		return fmt.Errorf("two columns %q", column)
	case len(old) > maxColumns, len(f.header) > maxColumns:
		return errors.New("the row has too many values")
	case exists:
		text = old + "|" + text
	case !slices.Contains(f.header, column):
		f.header = append(f.header, column)
	}
	row[column] = text
	return nil
}
