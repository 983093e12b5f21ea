// SPDX-License-Identifier: MIT

package table

import (
	"cmp"
	"encoding"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/table/report"
)

// problemf takes an English and a Chinese format, and their arguments.
func problemf(english, chinese string, args ...any) *report.Problem {
	return tablefile.Problemf(english, chinese, args...)
}

// notation is how one file writes numbers and dates. Values with one possible meaning, such as
// 0,5 and 31/01/2026, decide the meaning of the others, such as 1,234 and 01/02/2026.
type notation struct {
	separator byte
	exported  bool // the file comes from a workbook, so its text cells are escaped
	location  *time.Location
	rules     *rules
	unsplit   string // a separator whose full-width form was kept in text that is not a sentence
	bracketed string // the separator of a list of texts in brackets, if the last cell had one
	// brokenValue is the separator of a list, if the last cell had a line break that could also stand for it.
	brokenValue string

	point, comma         bool // the decimal marks that occur
	dayFirst, monthFirst bool // the date orders that occur
}

// observe notes what a cell shows about the notation.
func (n *notation) observe(f *field, cell string) {
	text, escaped := tablefile.Unescape(cell)
	switch {
	case n.isCanonical(f, text, escaped):
	case f.kind == kindTime:
		separator, _ := firstSeparator(f.sep)
		for item := range strings.SplitSeq(text, separator) {
			n.observeDate(item)
		}
	case f.kind >= kindInt && f.kind <= kindFloat && !f.list:
		n.observeNumber(text)
	}
}

// isCanonical reports whether a number was a number in its workbook. A spreadsheet program that
// saves the exported file again may write it in another locale.
func (n *notation) isCanonical(f *field, text string, escaped bool) bool {
	return n.exported && !escaped && n.separator == ',' && f.kind != kindTime && !f.list && !strings.Contains(text, ",")
}

// read sets dst, which has the type of f, to a cell that is not blank.
func (n *notation) read(f *field, dst reflect.Value, cell string) *report.Problem {
	if p := cellError(cell); p != nil {
		return p
	}
	text, escaped := tablefile.Unescape(cell)
	if !escaped && f.kind != kindTime && f.kind != kindDuration {
		if p := n.converted(f, text); p != nil {
			return p
		}
	}
	own := *n
	own.bracketed, own.brokenValue = "", ""
	if n.isCanonical(f, text, escaped) || strings.Contains(f.sep, ",") {
		own.separator, own.point, own.comma = ',', true, false
	}
	var p *report.Problem
	switch {
	case f.list:
		p = own.readLines(f, dst, text)
	case f.kind == kindStruct:
		p = own.readPacked(f, dst, text, f.sep)
	default:
		p = own.readOne(f, dst, text, false)
	}
	n.unsplit, n.bracketed, n.brokenValue = own.unsplit, own.bracketed, own.brokenValue
	return p
}

// cellError returns a problem if the cell holds an error value.
func cellError(cell string) *report.Problem {
	cell = tablefile.Trim(cell)
	if !tablefile.IsError(cell) {
		return nil
	}
	if area, ok := strings.CutPrefix(cell, tablefile.Merged); ok {
		return problemf("the cells %.30s are merged; unmerge them and fill in each cell", "单元格 %.30s 已合并；请取消合并并逐格填写", area)
	}
	if cell == tablefile.Uncalculated {
		return problemf("the formula has no saved result; recalculate the workbook in a spreadsheet program and save it", "公式没有保存计算结果；请用表格软件重新计算并保存")
	}
	return problemf("the cell has the error %s; correct its formula", "单元格的值是错误 %s；请修正公式", cell)
}

var (
	exportedDate = regexp.MustCompile(`^(\d{4}-\d\d-\d\d ?)?(-?\d+:\d\d:\d\d(\.\d+)?)?$`)
	roundedID    = regexp.MustCompile(`^-?\d([.,]\d+)?E\+(1[1-9]|[2-9]\d)$`)
)

// converted returns a problem if a spreadsheet has turned the input into a date, or has rounded it.
func (n *notation) converted(f *field, text string) *report.Problem {
	const shortestDate = len("0:00:00")
	switch {
	case n.exported && len(text) >= shortestDate && text[0] <= '9' && strings.ContainsAny(text, "-:") && exportedDate.MatchString(text):
		return problemf("the cell is formatted as a date or time (%.30s), but the column holds none; format the column as text and type the value again",
			"单元格是日期或时间格式（%.30s），但此列不是；请将该列设为文本格式后重新输入", text)
	case f.kind != kindFloat && strings.Contains(text, "E+") && roundedID.MatchString(text):
		return lostDigits(text)
	}
	return nil
}

