// SPDX-License-Identifier: MIT

package table

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// source is a sheet or a CSV file. Loaded rows keep it for error messages.
type source struct {
	file, sheet string
	vertical    bool // the columns and rows of all other code are the file's rows and columns
	header      []string
	keyColumn   int
}

func (s *source) cellName(column, row int) string {
	if s.vertical {
		column, row = row-1, column+1
	}
	return tablefile.CellName(column, row)
}

// place adds the place of a cell to a problem.
func (s *source) place(p report.Problem, column, row int) report.Problem {
	p.File, p.Sheet, p.Cell = s.file, s.sheet, s.cellName(column, row)
	if column < len(s.header) {
		p.Column = s.header[column]
	}
	return p
}

func (s *source) columnNamed(name string) int {
	name = fold(name)
	if i := slices.IndexFunc(s.header, func(h string) bool { return fold(undecorated(h)) == name || fold(h) == name }); i >= 0 && name != "" {
		return i
	}
	return s.keyColumn
}

// sheet reads one file into a table, in two passes: scan, then read.
type sheet struct {
	*source
	loader *loader
	table  *tableType

	export               *tablefile.Source // nil unless the file comes from a workbook
	start                tablefile.Reader  // before the first row
	headerRow, headerEnd int               // the first and the last row of names
	nameRow              []string          // the cells of headerRow
	root                 *binding
	columns              []*field // by column; nil for notes, and for ignored and unknown columns
	keyColumns           []int
	firstColumn          int  // the first one with a field
	incomplete           bool // a required column is missing
	notation             notation
	rows                 int            // the result of scan
	lastSkipped          int            // the last row above the option data that is not a note
	lastKeyed            int            // the last row with a key
	lastNote             int            // the last row of data that starts with #
	unnamedNoted         bool           // see checkUnnamed
	longest              map[*field]int // see observeList

	single, required []int           // the columns outside of lists: all, and those that must be filled
	aliased          []*field        // the fields that may have an alias; see columnsOf
	misnamed         bool            // an unknown column may be that of a field
	head             []profile       // the first rows of data
	lastDescription  int             // the last row of head that belongs to the header, or 0
	joined           []string        // see recordContinued
	keyless          int             // see checkContinuation
	wasEmpty         map[*field]bool // see failEmpty
	unsplitNoted     bool            // see noteUnsplit
	lastMerged       int             // the last row that continues an entry under a merged key
	totals           totals
}

// openSheet finds and binds the header. It returns nil if the rows cannot be read.
func (l *loader) openSheet(t *tableType, name string, data []byte) *sheet {
	s := &sheet{source: &source{file: name, sheet: t.name, vertical: t.vertical}, loader: l, table: t, longest: map[*field]int{}, wasEmpty: map[*field]bool{}}
	text, p := tablefile.Decode(data)
	if p != nil {
		s.failFile(p)
		return nil
	}
	search := t.layout
	search.noAliases = l.rules.released
	h := findHeader(t.row, search, text)
	l.rules.differed = l.rules.differed || h.aliases > 0
	if s.start, s.headerRow, s.export, p = h.start, h.row, h.source, h.problem; s.export != nil {
		s.file, s.sheet = cmp.Or(s.export.Book, name), s.export.Sheet
		if s.export.Problem != "" {
			p = problemf("%s", "%s", s.export.Problem)
		}
	}
	var columns []column
	if p == nil {
		columns, p = s.readHeader()
	}
	if p == nil && columns == nil {
		p = s.noHeader(text)
	}
	before := len(l.problems)
	if p != nil {
		s.failFile(p)
	}
	if s.export != nil && s.export.Hidden > 0 {
		s.note(problemf("hidden or filtered rows count like all others: %d", "隐藏或被筛选的行同样生效：%d 行", s.export.Hidden))
	}
	s.notation = notation{separator: h.separator, exported: s.export != nil, location: l.schema.location, rules: l.rules}
	ok := p == nil && s.bind(columns)
	if len(l.problems) > before && !l.trial && !s.suggestLayout(text, h, before) || !ok {
		return nil
	}
	return s
}

