// SPDX-License-Identifier: MIT

package table

import (
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// sheet reads one file into a table, in two passes: scan, then read.
type sheet struct {
	*source
	loader *loader
	table  *tableType

	start       tablefile.Reader // before the first row
	headerRow   int
	root        *binding
	columns     []*field // by column; nil for notes and unknown columns
	firstColumn int      // the first one with a field
	incomplete  bool     // a required column is missing
	grouped     []string // see tablefile.Source
	notation    notation
	rows        int // the result of scan
}

// openSheet finds and binds the header. It returns nil if the rows cannot be read.
func (l *loader) openSheet(t *tableType, name string, data []byte) *sheet {
	s := &sheet{source: &source{file: name, sheet: t.name}, loader: l, table: t}
	text, guessed, p := tablefile.Decode(data)
	if p != nil {
		s.failFile(p)
		return nil
	}
	s.start, s.headerRow = findHeader(t, text)
	r := s.start
	for r.Next() && r.Row < s.headerRow { // moves to the header
	}
	if r.Source != nil {
		s.file, s.sheet, s.grouped = r.Source.Book, r.Source.Sheet, strings.Fields(r.Source.Grouped)
	}
	switch {
	case r.Problem != nil:
		s.failFile(r.Problem)
		return nil
	case s.headerRow == 0:
		s.failFile(problemf("none of the first %d rows has the column names: %s", "前 %d 行中没有列名所在的行：%s", headerWithin, strings.Join(columnNames(t.row, "", "1"), ", ")))
		return nil
	}
	if guessed != "" {
		s.note(problemf("the file is not UTF-8 and was read as %s", "文件不是 UTF-8 编码，已按 %s 读取", guessed))
	}
	if r.Source != nil && r.Source.Hidden > 0 {
		s.note(problemf("hidden or filtered rows count like all others: %d", "隐藏或被筛选的行同样生效：%d 行", r.Source.Hidden))
	}
	for _, cell := range r.Cells {
		cell = tablefile.Trim(cell)
		s.header = append(s.header, strings.Clone(strings.ToValidUTF8(cell[:min(len(cell), maxNameBytes+1)], "")))
	}
	s.notation = notation{separator: r.Separator(), exported: r.Source != nil, location: l.schema.location}
	if !s.bind() {
		return nil
	}
	return s
}

func (s *sheet) fail(p *report.Problem, column, row int) { s.loader.fail(s.place(*p, column, row)) }

func (s *sheet) failFile(p *report.Problem) {
	p.File, p.Sheet = s.file, s.sheet
	s.loader.fail(*p)
}

func (s *sheet) note(p *report.Problem) {
	p.File, p.Sheet = s.file, s.sheet
	s.loader.notes = append(s.loader.notes, *p)
}

// isNote reports whether the current row starts with #.
func (s *sheet) isNote(r *tablefile.Reader) bool {
	return tablefile.IsNote(r.Cell(0)) || tablefile.IsNote(r.Cell(s.firstColumn))
}

// scan counts the rows and learns the notation. It stops after limit rows.
func (s *sheet) scan(limit int) bool {
	r := s.start
	for r.Next() {
		if r.Row <= s.headerRow {
			continue
		}
		if s.rows++; s.rows > limit {
			s.failFile(tablefile.TooManyRows())
			return false
		}
		if s.isNote(&r) {
			continue
		}
		for column, f := range s.columns[:min(len(s.columns), len(r.Cells))] {
			if f != nil {
				s.notation.observe(f, r.Cells[column])
			}
		}
	}
	if r.Problem != nil {
		s.failFile(r.Problem)
	}
	return r.Problem == nil
}

// read adds the rows to a table that has room for them.
func (s *sheet) read(rows store) {
	titles, notes, below := 0, 0, false
	for r := s.start; !s.loader.full() && r.Next(); {
		switch {
		case !below && r.Row == s.headerRow:
			below = true
		case !below && s.isNote(&r):
		case !below:
			titles++
			s.checkTitle(&r)
		case s.isNote(&r):
			notes++
			s.leaveOut(&r)
		case r.Row <= s.headerRow: // scan has reserved no room for it
			s.fail(problemf("the row numbers of the exported file are out of order; export it again", "导出文件中的行号顺序错误；请重新导出"), 0, r.Row)
		case s.repeatsHeader(&r):
			s.fail(problemf("this row repeats the column names; remove it, or start it with #", "这一行与列名重复；请删除，或在行首加 #"), s.keyColumn, r.Row)
		default:
			s.readRow(&r, rows)
		}
	}
	if titles > 0 {
		s.note(problemf("rows above the column names were skipped: %d", "已跳过列名上方的 %d 行", titles))
	}
	if notes > 0 {
		s.note(problemf("rows that start with # were skipped: %d", "已跳过以 # 开头的 %d 行", notes))
	}
}

// repeatsHeader reports whether the current row is a copy of the header, as in concatenated files.
func (s *sheet) repeatsHeader(r *tablefile.Reader) bool {
	return slices.EqualFunc(r.Cells, s.header, func(cell, name string) bool { return tablefile.Trim(cell) == name })
}

// checkGrouped refuses a list that a spreadsheet may have stored as one number: it takes the input
// 100,200 for 100200, and gives the cell a format with thousands separators.
func (s *sheet) checkGrouped(column int, cell string) *report.Problem {
	if len(cell) <= 3 || firstMark(strings.TrimPrefix(cell, "-")) >= 0 || !slices.Contains(s.grouped, tablefile.ColumnName(column)) {
		return nil
	}
	return problemf("%.60s has a format with thousands separators, so it may be one value or several; format the column as text, and separate the values of a list by |",
		"%.60s 的格式带有千位分隔符，可能是一个值，也可能是多个；请将该列设为文本格式，列表的值用 | 分隔", cell)
}

// checkTitle refuses a valid row above the header, which results from sorting the whole sheet.
func (s *sheet) checkTitle(r *tablefile.Reader) {
	trial := *s
	trial.loader = &loader{trial: true}
	trial.readStruct(r, s.root, reflect.New(s.table.row.elem).Elem())
	if len(trial.loader.problems) == 0 && !s.incomplete {
		s.fail(problemf("this row of data is above the column names; move it below them, or start it with #", "这一行数据位于列名上方；请移到列名下方，或在行首加 #"), s.keyColumn, r.Row)
	}
}

// leaveOut remembers the key of a row that starts with #, for references to it.
func (s *sheet) leaveOut(r *tablefile.Reader) {
	cell := r.Cell(s.keyColumn)
	key := reflect.New(s.table.key.elem).Elem()
	text := tablefile.Trim(strings.TrimLeft(tablefile.Trim(cell), "#＃"))
	if text == "" || s.notation.read(s.table.key, key, text) != nil {
		return
	}
	first := s.columns[s.firstColumn]
	if (first.kind == kindText || first.kind == kindCustom) && tablefile.IsNote(r.Cell(s.firstColumn)) && !tablefile.IsNote(cell) {
		s.fail(problemf("the # may be part of the value or mark a note; to skip the row, put # before its key too, or else move this column to the right of the key",
			"# 可能是值的一部分，也可能表示备注；若要跳过此行，请在主键前也加 #，否则请把此列移到主键右侧"), s.firstColumn, r.Row)
	}
	s.loader.leftOut[rowKey{s.table, formatPlain(key)}] = origin{s.source, r.Row}
}

func (s *sheet) readRow(r *tablefile.Reader, rows store) {
	before := len(s.loader.problems)
	for column, cell := range r.Cells {
		if (column >= len(s.header) || s.header[column] == "") && tablefile.Trim(cell) != "" {
			s.fail(problemf("%.60q is in a column without a name; name the column, or # for notes; in CSV, put quotes around a value that contains the separator",
				"%.60q 所在的列没有列名；请填写列名，备注列用 #；CSV 中含分隔符的值需加引号", cell), column, r.Row)
			break
		}
	}
	if s.blank(r, s.root) { // the row has only notes
		return
	}
	row := rows.row(rows.Len())
	row.SetZero()
	key := row.FieldByIndex(s.table.key.index)
	if cell := r.Cell(s.keyColumn); tablefile.Trim(cell) == "" {
		s.fail(problemf("the key is empty; if the row is a note, start it with #", "主键为空；如果此行是备注，请在行首加 #"), s.keyColumn, r.Row)
		return
	} else if p := s.notation.read(s.table.key, key, cell); p != nil {
		p.Text, p.Chinese = p.Text+"; if the row is a note, start it with #", p.Chinese+"；如果此行是备注，请在行首加 #"
		s.fail(p, s.keyColumn, r.Row)
		return
	}
	if i, twice := rows.find(key); twice {
		s.fail(problemf("the key %.60s is also at %s; change one", "主键 %.60s 与 %s 重复；请修改其中一个", format(key), rows.origin(i).keyPlace()), s.keyColumn, r.Row)
		return
	}
	rows.add(key, origin{s.source, r.Row})
	s.readStruct(r, s.root, row)
	if c, ok := reflect.TypeAssert[checker](row.Addr()); ok && len(s.loader.problems) == before && !s.incomplete {
		for _, p := range problemsOf(recovered(c.Check)) {
			p = s.place(p, s.keyColumn, r.Row)
			p.Column = ""
			s.loader.fail(p)
		}
	}
}

func (o origin) keyPlace() string {
	p := o.source.place(report.Problem{}, o.source.keyColumn, o.row)
	p.Column = ""
	return p.Place()
}

// blank reports whether all cells of a binding are empty.
func (s *sheet) blank(r *tablefile.Reader, b *binding) bool {
	if b.field.kind != kindStruct {
		return tablefile.Trim(r.Cell(b.column)) == ""
	}
	for _, c := range b.children {
		if !s.blank(r, c) {
			return false
		}
	}
	return true
}

func (s *sheet) readStruct(r *tablefile.Reader, parent *binding, dst reflect.Value) {
	for _, b := range parent.children {
		f, value := b.field, dst.FieldByIndex(b.field.index)
		switch blank := s.blank(r, b); {
		case blank && f.optional:
		case b.isList():
			s.readElements(r, b, value)
		case f.kind == kindStruct:
			s.readStruct(r, b, value)
		case blank:
			s.fail(problemf("the cell is empty; fill it in, or a programmer marks the field optional", "单元格为空；请填写，或由程序员将该字段标为 optional"), b.column, r.Row)
		default:
			p := s.notation.read(f, value, r.Cells[b.column])
			if p == nil && f.list {
				p = s.checkGrouped(b.column, r.Cells[b.column])
			}
			if p != nil {
				s.fail(p, b.column, r.Row)
			} else if f.ref != nil {
				s.loader.refer(reference{f, value, origin{s.source, r.Row}, b.column})
			}
		}
	}
}

// readElements reads a list of structs, without the elements whose cells are all empty.
func (s *sheet) readElements(r *tablefile.Reader, list *binding, dst reflect.Value) {
	n := 0
	for _, b := range list.children {
		if !s.blank(r, b) {
			n++
		}
	}
	if n == 0 {
		return
	}
	dst.Set(reflect.MakeSlice(dst.Type(), n, n))
	i := 0
	for _, b := range list.children {
		if !s.blank(r, b) {
			s.readStruct(r, b, dst.Index(i))
			i++
		}
	}
}
