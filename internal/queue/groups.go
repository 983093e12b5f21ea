// SPDX-License-Identifier: MIT

// The consumer groups in the first partition: it lends their events to the workers of the nodes.

package queue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
)

const (
	// workTime is how long a worker has for an event. The event is lent again shortly after that.
	workTime, lendTime = 30 * time.Second, 35 * time.Second
	// pullTime is how long a worker's request waits for events.
	pullTime = 10 * time.Second
	// maxReady bounds the events of a subscription that are in memory and not lent.
	maxReady = 256
	// maxOpen bounds those that are lent, or wait for a retry without their data. Later events wait behind them.
	maxOpen = 100_000
)

// groups is safe for concurrent use.
type groups struct {
	p *partition

	mu   sync.Mutex
	byID map[uint64]*group
	// nodes has a context for each node with workers. It ends when the node leaves.
	nodes map[string]nodeLife
}

type nodeLife struct {
	ctx    context.Context
	cancel context.CancelFunc
}

// group has the events of a subscription that are in memory. groups.mu guards it.
type group struct {
	id uint64
	// open has all stored events up to read. The database may have more while hasUnread is set.
	open      map[uint64]*event
	read      uint64
	hasUnread bool
	// added counts the events that have been committed.
	added uint64
	// ready has those that can be lent.
	ready []*event
	// more has an element when a waiting request should look again, and reading is the lock of the queries.
	more, reading chan struct{}
}

type event struct {
	seq uint64
	// stored is Message.Stored.
	stored int64
	// message is nil while the event waits for a retry.
	message *Message
	tries   int
	// loan counts how often the event was lent. endLoan is set while it is lent, or waits for a retry.
	loan    uint32
	endLoan func()
}

func newGroups(p *partition) *groups {
	gs := &groups{p: p, byID: make(map[uint64]*group), nodes: make(map[string]nodeLife)}
	for _, s := range p.state.head.Groups {
		gs.groupLocked(s.ID).hasUnread = s.Waiting > 0
	}
	return gs
}

func (gs *groups) groupLocked(id uint64) *group {
	g := gs.byID[id]
	if g == nil {
		g = &group{id: id, open: make(map[uint64]*event), more: make(chan struct{}, 1), reading: make(chan struct{}, 1)}
		gs.byID[id] = g
	}
	return g
}

// add takes over committed events.
func (gs *groups) add(queued []queuedEvent) {
	gs.mu.Lock()
	defer gs.mu.Unlock()
	for i := range queued {
		g := gs.groupLocked(queued[i].group)
		g.added++
		switch m := queued[i].Message; {
		case m.Seq <= g.read: // a query has found it already
		case g.hasUnread || len(g.ready) >= maxReady || len(g.open) >= maxOpen:
			g.hasUnread = true
		default:
			g.addReady(&m)
		}
		signal(g.more)
	}
}

func (g *group) addReady(m *Message) {
	e := &event{seq: m.Seq, stored: m.Stored, message: m}
	g.open[e.seq], g.ready, g.read = e, append(g.ready, e), e.seq
}

// fill reads the next events if none is ready.
func (gs *groups) fill(ctx context.Context, g *group) error {
	select {
	case g.reading <- struct{}{}:
		defer func() { <-g.reading }()
	case <-ctx.Done():
		return ctx.Err()
	}
	gs.mu.Lock()
	isNeeded := g.hasUnread && len(g.ready) == 0 && len(g.open) < maxOpen
	prefix, after, added := eventPrefix(g.id), g.read, g.added
	gs.mu.Unlock()
	if !isNeeded {
		return nil
	}
	const limit = 64 // an event has up to 64 KiB
	rows, err := gs.p.tables.find(ctx, gs.p.tables.items, prefix, numbered(prefix, after), limit)
	if err != nil {
		return err
	}
	messages, err := decodeMessages(rows)
	if err != nil {
		return err
	}
	gs.mu.Lock()
	defer gs.mu.Unlock()
	for _, m := range messages {
		g.addReady(m)
	}
	g.hasUnread = len(rows) == limit || g.added != added
	return nil
}

// loan is an event that a worker may handle.
type loan struct {
	Message Message `troupe:"1"`
	Number  uint32  `troupe:"2"`
	// Tries includes this one.
	Tries int `troupe:"3"`
}

