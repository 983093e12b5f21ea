// SPDX-License-Identifier: MIT

// Lists of actors as operators get them: from a spreadsheet, a query or a support ticket.

package jobs

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/internal/typed"
)

const (
	// maxListFile leaves room for other columns.
	maxListFile = 8 << 20
	// headerRows is the number of rows in which the header is searched. Those above it are titles.
	headerRows = 10
	// sheetDigits is the precision of a number in a spreadsheet.
	sheetDigits = 15
)

// listReader reads the list of one kind. "Lists of actors" in docs/reference/jobs.md has the rules.
type listReader struct {
	kind string
	// ids and names say which forms of keys the kind has in the database.
	ids, names bool
}

// listColumn is the place of the actors in a file with a header.
type listColumn struct {
	index, width int
	title        string
}

func (l listReader) read(data []byte) ([]troupe.Ref, error) {
	if len(data) > maxListFile {
		return nil, fmt.Errorf("%w: the list has %d bytes, the limit is %d", troupe.ErrTooLarge, len(data), maxListFile)
	}
	if bytes.HasPrefix(data, []byte("PK\x03\x04")) || bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")) {
		return nil, invalid(`the list is a workbook; save it as "CSV UTF-8"`)
	}
	if len(data) == 0 {
		return nil, invalid("the list has no actors")
	}
	text, problem := tablefile.Decode(data)
	if problem != nil {
		return nil, invalid("the list cannot be read: %s", problem.Text)
	}
	rows, column, err := l.findHeader(text)
	if err != nil {
		return nil, err
	}
	var actors []troupe.Ref
	var rounded rounding
	seen := make(map[troupe.Ref]bool)
	for rows.Next() {
		cells, err := l.cellsOf(rows.Cells, column)
		for i := 0; err == nil && i < len(cells); i++ {
			var ref troupe.Ref
			if ref, err = l.parse(cells[i]); err == nil && !seen[ref] {
				actors, seen[ref] = append(actors, ref), true
				rounded.add(ref, cells[i], rows.Row)
			}
		}
		if err != nil {
			return nil, atLine(rows.Row, err)
		}
		if len(actors) > MaxListed {
			return nil, fmt.Errorf("%w: line %d of the list: a list can have %d actors; split it, or use a filter", troupe.ErrTooLarge, rows.Row, MaxListed)
		}
	}
	switch {
	case rows.Problem != nil:
		return nil, atLine(rows.Row, errors.New(rows.Problem.Text))
	case len(actors) == 0:
		return nil, invalid("the list has no actors")
	case rounded.isLikely():
		return nil, atLine(rounded.line, fmt.Errorf("all long ids end in zeros, so a spreadsheet has probably rounded them to %d digits; "+
			"import the column as text, or write %s if that id is exact", sheetDigits, rounded.first))
	}
	return actors, nil
}

func atLine(line int, err error) error {
	return invalid("line %d of the list: %s", line, strings.TrimPrefix(err.Error(), troupe.ErrBadArguments.Error()+": "))
}

// findHeader returns a reader after the header. Without a header, the reader is at the start and column is nil.
func (l listReader) findHeader(text string) (_ tablefile.Reader, column *listColumn, err error) {
	separators, text := tablefile.Separators(text)
	var best tablefile.Reader
	for _, separator := range []byte(separators) {
		rows := tablefile.NewReader(text, separator)
		for range headerRows {
			if !rows.Next() || l.hasActor(rows.Cells) {
				break
			}
			i := slices.IndexFunc(rows.Cells, l.isTitle)
			if i < 0 {
				continue
			}
			if other := slices.IndexFunc(rows.Cells[i+1:], l.isTitle); other >= 0 {
				return best, nil, atLine(rows.Row, fmt.Errorf("both %q and %q could be the column of the actors; remove or rename one", rows.Cells[i], rows.Cells[i+1+other]))
			}
			// A header of one cell does not show the separator, and a title may look like such a header.
			if column == nil || len(rows.Cells) > column.width {
				best, column = rows, &listColumn{i, len(rows.Cells), rows.Cells[i]}
				best.Cells = nil
			}
		}
	}
	separator := separators[0]
	if i := strings.IndexAny(text, separators); i >= 0 {
		separator = text[i]
	}
	if column == nil {
		return tablefile.NewReader(text, separator), nil, nil
	}
	return best, column, nil
}

// hasActor reports whether a row is certainly data. It must not be dropped as a title.
func (l listReader) hasActor(cells []string) bool {
	return slices.ContainsFunc(cells, func(cell string) bool {
		return numeric.MatchString(unwrap(cell)) || l.hasKind(cell)
	}) || l.names && len(cells) == 1 && !l.isTitle(cells[0]) && !strings.ContainsAny(cells[0], " ,;\t")
}

