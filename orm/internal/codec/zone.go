// SPDX-License-Identifier: MIT

package codec

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/syncmap"
)

// zones writes and reads times as RFC 3339 with nanoseconds, and with the IANA
// zone in brackets behind it when the time has one (RFC 9557):
//
//	2026-11-22T17:41:09.5Z
//	2026-11-22T18:41:09.5+01:00
//	2026-11-22T18:41:09.5+01:00[Europe/Paris]
//
// RFC 3339 knows neither offsets with seconds, which local time had before about 1900,
// nor years past 9999, which often stand for "never". ISO 8601 does:
//
//	1900-01-01T00:00:00+08:05:43
//	+292277026596-12-04T15:30:07Z
//
// The instant, the offset and an IANA zone survive. The abbreviation of a fixed
// zone and the monotonic reading do not; time.Local becomes its offset.
//
// zones remembers the locations it has looked up. It is safe for concurrent use.
type zones struct {
	byName syncmap.Map // string -> *time.Location, nil when the name is unknown
}

func (z *zones) load(name string) *time.Location {
	if loc, ok := z.byName.Load(name); ok {
		return loc.(*time.Location)
	}
	loc, err := time.LoadLocation(name)
	if err != nil {
		loc = nil
	}
	z.byName.Store(name, loc)
	return loc
}

// append writes t without quotes.
func (z *zones) append(b []byte, t time.Time) []byte {
	if t.Location() == time.UTC {
		return appendTime(b, t, "Z07:00")
	}
	_, offset := t.Zone()
	name := z.ianaName(t, offset)
	switch {
	case offset%60 == 0:
		b = appendTime(b, t, "-07:00")
	case name == "":
		b = appendTime(b, t, "-07:00:00")
	default:
		b = appendTime(b, t.UTC(), "Z07:00")
	}
	if name != "" {
		b = append(append(append(b, '['), name...), ']')
	}
	return b
}

// appendTime writes t with the offset in that layout.
func appendTime(b []byte, t time.Time, offset string) []byte {
	if y := t.Year(); y < 0 || y > 9999 {
		return t.AppendFormat(fmt.Appendf(b, "%+07d", y), "-01-02T15:04:05.999999999"+offset)
	}
	return t.AppendFormat(b, "2006-01-02T15:04:05.999999999"+offset)
}

// parseTime is the inverse of appendTime.
func parseTime(s string) (time.Time, error) {
	t, err := time.Parse(time.RFC3339Nano, s)
	if err == nil {
		return t, nil
	}
	year := 0
	if end := strings.IndexByte(s[min(1, len(s)):], '-') + 1; end > 0 && (s[0] == '+' || s[0] == '-') {
		y, bad := strconv.Atoi(s[:end])
		if bad != nil {
			return t, err
		}
		year = y
		s = fmt.Sprintf("%04d%s", 2000+(year%400+400)%400, s[end:]) // the calendar is the same
	}
	clock, zone, ok := cutOffset(s)
	t, bad := time.Parse("2006-01-02T15:04:05.999999999", clock)
	if !ok || bad != nil {
		return time.Time{}, err
	}
	return time.Date(cmp.Or(year, t.Year()), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), zone), nil
}

// cutOffset splits a time before its offset. Unlike time.Parse, it accepts each offset that package time can
// format, such as +25:00 and +00:00:-30.
func cutOffset(s string) (clock string, zone *time.Location, ok bool) {
	if clock, isUTC := strings.CutSuffix(s, "Z"); isUTC {
		return clock, time.UTC, true
	}
	_, afterDate, _ := strings.Cut(s, "T")
	sign := strings.IndexAny(afterDate, "+-")
	if sign < 0 {
		return "", nil, false
	}
	sign += len(s) - len(afterDate)
	parts := strings.Split(s[sign+1:], ":")
	if len(parts) == 2 {
		parts = append(parts, "0")
	}
	offset := 0
	for _, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil {
			return "", nil, false
		}
		offset = 60*offset + n
	}
	if s[sign] == '-' {
		offset = -offset
	}
	return s[:sign], time.FixedZone("", offset), len(parts) == 3
}

// ianaName returns the name of t's zone if looking it up gives t's offset back.
func (z *zones) ianaName(t time.Time, offset int) string {
	name := t.Location().String()
	if name == "" || name == "Local" || name == "UTC" || strings.ContainsAny(name, "\"\\]\n") {
		return ""
	}
	loc := z.load(name)
	if loc == nil {
		return ""
	}
	if _, again := t.In(loc).Zone(); again != offset {
		return ""
	}
	return name
}

// parse is the inverse of append.
func (z *zones) parse(s string) (time.Time, error) {
	stamp, name, named := strings.Cut(s, "[")
	t, err := parseTime(stamp)
	if err != nil {
		return time.Time{}, err
	}
	if strings.HasSuffix(stamp, "Z") {
		t = t.UTC()
	} else {
		// time.Parse picks time.Local when its offset happens to fit.
		_, offset := t.Zone()
		t = t.In(time.FixedZone("", offset))
	}
	if !named {
		return t, nil
	}
	name, ok := strings.CutSuffix(name, "]")
	if !ok {
		return time.Time{}, fmt.Errorf("time %q: missing ] after the zone", s)
	}
	loc := z.load(name)
	if loc == nil {
		return t, nil // no time zone data here: the instant and offset are exact
	}
	return t.In(loc), nil
}
