// SPDX-License-Identifier: MIT

// The actors of this package. Each set has one coordinator in the cluster, a virtual actor that stores
// the set's record and files. Each node has a pool of heralds, which receive the coordinator's
// notifications and the requests of Apply and Undo.
//
//	Apply ── Put (files) ────────────> coordinator
//	      ── Ready (prepare, check) ─> herald of each node
//	      ── Change ─────────────────> coordinator: saves the record, notifies the heralds
//	      ── Follow ─────────────────> herald of each node ── Look ─> coordinator
//
// Nodes pull their state: Look sends the node's report and returns an order, the part of the record
// that the node needs. A node that misses a notification catches up at its next poll. Without a
// database, a new coordinator starts empty, and the nodes restore its record with Remind.

package rollout

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/orm"
)

const (
	kindCoordinator = "rollout"       // one for each set
	kindHerald      = "rollout.node"  // a pool on each node
	topic           = "rollout.moved" // carries changed, from coordinators to heralds

	// partBytes is the size of the chunks in which a version is transferred and stored.
	partBytes = 256 << 10
)

// changed notifies the nodes that a set has changed.
type changed struct{ Set string }

// coordinator is the actor that stores a set's record and files. Its key is the set's name.
type coordinator struct {
	troupe.Actor
	docfield.MayBeUnloaded // without a database

	doc orm.Doc[record]
	db  *orm.DB // nil: everything is in memory

	packed  map[string][]byte         // files by version: all of them, or with a database only a cache
	used    time.Time                 // when files were last uploaded or requested
	uploads map[string][][]byte       // chunks of unfinished uploads
	reports map[string]receivedReport // the latest report of each node
}

// receivedReport is a report and the time of its arrival.
type receivedReport struct {
	report
	at time.Time
}

// report is a node's state, as sent to the coordinator. Gateway-only nodes may send it too, because they
// run the same code and need the same files.
type report struct {
	Set    string
	Node   string
	Group  string
	Seq    uint64 // Seq of the record that the node has applied
	Active string // its version
	// Born identifies this start of the node. If the node has a Switch hook, As is the deployment of
	// Active, and Young is true if the node switched to it less than probation ago.
	Born  string
	As    deployment
	Young bool
	// Missing is why the node does not run the version that it should. Failed means that Switch
	// failed.
	Missing string
	Failed  bool
}

// GateCall implements troupe.GateCall.
func (report) GateCall() {}

// order is what a node needs of a record.
type order struct {
	Seq        uint64
	Base, Next deployment
	Reach      reach
	Before     []deployment
	// Killed are the versions that were on probation when the node crashed. The node refuses them.
	Killed []deployment
}

// answer is the response to a report. Same means that the node is up to date. Forgotten means that
// the coordinator has lost its record, and the node must call Remind.
type answer struct {
	Same, Forgotten bool
	Order           order
}

// piece is a part of a version's files.
type piece struct {
	ID   string
	N    int
	Of   int
	Data []byte
}

// GateCall implements troupe.GateCall.
func (piece) GateCall() {}

// upload is a piece sent to the coordinator. It has no GateCall method, so gateway-only nodes cannot
// send it.
type upload piece

// PartData is the document type that stores one chunk of a version's files. See [Documents].
type PartData struct {
	// Of identifies the set and the version, as SET/VERSION.
	Of   string `orm:"index"`
	N    int    // the chunk's index, from 0
	Data []byte // at most 256 KiB
}

// Documents returns the document types of this package, for orm.Config.Types.
func Documents() []*orm.Type {
	return []*orm.Type{orm.Document[record]("rollout"), orm.Document[PartData]("rollout_part")}
}

// OnActivate loads the record, and starts watching the cluster's members.
func (k *coordinator) OnActivate(ctx context.Context) error {
	k.packed, k.uploads, k.reports = make(map[string][]byte), make(map[string][][]byte), make(map[string]receivedReport)
	if db, ok := troupe.Service[*orm.DB](k); ok {
		k.db = db
		if err := k.doc.Load(ctx, k); err != nil {
			return err
		}
	}
	k.doc.Data.Set = k.Key()
	if _, err := k.Every(time.Second, k.tick); err != nil {
		return err
	}
	k.Attach(unwatch(k.Node().WatchMembers(func(e troupe.MemberEvent) {
		if e.Member.Draining {
			_ = k.Do(func(ctx context.Context) { k.leaves(ctx, e.Member.Name) }) // fails only if this coordinator has stopped
		}
	})))
	for _, m := range k.Node().Members() {
		if m.Draining { // it began to drain before this coordinator started
			k.leaves(ctx, m.Name)
		}
	}
	k.announce() // makes all nodes report
	return nil
}

