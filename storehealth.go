// SPDX-License-Identifier: MIT

// Store health: a node whose database is down freezes its persistent actors, and later moves
// them to nodes that can save.

package troupe

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/internal/metastore/core"
)

// Saver is implemented by a service that persists the state of actors, such as *orm.DB. The
// node monitors every Saver that was passed to Provide before Start. Any goroutine may call the
// methods. If a method panics, the node keeps its actors as if saving worked, but does not
// report to other nodes that it can save.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
type Saver interface {
	// CannotSaveSince returns the time since which pending saves have been failing, or zero
	// while saving works. It must not block.
	CannotSaveSince() time.Time
	// CheckSave checks that the database accepts writes. It may block until ctx ends.
	CheckSave(ctx context.Context) error
}

// A node that cannot save, while others can, must not keep its actors for ever:
//
//	cannot save ──> frozen: actors with an Attachment handle nothing, so that nothing
//	   │            more is acknowledged that may be lost
//	   │ UnsavedLimit, and another node says that it can save
//	   ▼
//	given up: the instances are dropped as after a crash, the claims move to nodes
//	that can save, and this node hosts their kinds no more until it can save
//
// While no other node can save either, the actors stay, with what they have in
// memory. A node asks the others by a key in the log, "unsaved/<node>", which each
// that can save answers with "saves/<itself>/<node>" and the same value. By that key the
// next owners know, too, that writes of the last one may still be under way
// (Actor.Undisturbed).
const (
	saversEvery    = 500 * time.Millisecond
	askSaveTimeout = 2 * time.Second
)

// saverWatch is the part of a node that looks after its savers. It belongs to
// runSavers.
type saverWatch struct {
	cl      *cluster
	savers  []Saver
	h       *handOff
	since   time.Time      // zero: saving works
	unhosts map[*kind]bool // not hosted because of that; true: as everybody knows
	asked   time.Time      // when the others were, in this trouble
	warned  bool
}

// runSavers ends with the cluster, or when the node drains.
func (cl *cluster) runSavers() {
	s := &saverWatch{cl: cl, h: newHandOff(cl)}
	for _, v := range *cl.node.services.Load() {
		if saver, ok := v.(Saver); ok {
			s.savers = append(s.savers, saver)
		}
	}
	if len(s.savers) == 0 {
		return
	}
	cl.wg.Go(func() { s.h.run(cl.ctx) })
	tick := time.NewTicker(saversEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-cl.ctx.Done():
			return
		}
		if cl.draining.Load() {
			s.thaw() // what can be done is to try
			return
		}
		s.look()
	}
}

func (s *saverWatch) look() {
	var since time.Time
	for _, saver := range s.savers {
		var t time.Time
		s.cl.node.guard("Saver.CannotSaveSince", func() { t = saver.CannotSaveSince() })
		if !t.IsZero() && (since.IsZero() || t.Before(since)) {
			since = t
		}
	}
	was := s.since
	s.since = since
	switch {
	case since.IsZero() && !was.IsZero():
		s.cl.log.Info("troupe: actors can be saved again")
		s.thaw()
		s.host()
	case since.IsZero():
		s.host() // again, if it could not be told
		s.answer()
	default:
		if was.IsZero() {
			s.warned, s.asked = false, time.Time{}
			s.cl.log.Error("troupe: cannot save actors, pausing message handling")
		}
		s.freeze()
		if limit := s.cl.cfg.UnsavedLimit; limit > 0 && time.Since(since) >= limit {
			s.giveUp()
		}
	}
}

// eachOwned calls f on the turn of every cell that is owned here.
func (s *saverWatch) eachOwned(k *kind, f func(c *cell)) {
	k.registry.each(func(c *cell) {
		if c.where.Load() == whereHere {
			c.pushSystem(f)
		}
	})
}

func (s *saverWatch) freeze() {
	s.cl.frozen.Store(true)
	for _, k := range s.cl.node.sortedKinds() {
		if k.clustered {
			if s.cl.node.transactions.anyInDoubt(k) { // it cannot run freeze
				k.unsaved.Store(true)
			}
			s.eachOwned(k, (*cell).freeze)
		}
	}
}

func (s *saverWatch) thaw() {
	s.cl.frozen.Store(false)
	for _, k := range s.cl.node.sortedKinds() {
		if k.clustered && k.unsaved.Swap(false) {
			s.eachOwned(k, (*cell).passedGate)
		}
	}
}

// freeze keeps an actor that has something to save from handling messages, in
// the way of a lease in doubt. It may be called again, and late, by an actor that was
// busy: thaw sees what is noted here, or is seen here.
func (c *cell) freeze() {
	x := c.extra()
	if c.state == stateActive && c.owned() && x.moving == nil && len(x.attachments) > 0 {
		c.kind.unsaved.Store(true)
		if !c.kind.node.cluster.frozen.Load() {
			return
		}
		c.state = waitsGate
	}
}