// doubt reports a probable misread; see version.doubts.
func (s *sheet) doubt(p *report.Problem, column, row int) {
	if len(s.loader.doubts) < report.MaxProblems {
		s.loader.doubts = append(s.loader.doubts, s.place(*p, column, row))
	}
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

// isNote reports whether the current row starts with #, or has that mark left of its values.
func (s *sheet) isNote(r *tablefile.Reader) bool {
	if s.table.key == nil { // a constant may be a color
		return r.Row != s.table.data && tablefile.IsNote(r.Cell(0))
	}
	for column, cell := range r.Cells[:min(len(r.Cells), s.firstColumn+1)] {
		if tablefile.IsNote(cell) && (column == 0 || column == s.firstColumn || s.header[column] == "" || isMark(cell) && !tablefile.IsNote(s.header[column])) {
			return true
		}
	}
	return false
}

func isMark(cell string) bool { return strings.Trim(cell, "#＃ ") == "" }

// scan counts the rows and learns the notation. It stops after limit rows.
func (s *sheet) scan(limit int) bool {
	r := s.start
	for r.Next() {
		if r.Row <= s.headerEnd {
			continue
		}
		if s.rows++; s.rows > limit {
			s.failFile(tablefile.TooManyRows())
			return false
		}
		if s.isNote(&r) {
			continue
		}
		if r.Row < s.table.data {
			s.lastSkipped = r.Row
			continue
		}
		if !isEmpty(r.Cell(s.keyColumn)) {
			s.lastKeyed = r.Row
		}
		for column, f := range s.columns[:min(len(s.columns), len(r.Cells))] {
			if f == nil {
				continue
			}
			if s.notation.observe(f, r.Cells[column]); s.mayLoseCommas(f) {
				s.observeList(f, r.Cells[column])
			}
		}
	}
	if r.Problem != nil {
		s.failFile(r.Problem)
	}
	return r.Problem == nil
}

// outsideData reports whether the option data excludes a row.
func (s *sheet) outsideData(row int) bool {
	return row < s.table.data || s.vertical && s.table.key == nil && s.table.data != 0 && row > s.table.data
}

// read adds the rows to a table that has room for them.
func (s *sheet) read(rows store) {
	s.head = s.outline().data
	if n := headerRows(s.head); n > 0 {
		s.lastDescription = s.head[n-1].row
	}
	var open collector
	titles, notes, below := 0, 0, false
	keyIsNote := false // also in the further rows of a merged key cell
	for r := s.start; !s.loader.full() && r.Next(); {
		continues := s.table.key != nil && s.hasOnlyLists(&r)
		keyIsNote = keyIsNote && continues && s.hasMergedKey(&r)
		if !continues {
			s.readEntry(open.take(), rows)
		}
		switch {
		case !below && r.Row >= s.headerRow:
			below = r.Row >= s.headerEnd
		case !below && s.isNote(&r):
		case !below:
			titles++
			s.checkTitle(&r)
		case r.Row <= s.headerEnd: // scan has reserved no room for it
			s.fail(outOfOrder(), 0, max(r.Row, 1))
		case r.Row == s.lastSkipped:
			s.checkSkipped(&r)
		case s.outsideData(r.Row):
		case s.isNote(&r), keyIsNote:
			notes, s.lastNote = notes+1, r.Row
			keyIsNote = keyIsNote || tablefile.IsNote(r.Cell(s.keyColumn))
			s.checkBelowTypes(&r)
			s.leaveOut(&r)
			open.skip(r.Row)
		case s.repeatsHeader(&r):
			s.fail(problemf("this row repeats the column names; remove it, or start it with #", "这一行与列名重复；请删除，或在行首加 #"), s.keyColumn, r.Row)
		case s.blank(&r, s.root): // the row has only notes
			s.checkUnnamed(&r)
		case continues && r.Row > s.lastDescription:
			if p := s.checkContinuation(&open, &r); p != nil {
				s.fail(p, s.keyColumn, r.Row)
				open.skip(r.Row)
			} else {
				open.keyless = !s.hasMergedKey(&r)
				if !open.keyless {
					s.lastMerged = r.Row
				}
				s.clearMerged(&r)
				open.add(&r)
			}
		default:
			s.readEntry(open.take(), rows)
			open.add(&r)
		}
	}
	s.readEntry(open.take(), rows)
	if s.joined != nil {
		s.note(problemf("entries that continue in rows without a key: %s", "在没有主键的行中延续的条目：%s", listOf(s.joined, report.MaxChanges)))
	}
	if titles > 0 && s.table.header == nil {
		s.note(problemf("rows above the column names were skipped: %d", "已跳过列名上方的 %d 行", titles))
	}
	if notes > 0 {
		s.note(problemf("rows that start with # were skipped: %d", "已跳过以 # 开头的 %d 行", notes))
	}
}

// repeatsHeader reports whether the current row is a copy of the header, as in concatenated files.
func (s *sheet) repeatsHeader(r *tablefile.Reader) bool {
	return slices.EqualFunc(r.Cells, s.nameRow, func(cell, name string) bool { return tablefile.Trim(cell) == name })
}

// leaveOut remembers the key of a row that starts with #, for references to it.
func (s *sheet) leaveOut(r *tablefile.Reader) {
	if s.table.key == nil {
		return
	}
	cell := r.Cell(s.keyColumn)
	key := reflect.New(s.table.key.elem).Elem()
	text := tablefile.Trim(strings.TrimLeft(tablefile.Trim(cell), "#＃"))
	if text == "" || s.notation.read(s.table.key, key, text) != nil {
		return
	}
	column, first := s.firstColumn, s.columns[s.firstColumn]
	isValue := (first.kind == kindText || first.kind == kindCustom) && tablefile.IsNote(r.Cell(column))
	if name := s.header[0]; column > 0 && name != "" && !tablefile.IsNote(name) && tablefile.IsNote(r.Cell(0)) && !isMark(r.Cell(0)) {
		column, isValue = 0, true // in an ignored column
	}
	if isValue && !tablefile.IsNote(cell) {
		s.fail(problemf("the # may be part of the value or mark a note; to skip the row, put # before its key too, or else move this column to the right of the key",
			"# 可能是值的一部分，也可能表示备注；若要跳过此行，请在主键前也加 #，否则请把此列移到主键右侧"), column, r.Row)
	}
	s.loader.leftOut[rowKey{s.table, formatPlain(key)}] = origin{s.source, r.Row}
}

// checkUnnamed refuses a value in a column without a name. Beyond the last name of a CSV file, it
// may be the rest of a value with a separator, so ignore=* does not cover it.
func (s *sheet) checkUnnamed(r *tablefile.Reader) {
	for column, cell := range r.Cells {
		canIgnore := s.export != nil || s.vertical || column < len(s.header)
		if column < len(s.header) && s.header[column] != "" || tablefile.Trim(cell) == "" {
			continue
		}
		if canIgnore && s.table.ignore.others() {
			if !s.unnamedNoted { // its name may have been deleted by mistake
				s.note(problemf("values in columns without a name were ignored, first at %s", "已忽略没有列名的列中的值，第一处在 %s", s.cellName(column, r.Row)))
			}
			s.unnamedNoted = true
			continue
		}
		p := problemf("%.60q is in a column without a name; name the column, or # for notes; in CSV, put quotes around a value that contains the separator",
			"%.60q 所在的列没有列名；请填写列名，备注列用 #；CSV 中含分隔符的值需加引号", cell)
		if canIgnore {
			s.tryIgnoreAll().addTo(p, "if the server does not need it", "如果服务器不需要此列")
		}
		s.fail(p, column, r.Row)
		return
	}
}

// readKey sets the key fields of a row, and reports whether they are valid.
func (s *sheet) readKey(r *tablefile.Reader, row reflect.Value) bool {
	for i, f := range s.table.keys {
		column := s.keyColumns[i]
		var p *report.Problem
		if cell := r.Cell(column); isEmpty(cell) {
			p = s.emptyKey(r)
		} else {
			p = s.notation.read(f, row.FieldByIndex(f.index), cell)
		}
		if p == nil {
			continue
		}
		if s.profile(r).note {
			extend(p, problemf("if the row is a note, start it with #", "如果此行是备注，请在行首加 #"))
		}
		s.fail(p, column, r.Row)
		return false
	}
	return true
}

// readEntry adds an entry to rows, unless e is empty.
func (s *sheet) readEntry(e entry, rows store) {
	if len(e) == 0 {
		return
	}
	before := len(s.loader.problems)
	s.readRow(e, rows)
	s.recordContinued(e)
	switch {
	case len(s.loader.problems) == before:
		s.checkDescription(&e[0])
		s.checkTotals(e)
	case e[0].Row <= s.lastDescription:
		s.suggestData(&s.loader.problems[before])
	}
}

func (s *sheet) readRow(e entry, rows store) {
	before, r := len(s.loader.problems), &e[0]
	for i := range e {
		s.checkUnnamed(&e[i])
	}
	row := rows.row(rows.Len())
	row.SetZero()
	if !s.readKey(r, row) {
		return
	}
	key := s.table.keyOf(row)
	if i, twice := rows.find(key); twice {
		p := problemf("the key %.60s is also at %s; change one", "主键 %.60s 与 %s 重复；请修改其中一个", s.table.formatKey(row), rows.origin(i).keyPlace())
		if s.table.key == nil {
			p = problemf("the table has one value for each name, and they start at %s; keep only the right ones, and put a list into one cell", "每个名称只能有一个值，已有的值始于 %s；请只保留正确的值，列表请写在一个单元格中", rows.origin(i).keyPlace())
			if s.vertical {
				s.suggestValueColumn(p)
			}
		}
		s.fail(p, s.keyColumn, r.Row)
		return
	}
	rows.add(key, origin{s.source, r.Row})
	s.readStruct(e, s.root, row)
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
	for _, c := range b.cells {
		if tablefile.Trim(r.Cell(c.column)) != "" {
			return false
		}
	}
	for _, c := range b.children {
		if !s.blank(r, c) {
			return false
		}
	}
	return true
}

// readStruct reads lists from all rows of e, and other fields from its first row.
func (s *sheet) readStruct(e entry, parent *binding, dst reflect.Value) {
	r := &e[0]
	for _, b := range parent.children {
		f, value := b.field, dst.FieldByIndex(b.field.index)
		last := s.lastFilled(e, b)
		if f.list {
			s.checkGaps(e[:last+1], parent, b)
			s.checkPairs(e[:last+1], parent, b)
		}
		switch blank := last < 0; {
		case blank && f.optional:
		case len(b.cells) == 0 && f.list:
			s.readElements(e, b, value)
		case len(b.cells) == 0:
			s.readStruct(e, b, value)
		case blank && f.list && f.kind == kindStruct: // like unused elements in columns of their own
		case blank:
			s.failEmpty(f, b.cells[0].column, r.Row)
		case len(b.cells) > 1 || last > 0:
			s.readCells(e, b, value)
		default:
			column := b.cells[0].column
			if s.readCell(r, f, value, column) && s.mayLoseCommas(f) && b.cells[0].element == noElement {
				if p := s.checkJoined(f, r.Cells[column]); p != nil {
					s.doubt(p, column, r.Row)
				}
			}
		}
	}
}

// failEmpty refuses an empty cell. The first one of a field is probably forgotten, and not meant as zero.
func (s *sheet) failEmpty(f *field, column, row int) {
	p := problemf("the cell is empty; fill it in", "单元格为空；请填写")
	if s.wasEmpty[f] {
		s.tryOptional(f).addTo(p, "if empty cells mean zero", "如果空单元格表示零值")
	}
	if !s.loader.trial {
		s.wasEmpty[f] = true
	}
	s.fail(p, column, row)
}

// readCell reports whether a cell that is not blank is valid.
func (s *sheet) readCell(r *tablefile.Reader, f *field, dst reflect.Value, column int) bool {
	p := s.checkFormat(f, r.Cells[column], column, r.Row)
	if p == nil {
		p = s.notation.read(f, dst, r.Cells[column])
		s.noteUnsplit(column, r.Row)
	}
	if p != nil {
		s.suggestSeparator(p, f, r.Cells[column], column)
		s.fail(p, column, r.Row)
		return false
	}
	s.checkBrackets(column, r.Row)
	s.checkLineBreak(column, r.Row)
	s.refer(f, dst, column, r.Row)
	return true
}

// refer checks the references in the value of a cell.
func (s *sheet) refer(f *field, value reflect.Value, column, row int) {
	if f.ref != nil {
		s.loader.refer(reference{f, value, origin{s.source, row}, column})
	}
	for _, c := range f.fields {
		if !f.list {
			s.refer(c, value.FieldByIndex(c.index), column, row)
			continue
		}
		for i := range value.Len() {
			s.refer(c, value.Index(i).FieldByIndex(c.index), column, row)
		}
	}
}