// unwatch is an attachment that stops WatchMembers when the coordinator ends.
type unwatch func()

func (unwatch) TurnEnd()                         {}
func (unwatch) Deactivate(context.Context) error { return nil }
func (u unwatch) InstanceEnded()                 { u() }

// HookIsOptional implements expiry.OptionalHook: the herald also records a clean shutdown.
func (unwatch) HookIsOptional() {}

// OnDeactivate records that a stop of this node is a clean shutdown.
func (k *coordinator) OnDeactivate(context.Context) error {
	k.doc.Data.end(k.Node().Name(), true)
	return nil
}

// leaves records that a node is shutting down cleanly.
func (k *coordinator) leaves(ctx context.Context, node string) {
	before := len(k.doc.Data.Taken)
	if k.doc.Data.end(node, true); k.db != nil && len(k.doc.Data.Taken) != before {
		if err := k.doc.Save(ctx); err != nil {
			k.Logger().Warn("rollout: failed to record clean shutdown", "node", node, "err", err)
		}
	}
}

// draining reports whether a node has begun a clean shutdown, so that its end is not a crash.
func (k *coordinator) draining(node string) bool {
	return slices.ContainsFunc(k.Node().Members(), func(m troupe.Member) bool { return m.Name == node && m.Draining })
}

// Take records the version to which a node is about to switch, so that a crash can be attributed to
// it. With a database, the entry is saved before Take returns.
func (k *coordinator) Take(ctx context.Context, r report) error {
	k.doc.Data.noteReport(r.Node, r.Born, r.As, !k.draining(r.Node), time.Now())
	if k.db == nil {
		return nil
	}
	return k.doc.Save(ctx)
}

// Look records a node's report. It returns a new order if the node's is outdated.
func (k *coordinator) Look(ctx context.Context, r report) (answer, error) {
	k.reports[r.Node] = receivedReport{r, time.Now()}
	d := &k.doc.Data
	d.noteReport(r.Node, r.Born, r.As, r.Young && !k.draining(r.Node), time.Now())
	switch {
	case r.Seq == d.Seq:
		return answer{Same: true}, nil
	case r.Seq > d.Seq && k.db == nil:
		return answer{Forgotten: true}, nil
	}
	if err := d.removeCleanShutdowns(ctx, k.db, func(t taken) bool { return t.Node == r.Node }); err != nil {
		return answer{}, err
	}
	const most = 8
	return answer{Order: order{d.Seq, d.Base, d.Next, d.Reach, slices.Clone(tail(d.Before, most)), d.crashedVersions(r.Node)}}, nil
}

// Knows reports whether the coordinator has the files of a version.
func (k *coordinator) Knows(_ context.Context, id string) (bool, error) {
	return k.packed[id] != nil || k.doc.Data.keeps(id), nil
}

// Put receives one chunk of a version. The files are only in memory until Change applies the
// version.
func (k *coordinator) Put(_ context.Context, p upload) error {
	const most = MaxBytes/partBytes + 2
	if p.Of < 1 || p.Of > most || p.N < 0 || p.N >= p.Of || len(p.Data) > partBytes {
		return fmt.Errorf("%w: part %d of %d", troupe.ErrBadArguments, p.N, p.Of)
	}
	parts := k.uploads[p.ID]
	if len(parts) != p.Of {
		const few = 4
		if len(k.uploads) >= few { // discard abandoned uploads
			clear(k.uploads)
		}
		parts = make([][]byte, p.Of)
		k.uploads[p.ID] = parts
	}
	parts[p.N] = p.Data
	if slices.ContainsFunc(parts, func(b []byte) bool { return b == nil }) {
		return nil
	}
	delete(k.uploads, p.ID)
	packed := bytes.Join(parts, nil)
	if idOf(packed) != p.ID {
		return fmt.Errorf("%w: the uploaded files do not match version %s", troupe.ErrBadArguments, p.ID)
	}
	k.packed[p.ID], k.used = packed, time.Now()
	return nil
}

