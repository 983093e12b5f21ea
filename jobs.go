// SPDX-License-Identifier: MIT

// The transactions and claims of package jobs, which defines the invariants J1 to J6.
//
// A visit is a job's transaction with one actor. A job claims the offline actors of a round together,
// visits them on its own node, and releases them together. A visit then needs neither a log entry nor a route.
//
// A reserved claim is an ordinary claim without a cell, like that of an idle actor after a hand-off.
// Any message activates the actor under it, and it ends with the node lease.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/txn"
)

// visitService starts the visits of package jobs.
type visitService struct{ node *Node }

// ParseStep implements txn.Visitor.
func (vs visitService) ParseStep(kind, method string, args ...any) Step {
	s := Step{to: Ref{Kind: kind}, method: method}
	m, err := vs.node.stepOf(s)
	if s.err = err; err != nil {
		return s
	}
	e, err := m.setArgs(args)
	if s.err = err; err == nil {
		s.args, s.err = m.encodeArgs(nil, e)
		m.drop(e)
	}
	return s
}

// ActorOf implements txn.Visitor.
func (visitService) ActorOf(s Step) Ref { return s.to }

// DescribeStep implements txn.Visitor.
func (vs visitService) DescribeStep(s Step) (txn.Call, error) {
	if s.err != nil {
		return txn.Call{}, s.err
	}
	m, err := vs.node.stepOf(s)
	if err == nil {
		err = vs.node.checkTransactionSize(txRequest{Steps: []Step{s}})
	}
	if err != nil {
		return txn.Call{}, err
	}
	e, err := m.decodeArgs(slices.Clone(s.args))
	if err != nil {
		return txn.Call{}, err
	}
	defer m.drop(e)
	var shown []string
	for _, a := range argumentsOf(m, &e, argumentRoom) {
		shown = append(shown, a.Name+"="+string(a.Value))
	}
	return txn.Call{Kind: s.to.Kind, Method: s.method, Args: s.args, Shown: strings.Join(shown, ", ")}, nil
}

// stepOf returns the handler of a step that a job can run. An error names the valid choices.
func (n *Node) stepOf(s Step) (erased, error) {
	k := n.kindOf(s.to.Kind)
	if k == nil {
		return nil, n.unknownKind(s.to.Kind)
	}
	if k.class != classVirtual {
		return nil, fmt.Errorf("%w: kind %q is not virtual, so a job cannot visit its actors", ErrBadArguments, k.name)
	}
	if m, ok := k.byName[s.method]; ok && m.Info().Step {
		return m, nil
	}
	steps := []string{}
	for _, m := range k.methods {
		if m.Info().Step {
			steps = append(steps, m.Info().Name)
		}
	}
	slices.Sort(steps)
	return nil, fmt.Errorf("%w: %s has no step %.64q; its handlers with //troupe:step are %q", ErrUnknownMethod, k.name, s.method, steps)
}

// Visit implements txn.Visitor.
func (vs visitService) Visit(ctx context.Context, ref Ref, v txn.Visit) (txn.Visited, error) {
	done, err := (*wakeups)(vs.node).Admit(ctx, ref)
	if err != nil {
		return txn.Visited{}, err
	}
	defer done()
	m := visitMethod
	if k := vs.node.kindOf(ref.Kind); k != nil && len(k.documentTypes) > 1 {
		m = visitAllMethod
	}
	return Invoke(ctx, HandleOf(vs.node, ref), m, v)
}

// visitMethod is a handler that every kind has. It is not an extension of txMethod, because an older
// node would ignore the additional fields and commit without a receipt.
var visitMethod = newVisitMethod(visitNumber)

// visitAllMethod is visitMethod for a kind with several documents. Versions that take the document with
// the Outbox for the whole actor refuse its number. They would skip the actor, and save a part of its activation.
var visitAllMethod = newVisitMethod(visitAllNumber)

func newVisitMethod(number int32) *Method[txn.Visit, txn.Visited] {
	return &Method[txn.Visit, txn.Visited]{
		Name: "job", Number: number, ArgNames: []string{"step", "args", "job", "floor", "trial"}, Secret: []string{"args"},
		Invoke: func(ctx context.Context, self any, v *txn.Visit, reply *txn.Visited) (err error) {
			*reply, err = visitServer(self.(ActorHolder).actorBase().cell).serveVisit(ctx, v)
			return err
		},
	}
}

func isVisit(m erased) bool {
	return m == erased(&visitMethod.core) || m == erased(&visitAllMethod.core)
}

// visitServer is a *cell. The interface avoids an initialization cycle of visitMethod.
type visitServer interface {
	serveVisit(ctx context.Context, v *txn.Visit) (txn.Visited, error)
}

