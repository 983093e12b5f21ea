// SPDX-License-Identifier: MIT

// An unknown column is an error, because ignoring it would turn a misspelled optional column into
// zeros. A heuristic, such as that for a row of types, refuses only new files: it must not invalidate
// a stored version or stop a released program. Check, Encoding and UnmarshalText are Go code, so the
// troupe command asks a server, or builds a program around the schema.

package table

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"sync"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/rollout"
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
	id     func() string // of files
	notes  []report.Problem
	named  []string // see report.Report.NamedFiles
	// doubts are probable misreads. They refuse new files, but not the files that a server already
	// has: an earlier release may have accepted those.
	doubts  report.Errors
	unsplit report.Errors // see noteUnsplit
	client  clientData
	unused  unusedTables
}

func (v *version[T]) value() reflect.Value { return reflect.ValueOf(v.tables).Elem() }

// loadFS is openFS for new files, which must be free of doubts.
func loadFS[T any](fsys fs.FS) (*version[T], error) {
	v, err := openFS[T](fsys)
	if err == nil && v.doubts != nil {
		return nil, v.doubts
	}
	return v, err
}

func openFS[T any](fsys fs.FS) (*version[T], error) {
	s, err := schemaOf[T]()
	if err != nil {
		return nil, err
	}
	files, err := readFiles(fsys)
	if err != nil {
		return nil, err
	}
	files, err = s.convertText(files)
	if err != nil {
		return nil, err
	}
	return load[T](s, files, nil)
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

func loadWith[T any](r *rules, s *schema, files map[string][]byte, validate func(*T) error) (*version[T], report.Errors) {
	v := &version[T]{schema: s, tables: new(T), files: s.withoutNotes(files)}
	l := &loader{
		schema: s, rules: r, files: files, tables: v.value(),
		state: map[*tableType]tableState{}, leftOut: map[rowKey]origin{}, tried: map[triedOption]*advice{},
	}
	v.id = sync.OnceValue(func() string { return rollout.ID(v.files) })
	if sizeOf(v.files) > MaxBytes {
		return nil, report.Errors{*tablefile.TooLarge()}
	}
	l.notes = append(l.notes, s.lostHooks...)
	l.load()
	if c, ok := any(v.tables).(checker); ok && len(l.problems) == 0 {
		l.problems = problemsOf(recovered(c.Check))
	}
	if validate != nil && len(l.problems) == 0 {
		l.problems = problemsOf(recovered(func() error { return validate(v.tables) }))
	}
	if len(l.problems) > 0 {
		all := append(l.doubts, l.problems...)
		return nil, all[:min(len(all), report.MaxProblems)]
	}
	v.notes, v.named, v.doubts, v.unsplit = l.notes, l.named, l.doubts, l.unsplit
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
	doubts   report.Errors
	notes    []report.Problem
	named    []string
	unsplit  report.Errors
	rules    *rules

	files     map[string][]byte
	fileNames map[string]fileName
	names     map[*tableType][]string // the files of each table
	sheets    []*sheet                // of the table that is being read

	compared   int // calls of resembles
	trials     int // see mayTry
	trialBytes int64
	tried      map[triedOption]*advice // nil for an option that is not safe

	state   map[*tableType]tableState
	leftOut map[rowKey]origin // rows that start with #
	pending []reference       // to tables that are not complete yet
	trial   bool              // references are not checked, and no options are tried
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

func (l *loader) load() {
	l.assign()
	for _, t := range l.schema.tables {
		if l.state[t] == unread && !l.full() {
			l.state[t] = l.loadTable(t)
		}
	}
	if !l.full() {
		for _, r := range l.pending {
			l.refer(r)
		}
	}
}

func (l *loader) loadTable(t *tableType) tableState {
	var sheets []*sheet
	state, total := complete, 0
	for _, name := range l.names[t] {
		s := l.openSheet(t, name, l.files[name])
		if s == nil || !s.scan(MaxRows-total) {
			state = unreadable
			continue
		}
		sheets, total = append(sheets, s), total+s.rows
	}
	l.sheets = sheets
	rows := t.in(l.tables)
	rows.reserve(total)
	for _, s := range sheets {
		s.read(rows)
	}
	if t.key == nil && state == complete && rows.Len() == 0 {
		p := problemf("the table has no values; fill in one for each name", "表中没有值；请为每个名称填写一个值")
		sheets[0].suggestNoteAsData(p)
		sheets[0].failFile(p)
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
