// SPDX-License-Identifier: MIT

package table

import (
	"cmp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

const (
	headerWithin = 50 // rows that are not blank
	// headerDepth is the number of rows below the column names that may still belong to the header.
	headerDepth = 16
)

// foundHeader is the result of findHeader.
type foundHeader struct {
	start     tablefile.Reader // before the first row; transposed for a vertical table
	separator byte             // of the file
	source    *tablefile.Source
	problem   *report.Problem // of a vertical table's file
	row       int             // the first row of names, or 0 if there is none
	score     int             // 2 for each column name, and 1 for each name of a struct
	aliases   int             // names that only resolveAlias knows; they decide between equal scores
}

// findHeader chooses the separator and the row in which the most cells are column names.
func findHeader(row *field, l layout, text string) (best foundHeader) {
	separators, text := tablefile.Separators(text)
	for i, separator := range []byte(separators) {
		h := foundHeader{start: tablefile.NewReader(text, separator), separator: separator}
		r := h.start
		r.Next()
		if h.source = r.Source; l.vertical {
			h.start, h.problem = transpose(h.start)
		}
		h.search(row, l)
		if i == 0 || h.score > best.score || h.score == best.score && h.aliases > best.aliases {
			best = h
		}
	}
	return best
}

func (h *foundHeader) search(row *field, l layout) {
	r := h.start
	if l.header != nil {
		for r.Next() && r.Row <= l.header[len(l.header)-1] {
			if slices.Contains(l.header, r.Row) {
				h.row, h.score = cmp.Or(h.row, r.Row), h.score+scoreNames(row, r.Cells)
			}
		}
		if h.score == 0 {
			h.row = 0
		}
		return
	}
	for i := 0; i < headerWithin && r.Next() && (l.data == 0 || r.Row < l.data); i++ {
		score := scoreNames(row, r.Cells)
		if score == 0 || score < h.score {
			continue
		}
		if aliases := countAliases(row, r.Cells); score > h.score || aliases > h.aliases && !l.noAliases {
			h.row, h.score, h.aliases = r.Row, score, aliases
			if isNameRow(r.Cell(0)) {
				return
			}
		}
	}
}

// countAliases counts only names with a number or a mark: a plain word may be a value.
func countAliases(row *field, cells []string) (count int) {
	for _, cell := range cells {
		if resolve(row, cell) == nil && resolveAlias(row.fields, cell) != nil && stem(cell) != cell {
			count++
		}
	}
	return count
}

func scoreNames(row *field, cells []string) (score int) {
	seen := map[string]bool{}
	for _, cell := range cells {
		if path := resolve(row, cell); path != nil && !seen[fold(cell)] {
			seen[fold(cell)] = true
			if score++; path[len(path)-1].field.inOneCell() {
				score++
			}
		}
	}
	return score
}

// isNameRow reports whether the first cell of a row marks it as a row of names, as Luban does.
func isNameRow(first string) bool {
	tags, ok := strings.CutPrefix(first, "##")
	return ok && slices.ContainsFunc(strings.Split(tags, "#"), func(tag string) bool { return tag == "var" || tag == "+" })
}

// noHeader returns the problem of a sheet without column names, with the layout that has them.
func (s *sheet) noHeader(text string) *report.Problem {
	l, names := s.table.layout, strings.Join(columnNames(s.table.row, "", "1"), ", ")
	if l.header == nil && l.data == 0 {
		return problemf("none of the first %d rows has the column names: %s", "前 %d 行中没有列名所在的行：%s", headerWithin, names)
	}
	p := problemf("the column names are not where the options header and data expect them: %s", "选项 header 和 data 指定的位置没有列名：%s", names)
	if h := findHeader(s.table.row, layout{vertical: l.vertical}, text); h.row != 0 {
		extend(p, problemf("they are at %s, so restore the rows above them", "列名现在位于 %s；请恢复其上方的行", s.cellName(0, h.row)))
		s.tryHeader(h.row).addTo(p, "to use the names that the sheet has", "若要使用表中现有的列名")
	}
	return p
}

// suggestLayout adds the option that would explain the problems of the header, from index first on.
// It reports whether the rows can still be read.
func (s *sheet) suggestLayout(text string, h foundHeader, first int) bool {
	t := s.table
	if !t.vertical && findHeader(t.row, layout{vertical: true}, text).score > max(h.score, 2) {
		s.loader.problems = s.loader.problems[:first]
		changed := t.layout
		changed.vertical, changed.header, changed.data = true, nil, 0
		p := problemf("the names are in a column, not in a row", "名称位于一列中，而不是一行中")
		s.failFile(s.tryLayout("vertical", changed).addTo(p, "to read the sheet as it is", "若要按原样读取"))
		return false
	}
	if !s.incomplete || t.header != nil || s.headerEnd != s.headerRow {
		return true
	}
	for _, rows := range [][]int{{h.row, h.row + 1}, {h.row - 1, h.row}} {
		if a := s.tryHeader(rows...); a != nil {
			a.addTo(&s.loader.problems[first], "if the names take two rows", "如果列名占两行")
			break
		}
	}
	return true
}

// column is the header of one column.
type column struct {
	cells []string // one for each row of names, with merged cells filled in
	name  string
	path  []step // nil if the name means no field
	// merged is a cell of the header that belongs to a range which begins in an earlier column, or "".
	merged string
}

// readHeader returns the columns, and sets headerEnd. Without the option header, the rows below the
// names belong to the header if they name the fields of a struct.
func (s *sheet) readHeader() (columns []column, problem *report.Problem) {
	l, rows, levels := s.table.layout, map[int][]string{}, []int(nil)
	last, keyColumn := s.headerRow+headerDepth, noColumn
	if l.header != nil {
		last = l.header[len(l.header)-1]
	}
	r := s.start
	for r.Next() && r.Row <= last && len(rows) < maxHeaderRow {
		skipped := tablefile.IsNote(r.Cell(0)) || r.Row < l.data
		below := r.Row > s.headerRow && l.header == nil
		if key := r.Cell(keyColumn); below && !skipped && (keyColumn == noColumn || key != "" && !strings.HasPrefix(key, tablefile.Merged)) {
			break
		}
		for _, cell := range r.Cells {
			cell = tablefile.Trim(cell)
			rows[r.Row] = append(rows[r.Row], strings.Clone(strings.ToValidUTF8(cell[:min(len(cell), maxNameBytes+1)], "")))
		}
		if r.Row == s.headerRow || levels != nil && slices.Contains(l.header, r.Row) || below && levels != nil && (isNameRow(r.Cell(0)) || namesFields(columns, r.Cells)) {
			levels, s.headerEnd = append(levels, r.Row), r.Row
			columns = s.columnsOf(rows, levels)
			keyColumn = slices.IndexFunc(columns, func(c column) bool { return len(c.path) == 1 && c.path[0].field == s.table.key })
		}
	}
	if s.nameRow = rows[s.headerRow]; levels == nil {
		return nil, r.Problem
	}
	return columns, nil
}

// namesFields reports whether a cell below the name of a struct is the name of one of its fields.
func namesFields(columns []column, cells []string) bool {
	for i, c := range columns[:min(len(columns), len(cells))] {
		if c.path != nil && resolve(c.path[len(c.path)-1].field, cells[i]) != nil {
			return true
		}
	}
	return false
}

// columnsOf returns the columns for the rows of names that levels lists. Only a field that has no
// column under its own name may have an alias.
func (s *sheet) columnsOf(rows map[int][]string, levels []int) []column {
	s.aliased = nil
	columns := s.combine(rows, levels)
	for _, f := range s.table.row.fields {
		if !slices.ContainsFunc(columns, func(c column) bool { return c.path != nil && c.path[0].field == f }) {
			s.aliased = append(s.aliased, f)
		}
	}
	if s.aliased == nil || s.loader.rules.released {
		return columns
	}
	return s.combine(rows, levels)
}

// resolve returns the path of a column's name or alias, or nil.
func (s *sheet) resolve(name string) []step {
	if path := resolve(s.table.row, name); path != nil {
		return path
	}
	path := resolveAlias(s.aliased, name)
	if path == nil {
		return nil
	}
	// With ignore=*, a column Icon is no sign that the sheet has an optional list with that field.
	if path[0].field.optional && s.table.ignore.others() && fold(undecorated(name)) == path[len(path)-1].field.folded {
		return nil
	}
	s.loader.rules.differed = true
	return path
}

// combine joins and resolves the names of each column.
func (s *sheet) combine(rows map[int][]string, levels []int) (columns []column) {
	at := func(column, row int) string {
		if column < len(rows[row]) {
			return rows[row][column]
		}
		return ""
	}
	width := 0
	for _, row := range levels {
		width = max(width, len(rows[row]))
	}
	for i := range width {
		cells, merged := make([]string, len(levels)), ""
		for level, row := range levels {
			cells[level] = at(i, row)
			if a, ok := s.mergedArea(cells[level]); ok {
				if a.Left < i {
					merged = cells[level]
				}
				if cells[level] = at(a.Left, a.Top); level > 0 && a.Top <= levels[level-1] {
					cells[level] = ""
				}
			}
		}
		c := s.columnOf(cells)
		if i > 0 {
			if group := s.columnOf(inherit(cells, columns[i-1].cells)); group.path != nil {
				c = group
			}
		}
		for from := 1; c.path == nil && s.table.header != nil && from < len(cells) && !s.table.ignore.match(cells[from-1]) && !tablefile.IsNote(cells[from-1]); from++ {
			if below := s.columnOf(cells[from:]); below.path != nil { // the upper rows are only a caption
				c.name, c.path = below.name, below.path
			}
		}
		c.merged = merged
		columns = append(columns, c)
	}
	hasUnnamed := slices.ContainsFunc(columns, func(c column) bool { return c.name == unnamedColumn })
	if path := resolve(s.table.row, unnamedColumn); path != nil && !hasUnnamed && len(columns) > 0 && isUnnamed(columns[0].name) {
		columns[0].name, columns[0].path = unnamedColumn, path
	}
	return columns
}

// inherit fills the empty cells above a name from the column to the left. The name of a struct
// often stands only above its first field.
func inherit(cells, left []string) []string {
	cells, named := slices.Clone(cells), false
	for level := len(cells) - 1; level >= 0; level-- {
		if named && cells[level] == "" {
			cells[level] = left[level]
		} else if named && cells[level] != left[level] {
			break
		}
		named = named || cells[level] != ""
	}
	return cells
}

// columnOf resolves the cells of a column. Cells below the name of a simple field are a caption.
func (s *sheet) columnOf(cells []string) column {
	for n := len(cells); n > 0; n-- {
		name := joinNames(cells[:n])
		if path := s.resolve(name); path != nil && (n == len(cells) || path[len(path)-1].field.kind != kindStruct) {
			return column{cells: cells, name: name, path: path}
		}
	}
	return column{cells: cells, name: joinNames(cells)}
}

// mergedArea returns the range of a cell that is merged with another one, as the sheet is read.
func (s *sheet) mergedArea(cell string) (tablefile.Area, bool) {
	name, isMerged := strings.CutPrefix(cell, tablefile.Merged)
	a, ok := tablefile.ParseArea(name)
	if s.vertical {
		a = tablefile.Area{Left: a.Top - 1, Top: a.Left + 1, Right: a.Bottom - 1, Bottom: a.Right + 1}
	}
	return a, isMerged && ok
}

// transpose returns a reader whose rows are the columns of r.
func transpose(r tablefile.Reader) (tablefile.Reader, *report.Problem) {
	const maxCells = 4 << 20
	var columns [][]byte
	var written []int // by column: the separators so far
	for r.Next() {
		if r.Row >= tablefile.MaxColumns || r.Row*max(len(columns), len(r.Cells)) > maxCells {
			return tablefile.NewReader("", ','), problemf("a vertical table has at most %d rows and %d cells", "纵表最多有 %d 行、%d 个单元格", tablefile.MaxColumns-1, maxCells)
		}
		for i, cell := range r.Cells {
			if i == len(columns) {
				columns, written = append(columns, nil), append(written, 0)
			}
			if len(columns[i]) > 0 && written[i] >= r.Row-1 {
				return tablefile.NewReader("", ','), outOfOrder()
			}
			for ; written[i] < r.Row-1; written[i]++ {
				columns[i] = append(columns[i], ',')
			}
			columns[i] = append(append(append(columns[i], '"'), strings.ReplaceAll(cell, `"`, `""`)...), '"')
		}
	}
	var text strings.Builder
	for _, cells := range columns {
		text.Write(cells)
		text.WriteByte('\n')
	}
	return tablefile.NewReader(text.String(), ','), r.Problem
}

func outOfOrder() *report.Problem {
	return problemf("the row numbers of the exported file are out of order; export it again", "导出文件中的行号顺序错误；请重新导出")
}
