// SPDX-License-Identifier: MIT

package table

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// Limits of one version. A cluster accepts versions of at most rollout.MaxBytes.
const (
	MaxBytes = tablefile.MaxBytes // the size of all files together
	MaxRows  = tablefile.MaxRows  // the rows of one table, without blank rows
)

// Load reads and checks the CSV files in all folders of files, such as an embed.FS or an os.DirFS.
// For invalid files, the error is a [report.Errors]. For an invalid T, it wraps [ErrSchema].
func Load[T any](files fs.FS) (*T, error) {
	v, err := loadFS[T](files)
	if err != nil {
		return nil, err
	}
	return v.tables, nil
}

// version is a loaded set of files.
type version[T any] struct {
	schema *schema
	tables *T
	files  map[string][]byte
	notes  []report.Problem
	client clientData
}

func (v *version[T]) value() reflect.Value { return reflect.ValueOf(v.tables).Elem() }

func loadFS[T any](fsys fs.FS) (*version[T], error) {
	s, err := schemaOf[T]()
	if err != nil {
		return nil, err
	}
	files, err := readFiles(fsys)
	if err != nil {
		return nil, err
	}
	return load[T](s, files)
}

// readFiles returns the files of fsys, without the workbooks whose export is there too.
func readFiles(fsys fs.FS) (map[string][]byte, error) {
	if fsys == nil {
		return nil, errors.New("table: the file system is nil")
	}
	files, err := tablefile.ReadFS(fsys)
	if err != nil && !errors.As(err, new(report.Errors)) {
		err = fmt.Errorf("table: %w", err)
	}
	for _, data := range files {
		if s := tablefile.SourceOf(data); s != nil && tablefile.IsWorkbook(s.Book) {
			delete(files, s.Book)
		}
	}
	return files, err
}

// checker is a row or a set of tables with rules of its own.
type checker interface{ Check() error }

func load[T any](s *schema, files map[string][]byte) (*version[T], error) {
	v := &version[T]{schema: s, tables: new(T), files: files}
	l := &loader{schema: s, tables: v.value(), state: map[*tableType]tableState{}, leftOut: map[rowKey]origin{}}
	l.load(files)
	if c, ok := any(v.tables).(checker); ok && len(l.problems) == 0 {
		l.problems = problemsOf(recovered(c.Check))
	}
	if len(l.problems) > 0 {
		return nil, l.problems
	}
	v.notes = l.notes
	return v, nil
}

// recovered calls the game's code, and returns its panic as an error: a cell can cause one.
func recovered(f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("the game's code panicked: %v", v)
		}
	}()
	return f()
}

// problemsOf converts an error, which may join several, to at most report.MaxProblems problems.
func problemsOf(err error) (problems report.Errors) {
	joined, ok := err.(interface{ Unwrap() []error })
	switch {
	case err == nil:
	case ok:
		for _, e := range joined.Unwrap() {
			problems = append(problems, problemsOf(e)...)
		}
	case !errors.As(err, &problems):
		problems = report.Errors{{Text: err.Error()}}
	}
	return problems[:min(len(problems), report.MaxProblems)]
}

// loader holds the state of one load.
type loader struct {
	schema   *schema
	tables   reflect.Value
	problems report.Errors
	notes    []report.Problem

	state   map[*tableType]tableState
	leftOut map[rowKey]origin // rows that start with #
	pending []reference       // to tables that are not complete yet
	trial   bool              // references are not checked
}

type tableState uint8

const (
	unread tableState = iota
	complete
	unreadable // references to it are not checked, because they would repeat its error
)

type rowKey struct {
	table *tableType
	key   string
}

// reference is a cell whose value, or list of values, must be a key of another table.
type reference struct {
	field *field
	value reflect.Value
	origin
	column int
}

func (l *loader) full() bool { return len(l.problems) >= report.MaxProblems }

func (l *loader) fail(p report.Problem) {
	if !l.full() {
		l.problems = append(l.problems, p)
	}
}

func (l *loader) load(files map[string][]byte) {
	if sizeOf(files) > MaxBytes {
		l.fail(*tablefile.TooLarge())
		return
	}
	names := l.assign(files)
	for _, t := range l.schema.tables {
		if l.state[t] == unread && !l.full() {
			l.state[t] = l.loadTable(t, names[t], files)
		}
	}
	if !l.full() {
		for _, r := range l.pending {
			l.refer(r)
		}
	}
}

