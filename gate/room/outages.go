// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
)

const (
	// returnTime is the least time that a period lasts after an outage, unless the period is shorter.
	// Clients need some of it to log in again.
	returnTime = time.Minute
	// maxOutages bounds the watchdog's document, which is written once a minute.
	maxOutages = 64
)

// An outage is a time in which players may have been unable to play.
type outage struct {
	End    time.Time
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
		start, list = earlier(start, last.End.Add(-last.Length)), list[:len(list)-1]
	}
	if start.Before(end) { // or else the clock was set back
		list = append(list, outage{End: end, Length: end.Sub(start)})
	}
	if len(list) > maxOutages {
		list[1].Length += list[0].Length
		list = list[1:]
	}
	return list
}

// end returns the end of a period that the outages within it have extended.
func (list outages) end(start time.Time, length time.Duration) time.Time {
	end := start.Add(length)
	for _, o := range list {
		within := o.End.After(start) && o.End.Add(-o.Length).Before(end)
		if within {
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
	// knownUntil is when the last successful query was sent. availableUntil is the watchdog's last
	// successful check before that.
	knownUntil, availableUntil time.Time

	asking bool
	asked  time.Time
}

func (c *serviceClock) end(start time.Time, length time.Duration) time.Time {
	return c.outages.end(start, length)
}

// passed reports whether a period is over. It does not wait for the watchdog's next check, so it can
// miss an outage that has begun in the last watchEvery.
func (c *serviceClock) passed(start time.Time, length time.Duration) bool {
	return !c.isAhead(start, length) && c.reached(c.end(start, length), c.knownUntil)
}

// passedWhileAvailable is passed, but waits until the watchdog has checked the database after the period.
func (c *serviceClock) passedWhileAvailable(start time.Time, length time.Duration) bool {
	return !c.isAhead(start, length) && c.reached(c.end(start, length), c.availableUntil)
}

// isAhead reports whether a period is still running by the time of the other nodes. A period whose start
// is in their future was begun by this node's wrong clock, so that clock can end it.
func (c *serviceClock) isAhead(start time.Time, length time.Duration) bool {
	now := clustertime.Of(c.actor).Due()
	return !start.After(now.Add(clustertime.Tolerance)) && now.Before(c.end(start, length))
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
		c.outages, c.knownUntil, c.availableUntil = report.Outages, asked, asked.Add(-report.SinceCheck)
		_ = c.actor.Do(c.answered) // or else the next instance asks
	})
	c.asking, c.asked = err == nil, asked
}
