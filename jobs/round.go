// SPDX-License-Identifier: MIT

package jobs

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/audit"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/txn"
)

// outcome is the result of one visit for its job.
type outcome uint8

const (
	notVisited outcome = iota
	done
	skipped
	failed
	unknown  // the visit is repeated
	outdated // the actor's node needs an upgrade
	numOutcomes
)

type result struct {
	outcome outcome
	err     string
}

// page is the next part of a job's actors.
type page struct {
	keys  []string
	next  string // the cursor; empty after the last page
	total int64  // if the job was not counted yet
}

const (
	maxPage = 500
	// readTimeout bounds a query of a round.
	readTimeout = 30 * time.Second
	// maxError bounds a stored error, so that MaxFailures of them fit into a document.
	maxError = 200
	// skipWindow is the concurrency that skipped actors can open. They do not run all of the step.
	skipWindow = 8
	// maxCatchUp is the delay, such as the save between two rounds, that the pace makes up for.
	maxCatchUp = 20 * time.Millisecond
	// burstPeriod is how early the visit of an offline actor may begin. Visits that begin together share commits.
	burstPeriod = 20 * time.Millisecond
)

const errMissing = "the actor has no stored document"

// pace limits the visits of a job. It belongs to the running round.
type pace struct {
	// window is the allowed concurrency. It starts at 1 and grows with each success, so that a step
	// that panics restarts one actor and not many.
	window int
	next   time.Time // of the next visit
	// burstEnd is the time before which the due visits of offline actors join the last burst.
	burstEnd time.Time
}

// A round visits up to one page of actors and then reads the next page. It runs on its own goroutine.
// The singleton sets the fields before that, and reads them afterward.
type round struct {
	jobs      *Jobs
	selection txn.Selection
	request   txn.Visit
	origin    audit.Job
	listed    bool
	list      []string
	batch     []pending
	// read and count say whether the round reads the page after cursor, and counts all actors.
	read, count bool
	cursor      string
	// stop ends the round after the visits in progress.
	stop context.CancelFunc

	pace    pace
	inRow   int
	room    int // for failures
	results map[string]result
	pause   Cause
	page    *page
	readErr error
}

// report is the result of one visit.
type report struct {
	pending
	txn.Visited
	err error
}

// run ends at once with ctx, and after the visits in progress with proceed.
func (r *round) run(ctx, proceed context.Context) {
	r.results = make(map[string]result, len(r.batch))
	r.readErr = r.storeOrigin(proceed)
	if r.readErr != nil {
		return
	}
	ctx = r.origin.Context(ctx, r.jobs.db)
	online, offline := r.locate()
	if r.jobs.reserver != nil {
		release := r.jobs.reserver.Reserve(ctx, offline) // not proceed: a pause would leave the claims in doubt
		defer release()
	}
	work, reports := make(chan pending), make(chan report, r.jobs.cfg.Concurrency)
	var workers sync.WaitGroup
	busy, started := 0, 0
	for i, p := range r.batch {
		r.await(proceed, online[i])
		for ; busy > 0 && (busy >= r.pace.window || len(reports) > 0); busy-- {
			r.note(<-reports)
		}
		if proceed.Err() != nil || r.pause != "" {
			break
		}
		if busy++; busy > started {
			started++
			workers.Go(func() {
				for p := range work {
					reports <- r.visit(ctx, p)
				}
			})
		}
		work <- p
	}
	close(work)
	for ; busy > 0; busy-- {
		r.note(<-reports)
	}
	workers.Wait()
	if r.read && proceed.Err() == nil && r.pause == "" {
		r.page, r.readErr = r.readPage(proceed)
	}
}

// locate reports for each actor of the batch whether it is online, and returns the others.
func (r *round) locate() (online []bool, offline []troupe.Ref) {
	online = make([]bool, len(r.batch))
	for i, p := range r.batch {
		ref := refOf(r.selection.Kind, p.Key)
		_, online[i] = r.jobs.node.Inspect().Where(ref)
		if !online[i] {
			offline = append(offline, ref)
		}
	}
	return online, offline
}

// storeOrigin lets history name the job.
func (r *round) storeOrigin(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	return r.origin.Store(ctx, r.jobs.db)
}