// assign returns the files of each table, and reports files that belong to none.
func (l *loader) assign(files map[string][]byte) map[*tableType][]string {
	var known []string
	for _, t := range l.schema.tables {
		known = append(known, t.name)
	}
	names, misnamed := map[*tableType][]string{}, map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		var p *report.Problem
		skipped := false
		switch t := l.schema.table(tablefile.TableOf(name)); {
		case tablefile.Ignored(name), t == nil && tablefile.Ext(name) == ".txt":
			continue
		case tablefile.IsWorkbook(name):
			p = problemf("only CSV files are read here; convert the workbook with troupe tables export", "此处只读取 CSV 文件；请用 troupe tables export 转换工作簿")
		case !tablefile.IsText(name):
			p = problemf("the file is neither CSV nor a workbook", "文件既不是 CSV 也不是工作簿")
		case t == nil:
			near := nearest(tablefile.TableOf(name), known)
			misnamed[near] = true
			if skipped = near == "" && l.schema.isOtherSheet(files[name]); skipped {
				p = problemf("the sheet is not a table of the game and was skipped", "该工作表不是游戏的配置表，已跳过")
				break
			}
			p = unknownName(problemf("the game has no table %.60q", "游戏中没有名为 %.60q 的表", tablefile.TableOf(name)), near)
		default:
			names[t] = append(names[t], name)
			continue
		}
		p.File = name
		if s := tablefile.SourceOf(files[name]); s != nil {
			p.File, p.Sheet = s.Book, s.Sheet
		}
		if skipped {
			l.notes = append(l.notes, *p)
		} else {
			l.fail(*p)
		}
	}
	for _, t := range l.schema.tables {
		if len(names[t]) > 0 {
			continue
		}
		if l.state[t] = unreadable; !misnamed[t.name] {
			p := problemf("the table is missing; add a sheet %[1]s or a file %[1]s.csv", "缺少此表；请添加工作表 %[1]s 或文件 %[1]s.csv", t.name)
			p.Sheet = t.name
			l.fail(*p)
		}
	}
	return names
}

// isOtherSheet reports whether a file is an exported sheet without the key column of any table,
// such as the instructions of a workbook.
func (s *schema) isOtherSheet(data []byte) bool {
	if tablefile.SourceOf(data) == nil {
		return false
	}
	r := tablefile.NewReader(string(data), ',')
	for i := 0; i < headerWithin && r.Next(); i++ {
		for _, cell := range r.Cells {
			name := fold(cell)
			if slices.ContainsFunc(s.tables, func(t *tableType) bool { return fold(t.key.name) == name }) {
				return false
			}
		}
	}
	return true
}

func (l *loader) loadTable(t *tableType, names []string, files map[string][]byte) tableState {
	var sheets []*sheet
	state, total := complete, 0
	for _, name := range names {
		s := l.openSheet(t, name, files[name])
		if s == nil || !s.scan(MaxRows-total) {
			state = unreadable
			continue
		}
		sheets, total = append(sheets, s), total+s.rows
	}
	rows := t.in(l.tables)
	rows.reserve(total)
	for _, s := range sheets {
		s.read(rows)
	}
	return state
}

// refer checks a reference now, or after all tables are read.
func (l *loader) refer(r reference) {
	if l.trial || l.state[r.field.ref] == unreadable {
		return
	}
	target, count := r.field.ref, 1
	if r.field.list {
		count = r.value.Len()
	}
	for i := range count {
		key := r.value
		if r.field.list {
			key = key.Index(i)
		}
		if _, ok := target.in(l.tables).find(key); ok || r.field.optional && !r.field.list && key.IsZero() {
			continue
		}
		if l.state[target] == unread {
			l.pending = append(l.pending, r)
			return
		}
		p := problemf("%s has no row %.60s; add the row or correct this cell", "%s 中没有 %.60s 这一行；请添加该行或修改此单元格", target.name, format(key))
		if o, ok := l.leftOut[rowKey{target, formatPlain(key)}]; ok {
			p = problemf("row %.60s of %s is left out by the # at %s; remove the # or this reference", "%.60s（%s）已在 %s 被 # 排除；请去掉 # 或删除此引用", format(key), target.name, o.keyPlace())
		}
		l.fail(r.source.place(*p, r.column, r.row))
	}
}
