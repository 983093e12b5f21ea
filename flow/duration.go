// SPDX-License-Identifier: MIT

package flow

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
)

var errDuration = errors.New(`write a duration like "2s", "500ms", "1h30m" or "7d"`)

// splitNumber finds a missing unit, as in "1 30m". A group of three digits is a thousand: "1 500ms".
var splitNumber = regexp.MustCompile(`\d[\s\pZ]+(\d{1,2}|\d{4,})(\D|$)`)

// parseDuration parses a duration of a chart. Unlike typed.ParseDuration, it ignores letter case and the spaces in a number.
func parseDuration(text string) (time.Duration, error) {
	compact := strings.ToLower(strings.Join(strings.Fields(text), ""))
	if compact == "" {
		return 0, errDuration
	}
	d, ok := typed.ParseDuration(compact)
	if !ok || d < 0 || splitNumber.MatchString(text) {
		return 0, fmt.Errorf("%.60q: %w", text, errDuration)
	}
	if d > math.MaxInt64/4 {
		return 0, fmt.Errorf("%q: the limit is about 70 years", text)
	}
	return d, nil
}

// parseSpan reads "2s" or "0s..4s".
func parseSpan(text string) (least, most time.Duration, err error) {
	from, to, ranged := strings.Cut(text, "..")
	if least, err = parseDuration(from); err != nil || !ranged {
		return least, least, err
	}
	if strings.HasPrefix(to, ".") { // "0s...4s" would end at 0.4s
		return 0, 0, fmt.Errorf(`%q: write a random duration like "0s..4s"`, text)
	}
	if most, err = parseDuration(to); err == nil && most < least {
		err = fmt.Errorf("%q: the shorter duration must come first", text)
	}
	return least, most, err
}
