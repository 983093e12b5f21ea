// SPDX-License-Identifier: MIT

// A node that is unable to serve, as package internal/serving defines it, leaves its persistent actors
// to nodes that are able.
//
//	pending saves fail for 2 s ──> frozen, as on a standalone node; see node_savers.go
//	   │
//	   ▼
//	unable to serve ──> the node asks whether other nodes are able
//	   │ another node has been able for confirmTime
//	   ▼
//	the node stops hosting the persistent kinds, so new activations go elsewhere, and freezes their actors
//	   │ UnsavedLimit
//	   ▼
//	the node drops the frozen instances as after a crash, and moves their claims
//
// While no other node is able either, the actors stay, with their unsaved changes. The node hosts the
// kinds again when it is able, or when they have no other host.
//
// A node asks by writing the key "unsaved/<node>" to the Raft log. Each able node answers with the key
// "saves/<itself>/<node>" and the same value. The first key also tells the next owners that writes of the
// previous owner may still arrive (Actor.Undisturbed).

package troupe

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/serving"
)

const (
	askSaveTimeout = 2 * time.Second
	// confirmTime is how long a node waits after the first answer. At the end of an outage of all nodes, this
	// node then recovers too, and keeps its actors. Otherwise the answers of the other nodes arrive meanwhile.
	confirmTime = 3 * time.Second
)

// saverWatch acts on the serving status of a cluster member. It belongs to runSavers.
type saverWatch struct {
	freezer
	cl *cluster
	h  *handOff
	// unhosts has the kinds that the node has stopped hosting. The value reports that the cluster knows it.
	unhosts map[*kind]bool

	// question is the value of the node's key while it is unable, and otherwise "".
	question string
	// hasKey reports that the Raft log may have the node's key.
	hasKey bool
	// answered is when the first answer to the question was seen, or zero.
	answered time.Time
	warned   bool
}

// runSavers ends with the cluster, or when the node drains.
func (cl *cluster) runSavers() {
	if len(cl.node.savers) == 0 {
		return
	}
	s := &saverWatch{node: cl.node, cl: cl, h: newHandOff(cl)}
	cl.wg.Go(func() { s.h.run(cl.ctx) })
	s.run(cl.ctx, &cl.draining, s.check)
}

func (s *saverWatch) check() {
	s.watchSaves()
	status := s.cl.node.servingStatus()
	if status.Unable == "" {
		s.question, s.answered, s.warned = "", time.Time{}, false
		s.setFrozen(s.savesFail)
		s.host() // again, if the cluster could not be told
		if !status.Failing {
			s.answer()
		}
		return
	}
	ctx, cancel := context.WithTimeout(s.cl.ctx, askSaveTimeout)
	defer cancel()
	if s.savesFail {
		s.freeze() // before the question, which can block
	}
	able := s.ask(ctx)
	s.setFrozen(s.savesFail || len(able) > 0)
	if s.hasOrphanedKind() {
		s.question, s.answered = "", time.Time{} // the answers are outdated
		s.host()
		return
	}
	limit := s.cl.cfg.UnsavedLimit
	// An attempt that began before the answer may have failed because of an outage that has ended since.
	failedAlone := status.LastFailed.After(s.answered)
	// An outage of all nodes does not count, because it can end later for this node, as with a cached DNS answer.
	// An able node answers as soon as this node has failed for DatabasePatience.
	aloneFor := min(time.Since(status.Since), time.Since(s.answered)+serving.DatabasePatience)
	expired := limit > 0 && aloneFor >= limit && failedAlone
	for _, k := range s.cl.node.sortedKinds() {
		hosts := s.ableHosts(k, able)
		if len(hosts) == 0 || !s.unhost(ctx, k) || !expired {
			continue
		}
		s.logLoss(k, status.Since)
		s.moveAway(k, hosts)
		s.cl.node.transactions.abandon(k)
	}
}

// ask returns the nodes that are able to serve, or none until confirmTime after the first answer.
func (s *saverWatch) ask(ctx context.Context) map[string]bool {
	cl := s.cl
	if s.question == "" {
		s.question = strconv.FormatInt(time.Now().UnixNano(), 10)
	}
	s.hasKey = true
	if !s.put(ctx, s.key(), s.question) {
		return nil
	}
	able := make(map[string]bool)
	for _, m := range cl.view.Load().members {
		kv, ok := cl.meta.Get("saves/" + m.Name + "/" + cl.node.name)
		_, asksToo := cl.meta.Get(core.UnsavedPrefix + m.Name)
		if ok && string(kv.Value) == s.question && !asksToo {
			able[m.Name] = true
		}
	}
	switch {
	case len(able) == 0:
		s.answered = time.Time{}
		return nil
	case s.answered.IsZero():
		s.answered = time.Now()
	}
	if time.Since(s.answered) < confirmTime {
		return nil
	}
	return able
}

