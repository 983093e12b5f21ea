// SPDX-License-Identifier: MIT

package table

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// fileName has the names under which the options from and skip know a file.
type fileName struct {
	title string // see tablefile.Title
	file  string // the workbook, or the CSV file
	sheet string // "" for a CSV file
}

func nameOf(name string, data []byte) fileName {
	source := tablefile.SourceOf(data)
	if source == nil {
		return fileName{title: tablefile.Title(name, nil), file: name}
	}
	return fileName{tablefile.Title(name, source), source.Book, tablefile.Trim(source.Sheet)}
}

// inFiles reports whether a pattern such as game.xlsx or game.xlsx/Items matches. Only a pattern
// that starts with # matches a file that does.
func (n fileName) inFiles(list patterns) bool {
	return slices.ContainsFunc(list, func(pattern string) bool {
		switch {
		case tablefile.IsNote(n.file) != tablefile.IsNote(pattern):
			return false
		case strings.Contains(pattern, "/"):
			return matches(pattern, n.file+"/"+n.sheet)
		}
		return (tablefile.IsWorkbook(pattern) || tablefile.IsText(pattern)) && matches(pattern, n.file)
	})
}

// pattern returns a pattern that matches only this file.
func (n fileName) pattern() string {
	if n.sheet == "" || n.title != n.sheet {
		return patternFor(n.file)
	}
	return patternFor(n.file + "/" + n.sheet)
}

// skips reports whether a pattern of the option skip, other than a lone *, matches a file.
func (s *schema) skips(n fileName) bool { return n.inFiles(s.skip) || s.skip.match(n.title) }

// tableOf returns the table of a file, or nil. skipped is set if the schema leaves the file out.
func (s *schema) tableOf(name string, data []byte) (t *tableType, skipped bool) {
	n := nameOf(name, data)
	if tablefile.Hidden(name) || s.skips(n) {
		return nil, true
	}
	if i := slices.IndexFunc(s.tables, func(t *tableType) bool { return n.inFiles(t.from) }); i >= 0 {
		return s.tables[i], false
	}
	if tablefile.IsNote(name) {
		return nil, true
	}
	if t := s.table(tablefile.TableOf(name)); t != nil {
		return t, false
	}
	if t := s.table(n.title); t != nil { // the name of its file lacks characters such as |
		return t, false
	}
	if t := s.table(tablefile.TableOf(n.title)); t != nil && !s.isOtherSheet(data) {
		return t, false
	}
	if i := slices.IndexFunc(s.tables, func(t *tableType) bool { return t.from.match(n.title) }); i >= 0 {
		return s.tables[i], false
	}
	return nil, s.skip.others()
}

// merge is tablefile.Merge for the tables of this schema.
func (s *schema) merge(base, changed map[string][]byte) map[string][]byte {
	return tablefile.Merge(base, changed, func(name string, data []byte) string {
		if t, _ := s.tableOf(name, data); t != nil {
			return t.name
		}
		return "/" + name
	})
}

// withoutNotes returns files without those that start with # and belong to no table. They are not
// part of a version.
func (s *schema) withoutNotes(files map[string][]byte) map[string][]byte {
	files = maps.Clone(files)
	maps.DeleteFunc(files, func(name string, data []byte) bool {
		t, _ := s.tableOf(name, data)
		return t == nil && tablefile.IsNote(name)
	})
	return files
}

// assign finds the files of each table, and reports files that belong to none.
func (l *loader) assign() {
	var known, unused, unknown []string
	for _, t := range l.schema.tables {
		known = append(known, t.name)
	}
	files, sorted := l.files, slices.Sorted(maps.Keys(l.files))
	l.names, l.fileNames = map[*tableType][]string{}, map[string]fileName{}
	for _, name := range sorted {
		l.fileNames[name] = nameOf(name, files[name])
		if t, _ := l.schema.tableOf(name, files[name]); t != nil && tablefile.IsText(name) {
			l.names[t] = append(l.names[t], name)
		}
	}
	misnamed := map[*tableType]bool{}
	for _, name := range sorted {
		if l.full() {
			return
		}
		var p *report.Problem
		t, skipped := l.schema.tableOf(name, files[name])
		n := l.fileNames[name]
		switch {
		case tablefile.Hidden(name), t == nil && tablefile.Ext(name) == ".txt":
			continue
		case skipped:
			unused = append(unused, name)
			if p = leftOut(n.file); tablefile.IsNote(name) && !slices.Contains(l.notes, *p) {
				l.notes = append(l.notes, *p)
			}
			if !tablefile.IsNote(name) && !l.schema.skips(n) {
				unknown = append(unknown, name)
			}
			continue
		case tablefile.IsWorkbook(name):
			p = problemf("only CSV files are read here; convert the workbook with troupe tables export", "此处只读取 CSV 文件；请用 troupe tables export 转换工作簿")
		case !tablefile.IsText(name):
			p = problemf("the file is neither CSV nor a workbook", "文件既不是 CSV 也不是工作簿")
		case t == nil:
			near := nearest(tablefile.TableOf(name), known)
			if skipped = near == "" && l.schema.isOtherSheet(files[name]); skipped {
				p, unused = problemf("the sheet is not a table of the game and was skipped", "该工作表不是游戏的配置表，已跳过"), append(unused, name)
				break
			}
			var meant *tableType
			p, meant = l.unknownFile(name, near)
			misnamed[meant] = true
		default:
			if tablefile.IsNote(name) {
				l.named = append(l.named, name)
			}
			continue
		}
		if p.File, p.Sheet = n.file, n.sheet; skipped {
			l.notes = append(l.notes, *p)
		} else {
			l.fail(*p)
		}
	}
	for _, t := range l.schema.tables {
		if len(l.names[t]) > 0 {
			continue
		}
		l.state[t] = unreadable
		if !misnamed[t] {
			l.fail(l.missingTable(t, unused, files))
		}
	}
	l.noteSkipped(unknown, files)
}