func lostDigits(text string) *report.Problem {
	return problemf("%.40s may have lost its last digits; format the column as text and type the number again", "%.40s 可能已丢失末尾的数字；请将该列设为文本格式后重新输入", text)
}

// readOne parses one value and checks its range. several is set if its cell has other values.
func (n *notation) readOne(f *field, dst reflect.Value, text string, several bool) *report.Problem {
	if p := n.parse(f, dst, text, several); p != nil {
		return p
	}
	switch {
	case f.min.IsValid() && compare(dst, f.min) < 0:
		return problemf("%s is less than the minimum, %s", "%s 小于最小值 %s", format(dst), format(f.min))
	case f.max.IsValid() && compare(dst, f.max) > 0:
		return problemf("%s is greater than the maximum, %s", "%s 大于最大值 %s", format(dst), format(f.max))
	case f.client && !exactInClients(f, dst):
		return problemf("%s is too large for JavaScript clients; a programmer can add the option string to the field", "%s 超出 JavaScript 客户端的整数范围；程序员可为该字段加上 string 选项", format(dst))
	}
	return nil
}

func (n *notation) parse(f *field, dst reflect.Value, text string, several bool) *report.Problem {
	if f.kind != kindText || f.key || f.ref != nil {
		text = tablefile.Trim(text)
	}
	switch f.kind {
	case kindText:
		dst.SetString(strings.Clone(text)) // or the row would keep the whole file in memory
	case kindCustom:
		u, _ := reflect.TypeAssert[encoding.TextUnmarshaler](dst.Addr())
		if err := recovered(func() error { return u.UnmarshalText([]byte(text)) }); err != nil {
			return problemf("%.60q is not a valid %s: %.300s", "%.60q 不是有效的 %s：%.300s", text, f.elem.Name(), err.Error())
		}
	case kindBool:
		switch strings.ToLower(narrow(text)) {
		case "true", "yes", "y", "1", "是", "真", "wahr", "vrai", "verdadero":
			dst.SetBool(true)
		case "false", "no", "n", "0", "否", "假", "falsch", "faux", "falso":
			dst.SetBool(false)
		default:
			return problemf("%.60q is not true or false", "%.60q 不是 true 或 false", text)
		}
	case kindDuration:
		return parseDuration(dst, narrow(text))
	case kindTime:
		return n.parseTime(dst, narrow(text))
	default:
		return n.parseNumber(f, dst, narrow(text), several)
	}
	return nil
}

// narrow is typed.Narrow with a fast path for ASCII.
func narrow(text string) string {
	for i := range len(text) {
		if text[i] >= 0x80 {
			return typed.Narrow(text)
		}
	}
	return text
}

// compare orders two numbers, durations or times of one type.
func compare(a, b reflect.Value) int {
	switch {
	case a.CanInt():
		return cmp.Compare(a.Int(), b.Int())
	case a.CanUint():
		return cmp.Compare(a.Uint(), b.Uint())
	case a.CanFloat():
		return cmp.Compare(a.Float(), b.Float())
	}
	x, _ := reflect.TypeAssert[time.Time](a)
	y, _ := reflect.TypeAssert[time.Time](b)
	return x.Compare(y)
}

// format returns the addressable value of a cell as a person would type it.
func format(v reflect.Value) string {
	switch p := v.Addr().Interface().(type) {
	case *time.Time:
		if p.IsZero() {
			return ""
		}
		return p.Format(time.RFC3339)
	case encoding.TextMarshaler:
		if text, err := p.MarshalText(); err == nil {
			return string(text)
		}
	case fmt.Stringer:
		if k := kindOf(v.Type()); k == kindCustom || k == kindDuration {
			return p.String()
		}
	}
	if v.Kind() == reflect.Slice || v.Kind() == reflect.Array {
		items := make([]string, v.Len())
		for i := range items {
			items[i] = format(v.Index(i))
		}
		return strings.Join(items, "|")
	}
	return formatPlain(v)
}

// formatPlain is format without the methods of the value's type.
func formatPlain(v reflect.Value) string {
	switch {
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.CanFloat():
		return strconv.FormatFloat(v.Float(), 'f', -1, v.Type().Bits())
	case v.Kind() == reflect.String:
		return v.String()
	}
	return fmt.Sprint(v.Interface())
}
