// SPDX-License-Identifier: MIT

package core

// place is the storage location of an ID: the key ik in ints or, if ints is nil, the key nk in
// State.named.
type place struct {
	ints *table[intKey, claim]
	ik   intKey
	nk   nameKey
	s    *State
	id   ID
	tag  int
}

// place resolves id. If create is true, as for a claim, it interns an unknown kind.
func (s *State) place(space Space, id ID, create bool) (place, Code) {
	if id.Kind == "" || len(id.Kind) > maxNameBytes || len(id.Name) > maxNameBytes || (id.Name != "" && id.Key != 0) {
		return place{}, CodeInvalid
	}
	if space == SpaceSlot && (id.Name != "" || id.Key < 0) {
		return place{}, CodeInvalid
	}
	kind, ok := s.kinds.Load().number[id.Kind]
	if !ok {
		if !create {
			return place{}, CodeAbsent
		}
		if kind, ok = s.intern(id.Kind); !ok {
			return place{}, CodeExhausted
		}
	}
	p := place{s: s, id: id}
	switch {
	case space == SpaceSlot:
		p.ints, p.tag = s.slots, tagSlot
	case id.Name == "":
		p.ints, p.tag = s.actors, tagActor
	default:
		p.tag = tagNamed
		p.nk = nameKey{kind, id.Name}
		return p, CodeOK
	}
	p.ik = intKey{kind, id.Key}
	return p, CodeOK
}

func (p *place) get() (claim, bool) {
	if p.ints != nil {
		return get(p.ints, p.ik)
	}
	return get(p.s.named, p.nk)
}

func (p *place) put(c claim) {
	if p.ints != nil {
		put(p.ints, p.ik, c)
	} else {
		put(p.s.named, p.nk, c)
	}
}

func (p *place) remove() {
	if p.ints != nil {
		remove(p.ints, p.ik)
	} else {
		remove(p.s.named, p.nk)
	}
}

func (p *place) spentKey() spentKey {
	if p.ints != nil {
		return spentKey{p.tag, p.ik.kind, p.ik.key, ""}
	}
	return spentKey{p.tag, p.nk.kind, 0, p.nk.name}
}

func (p *place) emit(claimed bool, c claim, node string) {
	t := ChangeReleased
	switch {
	case claimed && p.tag == tagSlot:
		t = ChangeSlotClaimed
	case claimed:
		t = ChangeClaimed
	case p.tag == tagSlot:
		t = ChangeSlotReleased
	}
	p.s.emit(Change{Type: t, ID: p.id, Session: c.session, Epoch: c.epoch, Node: node})
}

func all(n int, code Code) Result {
	res := Result{Code: code, Items: make([]Outcome, n)}
	for i := range res.Items {
		res.Items[i].Code = code
	}
	return res
}

func (s *State) claimBatch(c ClaimBatch) Result {
	by, code := s.acting(c.Session, true)
	if code != CodeOK {
		return all(len(c.IDs), code)
	}
	res := Result{Value: s.disturbed.Load(), Items: make([]Outcome, len(c.IDs))}
	for i, id := range c.IDs {
		p, code := s.place(c.Space, id, true)
		if code != CodeOK {
			res.Items[i].Code = code
			continue
		}
		res.Items[i] = p.claim(by)
	}
	return res
}

// claim implements R2.
func (p *place) claim(by *Session) Outcome {
	s := p.s
	old, ok := p.get()
	if ok {
		owner := s.session(old.session)
		switch {
		case old.session == by.Epoch:
			return Outcome{Epoch: old.epoch, Session: by.Epoch}
		case owner.Alive():
			return Outcome{Code: CodeOwned, Epoch: old.epoch, Session: old.session, Node: owner.Node}
		case old.epoch == s.index:
			return Outcome{Code: CodeRetry} // I1: this epoch was already issued
		}
	} else if _, spent := s.spent[p.spentKey()]; spent {
		return Outcome{Code: CodeRetry} // I1
	}
	next := claim{session: by.Epoch, epoch: s.index}
	if ablateEntityEpoch {
		next.epoch = old.epoch + 1
	}
	s.own(by.Epoch)
	p.put(next)
	s.disown(old.session)
	p.emit(true, next, by.Node)
	return Outcome{Epoch: next.epoch, Session: by.Epoch}
}

// holds checks that by owns the ID under epoch (R4). On failure the outcome describes the owner.
func (p *place) holds(by *Session, epoch uint64) (claim, Outcome) {
	cur, ok := p.get()
	owner := p.s.session(cur.session)
	switch {
	case !ok || !owner.Alive():
		return cur, Outcome{Code: CodeAbsent}
	case cur.session != by.Epoch || cur.epoch != epoch:
		return cur, Outcome{Code: CodeStale, Epoch: cur.epoch, Session: cur.session, Node: owner.Node}
	}
	return cur, Outcome{}
}

func (s *State) releaseBatch(c ReleaseBatch) Result {
	by, code := s.acting(c.Session, false)
	if code != CodeOK {
		return all(len(c.Items), code)
	}
	res := Result{Items: make([]Outcome, len(c.Items))}
	for i, it := range c.Items {
		p, code := s.place(c.Space, it.ID, false)
		if code != CodeOK {
			res.Items[i].Code = code
			continue
		}
		res.Items[i] = p.release(by, it.Epoch)
	}
	return res
}

func (p *place) release(by *Session, epoch uint64) Outcome {
	cur, out := p.holds(by, epoch)
	if out.Code != CodeOK {
		return out
	}
	if cur.epoch == p.s.index {
		p.s.spent[p.spentKey()] = struct{}{}
	}
	p.remove()
	p.s.disown(by.Epoch)
	p.emit(false, cur, by.Node)
	return Outcome{Epoch: cur.epoch}
}

func (s *State) transferBatch(c TransferBatch) Result {
	by, code := s.acting(c.Session, false)
	if code != CodeOK {
		return all(len(c.Items), code)
	}
	to, code := s.acting(c.To, true)
	if code != CodeOK {
		return all(len(c.Items), CodeTargetDead)
	}
	res := Result{Items: make([]Outcome, len(c.Items))}
	for i, it := range c.Items {
		p, code := s.place(c.Space, it.ID, false)
		if code != CodeOK {
			res.Items[i].Code = code
			continue
		}
		res.Items[i] = p.transfer(by, to, it.Epoch)
	}
	return res
}

// transfer implements R4. A retry of a completed transfer gets CodeStale with Session == to.Epoch.
func (p *place) transfer(by, to *Session, epoch uint64) Outcome {
	cur, out := p.holds(by, epoch)
	switch {
	case out.Code != CodeOK:
		return out
	case by == to:
		return Outcome{Epoch: cur.epoch, Session: to.Epoch, Node: to.Node}
	case cur.epoch == p.s.index:
		return Outcome{Code: CodeRetry} // I1
	}
	next := claim{session: to.Epoch, epoch: p.s.index}
	if ablateTransferEpoch {
		next.epoch = cur.epoch
	}
	p.s.own(to.Epoch)
	p.put(next)
	p.s.disown(by.Epoch)
	p.emit(true, next, to.Node)
	return Outcome{Epoch: next.epoch, Session: to.Epoch, Node: to.Node}
}
