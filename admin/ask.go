// SPDX-License-Identifier: MIT

package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// Limits of queries. A node processes one query at a time.
const (
	// Patience is the default timeout of a query.
	Patience = 400 * time.Millisecond
	// MaxAnswer is the maximum size of a response, in bytes of JSON. A larger response fails with
	// troupe.ErrTooLarge, so query handlers must truncate long lists.
	MaxAnswer = 64 << 10
	// MaxResult replaces MaxAnswer for a query whose context has its own deadline, such as a
	// request for a profile.
	MaxResult = 640 << 10
)

// ErrNowhere means that the actor is not active on any node, so no node can be queried about it.
var ErrNowhere = errors.New("admin: the actor is not active anywhere")

// errUnasked and errStill arrive from the queried node as text.
var (
	errUnasked = errors.New("unknown admin query; the node may run a different version")
	errStill   = errors.New("the node is still busy with the previous query of this name")
)

const kindName = "admin"

// Question is a query that this node has received.
type Question struct {
	// Ref is the actor that the query is about. It is zero for a query about the node.
	Ref  troupe.Ref
	body []byte
}

// Read decodes the argument of the query into v, which must be a pointer. An argument that
// does not match v is a troupe.ErrBadArguments.
func (q Question) Read(v any) error {
	if err := json.Unmarshal(q.body, v); err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	return nil
}

// answerer is a function that was given to Answer.
type answerer struct {
	fn   func(ctx context.Context, q Question) (any, error)
	busy chan struct{} // capacity 1: full while fn runs
}

// Answer registers fn as this node's handler for the queries with the given name, from any
// node. The result of fn is sent as JSON. A second handler for a name replaces the first.
//
// fn runs on its own goroutine, one call at a time. It should return when its context ends,
// by default after Patience. A later result is discarded, and the node refuses queries with
// this name until fn returns.
func (d *Desk) Answer(name string, fn func(ctx context.Context, q Question) (any, error)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.answers[name] = &answerer{fn: fn, busy: make(chan struct{}, 1)}
}

// asked is a query between nodes.
type asked struct {
	Name string
	Ref  troupe.Ref
	Body []byte
	Act  bool // the caller has set its own deadline; see MaxResult
}

// teller is the actor that responds to the queries of all nodes, including its own.
type teller struct {
	troupe.Actor
}

