// SPDX-License-Identifier: MIT

package flow

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/flow/internal/chartfile"
)

// files returns the node's own charts: those of Config.Files, replaced by those of Config.Dir.
func (c *Charts) files() (map[string][]byte, []Problem) {
	files, problems := readCharts(c.cfg.Files)
	saved, more := readCharts(c.dir())
	maps.Copy(files, saved)
	return files, append(problems, more...)
}

// dir returns Config.Dir, or nil if it does not exist.
func (c *Charts) dir() fs.FS {
	if c.cfg.Dir == "" {
		return nil
	}
	if _, err := os.Stat(c.cfg.Dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return os.DirFS(c.cfg.Dir)
}

// readCharts returns the charts of a folder by their names, and what is wrong with its files. The
// folder may be nil. A chart that cannot be read is nil, so that a version with it is refused.
func readCharts(folder fs.FS) (map[string][]byte, []Problem) {
	files := make(map[string][]byte)
	var problems []Problem
	seen := make(map[string]string) // in lower case: some file systems ignore the case
	err := chartfile.Walk(folder, func(file string) {
		small := strings.ToLower(file)
		if !strings.HasSuffix(small, ".json") {
			if chart, ok := misnamed(file); ok {
				problems = append(problems, misnamedProblem(file, chart))
			}
			return
		}
		name := file[:len(file)-len(".json")]
		if chartfile.IsTry(file) {
			return
		}
		if other := seen[small]; other != "" {
			problems = append(problems, Problem{Chart: name, Text: "the name differs from " + other + " only in letter case"})
			return
		}
		seen[small] = file
		text, err := chartfile.Read(folder, file, MaxBytes)
		if err != nil {
			problems = append(problems, Problem{Chart: name, Text: err.Error()})
		}
		files[name] = text
	})
	if err != nil {
		problems = append(problems, Problem{Text: err.Error()})
	}
	return files, problems
}

// misnamed reports whether a file is almost named like a chart, and returns that chart.
func misnamed(file string) (chart string, ok bool) {
	ext := strings.ToLower(path.Ext(file))
	if !slices.Contains([]string{".txt", ".jsonc", ".json5", ".jsn", ".josn"}, ext) {
		return "", false
	}
	chart = strings.TrimSuffix(file, path.Ext(file))
	if strings.EqualFold(path.Ext(chart), ".json") {
		return strings.TrimSuffix(chart, path.Ext(chart)), true
	}
	return chart, ext != ".txt" // any other .txt file is taken for notes
}

func misnamedProblem(file, chart string) Problem {
	return Problem{Chart: chart, Text: fmt.Sprintf("%s is not loaded: rename it to %s.json", file, chart)}
}
