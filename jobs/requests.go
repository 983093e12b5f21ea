// SPDX-License-Identifier: MIT

// The requests that the singleton serves.

package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// The values of request.Do.
const (
	doStart  = "start"
	doGet    = "show"
	doList   = "list"
	doPause  = "pause"
	doResume = "resume"
	doRetry  = "retry"
	doCancel = "cancel"
)

// request and response cross nodes. Add fields only at the end, also to the types in them.
type request struct {
	Do, Name string
	Spec     spec
	By, Why  string
}

type response struct {
	Refused string // see refusals
	Status  Status
	List    []Status
	Existed bool // the job of a start
}

// Serve is the singleton's only handler.
func (r *runner) Serve(ctx context.Context, q request) (out response, err error) {
	switch q.Do {
	case doList:
		return response{List: append(r.open(), r.index.Data.Recent...)}, nil
	case doGet:
	case doStart:
		out.Existed, err = r.start(ctx, &q)
		err = r.commit(ctx, err)
	default:
		err = r.commit(ctx, r.control(ctx, q.Do, q.Name))
	}
	if err == nil {
		out.Status, err = r.get(ctx, q.Name)
	}
	if slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(err, refusal) }) {
		return response{Refused: err.Error()}, nil
	}
	return out, err
}

// commit saves the effect of a request, and returns its error.
func (r *runner) commit(ctx context.Context, refused error) error {
	r.poll.Stop()
	r.poll = r.After(time.Millisecond, r.advance)
	defer r.publish()
	if refused != nil {
		return refused
	}
	if err := r.save(ctx); err != nil {
		return fmt.Errorf("the request is not saved yet, and may still take effect; repeat it: %w", err)
	}
	return nil
}

func (r *runner) get(ctx context.Context, name string) (Status, error) {
	if e := r.find(name); e != nil && e.doc.Data.Number != 0 {
		return r.status(e, true), nil
	}
	found, err := orm.Find[job](ctx, r.jobs.db, orm.Where("Name", orm.Eq, name))
	if err != nil {
		return Status{}, err
	}
	if len(found.Items) == 0 {
		return Status{}, notFound(name)
	}
	return found.Items[0].Data.status(true), nil
}

func (r *runner) start(ctx context.Context, q *request) (existed bool, err error) {
	e, err := r.load(ctx, q.Name)
	if err != nil {
		return false, err
	}
	d, index, digest := &e.doc.Data, &r.index.Data, q.Spec.digest()
	switch {
	case d.Number != 0 && d.Digest == digest: // J4
		return true, nil
	case d.Number != 0:
		return false, fmt.Errorf("%w: job %q, started on %s, has another step, other arguments or other actors; choose a new name",
			ErrExists, q.Name, d.Started.UTC().Format(time.DateOnly))
	case len(index.Open) >= MaxOpen:
		return false, fmt.Errorf("%w: %d jobs are open; finish or cancel one first", ErrState, MaxOpen)
	}
	if len(q.Spec.Keys) > 0 {
		if err := e.list.LoadKey(ctx, r, documentKey(q.Name)); err != nil {
			return false, err
		}
		e.list.Data.Keys = q.Spec.Keys
	}
	// Numbers follow the clock, so that they exceed the receipts of documents from another database.
	now := time.Now()
	index.Last = max(index.Last+1, uint64(max(now.UnixMilli(), 0)))
	index.Open, index.Generation = append(index.Open, q.Name), r.Fence().Generation
	*d = job{Name: q.Name, Number: index.Last, Spec: q.Spec, Digest: digest, Listed: len(q.Spec.Keys), By: cut(q.By, 100), Why: cut(q.Why, 300), Started: now}
	d.Spec.Keys = nil
	r.Logger().Info("jobs: job started", "job", q.Name, "kind", q.Spec.Selection.Kind, "step", q.Spec.Step)
	return false, nil
}

// control pauses, resumes, retries or cancels a job. Repeating an action is no error.
func (r *runner) control(ctx context.Context, do, name string) error {
	e := r.find(name)
	if e == nil || !e.doc.Data.isOpen() || e.doc.Data.Canceled {
		s, err := r.get(ctx, name)
		if err != nil || do == doCancel && s.State == Canceled {
			return err
		}
		return fmt.Errorf("%w: job %q is %s", ErrState, name, s.State)
	}
	d := &e.doc.Data
	switch {
	case do == doCancel:
		d.Canceled = true
	case do == doRetry:
		d.retry()
		e.resume()
	case do != doPause && do != doResume:
		return fmt.Errorf("%w: %.20q", troupe.ErrUnknownMethod, do) // from a newer node
	case d.isVisited():
		return fmt.Errorf("%w: job %q has visited all actors, and %d have failed; retry or cancel it", ErrState, name, len(d.Failures))
	case do == doResume && len(d.Failures) >= MaxFailures:
		if d.skipMissing(); len(d.Failures) >= MaxFailures {
			return fmt.Errorf("%w: %d actors of job %q have failed; retry or cancel it", ErrState, len(d.Failures), name)
		}
		e.resume()
	case do == doResume:
		e.resume()
	case !d.isPaused():
		d.Paused = CauseOperator
	}
	if e == r.running && !d.canRun() {
		r.round.stop()
	}
	return nil
}

func (e *entry) resume() {
	if d := &e.doc.Data; d.isPaused() || d.Scanned {
		d.Paused, d.InRow, e.pace, e.waiting = "", 0, pace{window: 1}, ""
	}
}