// Ask is its handler.
func (t *teller) Ask(ctx context.Context, q asked) ([]byte, error) {
	d := Of(t)
	d.mu.RLock()
	a := d.answers[q.Name]
	d.mu.RUnlock()
	if a == nil {
		return nil, fmt.Errorf("%q: %w", q.Name, errUnasked)
	}
	select {
	case a.busy <- struct{}{}:
	default:
		return nil, fmt.Errorf("%q: %w", q.Name, errStill)
	}
	type outcome struct {
		answer []byte
		err    error
	}
	out := make(chan outcome, 1)
	until, _ := ctx.Deadline()
	err := troupe.Go(t, func(ctx context.Context) (struct{}, error) {
		ctx, cancel := context.WithDeadline(ctx, until)
		defer cancel()
		answer, err := d.answer(ctx, a, q)
		<-a.busy // before the response, because its receiver may send the next query at once
		out <- outcome{answer, err}
		return struct{}{}, nil
	}, func(struct{}, error) {})
	if err != nil {
		<-a.busy
		return nil, err
	}
	select {
	case o := <-out:
		return o.answer, o.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (d *Desk) answer(ctx context.Context, a *answerer, q asked) (b []byte, err error) {
	defer func() {
		if v := recover(); v != nil {
			d.log.Error("admin: query handler panicked", "question", q.Name, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			err = fmt.Errorf("%w: %v", troupe.ErrPanic, v)
		}
	}()
	v, err := a.fn(ctx, Question{Ref: q.Ref, body: q.Body})
	if err != nil {
		return nil, err
	}
	most := MaxAnswer
	if q.Act {
		most = MaxResult
	}
	if b, err = json.Marshal(v); err == nil && len(b) > most {
		err = fmt.Errorf("%w: the response to %q has %d bytes, the limit is %d", troupe.ErrTooLarge, q.Name, len(b), most)
	}
	return b, err
}

// An Answer is the response of one node to a query.
type Answer struct {
	Node string
	// Err is set if there is no response: the node did not respond in time, does not know the
	// query, or its handler failed.
	Err error
	// Took is the round-trip time of the query.
	Took time.Duration
	body []byte
}

// Read decodes the response into v, which must be a pointer. If Err is set, Read returns it.
func (a Answer) Read(v any) error {
	if a.Err != nil {
		return a.Err
	}
	if err := json.Unmarshal(a.body, v); err != nil {
		return fmt.Errorf("admin: decode the response of %s: %w", a.Node, err)
	}
	return nil
}

// Silent returns the names of the nodes whose Answer has an error.
func Silent(answers []Answer) []string {
	silent := []string{}
	for _, a := range answers {
		if a.Err != nil {
			silent = append(silent, a.Node)
		}
	}
	return silent
}

// The members of each node's pool. Actions can be slow, so they have their own members: they never delay queries,
// and seldom each other.
const (
	forQuestions = 0
	tellers      = 4
)

func forAct(name string) int64 { return 1 + troupe.ShardOfName(name, tellers-1) }

// askNode queries one node. The timeout is Patience, unless ctx has a deadline.
func (d *Desk) askNode(ctx context.Context, node string, q asked) Answer {
	q.Act = true
	to := troupe.Ref{Kind: kindName, Node: node, ID: forAct(q.Name)}
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, Patience)
		defer cancel()
		to.ID, q.Act = forQuestions, false
	}
	a, begun := Answer{Node: node}, time.Now()
	a.Err = troupe.CallFrom(ctx, d.node.WhileDraining(), to, "Ask", &a.body, q)
	a.Took = time.Since(begun)
	if call, ok := errors.AsType[*troupe.CallError](a.Err); ok {
		a.Err = call.Err // the operator needs the cause, not the name of the internal call
	}
	return a
}

// AskNode sends a query to one node and decodes the response into answer, which must be a
// pointer. question is sent as JSON. The timeout is Patience, unless ctx has a deadline; set
// a deadline for actions that may take longer.
func (d *Desk) AskNode(ctx context.Context, node, name string, question, answer any) error {
	body, err := json.Marshal(question)
	if err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	return d.askNode(ctx, node, asked{Name: name, Body: body}).Read(answer)
}

// Ask is like AskNode, but queries the node on which ref is active. It returns ErrNowhere if
// ref is not active.
func (d *Desk) Ask(ctx context.Context, ref troupe.Ref, name string, question, answer any) error {
	body, err := json.Marshal(question)
	if err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	for before := ""; ; {
		node, ok := d.node.Inspect().Where(ref)
		if !ok {
			return fmt.Errorf("%w: %v", ErrNowhere, ref)
		}
		a := d.askNode(ctx, node, asked{Name: name, Ref: ref, Body: body})
		if a.Err == nil || node == before || ctx.Err() != nil {
			return a.Read(answer)
		}
		if _, action := ctx.Deadline(); action && !errors.Is(a.Err, troupe.ErrNoActor) {
			return a.Err // it may have taken effect, and must not run twice
		}
		if now, _ := d.node.Inspect().Where(ref); now == node {
			return a.Err
		}
		before = node // it has moved meanwhile
	}
}

// AskAll queries all nodes concurrently and returns one Answer per node, sorted by node name,
// including the nodes that did not respond. It takes at most Patience.
//
// Identical queries within 1 s (2 s with more than 16 nodes) share their responses. An action
// through Do clears this cache.
func (d *Desk) AskAll(ctx context.Context, name string, question any) ([]Answer, error) {
	body, err := json.Marshal(question)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	r, mine := d.sharing.join(name+"\x00"+string(body), time.Now())
	if mine {
		r.answers = d.askEach(context.WithoutCancel(ctx), asked{Name: name, Body: body})
		close(r.done)
	}
	select {
	case <-r.done:
		return slices.Clone(r.answers), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (d *Desk) askEach(ctx context.Context, q asked) []Answer {
	nodes := []string{d.node.Name()}
	if members := d.node.Members(); len(members) > 0 {
		nodes = nodes[:0]
		for _, m := range members {
			nodes = append(nodes, m.Name)
		}
	}
	slices.SortFunc(nodes, strings.Compare)
	answers := make([]Answer, len(nodes))
	var all sync.WaitGroup
	for i, node := range nodes {
		all.Go(func() { answers[i] = d.askNode(ctx, node, q) })
	}
	all.Wait()
	d.sharing.sized(len(nodes))
	return answers
}

// forget clears the cached responses after an action.
func (d *Desk) forget() { d.sharing.forget() }

// sharing lets concurrent callers share one round of queries.
type sharing struct {
	mu     sync.Mutex
	rounds map[string]*round
	fresh  time.Duration
}

// round is one query to all nodes. answers may be read once done is closed.
type round struct {
	begun   time.Time
	done    chan struct{}
	answers []Answer
}

const (
	freshFew, freshMany = time.Second, 2 * time.Second
	fewNodes            = 16
)

// join returns the current round of a query. If the round is new, the caller has to fill it.
func (s *sharing) join(question string, now time.Time) (r *round, mine bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fresh := max(s.fresh, freshFew)
	for q, old := range s.rounds {
		if now.Sub(old.begun) >= fresh {
			delete(s.rounds, q)
		}
	}
	if r = s.rounds[question]; r != nil {
		return r, false
	}
	if s.rounds == nil {
		s.rounds = make(map[string]*round)
	}
	r = &round{begun: now, done: make(chan struct{})}
	s.rounds[question] = r
	return r, true
}

func (s *sharing) sized(nodes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fresh = freshFew; nodes > fewNodes {
		s.fresh = freshMany
	}
}

func (s *sharing) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.rounds)
}