// giveUp moves the actors that cannot be saved to nodes that can.
func (s *saverWatch) giveUp() {
	cl := s.cl
	ctx, cancel := context.WithTimeout(cl.ctx, askSaveTimeout)
	defer cancel()
	key, value := core.UnsavedPrefix+cl.node.name, strconv.FormatInt(s.since.UnixNano(), 10)
	if !s.put(ctx, key, value) {
		return
	}
	if s.asked.IsZero() {
		s.asked = time.Now()
	}
	able := make(map[string]bool)
	members := cl.view.Load().members
	for _, m := range members {
		if kv, ok := cl.meta.Get("saves/" + m.Name + "/" + cl.node.name); ok && string(kv.Value) == value {
			able[m.Name] = true
		}
	}
	if len(able) < len(members)-1 && time.Since(s.asked) < askSaveTimeout {
		return // not all to the one that was first to answer
	}
	for _, k := range cl.node.sortedKinds() {
		hosts := s.ableHosts(k, able)
		known, ours := s.unhosts[k]
		if len(hosts) == 0 || (k.hosted.Load() || ours && !known) && !s.unhost(ctx, k, key, value) {
			continue
		}
		s.moveAway(k, hosts)
		cl.node.transactions.abandon(k)
	}
}

// put writes a key of this session, and reports whether it has that value.
func (s *saverWatch) put(ctx context.Context, key, value string) bool {
	if kv, ok := s.cl.meta.Get(key); ok && string(kv.Value) == value {
		return true
	}
	return s.write(ctx, key, value)
}

func (s *saverWatch) write(ctx context.Context, key, value string) bool {
	_, err := s.cl.session.Load().Put(ctx, key, []byte(value), true)
	return err == nil
}

// unhost lets no more actors of a kind come here. Then it writes the key once more, which
// has to be newer than the claims that are given away.
func (s *saverWatch) unhost(ctx context.Context, k *kind, key, value string) bool {
	k.hosted.Store(false)
	if s.unhosts == nil {
		s.unhosts = make(map[*kind]bool)
	}
	s.unhosts[k] = s.cl.tell(ctx, nil) == nil && s.write(ctx, key, value)
	return s.unhosts[k]
}

func (s *saverWatch) ableHosts(k *kind, able map[string]bool) []Host {
	if !k.unsaved.Load() {
		return nil
	}
	var hosts []Host
	for _, h := range s.cl.view.Load().hosts[k.name] {
		if able[h.Node] {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

func (s *saverWatch) moveAway(k *kind, hosts []Host) {
	cl := s.cl
	if !s.warned {
		s.warned = true
		cl.log.Error("troupe: moving actors to nodes that can save, unsaved changes are lost", "since", s.since)
	}
	session := cl.view.Load().session
	k.registry.each(func(c *cell) {
		if c.where.Load() != whereHere {
			return
		}
		target := session[hosts[PlaceHash(c.ref(), hosts, -1)].Node]
		if s.h.begin(c, target) && !c.pushSystem(func(c *cell) { c.giveUpUnsaved(s.h, target) }) {
			s.h.done(c)
		}
	})
}

// giveUpUnsaved drops the instance and moves the claim. An actor that is not frozen
// leaves in good order.
func (c *cell) giveUpUnsaved(h *handOff, target uint64) {
	if c.state != waitsGate || c.actor == nil || !c.owned() || c.leaseOver() {
		c.beginHandOff(h, target)
		return
	}
	c.endActivation()
	c.tellWatchers(ErrFenced)
	h.arrive(c, target)
}

// host takes the kinds back that were not hosted because they could not be saved.
func (s *saverWatch) host() {
	if len(s.unhosts) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(s.cl.ctx, askSaveTimeout)
	defer cancel()
	for k := range s.unhosts {
		k.hosted.Store(true)
	}
	if s.cl.tell(ctx, nil) != nil {
		return
	}
	err := s.cl.session.Load().Delete(ctx, core.UnsavedPrefix+s.cl.node.name, 0)
	if err == nil || errors.Is(err, metastore.ErrAbsent) { // by an earlier try, whose answer was lost
		s.unhosts = nil
	}
}

// answer tells nodes that cannot save that this one can.
func (s *saverWatch) answer() {
	const prefix = core.UnsavedPrefix
	for _, kv := range s.cl.meta.List(prefix) {
		node := kv.Key[len(prefix):]
		key := "saves/" + s.cl.node.name + "/" + node
		if old, ok := s.cl.meta.Get(key); node == s.cl.node.name || ok && string(old.Value) == string(kv.Value) {
			continue
		}
		ctx, cancel := context.WithTimeout(s.cl.ctx, askSaveTimeout)
		ok := true
		for _, saver := range s.savers {
			err := ErrPanic
			s.cl.node.guard("Saver.CheckSave", func() { err = saver.CheckSave(ctx) })
			ok = ok && err == nil
		}
		if ok {
			s.put(ctx, key, string(kv.Value))
		}
		cancel()
	}
}
