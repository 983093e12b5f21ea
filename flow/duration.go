// SPDX-License-Identifier: MIT

package flow

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strings"
	"time"
)

// units are those of times in charts, the largest first.
var units = [...]struct {
	name string
	size time.Duration
}{{"d", 24 * time.Hour}, {"h", time.Hour}, {"m", time.Minute}, {"s", time.Second}, {"ms", time.Millisecond}}

var errDuration = errors.New(`write a duration like "2s", "500ms", "1h30m" or "7d"`)

const maxDurationText = 100

// splitNumber finds a missing unit, as in "1 30m". A group of three digits is a thousand: "1 500ms".
var splitNumber = regexp.MustCompile(`\d[\s\pZ]+(\d{1,2}|\d{4,})(\D|$)`)

// parseDuration parses a duration in chart syntax, which includes days. It ignores spaces and
// letter case.
func parseDuration(text string) (time.Duration, error) {
	rest := strings.ToLower(strings.Join(strings.Fields(text), ""))
	if rest == "0" {
		return 0, nil
	}
	if rest == "" {
		return 0, errDuration
	}
	if len(rest) > maxDurationText || splitNumber.MatchString(text) {
		return 0, fmt.Errorf("%.60q: %w", text, errDuration)
	}
	sum := new(big.Rat) // as a float64, 4.35s would be less than 4350ms
	for rest != "" {
		n := strings.IndexFunc(rest, func(r rune) bool { return (r < '0' || r > '9') && r != '.' })
		if n <= 0 {
			return 0, fmt.Errorf("%q: %w", text, errDuration)
		}
		value, ok := new(big.Rat).SetString(rest[:n])
		if !ok {
			return 0, fmt.Errorf("%q: %w", text, errDuration)
		}
		rest = rest[n:]
		end := strings.IndexFunc(rest, func(r rune) bool { return r >= '0' && r <= '9' })
		if end < 0 {
			end = len(rest)
		}
		size := time.Duration(0)
		for _, u := range units {
			if u.name == rest[:end] {
				size = u.size
			}
		}
		if size == 0 {
			return 0, fmt.Errorf("%q: %w", text, errDuration)
		}
		sum.Add(sum, value.Mul(value, big.NewRat(int64(size), 1)))
		rest = rest[end:]
	}
	ns := new(big.Int).Quo(sum.Num(), sum.Denom())
	if !ns.IsInt64() || ns.Int64() > math.MaxInt64/4 {
		return 0, fmt.Errorf("%q: the limit is about 70 years", text)
	}
	return time.Duration(ns.Int64()), nil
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
