// SPDX-License-Identifier: MIT

package core

func (s *State) acquireLease(c AcquireLease) Result {
	by, code := s.acting(c.Session, true)
	validName := c.Name != "" && len(c.Name) <= maxNameBytes
	validTTL := c.TTL == 0 || (c.TTL >= minTTL && c.TTL <= maxTTL)
	switch {
	case code != CodeOK:
		return no(code)
	case !validName || !validTTL:
		return no(CodeInvalid)
	}
	old, ok := get(s.leases, textKey(c.Name))
	if ok {
		owner := s.session(old.session)
		switch {
		case old.session == by.Epoch:
			return yes(old.epoch) // a retry
		case owner.Alive():
			return Result{Code: CodeOwned, Epoch: old.epoch, Session: old.session, Node: owner.Node}
		case old.epoch == s.index:
			return no(CodeRetry) // I1
		}
	} else if _, spent := s.spent[leaseSpent(c.Name)]; spent {
		return no(CodeRetry) // I1
	}
	l := lease{session: by.Epoch, epoch: s.index, ttl: c.TTL}
	s.own(by.Epoch)
	put(s.leases, textKey(c.Name), l)
	s.disown(old.session)
	s.emit(Change{Type: ChangeLease, Key: c.Name, Session: by.Epoch, Epoch: l.epoch, Node: by.Node})
	s.touchLease(c.Name, old, true) // the Grantor forgets a dead session's timer
	s.touchLease(c.Name, l, false)
	return yes(l.epoch)
}

func leaseSpent(name string) spentKey { return spentKey{table: tagLease, name: name} }

func (s *State) touchLease(name string, l lease, gone bool) {
	if l.ttl > 0 {
		s.touched = append(s.touched, Touch{Lease: name, Epoch: l.epoch, Seq: l.seq, TTL: l.ttl, Gone: gone})
	}
}

// heldLease checks that session holds the lease under epoch (R4).
func (s *State) heldLease(session uint64, name string, epoch uint64) (lease, Result) {
	by, code := s.acting(session, false)
	if code != CodeOK {
		return lease{}, no(code)
	}
	l, ok := get(s.leases, textKey(name))
	owner := s.session(l.session)
	switch {
	case !ok || !owner.Alive():
		return l, no(CodeAbsent)
	case l.session != by.Epoch || l.epoch != epoch:
		return l, Result{Code: CodeStale, Epoch: l.epoch, Session: l.session, Node: owner.Node}
	}
	return l, Result{}
}

func (s *State) renewLease(c RenewLease) Result {
	l, res := s.heldLease(c.Session, c.Name, c.Epoch)
	if res.Code != CodeOK {
		return res
	}
	if c.Seq > l.seq {
		l.seq = c.Seq
		put(s.leases, textKey(c.Name), l)
		s.touchLease(c.Name, l, false)
	}
	return yes(l.epoch)
}

func (s *State) releaseLease(c ReleaseLease) Result {
	l, res := s.heldLease(c.Session, c.Name, c.Epoch)
	if res.Code != CodeOK {
		return res
	}
	s.dropLease(c.Name, l)
	return yes(l.epoch)
}

func (s *State) expireLease(c ExpireLease, term uint64) Result {
	l, ok := get(s.leases, textKey(c.Name))
	switch {
	case !ok || l.epoch != c.Epoch || l.ttl == 0:
		return no(CodeIgnored)
	case l.seq != c.SeenSeq && !ablateExpireCAS:
		return no(CodeIgnored)
	case c.LeaderTerm != term && !ablateExpireTerm:
		return no(CodeIgnored)
	}
	s.dropLease(c.Name, l)
	return yes(l.epoch)
}

func (s *State) dropLease(name string, l lease) {
	if l.epoch == s.index {
		s.spent[leaseSpent(name)] = struct{}{}
	}
	remove(s.leases, textKey(name))
	s.disown(l.session)
	s.emit(Change{Type: ChangeLeaseGone, Key: name, Session: l.session, Epoch: l.epoch})
	s.touchLease(name, l, true)
}