func (s *saverWatch) key() string { return core.UnsavedPrefix + s.cl.node.name }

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

// unhost stops new actors of a kind from coming here, and reports whether the cluster knows that. It then
// writes the node's key again, because that key must be newer than the claims that the node gives away.
func (s *saverWatch) unhost(ctx context.Context, k *kind) bool {
	known, ours := s.unhosts[k]
	neverHosted := !ours && !k.hosted.Load()
	if known || neverHosted {
		return true
	}
	if len(s.unhosts) == 0 {
		s.unhosts = make(map[*kind]bool)
		s.cl.log.Warn("troupe: node is unable to serve, other nodes get its new actors")
	}
	k.hosted.Store(false)
	s.unhosts[k] = s.cl.updateInfo(ctx, nil) == nil && s.write(ctx, s.key(), s.question)
	if s.unhosts[k] {
		s.releaseUnused(k)
	}
	return s.unhosts[k]
}

// releaseUnused releases the claims of a kind that have no cell, as after a failed load. The next message
// would otherwise activate the actor here again.
func (s *saverWatch) releaseUnused(k *kind) {
	for _, claim := range s.cl.meta.ClaimsOf(s.cl.session.Load().Epoch()) {
		if claim.ID.Kind == k.name {
			s.cl.releaseIfUnused(claim.ID)
		}
	}
}

// hasOrphanedKind reports whether a kind that this node has stopped hosting has no other host.
func (s *saverWatch) hasOrphanedKind() bool {
	for k := range s.unhosts {
		if len(s.cl.view.Load().hosts[k.name]) == 0 {
			return true
		}
	}
	return false
}

// ableHosts returns the nodes that can take over a kind, or none if the kind is not persistent.
func (s *saverWatch) ableHosts(k *kind, able map[string]bool) []Host {
	persistent := len(k.documentTypes) > 0 || k.unsaved.Load()
	if !k.clustered || !persistent {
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

// logLoss logs an error, once per question, if the node is about to drop frozen actors of a kind.
func (s *saverWatch) logLoss(k *kind, since time.Time) {
	if !s.warned && k.unsaved.Load() {
		s.warned = true
		s.cl.log.Error("troupe: moving actors to nodes that can save, unsaved changes are lost", "since", since)
	}
}

// moveAway calls giveUpUnsaved on the turn of each actor of a kind that this node owns.
func (s *saverWatch) moveAway(k *kind, hosts []Host) {
	session := s.cl.view.Load().session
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

// giveUpUnsaved drops a frozen instance and moves its claim. An actor that is not frozen is handed
// over normally.
func (c *cell) giveUpUnsaved(h *handOff, target uint64) {
	frozen := c.state == waitsLease && c.actor != nil
	if !frozen || !c.owned() || c.leaseOver() {
		c.beginHandOff(h, target)
		return
	}
	c.endActivation()
	c.notifyWatchers(ErrFenced)
	h.arrive(c, target)
}

// host resumes hosting the kinds of unhosts, and withdraws the node's question.
func (s *saverWatch) host() {
	if !s.hasKey {
		return
	}
	ctx, cancel := context.WithTimeout(s.cl.ctx, askSaveTimeout)
	defer cancel()
	for k := range s.unhosts {
		k.hosted.Store(true)
		s.unhosts[k] = false
	}
	if len(s.unhosts) > 0 && s.cl.updateInfo(ctx, nil) != nil {
		return
	}
	s.unhosts = nil
	err := s.cl.session.Load().Delete(ctx, s.key(), 0)
	s.hasKey = err != nil && !errors.Is(err, metastore.ErrAbsent) // the response to an earlier attempt may have been lost
}

// answer tells the nodes that are unable to serve that this node is able.
func (s *saverWatch) answer() {
	const prefix = core.UnsavedPrefix
	for _, kv := range s.cl.meta.List(prefix) {
		node := kv.Key[len(prefix):]
		key := "saves/" + s.cl.node.name + "/" + node
		old, exists := s.cl.meta.Get(key)
		answered := exists && string(old.Value) == string(kv.Value)
		if node == s.cl.node.name || answered {
			continue
		}
		ctx, cancel := context.WithTimeout(s.cl.ctx, askSaveTimeout)
		ok := true
		for _, saver := range s.cl.node.savers {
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