var (
	numeric  = regexp.MustCompile(`^[-+#]?\d[\d\s.,;'_eE+]*$`)
	idTitles = regexp.MustCompile(`^(u?id|key|ref|actor|(player|user|role|character|char|account)u?id|(玩家|角色|用户|账号)(u?id|编号))s?$`)
)

// isTitle reports whether a cell is the heading of a column of ids.
func (l listReader) isTitle(cell string) bool {
	fold := func(text string) string {
		return strings.Map(func(r rune) rune {
			if unicode.IsLetter(r) || unicode.IsDigit(r) {
				return unicode.ToLower(r)
			}
			return -1
		}, typed.Narrow(text))
	}
	title, kind := fold(cell), fold(l.kind)
	return !l.hasKind(cell) && (idTitles.MatchString(title) || slices.Contains([]string{kind, kind + "s", kind + "id", kind + "ids"}, title))
}

func (l listReader) hasKind(cell string) bool {
	kind, _, ok := strings.Cut(typed.Narrow(cell), "/")
	return ok && typed.Trim(kind) == l.kind
}

// cellsOf returns the cells of a row that name actors.
func (l listReader) cellsOf(cells []string, column *listColumn) ([]string, error) {
	switch {
	case len(cells) == 1 && strings.HasPrefix(cells[0], "```"): // the code block of a ticket
		return nil, nil
	case column == nil:
		cells = slices.DeleteFunc(cells, func(cell string) bool { return cell == "" })
		if len(cells) > 1 && slices.ContainsFunc(cells, func(cell string) bool { return !l.hasKind(cell) }) {
			return nil, fmt.Errorf(`it has %d values; write one actor per line without digit separators, or add a header in which the column of the actors is "id"`, len(cells))
		}
		return cells, nil
	case len(cells) > column.width:
		return nil, fmt.Errorf("it has %d values, but the header has %d; remove digit separators, and put values with commas in quotes", len(cells), column.width)
	case column.index >= len(cells) || cells[column.index] == "":
		return nil, fmt.Errorf("the column %q is empty", column.title)
	case cells[column.index] == column.title: // the header of a second export
		return nil, nil
	}
	return cells[column.index : column.index+1], nil
}

var (
	// asText matches the ways to keep a number as text in a spreadsheet, and a whole number as a float.
	asText     = regexp.MustCompile(`^(?:="(-?\d+)"|'(-?\d+)'?|(-?\d{1,15})\.00?)$`)
	scientific = regexp.MustCompile(`^-?\d+([.,]\d+)?[eE][-+]?\d+$`)
)

// unwrap returns the plain form of a number.
func unwrap(cell string) string {
	cell = typed.Narrow(typed.Trim(cell))
	if m := asText.FindStringSubmatch(cell); m != nil {
		return m[1] + m[2] + m[3]
	}
	return cell
}

func (l listReader) parse(cell string) (troupe.Ref, error) {
	number := unwrap(cell)
	id, err := strconv.ParseInt(number, 10, 64)
	ref := troupe.Ref{Kind: l.kind, Name: typed.Trim(cell)}
	switch {
	case l.hasKind(cell):
		if ref, err = admin.ParseRef(cell); err != nil {
			return ref, err
		}
		if ref.Name != "" && !l.names {
			return ref, fmt.Errorf("%.80q has no integer id, unlike every stored %s", cell, l.kind)
		}
	case scientific.MatchString(number) && (l.ids || strings.Contains(number, "+")):
		return ref, fmt.Errorf("%.80q is in scientific notation, which drops digits; format the column as text and export the ids again", cell)
	case l.names && !l.ids:
	case err == nil && strconv.FormatInt(id, 10) == number:
		ref = troupe.ID(l.kind, id)
	case !l.names || numeric.MatchString(number):
		return ref, fmt.Errorf(`%.80q is not an id; write plain digits, such as 42 or %s/42, and name a header "id"`, cell, l.kind)
	}
	_, err = keyOf(l.kind, ref)
	return ref, err
}

// rounding detects ids that a spreadsheet has rounded. Such an id can belong to another actor.
type rounding struct {
	zeros int  // after the precision, in all long ids
	exact bool // a long id has other digits there
	line  int
	first troupe.Ref
}

func (r *rounding) add(ref troupe.Ref, cell string, line int) {
	digits := strings.TrimPrefix(unwrap(cell), "-")
	if len(digits) <= sheetDigits || strings.Trim(digits, "0123456789") != "" {
		return
	}
	if r.line == 0 {
		r.line, r.first = line, ref
	}
	r.zeros += len(digits) - sheetDigits
	r.exact = r.exact || strings.Trim(digits[sheetDigits:], "0") != ""
}

// isLikely reports whether exact ids would look like this at most once in 1,000 lists.
func (r *rounding) isLikely() bool { return !r.exact && r.zeros >= 3 }
