// SPDX-License-Identifier: MIT

package xlsx

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/tablefile"
)

// cell is the XML of one cell.
type cell struct {
	typ, style          string
	value               []byte
	values              int // the number of elements v
	inline              richText
	hasInline           bool
	inValue, hasFormula bool
}

func (c *cell) start(name string) {
	if c.inValue = name == "v"; c.inValue {
		c.values++
	}
	c.inline.start(name)
	c.hasFormula, c.hasInline = c.hasFormula || name == "f", c.hasInline || c.inline.inText
}

func (c *cell) end(name string) {
	c.inValue = false
	c.inline.end(name)
}

func (c *cell) add(data []byte) error {
	if c.inValue {
		c.value = append(c.value, data...)
	} else if c.inline.inText {
		c.inline.text = append(c.inline.text, data...)
	}
	if len(c.value)+len(c.inline.text) > maxTokenBytes {
		return fmt.Errorf("a cell has more than %d bytes", maxTokenBytes)
	}
	return nil
}

func isTrue(value string) bool { return value == "1" || value == "true" }

func escaped(text []byte) string { return tablefile.Escape(unescape(string(text))) }

// text returns a cell for a tablefile.Writer. The error is for XML that has no clear meaning.
func (b *book) text(c *cell) (text string, format tablefile.Format, err error) {
	value := string(bytes.TrimSpace(c.value))
	isText := c.typ == "str" || c.typ == "inlineStr"
	if c.hasFormula && value != "" && value != "0" {
		b.zeroIsStale = false
	}
	switch {
	case c.values > 1:
		return "", 0, fmt.Errorf("it has %d values", c.values)
	case c.hasInline && (c.typ == "inlineStr" || value == ""):
		return escaped(c.inline.text), 0, nil
	case c.hasFormula && value == "" && (!isText || c.values == 0):
		return tablefile.Uncalculated, 0, nil
	case c.hasFormula && value == "0" && c.typ != "s" && c.typ != "b" && b.zeroIsStale:
		return zeroResult, 0, nil
	case value == "":
		return "", 0, nil
	case isText:
		return escaped(c.value), 0, nil
	case c.typ == "s":
		shared, err := b.sharedString(value)
		return escaped(shared), 0, err
	case c.typ == "b" && (isTrue(value) || value == "0" || value == "false"):
		return strings.ToUpper(strconv.FormatBool(isTrue(value))), 0, nil
	case c.typ == "e" && tablefile.IsError(value):
		return value, 0, nil
	case c.typ == "e":
		return "#ERROR!", 0, nil
	case c.typ == "d":
		return formatISODate(value), 0, nil
	case c.typ != "" && c.typ != "n":
		return "", 0, fmt.Errorf("%.20q is not a value of the type %.20q", value, c.typ)
	}
	switch style, err := strconv.Atoi(cmp.Or(strings.TrimSpace(c.style), "0")); {
	case err != nil || style < 0 || style >= max(len(b.formats), 1):
		return "", 0, fmt.Errorf("the style %.20q is missing", c.style)
	case len(b.formats) == 0:
		text, format = b.number(value, numberFormat{})
	default:
		text, format = b.number(value, b.formats[style])
	}
	return text, format, nil
}

func (b *book) number(raw string, f numberFormat) (string, tablefile.Format) {
	const (
		lastDay  = 2_958_465 // 9999-12-31
		firstDay = 367       // in the format of a time, smaller values are durations
	)
	switch x, err := strconv.ParseFloat(raw, 64); {
	case err != nil || math.IsNaN(x) || math.IsInf(x, 0):
		return tablefile.Escape(raw), 0
	case f.kind == kindGeneral || f.kind == kindNumber:
		plain := formatNumber(x)
		return plain, f.of(plain)
	case x < 0 && (f.kind == kindElapsed && x >= -lastDay || f.kind == kindClock && x > -1):
		return "-" + formatClock(-x), 0
	case x < 0 || x > lastDay:
		return formatNumber(x), tablefile.Styled
	case f.kind == kindElapsed, x < 1 && (f.kind == kindClock || !b.date1904):
		return formatClock(x), 0
	case f.kind == kindClock && x < firstDay: // the cell does not show its days
		return formatClock(x), tablefile.Styled
	default:
		return b.formatDate(x), 0
	}
}

// formatNumber rounds to the 15 digits that a spreadsheet shows. Longer whole numbers get an
// exponent, by which package table recognizes that they have lost digits.
func formatNumber(x float64) string {
	if x == math.Trunc(x) && math.Abs(x) < 1e15 {
		return strconv.FormatInt(int64(x), 10)
	}
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'e', 14, 64), 64)
	if size := math.Abs(x); size >= 1e15 || size < 1e-9 && x != 0 {
		return strconv.FormatFloat(x, 'E', -1, 64)
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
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