// onlyVisited reports whether a job has activated the actor, which has handled only visits since (J6).
// Its messages then take the slow path, through cell.handle. It is a method of cell because the
// turn loop asks it, together with plain and settled.
func (c *cell) onlyVisited() bool {
	if !c.kind.hasSteps {
		return false
	}
	x := c.ext.Load()
	return x != nil && x.stopping != nil && x.stopping.visited
}

// Limits of a reply.
const (
	maxVisitChanges = 20
	maxVisitError   = 300 // bytes
)

// serveVisit runs a visit on the actor's turn.
func (c *cell) serveVisit(ctx context.Context, v *txn.Visit) (txn.Visited, error) {
	w := &visitor{request: v, documents: c.kind.documentTypes, offline: c.onlyVisited()}
	request := txRequest{Steps: []Step{{to: c.ref(), method: v.Method, args: v.Args}}, visitor: w}
	result, err := c.participate(ctx, &request, txWait{node: c.kind.node, holder: c})
	cause := result.Cause
	failed := func(outcome txn.Outcome) (txn.Visited, error) {
		text := cause.Error()
		return txn.Visited{Outcome: outcome, Error: strings.ToValidUTF8(text[:min(len(text), maxVisitError)], "")}, nil
	}
	var panicked *panicError
	switch {
	case err != nil:
		return txn.Visited{}, err
	case result.Committed:
		return txn.Visited{Outcome: txn.Committed}, nil
	case w.reply.Outcome != 0:
		return w.reply, nil
	case errors.As(cause, &panicked):
		return failed(txn.Panicked)
	case errors.Is(cause, txn.ErrSkip):
		return txn.Visited{Outcome: txn.Skipped}, nil
	case w.stepping && !errors.Is(cause, context.DeadlineExceeded) && !errors.Is(cause, ErrFenced), errors.Is(cause, ErrBadConfig), errors.Is(cause, ErrTooLarge):
		return failed(txn.Failed)
	case errors.Is(cause, ErrAccess): // in this node's version, the handler is not a step
		return txn.Visited{}, fmt.Errorf("%w: %s", ErrUnknownMethod, cause.Error())
	}
	return txn.Visited{}, cause
}

// visitor is the participant of a visit.
type visitor struct {
	txn.Visitable
	request   *txn.Visit
	documents []reflect.Type
	offline   bool // the job has activated the actor
	// reply has an outcome if the visitor itself has ended the transaction.
	reply txn.Visited
	// stepping is true from the start of the step until its writes are prepared.
	stepping bool
	after    []byte // of a trial
}

var errVisitEnded = errors.New("troupe: the visit needs no commit")

// wrap returns the participant of a transaction. w is nil unless the transaction is a visit.
func (w *visitor) wrap(p txn.Participant) (txn.Participant, error) {
	docs := p.(txn.Visitable) // package orm has the only implementation
	if w == nil {
		return p, docs.KeepActivation()
	}
	if w.offline {
		docs = docs.InBackground()
	}
	w.Visitable = docs
	return w, nil
}

// Begin implements txn.Participant.
func (w *visitor) Begin(ctx context.Context) error {
	if err := w.Visitable.Begin(ctx); err != nil {
		return err
	}
	outcome, err := w.Sign(ctx, w.request, w.documents) // J1
	if w.reply.Outcome = outcome; outcome != 0 {
		err = errVisitEnded
	}
	if w.stepping = err == nil; !w.stepping {
		w.Visitable.End(false)
	}
	return err
}

// Prepare implements txn.Participant.
func (w *visitor) Prepare(ctx context.Context) ([]byte, error) {
	writes, err := w.Visitable.Prepare(ctx)
	if err != nil {
		return nil, err
	}
	if w.stepping = false; w.request.Trial { // J5
		w.reply.Outcome, w.after = txn.Tried, w.Describe()
		return nil, errVisitEnded
	}
	return writes, nil
}

// End implements txn.Participant.
func (w *visitor) End(committed bool) {
	w.Visitable.End(committed)
	if w.reply.Outcome == txn.Tried {
		w.reply.Changes = show.Diff(w.Describe(), w.after, maxVisitChanges)
	}
}

// reserveSlack is the number of active actors that a job's node may have above 5/4 of the busiest other host.
const reserveSlack = 256

// reservations implements txn.Reserver. Any goroutine may call its methods.
type reservations struct {
	cl   *cluster
	jobs jobsFeature // written before Start

	mu sync.Mutex
	// cells has the reserved actors. The value is nil until a cell has used the claim.
	cells map[core.ID]*cell
}

