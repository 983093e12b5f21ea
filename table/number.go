// SPDX-License-Identifier: MIT

package table

import (
	"math"
	"reflect"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// number is the text of a number, in parts.
type number struct {
	sign, digits, exponent string // digits includes the decimal and grouping marks
	percent                bool
}

func splitNumber(text string) (n number, ok bool) {
	if text, n.percent = strings.CutSuffix(text, "%"); n.percent {
		text = strings.TrimRight(text, " ")
	}
	if text != "" && (text[0] == '-' || text[0] == '+') {
		n.sign, text = strings.TrimPrefix(text[:1], "+"), text[1:]
	}
	n.digits = strings.ReplaceAll(text, "’", "'")
	for i := range len(n.digits) {
		switch c := n.digits[i]; {
		case c >= '0' && c <= '9':
			ok = true
		case c == 'e' || c == 'E':
			n.digits, n.exponent = n.digits[:i], n.digits[i+1:]
			_, err := strconv.ParseInt(n.exponent, 10, 16)
			return n, ok && err == nil
		case c != '.' && c != ',' && c != ' ' && c != '\'':
			return n, false
		}
	}
	return n, ok
}

// validWith reports whether the number is well formed if mark is the decimal mark. Any other mark
// must then separate groups of three digits.
func (n number) validWith(mark byte) bool {
	whole := n.digits
	if i := strings.IndexByte(whole, mark); i >= 0 {
		if firstMark(whole[i+1:]) >= 0 {
			return false
		}
		whole = whole[:i]
	}
	first := firstMark(whole)
	if first < 0 {
		return true
	}
	if first == 0 || first > 3 || whole[0] == '0' || (len(whole)-first)%4 != 0 || n.exponent != "" {
		return false
	}
	for i := first; i < len(whole); i += 4 {
		if whole[i] != whole[first] || firstMark(whole[i+1:i+4]) >= 0 {
			return false
		}
	}
	return true
}

// firstMark returns the index of the first byte that is not a digit, or -1.
func firstMark(text string) int {
	for i := range len(text) {
		if text[i] < '0' || text[i] > '9' {
			return i
		}
	}
	return -1
}

// plain returns the number in Go syntax.
func (n number) plain(mark byte) string {
	digits := strings.Map(func(r rune) rune {
		switch {
		case r == rune(mark):
			return '.'
		case r < '0':
			return -1
		}
		return r
	}, n.digits)
	exponent, _ := strconv.Atoi("0" + strings.TrimLeft(n.exponent, "+-")) // splitNumber has checked it
	if strings.HasPrefix(n.exponent, "-") {
		exponent = -exponent
	}
	if n.percent {
		exponent -= 2
	}
	if exponent != 0 {
		digits += "e" + strconv.Itoa(exponent)
	}
	return n.sign + digits
}

func (n *notation) observeNumber(text string) {
	if firstMark(text) < 0 {
		return
	}
	if num, ok := splitNumber(narrow(tablefile.Trim(text))); ok {
		point, comma := num.validWith('.'), num.validWith(',')
		n.point, n.comma = n.point || point && !comma, n.comma || comma && !point
	}
}

// decimalMark returns the decimal mark of a number, or 0 if it is ambiguous.
func (n *notation) decimalMark(num number, whole bool) byte {
	hasComma := strings.Contains(num.digits, ",")
	switch {
	case !num.validWith('.'):
		return ','
	case !hasComma && !strings.Contains(num.digits, "."), !num.validWith(','), n.point && !n.comma:
		return '.'
	case n.comma && !n.point:
		return ','
	case n.point && n.comma:
		return 0
	// The file has no other evidence. Programs write semicolons where the comma is the decimal mark.
	case !whole && hasComma && n.separator == ';':
		return ','
	case !whole && !hasComma && n.separator != ';', whole && hasComma && n.separator == ',':
		return '.'
	}
	return 0
}

func (n *notation) parseNumber(f *field, dst reflect.Value, text string, several bool) *report.Problem {
	if firstMark(text) < 0 && text != "" {
		return setNumber(dst, text, text)
	}
	separator, _ := firstSeparator(f.sep)
	num, ok := splitNumber(text)
	if !ok || !num.validWith('.') && !num.validWith(',') {
		if f.list {
			return problemf("%.60q is not a number; separate the values of a list by %s", "%.60q 不是数字；列表的值请用 %s 分隔", text, separator)
		}
		return problemf("%.60q is not a number; write it without units or other text", "%.60q 不是数字；请勿带单位或其他文字", text)
	}
	whole := f.kind != kindFloat
	mark := n.decimalMark(num, whole)
	if f.list && !several { // in a list, 1,5 and 100 200 may be meant as two values
		decimalComma := !whole && mark == ',' && (n.comma || n.separator == ';')
		if strings.Contains(num.digits, " ") || strings.Contains(num.digits, ",") && !decimalComma {
			return problemf("%.60q may be one value or several; separate the values of a list by %s", "%.60q 可能是一个值，也可能是多个；列表的值请用 %s 分隔", text, separator)
		}
	}
	switch {
	case mark == 0:
		return problemf("%.60q is ambiguous: the mark may separate decimals or thousands; write thousands without a separator, or add a 0 after the decimals",
			"%.60q 有歧义：分隔符可能是小数点或千位分隔符；请去掉千位分隔符，或在小数末尾补一个 0", text)
	case whole && num.percent:
		return notWhole(text)
	}
	plain := num.plain(mark)
	if !whole || !strings.ContainsAny(plain, ".e") {
		return setNumber(dst, plain, text)
	}
	if digits, decimals, _ := strings.Cut(plain, "."); num.exponent == "" && strings.Trim(decimals, "0") == "" && strings.Trim(digits, "-") != "" {
		return setNumber(dst, digits, text)
	}
	// A spreadsheet shows 15 digits. Formulas leave rounding errors beyond them.
	x, err := strconv.ParseFloat(plain, 64)
	if err != nil || math.Abs(x) >= 1e15 {
		return lostDigits(text)
	}
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'e', 14, 64), 64)
	if x != math.Trunc(x) {
		return notWhole(text)
	}
	return setNumber(dst, strconv.FormatInt(int64(x), 10), text)
}

func notWhole(text string) *report.Problem {
	return problemf("%.60q is not a whole number; round it, for example with ROUND", "%.60q 不是整数；请取整，例如使用 ROUND", text)
}

// setNumber stores plain, which has Go syntax. text is the original, for the message.
func setNumber(dst reflect.Value, plain, text string) *report.Problem {
	const outside, outsideChinese = "%.60q is outside the range %v to %v", "%.60q 超出范围 %v 至 %v"
	switch bits := dst.Type().Bits(); {
	case dst.CanInt():
		x, err := strconv.ParseInt(plain, 10, bits)
		if largest := int64(math.MaxInt64) >> (64 - bits); err != nil {
			return problemf(outside, outsideChinese, text, -largest-1, largest)
		}
		dst.SetInt(x)
	case dst.CanUint():
		x, err := strconv.ParseUint(plain, 10, bits)
		if err != nil {
			return problemf(outside, outsideChinese, text, 0, uint64(math.MaxUint64)>>(64-bits))
		}
		dst.SetUint(x)
	default:
		x, err := strconv.ParseFloat(plain, bits)
		if err != nil {
			return problemf("%.60q is too large for a %d-bit number", "%.60q 超出 %d 位浮点数的范围", text, bits)
		}
		dst.SetFloat(x)
	}
	return nil
}