// await waits for the time of the next visit. Visits of online actors are evenly spaced, because they
// share the writers of the players' transactions.
func (r *round) await(ctx context.Context, online bool) {
	rate := r.jobs.cfg.Rate
	if rate < 0 {
		return
	}
	wait := max(time.Until(r.pace.next), -maxCatchUp)
	due := time.Now().Add(wait)
	r.pace.next = due.Add(time.Second / time.Duration(rate))
	if !online && due.Before(r.pace.burstEnd) {
		return
	}
	r.pace.burstEnd = due.Add(burstPeriod)
	sleep.For(ctx, wait)
}

func (r *round) visit(ctx context.Context, p pending) report {
	visited, err := r.jobs.visit(ctx, r.selection, p.Key, r.request, r.listed)
	return report{p, visited, err}
}

// visit visits one actor. With listed, it does not activate an actor that has no document.
func (j *Jobs) visit(ctx context.Context, s txn.Selection, key string, v txn.Visit, listed bool) (txn.Visited, error) {
	if listed {
		bounded, cancel := context.WithTimeout(ctx, readTimeout)
		defer cancel()
		if stored, err := j.selector.Has(bounded, s, key); err != nil || !stored {
			return txn.Visited{Outcome: txn.Missing}, err
		}
	}
	visited, err := j.visitor.Visit(ctx, refOf(s.Kind, key), v)
	if failed := (*troupe.CallError)(nil); errors.As(err, &failed) {
		err = failed.Err // the caller knows the actor
	}
	return visited, err
}

// note records a visit, and decides whether the job pauses.
func (r *round) note(v report) {
	res := r.classify(v)
	res.err = cut(res.err, maxError)
	r.results[v.Key] = res
	r.jobs.visits[res.outcome].Add(1)
	switch res.outcome {
	case done:
		r.inRow, r.pace.window = 0, min(r.pace.window+1, r.jobs.cfg.Concurrency)
	case skipped:
		r.inRow, r.pace.window = 0, max(r.pace.window, min(r.pace.window+1, skipWindow, r.jobs.cfg.Concurrency))
	case failed:
		r.room--
	}
	if v.err == nil && v.Outcome == txn.Failed && !v.Retried {
		r.inRow++
	}
	switch {
	case v.err == nil && v.Outcome == txn.Panicked:
		r.pause = CausePanic
	case r.pause != "":
	case r.room <= 0:
		r.pause = CauseLimit
	case r.inRow >= maxInRow:
		r.pause = CauseErrors
	}
}

func (r *round) classify(v report) result {
	switch {
	case needsUpgrade(v.err):
		return result{outdated, v.err.Error()}
	case v.err != nil && v.Tries+1 < maxTries:
		return result{unknown, v.err.Error()}
	case v.err != nil:
		return result{failed, v.err.Error()}
	case v.Outcome == txn.Committed, v.Outcome == txn.Repeated:
		return result{outcome: done}
	case v.Outcome == txn.Skipped, v.Outcome == txn.Missing && !r.listed: // deleted since the page was read
		return result{outcome: skipped}
	case v.Outcome == txn.Missing:
		return result{failed, errMissing}
	case v.Outcome == txn.Closed:
		return result{failed, "the document has the receipt of a later job; it may come from another database"}
	}
	return result{failed, v.Error}
}

// needsUpgrade reports whether a node does not know the kind or the step.
func needsUpgrade(err error) bool {
	return (errors.Is(err, troupe.ErrUnknownMethod) || errors.Is(err, troupe.ErrUnknownKind)) && !errors.Is(err, troupe.ErrActivation)
}

// pageSize lets a round take about a second at most.
func (j *Jobs) pageSize() int {
	if j.cfg.Rate < 0 {
		return maxPage
	}
	return min(j.cfg.Rate, maxPage)
}

func (r *round) readPage(ctx context.Context) (*page, error) {
	size, p := r.jobs.pageSize(), new(page)
	if r.listed {
		from, found := slices.BinarySearch(r.list, r.cursor)
		if found {
			from++
		}
		p.keys, p.total = r.list[from:], int64(len(r.list))
		if len(p.keys) > size {
			p.keys, p.next = p.keys[:size], p.keys[size-1]
		}
		return p, nil
	}
	if r.count {
		bounded, cancel := context.WithTimeout(ctx, readTimeout)
		p.total, _ = r.jobs.selector.Count(bounded, r.selection) // without it, the job only lacks an estimate
		cancel()
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var err error
	if p.keys, p.next, err = r.jobs.selector.Next(ctx, r.selection, r.cursor, size); err != nil {
		return nil, err
	}
	return p, nil
}
