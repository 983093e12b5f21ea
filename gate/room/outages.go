// SPDX-License-Identifier: MIT

package room

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/wallclock"
)

const (
	// returnTime bounds how long a period waits after an outage for players who have to log in again.
	returnTime = time.Minute
	// briefOutage is the length from which an outage also delays the return of a player who was absent before.
	briefOutage = 15 * time.Second
	// maxOutages bounds a stored list.
	maxOutages = 64
)

// An outage is a time in which players may have been unable to play.
type outage struct {
	Start, End time.Time
	// Length is less than the time from Start to End if outages were joined.
	Length time.Duration
	// Takeover marks the time in which no watchdog ran. Other nodes may have served.
	Takeover bool `orm:"-"`
}

func outageOf(start, end time.Time) outage {
	return outage{Start: start, End: end, Length: end.Sub(start)}
}

// outages are in the order of their ends, and do not overlap.
type outages []outage

// with returns the list with an outage that ends last. Above maxOutages, it joins the
// two oldest, which keeps their total length.
func (list outages) with(start, end time.Time) outages {
	list = slices.Clone(list)
	for len(list) > 0 && !list[len(list)-1].End.Before(start) {
		last := list[len(list)-1]
		start, end, list = earlier(start, last.Start), later(end, last.End), list[:len(list)-1]
	}
	if start.Before(end) { // or else the clock was set back
		list = append(list, outageOf(start, end))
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
	for len(list) > 0 && wallclock.Wrong(list.lastEnd(), now) {
		list = list[:len(list)-1]
	}
	return list
}

func (list outages) lastEnd() time.Time {
	if len(list) == 0 {
		return time.Time{}
	}
	return list[len(list)-1].End
}

// and returns the outages of both lists in the order of their starts. They can overlap.
func (list outages) and(other outages) outages {
	if len(other) == 0 {
		return list
	}
	both := slices.Concat(list, other)
	slices.SortFunc(both, func(a, b outage) int { return a.Start.Compare(b.Start) })
	return both
}

// end returns the end of a period that the outages within it have extended. After an outage, the period stands still
// until the time that returned reports, but that wait never extends it beyond returnTime. returned may be nil.
func (list outages) end(start time.Time, length time.Duration, returned func(outage) time.Time) time.Time {
	end, counted := start.Add(length), start
	for _, o := range list {
		if !o.End.After(start) || !o.Start.Before(end) {
			continue
		}
		resumed := later(o.End, counted)
		end = end.Add(min(o.Length, resumed.Sub(counted)))
		var wait time.Duration
		if returned != nil {
			wait = max(0, min(returned(o).Sub(resumed), o.End.Add(returnTime).Sub(end)))
		}
		end = end.Add(wait)
		if joined := o.Length < o.End.Sub(o.Start); !joined {
			counted = resumed.Add(wait)
		}
	}
	return end
}
