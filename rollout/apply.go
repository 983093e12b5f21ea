// SPDX-License-Identifier: MIT

package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// Option is an option of [Set.Apply]. [First], [AtOnce], and [Share] or [Only] exclude each other.
// [By] and [BasedOn] are also options of [Set.Undo].
type Option func(*request) error

// First makes the named node the canary. By default, Apply chooses the first node.
func First(node string) Option { return func(q *request) error { q.First = node; return nil } }

// Share gives a version to a fraction of all actors, until the next Apply or Undo. part must be
// more than 0 and at most 1.
func Share(part float64) Option {
	return func(q *request) error { q.Share = part; return checkShare(part) }
}

// Only gives a version to the listed actors, such as testers, in addition to those of [Share]. It
// takes 1 to 1,000 actors.
func Only(refs ...troupe.Ref) Option {
	return func(q *request) error {
		q.Only = append(q.Only, refs...)
		const most = 1000
		if len(refs) == 0 || len(q.Only) > most {
			return fmt.Errorf("%w: Only has %d actors, want 1 to %d", ErrConfig, len(q.Only), most)
		}
		return nil
	}
}

// AtOnce gives a version to all nodes and actors at once, without a canary.
func AtOnce() Option { return func(q *request) error { q.Once = true; return nil } }

// BasedOn makes Apply or Undo fail with [ErrStale] unless the active and the canary version are
// still those of status. It keeps two operators from overwriting each other's changes.
func BasedOn(status Status) Option {
	return func(q *request) error { q.Based, q.Active, q.Trying = true, status.Active, status.Trying; return nil }
}

// By records the user who applies or rolls back a version, for Status.Acts.
func By(user string) Option { return func(q *request) error { q.By = user; return nil } }

func newRequest(why string, options []Option) (*request, error) {
	q := &request{Why: why}
	var errs []error
	for _, o := range options {
		errs = append(errs, o(q))
	}
	ways := 0
	for _, way := range []bool{q.First != "", q.Once, q.Share > 0 || len(q.Only) > 0} {
		if way {
			ways++
		}
	}
	if ways > 1 {
		errs = append(errs, fmt.Errorf("%w: First, AtOnce, and Share or Only exclude each other", ErrConfig))
	}
	return q, errors.Join(errs...)
}

// readyTime is how long nodes have to prepare a version, and again to switch to it.
const readyTime = 10 * time.Second

// Apply rolls out files as a new version, as the options specify. why is recorded in the history.
// Empty files remove the version from all nodes. Applying the active version changes nothing,
// except that it ends a canary.
//
// Apply returns when the reachable nodes that get the version first have switched to it.
// Unreachable nodes follow later. If ctx has no deadline, the timeout is 1 minute.
//
// The errors [ErrRefused], [ErrStale], [ErrConfig] and [troupe.ErrTooLarge] mean that the version
// is not applied. Other errors come from the call to the actor that stores the set, from its
// database, or from a failed [Switch] whose rollback [Check] refuses. The version may then be
// applied, and it is safe to repeat Apply.
func (s *Set) Apply(ctx context.Context, files map[string][]byte, why string, options ...Option) error {
	q, err := newRequest(why, options)
	if err == nil {
		err = checkFiles(files)
	}
	if err == nil && s.checkNew != nil {
		err = s.checkNew(files)
	}
	if err == nil && s.hooks.whole && (q.Share > 0 || len(q.Only) > 0) {
		err = fmt.Errorf("%w: set %s has one version per node and does not support Share or Only", ErrConfig, s.name)
	}
	if err != nil {
		return err
	}
	ctx, cancel := withLimit(ctx)
	defer cancel()
	if err := s.update(ctx); err != nil { // also restores a coordinator that has lost its state
		return fmt.Errorf("rollout: apply %s: %w", s.name, err)
	}
	packed := pack(files)
	q.ID = idOf(packed)
	for {
		if q.ID != "" {
			err = s.offer(ctx, q, packed)
		} else {
			err = s.checkReturn(ctx, "")
		}
		if err != nil {
			return fmt.Errorf("rollout: apply %s: %w", s.name, err)
		}
		if err := s.change(ctx, q); !errors.Is(err, errMissing) || ctx.Err() != nil {
			return err
		}
	}
}

