// SPDX-License-Identifier: MIT

package core

// Worker numbers: small numbers inside ids, each leased to one session at a time.
// The mark of a number is the time up to which ids may have been minted with it.
//
// A recovery (NewGeneration) may have lost the newest leases and marks. So the
// numbers of a pool come in two halves. A generation leases from the one and, only
// when all of that are held, from the other; the next generation the other way
// round. What a lost log gave away is then not given away again soon. Numbers of
// the half that was in use, and those of pools too small for halves, also get a
// mark beyond everything that was minted before: their ids begin a little later.

// minSplitPool is the smallest pool with halves.
const minSplitPool = 8

// halfOf returns the half that a number belongs to.
func halfOf(number, limit uint32) int {
	if number >= limit/2 {
		return 1
	}
	return 0
}

// NewGeneration begins what follows a lost quorum, outside the log: only the
// offline recovery may call it, before the node serves again. No id of the lost
// generation carries a time, in the unit of the marks, of idFloor or later.
func (s *State) NewGeneration(idFloor int64) {
	lost := s.generation.Load() % 2
	s.idFloor[lost] = max(s.idFloor[lost], idFloor)
	s.generation.Add(1)
	if s.cluster != (ClusterID{}) {
		s.cluster = s.cluster.Successor()
	}
}

// floorOf is the least mark of a number.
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
		if ok && (s.alive(w.session) || w.epoch == s.index) {
			continue
		}
		other := c.Limit >= minSplitPool && halfOf(n, c.Limit) != ours
		mark := int64(fresh)
		if ok {
			mark = w.mark
		}
		// A number that rested longest is the safest; a fresh one is best.
		if !found || bestOther && !other || bestOther == other && mark < bestMark {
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
