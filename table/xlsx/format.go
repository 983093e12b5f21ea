// SPDX-License-Identifier: MIT

package xlsx

import (
	"encoding/xml"
	"regexp"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
)

// numberFormat is what the format of a cell means for a number in it.
type numberFormat struct {
	kind numberKind
	// bits apply to all numbers. If they lack Styled, the format shows the digits with minDecimals to
	// maxDecimals places.
	bits                     tablefile.Format
	minDecimals, maxDecimals int
	styledNegative           bool // as in (5)
}

type numberKind uint8

const (
	kindGeneral numberKind = iota
	kindNumber
	kindDate    // days since the workbook's epoch
	kindClock   // shows only the time of day
	kindElapsed // a duration in days, as in [h]:mm
)

// readStyles reads the number format of each cell style.
func (b *book) readStyles() error {
	if b.stylePart == nil {
		return nil
	}
	var ids []int
	custom, list := map[int]numberFormat{}, ""
	err := walk(b.stylePart, maxElements, func(token xml.Token) error {
		switch t := token.(type) {
		case xml.EndElement:
			if t.Name.Local == list {
				list = ""
			}
		case xml.StartElement:
			id, _ := strconv.Atoi(strings.TrimSpace(attribute(t, "numFmtId"))) // the default is 0
			switch name := t.Name.Local; {
			case name == "numFmts", name == "cellXfs":
				list = name
			case list == "numFmts" && name == "numFmt":
				custom[id] = parseFormat(attribute(t, "formatCode"))
			case list == "cellXfs" && name == "xf":
				ids = append(ids, id)
			}
		}
		return nil
	})
	for _, id := range ids {
		if _, ok := custom[id]; !ok {
			custom[id] = parseFormat(builtInFormat(id))
		}
		b.formats = append(b.formats, custom[id])
	}
	return err
}

// builtInFormat returns a code that is classified like a format of ECMA-376, including the East
// Asian and Thai ones. 34, 35, 55 and 56 are dates in some languages, so the value has to decide.
func builtInFormat(id int) string {
	switch id {
	case 1, 59:
		return "0"
	case 2, 60:
		return "0.00"
	case 3, 61:
		return "#,##0"
	case 4, 62:
		return "#,##0.00"
	case 37, 38:
		return "#,##0;(#,##0)"
	case 5, 6, 7, 8, 39, 40, 41, 42, 43, 44, 63, 64, 65, 66:
		return "$#,##0"
	case 9, 10, 67, 68:
		return "0%"
	case 11, 12, 13, 48, 69, 70:
		return "# ?/?"
	case 46, 79:
		return "[h]"
	case 18, 19, 20, 21, 32, 33, 34, 35, 45, 47, 55, 56, 75, 76, 78, 80:
		return "h"
	}
	if id >= 14 && id <= 22 || id >= 27 && id <= 36 || id >= 50 && id <= 58 || id >= 71 && id <= 81 {
		return "d"
	}
	return "general"
}

var (
	elapsedTime = regexp.MustCompile(`^\[(h+|m+|s+)\]$`)
	literals    = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|general|standard|g/通用格式|g/標準|am/pm`)
	plainDigits = regexp.MustCompile(`^[#,]*0?(?:\.(0*)(#*))?$`)
	invisible   = regexp.MustCompile(`^([_*].|\\ |" *"|\[(\$-[^\]]*|color ?\d+|black|blue|cyan|green|magenta|red|white|yellow)\])$`)
)

func parseFormat(code string) (f numberFormat) {
	const visible = "\x00" // stands for literal text
	elapsed := false
	code = literals.ReplaceAllStringFunc(strings.ToLower(code), func(literal string) string {
		switch {
		case elapsedTime.MatchString(literal):
			elapsed = true
		case invisible.MatchString(literal):
			return ""
		case literal == `\-`, literal == `"-"`:
			return "-"
		case literal[0] == 'g', literal[0] == 's':
			return "@"
		}
		return visible
	})
	sections := strings.Split(strings.ReplaceAll(code, " ", ""), ";")
	first := sections[0]
	switch {
	case elapsed:
		return numberFormat{kind: kindElapsed}
	case strings.ContainsAny(code, "yd"):
		return numberFormat{kind: kindDate}
	case strings.ContainsAny(code, "hs"):
		return numberFormat{kind: kindClock}
	case strings.Contains(code, "m"):
		return numberFormat{kind: kindDate}
	case code == "", code == "@":
		return numberFormat{kind: kindGeneral}
	}
	f.kind, f.styledNegative = kindNumber, len(sections) > 1 && sections[1] != "-"+first
	if strings.Contains(first, ",") {
		f.bits |= tablefile.Thousands
	}
	switch m := plainDigits.FindStringSubmatch(first); {
	case strings.Contains(first, "%"):
		f.bits |= tablefile.Percent
	case first == "@":
		f.maxDecimals = 30
	case m == nil || strings.HasSuffix(first, ","):
		f.bits |= tablefile.Styled
	default:
		f.minDecimals, f.maxDecimals = len(m[1]), len(m[1])+len(m[2])
	}
	return f
}

// of returns how the display of a number differs from plain, its canonical text.
func (f numberFormat) of(plain string) tablefile.Format {
	_, decimals, _ := strings.Cut(plain, ".")
	switch {
	case f.kind == kindGeneral, f.bits&tablefile.Percent != 0:
	case len(decimals) < f.minDecimals, len(decimals) > f.maxDecimals, f.styledNegative && plain[0] == '-':
		return f.bits | tablefile.Styled
	}
	return f.bits
}