// lend returns up to limit ready events that are wanted, from the first on. They become ready again when life ends, or
// after lendTime.
func (gs *groups) lend(ctx, life context.Context, g *group, limit int, isWanted func(*event) bool) (loans []loan, _ error) {
	if err := gs.fill(ctx, g); err != nil {
		return nil, err
	}
	var withoutData []*event
	gs.mu.Lock()
	for len(g.ready) > 0 && len(loans)+len(withoutData) < limit && life.Err() == nil && isWanted(g.ready[0]) {
		e := g.ready[0]
		g.ready = g.ready[1:]
		e.loan++
		e.tries++
		gs.holdLocked(life, g, e, lendTime)
		if e.message == nil {
			withoutData = append(withoutData, &event{seq: e.seq, loan: e.loan, tries: e.tries})
		} else {
			loans = append(loans, loan{*e.message, e.loan, e.tries})
		}
	}
	if len(g.ready) > 0 || g.hasUnread && len(g.open) < maxOpen {
		signal(g.more)
	}
	gs.mu.Unlock()
	for _, e := range withoutData {
		l := loan{Number: e.loan, Tries: e.tries}
		if exists, err := gs.p.tables.get(ctx, gs.p.tables.items, numbered(eventPrefix(g.id), e.seq), &l.Message); exists && err == nil {
			loans = append(loans, l) // any other one is ready again after lendTime
		}
	}
	return loans, nil
}

// holdLocked makes an event ready when life ends, or after a time.
func (gs *groups) holdLocked(life context.Context, g *group, e *event, d time.Duration) {
	held, cancel := context.WithTimeout(life, d)
	isEnded := false
	stop := context.AfterFunc(held, func() {
		defer cancel()
		gs.mu.Lock()
		defer gs.mu.Unlock()
		if !isEnded {
			e.endLoan, g.ready = nil, append(g.ready, e)
			signal(g.more)
		}
	})
	e.endLoan = func() {
		isEnded, e.endLoan = true, nil
		stop()
		cancel()
	}
}

// lifeOf returns a context that ends when a node leaves the cluster.
func (gs *groups) lifeOf(node string) context.Context {
	gs.mu.Lock()
	defer gs.mu.Unlock()
	life, ok := gs.nodes[node]
	if !ok {
		life.ctx, life.cancel = context.WithCancel(gs.p.ctx)
		gs.nodes[node] = life
	}
	return life.ctx
}

// forgetNode makes the events ready that were lent to a node.
func (gs *groups) forgetNode(node string) {
	gs.mu.Lock()
	defer gs.mu.Unlock()
	if life, ok := gs.nodes[node]; ok {
		life.cancel()
		delete(gs.nodes, node)
	}
}

// find returns nil if there is no subscription with that ID.
func (gs *groups) find(id uint64) *group {
	exists := false
	gs.p.inspect(func(s *state) { exists = s.groupByID(id) != nil })
	gs.mu.Lock()
	defer gs.mu.Unlock()
	if !exists {
		delete(gs.byID, id)
		return nil
	}
	return gs.groupLocked(id)
}

type pullRequest struct {
	Group uint64 `troupe:"1"`
	Node  string `troupe:"2"`
	Limit int    `troupe:"3"`
}

type pullResponse struct {
	Loans     []loan `troupe:"1"`
	IsUnknown bool   `troupe:"2"`
}

// pullOp waits up to pullTime for events.
var pullOp = newOperation("Pull", 18, func(p *partition, ctx context.Context, r *pullRequest) (pullResponse, error) {
	gs := p.groups
	g, life := gs.find(r.Group), gs.lifeOf(r.Node)
	if g == nil {
		return pullResponse{IsUnknown: true}, nil
	}
	timeout := time.NewTimer(pullTime)
	defer timeout.Stop()
	for {
		loans, err := gs.lend(ctx, life, g, r.Limit, func(*event) bool { return true })
		if err != nil || len(loans) > 0 {
			return pullResponse{Loans: loans}, err
		}
		select {
		case <-g.more:
		case <-timeout.C:
			return pullResponse{}, nil
		case <-life.Done():
			return pullResponse{}, errEnded
		case <-ctx.Done():
			return pullResponse{}, ctx.Err()
		}
	}
})

type settleRequest struct {
	Group uint64 `troupe:"1"`
	Seq   uint64 `troupe:"2"`
	Loan  uint32 `troupe:"3"`
	// Failure is empty if the event has been handled. IsOutage reports a failure that does not count as a try.
	Failure  string `troupe:"4"`
	IsOutage bool   `troupe:"5"`
}

// settleOp takes the result of a loan. It does not wait for a commit, because an event may be handled again.
var settleOp = newOperation("Settle", 19, func(p *partition, _ context.Context, r *settleRequest) (none, error) {
	g := p.groups.find(r.Group)
	if g == nil {
		return none{}, nil
	}
	return none{}, p.groups.settle(g, r, p.q.cfg.Tries)
})

