// SPDX-License-Identifier: MIT

package tables

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
)

// copiesFile lists the CSV files that an export has copied into its folder. Unlike converted
// sheets, they cannot be told from files that were written there by hand.
const copiesFile = ".troupe-copies"

// output is the folder of an export.
type output struct {
	path   string
	files  map[string][]byte // the CSV files that it has
	copies []string
}

func openOutput(path string) (*output, error) {
	o := &output{path: path, files: map[string][]byte{}}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) { // also without -out
		return o, nil
	}
	list, err := os.ReadFile(filepath.Join(path, copiesFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	o.copies = strings.FieldsFunc(string(list), func(r rune) bool { return r == '\n' || r == '\r' })
	o.files, err = tablefile.ReadFS(os.DirFS(path))
	maps.DeleteFunc(o.files, func(name string, _ []byte) bool { return tablefile.IsWorkbook(name) })
	return o, err
}

// dropOwnFiles removes earlier exports from the sources, if the folder is inside a source folder
// that has workbooks. They would outlive a deleted workbook.
func (o *output) dropOwnFiles(sources map[string][]byte, paths []string) {
	inside := slices.ContainsFunc(paths, func(path string) bool {
		outer, _ := filepath.Abs(path) // without a working directory, Rel fails
		inner, _ := filepath.Abs(o.path)
		rel, err := filepath.Rel(outer, inner)
		return err == nil && filepath.IsLocal(rel)
	})
	if inside && slices.ContainsFunc(slices.Collect(maps.Keys(sources)), tablefile.IsWorkbook) {
		maps.DeleteFunc(sources, func(name string, _ []byte) bool { return tablefile.SourceOf(o.files[name]) != nil })
	}
}

// kept returns the files that stay although the export does not have them. If the export is
// complete, those are the files that no export has written.
func (o *output) kept(files map[string][]byte, complete bool) map[string][]byte {
	books := map[string]bool{}
	for _, data := range files {
		if s := tablefile.SourceOf(data); s != nil {
			books[s.Book] = true
		}
	}
	kept := maps.Clone(o.files)
	maps.DeleteFunc(kept, func(name string, data []byte) bool {
		_, replaced := files[name]
		_, err := os.Lstat(filepath.Join(o.path, name)) // an export writes no folders
		was := tablefile.SourceOf(data)
		return replaced || err == nil && (was != nil && (complete || books[was.Book]) || complete && slices.Contains(o.copies, name))
	})
	return kept
}

// update removes the files whose source is gone, and adds those that have changed to writes.
func (o *output) update(files map[string][]byte, complete bool, writes map[string][]byte, out io.Writer) error {
	if len(files) == 0 {
		return errors.New("all files were left out")
	}
	kept := o.kept(files, complete)
	copies := slices.DeleteFunc(slices.Clone(o.copies), func(name string) bool { return kept[name] == nil })
	for _, name := range slices.Sorted(maps.Keys(files)) {
		was, exists := o.files[name]
		source, copied := tablefile.SourceOf(files[name]), slices.Contains(o.copies, name)
		if source != nil && exists && !copied && tablefile.SourceOf(was) == nil {
			return fmt.Errorf("%s was not exported from a workbook; delete it if %s replaces it", filepath.Join(o.path, name), source.Book)
		}
		changed := !bytes.Equal(was, files[name])
		if changed {
			writes[filepath.Join(o.path, name)] = files[name]
		}
		if source == nil && (copied || complete && changed) {
			copies = append(copies, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(o.files)) { // first, because a new name may differ only in case
		_, replaced := files[name]
		switch _, stays := kept[name]; {
		case stays && complete && !tablefile.IsNote(name):
			printf(out, "kept %s, which no export has written; delete it unless it is maintained by hand", filepath.Join(o.path, name))
		case !stays && !replaced:
			if err := os.Remove(filepath.Join(o.path, name)); err != nil {
				return err
			}
			printf(out, "removed %s", filepath.Join(o.path, name))
		}
	}
	switch slices.Sort(copies); {
	case slices.Equal(copies, o.copies):
	case len(copies) == 0:
		return os.Remove(filepath.Join(o.path, copiesFile))
	default:
		writes[filepath.Join(o.path, copiesFile)] = []byte(strings.Join(copies, "\n") + "\n")
	}
	return nil
}
