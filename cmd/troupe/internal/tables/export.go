// SPDX-License-Identifier: MIT

package tables

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/troupe-go/troupe/internal/tablefile"
)

// export writes nothing unless all files convert and, with -type, are valid.
func export(ctx context.Context, o *options, out io.Writer) error {
	client := o.data != "" || o.ts != "" || o.cs != ""
	switch {
	case o.out == "" && !client:
		return usageError("nothing to write: pass -out, -data, -ts or -cs")
	case client && o.typ == "":
		return usageError("-data, -ts and -cs need -type, such as -type ./content.Tables")
	case !namespacePattern.MatchString(o.namespace):
		return usageError(fmt.Sprintf("-namespace %s: want names separated by dots", o.namespace))
	}
	files, _, err := readPaths(o.paths)
	if err != nil {
		return err
	}
	existing, stale, err := readOutput(o.out, files)
	if err != nil {
		return err
	}
	writes := map[string][]byte{}
	for name, data := range files {
		if o.out != "" && !bytes.Equal(existing[name], data) {
			writes[filepath.Join(o.out, name)] = data
		}
	}
	if o.typ != "" {
		maps.Copy(existing, files) // what the folder will have
		result, err := runSchema(ctx, o.typ, existing, nil, client)
		if err != nil {
			return err
		}
		printSummary(out, result.Report)
		if c := result.Client; c != nil {
			writes[o.data], writes[o.ts], writes[o.cs] = append(c.JSON, '\n'), typeScript(c.Tables), cSharp(c.Tables, o.namespace)
			delete(writes, "")
		}
	}
	for _, name := range stale { // first, because a new name may differ only in case
		if err := os.Remove(filepath.Join(o.out, name)); err != nil {
			return err
		}
		printf(out, "removed %s", filepath.Join(o.out, name))
	}
	for _, path := range slices.Sorted(maps.Keys(writes)) {
		if err := writeFile(path, writes[path]); err != nil {
			return err
		}
		printf(out, "wrote %s", path)
	}
	return nil
}

// readOutput returns the CSV files of the output folder that stay, and the names of those that were
// exported from a sheet which its workbook no longer has.
func readOutput(dir string, files map[string][]byte) (existing map[string][]byte, stale []string, err error) {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) { // also without -out
		return map[string][]byte{}, nil, nil
	}
	if existing, err = tablefile.ReadFS(os.DirFS(dir)); err != nil {
		return nil, nil, err
	}
	books := map[string]bool{}
	for _, data := range files {
		if s := tablefile.SourceOf(data); s != nil {
			books[s.Book] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(existing)) {
		switch was, now := tablefile.SourceOf(existing[name]), tablefile.SourceOf(files[name]); {
		case tablefile.IsWorkbook(name):
			delete(existing, name)
		case was == nil && now != nil:
			return nil, nil, fmt.Errorf("%s was not exported from a workbook; delete it if %s replaces it", filepath.Join(dir, name), now.Book)
		case was != nil && books[was.Book] && files[name] == nil:
			stale = append(stale, name)
			delete(existing, name)
		}
	}
	return existing, stale, nil
}

func writeFiles(dir string, files map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// writeFile replaces a file as a whole, because half a CSV file may be a valid table.
func writeFile(path string, data []byte) error {
	dir, tmp := filepath.Dir(path), "."+filepath.Base(path)+".tmp"
	defer os.Remove(filepath.Join(dir, tmp))
	if err := writeFiles(dir, map[string][]byte{tmp: data}); err != nil {
		return err
	}
	return os.Rename(filepath.Join(dir, tmp), path)
}