// settle ends a loan. The event becomes a dead letter if it has failed with maxTries tries or more.
func (gs *groups) settle(g *group, r *settleRequest, maxTries int) error {
	gs.mu.Lock()
	e := g.open[r.Seq]
	if e == nil || r.Failure != "" && (e.loan != r.Loan || e.endLoan == nil) { // the failure of an earlier loan
		gs.mu.Unlock()
		return nil
	}
	if e.endLoan != nil {
		e.endLoan()
	} else {
		g.ready = slices.DeleteFunc(g.ready, func(other *event) bool { return other == e })
	}
	if r.Failure != "" && (r.IsOutage || e.tries < maxTries) {
		defer gs.mu.Unlock()
		gs.postponeLocked(g, e, r.IsOutage)
		return nil
	}
	delete(g.open, e.seq)
	if g.hasUnread {
		signal(g.more)
	}
	gs.mu.Unlock()
	return gs.remove(g, e, r.Failure)
}

func (gs *groups) postponeLocked(g *group, e *event, isOutage bool) {
	if isOutage { // the worker pauses instead
		e.tries--
		g.ready = slices.Insert(g.ready, 0, e)
		signal(g.more)
		return
	}
	e.message = nil
	gs.holdLocked(gs.p.ctx, g, e, backoff.Backoff{Min: minPause, Max: maxPause}.Pause(e.tries-1))
}

// remove deletes the row of an event that is no longer open. With a failure, the event becomes a dead letter.
func (gs *groups) remove(g *group, e *event, failure string) error {
	p := gs.p
	if failure == "" {
		_, err := p.change(p.ctx, func(s *state) error {
			s.finishEvent(g.id, e.seq)
			return nil
		})
		return err
	}
	var m Message
	exists := false
	err := p.repeat(func() (err error) {
		exists, err = p.tables.get(p.ctx, p.tables.items, numbered(eventPrefix(g.id), e.seq), &m)
		return err
	})
	if err != nil || !exists {
		return err
	}
	_, err = p.change(p.ctx, func(s *state) error {
		s.deadLetterEvent(g.id, &m, failure, e.tries, time.Now())
		return nil
	})
	return err
}

// expire turns the events that have waited for Config.KeepEvents into dead letters.
func (gs *groups) expire(ctx context.Context) error {
	var subscriptions []subscription
	gs.p.inspect(func(s *state) { subscriptions = slices.Clone(s.head.Groups) })
	var errs []error
	for _, s := range subscriptions {
		if g := gs.find(s.ID); g != nil && s.Waiting > 0 {
			errs = append(errs, gs.expireGroup(ctx, g, &s))
		}
	}
	return errors.Join(errs...)
}

func (gs *groups) expireGroup(ctx context.Context, g *group, s *subscription) error {
	const reason = "the consumer did not handle the event before its retention ended"
	q := gs.p.q
	hasExpired := func(e *event) bool { return q.hasExpired(e.stored, q.cfg.KeepEvents) }
	for {
		loans, err := gs.lend(ctx, ctx, g, maxReady, hasExpired)
		if err != nil || len(loans) == 0 {
			gs.reportDelay(g, s)
			return err
		}
		for _, l := range loans {
			q.problems.report(faultBehind, fmt.Errorf("events %.100s of the group %.100s expire and become dead letters; %d wait", s.Event, s.Group, s.Waiting))
			if err := gs.settle(g, &settleRequest{Seq: l.Message.Seq, Loan: l.Number, Failure: reason}, 0); err != nil {
				return err
			}
		}
	}
}

// behindAfter is the age of an unhandled event at which its group is reported, long before the event expires.
const behindAfter = 30 * time.Minute

func (gs *groups) reportDelay(g *group, s *subscription) {
	var age time.Duration
	gs.mu.Lock()
	if len(g.ready) > 0 {
		age = time.Since(time.UnixMicro(g.ready[0].stored))
	}
	gs.mu.Unlock()
	if age > behindAfter {
		gs.p.q.problems.report(faultBehind, fmt.Errorf("%d events %.100s of the group %.100s wait, the next one for %v", s.Waiting, s.Event, s.Group, age.Round(time.Minute)))
	}
}

type subscribeRequest struct {
	Group string `troupe:"1"`
	Event string `troupe:"2"`
	// Age is the time since the worker's start.
	Age time.Duration `troupe:"3"`
}

type subscribeResponse struct {
	ID uint64 `troupe:"1"`
}

var subscribeOp = newOperation("Subscribe", 17, func(p *partition, ctx context.Context, r *subscribeRequest) (response subscribeResponse, err error) {
	since := time.Now().Add(-r.Age)
	err = p.commit(ctx, func(s *state) error {
		response.ID = s.subscribe(r.Group, r.Event, since)
		return nil
	})
	return response, err
})

// removeGroupOp returns the ID of the removed subscription, or 0.
var removeGroupOp = newOperation("RemoveGroup", 20, func(p *partition, ctx context.Context, r *subscribeRequest) (response subscribeResponse, err error) {
	err = p.commit(ctx, func(s *state) error {
		if g := s.findGroup(r.Group, r.Event); g != nil {
			response.ID, g.Removed = g.ID, true
		}
		return nil
	})
	return response, err
})
