// SPDX-License-Identifier: MIT

// A node that is unable to serve, as package internal/serving defines it, leaves its persistent actors
// to nodes that are able.
//
//	pending saves fail for 2 s ──> frozen: actors with an Attachment handle no messages, so that
//	   │                           they acknowledge no more changes that may be lost
//	   ▼
//	unable to serve ──> the node asks whether other nodes are able
//	   │ another node has been able for confirmTime
//	   ▼
//	the node stops hosting the persistent kinds, so new activations go elsewhere.
//	Without its queue, it hands its actors over. Without its database, it freezes them
//	   │ UnsavedLimit
//	   ▼
//	the node drops the frozen instances as after a crash, and moves their claims
//
// While no other node is able either, the actors stay, with their unsaved changes. The node hosts the
// kinds again when it is able, or when they have no other host.
//
// A node asks by writing the key "unsaved/<node>" to the Raft log. Each able node answers with the key
// "saves/<itself>/<node>" and the same value. A node that lacks only its queue counts as able for a node
// that lacks its database. The first key also tells the next owners that writes of the previous owner
// may still arrive (Actor.Undisturbed).

package troupe

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/expiry"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/sleep"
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

const (
	saversEvery    = 500 * time.Millisecond
	askSaveTimeout = 2 * time.Second
	// confirmTime is how long a node waits after the first answer. At the end of an outage of all nodes, this
	// node then recovers too, and keeps its actors. Otherwise the answers of the other nodes arrive meanwhile.
	confirmTime = 3 * time.Second
	// queueSuffix ends the question of a node that lacks only its queue.
	queueSuffix = " queue"

	// databaseProbeEvery is the time between two probes, and databaseProbeRetry the time after a failed one.
	databaseProbeEvery = 3 * time.Second
	databaseProbeRetry = 500 * time.Millisecond
	// standaloneProbeEvery is shorter, because those probes make no request until the heartbeats have failed for 2 s.
	standaloneProbeEvery = time.Second
)

// probeDatabase checks a database until the node stops.
func (n *Node) probeDatabase(db identity.Database) {
	check := n.serving.Add(serving.Database)
	logged := false
	interval := databaseProbeEvery
	if n.cluster == nil {
		interval = standaloneProbeEvery
	}
	for pause := interval; sleep.For(n.base, pause); {
		if n.databases.superseded() != "" { // the database belongs to another owner
			check.End(nil)
			return
		}
		check.Begin()
		err := db.Probe(n.base, n.name)
		if errors.Is(err, identity.ErrClosed) || n.base.Err() != nil {
			return
		}
		unable := check.End(err) >= serving.DatabasePatience
		switch {
		case unable && !logged:
			n.log.Error("troupe: node cannot read and write its database", "err", err)
		case !unable && logged:
			n.log.Info("troupe: node can read and write its database again")
		}
		logged, pause = unable, interval
		if err != nil {
			pause = databaseProbeRetry
		}
	}
}

// findSavers lists the Savers that were passed to Provide.
func (n *Node) findSavers() {
	for _, v := range *n.services.Load() {
		if saver, ok := v.(Saver); ok {
			n.savers = append(n.savers, saver)
		}
	}
}

// cannotSaveSince returns the earliest result of the Savers, or zero if all of them can save.
func (n *Node) cannotSaveSince() (since time.Time) {
	for _, saver := range n.savers {
		var t time.Time
		n.guard("Saver.CannotSaveSince", func() { t = saver.CannotSaveSince() })
		if !t.IsZero() && (since.IsZero() || t.Before(since)) {
			since = t
		}
	}
	return since
}

// servingStatus combines the node's checks with its pending saves. The node must have started.
func (n *Node) servingStatus() serving.Status {
	status := n.serving.Status()
	since := n.cannotSaveSince()
	if since.IsZero() {
		return status
	}
	status.Failing = true
	tolerance := serving.DatabasePatience
	if n.cluster != nil && n.cluster.cfg.UnsavedLimit > 0 {
		tolerance = min(tolerance, n.cluster.cfg.UnsavedLimit)
	}
	hasCause := status.Unable != "" && status.Need == serving.Database
	switch {
	case time.Since(since) < tolerance:
	case !hasCause:
		status.Unable, status.Need = serving.Database.Describe("saves are failing"), serving.Database
		status.Since, status.LastFailed = since, time.Now()
	case since.Before(status.Since):
		status.Since = since
	}
	return status
}

// saverWatch acts on the serving status of a cluster member. It belongs to runSavers.
type saverWatch struct {
	cl *cluster
	h  *handOff
	// savesFail reports that pending saves were failing at the last check.
	savesFail bool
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
	s := &saverWatch{cl: cl, h: newHandOff(cl)}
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
			s.thaw() // the actors try to save
			return
		}
		s.check()
	}
}