// noteSkipped names the files that only skip=* leaves out although they have the columns of a table.
// A misspelled sheet would otherwise lose its rows without a word.
func (l *loader) noteSkipped(names []string, files map[string][]byte) {
	for _, name := range names {
		i := slices.IndexFunc(l.schema.tables, func(t *tableType) bool { return l.resembles(t, files[name]) })
		if i < 0 {
			continue
		}
		n := nameOf(name, files[name])
		p := problemf("skip=* has left this out, but it has columns of %s; check its name", "已按 skip=* 跳过，但其中有 %s 的列；请检查名称", l.schema.tables[i].name)
		p.File, p.Sheet = n.file, n.sheet
		l.notes = append(l.notes, *l.tryFrom(l.schema.tables[i], name).addTo(p, "to read it", "若要读取它"))
	}
}

func leftOut(file string) *report.Problem {
	return problemf("%s was left out, because its name starts with #", "%s 的名称以 # 开头，已被跳过", file)
}

// missingTable names the file that was probably meant, among those that were left out.
func (l *loader) missingTable(t *tableType, unused []string, files map[string][]byte) report.Problem {
	p := problemf("the table is missing; add a sheet %[1]s or a file %[1]s.csv", "缺少此表；请添加工作表 %[1]s 或文件 %[1]s.csv", t.name)
	i := slices.IndexFunc(unused, func(name string) bool { return strings.Contains(fold(name), fold(t.name)) })
	if i < 0 {
		i = slices.IndexFunc(unused, func(name string) bool { return l.resembles(t, files[name]) })
	}
	if i < 0 {
		i = slices.IndexFunc(unused, tablefile.IsNote)
	}
	if i >= 0 {
		n := nameOf(unused[i], files[unused[i]])
		if tablefile.IsNote(n.file) {
			extend(p, leftOut(n.file))
		}
		l.tryFrom(t, unused[i]).addTo(p, "to read "+n.pattern(), "若要读取 "+n.pattern())
	}
	p.Sheet = t.name
	return *p
}

const maxComparisons = 1000

// resembles reports whether a file has most required columns of a table. It is only for suggestions, and
// returns false when it has been called too often.
func (l *loader) resembles(t *tableType, data []byte) bool {
	const head, decodeLimit = 16 << 10, 1 << 20
	l.compared++
	if l.compared > maxComparisons {
		return false
	}
	if len(data) > decodeLimit {
		data = bytes.ToValidUTF8(data[:head], nil)
	}
	text, _ := tablefile.Decode(data) // a damaged file has no columns
	text = text[:min(len(text), head)]
	expected := len(slices.DeleteFunc(slices.Clone(t.row.fields), func(f *field) bool { return f.optional }))
	expected = min(max(expected, 4), len(t.row.fields)) // ID and Name alone say little
	return slices.ContainsFunc([]layout{t.layout, {vertical: t.vertical}}, func(candidate layout) bool {
		h := findHeader(t.row, candidate, text)
		return h.score+h.aliases > expected
	})
}

// isOtherSheet reports whether a file is an exported sheet without the key column of any table,
// such as the instructions of a workbook.
func (s *schema) isOtherSheet(data []byte) bool {
	if tablefile.SourceOf(data) == nil {
		return false
	}
	text, _ := tablefile.Decode(data) // a damaged file has no key column
	r := tablefile.NewReader(text, ',')
	for i := 0; i < headerWithin && r.Next(); i++ {
		for _, cell := range r.Cells {
			name := fold(cell)
			if slices.ContainsFunc(s.tables, func(t *tableType) bool { return t.key != nil && t.key.folded == name }) {
				return false
			}
		}
	}
	return true
}