// Part returns a part of a version.
func (k *coordinator) Part(ctx context.Context, p piece) (piece, error) {
	k.used = time.Now()
	packed := k.packed[p.ID]
	if packed == nil && k.db != nil && k.doc.Data.keeps(p.ID) {
		var err error
		if packed, err = readParts(ctx, k.db, k.Key(), p.ID); err != nil {
			return p, err
		}
		k.packed[p.ID] = packed // other nodes will ask soon; tick clears the cache
	}
	if packed == nil {
		return p, fmt.Errorf("%w: version %s is no longer kept", troupe.ErrNoActor, p.ID)
	}
	all := slices.Collect(slices.Chunk(packed, partBytes))
	if p.N < 0 || p.N >= len(all) {
		return p, troupe.ErrBadArguments
	}
	return piece{p.ID, p.N, len(all), all[p.N]}, nil
}

// outcome is the result of Change. If a field other than Seq is set, nothing has changed.
type outcome struct {
	Seq     uint64
	Error   string // why the request is invalid
	Nothing bool   // there was nothing to undo
	Missing bool   // the files of the version were lost during the upload: the coordinator has moved since
	Stale   bool   // the request is based on another version
}

var errMissing = errors.New("the files of the version were lost during the upload")

// Change applies or undoes.
func (k *coordinator) Change(ctx context.Context, q request) (outcome, error) {
	err := k.commit(ctx, func(r record) (record, error) {
		changedSince := r.Base.ID != q.Active || r.Next.ID != q.Trying
		if q.Undo && q.Based && changedSince {
			return r, ErrStale
		}
		if q.Undo {
			return r.undo(q.By, q.Why, time.Now())
		}
		if q.Based && !r.isBase(&q) {
			return r, ErrStale
		}
		packed := k.packed[q.ID]
		if q.ID != "" && packed == nil && !r.keeps(q.ID) {
			return r, errMissing
		}
		size := int64(len(packed))
		for _, kept := range r.Kept {
			if kept.ID == q.ID {
				size = kept.Bytes
			}
		}
		for _, n := range q.Ready {
			if _, ok := k.reports[n.Node]; !ok {
				k.reports[n.Node] = receivedReport{report{Node: n.Node, Group: n.Group}, time.Now()}
			}
		}
		return r.apply(&q, size, time.Now())
	})
	switch {
	case errors.Is(err, errNothing):
		return outcome{Nothing: true}, nil
	case errors.Is(err, errOldest):
		return outcome{Nothing: true, Error: err.Error()}, nil
	case errors.Is(err, ErrStale):
		return outcome{Stale: true}, nil
	case errors.Is(err, errMissing):
		return outcome{Missing: true}, nil
	case errors.Is(err, ErrConfig):
		return outcome{Error: strings.TrimPrefix(err.Error(), ErrConfig.Error()+": ")}, nil
	}
	return outcome{Seq: k.doc.Data.Seq}, err
}

// haltRequest is a request to roll a version back, with the reporting node and the reason.
type haltRequest struct {
	Issue     deployment
	Node, Why string
}

// Halt rolls a version back on all nodes.
func (k *coordinator) Halt(ctx context.Context, h haltRequest) error {
	return k.commit(ctx, func(r record) (record, error) { return r.halt(h.Issue, h.Node, h.Why, time.Now()), nil })
}

// Remind restores the record from a node's order, if that is newer. A coordinator without a database
// loses its record when its node stops. The node must Put the files first.
func (k *coordinator) Remind(_ context.Context, o order) error {
	d := &k.doc.Data
	if k.db != nil || o.Seq <= d.Seq {
		return nil
	}
	*d = record{Set: d.Set, Seq: o.Seq, Base: o.Base, Next: o.Next, Reach: o.Reach}
	for _, v := range append(o.Before, o.Base, o.Next) {
		if packed := k.packed[v.ID]; packed != nil && !d.keeps(v.ID) {
			d.Kept = append(d.Kept, kept{v.ID, int64(len(packed))})
		}
	}
	for _, v := range o.Before {
		if v.ID == "" || d.keeps(v.ID) {
			d.Before = append(d.Before, v)
		}
	}
	k.announce()
	return nil
}

// Tell serves Set.Status.
func (k *coordinator) Tell(context.Context) (Status, error) {
	d := &k.doc.Data
	s := Status{Set: d.Set, Active: d.Base.ID, Trying: d.Next.ID, To: d.Reach.String(), Acts: slices.Clone(d.Acts)}
	if len(d.Reach.Nodes) > 0 {
		s.To = strings.Join(d.Reach.Nodes, ", ")
	}
	s.Acts = slices.DeleteFunc(s.Acts, func(a Act) bool { return a.Do == doBaseline })
	slices.Reverse(s.Acts)
	for _, v := range d.Kept {
		s.Versions = append(s.Versions, v.ID)
	}
	for _, name := range k.liveNodes() {
		h := k.reports[name.Node]
		s.Nodes = append(s.Nodes, NodeStatus{Node: h.Node, Active: h.Active, Missing: h.Missing, Heard: h.at})
	}
	return s, nil
}