func (s *saverWatch) check() {
	s.watchSaves()
	status := s.cl.node.servingStatus()
	if status.Unable == "" {
		s.question, s.answered, s.warned = "", time.Time{}, false
		s.setFrozen(s.savesFail)
		s.host() // again, if the cluster could not be told
		if !status.Failing {
			s.answer(true)
		}
		return
	}
	ctx, cancel := context.WithTimeout(s.cl.ctx, askSaveTimeout)
	defer cancel()
	if s.savesFail {
		s.freeze() // before the question, which can block
	}
	lacksDatabase := status.Need == serving.Database
	able := s.ask(ctx, lacksDatabase)
	if !lacksDatabase && !s.savesFail {
		defer s.answer(false) // last, because it can block
	}
	othersHaveDatabase := lacksDatabase && len(able) > 0
	s.setFrozen(s.savesFail || othersHaveDatabase)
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
		if len(hosts) == 0 || !s.unhost(ctx, k) {
			continue
		}
		switch {
		case lacksDatabase && expired:
			s.logLoss(k, status.Since)
			s.moveAway(k, hosts, (*cell).giveUpUnsaved)
			s.cl.node.transactions.abandon(k)
		case !lacksDatabase:
			s.moveAway(k, hosts, (*cell).beginHandOff)
		}
	}
}

// watchSaves updates savesFail, and logs each change.
func (s *saverWatch) watchSaves() {
	failed := s.savesFail
	s.savesFail = !s.cl.node.cannotSaveSince().IsZero()
	switch {
	case s.savesFail && !failed:
		s.cl.log.Error("troupe: cannot save actors, pausing message handling")
	case failed && !s.savesFail:
		s.cl.log.Info("troupe: actors can be saved again")
	}
}

func (s *saverWatch) setFrozen(frozen bool) {
	switch {
	case frozen:
		s.freeze()
	case s.cl.frozen.Load():
		s.thaw()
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
			s.eachOwned(k, (*cell).endLeaseWait)
		}
	}
}

// freeze stops an actor with attachments from handling messages, using the state of a lease in
// doubt. It may run repeatedly, and on a busy actor even after thaw. It sets kind.unsaved before it
// reads cluster.frozen, and thaw clears frozen before it reads unsaved, so no actor stays frozen.
func (c *cell) freeze() {
	x := c.extra()
	staysActive := c.state == stateActive && c.owned() && x.moving == nil
	if staysActive && slices.ContainsFunc(x.attachments, mayHaveState) {
		c.kind.unsaved.Store(true)
		if !c.kind.node.cluster.frozen.Load() {
			return
		}
		c.announceFreeze()
		c.state = waitsLease
	}
}

func (c *cell) announceFreeze() {
	for _, a := range c.extra().attachments {
		if observer, ok := a.(expiry.FreezeObserver); ok {
			c.kind.node.guard("FreezeObserver.Freezing", observer.Freezing)
		}
	}
}

func mayHaveState(a Attachment) bool {
	_, stateless := a.(expiry.Stateless)
	return !stateless
}

// ask returns the nodes that are able to serve, or none until confirmTime after the first answer.
func (s *saverWatch) ask(ctx context.Context, lacksDatabase bool) map[string]bool {
	cl := s.cl
	needChanged := lacksDatabase == lacksOnlyQueue(s.question)
	if s.question == "" || needChanged {
		s.question = strconv.FormatInt(time.Now().UnixNano(), 10)
		if !lacksDatabase {
			s.question += queueSuffix
		}
	}
	s.hasKey = true
	if !s.put(ctx, s.key(), s.question) {
		return nil
	}
	able := make(map[string]bool)
	for _, m := range cl.view.Load().members {
		kv, ok := cl.meta.Get("saves/" + m.Name + "/" + cl.node.name)
		theirs, asksToo := cl.meta.Get(core.UnsavedPrefix + m.Name)
		canHelp := !asksToo || lacksDatabase && lacksOnlyQueue(string(theirs.Value))
		if ok && string(kv.Value) == s.question && canHelp {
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

func lacksOnlyQueue(question string) bool { return strings.HasSuffix(question, queueSuffix) }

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
	if !persistent {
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

// moveAway calls move on the turn of each actor of a kind that this node owns.
func (s *saverWatch) moveAway(k *kind, hosts []Host, move func(c *cell, h *handOff, target uint64)) {
	session := s.cl.view.Load().session
	k.registry.each(func(c *cell) {
		if c.where.Load() != whereHere {
			return
		}
		target := session[hosts[PlaceHash(c.ref(), hosts, -1)].Node]
		if s.h.begin(c, target) && !c.pushSystem(func(c *cell) { move(c, s.h, target) }) {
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

// answer tells the nodes that are unable to serve that this node is able. Without a queue, it tells only
// those that lack their database.
func (s *saverWatch) answer(hasQueue bool) {
	const prefix = core.UnsavedPrefix
	for _, kv := range s.cl.meta.List(prefix) {
		node := kv.Key[len(prefix):]
		key := "saves/" + s.cl.node.name + "/" + node
		old, exists := s.cl.meta.Get(key)
		answered := exists && string(old.Value) == string(kv.Value)
		canHelp := hasQueue || !lacksOnlyQueue(string(kv.Value))
		if node == s.cl.node.name || answered || !canHelp {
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