func (r *reservations) init(cl *cluster) {
	r.cl, r.cells = cl, make(map[core.ID]*cell)
	Provide[txn.Reserver[Ref]](cl.node, r)
}

// Announce implements txn.Reserver.
func (r *reservations) Announce(documentVersions uint32) {
	r.jobs = jobsFeature{announced: true, documentVersions: documentVersions}
}

func (r *reservations) hasSameVersions(m *Member) bool {
	return r.jobs.announced && m.features.jobs == r.jobs
}

// Reserve implements txn.Reserver.
func (r *reservations) Reserve(ctx context.Context, actors []Ref) (release func()) {
	ids := r.eligible(actors)
	if len(ids) == 0 {
		return func() {}
	}
	r.mu.Lock()
	for _, id := range ids {
		r.cells[id] = nil
	}
	r.mu.Unlock()
	if err := r.claim(ctx, ids); err != nil {
		r.cl.log.Debug("troupe: reservation failed, each visit claims its own actor", "actors", len(ids), "err", err)
	}
	return func() { r.release(ids) }
}

// eligible returns the actors that have no owner, and that this node may activate.
func (r *reservations) eligible(actors []Ref) (ids []core.ID) {
	cl, v := r.cl, r.cl.view.Load()
	if len(actors) == 0 {
		return nil
	}
	k, hosts := cl.node.kindOf(actors[0].Kind), v.hosts[actors[0].Kind]
	self := slices.IndexFunc(hosts, func(h Host) bool { return h.Node == cl.node.name })
	if self < 0 || k == nil || k.class != classVirtual {
		return nil
	}
	all := r.mayVisitForOthers(k, v)
	for _, ref := range actors {
		if _, owned := cl.ownerOf(k, ref.ID, ref.Name); owned || k.find(ref) != nil || len(ref.Name) > maxKeyBytes {
			continue
		}
		if all || cl.choose(k.newCell(ref.ID, ref.Name), hosts, self) == self {
			ids = append(ids, core.ID{Kind: k.name, Key: ref.ID, Name: ref.Name})
		}
	}
	return ids
}

// mayVisitForOthers reports whether this node may activate actors that the placement assigns to other hosts.
func (r *reservations) mayVisitForOthers(k *kind, v *view) bool {
	if k.placement != nil {
		return false // it may pin actors, and rebalancing would not move them back
	}
	busiest := int64(0)
	for _, h := range v.hosts[k.name] {
		if h.Node == r.cl.node.name {
			continue
		}
		if !r.hasSameVersions(v.bySess[v.session[h.Node]]) {
			return false // a visit could upgrade a document, which that host could no longer load
		}
		busiest = max(busiest, h.Load)
	}
	// Some steps keep their actors active, for example with a durable message. Those must not fill this node.
	return r.cl.load() <= busiest+busiest/4+reserveSlack
}

// claim returns when this node's copy of the directory has the granted claims, so that the visits find them.
func (r *reservations) claim(ctx context.Context, ids []core.ID) error {
	ctx, cancel := context.WithTimeout(ctx, r.cl.node.cfg.CallTimeout)
	defer cancel()
	grants, err := r.cl.session.Load().Claim(ctx, ids...)
	if err != nil {
		return err
	}
	newest := uint64(0)
	for _, g := range grants {
		newest = max(newest, g.Epoch)
	}
	return r.cl.meta.WaitApplied(ctx, newest)
}

// has reports whether an actor is reserved. A draining node holds no claim back.
func (r *reservations) has(id core.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, reserved := r.cells[id]
	return reserved && !r.cl.draining.Load()
}

// use records the cell that owns a claim from now on, if the actor is reserved.
func (r *reservations) use(c *cell) {
	id := c.coreID()
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, reserved := r.cells[id]; reserved {
		r.cells[id] = c
	}
}

// take ends the reservation of an actor, and returns the cell that has used it, or nil.
func (r *reservations) take(id core.ID) *cell {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.cells[id]
	delete(r.cells, id)
	return c
}

// release queues the claims for their release. A claim that was in doubt and commits later is left to sweepUnused.
func (r *reservations) release(ids []core.ID) {
	cl := r.cl
	k := cl.node.kindOf(ids[0].Kind)
	for _, id := range ids {
		user := r.take(id)
		switch {
		case user != nil:
			cl.releases.add(user) // an active actor keeps its claim
		case k.registry.get(id.Key, id.Name) != nil:
			cl.unused.add(id) // messages of that cell may still be on their way through another node (D3)
		default:
			cl.releaseIfUnused(id)
		}
	}
}
