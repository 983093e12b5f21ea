// SPDX-License-Identifier: MIT

package core

// A worker number is a small number inside generated IDs, leased to one session at a time. Its mark
// is the time up to which IDs may have been generated with it.
//
// A recovery (NewGeneration) may lose the newest leases and marks, which could cause duplicate IDs.
// So a pool is split into two halves. Even generations prefer one half and odd generations the
// other, and use the other half only if their own is exhausted. A number that the lost log leased
// is therefore unlikely to be leased again soon. In addition, a recovery raises the minimum mark of
// the lost generation's half above all IDs generated so far. In a pool that is too small to split,
// it does so for all numbers.

// minSplitPool is the smallest pool with halves.
const minSplitPool = 8

// halfOf returns the half that a number belongs to.
func halfOf(number, limit uint32) int {
	if number >= limit/2 {
		return 1
	}
	return 0
}

// NewGeneration starts a new generation after a lost quorum. It bypasses the log, so only the
// offline recovery may call it, before the node serves again. idFloor must be later than the time
// in every ID of the lost generation, in the unit of the marks.
func (s *State) NewGeneration(idFloor int64) {
	lost := s.generation.Load() % 2
	s.idFloor[lost] = max(s.idFloor[lost], idFloor)
	s.generation.Add(1)
	if s.cluster != (ClusterID{}) {
		s.cluster = s.cluster.Successor()
	}
}

// floorOf returns the minimum mark of a number.
func (s *State) floorOf(number, limit uint32) int64 {
	if limit < minSplitPool {
		return max(s.idFloor[0], s.idFloor[1])
	}
	return s.idFloor[halfOf(number, limit)]
}

func (s *State) acquireWorker(c AcquireWorker) Result {
	by, code := s.acting(c.Session, true)
	switch {
	case code != CodeOK:
		return no(code)
	case c.Pool == "" || len(c.Pool) > maxNameBytes || c.Limit == 0 || c.Limit > maxWorkers:
		return no(CodeInvalid)
	}
	ours := int(s.generation.Load() % 2)
	best, found := uint32(0), false
	var bestMark int64
	bestOther := false
	for n := range c.Limit {
		w, ok := get(s.workers, workerKey{c.Pool, n})
		if ok && w.session == by.Epoch {
			return workerResult(n, w) // a retry
		}
		inUse := ok && s.alive(w.session)
		leasedAtThisIndex := ok && w.epoch == s.index // I1
		if inUse || leasedAtThisIndex {
			continue
		}
		other := c.Limit >= minSplitPool && halfOf(n, c.Limit) != ours
		mark := int64(fresh)
		if ok {
			mark = w.mark
		}
		// Prefer this generation's half, and within a half the oldest mark. An unused number is
		// best.
		betterHalf := bestOther && !other
		olderInSameHalf := bestOther == other && mark < bestMark
		if !found || betterHalf || olderInSameHalf {
			best, found, bestMark, bestOther = n, true, mark, other
		}
	}
	if !found {
		return no(CodeExhausted)
	}
	k := workerKey{c.Pool, best}
	old, _ := get(s.workers, k)
	w := worker{session: by.Epoch, epoch: s.index, mark: max(old.mark, s.floorOf(best, c.Limit))}
	s.own(by.Epoch)
	put(s.workers, k, w)
	s.disown(old.session)
	s.emit(Change{Type: ChangeWorker, Key: c.Pool, Session: by.Epoch, Epoch: w.epoch, Node: by.Node})
	return workerResult(best, w)
}

const fresh = -1 << 63 // mark of a number that was never used

func workerResult(n uint32, w worker) Result {
	r := yes(w.epoch)
	r.Value, r.Mark = uint64(n), w.mark
	return r
}

func (s *State) markWorker(c MarkWorker) Result {
	by, code := s.acting(c.Session, false)
	if code != CodeOK {
		return no(code)
	}
	k := workerKey{c.Pool, c.Number}
	w, ok := get(s.workers, k)
	switch {
	case !ok:
		return no(CodeAbsent)
	case w.session != by.Epoch || w.epoch != c.Epoch:
		return no(CodeStale)
	}
	w.mark = max(w.mark, c.Mark)
	if c.Release {
		w.session = 0
	}
	put(s.workers, k, w)
	if c.Release {
		s.disown(by.Epoch)
	}
	return workerResult(c.Number, w)
}