// Undo rolls back the last version on all nodes at once, so that the previous version is active
// again. During a canary, it removes the canary version. Undo can go back at most 32 versions, and
// then returns [ErrNothing]. If the set has a [Check] hook, the error may be [ErrRefused].
func (s *Set) Undo(ctx context.Context, why string, options ...Option) error {
	q, err := newRequest(why, options)
	if err != nil {
		return err
	}
	ctx, cancel := withLimit(ctx)
	defer cancel()
	q.Undo = true
	for based := q.Based; ; {
		if err := s.update(ctx); err != nil {
			return fmt.Errorf("rollout: undo %s: %w", s.name, err)
		}
		o := s.plan.Load().order
		if id, ok := o.undoTarget(); ok && s.hooks.check != nil {
			if based && (q.Active != o.Base.ID || q.Trying != o.Next.ID) {
				return ErrStale
			}
			if err := s.checkReturn(ctx, id); err != nil {
				return fmt.Errorf("rollout: undo %s: %w", s.name, err)
			}
			q.Based, q.Active, q.Trying = true, o.Base.ID, o.Next.ID // so that only the checked version can become active
		}
		if err := s.change(ctx, q); based || !errors.Is(err, ErrStale) {
			return err
		}
	}
}

func (o order) undoTarget() (id string, ok bool) {
	switch {
	case o.Next.ID != "":
		return o.Base.ID, true
	case len(o.Before) > 0:
		return o.Before[len(o.Before)-1].ID, true
	}
	return "", false
}

// UndoTarget returns the ID of the version that is active after an Undo, or "" if no version is
// active then. If Undo has nothing to do, the error is [ErrNothing].
func (s *Set) UndoTarget(ctx context.Context) (string, error) {
	ctx, cancel := withLimit(ctx)
	defer cancel()
	if err := s.update(ctx); err != nil {
		return "", fmt.Errorf("rollout: %s: %w", s.name, err)
	}
	if id, ok := s.plan.Load().order.undoTarget(); ok {
		return id, nil
	}
	return "", ErrNothing
}

// withLimit adds the default timeout if ctx has no deadline. It is long enough for large files.
func withLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return context.WithCancel(ctx)
	}
	const limit = time.Minute
	return context.WithTimeout(ctx, limit)
}

// offer uploads a version to the coordinator, and asks all nodes to prepare and check it. It sets
// q.Ready.
func (s *Set) offer(ctx context.Context, q *request, packed []byte) error {
	if err := s.put(ctx, q.ID, packed); err != nil {
		return err
	}
	type said struct {
		node string
		ready
		err error
	}
	const bytesPerSecond = 2 << 20 // the rate at which a busy node fetches and prepares files
	answers := each(ctx, s.node, readyTime+time.Duration(len(packed)/bytesPerSecond)*time.Second, func(ctx context.Context, node string, to troupe.Ref) said {
		a := said{node: node}
		a.err = troupe.CallFrom(ctx, s.node, to, "Ready", &a.ready, s.name, q.ID)
		return a
	})
	q.Ready = nil
	var refused, others []string
	for _, a := range answers {
		switch {
		case errors.Is(a.err, troupe.ErrUnknownKind) || a.err == nil && !a.Joined:
		case a.err != nil:
			s.node.Logger().Warn("rollout: node did not respond, it gets the version later", "set", s.name, "node", a.node, "err", a.err)
		case a.Other:
			others = append(others, a.node+": "+a.Refused)
		case a.Refused != "":
			refused = append(refused, a.node+": "+a.Refused)
		default:
			q.Ready = append(q.Ready, joined{a.node, a.Group})
		}
	}
	if len(refused) == 0 && len(q.Ready) == 0 {
		refused = others
	}
	if len(refused) > 0 {
		return fmt.Errorf("%w: %s", ErrRefused, strings.Join(refused, "; "))
	}
	if len(q.Ready) == 0 {
		return fmt.Errorf("%w: no node responded", troupe.ErrUnreachable)
	}
	return nil
}