// commit applies change to the record, saves the record and any new files, and notifies all nodes.
func (k *coordinator) commit(ctx context.Context, change func(record) (record, error)) error {
	was := k.doc.Data
	now, err := change(was)
	if err != nil || now.Seq == was.Seq {
		return err
	}
	gone := now.trim()
	now.forgetCrashes()
	if k.db != nil {
		for _, v := range now.Kept {
			if packed := k.packed[v.ID]; packed != nil && !was.keeps(v.ID) {
				if err := k.write(ctx, v.ID, packed); err != nil {
					return err
				}
			}
		}
		k.doc.Data = now
		if err := k.doc.Save(ctx); err != nil {
			k.doc.Data = was
			return err
		}
	}
	k.doc.Data = now
	for _, id := range gone {
		delete(k.packed, id)
		if k.db != nil {
			if err := k.erase(ctx, id); err != nil {
				k.Logger().Warn("rollout: failed to delete an old version", "version", id, "err", err)
			}
		}
	}
	k.announce()
	return nil
}

// announce notifies the nodes of a change. A node that misses it polls within pollEvery.
func (k *coordinator) announce() {
	if err := troupe.Publish(k, topic, changed{k.Key()}); err != nil {
		k.Logger().Warn("rollout: failed to notify all nodes of a change", "err", err)
	}
}

// tick runs every second. It rolls back a version after crashes or a failed Switch, and otherwise
// advances a staged rollout.
func (k *coordinator) tick(ctx context.Context) {
	now := time.Now()
	if k.db != nil && now.Sub(k.used) > probation {
		clear(k.packed)
	}
	nodes := k.liveNodes()
	if v, _ := k.doc.Data.crashingVersion(); v.ID != "" {
		if err := k.doc.Data.removeCleanShutdowns(ctx, k.db, func(t taken) bool { return t.Issue == v }); err != nil {
			k.Logger().Warn("rollout: failed to read clean shutdowns", "version", v.ID, "err", err)
			return
		}
	}
	k.prove(nodes)
	if v, died := k.doc.Data.crashingVersion(); v.ID != "" {
		k.haltChecked(ctx, haltRequest{v, "rollout", "nodes crashed within 1 minute of switching to the version: " + died})
		return
	}
	target := k.doc.Data.Next
	for _, n := range nodes {
		h := k.reports[n.Node]
		switchFailed := h.Failed && h.Seq == k.doc.Data.Seq
		if switchFailed && target.ID != "" && slices.Contains(k.doc.Data.Reach.Nodes, n.Node) {
			k.haltChecked(ctx, haltRequest{target, n.Node, h.Missing})
			return
		}
	}
	settled := func(node string) bool { return k.reports[node].Seq == k.doc.Data.Seq }
	next := k.doc.Data.spread(nodes, settled, now)
	if next.Seq == k.doc.Data.Seq {
		k.doc.Data.Reach.Since = next.Reach.Since
		return
	}
	if err := k.commit(ctx, func(record) (record, error) { return next, nil }); err != nil {
		k.Logger().Warn("rollout: failed to save rollout progress", "version", target.ID, "err", err)
	}
}

// prove ends the probation of the active version once every node that can run it has done so
// for a minute.
func (k *coordinator) prove(nodes []joined) {
	d, survived := &k.doc.Data, false
	for _, n := range nodes {
		switch h := k.reports[n.Node]; {
		case h.Active == d.Base.ID && h.As == d.Base && !h.Young:
			survived = true
		case h.Missing == "":
			return
		}
	}
	if survived && d.Base.ID != "" && !d.proven() {
		d.Taken = append(slices.Clone(d.Taken), d.proof())
	}
}

// silentAfter is the time without a report after which a node counts as gone. It also works without
// a cluster, where there is no member list.
const silentAfter = time.Minute

// liveNodes returns the live nodes that have joined the set, sorted by name. It also records the end of
// nodes that are gone.
func (k *coordinator) liveNodes() []joined {
	members := make(map[string]bool)
	for _, m := range k.Node().Members() {
		members[m.Name] = true
	}
	for _, t := range k.doc.Data.Taken { // includes nodes that crashed together with the previous coordinator
		if !t.Died && len(members) > 0 && !members[t.Node] {
			k.doc.Data.end(t.Node, false)
		}
	}
	var nodes []joined
	for name, h := range k.reports {
		leftCluster := len(members) > 0 && !members[name]
		if leftCluster || time.Since(h.at) > silentAfter {
			k.doc.Data.end(name, false)
			delete(k.reports, name)
			continue
		}
		nodes = append(nodes, joined{name, h.Group})
	}
	slices.SortFunc(nodes, func(a, b joined) int { return strings.Compare(a.Node, b.Node) })
	return nodes
}

