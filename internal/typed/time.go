// SPDX-License-Identifier: MIT

package typed

import (
	"math"
	"regexp"
	"strings"
	"time"
)

var (
	yearFirst = regexp.MustCompile(`^(\d{4}) ?[-/.年] ?(\d\d?) ?[-/.月] ?(\d\d?)(?:日 ?|[Tt ]|$)`)
	// "1 30m" must not become 130m.
	splitNumber = regexp.MustCompile(`[\d.] +[\d.]`)
	days        = regexp.MustCompile(`^([\d.]+)d`)
)

// parseTime reads dates that begin with the year or name the month; 03/04/2026 is ambiguous. A time
// without a zone is UTC, whatever the zone of the node.
func parseTime(text string) (time.Time, bool) {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at, true
	}
	text = strings.ToUpper(strings.Join(strings.Fields(text), " "))
	text = strings.TrimSpace(yearFirst.ReplaceAllString(text, "$1-$2-$3 "))
	for _, date := range []string{"2006-1-2", "2 Jan 2006", "2 January 2006", "Jan 2, 2006", "January 2, 2006"} {
		for _, clock := range []string{"", " 15:04", " 15:04:05", " 3:04 PM", " 3:04:05 PM"} {
			for _, zone := range []string{"", " UTC", "Z07:00", " Z07:00", "Z0700", " Z0700"} {
				if at, err := time.Parse(date+clock+zone, text); err == nil {
					return at, true
				}
			}
		}
	}
	return time.Time{}, false
}

// parseDuration is time.ParseDuration with days, and with spaces between the parts. An upper-case
// M stays refused: it often means months.
func parseDuration(text string) (time.Duration, bool) {
	if splitNumber.MatchString(text) {
		return 0, false
	}
	text = strings.NewReplacer(" ", "", "D", "d", "H", "h", "S", "s", "min", "m").Replace(text)
	rest, negative := strings.CutPrefix(text, "-")
	parts := days.FindStringSubmatch(rest)
	if parts == nil {
		d, err := time.ParseDuration(text)
		return d, err == nil
	}
	hours, err := time.ParseDuration(parts[1] + "h")
	if err != nil || hours > math.MaxInt64/24 {
		return 0, false
	}
	d := 24 * hours
	if rest = rest[len(parts[0]):]; rest != "" {
		more, err := time.ParseDuration(rest)
		if err != nil || more < 0 || more > math.MaxInt64-d {
			return 0, false
		}
		d += more
	}
	if negative {
		d = -d
	}
	return d, true
}
