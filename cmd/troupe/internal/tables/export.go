// SPDX-License-Identifier: MIT

package tables

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/troupe-go/troupe/internal/atomicfile"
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
	dir, err := openOutput(o.out)
	if err != nil {
		return err
	}
	files, folder, err := readSources(o.paths)
	if err != nil {
		return err
	}
	dir.dropOwnFiles(files, o.paths)
	if files, err = convert(files, o.paths); err != nil {
		return err
	}
	writes := map[string][]byte{}
	named := func(name string) bool { return dir.files[name] != nil } // by the schema of an earlier export
	if o.typ != "" {
		all := dir.kept(files, folder)
		maps.Copy(all, files) // what the folder will have
		result, err := runSchema(ctx, o.typ, all, nil, client)
		if err != nil {
			return err
		}
		printSummary(out, result.Report)
		named = func(name string) bool { return slices.Contains(result.Report.NamedFiles, name) }
		if c := result.Client; c != nil {
			writes[o.data], writes[o.ts], writes[o.cs] = append(c.JSON, '\n'), typeScript(c.Tables), cSharp(c.Tables, o.namespace)
			delete(writes, "")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !tablefile.IsNote(name) || named(name) {
			continue
		}
		if delete(files, name); o.typ == "" {
			printf(out, "left out %s: its name starts with #; if the schema names it, pass -type", name)
		}
	}
	if o.out != "" {
		if err := dir.update(files, folder, writes, out); err != nil {
			return err
		}
	}
	for _, path := range slices.Sorted(maps.Keys(writes)) {
		if err := writeFile(path, writes[path]); err != nil {
			return err
		}
		printf(out, "wrote %s", path)
	}
	return nil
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
func writeFile(path string, data []byte) error { return atomicfile.WriteMode(path, data, 0o644) }
