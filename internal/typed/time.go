// SPDX-License-Identifier: MIT

package typed

import (
	"regexp"
	"strings"
	"time"
)

var (
	yearFirst = regexp.MustCompile(`^(\d{4}) ?[-/.年] ?(\d\d?) ?[-/.月] ?(\d\d?)(?:日 ?|[Tt ]|$)`)
	// "1 30m" must not become 130m.
	splitNumber = regexp.MustCompile(`[\d.] +[\d.]`)
	days        = regexp.MustCompile(`[\d.]+d`)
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

// ParseDuration is time.ParseDuration with days, and with spaces between the parts. An upper-case
// M stays refused: it often means months.
func ParseDuration(text string) (time.Duration, bool) {
	const maxBytes = 200
	if len(text) > maxBytes || splitNumber.MatchString(text) {
		return 0, false
	}
	text = strings.NewReplacer(" ", "", "D", "d", "H", "h", "S", "s", "min", "m").Replace(text)
	// The parts of a duration add up, so 1.5d is 24 times 1.5h.
	text = days.ReplaceAllStringFunc(text, func(part string) string { return strings.Repeat(strings.TrimSuffix(part, "d")+"h", 24) })
	d, err := time.ParseDuration(text)
	return d, err == nil
}
