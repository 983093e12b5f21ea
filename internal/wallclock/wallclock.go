// SPDX-License-Identifier: MIT

// Package wallclock defines a jump of the clock, for code that stores a time of day or receives one from another
// machine.
//
// People, NTP and virtual machines set clocks: by a second, by an hour, by a month.
//
//   - What only needs to know how much time has passed uses the monotonic clock, and does not
//     need this package.
//   - A remembered time that lies up to Slack ahead of the clock comes again soon. Wait for
//     it, so that nothing happens twice.
//   - One that lies further ahead was read from a clock that was wrong. Nobody can wait for
//     it: forget it, and go on from the present time.
//   - Clocks of two machines may differ by Slack. What one machine dates and another compares,
//     such as the end of a token, is not refused for less.
package wallclock

import "time"

// Slack is how far a clock may be set back, or be behind that of another machine, before
// that is a jump.
const Slack = 30 * time.Second

// Wrong reports whether a time that was the present when it was remembered lies so far ahead
// of now that the clock was wrong then. It ignores monotonic readings, by which Sub would never
// see a clock being set.
func Wrong(remembered, now time.Time) bool { return remembered.Round(0).Sub(now) > Slack }

// Virtual reports whether the caller runs in a bubble of testing/synctest. Only there does time.Now
// have no monotonic reading before the year 2157; the date alone could be that of a wrong clock.
func Virtual() bool {
	now := time.Now()
	return now == now.Round(0) && now.Year() < 2157 // not Equal, which ignores the monotonic reading
}
