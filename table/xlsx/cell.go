// SPDX-License-Identifier: MIT

package xlsx

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/tablefile"
)

// cellKind tells how the raw value of a cell is written to CSV.
type cellKind uint8

const (
	cellEmpty cellKind = iota
	cellText
	cellNumber
	cellGrouped // a number in the format that the input 1,000 gets
	cellDate    // days since the workbook's epoch
	cellClock   // a time of day or a duration, in days
	cellISODate // as strict workbooks store dates
	cellBool
	cellError
	cellUncalculated
	cellZeroResult // see book.zeroIsStale
)

// numberKind returns the kind of a numeric cell with this style attribute.
func (b *book) numberKind(style string) (cellKind, error) {
	if style == "" {
		return cellNumber, nil
	}
	id, err := strconv.Atoi(style)
	if kind, ok := b.kinds[id]; ok || err != nil {
		return kind, err
	}
	s, err := b.file.GetStyle(id)
	switch {
	case err != nil && id == 0: // a workbook without styles
		b.kinds[id] = cellNumber
	case err != nil:
		return 0, err
	case s.CustomNumFmt == nil && s.NumFmt == 3, s.CustomNumFmt != nil && *s.CustomNumFmt == "#,##0":
		b.kinds[id] = cellGrouped
	case s.CustomNumFmt != nil:
		b.kinds[id] = customKind(*s.CustomNumFmt)
	default:
		b.kinds[id] = builtInKind(s.NumFmt)
	}
	return b.kinds[id], nil
}

// builtInKind classifies the number formats of ECMA-376, including the East Asian and Thai ones.
func builtInKind(id int) cellKind {
	switch {
	case id >= 18 && id <= 21, id >= 32 && id <= 35, id >= 45 && id <= 47, id == 55, id == 56, id == 75, id == 76, id >= 78 && id <= 80:
		return cellClock
	case id >= 14 && id <= 22, id >= 27 && id <= 36, id >= 50 && id <= 58, id >= 71 && id <= 81:
		return cellDate
	}
	return cellNumber
}

var (
	elapsedTime    = regexp.MustCompile(`\[(h+|m+|s+)\]`)
	formatLiterals = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|general|standard|am/pm`)
)

func customKind(code string) cellKind {
	code = formatLiterals.ReplaceAllStringFunc(strings.ToLower(code), func(literal string) string {
		if elapsedTime.FindString(literal) == literal {
			return "h"
		}
		return ""
	})
	switch {
	case strings.ContainsAny(code, "yd"):
		return cellDate
	case strings.ContainsAny(code, "hs"):
		return cellClock
	case strings.Contains(code, "m"):
		return cellDate
	}
	return cellNumber
}

// formatRow returns the cells of a row for a tablefile.Writer, without blank cells at the end.
func (b *book) formatRow(kinds []cellKind, raw []string) []string {
	cells, filled := make([]string, len(kinds)), 0
	for i, kind := range kinds {
		value := ""
		if i < len(raw) {
			value = raw[i]
		}
		if cells[i] = b.formatCell(kind, value); tablefile.Trim(cells[i]) != "" {
			filled = i + 1
		}
	}
	return cells[:filled]
}

func (b *book) formatCell(kind cellKind, raw string) string {
	switch kind {
	case cellEmpty:
		return ""
	case cellText:
		return tablefile.Escape(strings.ToValidUTF8(raw, "\ufffd"))
	case cellUncalculated:
		return tablefile.Uncalculated
	case cellZeroResult:
		if b.zeroIsStale {
			return tablefile.Uncalculated
		}
		return "0"
	case cellError:
		if tablefile.IsError(raw) {
			return raw
		}
		return "#ERROR!"
	case cellBool:
		return strings.ToUpper(strconv.FormatBool(raw == "1" || raw == "true"))
	case cellISODate:
		return formatISODate(raw)
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(raw), 64)
	const lastDay = 2_958_465 // 9999-12-31
	switch {
	case err != nil || math.IsNaN(x) || math.IsInf(x, 0):
		return tablefile.Escape(raw)
	case kind == cellNumber || kind == cellGrouped || x < 0 || x > lastDay:
		return formatNumber(x)
	case kind == cellClock || x < 1 && !b.date1904:
		return formatClock(x)
	}
	return b.formatDate(x)
}

// formatNumber rounds to the 15 digits that a spreadsheet shows. Longer whole numbers get an
// exponent, by which package table recognizes that they have lost digits.
func formatNumber(x float64) string {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'e', 14, 64), 64)
	if size := math.Abs(x); size >= 1e15 || size < 1e-9 && x != 0 {
		return strconv.FormatFloat(x, 'E', -1, 64)
	}
	return strconv.FormatFloat(cmp.Or(x, 0), 'f', -1, 64) // cmp.Or turns -0 into 0
}

const secondsPerDay = 24 * 60 * 60

func formatClock(days float64) string {
	ms := int64(math.Round(days * secondsPerDay * 1000))
	text := fmt.Sprintf("%d:%02d:%02d", ms/3_600_000, ms/60_000%60, ms/1000%60)
	if ms%1000 != 0 {
		text += fmt.Sprintf(".%03d", ms%1000)
	}
	return text
}

func (b *book) formatDate(days float64) string {
	epoch := time.Date(1899, time.December, 30, 0, 0, 0, 0, time.UTC)
	switch {
	case b.date1904:
		epoch = time.Date(1904, time.January, 1, 0, 0, 0, 0, time.UTC)
	case days < 60: // Excel counts a February 29, 1900
		days++
	}
	return formatTime(time.Unix(epoch.Unix()+int64(math.Round(days*secondsPerDay)), 0).UTC())
}

func formatISODate(raw string) string {
	for _, layout := range []string{"2006-01-02T15:04:05", time.DateOnly} {
		if t, err := time.Parse(layout, strings.TrimSuffix(raw, "Z")); err == nil {
			return formatTime(t.Round(time.Second))
		}
	}
	return tablefile.Escape(raw)
}

func formatTime(t time.Time) string { return strings.TrimSuffix(t.Format(time.DateTime), " 00:00:00") }
