// SPDX-License-Identifier: MIT

package content

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// files are the names of the tables.
var files = []string{"items.json", "monsters.json", "shop.json", "zones.json"}

// overrides returns the path of each table that dir has, by its name in files. Whoever
// saves a table there means it to count, so a name with a typo is an error.
func overrides(dir string) (map[string]string, error) {
	found := map[string]string{}
	if dir == "" {
		return found, nil
	}
	list, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("content: %w", err)
	}
	for _, entry := range list {
		name := strings.ToLower(entry.Name())
		table, _, _ := strings.Cut(name, ".")
		switch {
		case strings.HasPrefix(name, ".") || strings.HasPrefix(name, "~"): // an editor's own
		case slices.Contains(files, name):
			if other := found[name]; other != "" {
				return nil, fmt.Errorf("%w: %s and %s are the same table", ErrContent, filepath.Base(other), entry.Name())
			}
			found[name] = filepath.Join(dir, entry.Name())
		case strings.HasSuffix(name, ".json") || slices.Contains(files, table+".json"):
			return nil, fmt.Errorf("%w: %s is not read: the tables are %s", ErrContent, entry.Name(), strings.Join(files, ", "))
		}
	}
	return found, nil
}

// load returns the text of a table: that at path, or the embedded one.
func load(name, path string) (string, error) {
	read, from := embedded.ReadFile, "tables/"+name
	if path != "" {
		read, from = readFile, path
	}
	data, err := read(from)
	if err != nil {
		return "", fmt.Errorf("content: %w", err)
	}
	text := decode(data)
	if at := strings.IndexRune(text, utf8.RuneError); at >= 0 {
		return "", fmt.Errorf("%w: %s, line %d: a letter cannot be read; save the file as UTF-8", ErrContent, name, lineAt(text, at))
	}
	return text, nil
}

// maxBytes bounds the file of a table.
const maxBytes = 8 << 20

// readFile checks the size of a file before it reads it.
func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%w: %s is not a regular file", ErrContent, path)
	case info.Size() > maxBytes:
		return nil, fmt.Errorf("%w: %s has %d bytes, at most %d are allowed", ErrContent, path, info.Size(), maxBytes)
	}
	return os.ReadFile(path)
}

// decode reads UTF-8 and UTF-16, with or without a byte-order mark: a table begins with
// two characters of ASCII.
func decode(data []byte) string {
	var order binary.ByteOrder
	switch {
	case len(data) < 2:
	case data[0] == 0xff && data[1] == 0xfe, data[1] == 0:
		order = binary.LittleEndian
	case data[0] == 0xfe && data[1] == 0xff, data[0] == 0:
		order = binary.BigEndian
	}
	text := string(data)
	if order != nil {
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		text = string(utf16.Decode(units))
	}
	return strings.TrimPrefix(text, "\ufeff")
}

func lineAt(text string, offset int) int {
	return 1 + strings.Count(text[:min(offset, len(text))], "\n")
}

// place adds the file and the line of a row to an error.
type place func(error) error

// rows reads a table, which is a list, and gives each row to add. An error of add is
// about that row.
func rows[T any](name, text string, add func(row T, at place) error) error {
	dec := json.NewDecoder(strings.NewReader(text))
	bad := func(offset int64, err error) error {
		return fmt.Errorf("%w: %s, line %d: %w", ErrContent, name, lineAt(text, int(offset)), err)
	}
	if begin, err := dec.Token(); err != nil || begin != json.Delim('[') {
		return bad(0, fmt.Errorf("want a list of rows, [ ... ], but the file begins with %.20q", text))
	}
	for dec.More() {
		var raw json.RawMessage
		if err := dec.Decode(&raw); err != nil {
			return bad(dec.InputOffset(), err)
		}
		begin := dec.InputOffset() - int64(len(raw))
		row, err := parse[T](raw)
		if err == nil {
			err = add(row, func(err error) error { return bad(begin, err) })
		}
		if err != nil {
			return bad(begin, err)
		}
	}
	if _, err := dec.Token(); err != nil {
		return bad(dec.InputOffset(), err)
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return bad(dec.InputOffset(), errors.New("there is more behind the list"))
	}
	return nil
}