func partKey(set, id string, n int) string { return fmt.Sprintf("%s/%s/%04d", set, id, n) }

// write stores the files of a version. It saves a few chunks at a time, because the size of a group
// of documents is limited.
func (k *coordinator) write(ctx context.Context, id string, packed []byte) error {
	const together = 8
	n := 0
	for group := range slices.Chunk(slices.Collect(slices.Chunk(packed, partBytes)), together) {
		docs := make([]orm.Doc[PartData], len(group))
		for i, data := range group {
			if err := docs[i].LoadKey(ctx, k, partKey(k.Key(), id, n)); err != nil {
				return err
			}
			docs[i].Data = PartData{Of: k.Key() + "/" + id, N: n, Data: data}
			n++
		}
		for i := range docs {
			if err := docs[i].Release(ctx); err != nil { // the first one saves all
				return err
			}
		}
	}
	return nil
}

// erase removes the files of a version.
func (k *coordinator) erase(ctx context.Context, id string) error {
	for n := 0; ; n++ {
		doc := new(orm.Doc[PartData])
		if err := doc.LoadKey(ctx, k, partKey(k.Key(), id, n)); err != nil {
			return err
		}
		there := doc.Exists()
		if there {
			if err := doc.Delete(ctx); err != nil {
				return err
			}
		}
		if err := doc.Release(ctx); err != nil {
			return err
		}
		if !there {
			return nil
		}
	}
}

// readParts reads the files of a version from the database.
func readParts(ctx context.Context, db *orm.DB, set, id string) ([]byte, error) {
	var packed []byte
	var from *orm.Position
	for {
		page, err := orm.Find[PartData](ctx, db, orm.Where("Of", orm.Eq, set+"/"+id), orm.Limit(16), orm.After(from))
		if err != nil {
			return nil, err
		}
		for _, part := range page.Items {
			packed = append(packed, part.Data.Data...)
		}
		if from = page.Next; from == nil {
			return packed, nil
		}
	}
}

// herald is a node's agent for this package. It receives change notifications, and serves the requests of Apply
// and Undo. Keep its name: package hotfix looks for (*herald).Follow in stack traces.
type herald struct{ troupe.Actor }

// heralds is the size of the pool. Herald 0 subscribes to notifications, and the others serve
// requests.
const heralds = 5

// OnActivate subscribes herald 0.
func (h *herald) OnActivate(context.Context) error {
	if h.ID() != 0 {
		return nil
	}
	_, err := troupe.Subscribe(h, topic, func(_ context.Context, m changed) {
		if s := h.set(m.Set); s != nil {
			s.wake()
		}
	})
	return err
}

func (h *herald) sets() *sets {
	all, _ := troupe.Service[*sets](h) // Join has provided it with this kind
	return all
}

func (h *herald) set(name string) *Set { return h.sets().of(name) }

// Listen does nothing. Calling it activates herald 0.
func (h *herald) Listen(context.Context) error { return nil }

// ready says whether a node can take a version.
type ready struct {
	Joined  bool
	Group   string
	Refused string // the reason for a refusal, or ""
	Other   bool   // the refusal is ErrElsewhere, which does not block the rollout
}

// Ready prepares a version, whose files the coordinator has.
func (h *herald) Ready(ctx context.Context, set, id string) (ready, error) {
	s := h.set(set)
	if s == nil {
		return ready{}, nil
	}
	r := ready{Joined: true, Group: s.hooks.group}
	v, err := s.obtain(ctx, id)
	if err == nil {
		err = s.check(ctx, v)
	}
	return r.after(err)
}

// after adds a refusal to r, and returns other errors.
func (r ready) after(err error) (ready, error) {
	var refusal *refusal
	if !errors.As(err, &refusal) {
		return r, err
	}
	r.Refused, r.Other = refusal.Error(), errors.Is(err, ErrElsewhere)
	return r, nil
}

// Follow updates this node from the coordinator, and returns the node's report.
func (h *herald) Follow(ctx context.Context, set string) (report, error) {
	s := h.set(set)
	if s == nil {
		return report{}, nil
	}
	err := s.update(ctx)
	return s.report(), err
}