// change sends q to the coordinator, and waits until the reachable nodes have applied the result. If a
// node fails to switch, change rolls the new version back.
func (s *Set) change(ctx context.Context, q *request) error {
	var done outcome
	err := s.ask(ctx, "Change", &done, *q)
	switch {
	case err != nil:
		return fmt.Errorf("rollout: %s: %w", s.name, err)
	case done.Missing:
		return errMissing
	case done.Stale:
		return ErrStale
	case done.Nothing && done.Error != "":
		return fmt.Errorf("%w to roll back to: %s", ErrNothing, done.Error)
	case done.Nothing:
		return ErrNothing
	case done.Error != "":
		return fmt.Errorf("%w: %s", ErrConfig, done.Error)
	}
	var failed []string
	for _, r := range each(ctx, s.node, readyTime, func(ctx context.Context, _ string, to troupe.Ref) report {
		var r report
		_ = troupe.CallFrom(ctx, s.node, to, "Follow", &r, s.name) // a node that does not respond catches up later
		return r
	}) {
		if r.Failed && r.Missing != "" {
			failed = append(failed, r.Node+": "+r.Missing)
		}
	}
	if len(failed) > 0 && q.Undo {
		return fmt.Errorf("rollout: %s: rolled back, but some nodes keep the version until they restart: %s", s.name, strings.Join(failed, "; "))
	}
	if len(failed) == 0 {
		return nil
	}
	h := haltRequest{deployment{q.ID, done.Seq}, s.node.Name(), strings.Join(failed, "; ")}
	if o := s.plan.Load().order; h.Issue == o.Base || h.Issue == o.Next { // otherwise the coordinator has already rolled it back
		if err := s.checkHalt(ctx, h.Issue); err != nil {
			s.node.Logger().Error(haltRefused, "set", s.name, "version", q.ID, "why", h.Why, "err", err)
			// The version is applied, so the error must not wrap ErrRefused.
			return fmt.Errorf("rollout: %s: some nodes failed to switch (%s), and the others keep the version, because its rollback failed (%s); apply a corrected version",
				s.name, h.Why, err.Error())
		}
	}
	return errors.Join(fmt.Errorf("%w: %s", ErrRefused, h.Why), s.ask(ctx, "Halt", nil, h))
}

// each calls ask concurrently for a herald of every node, and returns the results ordered by node
// name.
func each[T any](ctx context.Context, node *troupe.Node, timeout time.Duration, ask func(ctx context.Context, node string, to troupe.Ref) T) []T {
	nodes := []string{node.Name()}
	if members := node.Members(); len(members) > 0 {
		nodes = nodes[:0]
		for _, m := range members {
			nodes = append(nodes, m.Name)
		}
		slices.Sort(nodes)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	answers := make([]T, len(nodes))
	var all sync.WaitGroup
	for i, name := range nodes {
		to := troupe.Ref{Kind: kindHerald, Node: name, ID: 1 + time.Now().UnixNano()%(heralds-1)}
		all.Go(func() { answers[i] = ask(ctx, name, to) })
	}
	all.Wait()
	return answers
}

// Status is the state of a set in the cluster.
type Status struct {
	// Set is the name of the set.
	Set string `json:"set"`
	// Active is the version of all nodes and actors outside the canary. It is empty if there is none.
	Active string `json:"active"`
	// Trying is the canary version, if there is one.
	Trying string `json:"trying,omitempty"`
	// To describes the nodes or actors that have the canary version.
	To string `json:"to,omitempty"`
	// Nodes are the live nodes that have joined the set, sorted by name.
	Nodes []NodeStatus `json:"nodes"`
	// Versions are the IDs of the stored versions. The most recently applied version is last.
	Versions []string `json:"versions"`
	// Acts are the last 1,000 entries of the history, newest first.
	Acts []Act `json:"acts"`
}

// NodeStatus is the latest report of a node.
type NodeStatus struct {
	// Node is the node's name.
	Node string `json:"node"`
	// Active is the version that the node runs.
	Active string `json:"active"`
	// Missing explains why the node does not run the version that it should. It is usually empty.
	Missing string `json:"missing,omitempty"`
	// Heard is the time of the report.
	Heard time.Time `json:"heard"`
}

// Status returns the state of the set. It calls the actor that stores the set.
func (s *Set) Status(ctx context.Context) (Status, error) {
	var status Status
	err := s.ask(ctx, "Tell", &status)
	return status, err
}
