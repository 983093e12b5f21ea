// SPDX-License-Identifier: MIT

package memlimit

// A scale turns the percentages of the thresholds into bytes.
type scale struct {
	budget int64
	// fixed is the memory that neither unloading nor the departure of players can free, such as tables and maps.
	fixed int64
}

// room returns the memory for players. If the fixed memory nearly fills the budget, they get a part of the reserve.
func (s scale) room() int64 { return max(s.budget-s.fixed, s.budget/16) }

// at returns the live memory at which a percentage of the room is used.
func (s scale) at(percent int64) int64 { return s.fixed + s.room()/100*percent }

const (
	// maxPerHolder is the most memory that an actor, a session or a loaded document is assumed to hold. The excess
	// of larger ones counts as fixed, which raises the thresholds.
	maxPerHolder = 2 << 20
	// maxInferred bounds that effect. It is the percentage of the budget up to which the estimate can rise after the start.
	maxInferred = 85
	// An unexplained growth of 1/stepDivisor of the budget between two collections counts as fixed.
	stepDivisor = 8
)

// A census counts the holders of the memory that is not fixed.
type census struct {
	holders int64 // see Unloader.Holders
	loads   int64 // of documents, since the start
}

// fixedEstimate infers the fixed memory, because the runtime cannot attribute its heap. The fixed memory is the live
// memory at the start of the server, and later growth that the holders cannot explain.
type fixedEstimate struct {
	bytes int64

	last     reading // of the previous check
	previous census
	// arrivals counts new holders and loads, since the check before the last collection.
	arrivals int64
	// Before the last step, stepHolders had perHolder bytes each. If the step was temporary, as in an outage of the
	// database, these values take it out of the estimate again.
	stepHolders, perHolder int64
}

// reset counts all live memory as fixed.
func (e *fixedEstimate) reset(m reading) {
	*e = fixedEstimate{bytes: m.needed(), last: m, previous: e.previous}
}

// update is called for each reading.
func (e *fixedEstimate) update(budget int64, m reading, now census) {
	arrived := max(now.holders-e.previous.holders, now.loads-e.previous.loads)
	e.arrivals += arrived
	if m.collections != e.last.collections {
		e.infer(budget, m, max(now.holders, e.previous.holders))
		e.arrivals = arrived // the collection may have missed them
	}
	e.last, e.previous = m, now
}

func (e *fixedEstimate) infer(budget int64, m reading, holders int64) {
	least := m.needed() - holders*maxPerHolder
	step := m.live - e.last.live - e.arrivals*maxPerHolder
	if step > budget/stepDivisor {
		least = max(least, e.bytes+step)
		e.stepHolders = holders
		e.perHolder = max(e.last.needed()-e.bytes, 0) / max(holders, 1)
	}
	e.bytes = max(e.bytes, min(least, budget/100*maxInferred))
	most := m.needed() - min(holders, e.stepHolders)*e.perHolder
	e.bytes = min(e.bytes, max(most, 0))
}
