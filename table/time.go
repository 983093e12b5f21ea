// SPDX-License-Identifier: MIT

package table

import (
	"cmp"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/table/report"
)

var (
	clockDuration = regexp.MustCompile(`^(-?\d+):([0-5]\d):([0-5]\d(?:\.\d+)?)$`)

	// Each pattern for a date has three parts and the rest of the text.
	yearFirst      = regexp.MustCompile(`^(\d{4}) ?[-/.年] ?(\d\d?) ?[-/.月] ?(\d\d?)(?: ?日|\.)?(.*)$`)
	yearLast       = regexp.MustCompile(`^(\d\d?)[-/.] ?(\d\d?)[-/.] ?(\d{4})(.*)$`)
	dayMonthName   = regexp.MustCompile(`^(\d\d?)\.?[- ]([A-Za-z]{3,9})\.?,?[- ](\d{4})(.*)$`)
	monthNameFirst = regexp.MustCompile(`^([A-Za-z]{3,9})\.? (\d\d?),? (\d{4})(.*)$`)
	shortYear      = regexp.MustCompile(`^\d\d?[-/.](\d\d?|[A-Za-z]{3})[-/.]\d\d( |$)`)
	timeOfDay      = regexp.MustCompile(`^(?:T|,? +)(\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)? ?(AM|PM)? ?(Z|UTC|[+-](?:0\d|1[0-4])(?::?[0-5]\d)?)?$`)
)

func parseDuration(dst reflect.Value, text string) *report.Problem {
	units := text
	if strings.Contains(text, ":") {
		units = clockDuration.ReplaceAllString(text, "${1}h${2}m${3}s")
	}
	if d, err := time.ParseDuration(units); err == nil {
		dst.SetInt(int64(d))
		return nil
	}
	if text == "null" || typed.Text(dst, units) != nil {
		return problemf("%.60q is not a duration; write a number with a unit, such as 500ms, 90s, 1h30m or 7d", "%.60q 不是时长；请写数字加单位，如 500ms、90s、1h30m 或 7d", text)
	}
	return nil
}

// digits returns the value of a few digits that a pattern has matched, or 0 for none.
func digits(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func (n *notation) observeDate(text string) {
	if m := yearLast.FindStringSubmatch(narrow(tablefile.Trim(text))); m != nil {
		n.dayFirst, n.monthFirst = n.dayFirst || digits(m[1]) > 12, n.monthFirst || digits(m[2]) > 12
	}
}

// monthNumber returns the number of an English month name or abbreviation, or 0.
func monthNumber(name string) int {
	for m := time.January; m <= time.December; m++ {
		if strings.HasPrefix(strings.ToLower(m.String()), strings.ToLower(name)) {
			return int(m)
		}
	}
	return 0
}

// date is a date that may be invalid, and the text after it.
type date struct {
	year, month, day int
	rest             string
}

func (n *notation) splitDate(text string) (d date, ambiguous bool) {
	if m := yearFirst.FindStringSubmatch(text); m != nil {
		return date{digits(m[1]), digits(m[2]), digits(m[3]), m[4]}, false
	}
	if m := dayMonthName.FindStringSubmatch(text); m != nil {
		return date{digits(m[3]), monthNumber(m[2]), digits(m[1]), m[4]}, false
	}
	if m := monthNameFirst.FindStringSubmatch(text); m != nil {
		return date{digits(m[3]), monthNumber(m[1]), digits(m[2]), m[4]}, false
	}
	m := yearLast.FindStringSubmatch(text)
	if m == nil {
		return d, false
	}
	d = date{digits(m[3]), digits(m[2]), digits(m[1]), m[4]}
	dots := text[len(m[1])] == '.' // such dates start with the day in all common locales
	switch {
	case d.day > 12, d.day == d.month, !n.monthFirst && d.month <= 12 && (n.dayFirst || dots):
	case d.month > 12, n.monthFirst && !n.dayFirst:
		d.day, d.month = d.month, d.day
	default:
		return d, true
	}
	return d, false
}

func (n *notation) parseTime(dst reflect.Value, text string) *report.Problem {
	d, ambiguous := n.splitDate(text)
	if ambiguous {
		return problemf("%.60q is ambiguous: the day or the month may come first; write the year first, as in 2026-01-31", "%.60q 有歧义：无法确定日和月的顺序；请按 2026-01-31 的格式书写", text)
	}
	wall, zone, ok := wallClock(d)
	if !ok && shortYear.MatchString(text) {
		return problemf("%.60q has a year of two digits, which may come first or last; write all four digits, as in 2026-01-31", "%.60q 的年份只有两位，无法确定年月日的顺序；请按 2026-01-31 的格式书写", text)
	}
	if !ok {
		return problemf("%.60q is not a time; write 2026-01-31 or 2026-01-31 18:30, or format the cell as a date", "%.60q 不是时间；请写成 2026-01-31 或 2026-01-31 18:30，或将单元格设为日期格式", text)
	}
	at := wall
	switch {
	case zone == "Z" || zone == "UTC":
	case zone != "":
		hhmm := strings.ReplaceAll(zone[1:], ":", "")
		offset := time.Duration(digits(hhmm[:2]))*time.Hour + time.Duration(digits(hhmm[2:]))*time.Minute
		if zone[0] == '-' {
			offset = -offset
		}
		at = wall.Add(-offset)
	case n.location == nil:
		return problemf("%.60q has no time zone; add an offset such as +08:00, or a programmer adds the method Location to the tables",
			"%.60q 没有时区；请加上 +08:00 这样的时差，或由程序员为表格添加 Location 方法", text)
	default:
		if at, ok = inLocation(wall, n.location); !ok {
			return problemf("%.60q does not exist or exists twice in %s, because the clocks change; add an offset such as +01:00",
				"%.60q 在 %s 因夏令时切换而不存在或出现两次；请加上 +01:00 这样的时差", text, n.location)
		}
	}
	dst.Set(reflect.ValueOf(at.In(cmp.Or(n.location, time.UTC))))
	return nil
}

// wallClock returns a date and its time of day as if they were UTC, rounded to seconds.
func wallClock(d date) (wall time.Time, zone string, ok bool) {
	wall = time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC)
	if int(wall.Month()) != d.month || wall.Day() != d.day {
		return wall, "", false
	}
	if d.rest == "" {
		return wall, "", true
	}
	m := timeOfDay.FindStringSubmatch(strings.ToUpper(d.rest))
	if m == nil {
		return wall, "", false
	}
	hour, minute, second := digits(m[1]), digits(m[2]), digits(m[3])
	if hour > 23 || minute > 59 || second > 59 || m[5] != "" && hour > 12 {
		return wall, "", false
	}
	switch m[5] {
	case "AM":
		hour %= 12
	case "PM":
		hour = hour%12 + 12
	}
	if m[4] >= ".5" {
		second++
	}
	return wall.Add(time.Duration(hour*3600+minute*60+second) * time.Second), m[6], true
}

// inLocation returns the time at which clocks in a location show wall, if there is exactly one.
func inLocation(wall time.Time, location *time.Location) (at time.Time, ok bool) {
	for _, near := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := wall.Add(near).In(location).Zone()
		candidate := wall.Add(-time.Duration(offset) * time.Second)
		if _, actual := candidate.In(location).Zone(); actual != offset {
			continue
		}
		if ok && !candidate.Equal(at) {
			return at, false
		}
		at, ok = candidate, true
	}
	return at, ok
}
