// SPDX-License-Identifier: MIT

// The game's encoding applies only to new files, which are converted before they are loaded and stored. A stored
// version therefore reads the same on every node, whatever encoding the game names later.

package table

import (
	"fmt"
	"maps"
	"slices"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/table/report"
)

// convertText returns new files in a form that needs no named encoding. It omits a file that is not text if the
// schema does not read it. The error is a report.Errors.
func (s *schema) convertText(files map[string][]byte) (map[string][]byte, error) {
	converted := maps.Clone(files)
	var problems report.Errors
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !tablefile.IsText(name) {
			continue
		}
		data, p := tablefile.Convert(files[name], s.encoding)
		converted[name] = data
		if p == nil {
			continue
		}
		switch t, skipped := s.tableOf(name, data); {
		case t == nil && tablefile.IsNote(name): // it is not part of the version; see withoutNotes
		case t == nil && (skipped || tablefile.Ext(name) == ".txt"):
			delete(converted, name)
		default:
			problems = append(problems, s.encodingProblem(p, name, t))
		}
	}
	if len(problems) > 0 {
		return nil, problems[:min(len(problems), report.MaxProblems)]
	}
	return converted, nil
}

// encodingProblem completes the problem of a file. t may be nil.
func (s *schema) encodingProblem(p *report.Problem, file string, t *tableType) report.Problem {
	p.File = file
	if t != nil {
		p.Sheet = t.name
	}
	if s.encoding == nil {
		extend(p, problemf("for files in another encoding, a programmer adds the method Encoding to the tables", "若文件使用其他编码，程序员可为配置表添加 Encoding 方法"))
	}
	return *p
}

// migrated returns the files of a stored version in the form of convertText.
func migrated(files map[string][]byte) map[string][]byte {
	files = maps.Clone(files)
	for name, data := range files {
		if tablefile.IsText(name) {
			files[name] = tablefile.Migrate(data)
		}
	}
	return files
}

// refuseUnconverted keeps files that bypass Set.Plan away from the migration, which would guess their encoding.
func refuseUnconverted(files map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !tablefile.IsText(name) {
			continue
		}
		if _, p := tablefile.Convert(files[name], nil); p != nil {
			return fmt.Errorf("%w: %w", rollout.ErrRefused, tablefile.InFile(name, p))
		}
	}
	return nil
}

// isUndecodable reports whether a file has the name of a text file, but other content.
func isUndecodable(name string, data []byte) bool {
	if !tablefile.IsText(name) {
		return false
	}
	_, p := tablefile.Convert(data, nil)
	return p != nil
}
