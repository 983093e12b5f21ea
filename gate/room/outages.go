// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// returnTime is the least time that a period lasts after an outage, unless the period is shorter.
	// Clients need some of it to log in again.
	returnTime = time.Minute
	// maxOutages bounds the watchdog's document, which is written once a minute.
	maxOutages = 64
	// maxClockSkew is how far a stored time may lie in the future before it is corrected.
	maxClockSkew = 10 * time.Second
)

// An outage is a time in which players may have been unable to play.
type outage struct {
	Start, End time.Time
	// Length is less than the time from Start to End if outages were joined.
	Length time.Duration
}

// outages are in the order of their ends, and do not overlap.
type outages []outage

// with returns the list with an outage that ends after all others. Above maxOutages, it joins the
// two oldest, which keeps their total length.
func (list outages) with(start, end time.Time) outages {
	list = slices.Clone(list)
	for len(list) > 0 && !list[len(list)-1].End.Before(start) {
		last := list[len(list)-1]
		start, list = earlier(start, last.Start), list[:len(list)-1]
	}
	if start.Before(end) { // or else the clock was set back
		list = append(list, outage{Start: start, End: end, Length: end.Sub(start)})
	}
	if len(list) > maxOutages {
		list[1].Start = list[0].Start
		list[1].Length += list[0].Length
		list = list[1:]
	}
	return list
}

// until returns the list without the outages that end after now. A clock that was ahead has recorded them.
func (list outages) until(now time.Time) outages {
	for len(list) > 0 && list[len(list)-1].End.After(now.Add(maxClockSkew)) {
		list = list[:len(list)-1]
	}
	return list
}

// end returns the end of a period that the outages within it have extended.
func (list outages) end(start time.Time, length time.Duration) time.Time {
	end := start.Add(length)
	for _, o := range list {
		if o.End.After(start) && o.Start.Before(end) {
			end = end.Add(min(o.Length, o.End.Sub(start)))
			end = later(end, o.End.Add(min(length, returnTime)))
		}
	}
	return end
}

// A serviceClock decides whether a period has passed, not counting outages. It asks the watchdog
// only when the period has passed by the wall clock. Use it on the turn of its actor.
type serviceClock struct {
	actor *troupe.Actor
	// answered runs on the actor's turn after the watchdog has responded.
	answered func(ctx context.Context)

	outages outages
	// knownUntil is the time of the last successful query. availableUntil is the watchdog's last
	// successful check before that.
	knownUntil, availableUntil time.Time

	asking bool
	asked  time.Time
}

func (c *serviceClock) end(start time.Time, length time.Duration) time.Time {
	return c.outages.until(time.Now()).end(start, length)
}

// passed reports whether a period is over. It does not wait for the watchdog's next check, so it can
// miss an outage that has begun in the last watchEvery.
func (c *serviceClock) passed(start time.Time, length time.Duration) bool {
	return c.reached(c.end(start, length), c.knownUntil)
}

// passedWhileAvailable is passed, but waits until the watchdog has checked the database after the period.
func (c *serviceClock) passedWhileAvailable(start time.Time, length time.Duration) bool {
	return c.reached(c.end(start, length), c.availableUntil)
}

func (c *serviceClock) reached(end, confirmed time.Time) bool {
	now := time.Now()
	if now.Before(end) {
		return false
	}
	if !confirmed.Before(end) {
		return true
	}
	askedRecently := !c.asked.Before(end) && now.Sub(c.asked) < maintainEvery/2
	if !askedRecently {
		c.ask()
	}
	return false
}

// ask queries the watchdog off the turn. While it does not respond, no period passes.
func (c *serviceClock) ask() {
	if c.asking {
		return
	}
	node, asked := c.actor.Node(), time.Now()
	err := troupe.Go(c.actor, func(ctx context.Context) (report outageReport, err error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		err = node.Call(ctx, troupe.ID(watchdogKind, 0), "Outages", &report)
		return report, err
	}, func(report outageReport, err error) {
		c.asking = false
		if err != nil { // the next check asks again
			return
		}
		c.learn(report, asked)
		_ = c.actor.Do(c.answered) // or else the next instance asks
	})
	c.asking, c.asked = err == nil, asked
}

// learn records the watchdog's report. A time counts as reached only if both clocks have reached it,
// so one node whose clock is ahead ends no period.
func (c *serviceClock) learn(report outageReport, asked time.Time) {
	c.outages, c.knownUntil, c.availableUntil = report.Outages, earlier(asked, report.Now), earlier(asked, report.Checked)
}
